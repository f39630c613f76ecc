// Which memberships belong to the same person, and who may vote in a ballot (chapter 10.2).

import { hex } from "./bytes.mjs";

/** Groups memberships by person. A new membership continues an earlier one if it joins with that one's last key. */
export class Persons {
  constructor({ membership, person }) {
    this.keys = new Map([[person, membership]]); // person key -> that person's first membership
    this.firsts = new Map([[membership, membership]]);
    this.since = new Map([[membership, 0]]);
  }

  first(who) {
    return this.firsts.get(who) ?? who;
  }

  /** Return all memberships of the same person, oldest first. */
  all(who) {
    return [...this.firsts].filter(([, first]) => first === this.first(who)).map(([membership]) => membership);
  }

  /** Apply the effects of an epoch. `members` is that epoch's roll. */
  follow(number, effects, members) {
    for (const { kind, seat, child, membership = seat, person = child, replaces } of effects) {
      const who = membership && hex(membership);
      if (kind === "rekey") {
        this.keys.delete(hex(replaces));
        this.keys.set(hex(person), this.first(who));
      } else if ((kind === "admit" || kind === "seat") && members.has(who)) {
        this.firsts.set(who, this.keys.get(hex(person)) ?? who);
        this.keys.set(hex(person), this.first(who));
        this.since.set(who, number);
      }
    }
  }
}

/**
 * The voters of a ballot, as members leave and join while it is open.
 * number: the epoch in which the ballot was opened.
 * whole: that epoch's full roll.
 * roll: the members of it who may vote.
 * open: whether members who join later may vote.
 */
export class Electorate {
  constructor(persons, number, whole, roll, open) {
    Object.assign(this, { persons, number, roll, open });
    this.here = new Map([...whole.keys()].map((who) => [persons.first(who), who]));
  }

  /** Return the membership under which a person votes in this ballot. */
  place(who) {
    const { persons } = this;
    return this.here.get(persons.first(who)) ?? persons.all(who).find((membership) => persons.since.get(membership) > this.number) ?? who;
  }

  /** Whether a close in epoch `number` may claim that these people left or joined. */
  fits(people, number, members) {
    const { persons } = this;
    const present = new Set([...members.keys()].map((who) => persons.first(who)));
    const hasJoined = (who) => this.open && persons.since.get(who) <= number && !this.here.has(persons.first(who)) && this.place(who) === who;
    return people.every((who) => (this.roll.has(who) ? !present.has(persons.first(who)) : hasJoined(who)));
  }

  /** Map each person to their membership on the given roll, if they have one. */
  present(people, members) {
    const current = new Map([...members.keys()].map((who) => [this.persons.first(who), who]));
    return [...new Set(people.map((who) => current.get(this.persons.first(who)) ?? who))];
  }

  /** Return the voters according to a value's closes, and whether they differ from the original roll. */
  asked(closes, f) {
    const mentions = new Map();
    for (const { people } of closes) for (const who of people) mentions.set(who, (mentions.get(who) ?? 0) + 1);
    const moved = [...mentions].filter(([, tellers]) => tellers > f).map(([who]) => who);
    const stay = [...this.roll].filter(([who]) => !moved.includes(who));
    const joined = moved.filter((who) => !this.roll.has(who)).map((who) => [who, null]);
    return { roll: new Map([...stay, ...joined]), changed: moved.length > 0 };
  }

  /** Return one cast for each voter: that of their latest membership. `casts` holds the best cast of each membership. */
  chosen(casts, roll) {
    const rank = (who) => this.persons.all(who).indexOf(who);
    const best = new Map();
    for (const cast of [...casts].sort((a, b) => rank(a.voter) - rank(b.voter))) best.set(this.place(cast.voter), cast);
    return [...best].filter(([who]) => roll.has(who)).map(([who, cast]) => ({ ...cast, voter: who, by: cast.voter }));
  }
}
