// @ts-check
// Unpack parts of a file within limits, as node/folkmoot/formats/locations/unpacking.py does.
const MAX_BYTES = 64 << 20;
const MAX_PARTS = 10_000;
const MAX_DEPTH = 4;
const LETTERS_PER_CALL = 8192;  // a function takes only so many arguments

// A file may keep a position. The message is the rule of the refusal.
export class Uncleanable extends Error {}

// What may still be unpacked of one file, at all depths together.
export class Allowance {
  size = MAX_BYTES;
  parts = MAX_PARTS;

  /** @param {number} size @param {number} parts */
  spend(size, parts, depth = 0) {
    this.size -= size;
    this.parts -= parts;
    if (this.size < 0 || this.parts < 0 || depth > MAX_DEPTH) throw new Uncleanable("file-unchecked");
  }
}

/** Return a text with one letter for each byte, for patterns to search. @param {Uint8Array} data */
export function toLetters(data) {
  let letters = "";
  for (let at = 0; at < data.length; at += LETTERS_PER_CALL) letters += Reflect.apply(String.fromCharCode, null, data.subarray(at, at + LETTERS_PER_CALL));
  return letters;
}

/** @param {string} letters */
export function fromLetters(letters) {
  const data = new Uint8Array(letters.length);
  for (let at = 0; at < letters.length; at += 1) data[at] = letters.charCodeAt(at);
  return data;
}

/**
 * Return the unpacked letters, or null if the data is damaged or the browser cannot unpack. It stops soon after `limit`.
 * @param {string} letters @param {CompressionFormat} format @param {number} limit
 */
export async function inflate(letters, format, limit) {
  // Browsers unpack each piece whole, to at most a thousand times its size.
  let at = 0;
  const pieces = new ReadableStream({
    pull(controller) {
      if (at >= letters.length) return controller.close();
      controller.enqueue(fromLetters(letters.slice(at, at + LETTERS_PER_CALL)));
      at += LETTERS_PER_CALL;
    },
  });
  let unpacked = "";
  try {
    const reader = pieces.pipeThrough(new DecompressionStream(format)).getReader();
    while (unpacked.length <= limit) {
      const { done, value } = await reader.read();
      if (done) return unpacked;
      unpacked += toLetters(value);
    }
    await reader.cancel();
    return unpacked;
  } catch {
    return null;
  }
}
