// The requests that an app may make of a member. Each becomes an operation to sign and a preview for the member to
// read. All other requests are refused.
import { small } from "./file_cleaning.js";
import { parseOperation } from "./ids.js";

const ID = /^bafyrei[a-z2-7]{52}$/;
const BIDI_CONTROLS = /[\u202a-\u202e\u2066-\u2069]/u;  // characters that reverse the direction of others
const VISIBLE = /[^\p{Default_Ignorable_Code_Point}\p{C}\p{Z}\u2800]/u;  // a visible character
const MAX_ENTRIES = 20, MAX_PICTURES = 4, MAX_DATA_BYTES = 8192, MAX_DEPTH = 8;
const fail = (message) => {
  throw new Error(message);
};

function checkText(value, field, limit) {
  const fits = typeof value === "string" && VISIBLE.test(value) && value.length <= limit && !BIDI_CONTROLS.test(value);
  return fits ? value.trim() : fail(`${field}: 1 to ${limit} letters that say it to everybody`);
}
const checkLine = (value, field, limit) => (/[\p{Cc}\u2028\u2029]/u.test(value) ? fail(`${field}: one line; more goes into 'text'`) : checkText(value, field, limit));

function check(value, path, depthLeft = MAX_DEPTH) {
  if (typeof value === "number" && !Number.isSafeInteger(value)) fail(`${path} is ${value}: whole numbers only, as 150 cents in place of 1.5 euros`);
  if (typeof value === "string" && BIDI_CONTROLS.test(value)) fail(`${path}: no letters that turn the others round`);
  if (!value || typeof value !== "object") return;
  if (!depthLeft) fail(`data: at most ${MAX_DEPTH} maps or lists within each other`);
  for (const [name, item] of Object.entries(value)) {
    check(name, path);
    check(item, `${path}.${name}`, depthLeft - 1);
  }
}
function checkData(data) {
  if (data === undefined || data === null) return undefined;
  const json = JSON.stringify(data);  // dates become text, so that the member reads exactly what is signed
  check(data, "data");
  const plain = JSON.parse(json);
  if (typeof plain !== "object" || Array.isArray(plain)) fail("data: a map, as { slices: 12 }");
  return new TextEncoder().encode(json).length > MAX_DATA_BYTES ? fail("data: at most 8 KB; what people wrote goes into title and text") : plain;
}

// Only pictures can be attached, and they are scaled down like all others. Nothing is sent that the member cannot see.
async function readPictures(files) {
  if (files.length > MAX_PICTURES) fail(`files: ${MAX_PICTURES} pictures at most`);
  const scaled = await Promise.all(files.map((file) => (file instanceof Blob ? small(new File([file], "picture", { type: file.type })) : null))).catch(() => fail("files: this browser cannot open one of the pictures"));
  return scaled.includes(null) ? fail("files: pictures, as <input type=file accept=image/*> gives them") : Promise.all(scaled.map(async ({ data }) => new Uint8Array(await data.arrayBuffer())));
}

async function buildEntry([word, title, more], { app, version }) {
  const { text: bodyText, data, files: rawFiles } = more ?? {};
  const texts = [checkLine(title, "title", 200), ...(bodyText === undefined || bodyText === null || bodyText === "" ? [] : [checkText(bodyText, "text", 5000)])];
  const [type, values, files] = [checkLine(word, "the first word", 40), checkData(data), await readPictures([...(rawFiles ?? [])])];
  const body = {
    on: parseOperation(app), version: parseOperation(version), word: type, title: 0,
    ...(texts[1] && { text: 1 }), ...(values && { data: values }), ...(files.length && { files: files.map((_, index) => texts.length + index) }),
  };
  return { operation: ["app.say", body, { needs: [...new Set([app, version])], texts, files }], shown: { title: texts[0], text: texts[1], files, word: type, data: values } };
}

// The only requests that an app can make; votes and membership have their own pages.
// context: {app, version, entries}.
export const wishes = {
  say: async ({ word, title, more }, context) => [await buildEntry([word, title, more], context)],
  sayAll: async ({ all }, context) => {
    if (!Array.isArray(all) || !all.length || all.length > MAX_ENTRIES || !all.every(Array.isArray)) fail(`sayAll: a list of 1 to ${MAX_ENTRIES}, each as [word, title, { data }]`);
    return Promise.all(all.map((args) => buildEntry(args, context)));
  },
  erase: async ({ id }, { entries }) => {
    const entry = entries.find((entry) => entry.id === id && entry.mine && entry.attachments.length) ?? fail("erase: an entry of her own that is not erased yet");
    const body = { operation: parseOperation(id), attachments: entry.attachments };
    return [{ operation: ["talk.erase", body, { needs: [id] }], shown: { title: entry.title, text: entry.text, word: entry.word, data: entry.data } }];
  },
};

// Return the id of the linked entry from the fragment of an address, or null if the fragment is not an id.
export const idIn = (text) => (ID.test(text) ? text : null);
