// Operations of the kinds that plug-ins and programs define (docs/protocol.md, chapter 5; node/folkmoot/plugins/own_kinds.py).
import { operationText, parseOperation } from "./ids.js";

export const OWN_KIND = /^(?=.{1,64}$)[a-z0-9-]+(\.[a-z0-9-]+){2,}$/;
const MAX_TEXTS = 64, MAX_TEXT_BYTES = 65536;

function isId(text) {
  try {
    return operationText(parseOperation(text)) === text;
  } catch {
    return false;
  }
}

// Turn ids into bytes, and all other texts into attachments, which can be erased. Return the body, its texts, and the
// ids that it names. An error has the `rule` that the fields break.
export function encodeOwnFields(fields) {
  const texts = [], needs = new Set();
  const refuse = (rule, message) => Object.assign(new Error(message), { rule });
  function encodeOne(name, value) {
    if (Array.isArray(value)) return value.map((item) => encodeOne(name, item));
    if (value === null || value === undefined || value === "" || typeof value === "boolean" || Number.isSafeInteger(value)) return value;
    if (typeof value !== "string") throw refuse("field", `The field '${name}' must hold text, a whole number of up to 15 digits, a boolean or a list.`);
    if (!isId(value)) return { attachment: texts.push(value) - 1 };
    needs.add(value);
    return parseOperation(value);
  }
  const body = Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, encodeOne(name, value)]));
  if (texts.length > MAX_TEXTS || new TextEncoder().encode(texts.join("")).length > MAX_TEXT_BYTES) throw refuse("size", "One operation can hold 64 texts with 64 KiB in all.");
  return { body, texts, needs: [...needs] };
}
