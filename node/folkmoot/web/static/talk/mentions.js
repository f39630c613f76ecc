// Offer members' names while someone types `@` in a comment (node/folkmoot/views/messages/discussion/mentions.py reads them).
import { load } from "../frame/live_update.js";

const MAX_OFFERED = 6, TYPED = /(?:^|[^A-Za-z0-9_/@])[@＠]([^\n@＠]{0,60})$/;
const FIELDS = ":is([data-act=comment], [data-act=refuse], [data-act=touch]) textarea, [data-mentions]";
const MENTION = /(?:^|[^a-z0-9_/@])@(?=([^\s@].{0,99}))/g, UNSPACED = /[\u0e00-\u0eff\u1000-\u11ff\u1780-\u17ff\u2e80-\ud7ff]/;
const fold = (text) => text.normalize("NFKD").replace(/[\u0300-\u036f]/g, "").toLowerCase().replace(/[ßς’]/g, (char) => ({ ß: "ss", ς: "σ" })[char] ?? "'");
const close = () => document.querySelector(".mentions")?.remove();
const insert = (field, box) => (field.closest(".field") ?? field.form.querySelector(".over") ?? field).after(box);
const endsWord = (last, next = " ") => !/[\p{L}\p{M}\p{N}]/u.test(next) || (!/\p{M}/u.test(next) && UNSPACED.test(last + next));

// Say whom the text in a field mentions. The longest spelling counts, and quotations mention no one.
function showMentioned(field, { content }) {
  const spellings = [...content.querySelectorAll("data")].sort((a, b) => b.value.length - a.value.length);
  const found = [...fold(field.value.replace(/^>.*/gm, "")).matchAll(MENTION)]
    .map(([, rest]) => spellings.find(({ value }) => rest.startsWith(value) && endsWord(value.at(-1), rest[value.length]))?.textContent);
  const names = [...new Set(found)].filter(Boolean).join(document.body.dataset.comma);
  const line = field.form.querySelector(".mentioned") ?? content.querySelector(".mentioned").cloneNode();
  if (!found.length || (!names && document.querySelector(".mentions"))) return line.remove();
  if (!line.isConnected) insert(field, line);
  const words = names ? line.dataset.some.replace("{names}", () => names) : line.dataset.none;
  if (line.textContent !== words) line.textContent = words;
}

function offerNames(field, names) {
  close();
  const caret = field.selectionStart;
  const typed = TYPED.exec(field.value.slice(0, caret))?.[1];
  if (typed === undefined || typed.startsWith(" ")) return;
  const box = names.content.firstElementChild.cloneNode(true);
  const fitting = [...box.children].filter(({ textContent }) => ` ${fold(textContent)}`.includes(` ${fold(typed)}`));
  if (!fitting.length) return;
  box.replaceChildren(...fitting.slice(0, MAX_OFFERED));
  for (const button of box.children) {
    const name = button.value || button.textContent;  // before a browser translates it
    button.onclick = () => {
      field.setRangeText(`${name} `, caret - typed.length, caret, "end");
      field.focus();
      field.dispatchEvent(new Event("input", { bubbles: true }));
      close();
    };
  }
  box.onmousedown = (event) => event.preventDefault();  // a phone's keyboard stays open
  box.addEventListener("keydown", ({ key }) => key === "Escape" && field.focus());
  insert(field, box);
}

// The names are fetched once, at the first `@`. If that fails, the next letter tries again.
let loading = null;
async function loadNames() {
  loading ??= load(`${document.body.dataset.path}/mentions`).then(({ response }) => response?.getElementById("mentions"), () => null);
  const names = await loading;
  if (!names) loading = null;
  return names;
}

addEventListener("input", async ({ target }) => {
  const names = target.matches(FIELDS) && (loading || /[@＠]/.test(target.value)) && (await loadNames());
  if (!names) return;
  if (target === document.activeElement) offerNames(target, names);
  if (target.form.dataset.act !== "edit") showMentioned(target, names);  // an edit alerts no one
});
document.addEventListener("keydown", (event) => {
  if (event.key !== "Escape" || !document.querySelector(".mentions")) return;
  event.preventDefault();
  close();
});
addEventListener("submit", close);
addEventListener("reset", ({ target }) => target.querySelector(".mentioned")?.remove());
