// A JavaScript program that signs with a program key. Run `node program.mjs KEY CLERK` where `folkmoot` is installed.
// KEY may only comment, and CLERK may do everything. It answers the first ballot that opens, and prints lines of JSON.
import { equal, rejects } from "node:assert";
import { readFileSync, writeFileSync } from "node:fs";

import * as all from "folkmoot/program";

const { Program, Reader, Refused } = all;
const [, , key, clerkKey] = process.argv;
const report = (value) => console.log(JSON.stringify(value));
const refused = (promise, message) => rejects(promise, (error) => error instanceof Refused && message.test(error.message));

// This key is saved as PowerShell does it, and no shell has expanded its path.
process.env.HOME = process.cwd();
writeFileSync(key, `\ufeff${readFileSync(key, "utf8")}`, "utf16le");
const [bot, clerk] = [await Program.open(`~/${key}`, "$MOOT_HOME"), await Program.open(clerkKey)];
report({ exports: Object.keys(all), me: bot.me.name });
for await (const { name, data } of bot.events()) {
  if (name === "ready") report("ready");
  if (data.kind !== "ballot.open") continue;
  const ballot = data.operation;
  report({ comment: await bot.comment(ballot, "Please vote before Sunday.") });
  await refused(bot.vote(ballot, "yes"), /can only be used for: comment.write/);
  await refused(bot.propose("A bench", "Of larch."), /can only be used for: comment.write/);
  await refused(clerk.vote(ballot, "perhaps"), /^"perhaps" is not an answer .* yes, /);
  await refused(clerk.sign("ballot.dance"), /no kind of operation/);
  await refused(bot.comment("A bench", "Why?"), /^"A bench" is not an id/);
  equal(await clerk.vote(ballot, "yes", { once: ballot }), await clerk.vote(ballot, "no", { once: ballot }));
  await refused(clerk.propose("\u200b", "The name stays free.", { once: "bench" }), /visible/);
  const propose = () => clerk.propose("A bench", "Of larch. ".repeat(9000), { once: "bench" });
  const [proposal, again] = await Promise.all([propose(), propose()]);
  equal(again, proposal);
  await clerk.sign("proposal.amend", { proposal, replaces: proposal, text: "Of oak.", files: [new Uint8Array(70000).fill(32)] });
  await refused(clerk.sign("org.example.seeds.offer", { grams: 1.5 }), /^The field 'grams' must hold/);
  await refused(clerk.sign("ballot.example.cast"), /no kind of operation/);
  const own = await clerk.sign("org.example.seeds.offer", { variety: "Beans", grams: 40, more: [proposal, "", true] });
  report({ voted: (await clerk.get(`/ballots/${ballot}`)).voted, proposal, own });
  break;
}
const election = await clerk.openBallot("Who?", { lasts: "1h", elect: "Treasurer", options: ["ana", clerk.me.person] });
await refused(clerk.openBallot("Why?", { lasts: "1h", secret: true }), /secret vote/);
const half = "Lovely \ud83d";
const spoiled = [
  () => clerk.comment(election, half),
  () => clerk.comment(election, "Lovely", { once: half }),
  () => clerk.vote(election, ["ana"], { reason: half }),
  () => clerk.openBallot("Which?", { lasts: "1h", options: ["Oak", half] }),
  () => clerk.sign("org.example.seeds.offer", { varieties: [half] }),
  () => clerk.sign("motion.move", { effect: { kind: "adopt", proposal: election, version: election, matter: half } }),
];
for (const call of spoiled) await refused(call(), /half of a character/);
await refused(Reader.open("Mill"), /exact name/);
const [reader, patient] = [await Reader.open("Mill Street"), await Program.open(key, { patience: 600 })];
equal((await reader.get(`/operations/${election}`)).fields.effect.office, "Treasurer");
const questions = clerk.questions();
const findQuestion = async (id) => {
  const seen = [];
  while (seen.at(-1)?.id !== id) seen.push((await questions.next()).value);
  return seen;
};
const question = (await findQuestion(election)).at(-1);
const lamp = await clerk.openBallot("A lamp?", { lasts: "1h" });
equal((await findQuestion(lamp)).some(({ key }) => key === question.key), false);
await questions.return();
await refused(bot.answer(question, ["ana"]), /another member/);
for await (const one of bot.questions({ wait: false })) if (one.id === lamp) await refused(bot.answer(one, "yes"), /--may everything/);
const drain = async (items) => {
  while (!(await items.next()).done);
};
const signal = AbortSignal.timeout(500);
const loops = [drain(reader.events()), drain(reader.operations()), drain(reader.decisions()), drain(patient.questions())];
const waits = [reader.waitFor(election, { timeout: null }), patient.comment(`bafyrei${"a".repeat(52)}`, "Agreed.")].map((wait) => refused(wait, /was closed/));
const aborted = [drain(reader.events({ signal })), drain(reader.operations({ signal })), drain(reader.decisions({ signal })), drain(bot.questions({ signal })), reader.waitFor(election, { signal }), Reader.open("Mill", { home: "/nowhere", wait: true, signal })];
await Promise.all(aborted.map((call) => rejects(call, (error) => error === signal.reason)));
reader.close();
patient.close();
await Promise.all([...loops, ...waits]);
await refused(Program.open(process.argv[1]), /is not the key of a program/);
await refused(Program.open(`${key}.none`), /cannot be read .*moot device program/);
await refused(Program.open(key, "/nowhere"), /^Folkmoot is not running here/);
