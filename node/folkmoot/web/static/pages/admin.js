// The administrator's page, and the page that restores a backup. The node recognises the administrator's browser
// itself.
import { onSubmit } from "../frame/form_submit.js";
import { answerable } from "../rescue/restored_backup.js";
import { Away, callPatiently } from "../sending/submit_operation.js";
import "../frame/page_loaded.js";

const format = (text, values) => text.replace(/\{(\w+)\}/g, (_, name) => values[name]);
const byId = (id) => document.getElementById(id);
const answers = ["clock", "wrong"].map(byId);  // shown in the row that has a question

function buildRow({ words, advice, bad, typed, asks }, label) {
  const [item, head, more, summary, code] = ["li", "b", "details", "summary", "samp"].map((name) => document.createElement(name));
  head.textContent = words;
  if (bad) head.className = "wrong";
  summary.textContent = label;
  code.textContent = typed;
  code.dir = "ltr";
  more.append(summary, code);
  // A question has the same font size as the line above it; advice does not.
  item.append(head, Object.assign(document.createElement(asks ? "div" : "p"), { textContent: advice }), ...(asks ? answers : []), more);
  if (asks) for (const answer of answers) answer.hidden = false;
  return item;
}

function showFailedChecks(error) {
  byId("lead").textContent = error instanceof Away ? document.body.dataset.away : error.message;
}

async function runChecks() {
  const lead = byId("lead");
  lead.textContent = lead.dataset.wait;
  const report = await callPatiently("/keeper/look", {});
  const state = report.lines.some((line) => line.bad) || document.querySelector("[data-alone], [data-newer]") ? "bad" : report.lines.length ? "some" : "well";
  lead.textContent = `${lead.dataset[state]} ${format(lead.dataset.keeps, { councils: report.councils.join(document.body.dataset.comma) })}`;
  byId("found").hidden = !report.lines.length;
  answers[0].dataset.shown = report.shown;
  byId("lines").replaceChildren(...report.lines.map((line) => buildRow(line, byId("lines").dataset.typed)));
  byId("copied").textContent = report.copied ? format(byId("copied").dataset.on, { day: report.copied }) : byId("copied").dataset.none;
  byId("gate").hidden = Boolean(report.phones);
  byId("named").textContent = report.phones ? format(byId("named").dataset.at, { address: report.phones }) : byId("named").dataset.none;
  const name = report.phones.replace(/^https:\/\/|:\d+$/g, "");
  byId("indoors").textContent = report.indoors ? format(byId("indoors").dataset.at, { name, address: report.indoors }) : "";
  byId("others").hidden = !report.reach;
  byId("reach").textContent = report.reach;
  byId("ways").replaceChildren(...report.ways.map((textContent) => Object.assign(document.createElement("p"), { textContent })));
  byId("open-port").hidden = report.port !== "open";
  byId("close-port").hidden = report.port !== "close";
  byId("version").textContent = format(byId("version").dataset.is, { version: report.version });
}

// The node stops, applies the change, and starts again. Until then, requests fail, or are answered by the old node,
// which has no council.
async function waitForRestart(isReady) {
  for (;;) {
    await new Promise((resolve) => setTimeout(resolve, 1000));
    const response = await fetch("/keeper", { redirect: "manual" }).catch(() => null);
    if (response && isReady(response)) return location.replace("/");
  }
}

// Ask for a passphrase only if the chosen backup is encrypted, and return whether it is.
async function showPassphraseField() {
  const magic = "age-encryption.org/", start = byId("file").files[0]?.slice(0, magic.length);
  const isEncrypted = (await new Response(start).text()) === magic;
  byId("encrypted").hidden = !isEncrypted;
  byId("passphrase").required = isEncrypted;
  return isEncrypted;
}
byId("restore")?.elements.file.addEventListener("change", showPassphraseField);

async function answerStaysOn(staysOn) {
  await callPatiently("/keeper/stays-on", { stays_on: staysOn });
  location.reload();
}

const actions = {
  async again(_, statusLine) {
    await callPatiently("/keeper/again", {});
    statusLine.textContent = statusLine.dataset.done;
    await waitForRestart((response) => response.type === "opaqueredirect");  // to the page that founds a council
  },
  async backup(form, statusLine) {
    const passphrase = form.elements.passphrase.value.normalize("NFC");
    const isMistyped = passphrase !== form.elements.repeated.value.normalize("NFC");
    statusLine.classList.toggle("wrong", isMistyped);
    if (isMistyped) {
      statusLine.textContent = statusLine.dataset.differs;
      return;
    }
    statusLine.textContent = statusLine.dataset.wait;
    const { address, damaged, waiting } = await callPatiently("/keeper/backup", { passphrase }).catch((error) => {
      statusLine.classList.add("wrong");
      throw error;
    });
    statusLine.classList.toggle("wrong", damaged || waiting);
    // The checks come first, since starting a download ends a page's requests in some browsers.
    if (damaged) await runChecks().catch(showFailedChecks);
    location.assign(address);
    if (!damaged) byId("copied").textContent = "";  // it may say that there is no copy
    statusLine.textContent = damaged ? statusLine.dataset.damaged : statusLine.dataset.done;
    statusLine.append(" ", passphrase ? statusLine.dataset.encrypted : statusLine.dataset.plain);
    if (waiting) statusLine.append(" ", statusLine.dataset.lacks);
  },
  async clock(form) {
    await callPatiently("/keeper/clock", { shown: Number(form.dataset.shown) });
    await runChecks();
  },
  async gate(form, statusLine) {
    statusLine.textContent = statusLine.dataset.wait;
    await callPatiently("/keeper/gate", { text: form.elements.line.value }).finally(runChecks);
  },
  async "open-port"(_, statusLine) {
    statusLine.textContent = statusLine.dataset.wait;
    await callPatiently("/keeper/port", { open: true });
    await runChecks();
    statusLine.textContent = "";
  },
  async "close-port"() {
    await callPatiently("/keeper/port", { open: false });
    await runChecks();
  },
  "stays-on-yes": () => answerStaysOn(true),
  "stays-on-no": () => answerStaysOn(false),
  async restore(form, statusLine) {
    const { file: { files: [file] }, passphrase } = form.elements, isEncrypted = await showPassphraseField();
    if (!form.reportValidity()) return;
    statusLine.textContent = statusLine.dataset.wait;
    // As in the terminal, the same letters give the same bytes on every keyboard.
    const body = isEncrypted ? new Blob([`${passphrase.value.normalize("NFC")}\n`, file]) : file;
    await callPatiently(isEncrypted ? "/keeper/restore?encrypted=1" : "/keeper/restore", body, "application/octet-stream");
    statusLine.textContent = statusLine.dataset.done;
    await waitForRestart(({ status }) => status === 200 || status === 403);
  },
};
for (const [id, act] of Object.entries(actions)) {
  const form = byId(id);
  if (!form) continue;
  onSubmit(form, (statusLine) => act(form, statusLine));
  form.querySelector("button").disabled = false;
}
answerable();
byId(location.hash.slice(1))?.closest("details")?.setAttribute("open", "");  // other pages link to a row
if (byId("lead")) await runChecks().catch(showFailedChecks);
