// The order in which an epoch takes in operations under `folkmoot/3` (chapter 7.6).

import { byPlace } from "./dag.mjs";

const RETRACTIONS = ["device.revoke", "member.leave", "motion.withdraw"];

const isEarly = ({ fact, without }) => fact !== null && without === null && (RETRACTIONS.includes(fact.kind) || fact.vote?.against === true);

/**
 * Return the effective facts of these rows in the order in which an epoch takes them in.
 * rows: the rows that no epoch has taken in, in `(depth, id)` order.
 */
export const inOrder = (dag, rows) => {
  const seenAtDepth = new Map(rows.map((row) => [row.id, Infinity]));
  const early = new Set(rows.filter(isEarly).map((row) => row.id));
  for (const row of rows) {
    const { membership } = row.standing;
    if (membership === null) continue;
    for (const ancestor of dag.past(row.deps, ({ id }) => !seenAtDepth.has(id)).values()) {
      if (ancestor.standing.membership !== membership) seenAtDepth.set(ancestor.id, Math.min(seenAtDepth.get(ancestor.id), row.depth));
    }
  }
  for (const row of [...rows].reverse()) {
    for (const dep of row.deps.filter((id) => seenAtDepth.has(id))) {
      seenAtDepth.set(dep, Math.min(seenAtDepth.get(dep), seenAtDepth.get(row.id)));
      if (early.has(row.id)) early.add(dep);
    }
  }
  const late = (row) => (early.has(row.id) ? 0 : 1);
  const compare = (a, b) => {
    const [x, y] = [seenAtDepth.get(a.id), seenAtDepth.get(b.id)];
    return x === y ? late(a) - late(b) || byPlace(a, b) : x - y;
  };
  return rows.filter((row) => row.fact !== null && row.without === null).sort(compare).map((row) => row.fact);
};
