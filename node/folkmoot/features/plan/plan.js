// @ts-check
// The steps of a plan. The hall drafts each posting (steps_queries.py), and this phone signs only the kind that the
// button stands for. None of them decides anything.
import { kept } from "./browser_storage.js";
import { parseOperation } from "./ids.js";
import { call, voice } from "./submit_operation.js";
import { splitList } from "./typed_text.js";

/** @typedef {{fields: Record<string, any>, needs: string[]}} Draft */
/** @typedef {(context: any, dataset: Record<string, string>, formData: FormData) => Promise<object>} Action */

/** @type {(context: {path: string}, asked: object) => Promise<Draft>} */
const fetchDraft = async ({ path }, asked) => {
  const { draft, problem } = await call(`${path}/plans/draft`, asked);
  if (!draft) throw new Error(problem);
  return draft;
};

/** @type {(signer: any, kind: string, draft: Draft) => Promise<string>} */
const signDraft = ({ say }, kind, { fields, needs }) => {
  if (fields.plan) return say(kind, { ...fields, plan: parseOperation(fields.plan) }, { needs });
  return say(kind, { ...fields, title: 0, names: 1 }, { needs, texts: [fields.title, fields.names] });
};

/** @type {Action} */
export const startPlan = async (context, _, formData) => {
  const input = { title: formData.get("title"), items: splitList(String(formData.get("items"))), days: Number(formData.get("days")) };
  return context.send({ task: ["plan", "publishPlan"], input });
};

/** @type {(context: any, input: object) => Promise<object>} */
export async function publishPlan(context, input) {
  const draft = await context.recall("draft", () => fetchDraft(context, { step: "start", ...input }));
  return { go: `${context.path}/plans/${await signDraft(context, "plan.open", draft)}` };
}

/** @type {Action} */
export const answerPlan = async (context, { plan, round, title, items }, formData) => {
  const names = /** @type {string[]} */ (JSON.parse(items));
  const figures = Object.fromEntries(names.map((name, place) => [name, [formData.get(`need${place}`) || "0", formData.get(`offer${place}`) || "0"]]));
  const shown = [title, ...names.map((name) => `${name}: ${figures[name].join(" / ")}`)].join("\n");
  await context.send({ task: ["plan", "publishPlanAnswer"], input: { plan, round: Number(round), figures, pressedAt: Date.now() }, shown });
  return { go: location.pathname };
};

// An answer that waited in the outbox must not replace a later one. The phone's clock only measures the wait.
/** @type {(context: any, input: {pressedAt: number}) => Promise<string>} */
export async function publishPlanAnswer(context, { pressedAt, ...input }) {
  const draft = await context.recall("draft", () => fetchDraft(context, { step: "answer", ...input, age: Math.max(0, Date.now() - pressedAt) }));
  return signDraft(context, "plan.say", draft);
}

/** @type {(context: any, kind: string, asked: object, signer?: object) => Promise<object>} */
const takeStep = async (context, kind, asked, signer = context) => {
  await signDraft(signer, kind, await fetchDraft(context, asked));
  return { go: location.pathname };
};

/** @type {Action} */
export const askPlanAgain = (context, { plan, round }) => takeStep(context, "plan.again", { step: "again", plan, round: Number(round) });

/** @type {Action} */
export const withdrawPlan = (context, { plan }) => takeStep(context, "plan.end", { step: "withdraw", plan });

/** @type {Action} */
export const passPlanDown = (context, { plan }) => takeStep(context, "plan.pass", { step: "pass", plan });

/** @type {Action} */
export const sendPlanTotals = async (context, { plan, parent }) => {
  const device = await kept(`above ${parent}`);
  if (!device) throw new Error("keyless");
  return takeStep(context, "plan.say", { step: "send", plan, parent }, voice(device, parent));
};
