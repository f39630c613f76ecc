// The state digest (chapter 9).

import { hash, hex, unhex } from "./bytes.mjs";
import { encode } from "./cbor.mjs";
import { charterDigest } from "./charter.mjs";
import { byPlace } from "./dag.mjs";
import { referredData } from "./endorsing.mjs";
import { parentsData } from "./parents.mjs";
import { rollDigest, sortedEntries, tellersDigest } from "./state.mjs";
import { pendingData } from "./waiting.mjs";

const ids = (names) => [...names].sort().map(unhex);

/** Return the map that is hashed to give the state digest. */
export const stateData = (council) => {
  const { head } = council;
  const pending = council.pending();
  return {
    version: 1,
    council: unhex(council.id),
    epoch: [head.number, head.digest],
    roll: rollDigest(head.members),
    charter: charterDigest(head.charter),
    tellers: tellersDigest(head.profile, head.tellers),
    adopted: sortedEntries(head.adopted).map(([proposal, { version, epoch, matter }]) => [unhex(proposal), unhex(version), epoch, ...(matter ? [matter] : [])]),
    offices: [...head.offices].sort(byText).map(([name, holders]) => [name, holders.map(unhex)]),
    erased: erasures(head),
    motions: sortedEntries(pending.motions).map(([id, motion]) => [unhex(id), ids(motion.assents.keys()), ids(motion.withdrawn)]),
    invitations: sortedEntries(pending.invitations).map(([id, { used, withdrawn }]) => [unhex(id), used, withdrawn]),
    requests: ids(pending.requests.keys()),
    acts: ids(pending.acts.map((fact) => fact.id)),
    withdrawn: ids(pending.withdrawn),
    talk: talk(council),
    ballots: council.judge.box.data(council.kept()),
    ...committees(head),
    ...(head.programs.size && { programs: sortedEntries(head.programs).map(([key, { who, kinds }]) => [unhex(key), unhex(who), kinds]) }),
    ...assemblies(council),
    ...(head.shares.size && { shares: sortedEntries(head.shares).map(([who, number]) => [unhex(who), number]) }),
    ...parentsData(head),
    ...seats(head, pending),
    ...referredData(head),
    ...pendingData(head),
  };
};

const erasures = ({ erased }) =>
  [...erased].map((target) => target.split(" ")).sort(([a, i], [b, j]) => (a < b ? -1 : a > b ? 1 : i - j)).map(([id, index]) => [unhex(id), Number(index)]);

const byText = ([a], [b]) => Buffer.compare(Buffer.from(a), Buffer.from(b));

/** Return the digest's fields for committees. Empty fields are left out. */
const committees = (head) => ({
  ...(head.committees.size && { committees: [...head.committees].sort(byText).map(([name, entry]) => [name, entry.remit, entry.members.map(unhex), entry.since]) }),
  ...(head.resolved.size && { resolved: sortedEntries(head.resolved).map(([ballot, committee]) => [unhex(ballot), committee]) }),
});

const assemblies = (council) => {
  const list = council.judge.box.assemblies.data(council.kept(), council.head);
  return list.length ? { assemblies: list } : {};
};

const seats = (head, pending) => {
  const lists = {
    seats: sortedEntries(head.seats).map(([seat, link]) => [unhex(seat), link.number, link.digest]),
    believed: sortedEntries(head.believed).map(([seat, epoch]) => [unhex(seat), unhex(epoch)]),
    carried: sortedEntries(pending.carried).map(([seat, known]) => [unhex(seat), ids(known.keys())]),
    gone: sortedEntries(head.gone).map(([council, link]) => [unhex(council), link.number, link.digest]),
  };
  return Object.fromEntries(Object.entries(lists).filter(([, list]) => list.length));
};

const talk = (council) => {
  const facts = [...council.kept().values()].filter((row) => row.fact && row.without === null).sort(byPlace).map((row) => row.fact);
  const factsOf = (...kinds) => facts.filter((fact) => kinds.includes(fact.kind));
  const byId = (list) => list.sort((a, b) => Buffer.compare(a[0], b[0]));
  const versions = factsOf("proposal.open", "proposal.amend");
  const proposals = factsOf("proposal.open").map(({ id, who }) => [
    unhex(id),
    unhex(who),
    versions
      .filter((version) => version.id === id || (version.kind === "proposal.amend" && hex(version.body.proposal) === id))
      .map((version) => [unhex(version.id), version.body.replaces ?? null, unhex(version.who)]),
    ids(factsOf("proposal.withdraw").filter(({ body }) => hex(body.proposal) === id).map((fact) => fact.id)),
  ]);
  const erased = new Map();
  for (const { body } of factsOf("talk.erase")) {
    const target = hex(body.operation);
    erased.set(target, new Set([...(erased.get(target) ?? []), ...body.attachments]));
  }
  return {
    proposals: byId(proposals),
    comments: byId(factsOf("comment.write").map(({ id, body, who }) => [unhex(id), body.on, unhex(who)])),
    erasures: sortedEntries(erased).map(([target, indices]) => [unhex(target), [...indices].sort((a, b) => a - b)]),
  };
};

export const stateDigest = (council) => hash(encode(stateData(council)));
