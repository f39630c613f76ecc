// Invite everyone on a list, each with an invitation of their own. form_actions.js passes these functions on to the pages.
import { bytesOf } from "./files.js";
import { createInvitation } from "./invitations.js";
import { call } from "./submit_operation.js";

export async function nameFile({ path }, _, __, form) {
  const { text } = await call(`${path}/letters/names`, await bytesOf(form), "application/octet-stream");
  const names = document.getElementById("names");
  names.value = [...new Set([names.value.trim(), text])].filter(Boolean).join("\n");
  names.focus();
  return { stay: true };
}

// Fill in the names that another page read from a file.
export function fillNames(_, form) {
  form.elements.names.value ||= sessionStorage.getItem("invite") ?? "";
  sessionStorage.removeItem("invite");
}

const seeds = new Map();  // name -> the secret of an invitation that may have arrived although the connection broke
const invited = new Set();

export async function inviteList(context, { names: expired, progress }, formData, form) {
  const { names } = await call(`${context.path}/letters/list`, { text: expired ?? formData.get("names") });
  const statusLine = form.querySelector("[role=status]");
  for (const [index, name] of names.entries()) {
    if (invited.has(name)) continue;
    if (progress) statusLine.textContent = progress.replace("{number}", index).replace("{all}", names.length);
    if (!seeds.has(name)) seeds.set(name, crypto.getRandomValues(new Uint8Array(32)));
    await createInvitation(context, 1, 14, name, seeds.get(name));
    invited.add(name);
  }
  return { go: `${context.path}/letters/mine` };
}
