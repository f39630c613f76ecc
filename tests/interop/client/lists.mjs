// Shared lists (chapter 5): which operations have an effect, and the state of each item.

import { hex } from "./bytes.mjs";

export class Lists {
  constructor() {
    this.items = new Set();
  }

  static judges(kind) {
    return /^list\.(add|mark)$/.test(kind);
  }

  /** Record an operation. Return the name of the rule that denies it an effect, or null. */
  take({ id, kind, body }, deps) {
    if (kind === "list.add") this.items.add(id);
    else if (!deps.includes(hex(body.item)) || !this.items.has(hex(body.item))) return "list-item";
    return null;
  }
}

/** Return who has taken an item, and whether it was removed from its list. */
export const itemOf = (added, factsOf) => {
  let [who, gone] = [null, false];
  for (const mark of factsOf("list.mark").filter(({ body }) => hex(body.item) === added.id)) {
    const { state } = mark.body;
    if (state === "taken") who ??= mark.who;
    else if (state === "gone") gone = true;
    else [who, gone] = [null, false];
  }
  return { to: added.body.to, who, gone };
};
