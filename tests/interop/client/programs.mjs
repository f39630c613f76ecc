// The keys of programs, which may only write some kinds of operations in a member's name (chapter 5, `folkmoot/5`).

import { hex, unhex } from "./bytes.mjs";
import { encode } from "./cbor.mjs";
import { isLasting } from "./charter.mjs";
import { inUse } from "./effects.mjs";
import { DOMAINS, verify } from "./keys.mjs";

const DECIDING_PREFIXES = ["ballot", "book", "council", "device", "member", "motion", "node", "program", "replacement", "seat", "teller", "trace"];
const RETRACTING = ["proposal.withdraw", "talk.erase"];

/** Return the rule that denies a `program.enrol` its effect, or null. */
export const judgeProgram = ({ kinds }, charter) => {
  if (!isLasting(charter)) return "program-rules";
  const allowed = kinds.every((kind, i) => (i === 0 || Buffer.compare(Buffer.from(kinds[i - 1]), Buffer.from(kind)) < 0) && !RETRACTING.includes(kind) && !DECIDING_PREFIXES.includes(kind.split(".")[0]));
  return allowed ? null : "program-kinds";
};

const proven = ({ membership, person }, { device, kinds, grant, possession }) => {
  const message = encode([unhex(membership), unhex(person), device, kinds]);
  return verify(unhex(person), DOMAINS.ENROLMENT, message, grant) && verify(device, DOMAINS.POSSESSION, message, possession);
};

/** Whether a member has room for another device or program key, and this key may be used. */
export const canAdd = (state, member, key) => {
  const programs = [...state.programs.values()].filter(({ who }) => who === member.membership).length;
  return !inUse(state, key) && !state.barred.has(`${member.membership} ${key}`) && member.devices.size + programs < state.charter.limits.devices;
};

/** Add a program's key to the state. Return the effect, or null. */
export const enrolProgram = (state, member, { body }) => {
  const key = hex(body.device);
  if (!canAdd(state, member, key) || !proven(member, body)) return null;
  state.devicesEver.add(key);
  state.programs.set(key, { who: member.membership, kinds: body.kinds });
  return { kind: "enrol-program", device: body.device, kinds: body.kinds };
};

/** Return the programs of the members who are still on the roll. */
export const programsOf = ({ programs, members }) => new Map([...programs].filter(([, { who }]) => members.has(who)));
