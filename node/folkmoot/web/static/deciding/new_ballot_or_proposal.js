// The actions that open ballots, and classify and withdraw proposals. form_actions.js passes them on to the pages.
import { whole } from "../base/amounts.js";
import { decode } from "../base/codec.js";
import { buildElection, chooseOffice, findOffice } from "../voting/elections.js";
import { chosen, publishFileNames } from "../talk/files.js";
import { parseOperation, unhex } from "../base/ids.js";
import { ends, settled } from "./new_pledge_round.js";
import { gettext } from "../base/phone_words.js";
import { Unseen } from "./seen_terms.js";
import { call } from "../sending/submit_operation.js";
import { oneLine, splitList, splitRows } from "../base/typed_text.js";

// sources: the ids of the operations from which the form was filled in, so that their page can link to the result.
const splitIds = (sources = "") => sources.split(" ").filter(Boolean);

// Classify a proposal or a vote as being about a rule (`yes`) or a task (`no`). An empty value means neither.
export const classify = ({ say }, { on }, _, __, { value }) =>
  say("talk.rule", { on: parseOperation(on), ...(value && { rule: value === "yes" }) }, { needs: [on] });

// Name the people whom the winners of an election would replace, and suggest a question.
export function followElection(_, part) {
  const form = part.closest("form"), { role, title } = form.elements, warning = form.querySelector("[data-replaces]");
  let suggested = "";
  function follow() {
    const typed = oneLine(role.value), holders = JSON.parse(part.dataset.holders)[findOffice(form, typed)?.[0]];
    warning.textContent = typeof holders === "string" ? warning.dataset.replaces.replace("{people}", () => holders) : "";
    title.readOnly = Boolean(form.dataset.committee && typed);  // in a committee, only the title records the role
    if (title.readOnly || title.value === suggested) title.value = suggested = typed && part.dataset.title.replace("{role}", () => typed);
  }
  role.addEventListener("input", follow);
  if (role.value) follow();
  offerRanking(form);
  part.querySelector("#add-candidate")?.addEventListener("click", () => addCandidate(part));
}

function addCandidate(part) {
  const last = [...part.querySelectorAll(".post-candidate")].at(-1), row = last.cloneNode(true);
  for (const field of row.querySelectorAll("input, select")) field.value = "";
  last.after(row);
  row.querySelector("input").focus();
}

// Return [name, commune] for each candidate for a post who has a name.
function listPeople(form) {
  const rows = [...form.querySelectorAll(".post-candidate")];
  return rows.map((row) => [oneLine(row.querySelector("input").value), row.querySelector("select").value]).filter(([name]) => name);
}

// In a federation, show the choice between a ranking and ticks while there are more candidates than seats.
function offerRanking(form) {
  const ways = form.querySelector("#election-way");
  if (!ways) return;
  function follow() {
    const candidates = form.querySelectorAll("[name=candidate]:checked").length + listPeople(form).length;
    ways.disabled = candidates <= (whole(form.elements.seats.value) || 1);
    ways.hidden = ways.disabled;
  }
  form.addEventListener("input", follow);
  follow();
}

// Return the question and the effect of the election in the form, or null if it has no role and no candidate.
function readElection(formData, form) {
  const boxes = [...form.querySelectorAll("[name=candidate]:checked")], role = oneLine(formData.get("role") ?? "");
  if (!boxes.length && !role) return null;
  const seats = whole(formData.get("seats"));
  if (!role) throw new Error("office");
  if (!boxes.length) throw new Error("candidates");
  if (!seats || seats > boxes.length) throw new Error("seats");
  const office = chooseOffice(form, role);
  if (JSON.parse(form.dataset.reserved).includes(office)) throw new Error("assembly");
  return {
    question: buildElection(boxes.map(({ dataset }) => oneLine(dataset.name)), seats, formData.get("way") === "ranking"),
    ...(!form.dataset.committee && { effect: { kind: "elect", office, candidates: [...boxes.map(({ value }) => parseOperation(value)), null] } }),
  };
}

// Return the question and the mark of the election to a post in the form, or null if it names no people.
async function planPostElection(path, formData, form) {
  const candidates = listPeople(form), post = oneLine(formData.get("role") ?? "");
  if (!candidates.length) return null;
  if (formData.has("candidate")) throw new Error("mixed");
  if (!post) throw new Error("office");
  if (candidates.some(([, commune]) => !commune)) throw new Error("homeless");
  return call(`${path}/post-election`, { post, candidates, seats: whole(formData.get("seats")) || 0, is_ranked: formData.get("way") === "ranking" });
}

export const withdraw = ({ say }, { proposal }) => say("proposal.withdraw", { proposal: parseOperation(proposal) }, { needs: [proposal] });

// Suggest a yes-or-no vote, once, if the options only spell out its answers. yes_no_options.py has the words.
function offerYesOrNo(options, { dataset }) {
  const words = JSON.parse(dataset.answerWords ?? "{}");
  const simplify = (text) => text.normalize("NFKD").toUpperCase().toLowerCase().replace(/[^\p{L}\p{N}]/gu, "");
  const answers = new Set(options.map((option) => words[simplify(option)]));
  answers.delete("abstain");
  const isYesAndNo = answers.size === 2 && answers.has("yes") && answers.has("no");
  if (!isYesAndNo || dataset.offeredFor === options.join()) return;
  dataset.offeredFor = options.join();
  throw new Error(dataset.yesOrNo);
}

// Name the currency after the question, since a ballot has no field for it. A repeated vote already has it there.
function addCurrency(title, currency) {
  if (!currency || title.includes(`(${currency})`)) return title;
  return `${title} (${currency})`;
}

// Hide the costs that were read once the answers, the budget or the way to vote change.
export function hideChangedCosts(_, part) {
  part.closest("form").addEventListener("input", ({ target }) => {
    if (["options", "budget", "rule", "candidate"].includes(target.name)) part.hidden = true;
  });
}

// Show the costs as the server read them, and throw unless the form showed the same before this press.
function insistCostsSeen(form, priced) {
  const part = form.querySelector(".read-costs");
  const reading = JSON.stringify(priced);
  if (!part.hidden && part.dataset.reading === reading) return;
  const format = (amount) => [amount.toLocaleString(document.documentElement.lang), priced.currency].filter(Boolean).join("\u00a0");
  const rows = part.querySelector("tbody");
  rows.replaceChildren();
  for (const [index, option] of priced.options.entries()) {
    const row = rows.insertRow();
    row.append(Object.assign(document.createElement("th"), { scope: "row", dir: "auto", textContent: option }));
    row.insertCell().textContent = format(priced.costs[index]);
  }
  part.querySelector("tfoot td").textContent = format(priced.budget);
  part.dataset.reading = reading;
  part.hidden = false;
  part.scrollIntoView({ block: "center" });
  throw new Unseen(priced.dear ? form.dataset.dear.replace("{answer}", () => priced.dear) : form.dataset.checkCosts);
}

// Open a vote: yes or no if there are no answers, and otherwise counted as the page says.
// holds: the id of the decided version that `version` would replace.
export async function ask({ path, send }, { proposal, version, holds, matter, few, twice, alone, looks, large, committee, sources }, formData, form) {
  const post = await planPostElection(path, formData, form);
  const election = post ? { question: post.question } : readElection(formData, form);
  let options = splitList(election ? "" : formData.get("options") ?? "");
  if (options.length === 1) throw new Error(few);
  offerYesOrNo(options, form);
  let settings = null;
  let title = oneLine(formData.get("title"));
  if (options.length && formData.get("rule").startsWith("equal-shares")) {
    const priced = await call(`${path}/priced`, { options: splitRows(formData.get("options")), budget: formData.get("budget"), title });
    insistCostsSeen(form, priced);
    [options, settings] = [priced.options, { budget: priced.budget, costs: priced.costs }];
    title = addCurrency(title, priced.currency);
  }
  if (new Set(options.map((option) => option.toLowerCase())).size < options.length) throw new Error(twice);
  const question = { rule: options.length ? formData.get("rule") : formData.has("consent") ? "consent/1" : "majority-simple/1", ...(options.length && { options }), ...(settings && { settings }) };
  if (formData.has("every")) question.seats = options.length;  // each option gets a grade, and none is chosen
  if (["score/1", "majority-judgement/1"].includes(question.rule)) question.settings = { best: 5 };
  const visibility = formData.get("sees");
  // Warn the member who opens a secret vote if one of its options is the person who could read the votes alone.
  if (visibility === "secret" && alone && (election?.question.options ?? options).some((option) => option.toLowerCase() === alone.toLowerCase()) && form.dataset.told !== alone) {
    form.dataset.told = alone;
    throw new Error(looks);
  }
  const [description, files] = [(formData.get("text") ?? "").trim(), await chosen(form, large)];
  const body = { question, ...election, ...(committee && { committee }), title: 0, ...(description && { text: 1 }), ...(visibility === "hidden" && { hidden: true }) };
  if (proposal) {
    const [id, text] = [proposal, version].map(parseOperation);
    matter = formData.get("matter") ?? matter;  // a draft has none yet
    Object.assign(body, { proposal: id, pins: [text], effect: { kind: "adopt", proposal: id, version: text, ...(holds && { replaces: parseOperation(holds) }), ...(matter && { matter }) } });
  } else if (version && !election) {
    body.pins = [parseOperation(version)];  // a committee votes on a text, but cannot adopt it
  }
  const needs = [...[proposal, version, holds].filter(Boolean), ...splitIds(sources)], texts = [title, ...(description ? [description] : [])];
  const input = { body, needs, texts, files, mark: post?.mark, end: formData.get("deadline"), isSecret: visibility === "secret", endsEarly: formData.has("early") && visibility === "all" };
  return send({ task: ["new_ballot_or_proposal", "publishBallot"], input, shown: texts[0], names: files.map(({ name }) => name) });
}

export async function publishBallot({ path, say, recall }, { body, needs, texts, files, mark, end, isSecret, endsEarly }) {
  const { keys } = isSecret ? await recall("keys", () => call(`${path}/secrecy`, {})) : { keys: [] };
  await recall("settled", () => settled(path, body.committee).then(() => true));
  function buildBody(at) {
    if (ends(end, at) <= at.now) throw new Error(gettext("The deadline has passed. Choose a later one."));
    return { ...body, ...(isSecret && { secret: keys.map(parseOperation) }), deadline: ends(end, at), epoch: unhex(at.epoch_digest) };
  }
  const ballot = await say("ballot.open", buildBody, { needs: [...new Set([...needs, ...keys])], texts, files: files.map(({ data }) => data), parts: mark ? [unhex(mark)] : [] });
  // This has to be published before the first vote. If a member has voted already, the ballot runs until its deadline.
  if (endsEarly) await say("ballot.early", { ballot: parseOperation(ballot) }, { needs: [ballot] }).catch((error) => {
    if (error.rule !== "early-opener") throw error;
  });
  await publishFileNames({ say }, ballot, files);  // an opening has no field for its files: they are the attachments after its texts
  return { go: `${path}/b/${ballot}` };
}

// Put a motion's effect, in hex CBOR, to a vote for yes or no.
export async function voteOnEffect({ path, say }, { effect, days, title }) {
  const body = { question: { rule: "majority-simple/1" }, title: 0, effect: decode(unhex(effect)) };
  await settled(path);
  const ballot = await say("ballot.open", (at) => ({ ...body, deadline: at.now + days * 86400000, epoch: unhex(at.epoch_digest) }), { texts: [title] });
  return { go: `${path}/b/${ballot}` };
}

export async function search(_, __, formData) {
  const wanted = formData.get("q").trim();
  return { go: location.pathname + (wanted && `?q=${encodeURIComponent(wanted)}`) };
}
