// Connect the group's chat, to which the hall posts what there is to decide.
import { call } from "./submit_operation.js";

export async function connectChat({ path }, { service }, formData) {
  await call(`${path}/chat`, { service, ...Object.fromEntries(formData) });
  return { go: `${path}/chat` };
}
export const confirmList = ({ path }, _, formData) => call(`${path}/chat/digits`, { digits: formData.get("digits") });
export async function endChat({ path }) {
  await call(`${path}/chat/end`, {});
  return { go: `${path}/chat` };  // the page then offers all chats again
}
export const continueChat = ({ path }) => call(`${path}/chat/continue`, {});
