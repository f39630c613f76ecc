// Operations about group orders (chapter 5). This module only decides whether they have an effect.

import { hex } from "./bytes.mjs";

export class Orders {
  constructor() {
    this.said = new Map(); // operation -> its kind, body and author
  }

  static judges(kind) {
    return /^order\.(open|longer|say|sent|came)$/.test(kind);
  }

  /** Record an operation. Return the name of the rule that denies it an effect, or null. */
  take({ id, kind, body, who }, deps) {
    const refusal = kind === "order.open" ? null : this.why(kind, body, who, deps);
    if (refusal === null) this.said.set(id, { kind, body, who });
    return refusal;
  }

  why(kind, body, who, deps) {
    const lookUp = (ref) => (deps.includes(hex(ref)) ? this.said.get(hex(ref)) : undefined);
    const order = lookUp(body.order);
    if (order?.kind !== "order.open") return "order";
    const inOrder = (rows) => rows.every(([article], i) => Number(article) < order.body.articles.length && (i === 0 || article > rows[i - 1][0]));
    if (kind === "order.say") {
      if (!inOrder(body.wants)) return "order-articles";
      return body.wants.some(([, wants, most]) => most < wants) ? "order-most" : null;
    }
    if (order.who !== who) return "order-by";
    if (kind === "order.longer") return null;
    if (kind === "order.came") return inOrder(body.came) ? null : "order-articles";
    const wishes = body.says.map(lookUp);
    const allValid = wishes.every((wish) => wish?.kind === "order.say" && hex(wish.body.order) === hex(body.order));
    return allValid && new Set(wishes.map((wish) => wish.who)).size === wishes.length ? null : "order-says";
  }
}
