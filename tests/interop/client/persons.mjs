// Who is who among all memberships, and whom a ballot asks (chapter 7.7).

import { hex } from "./bytes.mjs";

/** Memberships of one person: whoever comes with the last key of an earlier one. */
export class Persons {
  constructor({ membership, person }) {
    this.keys = new Map([[person, membership]]); // person key -> the first membership of whose it is
    this.firsts = new Map([[membership, membership]]);
    this.since = new Map([[membership, 0]]);
  }

  first(who) {
    return this.firsts.get(who) ?? who;
  }

  /** In the order in which they began. */
  all(who) {
    return [...this.firsts].filter(([, first]) => first === this.first(who)).map(([one]) => one);
  }

  /** What an epoch decided; members: its roll. */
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

/** number: the epoch on which a ballot was opened; whole: its roll; roll: whom the ballot asked of it; open: whether somebody can come. */
export class Electorate {
  constructor(persons, number, whole, roll, open) {
    Object.assign(this, { persons, number, roll, open });
    this.here = new Map([...whole.keys()].map((who) => [persons.first(who), who]));
  }

  /** Under which membership the ballot asks somebody. */
  place(who) {
    const { persons } = this;
    return this.here.get(persons.first(who)) ?? persons.all(who).find((one) => persons.since.get(one) > this.number) ?? who;
  }

  /** Whether a close on an epoch can say that these went or came. */
  fits(people, number, members) {
    const { persons } = this;
    const present = new Set([...members.keys()].map((who) => persons.first(who)));
    const came = (who) => this.open && persons.since.get(who) <= number && !this.here.has(persons.first(who)) && this.place(who) === who;
    return people.every((who) => (this.roll.has(who) ? !present.has(persons.first(who)) : came(who)));
  }

  /** These people, each under the membership that she has on a roll, if she has one there. */
  present(people, members) {
    const here = new Map([...members.keys()].map((who) => [this.persons.first(who), who]));
    return [...new Set(people.map((who) => here.get(this.persons.first(who)) ?? who))];
  }

  /** Whom a value asks by its closes, and whether these are others than the roll says. */
  asked(closes, f) {
    const told = new Map();
    for (const { people } of closes) for (const who of people) told.set(who, (told.get(who) ?? 0) + 1);
    const moved = [...told].filter(([, tellers]) => tellers > f).map(([who]) => who);
    const stay = [...this.roll].filter(([who]) => !moved.includes(who));
    const came = moved.filter((who) => !this.roll.has(who)).map((who) => [who, null]);
    return { roll: new Map([...stay, ...came]), changed: moved.length > 0 };
  }

  /** One cast for everybody who is asked: that of her latest membership. casts: the best of each membership. */
  chosen(casts, roll) {
    const rank = (who) => this.persons.all(who).indexOf(who);
    const best = new Map();
    for (const cast of [...casts].sort((a, b) => rank(a.voter) - rank(b.voter))) best.set(this.place(cast.voter), cast);
    return [...best].filter(([who]) => roll.has(who)).map(([who, cast]) => ({ ...cast, voter: who, by: cast.voter }));
  }
}
