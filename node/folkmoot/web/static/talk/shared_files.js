// Apps on an iPhone's home screen have no downloads: a file would replace the page, and there is no way back. Links to
// files therefore open the share sheet, from which people can save a file or open it in another app. Pictures are shown
// as everywhere else.
import { fetchFile } from "./files.js";
import { inWords } from "../sending/submit_operation.js";

const LINKS = 'a[download], a[href*="/contents/"]';
const local = new WeakMap();  // link -> a file that was created on this page
export const keepFile = (link, file) => local.set(link, file);

let last = { address: null, file: null };  // the file that was fetched last, for a second press
let busy = false;

const nameIn = (header) => {
  const [, encoded, plain] = /filename\*=UTF-8''([^;]+)/.exec(header) ?? [null, null, /filename="([^"]+)"/.exec(header)?.[1]];
  return encoded ? decodeURIComponent(encoded) : plain;
};

// Return the file of a link, or null for a picture.
async function load(link) {
  if (local.has(link)) return local.get(link);
  if (last.address === link.href) return last.file;
  const response = await fetchFile(link.href), type = response.headers.get("content-type") ?? "";
  if (type.startsWith("image/")) {
    response.body.cancel().catch(() => {});
    return null;
  }
  const name = link.download || nameIn(response.headers.get("content-disposition")) || link.textContent.trim();
  last = { address: link.href, file: new File([await response.blob()], name, { type }) };
  return last.file;
}

async function share(link, status) {
  const file = await load(link);
  if (!file) return location.assign(link.href);
  status.textContent = "";
  await navigator.share({ files: [file] }).catch(({ name }) => {
    // A press is only valid for a few seconds, and fetching the file may have taken longer.
    if (name !== "AbortError") status.textContent = document.body.dataset.fetched;
  });
}

async function onClick(event) {
  const link = event.target.closest(LINKS);
  if (!link) return;
  event.preventDefault();
  if (busy) return;
  busy = true;
  document.getElementById("file-status")?.remove();
  const status = Object.assign(document.createElement("span"), { id: "file-status", role: "status", className: "small" });
  link.after(" ", status);
  status.textContent = document.body.dataset.fetching;
  try {
    await share(link, status);
  } catch (error) {
    status.textContent = inWords(link, error);
  } finally {
    busy = false;
  }
}

if (navigator.standalone && navigator.canShare?.({ files: [new File(["1"], "1.txt", { type: "text/plain" })] })) document.addEventListener("click", onClick);
