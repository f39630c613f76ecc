// A libp2p host, and frames on its streams (docs/protocol.md, chapter 11).

import { Refused, require } from "../client/bytes.mjs";
import { encode } from "../client/cbor.mjs";
import { MAX_FRAME, readFrame } from "../client/frames.mjs";

// js-libp2p 3 needs Promise.withResolvers, which Node.js 20 lacks, so it is imported after this.
Promise.withResolvers ??= () => {
  const result = {};
  result.promise = new Promise((resolve, reject) => Object.assign(result, { resolve, reject }));
  return result;
};

const { noise } = await import("@chainsafe/libp2p-noise");
const { yamux } = await import("@chainsafe/libp2p-yamux");
const { generateKeyPairFromSeed } = await import("@libp2p/crypto/keys");
const { tcp } = await import("@libp2p/tcp");
const { createLibp2p } = await import("libp2p");
export const { multiaddr } = await import("@multiformats/multiaddr");

/** Start a host that only dials. Its PeerId is the key of `seed`. */
export const startHost = async (seed) =>
  createLibp2p({
    privateKey: await generateKeyPairFromSeed("Ed25519", seed),
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
  });

async function* readFrames(stream) {
  let rest = Buffer.alloc(0);
  for await (const data of stream) {
    rest = Buffer.concat([rest, data.subarray()]);
    while (rest.length >= 4) {
      const length = rest.readUInt32BE();
      require(length <= MAX_FRAME, "frame", "a frame is too long");
      if (rest.length < 4 + length) break;
      yield readFrame(rest.subarray(4, 4 + length));
      rest = rest.subarray(4 + length);
    }
  }
}

/** Sends and receives frames on one stream. `frames` yields those that arrive, until the other side closes it. */
class Channel {
  constructor(stream) {
    this.stream = stream;
    this.frames = readFrames(stream);
  }

  async send(...frame) {
    const [length, data] = [Buffer.alloc(4), encode(frame)];
    length.writeUInt32BE(data.length);
    if (!this.stream.send(Buffer.concat([length, data]))) await this.stream.onDrain();
  }

  /** Return the next frame. Throw `Refused` unless it has one of these types. */
  async receive(...types) {
    const { value: frame = ["the end of the stream"] } = await this.frames.next();
    if (types.includes(frame[0])) return frame;
    if (frame[0] === "no") throw new Refused(frame[1], frame[2]);
    throw new Refused("frame", `expected ${types.join(" or ")}, but got ${frame[0]}`);
  }
}

/** Call `talk` with a channel on the stream, and close the stream afterwards. */
export const withChannel = async (stream, talk) => {
  try {
    return await talk(new Channel(stream));
  } finally {
    await stream.close();
  }
};
