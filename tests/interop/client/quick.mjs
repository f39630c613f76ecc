// Operations about quick questions (chapter 5). This module only decides whether they have an effect.

import { hex } from "./bytes.mjs";
import { isDay } from "./rota.mjs";

export class Quick {
  constructor() {
    this.said = new Map(); // question -> its body and author
  }

  static judges(kind) {
    return /^quick\.(ask|say|end)$/.test(kind);
  }

  /** Record an operation. Return the name of the rule that denies it an effect, or null. */
  take({ id, kind, body, who }, deps) {
    if (kind === "quick.ask") {
      const refusal = Quick.asks(body);
      if (refusal === null) this.said.set(id, { body, who });
      return refusal;
    }
    const question = deps.includes(hex(body.ask)) ? this.said.get(hex(body.ask)) : undefined;
    if (question === undefined) return "quick";
    if (kind === "quick.end") return question.who === who ? null : "quick-by";
    const { answers = [], days = false, several = false } = question.body;
    const inOrder = body.says.every(([answer], i) => answer < Math.max(1, answers.length) && (i === 0 || answer > body.says[i - 1][0]));
    if (!inOrder) return "quick-says";
    return !several && !days && body.says.filter(([, says]) => says !== "no").length > 1 ? "quick-one" : null;
  }

  static asks({ answers = [], days = false }) {
    if (days && !answers.every(isMoment)) return "quick-day";
    return new Set(answers).size < answers.length || (days && !answers.length) ? "quick-answers" : null;
  }
}

/** Whether a text is a valid date, or date and time, such as `2027-03-01` or `2027-03-01 19:00`. */
function isMoment(text) {
  const match = /^([1-9][0-9]{3}-[0-9]{2}-[0-9]{2})(?: ([01][0-9]|2[0-3]):[0-5][0-9])?$/.exec(text);
  return match !== null && isDay(match[1]);
}
