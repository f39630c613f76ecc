// Archives: files that a member adds, and texts that are removed. form_actions.js passes these functions on to the pages.
import { encode } from "./codec.js";
import { afresh, sayMany } from "./batch_submit.js";
import { uploadWithEncodings } from "./file_encodings.js";
import { watchFileForm } from "./file_previews.js";
import { parseOperation } from "./ids.js";
import { change } from "./moved_buttons.js";
import { call, callPatiently, handIn, isUnanswered, place, prepared } from "./submit_operation.js";

const MAX_BYTES = 64 << 20;  // the largest upload that the hall reads
const SHORTEN_FROM_BYTES = 1 << 20;  // a file of this size is worth shortening before it is sent
const MAX_ATTACHED_BYTES = 60000;  // bytes of texts in one operation
const MAX_TEXTS = 60;  // in one operation
const BATCH_SIZE = 12;  // operations in one request, which may have 1 MB

// Most lines in a large export of Loomio are notifications and the like. They are not sent to the hall.
const TABLE = /"table"\s*:\s*"(\w+)"/;
const USEFUL_TABLES = new Set("groups users memberships discussions topics topic_items events comments polls poll_options outcomes stances stance_choices anonymous_ballots anonymous_ballot_choices legacy_anonymous_vote_reasons attachments documents".split(" "));
const isUseful = (line) => USEFUL_TABLES.has(TABLE.exec(line.slice(0, 60))?.[1] ?? "groups");

async function shorten(file) {
  if (file.size < SHORTEN_FROM_BYTES || !TABLE.test(await file.slice(0, 4096).text()) || !self.TextDecoderStream) return file;
  const reader = file.stream().pipeThrough(new TextDecoderStream("utf-8", { fatal: true })).getReader(), kept = [];
  let rest = "";
  for (let { done, value } = await reader.read(); !done; { done, value } = await reader.read()) {
    const lines = (rest + value).split("\n");
    rest = lines.pop();
    kept.push(lines.filter(isUseful).map((line) => `${line}\n`).join(""));
  }
  const short = new Blob([...kept, rest]);
  return self.CompressionStream ? new Response(short.stream().pipeThrough(new CompressionStream("gzip"))).blob() : short;
}

const byId = (id) => document.getElementById(id);
const paragraph = (text) => Object.assign(document.createElement("p"), { textContent: text, dir: "auto" });
function createCheckbox(name, value, text, checked) {
  const label = byId("tick").content.cloneNode(true), box = label.querySelector("input");
  Object.assign(box, { name, value, checked });
  label.querySelector("span").textContent = text;
  return label;
}

const hasChoice = (groups) => groups.length > 1 || groups.some(({ chosen }) => !chosen);

let [preview, uploads] = [null, []];
export async function archiveFile(_, { large, changed }, __, form) {
  const files = [];
  const hasChanged = watchFileForm();
  for (const file of form.elements.file.files) {
    // A file that is not UTF-8 is sent whole, so that the hall can ask for its encoding.
    const bytes = await shorten(file).catch(() => file).then((blob) => blob.arrayBuffer()).catch(() => {
      throw new Error(changed);  // browsers do not read a file that was saved again after it was chosen
    });
    files.push([file.name, new Uint8Array(bytes)]);
  }
  if (files.reduce((sum, [, { length }]) => sum + length, 0) > MAX_BYTES) throw new Error(large);
  const reply = await uploadWithEncodings(form, (encodings) => {
    const body = files.concat(Object.entries(encodings).map(([position, encoding]) => [Number(position), encoding]));
    return callPatiently(location.pathname, encode(body), "application/cbor");
  });
  if (hasChanged()) return { stay: true };
  preview = reply;
  uploads = files.map(([, bytes]) => bytes);
  afresh();
  const { title, archive, groups, originals, removals, told, authors, people } = preview;
  change(() => {
    byId("groups").replaceChildren(...groups.map(({ words, chosen }, index) => (hasChoice(groups) ? createCheckbox("group", index, words, chosen) : paragraph(words))));
    byId("choices").replaceChildren(...Object.entries({ original: originals, removal: removals }).flatMap(([name, choices]) => choices.map(({ words, chosen }, index) => createCheckbox(name, index, words, chosen))));
    byId("told").replaceChildren(...told.map(paragraph));
    byId("authors").replaceChildren(...authors.map((name) => createCheckbox("author", name, name, false)));
    byId("title").value = title;
    byId("title").closest("p").hidden = Boolean(archive);
    byId("leave").hidden = !authors.length;
    byId("add").hidden = !groups.length && !originals.length;
    byId("invite").hidden = !people.length;
    byId("found").hidden = false;
  });
  sessionStorage.setItem("invite", people.join("\n"));
  return { stay: true };
}

// Return the pages without what these people wrote, as `remove_posts` in removal_queries.py does.
function removePosts(pages, people) {
  if (!people.size) return pages;
  let threadAuthor = "";
  return pages.map((page) => {
    const { title, posts = [], ...rest } = JSON.parse(page.text);
    if (page.page === 0) threadAuthor = posts[0]?.by ?? "";
    const left = posts.map((post) => (people.has(post.by) ? { depth: post.depth, id: post.id, gone: true } : post));
    return { ...page, text: JSON.stringify({ title: people.has(threadAuthor) ? "" : title, ...rest, posts: left }) };
  });
}

const sizeOf = (text) => new TextEncoder().encode(text).length;

const buildErasure = (operation, attachments) => [`erase ${operation} ${attachments}`, ["talk.erase", { operation: parseOperation(operation), attachments }, { needs: [operation] }]];

// Return the operations that add these pages to an archive and erase their old versions, each with a unique key for
// `sayMany`. Original files are erased first, so that none outlasts its text if the connection breaks.
function buildOperations(archive, pages) {
  const batches = [], old = new Map();
  let room = 0;
  for (const page of pages) {
    const size = sizeOf(page.text);
    if (size > room || batches.at(-1).length === MAX_TEXTS) {
      batches.push([]);
      room = MAX_ATTACHED_BYTES;
    }
    batches.at(-1).push(page);
    room -= size;
    if (page.old) old.set(page.old[0], [...(old.get(page.old[0]) ?? []), page.old[1]]);
  }
  const add = (batch) => ["archive.add", { on: parseOperation(archive), texts: batch.map((_, index) => index), pages: batch.map(({ entry, page, day }) => [entry, page, day]) }, { needs: [archive], texts: batch.map(({ text }) => text) }];
  const files = new Map(pages.flatMap(({ files = [] }) => files));
  return [
    ...[...files].map(([operation, index]) => buildErasure(operation, [index])),
    ...batches.map((batch) => [`${archive} ${batch.map(({ entry, page }) => [entry, page]).join(" ")}`, add(batch)]),
    ...[...old].map(([operation, attachments]) => buildErasure(operation, attachments)),
  ];
}

// Sign and send the pages. A large archive takes a while, so `onProgress` is called with the fraction that was sent.
async function sendPages(context, archive, pages, onProgress = () => {}) {
  const operations = buildOperations(archive, pages);
  for (let index = 0; index < operations.length; index += BATCH_SIZE) {
    onProgress(index / operations.length);
    await sayMany(context, operations.slice(index, index + BATCH_SIZE));
  }
}

// Sign and send an original file, with the page that describes it. After a broken connection, the same signed operation
// is sent again, so that the archive has no second copy.
async function sendFile(context, archive, file) {
  const { device, council } = context, body = { on: parseOperation(archive), texts: [0], pages: [[file.number, 1, null]] };
  if (!file.isSent) {
    file.signed ??= await prepared(device, council, "archive.add", body, await place(council, [archive]), { texts: [file.label], files: [file.bytes] });
    await handIn(council, file.signed).catch((error) => {
      if (!isUnanswered(error)) file.signed = null;
      throw error;
    });
    Object.assign(file, { isSent: true, signed: null });
  }
  await sayMany(context, file.old.map(([operation, index]) => buildErasure(operation, [index])));
}

function decodeBase64(text) {
  const characters = atob(text), bytes = new Uint8Array(characters.length);
  for (let index = 0; index < bytes.length; index++) bytes[index] = characters.charCodeAt(index);
  return bytes;
}

const megabytes = (bytes) => (bytes / 1e6).toFixed(bytes < 1e7 ? 1 : 0);

// An outdated preview would overwrite the texts that were added since, or bring back removed ones. After a broken
// connection, the import goes on without this check, since it has changed the archive itself.
async function checkPreview({ path }, errorMessage) {
  if (!preview.archive || preview.isStarted) return;
  const { version } = await call(`${path}/archive/${preview.archive}/version`, {});
  if (version !== preview.version) throw new Error(errorMessage);
  preview.isStarted = true;
}

export async function archiveAdd(context, { room, none, progress, outdated }, formData, form) {
  const ticked = (name, choices) => formData.getAll(name).map((index) => choices[index]);
  const chosen = hasChoice(preview.groups) ? ticked("group", preview.groups) : preview.groups;
  const pages = removePosts(chosen.flatMap((group) => group.pages), new Set(formData.getAll("author")));
  // A file is not kept if it contains a text that is left out.
  const leftOut = new Set(preview.groups.filter((group) => !chosen.includes(group)).flatMap((group) => group.pages.map(({ entry }) => entry)));
  const files = ticked("original", preview.originals).flatMap(({ files }) => files).filter(({ entries }) => !entries.some((entry) => leftOut.has(entry)));
  if (!pages.length && !files.length) throw new Error(none);
  for (const file of files) file.bytes ??= typeof file.content === "number" ? uploads[file.content] : decodeBase64(file.content);
  const textBytes = pages.reduce((sum, { text }) => sum + sizeOf(text), 0), needed = files.reduce((sum, { bytes }) => sum + bytes.length, textBytes);
  if (needed > preview.room) throw new Error(room.replace("{needed}", megabytes(needed)).replace("{room}", megabytes(preview.room)));
  await checkPreview(context, outdated);
  const archive = preview.archive ?? (await context.say("archive.open", { title: 0 }, { texts: [formData.get("title").trim()] }));
  const showProgress = (bytes) => (form.querySelector("[role=status]").textContent = progress.replace("{number}", megabytes(bytes)).replace("{all}", megabytes(needed)));
  await sendPages(context, archive, pages, (share) => showProgress(textBytes * share));
  let sent = textBytes;
  for (const file of files) {
    showProgress(sent);
    await sendFile(context, archive, file);
    sent += file.bytes.length;
  }
  // Earlier versions are removed only when the new ones have arrived.
  for (const { pages: removal } of ticked("removal", preview.removals)) await sendPages(context, archive, removal);
  return { go: `${context.path}/archive/${archive}` };
}

// Remove what one person wrote, or a whole entry.
export async function archiveWithout(context, { archive, entry }, formData) {
  const pages = await call(`${context.path}/archive/${archive}/without`, entry === undefined ? { by: formData.get("by") } : { entry: Number(entry) });
  afresh();
  await sendPages(context, archive, pages);
  return { go: entry === undefined ? location.pathname + location.search : `${context.path}/archive/${archive}` };
}

// places: attachments as `operation:index`, separated by spaces.
const parsePlaces = (places) => places.trim().split(" ").map((item) => item.split(":")).map(([operation, index]) => [operation, Number(index)]);

export async function archiveEraseFiles(context, { files }) {
  afresh();
  await sayMany(context, parsePlaces(files).map(([operation, index]) => buildErasure(operation, [index])));
  return { go: location.pathname + location.search };
}

// Propose to erase a text and its original files. Erasing what another member has signed takes a motion for each.
export async function archiveErase({ path, say }, { places }) {
  const motions = [];
  for (const [operation, attachment] of parsePlaces(places)) motions.push(await say("motion.move", { effect: { kind: "erase", operation: parseOperation(operation), attachment } }, { needs: [operation] }));
  return { go: `${path}/m/${motions[0]}` };
}
