// Import a list of debts from another program. The page shows who owes whom, asks who is meant by unknown names, and
// records everything with one press. form_actions.js passes these functions on to the pages.
import { encode } from "./codec.js";
import { account, lines } from "./entries.js";
import { addEncoding, uploadWithEncodings } from "./file_encodings.js";
import { watchFileForm } from "./file_previews.js";
import { bytesOf } from "./files.js";
import { unhex } from "./ids.js";
import { afresh, sayMany } from "./batch_submit.js";
import { callPatiently } from "./submit_operation.js";
import { change } from "./moved_buttons.js";

const element = (tag, text) => Object.assign(document.createElement(tag), { textContent: text, dir: "auto" });
const byId = (id) => document.getElementById(id);

function buildQuestion(name, index) {
  const question = byId("ask").content.cloneNode(true), [label, select] = ["label", "select"].map((selector) => question.querySelector(selector));
  label.textContent = select.name = name;
  label.htmlFor = select.id = `is-${index}`;
  return question;
}

let [preview, matches] = [null, {}];
async function loadPreview() {
  const fileForm = byId("file"), others = new FormData(fileForm).getAll("others");
  const hasChanged = watchFileForm();
  const body = encode([await bytesOf(fileForm), fileForm.elements.unit?.value ?? "", others, matches]);
  const reply = await uploadWithEncodings(fileForm, (encodings) => callPatiently(addEncoding(location.pathname, encodings), body, "application/cbor"));
  if (hasChanged()) return;
  preview = reply;
  afresh();
  const { asked, shown, debts, told } = preview;
  change(() => {
    byId("asked").replaceChildren(...asked.map(buildQuestion));
    byId("told").replaceChildren(...told.map((text) => element("p", text)));
    byId("shown").replaceChildren(...shown.map((text) => element("li", text)));
    for (const [id, items] of Object.entries({ who: asked, lines: told.concat(shown), press: debts })) byId(id).hidden = !items.length;
  });
}

export async function listFile() {
  matches = {};
  await loadPreview();
  return { stay: true };
}

export async function listPeople(_, __, formData) {
  matches = { ...matches, ...Object.fromEntries(formData) };
  await loadPreview();
  return { stay: true };
}

export async function listWrite(context, { text }) {
  const description = [...text.replace("{file}", () => byId("file").elements.file.files[0].name)].slice(0, 200).join("");
  const items = preview.debts.map(({ who, whom, amount, unit, mark }) => {
    const body = { day: preview.day, unit, lines: lines(account("member", whom), account("member", who), amount), text: 0, heading: preview.heading, mark: unhex(mark) };
    return [mark, ["book.entry", body, { texts: [description] }]];
  });
  const hasChanged = watchFileForm();
  await sayMany(context, items);
  if (!hasChanged()) await loadPreview();  // show what is left, and that the rest is in the book
  return { stay: true };
}
