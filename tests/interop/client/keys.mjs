// Ed25519 with domain separation (chapter 2). It adds libsodium's acceptance rules to those of OpenSSL.

import { createPrivateKey, createPublicKey, sign as cryptoSign, verify as cryptoVerify } from "node:crypto";

import { hash } from "./bytes.mjs";

const domain = (name) => Buffer.from(`folkmoot ${name} 1\n`, "ascii");

export const DOMAINS = Object.fromEntries(
  ["operation", "enrolment", "possession", "revocation", "leave", "node", "teller", "epoch", "replacement", "decision", "session", "room"].map((name) => [name.toUpperCase(), domain(name)]),
);

// The DER prefixes for the 32 bytes of a public key and of a seed (RFC 8410).
const PUBLIC_PREFIX = Buffer.from("302a300506032b6570032100", "hex");
const SECRET_PREFIX = Buffer.from("302e020100300506032b657004220420", "hex");

const P = 2n ** 255n - 19n;
const L = 2n ** 252n + 27742317777372353535851937790883648493n;
const littleEndian = (bytes) => BigInt(`0x${Buffer.from(bytes).reverse().toString("hex")}`);
const yOf = (point) => littleEndian(point) & (2n ** 255n - 1n); // the y coordinate, without the sign of x

// The y coordinates of the eight points of small order, including their unreduced encodings.
const ORDER_EIGHT = ["26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05", "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a"];
const SMALL_ORDER = new Set([0n, 1n, P - 1n, P, P + 1n, ...ORDER_EIGHT.map((y) => littleEndian(Buffer.from(y, "hex")))]);

const keyCache = new Map();

const publicKey = (key) => {
  const name = key.toString("latin1");
  if (!keyCache.has(name)) keyCache.set(name, createPublicKey({ key: Buffer.concat([PUBLIC_PREFIX, key]), format: "der", type: "spki" }));
  return keyCache.get(name);
};

const privateKey = (seed) => createPrivateKey({ key: Buffer.concat([SECRET_PREFIX, seed]), format: "der", type: "pkcs8" });

export const keyOf = (seed) => createPublicKey(privateKey(seed)).export({ format: "der", type: "spki" }).subarray(PUBLIC_PREFIX.length);

export const sign = (seed, name, message) => cryptoSign(null, Buffer.concat([name, message]), privateKey(seed));

const verdicts = new Map(); // Many vectors contain the same operations.

export const verify = (key, name, message, signature) => {
  if (key.length !== 32 || signature.length !== 64) return false;
  const id = hash(key, signature, name, message).toString("latin1");
  if (!verdicts.has(id)) verdicts.set(id, isValid(key, name, message, signature));
  return verdicts.get(id);
};

const isValid = (key, name, message, signature) => {
  if (littleEndian(signature.subarray(32)) >= L || SMALL_ORDER.has(yOf(signature.subarray(0, 32)))) return false;
  if (yOf(key) >= P || SMALL_ORDER.has(yOf(key))) return false;
  try {
    return cryptoVerify(null, Buffer.concat([name, message]), publicKey(Buffer.from(key)), signature);
  } catch {
    return false; // the key is not a point on the curve
  }
};
