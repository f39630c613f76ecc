// Types of what index.js exports. Chapters are those of docs/protocol.md.

/** The values of canonical CBOR (chapter 1). A field that is `undefined` is left out. */
export type Value = null | boolean | number | bigint | string | Uint8Array | readonly Value[] | { readonly [name: string]: Value | undefined };

/** Bytes that this library returns. `fetch`, `Blob` and `crypto.subtle` accept them in every version of TypeScript. */
export type Bytes = ReturnType<Uint8Array["slice"]>;

/** The bytes are not canonical CBOR, or a value has no encoding. The message is a short name of the reason. */
export class Malformed extends Error {}

/** Return the only encoding of a value. */
export function encode(value: Value): Bytes;

/** Return the value of canonical bytes. Throws for all others. Integers beyond 2^53 are `bigint`. */
export function decode(data: Uint8Array): Value;

/** An Ed25519 key that signs. `secret` is a CryptoKey that no script can read, or the seed if there is no Ed25519. */
export interface Key {
  readonly publicKey: Bytes;
  readonly secret: object;
}

/** Return the key for a seed of 32 bytes. */
export function keyOf(seed: Uint8Array): Promise<Key>;

/** Create a key that no script can read, if that is possible here. */
export function newKey(): Promise<Key>;

/** The purpose of a signature (chapter 2). */
export type Domain = "operation" | "enrolment" | "possession" | "revocation" | "leave" | "node" | "teller" | "epoch" | "replacement" | "decision" | "session" | "rescue" | "reading";

/** Return the signature, 64 bytes, over a message in a domain. */
export function sign(key: Key, domain: Domain, message: Uint8Array): Promise<Bytes>;

export function hex(bytes: Uint8Array): string;
export function unhex(text: string): Bytes;

/** Convert the id of an operation, a council, a membership or a ballot to text, `bafyrei...`, and back. */
export function operationText(id: Uint8Array): string;
export function parseOperation(text: string): Bytes;

/** Convert the key of a person, a device or a teller to text, `did:key:z6Mk...`, and back. */
export function personText(key: Uint8Array): string;
export function parsePerson(text: string): Bytes;

/** The contents of a new operation (chapters 3 and 5). The body names texts, files and parts by their positions, in this order. */
export interface Said {
  council: Uint8Array;
  author: Key;
  depth: number;
  deps: readonly Uint8Array[];
  kind: string;
  body: { readonly [name: string]: Value | undefined };
  texts?: readonly string[];
  files?: readonly Uint8Array[];
  parts?: readonly Uint8Array[];
  /** Milliseconds since 1970, by default the present time. */
  time?: number;
}

/** A signed operation. `later`: attachments that are too large for the envelope, `[place, [salt, data]]`, to be sent one by one. */
export interface Envelope {
  id: Bytes;
  bytes: Bytes;
  later: [number, [Uint8Array, Uint8Array]][];
}

/** Sign an operation. Throws `Malformed` if its body or a text has no encoding, such as half of an emoji. */
export function envelope(said: Said): Promise<Envelope>;

/** Prove that a person's key and a device belong together, in a context: the membership, or the invitation with which someone asks to join. */
export function proofs(person: Key, device: Key, context: Uint8Array): Promise<{ grant: Bytes; possession: Bytes }>;

/** Return only the device's half of that proof. person: a public key. */
export function possession(device: Key, person: Uint8Array, context: Uint8Array): Promise<Bytes>;

/** Return the offer of a device for a membership, as a text for `moot device enrol`. */
export function deviceOffer(membership: Uint8Array, person: Key, device: Key): Promise<string>;

/** Return the grant of `device.revoke`. device: a public key. */
export function ending(person: Key, council: Uint8Array, membership: Uint8Array, device: Uint8Array): Promise<Bytes>;

/** Return the grant of `member.leave`. */
export function leaving(person: Key, council: Uint8Array, membership: Uint8Array): Promise<Bytes>;

/** The response to `POST /v1/councils/{council}/ballots/{ballot}/draft`. */
export interface CastDraft {
  revision: number;
  replaces?: string | null;
  hidden: boolean;
  tellers: readonly string[];
  secret?: { keys: readonly string[]; context: string; sort: string; answers: readonly string[]; options: number } | null;
}

/** Return the body and the parts of a `ballot.cast`, sealed if the ballot requires it. choice: as in chapter 10.4. */
export function castOf(ballot: string, draft: CastDraft, choice: Value): Promise<{ body: { readonly [name: string]: Value | undefined }; parts: Bytes[] }>;

/** Return the seed of a person's key from its 24 words (chapter 12), in any language that has a list. Throws if the words are not a valid phrase. */
export function seedOf(words: string): Promise<Bytes>;

/** Return the 24 English words of a seed. */
export function wordsOf(seed: Uint8Array): Promise<string>;
