// The actions of commissioned services. Their texts are signed in the editor, like any other.
import { parseOperation } from "./ids.js";

export const previewService = (_, __, formData) => ({ go: `${location.pathname}?${new URLSearchParams([...formData])}` });

// Open the assessment, or the lot that draws the assessors. fields: those of `ballot.open`, as JSON.
export function openServiceVote({ send }, { version, title, fields }, formData) {
  const body = { ...JSON.parse(fields), title: 0, pins: [parseOperation(version)] };
  const input = { body, needs: [version], texts: [title], files: [], end: formData.get("deadline"), isSecret: false, endsEarly: "committee" in body };
  return send({ task: ["new_ballot_or_proposal", "publishBallot"], input, shown: title });
}

// remit: empty if the committee exists.
export async function appointAssessors({ path, say }, { committee, members, remit }) {
  const effect = { kind: remit ? "form" : "reform", committee, members: members.split(" ").map(parseOperation), ...(remit && { remit }) };
  return { go: `${path}/m/${await say("motion.move", { effect })}` };
}
