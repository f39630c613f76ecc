// Answers to a question from further up, which count in every ballot on it from `folkmoot/8` on (chapter 15.6).

import { same } from "./bytes.mjs";
import { encode } from "./cbor.mjs";

const LEFT_OUT = ["proposal", "pins", "supports", "hidden", "weights", "classes", "committee", "endorses", "secret"];

const isDefault = (value) => value === null || value === false || value.length === 0;

/** Whether an instruction gives the whole vote to a choice that is a text. */
export const isAnswer = ({ split = [] } = {}) => split.length === 1 && BigInt(split[0][0]) === BigInt(split[0][1]) && typeof split[0][2] === "string";

/** Return the instruction that an answer amounts to in a ballot with this effect. */
export const voteOf = (answer, { split = [], why = "" }) => {
  const isFor = why === "" && same(encode(split), encode([[1, 1, answer.split[0][2]]]));
  return { ...answer, split: [[1, 1, isFor ? "yes" : "no"]] };
};

/** Whether an opening has the terms of an answer ballot. */
export const isAnswerBallot = (body) => {
  const { rule, options = [], seats = 1, settings = {} } = body.question;
  const { kind, split, why = "" } = body.effect ?? {};
  const isPlain = rule === "majority-absolute/1" && options.length === 0 && seats === 1 && Object.keys(settings).length === 0;
  const isWhole = Array.isArray(split) && split.length === 1 && split[0]?.[0] === 1 && split[0][1] === 1;
  return isPlain && kind === "instruct" && isWhole && why === "" && LEFT_OUT.every((name) => isDefault(body[name] ?? null));
};

/** Whether a certificate is the councils' own answer. An instruction signs without a device. */
export const isCouncilsAnswer = ({ effect, consent }) => effect?.kind === "instruct" && [...(consent.signers?.values() ?? [])].includes(null);
