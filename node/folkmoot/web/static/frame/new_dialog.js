// The button "New" shows its page as a dialog. Without this script or a connection, it is a link like any other.
import { load, ready } from "./live_update.js";
import { restore, setAside } from "../sending/drafts.js";
import { loadParts } from "./page_parts.js";

addEventListener("click", async (event) => {
  const link = event.target.closest?.(".places .new");
  if (!link || link.ariaCurrent || event.defaultPrevented || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  const { status, response: page, wasStopped } = await load(link.href).catch((error) => error);
  if (wasStopped) return;
  const content = status === 200 && page?.getElementById("begin");
  if (!content || !(await loadParts(page))) return location.assign(link.href);
  ready(page);
  const dialog = document.createElement("dialog"), close = document.createElement("button");
  Object.assign(dialog, { className: "begins", ariaLabel: link.textContent.trim() });
  Object.assign(close, { type: "button", className: "plain", textContent: content.dataset.close, onclick: () => dialog.close() });
  dialog.addEventListener("click", ({ target }) => target === dialog && dialog.close());  // a click on the backdrop
  dialog.addEventListener("close", () => dialog.remove());
  content.tabIndex = -1;
  content.autofocus = true;  // not the field, so that no keyboard covers the list
  dialog.append(document.adoptNode(content), close);
  document.body.append(dialog);
  dialog.showModal();
  for (const form of dialog.querySelectorAll("form")) {
    setAside(form);  // its draft may be from a dialog that was closed
    restore(form);
  }
});
