// @ts-check
// What a checked certificate shows about overtime (node/folkmoot/formats/documents/voting_period.py).

const ROOM_OVERTIME_MS = 900000;
const PROMPT_CLOSE_MS = 2000;

/**
 * Return for how long after a deadline the ballot could take votes, in ms. Zero if it has no overtime.
 * @param {any} vote what `checkCertificate` returned
 */
export function computeOvertime({ file, opening, profile }) {
  const { extension, extensions } = file.charter.durations;
  if (profile.tellers > 1 || !extensions || opening.body.question.rule === "sortition/1") return 0;
  return file.assembly ? ROOM_OVERTIME_MS : 1000 * extensions * extension;
}

/**
 * Return until when voting may have stayed open after the first deadline, in ms. Null if no close shows overtime.
 * A certificate lacks the deadline of an extension, so for an extended ballot this is the time of the close.
 * @param {any} vote what `checkCertificate` returned
 */
export function findProvedEnd(vote) {
  const deadline = Number(vote.opening.body.deadline);
  const overtime = computeOvertime(vote);
  if (!vote.hasVotes || !overtime || vote.closedAt <= deadline + PROMPT_CLOSE_MS) return null;
  return vote.record.instance ? vote.closedAt : Math.min(vote.closedAt, deadline + overtime);
}
