// @ts-check
// Ask for the encoding of an uploaded text that is not UTF-8. The hall refuses it with previews (node/folkmoot/web/file_errors.py).
// The form gets a select for each such file, and its next press sends the choices along.

/** @typedef {{ key: string, label: string, choices: { encoding: string, text: string }[] }} Question */

/** @param {HTMLFormElement} form */
const listSelects = (form) => /** @type {HTMLSelectElement[]} */ ([...form.querySelectorAll("[data-encoding] select")]);

/** @param {HTMLFormElement} form */
export function forgetEncodings(form) {
  for (const field of form.querySelectorAll("[data-encoding]")) field.remove();
}

// Files that are added together mostly share their encoding. Each select still shows its own file, and can be changed.
/** @param {HTMLFormElement} form @param {string} encoding */
function fillOthers(form, encoding) {
  const names = encoding.split(",");
  for (const select of listSelects(form).filter(({ value }) => !value)) {
    const fitting = [...select.options].filter(({ value }) => value.split(",").some((name) => names.includes(name)));
    if (fitting.length === 1) select.value = fitting[0].value;
  }
}

/** @param {HTMLFormElement} form @param {Question} question */
function buildField(form, { key, label, choices }) {
  const field = Object.assign(document.createElement("p"), { className: "field" });
  const select = Object.assign(document.createElement("select"), { id: `encoding-${key}`, required: true });
  select.dataset.key = key;
  select.append(new Option("", ""), ...choices.map(({ encoding, text }) => new Option(text, encoding)));
  select.addEventListener("change", () => fillOthers(form, select.value));
  field.dataset.encoding = "";
  field.append(Object.assign(document.createElement("label"), { htmlFor: select.id, textContent: label }), select);
  return field;
}

/**
 * Return the hall's reply to an upload. If it asks for encodings, add its questions to the form, and throw its refusal.
 * @template T
 * @param {HTMLFormElement} form
 * @param {(encodings: Record<string, string>) => Promise<T>} upload gets the choices by key, which is "0" for a single file
 */
export async function uploadWithEncodings(form, upload) {
  try {
    return await upload(Object.fromEntries(listSelects(form).map(({ dataset, value }) => [dataset.key, value])));
  } catch (error) {
    const { questions = [] } = /** @type {{ reply?: { questions?: Question[] } }} */ (error).reply ?? {};
    for (const { key } of questions) document.getElementById(`encoding-${key}`)?.parentElement?.remove();
    form.querySelector("[type=file]")?.closest(".field")?.after(...questions.map((question) => buildField(form, question)));
    if (questions.length) listSelects(form)[0].focus();
    throw error;
  }
}

/** @param {string} path @param {Record<string, string>} encodings */
export const addEncoding = (path, encodings) => (encodings[0] ? `${path}?encoding=${encodeURIComponent(encodings[0])}` : path);

// A choice belongs to the file for which it was made.
document.addEventListener("change", ({ target }) => {
  if (target instanceof HTMLInputElement && target.type === "file" && target.form) forgetEncodings(target.form);
});
