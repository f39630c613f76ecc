// The log as a graph (chapters 4 and 8): rows in `(depth, id)` order, their pasts, and which rows are kept.
//
// Ids are hexadecimal strings here. For ids of equal length, string order equals byte order.

export const byPlace = (a, b) => (a.depth !== b.depth ? (a.depth < b.depth ? -1 : 1) : a.id < b.id ? -1 : 1);

export class Dag {
  constructor() {
    this.rows = new Map(); // id -> { id, depth, deps, epoch, absorbed, ... }
    this.pasts = new Map(); // id -> its past, cached on first use
  }

  add(row) {
    this.rows.set(row.id, row);
  }

  has(id) {
    return this.rows.has(id);
  }

  get(id) {
    return this.rows.get(id);
  }

  missing(deps) {
    return deps.filter((dep) => !this.rows.has(dep));
  }

  /** Return the rows of `ids` and their past. The walk stops at, and leaves out, each row for which `stop` is true. */
  past(ids, stop = () => false) {
    const seen = new Map();
    const todo = [...ids];
    while (todo.length) {
      const row = this.rows.get(todo.pop());
      if (seen.has(row.id) || stop(row)) continue;
      seen.set(row.id, row);
      todo.push(...row.deps);
    }
    return seen;
  }

  /** Return the rows in the past of a basis that no epoch has taken in, in log order. */
  gather(basis) {
    return [...this.past(basis, (row) => row.absorbed !== null).values()].sort(byPlace);
  }

  /** Whether one operation has another in its past. */
  knows(id, other) {
    if (!this.pasts.has(id)) this.pasts.set(id, this.past(this.get(id).deps));
    return this.pasts.get(id).has(other);
  }

  holds(deps, wanted) {
    const past = this.past(deps);
    return wanted.every((id) => past.has(id));
  }

  /** Return the roots and their pasts. This is not cached: test logs are small, and it follows chapter 8 literally. */
  kept(isRoot) {
    return this.past([...this.rows.values()].filter(isRoot).map((row) => row.id));
  }
}

/** Return the ids of the rows on which no other row depends. */
export const headsOf = (rows) => {
  const named = new Set([...rows.values()].flatMap((row) => row.deps));
  return [...rows.keys()].filter((id) => !named.has(id)).sort();
};
