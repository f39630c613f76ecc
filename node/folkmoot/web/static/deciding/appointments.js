// @ts-check
// A federation fills roles and committees by a vote, since communes can instruct their delegates in one. It dismisses
// by a motion, which is quicker.

/**
 * Return whether a form has to start a vote. before: the ids of those who hold the role or sit in the committee.
 * @param {Record<string, string>} data @param {FormData} fields
 */
export const needsVote = ({ voteEnds, before = "" }, fields) =>
  Boolean(voteEnds) && fields.getAll("who").some((id) => !before.split(" ").includes(String(id)));

/**
 * Start a vote for yes or no on an effect.
 * @param {{send: Function}} context @param {Record<string, string>} data @param {object} effect @param {string} title
 */
export function voteOnAppointment({ send }, { voteEnds }, effect, title) {
  const input = { body: { question: { rule: "majority-simple/1" }, title: 0, effect }, needs: [], texts: [title], files: [], end: voteEnds };
  return send({ task: ["new_ballot_or_proposal", "publishBallot"], input, shown: title, names: [] });
}
