// Invite everyone on a list, each with an invitation of their own. form_actions.js passes these functions on to the pages.
import { addEncoding, uploadWithEncodings } from "./file_encodings.js";
import { watchFileForm } from "./file_previews.js";
import { bytesOf } from "./files.js";
import { createInvitation } from "./invitations.js";
import { showTables } from "./member_table.js";
import { call, callPatiently } from "./submit_operation.js";

const checked = new Set();  // the lines that this page filled in, each of which is one person
const splitLines = (text) => text.split("\n").filter((line) => line.trim());

// Let the hall read a list, show it, and keep the field of names in step with what is ticked. What the reader typed or
// deleted in the field stays as it is.
// replaced: the lines of the field from which the list was made.
async function showList(path, bytes, replaced = [], encodings = {}) {
  const hasChanged = watchFileForm();
  const { tables } = await callPatiently(addEncoding(`${path}/letters/names`, encodings), bytes, "application/octet-stream");
  const field = document.getElementById("names"), section = document.getElementById("read");
  if (hasChanged()) return section;
  let before = replaced;
  showTables(section, tables, (names) => {
    const lines = splitLines(field.value), others = lines.filter((line) => !before.includes(line));
    const wanted = names.filter((name) => !others.includes(name) && (lines.includes(name) || !before.includes(name)));
    for (const name of names) checked.add(name);
    field.value = [...others, ...wanted].join("\n");
    before = names;
  });
  return section;
}

export async function nameFile({ path }, _, __, form) {
  const bytes = await bytesOf(form);
  (await uploadWithEncodings(form, (encodings) => showList(path, bytes, [], encodings))).focus();
  return { stay: true };
}

// Fill in the names that another page read from a file.
export function fillNames(_, form) {
  const text = sessionStorage.getItem("invite") ?? "";
  for (const name of splitLines(text)) checked.add(name);
  form.elements.names.value ||= text;
  sessionStorage.removeItem("invite");
}

// Say who on the list got no invitation.
export function showUninvited(_, element) {
  const names = sessionStorage.getItem("uninvited");
  element.textContent = element.dataset.words.replace("{names}", () => names);
  element.hidden = !names;
  sessionStorage.removeItem("uninvited");
}

const seeds = new Map();  // name -> the secret of an invitation that may have arrived although the connection broke
const invited = new Set();

export async function inviteList(context, { names: expired, progress }, formData, form) {
  const lines = splitLines(expired ?? formData.get("names"));
  const typed = expired ? [] : lines.filter((line) => !checked.has(line));
  const list = { text: lines.join("\n"), checked: lines.filter((line) => !typed.includes(line)) };
  const { names, others } = await call(`${context.path}/letters/list`, list).catch(async (error) => {
    if (error.rule === "invite-table") await showList(context.path, new TextEncoder().encode(typed.join("\n")), typed);
    throw error;
  });
  const statusLine = form.querySelector("[role=status]");
  for (const [index, name] of names.entries()) {
    if (invited.has(name)) continue;
    if (progress) statusLine.textContent = progress.replace("{number}", index).replace("{all}", names.length);
    if (!seeds.has(name)) seeds.set(name, crypto.getRandomValues(new Uint8Array(32)));
    await createInvitation(context, 1, 14, name, seeds.get(name));
    invited.add(name);
  }
  sessionStorage.setItem("uninvited", others.filter((name) => !seeds.has(name)).join(" · "));
  return { go: `${context.path}/letters/mine` };
}
