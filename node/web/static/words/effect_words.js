// Describe the effect of a motion or a ballot in the phone's own words, from signed records. Nothing here needs a page.
//
// records: {find, findCharter}. `find(id)` returns a verified operation by the bytes of its id. `findCharter(digest)`
// is optional, and returns the charter with that digest, if it can.
import { describeChange, formatField, listChanges } from "./charter_words.js";
import { parseEnvelope } from "../proofs/copy_epochs.js";
import { hex, personText } from "../base/ids.js";
import { formatList, gettext, ngettext } from "../base/phone_words.js";
import { digestOf, insist, readPart, readText } from "../proofs/proof_signatures.js";

const MAX_NAME_LENGTH = 60;
const shortenName = (name) => [...name.trim().replace(/\s+/g, " ")].slice(0, MAX_NAME_LENGTH).join("");
export const shortenKey = (key) => `${personText(key).slice(8, 16)}…${personText(key).slice(-4)}`;

// Return the name under which a person or a council asked to join, or a short form of the key if it was erased.
export async function nameMember(membership, records) {
  const joining = await records.find(membership), { kind, body } = joining;
  if (kind === "seat.apply") return shortenName((await parseEnvelope(readPart(joining, body.founding))).body.charter.name);
  insist(["council.found", "council.request", "council.accept"].includes(kind));
  return shortenName(readText(joining, body.name) ?? "") || shortenKey(body.person);
}
const nameMembers = async (members, records) => formatList(await Promise.all(members.map((member) => nameMember(member, records))));

async function quoteTitle(id, records) {
  const operation = await records.find(id), { title, replaces } = operation.body;
  return !Number.isInteger(title) && replaces ? quoteTitle(replaces, records) : `“${readText(operation, title) ?? "…"}”`;
}

// Return a line with a code for what words cannot say, such as keys (node/serialization/effect_code.py). A motion and
// a replacement for the same tellers have the same code.
async function formatCode(effect) {
  const terms = effect.kind === "tellers" ? [effect.profile, effect.tellers.map(({ key, node }) => hex(key) + hex(node)).sort()] : effect;
  return gettext("Code: %(code)s", { code: hex(await digestOf(terms)).match(/.{4}/g).slice(0, 4).join("-") });
}

async function describeOffice({ office, members }, words) {
  const people = await words.names(members);
  if (office === "treasurer") return people ? ngettext("make %(people)s our treasurer", "make %(people)s our treasurers", members.length, { people }) : gettext("have no treasurer");
  return people ? gettext("give the role “%(office)s” to %(people)s", { office, people }) : gettext("give the role “%(office)s” to no one", { office });
}

// A teller's key in hexadecimal -> the commune whose signed records list it, where a script has looked that up.
export const tellerOwners = new Map();

// Tellers are only named at a federation's start. The founder signs that alone, so no one has a code to compare.
const namesAllTellers = ({ kind, tellers }) => kind === "tellers" && tellers.length > 0 && tellers.every(({ key }) => tellerOwners.get(hex(key)));

function describeTellers({ tellers }) {
  const computers = formatList(tellers.map(({ key }) => tellerOwners.get(hex(key)) ?? gettext("the computer %(id)s", { id: shortenKey(key) })));
  return tellers.length === 1 ? gettext("make %(computers)s the counting computer", { computers })
    : ngettext("Should %(computers)s do the counting for us?", "Should %(computers)s do the counting for us?", tellers.length, { computers });
}

async function describeCommittee({ kind, committee: name, remit, members }, words) {
  const values = { committee: gettext("the committee “%(committee)s”", { committee: name }), remit: remit?.trim().replace(/\.+$/, ""), people: await words.names(members ?? []) };
  if (kind === "dissolve") return gettext("dissolve %(committee)s", values);
  if (kind === "form") return gettext("form %(committee)s with %(people)s, to decide on: %(remit)s", values);
  if (!members) return gettext("let %(committee)s decide on: %(remit)s", values);
  return remit ? gettext("change the members of %(committee)s to %(people)s, to decide on: %(remit)s", values) : gettext("change the members of %(committee)s to %(people)s", values);
}

async function describeShares({ shares }, words) {
  const each = await Promise.all(shares.map(async ([member, number]) => `${await words.names([member])} ${number}`));
  return gettext("change the shares of our votes: %(shares)s", { shares: formatList(each) });
}

async function describeAdoption({ version, matter }, words) {
  const text = await words.title(version);
  return gettext("approve %(text)s", { text: matter ? gettext("%(text)s about “%(matter)s”", { text, matter }) : text });
}

// Kind -> [the fields that need no line of their own, its phrase]. `words` formats names and titles.
// A false `replaces` only makes an effect lapse.
const PHRASES = {
  admit: ["request", async ({ request }, words) => gettext("let %(name)s in", { name: await words.names([request]) })],
  remove: ["membership", async ({ membership }, words) => gettext("ask %(name)s to leave", { name: await words.names([membership]) })],
  rekey: ["membership person device grant possession replaces", async ({ membership }, words) => gettext("give %(name)s new keys", { name: await words.names([membership]) })],
  charter: ["charter replaces", () => gettext("change our rules")],
  tellers: ["profile tellers replaces by", describeTellers],
  adopt: ["proposal version replaces matter", describeAdoption],
  erase: ["operation attachment", () => gettext("delete something %(name)s wrote", { name: gettext("someone") })],
  office: ["office members", describeOffice],
  shares: ["shares", describeShares],
  form: ["committee remit members", describeCommittee],
  reform: ["committee remit members", describeCommittee],
  dissolve: ["committee", describeCommittee],
  overrule: ["ballot", async ({ ballot }, words) => gettext("overturn what a committee decided in %(vote)s", { vote: await words.title(ballot) })],
};
const CODED_KINDS = ["erase", "overrule", "rekey", "tellers"];

// Kind -> a function like `describeEffect`, for the effects that other scripts describe.
export const EFFECT_WORDS = {};

async function describeCharter({ charter, replaces }, records) {
  const changes = listChanges((await records.findCharter?.(replaces)) ?? {}, charter);
  return changes.map((change) => describeChange(change) ?? formatField(change));
}

// Return lines that describe an effect: a phrase such as "let Ada in", and then the details. Unknown kinds and fields
// are written as they are. Throws if an operation that the effect names cannot be found.
export async function describeEffect(effect, records) {
  const { kind, ...fields } = effect;
  if (Object.hasOwn(EFFECT_WORDS, kind)) return EFFECT_WORDS[kind](effect, records);
  const [covered, describe] = Object.hasOwn(PHRASES, kind) ? PHRASES[kind] : ["", () => `${kind}`];
  const words = { names: (members) => nameMembers(members, records), title: (id) => quoteTitle(id, records) };
  return [
    await describe(effect, words),
    ...(kind === "charter" ? await describeCharter(effect, records) : []),
    ...(CODED_KINDS.includes(kind) && !namesAllTellers(effect) ? [await formatCode(effect)] : []),
    ...Object.entries(fields).filter(([field]) => !covered.split(" ").includes(field)).map(([field, after]) => formatField({ field, after })),
  ];
}
