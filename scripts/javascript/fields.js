// Convert the fields of an operation from the forms that the API gives, and check them against their types.
import { inspect } from "node:util";

import { readBytes, readText } from "./arguments.js";
import { encode, Malformed } from "./codec.js";
import { stripLocation } from "./file_locations.js";
import { operationText } from "./ids.js";
import { KINDS, MAX_ATTACHMENT } from "./kinds.js";
import { Refused } from "./node_client.js";

// Return {body, files, parts, named}, or throw `Refused`. named: each text that stood for 32 bytes, in the form of an id.
export function readBody(kind, fields) {
  const { shape, attachments, parts: partFields } = KINDS[kind];
  const [values, contents, named] = [{ ...fields }, [], new Set()];
  const attach = (value, name) => {
    if (Array.isArray(value)) return value.map((item) => attach(item, name));
    const bytes = typeof value === "string" ? new TextEncoder().encode(readText(value, name)) : value;
    if (!(bytes instanceof Uint8Array)) throw misfit(name, "text or bytes", value);
    if (bytes.length > MAX_ATTACHMENT) throw new Refused("attachment-size", `\`${name}\` is too large. The limit is ${MAX_ATTACHMENT >> 20} MiB.`);
    return contents.push(bytes) - 1;
  };
  const attachAll = (names) => {
    const first = contents.length;
    for (const [name, value] of Object.entries(values)) if (names.includes(name) && typeOf(value) !== "null") values[name] = attach(value, name);
    return contents.slice(first);
  };
  const [files, parts] = [attachAll(attachments), attachAll(partFields)];
  const body = convert(shape, values, kind, named);
  try {
    encode(body);
  } catch (error) {
    throw error instanceof Malformed ? new Refused("field", `The fields of ${kind} cannot be encoded: invalid ${error.message}.`) : error;
  }
  return { body, files, parts, named: [...named] };
}

// Return a file without its location data. Throw `Refused` if it cannot be cleaned, unless `allowLocation` is true.
export const cleanFile = (file, allowLocation) =>
  stripLocation(file, (rule) => {
    if (allowLocation === true) return;
    const reason = rule === "file-unchecked" ? "is too large to check for the places where photos were taken" : "may reveal to everyone where a photo or video was taken, and Folkmoot cannot remove that";
    throw new Refused(rule, `This file ${reason}. To attach it as it is, pass { allowLocation: true }.`);
  });

function typeOf(value) {
  if (value === null || value === undefined) return "null";
  if (value instanceof Uint8Array) return "bytes";
  if (typeof value === "bigint" || Number.isSafeInteger(value)) return "integer";
  return Array.isArray(value) ? "array" : typeof value;
}

const misfit = (path, expected, value) => new Refused("field", `\`${path}\` has to be ${expected}, not ${inspect(value, { depth: 0, maxStringLength: 60, maxArrayLength: 5 })}.`);
const fits = ({ type, tag }, value) => (type === typeOf(value) && (!tag || value[tag[0]] === tag[1])) || (type === "bytes" && typeof value === "string");

// Return a value with bytes in place of text wherever its type has bytes.
// shape: the alternatives for its type (scripts/javascript_kinds.py); none if it can be anything.
function convert(shape, value, path, named) {
  if (!shape.length) return value;
  const expected = shape.find((one) => fits(one, value));
  if (!expected) throw misfit(path, `of the type ${shape.map(({ type, tag }) => (tag ? `{${tag[0]}: "${tag[1]}"}` : type)).join(" | ")}`, value);
  const { type, values, pattern, items, positions, fields, required = [] } = expected;
  if (type === "bytes" && typeof value === "string") {
    value = readBytes(value, path);
    if (value.length === 32) named.add(operationText(value));
  }
  if (type === "string") readText(value, path);
  checkSize(expected, value, path);
  if (values && !values.includes(type === "integer" ? Number(value) : value)) throw misfit(path, `one of ${JSON.stringify(values)}`, value);
  if (pattern && !new RegExp(pattern).test(value)) throw misfit(path, `a text that matches ${pattern}`, value);
  if (type === "array") return value.map((item, index) => convert(items ?? positions[index], item, `${path}[${index}]`, named));
  if (type !== "object") return value;
  const entries = Object.entries(value).filter(([, item]) => item !== undefined);
  for (const [name] of entries) {
    if (fields && !Object.hasOwn(fields, name)) throw new Refused("field", `${path} has no field \`${name}\`. Its fields are: ${Object.keys(fields).join(", ")}.`);
  }
  for (const name of required) if (value[name] === undefined) throw new Refused("field", `${path} needs the field \`${name}\`.`);
  return Object.fromEntries(entries.map(([name, item]) => [name, convert(items ?? fields[name], item, `${path}.${name}`, named)]));
}

function checkSize({ type, min = -Infinity, max = Infinity }, value, path) {
  if (type === "null" || type === "boolean") return;
  const size = type === "integer" ? value : (type === "object" ? Object.keys(value) : [...value]).length;
  if (size < min || size > max) throw new Refused("field", `${type === "integer" ? "" : "The length of "}\`${path}\` has to be ${size < min ? `at least ${min}` : `at most ${max}`}, not ${size}.`);
}
