// Types of what program.js exports. It needs Node.js.

/** The error for a request that the node refuses. The message is a sentence for people, `rule` a short name for programs. */
export class Refused extends Error {
  constructor(rule: string, message: string);
  readonly rule: string;
}

/** Something that happened in the council. docs/reference/api.md lists the names and their data. */
export interface Event {
  name: string;
  data: any;
}

/** The member in whose name the program writes. */
export interface Member {
  membership: string;
  person: string;
  name: string | null;
  devices: readonly string[];
  programs: Readonly<Record<string, readonly string[]>>;
}

/** The value of a field: ids and texts as text, files and parts as bytes, anything else as in chapter 5 of the protocol. */
export type Field = null | undefined | boolean | number | bigint | string | Uint8Array | readonly Field[] | { readonly [name: string]: Field };

/** A program with a key of its own, in one council. Every method throws `Refused` if the node does not accept something. */
export class Program {
  private constructor();

  /** Read the key that `moot device program` wrote, and connect to the node. home: the folder of its data, instead of `MOOT_HOME`. */
  static open(file: string, home?: string): Promise<Program>;

  readonly council: string;
  readonly me: Member;

  /** Return the answer to `GET /v1/councils/{council}PATH`, such as `/proposals`. */
  get<T = any>(path: string, query?: Readonly<Record<string, string | number | boolean | null | undefined>>): Promise<T>;

  /** Yield the events in the council from now on. The first one, `ready`, means that none after it will be missed. */
  events(): AsyncGenerator<Event, void, undefined>;

  /** Comment on a proposal, a version, a vote or a comment, and return the comment's id. */
  comment(on: string, text: string): Promise<string>;

  /** Open a proposal, and return its id. */
  propose(title: string, text: string): Promise<string>;

  /**
   * Vote, and return the vote's id. Only a program that may do everything can vote.
   *
   * choice: an answer such as "yes", or for options the data in chapter 10.4 of the protocol, such as `[0, 2]`. The node checks open votes. It must not see hidden ones, and ignores them at the count if the counting rule does not accept their data.
   */
  vote(ballot: string, choice: Field): Promise<string>;

  /** Sign any operation (chapter 5 of the protocol), and return its id. */
  sign(kind: string, fields?: Readonly<Record<string, Field>>): Promise<string>;
}
