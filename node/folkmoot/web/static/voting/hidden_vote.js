// @ts-check
// libsodium's crypto_box_seal to a teller's Ed25519 key. Only loaded for hidden ballots, since it is 17 KB.
import { blake2b, ed25519, hsalsa, x25519, xsalsa20poly1305 } from "../vendor/noble-box.js";
import { join } from "../base/codec.js";

/** @type {(bytes: Uint8Array) => Uint32Array} */
const toUint32 = (bytes) => new Uint32Array(bytes.slice().buffer);

/** @type {(teller: Bytes, message: Bytes) => Bytes} */
export function seal(teller, message) {
  const recipient = ed25519.utils.toMontgomery(teller);
  const secret = crypto.getRandomValues(new Uint8Array(32));
  const ephemeralKey = x25519.getPublicKey(secret);
  const key = new Uint32Array(8);
  hsalsa(toUint32(new TextEncoder().encode("expand 32-byte k")), toUint32(x25519.getSharedSecret(secret, recipient)), new Uint32Array(4), key);
  const nonce = blake2b(join(ephemeralKey, recipient), { dkLen: 24 });
  return join(ephemeralKey, xsalsa20poly1305(new Uint8Array(key.buffer), nonce).encrypt(message));
}
