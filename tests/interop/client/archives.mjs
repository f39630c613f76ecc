// Archives of imported texts (chapter 5): which operations have an effect, and which text is on each page.

import { hex } from "./bytes.mjs";

export class Archives {
  constructor() {
    this.owners = new Map();
  }

  static judges(kind) {
    return /^archive\.(open|add)$/.test(kind);
  }

  /** Record an operation. Return the name of the rule that denies it an effect, or null. */
  take({ id, kind, body, who }, deps) {
    if (kind === "archive.open") {
      this.owners.set(id, who);
      return null;
    }
    const on = hex(body.on);
    if (!deps.includes(on) || !this.owners.has(on)) return "archive";
    if (this.owners.get(on) !== who) return "archive-whose";
    return body.texts.length === body.pages.length ? null : "archive-pages";
  }
}

/** Map each page of an archive to its operation, the index of its text in that operation, and the day of its entry. */
export const pagesOf = (opened, factsOf) => {
  const pages = new Map();
  for (const { id, body } of factsOf("archive.add").filter(({ body: { on } }) => hex(on) === opened.id))
    body.pages.forEach(([entry, page, day], index) => pages.set(`${entry} ${page}`, [id, body.texts[index], day]));
  return Object.fromEntries(pages);
};
