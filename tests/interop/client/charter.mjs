// Charters (chapter 6).

import { Refused, hash, isBlank, require, same } from "./bytes.mjs";
import { encode, isInteger, isMap } from "./cbor.mjs";
import { checkClasses } from "./classes.mjs";
import { operationText, parseOperation } from "./texts.mjs";
import { isMajority } from "./threshold.mjs";

export const PROFILES = {
  1: { n: 1, f: 0, q: 1 },
  "3-absence": { n: 3, f: 0, q: 2 },
  "3-liar": { n: 3, f: 1, q: 3 },
  4: { n: 4, f: 1, q: 3 },
  7: { n: 7, f: 2, q: 5 },
  10: { n: 10, f: 3, q: 7 },
};

export const profileNamed = (name) => (typeof name === "string" && Object.hasOwn(PROFILES, name) ? PROFILES[name] : null);

const MATTERS = ["admission", "adoption", "charter", "erasure", "rekey", "removal", "tellers"];
const OVER_HALF = ["charter", "rekey", "removal", "tellers"];

/** The charter names rules that this client does not know, so operations that depend on it must wait. */
export class UnknownRules extends Error {}

// The record of an epoch names the first rule that a refused charter breaks. The names and the order of these checks
// are therefore part of the protocol.
const FORM = "charter";

const checkFields = (value, fields, optional = []) => {
  require(isMap(value), FORM);
  require(fields.every((field) => field in value), FORM);
  require(Object.keys(value).every((key) => fields.includes(key) || optional.includes(key)), FORM);
};

const checkInteger = (value, min, max) => require(isInteger(value) && value >= min && value <= max, FORM);
// Lengths are counted in code points, not in UTF-16 code units.
const checkText = (value, min, max) => require(typeof value === "string" && [...value].length >= min && [...value].length <= max, FORM);

const checkThreshold = (value) => {
  require(Array.isArray(value) && value.length === 3, FORM);
  require(value[0] === "at_least" || value[0] === "more_than", FORM);
  checkInteger(value[1], 1, 1_000_000);
  checkInteger(value[2], 1, 1_000_000);
};
const isAttainable = ([comparison, a, b]) => (comparison === "at_least" ? a <= b : a < b);

const VERSIONS = ["folkmoot/1", "folkmoot/2", "folkmoot/3", "folkmoot/4", "folkmoot/5", "folkmoot/6", "folkmoot/7", "folkmoot/8", "folkmoot/9", "folkmoot/10"];
export const SECRET = "folkmoot/secret/1";
/** The rules under which members can choose people whose keys they know (chapter 7.9). */
export const GROUP = "folkmoot/group/1";
export const ASSEMBLY = "folkmoot/assembly/1";
export const SHARES = "folkmoot/shares/1";
/** Whether operations are applied in turn, so that a decision ends earlier assents on its subject (appendix A.2). */
export const isInTurn = (charter) => charter.rules.includes("folkmoot/3") || isPrompt(charter);
/** Whether decisions apply as soon as they are made, and members who have left are not counted (appendix A.3). */
export const isPrompt = (charter) => charter.rules.includes("folkmoot/4") || isLasting(charter);
/** Whether timely votes count however rarely the tellers are online, and erased texts cannot be adopted (A.4). */
export const isLasting = (charter) => charter.rules.includes("folkmoot/5") || isSixth(charter);
/** Whether equal motions count together, shares protect their owners, and assemblies are convened (appendix A.5). */
export const isSixth = (charter) => charter.rules.includes("folkmoot/6") || hasDoor(charter);
/** Whether every decision is checked against today's members (chapter 7.2), and delegates only propose (chapter 15.6). */
export const hasDoor = (charter) => charter.rules.includes("folkmoot/7") || isEighth(charter);
/** Whether an answer counts in every ballot on its question, and a ballot can accept a rescue (appendix A.7). */
export const isEighth = (charter) => charter.rules.includes("folkmoot/8") || isNinth(charter);
/** Whether leads count, a sole teller's vote can lapse, terms are continued, and entries have twins (appendix A.8). */
export const isNinth = (charter) => charter.rules.includes("folkmoot/9") || isTenth(charter);
/** Whether a council's vote is shared among its members' lists (appendix A.9). */
export const isTenth = ({ rules }) => rules.includes("folkmoot/10");
export const RULES = new Set([...VERSIONS, SECRET, ASSEMBLY, SHARES, GROUP]);
const FIELDS = ["version", "template", "name", "purpose", "visibility", "size", "thresholds", "tellers", "ballots", "durations", "limits", "rules"];
const YEAR_SECONDS = 31_536_000;

const checkClassesForm = (value) => {
  checkFields(value, ["by", "of"]);
  require(value.by === "each" || value.by === "shares", FORM);
  require(Array.isArray(value.of) && value.of.length >= 2 && value.of.length <= 12, FORM);
  for (const entry of value.of) {
    checkFields(entry, ["name"], ["members", "share"]);
    checkText(entry.name, 1, 60);
    if ("members" in entry) {
      require(Array.isArray(entry.members) && entry.members.length >= 1 && entry.members.length <= 500, FORM);
      entry.members.forEach((member) => checkText(member, 0, 80));
    }
    if ("share" in entry) {
      require(Array.isArray(entry.share) && entry.share.length === 2, FORM);
      entry.share.forEach((part) => checkInteger(part, 1, 1_000_000));
    }
  }
};

const checkMandatesForm = (value) => {
  checkFields(value, ["term", "terms", "notice", "petition"]);
  checkInteger(value.term, 1, 10 * YEAR_SECONDS);
  checkInteger(value.terms, 1, 100);
  checkInteger(value.notice, 0, YEAR_SECONDS);
  checkThreshold(value.petition);
};

/** Check the form of the rules for assemblies (chapter 18.1). */
const checkAssemblyForm = (value) => {
  checkFields(value, ["notice", "vote", "quorum", "majorities", "proxies"], ["second", "of"]);
  const checkOf = (settings) => require(!("of" in settings) || ["heads", "shares", "both"].includes(settings.of), FORM);
  checkOf(value);
  checkInteger(value.notice, 0, YEAR_SECONDS);
  checkInteger(value.vote, 60, 86_400);
  checkThreshold(value.quorum);
  checkInteger(value.proxies, 0, 20);
  if ("second" in value) {
    checkFields(value.second, ["after", "quorum"], ["of"]);
    checkOf(value.second);
    checkInteger(value.second.after, 60, YEAR_SECONDS);
    checkThreshold(value.second.quorum);
  }
  require(Array.isArray(value.majorities) && value.majorities.length >= 1 && value.majorities.length <= 12, FORM);
  for (const entry of value.majorities) {
    require(Array.isArray(entry) && entry.length === 2, FORM);
    checkText(entry[0], 1, 40);
    checkFields(entry[1], ["base", "threshold"], ["of"]);
    checkOf(entry[1]);
    require(["decided", "cast", "roll"].includes(entry[1].base), FORM);
    checkThreshold(entry[1].threshold);
  }
};

const checkAssembly = ({ assembly: rules, ballots, ...charter }) => {
  require(rules !== undefined, "charter-assembly");
  const { quorum, second, majorities } = rules;
  const counted = [rules, ...(second === undefined ? [] : [second]), ...majorities.map(([, settings]) => settings)];
  require(counted.every((section) => "of" in section === "shares" in charter), "charter-assembly");
  const names = majorities.map(([name]) => name);
  const isSorted = names.every((name, i) => i === 0 || Buffer.compare(Buffer.from(names[i - 1]), Buffer.from(name)) < 0);
  require(isLasting(charter) && !("classes" in ballots) && !("endorsement" in charter), "charter-assembly");
  require(isAttainable(quorum) && (second === undefined || isAttainable(second.quorum)), "charter-assembly");
  require(isSorted && names.every((name) => !isBlank(name) && !name.includes("/")), "charter-assembly");
  require(majorities.every(([, { threshold }]) => isAttainable(threshold) && isMajority(threshold)), "charter-assembly");
};

const isId = (value) => {
  try {
    return operationText(parseOperation(value)) === value;
  } catch (error) {
    if (error instanceof Refused) return false;
    throw error;
  }
};

/** Check that every field is present, has the right type and is within its range. */
const checkForm = (charter) => {
  checkFields(charter, FIELDS, ["mandates", "endorsement", "check", "assembly", "shares"]);
  const { size, thresholds, ballots, durations, limits, rules } = charter;
  require(charter.version === 1, FORM);
  checkText(charter.name, 1, 80);
  checkText(charter.purpose, 0, 2000);
  checkText(charter.template, 0, 40);
  checkText(charter.tellers, 0, Infinity);
  require(["members", "public", "seats"].includes(charter.visibility), FORM);
  checkFields(size, ["min", "max"], ["reason"]);
  checkInteger(size.min, 1, 500);
  checkInteger(size.max, 1, 500);
  if ("reason" in size) checkText(size.reason, 1, 500);
  require(isMap(thresholds), FORM);
  Object.values(thresholds).forEach(checkThreshold);
  checkFields(ballots, ["supporters", "quorum"], ["classes", "openers"]);
  if ("openers" in ballots) checkText(ballots.openers, 1, 80);
  if ("classes" in ballots) checkClassesForm(ballots.classes);
  checkInteger(ballots.supporters, 1, 41);
  checkThreshold(ballots.quorum);
  checkFields(durations, ["motion_epochs", "discussion", "notice", "extension", "extensions", "grace"]);
  checkInteger(durations.motion_epochs, 1, 10_000);
  checkInteger(durations.discussion, 0, YEAR_SECONDS);
  checkInteger(durations.notice, 0, YEAR_SECONDS);
  checkInteger(durations.extension, 1, YEAR_SECONDS);
  checkInteger(durations.extensions, 0, 10);
  checkInteger(durations.grace, 1, 86_400);
  checkFields(limits, ["devices", "nodes", "storage"]);
  checkInteger(limits.devices, 1, 64);
  checkInteger(limits.nodes, 1, 64);
  checkInteger(limits.storage, 2 ** 20, 2 ** 40);
  require(Array.isArray(rules) && rules.length >= 1 && rules.length <= 32, FORM);
  rules.forEach((rule) => checkText(rule, 0, 40));
  if ("mandates" in charter) checkMandatesForm(charter.mandates);
  if ("endorsement" in charter) {
    checkFields(charter.endorsement, ["threshold", "notice"]);
    checkThreshold(charter.endorsement.threshold);
    checkInteger(charter.endorsement.notice, 0, YEAR_SECONDS);
  }
  if ("check" in charter) {
    checkFields(charter.check, ["council", "stay", "questions"]);
    checkText(charter.check.council, 0, 80);
    checkInteger(charter.check.stay, 0, YEAR_SECONDS);
    checkInteger(charter.check.questions, 0, 16);
  }
  if ("assembly" in charter) checkAssemblyForm(charter.assembly);
  if ("shares" in charter) checkInteger(charter.shares, 0, 1);
  require("assembly" in charter === rules.includes(ASSEMBLY) && "shares" in charter === rules.includes(SHARES), FORM);
};

/** Validate a decoded charter and return it unchanged. */
export const readCharter = (charter) => {
  if (isMap(charter) && Array.isArray(charter.rules) && charter.rules.some((rule) => typeof rule === "string" && !RULES.has(rule))) throw new UnknownRules();
  checkForm(charter);
  const { name, size, thresholds, ballots } = charter;
  require(!isBlank(name), "charter-name");
  require(size.min <= size.max, "charter-size");
  require((size.min >= 25 && size.max <= 50) || !isBlank(size.reason ?? ""), "charter-size");
  require(Object.keys(thresholds).sort().join() === MATTERS.join(), "charter-thresholds");
  require(Object.values(thresholds).every(isAttainable), "charter-thresholds");
  require(OVER_HALF.every((matter) => isMajority(thresholds[matter])), "charter-thresholds");
  require(isAttainable(ballots.quorum), "charter-quorum");
  if ("classes" in ballots) checkClasses(ballots.classes, "charter-classes");
  if ("mandates" in charter) require(isAttainable(charter.mandates.petition), "charter-mandates");
  if ("endorsement" in charter) require(isAttainable(charter.endorsement.threshold) && isMajority(charter.endorsement.threshold), "charter-endorsement");
  if ("check" in charter) require("endorsement" in charter && isId(charter.check.council), "charter-check");
  if ("assembly" in charter || "shares" in charter) checkAssembly(charter);
  require(profileNamed(charter.tellers) !== null, "charter-tellers");
  require(charter.rules.some((rule) => VERSIONS.includes(rule)), "charter-rules");
  require(encode(charter).length <= 8192, FORM);
  return charter;
};

/** Whether an effect only lowers `size.min`, perhaps with a new reason (chapter 7.7). */
export const lowersMinimum = (charter, effect) => {
  const size = effect.charter?.size;
  const isLower = isInteger(size?.min) && size.min >= 0 && size.min < charter.size.min && size.max === charter.size.max;
  return isLower && same(encode(effect.charter), encode({ ...charter, size }));
};

export const charterDigest = (charter) => hash(encode(charter));
