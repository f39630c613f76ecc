// Surveys among communes: ask them, vote at home, and send the result. form_actions.js passes these functions on.
import { parseOperation, unhex } from "./ids.js";
import { settled } from "./new_pledge_round.js";
import { call } from "./submit_operation.js";
import { oneLine, splitList } from "./typed_text.js";

const [MIN_STATEMENTS, MAX_STATEMENTS, MAX_LENGTH, DAY] = [2, 12, 200, 86400000];
const PARTS = ["founding", "epochs", "record", "signatures", "opening"];

export async function askCommunes({ path, say }, { wrong }, formData) {
  const statements = splitList(formData.get("statements"));
  const areDistinct = new Set(statements).size === statements.length;
  if (!areDistinct || statements.length < MIN_STATEMENTS || statements.length > MAX_STATEMENTS || statements.some((one) => [...one].length > MAX_LENGTH)) throw new Error(wrong);
  const text = formData.get("text").trim(), texts = [oneLine(formData.get("title")), ...(text ? [text] : [])];
  await say("survey.ask", { title: 0, statements, until: Number(formData.get("until")), ...(text && { text: 1 }) }, { texts });
  return { go: `${path}/surveys` };
}

// Put a survey of the common council to a vote at home. Its question is fixed, so that the results can be compared.
export async function openSurvey({ path, say }, { title, text, question, days }) {
  await settled(path);
  const body = { question: JSON.parse(question), title: 0, text: 1 };
  const ballot = await say("ballot.open", (at) => ({ ...body, deadline: at.now + days * DAY, epoch: unhex(at.epoch_digest) }), { texts: [title, text] });
  await say("ballot.early", { ballot: parseOperation(ballot) }, { needs: [ballot] }).catch((error) => {
    if (error.rule !== "early-opener") throw error;
  });
  return { go: `${path}/b/${ballot}` };
}

// Send the certified result of the commune that the current member represents in this council.
export async function sendSurvey({ path, say }, { ask, seat }) {
  const { parts } = await call(`${path}/surveys/${ask}/proof`, undefined, undefined, "GET");
  const body = { ask: parseOperation(ask), seat: parseOperation(seat), ...Object.fromEntries(PARTS.map((name, index) => [name, index])) };
  await say("survey.sum", body, { needs: [ask], parts: parts.map(unhex) });
}

export const endSurvey = ({ say }, { ask, back }) =>
  say("survey.end", { ask: parseOperation(ask), ...(back !== undefined && { back: true }) }, { needs: [ask] }).then(() => ({}));
