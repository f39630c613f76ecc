// A program that `tsc --strict` has to accept, except for the mistakes that are marked. It is never run.
import { Program, Reader, type ProposalLine } from "folkmoot/program";

const bot = await Program.open("bot.key", { wait: true });
for await (const { name, data, cursor } of bot.events({ cursorFile: "bot.cursor" })) {
  if (data.kind === "ballot.open") await bot.comment(data.operation, cursor);
  if (name === "epoch") data.effects.map((effect) => effect.words.length);
  // @ts-expect-error
  data.operaton;
  // @ts-expect-error
  data.kind === "balot.open";
  // @ts-expect-error
  name === "redy";
}
for await (const operation of bot.operations()) {
  if (operation.kind === "comment.write") {
    await bot.sign("comment.write", { on: operation.fields.on, text: operation.fields.text ?? "" }, { once: operation.id });
    // @ts-expect-error
    operation.fields.txt;
  }
  if (operation.kind === "org.example.seeds.offer") operation.fields.grams;
  // @ts-expect-error
  operation.kind === "coment.write";
}

const proposals: ProposalLine[] = await bot.get("/proposals", { since: 0 });
const id: string = proposals[0].proposal;
(await bot.get(`/proposals/${id}`)).versions.length;
(await bot.get(`/proposals/${id}/supports`)).length;
(await bot.get("/operations?cursor=start"))[0].deps.length;
(await bot.get("")).name.length;
const [member, count]: [string, number] = (await bot.get("/next-rota")).people[0];
(await bot.get<{ grams: number }[]>("/seeds"))[0].grams;
await bot.sign("app.say", { on: id, version: id, word: "loan", title: "Beans", data: { member, count } });
await bot.sign("org.example.seeds.offer", { grams: 40 });
// @ts-expect-error
await bot.get("/propsals");
// @ts-expect-error
const assigned: ProposalLine[] = await bot.get("/propsals");
// @ts-expect-error
(await bot.get(`/proposals/${id}`)).titel;
// @ts-expect-error
await bot.sign("coment.write", { on: id, text: "Hello" });
// @ts-expect-error
await bot.sign("comment.write", { on: id, text: "Hello", txt: "Hello" });
// @ts-expect-error
await bot.sign("comment.write", { on: id });
// @ts-expect-error
await bot.sign("comment.write", { on: id, text: 1 });

const ballot = await bot.openBallot("Which wood?", { lasts: "3d", options: ["Oak", "Ash"], rule: "score", settings: { best: 5 } });
await bot.waitFor([await bot.vote(ballot, { Oak: 5 }), await bot.instruct(ballot, [["Oak", "Ash"]])], { timeout: null });
await bot.assent(await bot.mandate(["offer"], { term: "30d", once: id }), { reason: "She knows boats." });
new Blob([await bot.certificate(ballot)]);
// @ts-expect-error
await bot.endorse(id, "perhaps");
// @ts-expect-error
await bot.openBallot("Which wood?", { lasts: 3 });
// @ts-expect-error
await bot.waitFor(id, ballot);

for await (const question of bot.questions({ wait: false })) {
  const deadline: number | null = question.deadline;
  await bot.waitFor(await bot.answer(question, question.answers[0] ?? question.options, { attached: question.attached, once: question.key }));
  // @ts-expect-error
  await bot.answer(question.id, "yes");
  // @ts-expect-error
  question.kind === "ballot";
}

const reader = await Reader.open("Valley", { wait: true, signal: AbortSignal.timeout(1000) });
(await reader.get("/ballots"))[0].ballot.length;
// @ts-expect-error
await reader.vote(ballot, "yes");
// @ts-expect-error
reader.questions();
for await (const decision of reader.decisions({ cursorFile: "bot.cursor" })) {
  const line: [string, boolean] = [decision.sentence, decision.changed];
  // @ts-expect-error
  decision.sentense;
}
