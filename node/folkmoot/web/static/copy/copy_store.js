// Where a browser stores its copies of councils' logs. They have a database of their own, so that a long write never
// delays a vote, and so that deleting stored pages (worker.js) leaves them alone.
import { COPIES, mayHaveCopies, runTransaction, startingWith } from "../base/browser_storage.js";

const STATE = "state";
const transact = (mode, begin) => runTransaction(COPIES, mode, begin);

// The named records of one council's copy. Tests and benchmarks use an object with the same methods.
export class CopyStore {
  // council: its id, as in the addresses of its pages.
  constructor(council) {
    this.council = council;
  }

  // Return the value of each name, or undefined.
  get(names) {
    return transact("readonly", (records) => names.map((name) => records.get(`${name} ${this.council}`)));
  }

  // Return the values of all names that begin with `prefix`.
  async list(prefix) {
    const [keys, values] = await transact("readonly", (records) => [records.getAllKeys(startingWith(prefix)), records.getAll(startingWith(prefix))]);
    return values.filter((_, index) => keys[index].endsWith(this.council));
  }

  // Return all records, as `[name, value]`.
  async listAll() {
    const [keys, values] = await transact("readonly", (records) => [records.getAllKeys(), records.getAll()]), suffix = ` ${this.council}`;
    return keys.flatMap((key, index) => (key.endsWith(suffix) ? [[key.slice(0, -suffix.length), values[index]]] : []));
  }

  // Store all `[name, value]` or none, and return whether they were stored. They are not if another window has changed
  // or deleted the copy, so that the record `state` no longer has this revision. Throw "full" if there is no space.
  async write(revision, entries) {
    const isCurrent = (state) => (state?.revision ?? 0) === revision;
    const [before] = await transact("readwrite", (records) => {
      const request = records.get(`${STATE} ${this.council}`);
      request.onsuccess = () => {
        if (isCurrent(request.result)) for (const [name, value] of entries) records.put(value, `${name} ${this.council}`);
        records.transaction.commit();  // Safari may never do so if someone leaves the page now
      };
      return [request];
    });
    return isCurrent(before);
  }

  // Delete all records except those with these names.
  async clear(spared = []) {
    await transact("readwrite", (records) => {
      const request = records.getAllKeys(), stay = spared.map((name) => `${name} ${this.council}`);
      request.onsuccess = () => {
        for (const key of request.result) if (key.endsWith(this.council) && !stay.includes(key)) records.delete(key);
        records.transaction.commit();
      };
      return [request];
    });
  }
}

// Return the ids of the councils of which this browser has a copy.
export async function listCopiedCouncils() {
  if (!(await mayHaveCopies())) return [];
  const [keys] = await transact("readonly", (records) => [records.getAllKeys(startingWith(`${STATE} `))]);
  return keys.map((key) => key.split(" ")[1]);
}
