// Describe the differences between two charters, with the sentences of node/api/messages/motions/rule_changes.py.
import { hex } from "../base/ids.js";
import { gettext, ngettext } from "../base/phone_words.js";
import { isSame } from "../proofs/proof_signatures.js";

const isMap = (value) => value !== null && typeof value === "object" && !Array.isArray(value) && !(value instanceof Uint8Array);

// Write any value in full, as node/api/messages/motions/signed_terms.py does.
export function formatValue(value) {
  if (value instanceof Uint8Array) return hex(value);
  if (Array.isArray(value)) return `[${value.map(formatValue).join(", ")}]`;
  return isMap(value) ? `(${Object.keys(value).sort().map((name) => `${name}: ${formatValue(value[name])}`).join("; ")})` : `${value ?? "–"}`;
}

// Return {field, before, after} for each field in which two charters differ. A field is a path such as `size.max`.
export function listChanges(before = null, after = null, path = []) {
  if (!isMap(before) || !isMap(after)) return isSame(before, after) ? [] : [{ field: path.join("."), before, after }];
  const [old, next] = [before, after].map((part) => new Map(Object.entries(part)));
  return [...new Set([...old.keys(), ...next.keys()])].sort().flatMap((name) => listChanges(old.get(name), next.get(name), [...path, name]));
}

// Each format returns null for a value of the wrong type, which any member can propose.
const isFraction = (value) => Array.isArray(value) && value.length === 3 && ["at_least", "more_than"].includes(value[0]) && value.slice(1).every(Number.isInteger);
function formatFraction(value) {
  if (!isFraction(value)) return null;
  const [kind, a, b] = value;
  return kind === "at_least" ? gettext("at least %(a)s in %(b)s", { a, b }) : gettext("more than %(a)s in %(b)s", { a, b });
}

// number: what stands for the number of members that the share means today, if that is to be said.
function formatShare(value, number) {
  if (!isFraction(value)) return null;
  const [kind, a, b] = value, share = {
    "at_least,1,4": gettext("a quarter of us"),
    "at_least,1,3": gettext("a third of us"),
    "at_least,1,2": gettext("half of us"),
    "more_than,1,2": gettext("more than half of us"),
    "at_least,2,3": gettext("two thirds of us"),
    "at_least,3,4": gettext("three quarters of us"),
    "at_least,1,1": gettext("all of us"),
  }[value];
  if (!number) return share ?? formatFraction(value);
  if (share) return gettext("%(share)s (currently %(number)s)", { share, number });
  return kind === "at_least" ? gettext("%(a)s in %(b)s of us (currently %(number)s)", { a, b, number }) : gettext("more than %(a)s in %(b)s of us (currently %(number)s)", { a, b, number });
}

const DAY = 86400, MEGABYTE = 2 ** 20;
const isMultiple = (value, unit) => Number.isInteger(value) && value % unit === 0;
const formatDays = (value) => (isMultiple(value, DAY) ? ngettext("%(days)s day", "%(days)s days", value / DAY, { days: value / DAY }) : null);
const formatMegabytes = (value) => (isMultiple(value, MEGABYTE) ? `${value / MEGABYTE}` : null);
const formatPlain = (value) => (["string", "number"].includes(typeof value) ? `${value}` || gettext("everyone") : null);
const formatReason = (value) => formatValue(value || null);
const formatReaders = (value) => new Map([
  ["members", gettext("only our members")],
  ["seats", gettext("our members, and those of our member councils")],
  ["public", gettext("everyone, including what we wrote until now")],
]).get(value) ?? null;

// Field -> [the format of its values, its sentence].
const FIELD_WORDS = {
  "thresholds.adoption": [formatShare, (values) => gettext("Needed to approve a proposal: %(after)s. Before: %(before)s.", values)],
  "thresholds.admission": [formatShare, (values) => gettext("Needed to let someone in: %(after)s. Before: %(before)s.", values)],
  "thresholds.removal": [formatShare, (values) => gettext("Needed to ask someone to leave: %(after)s. Before: %(before)s.", values)],
  "thresholds.charter": [formatShare, (values) => gettext("Needed to change these rules: %(after)s. Before: %(before)s.", values)],
  "thresholds.rekey": [formatShare, (values) => gettext("Needed to give someone new keys: %(after)s. Before: %(before)s.", values)],
  "thresholds.tellers": [formatShare, (values) => gettext("Needed to choose the counting computers: %(after)s. Before: %(before)s.", values)],
  "thresholds.erasure": [formatShare, (values) => gettext("Needed to delete something a member wrote: %(after)s. Before: %(before)s.", values)],
  "ballots.quorum": [formatShare, (values) => gettext("Turnout needed for a vote to count: %(after)s. Before: %(before)s.", values)],
  "ballots.supporters": [formatPlain, (values) => gettext("People needed to ask for a vote: %(after)s. Before: %(before)s.", values)],
  "ballots.openers": [formatPlain, (values) => gettext("Who can open votes: %(after)s. Before: %(before)s.", values)],
  "durations.discussion": [formatDays, (values) => gettext("Discussion time before a vote on a proposal: %(after)s. Before: %(before)s.", values)],
  "durations.notice": [formatDays, (values) => gettext("Votes stay open for at least %(after)s. Before: %(before)s.", values)],
  "endorsement.threshold": [formatFraction, (values) => gettext("Communes that have to agree to a decision, with the same share of the people: %(after)s. Before: %(before)s.", values)],
  "endorsement.notice": [formatDays, (values) => gettext("Time for the communes to answer: %(after)s. Before: %(before)s.", values)],
  "size.min": [formatPlain, (values) => gettext("Members needed to decide anything: %(after)s. Before: %(before)s.", values)],
  "size.max": [formatPlain, (values) => gettext("Maximum number of members: %(after)s. Before: %(before)s.", values)],
  "size.reason": [formatReason, (values) => gettext("Why this many members: “%(after)s”. Before: “%(before)s”.", values)],
  "limits.storage": [formatMegabytes, (values) => gettext("Space for each member’s files, in MB: %(after)s. Before: %(before)s.", values)],
  visibility: [formatReaders, (values) => gettext("Who can read what we write and decide: %(after)s. Before: %(before)s.", values)],
  name: [formatPlain, (values) => gettext("Our name: “%(after)s”. Before: “%(before)s”.", values)],
  purpose: [formatPlain, (values) => gettext("Our purpose: %(after)s Before: %(before)s", values)],
};

export const formatField = ({ field, after }) => `${field}: ${formatValue(after)}`;

function describeRuleName(name, isAdded) {
  if (name === "folkmoot/secret/1") return isAdded ? gettext("Votes can then be secret.") : gettext("Votes can no longer be secret.");
  if (name === "folkmoot/assembly/1") return isAdded ? gettext("General assemblies can then decide here.") : gettext("General assemblies can no longer decide here.");
  const number = typeof name === "string" && /^folkmoot\/(\d+)$/.exec(name)?.[1];
  return number && (isAdded ? gettext("We move to version %(number)s of Folkmoot’s rules.", { number }) : gettext("We drop version %(number)s of Folkmoot’s rules.", { number }));
}

// Say what a charter's `rules` lose and gain. Null unless each name has a sentence.
function describeRuleNames({ before, after }) {
  if (![before, after].every(Array.isArray)) return null;
  const sentences = [...before, ...after].filter((name) => before.includes(name) !== after.includes(name)).map((name) => describeRuleName(name, after.includes(name)));
  return sentences.length && sentences.every(Boolean) ? sentences.join(" ") : null;
}

// Return the sentence for a change, or null if none says it exactly. number: as for `formatShare`.
export function describeChange(change, number) {
  if (change.field === "rules") return describeRuleNames(change);
  if (!Object.hasOwn(FIELD_WORDS, change.field)) return null;
  const [format, say] = FIELD_WORDS[change.field], [before, after] = [format(change.before, number), format(change.after, number)];
  return before && after && say({ before, after });
}
