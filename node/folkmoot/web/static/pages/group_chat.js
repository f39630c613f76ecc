// Connect the group's chat, to which the hall posts what there is to decide.
import { callPatiently } from "../sending/submit_operation.js";

export async function connectChat({ path }, { service }, formData, form) {
  const { groups } = await callPatiently(`${path}/chat`, { service, ...Object.fromEntries(formData) });
  if (!groups) return { go: `${path}/chat` };
  askForGroup(form, groups);
  return { stay: true };
}

// Let the member choose one of a Telegram bot's groups. If none is chosen, the next press looks for groups again.
function askForGroup(form, groups) {
  const question = form.querySelector("fieldset"), row = question.querySelector("template");
  const clear = () => question.querySelectorAll("[data-group]").forEach((option) => option.remove());
  clear();
  row.after(...groups.map(({ choice, title, note }) => {
    const option = row.content.cloneNode(true);
    option.querySelector("input").value = choice;
    option.querySelector("bdi").textContent = title;
    option.querySelector(".hint").textContent = note;
    return option;
  }));
  question.hidden = false;
  question.focus();
  form.elements.token.oninput = () => {  // another bot has other groups
    clear();
    question.hidden = true;
  };
}
export const confirmList = ({ path }, _, formData) => callPatiently(`${path}/chat/digits`, { digits: formData.get("digits") });
export async function endChat({ path }) {
  await callPatiently(`${path}/chat/end`, {});
  return { go: `${path}/chat` };  // the page then offers all chats again
}
export const continueChat = ({ path }) => callPatiently(`${path}/chat/continue`, {});
