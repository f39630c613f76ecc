// A delegate's app. `node delegate.mjs KEY` lists the open votes, and `node delegate.mjs KEY BALLOT CHOICE` votes.
import { Program } from "folkmoot/program";

const [key, id, choice] = process.argv.slice(2);
const app = await Program.open(key);  // from: moot device program App --may everything -c Valley
for (const voice of await app.get("/voices")) {
  if (voice.seat !== app.me.membership || voice.state !== "speaks") continue;
  console.log(`${voice.name} represents ${voice.council_name} until ${new Date(voice.until).toISOString().slice(0, 10)}.`);
}

for (const line of await app.get("/ballots")) {
  if (line.state !== "waiting" && line.state !== "open") continue;
  const { ballot, title, question, votes } = await app.get(`/ballots/${line.ballot}`);
  const seat = votes.find(({ voter }) => voter.membership === app.me.membership)?.seat;
  if (seat) console.log(`${ballot} ${title}\n  Answer: ${question.how}\n  Instruction: ${seat.says ?? seat.may ?? "none"}`);
}

if (choice !== undefined) {
  await app.waitFor(await app.vote(id, choice));  // "yes", "Oak, Ash", "Oak > Ash" or "Oak=5, Ash=2"
  console.log("The tellers have your vote. An instruction of your council overrides it.");
}
