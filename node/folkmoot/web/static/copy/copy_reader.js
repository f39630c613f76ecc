// Look things up in this phone's copy of a council's log. Every page does that; council_copy.js keeps the copy.
import { CopyStore } from "./copy_store.js";
import { parseEnvelope } from "../proofs/copy_epochs.js";

export const FREE_BYTES = 5e6;  // of older operations, which are fetched without asking
const EMPTY = {
  revision: 0, device: null, epoch: null, roll: null, operations: 0, bytes: 0, updated: 0, lacks: 0,
  heads: [], missing: [], announced: [], held: [], watched: [], after: null, erasures: null, allowance: FREE_BYTES,
};
export const isComplete = ({ updated, missing }) => Boolean(updated) && !missing.length;

export class CopyReader {
  // store: a `CopyStore`.
  constructor(store) {
    this.store = store;
  }

  // Return the state of the copy:
  //   epoch        the latest verified one, or null if there is no copy: {number, digest, operation, profile, tellers,
  //                isByMembers}, with ids in hexadecimal, and the tellers as in the effect that named them
  //   roll         the roll of that epoch (docs/protocol.md, chapter 7)
  //   isComplete   whether the copy has everything from the founding on
  //   heads        the server's newest operations, in hexadecimal, when the copy was last up to date
  //   updated      when that was, by this phone's clock (ms), or 0
  //   lacks        how many of the copy's decisions the server lacks. If there are any, nothing is added.
  //   device       the key for which it is kept, in hexadecimal
  //   operations, bytes
  async getState() {
    const [state = EMPTY] = await this.store.get(["state"]);
    return { ...state, isComplete: isComplete(state) };
  }

  // Return a verified epoch by its number, or undefined.
  async findEpoch(number) {
    return (await this.store.get([`epoch ${number}`]))[0];
  }

  // Return the operations with these ids, as `parseEnvelope` does, and undefined for those that the copy lacks.
  async findOperations(ids) {
    return Promise.all((await this.store.get(ids.map((id) => `operation ${id}`))).map((bytes) => bytes && parseEnvelope(bytes)));
  }
}

export const openReader = (council) => new CopyReader(new CopyStore(council));
