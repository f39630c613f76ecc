// @ts-check
// Encrypt a value with the lock that is derived from a PIN (pin_lock.js), and decrypt it.
import { decode, encode } from "./codec.js";

/** @typedef {{ iv: Bytes, sealed: Bytes }} Sealed */

/** @type {(lock: CryptoKey, secret: any) => Promise<Sealed>} */
export async function seal(lock, secret) {
  const iv = crypto.getRandomValues(new Uint8Array(12));
  return { iv, sealed: new Uint8Array(await crypto.subtle.encrypt({ name: "AES-GCM", iv }, lock, encode(secret))) };
}

/** @type {(lock: CryptoKey, stored: Sealed) => Promise<any>} */
export async function unseal(lock, { iv, sealed }) {
  const secret = await crypto.subtle.decrypt({ name: "AES-GCM", iv }, lock, sealed).catch(() => {
    throw new Error("figures");
  });
  return decode(new Uint8Array(secret));
}
