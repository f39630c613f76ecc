// Sign-up lists (chapter 5): which operations about them have an effect.

import { hex } from "./bytes.mjs";

const isDay = (day) => day < "3000" && new Date(day).toJSON()?.startsWith(day);

export class Signups {
  offers = new Map(); // offer -> its author and its number of slots

  static judges = (kind) => kind.startsWith("signup.") || kind === "teller.signups";

  /** Record an operation. Return the name of the rule that denies it an effect, or null. */
  take({ id, kind, body, who }, deps) {
    if ((kind === "teller.signups") !== (who === null)) return who === null ? "voice" : "teller-only";
    if (kind === "signup.offer") {
      if (!isDay(body.day)) return "signup-day";
      this.offers.set(id, { who, slots: body.places.length });
      return null;
    }
    const offer = deps.includes(hex(body.on)) && this.offers.get(hex(body.on));
    if (!offer) return "signup";
    if (kind === "teller.signups") return body.seen.every((ref) => deps.includes(hex(ref))) ? null : "signup-seen";
    if (kind === "signup.answer") return body.slot < offer.slots ? null : "signup-slot";
    if (who !== offer.who) return "signup-by";
    return (body.places?.length ?? offer.slots) === offer.slots ? null : "signup-slot";
  }
}
