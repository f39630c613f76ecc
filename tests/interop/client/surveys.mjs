// Operations about surveys (chapter 5). This module only decides whether they have an effect. The councils' answers are
// verified by their readers (chapter 15.9).

import { hex } from "./bytes.mjs";

export class Surveys {
  constructor() {
    this.said = new Map(); // survey -> its author
  }

  static judges(kind) {
    return /^survey\.(ask|end|sum)$/.test(kind);
  }

  /** Record an operation. Return the name of the rule that denies it an effect, or null. */
  take({ id, kind, body, who }, deps) {
    if (kind === "survey.ask") {
      if (new Set(body.statements).size < body.statements.length) return "survey-statements";
      this.said.set(id, who);
      return null;
    }
    const ask = hex(body.ask);
    if (!deps.includes(ask) || !this.said.has(ask)) return "survey";
    return kind === "survey.end" && this.said.get(ask) !== who ? "survey-by" : null;
  }
}
