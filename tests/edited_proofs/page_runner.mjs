// Answer each line of input, which has a file and the typed seals, with what the page "Check a proof" says about it.
import { hex } from "./ids.js";
import { checkFile } from "./proof_file.js";
import { Report } from "./proof_report.js";

const texts = JSON.parse(process.argv[2]);

class RecordedReport extends Report {
  said = new Set();

  say(name, values) {
    this.said.add(name);
    return super.say(name, values);
  }
}

const describeStep = ({ council, vote, seat, voices }) => ({
  council: hex(council),
  record: vote ? hex(vote.digest) : null,
  signed: vote?.signed ?? 0,
  tellers: vote?.tellers.length ?? null,
  voted: voices.length,
  split: seat?.isTally ? "tally" : seat?.split.map(([a, b, choice]) => [b === 1 ? `${a}` : `${a}/${b}`, choice]) ?? null,
});

const describeBallot = (vote, isAssembly) => ({
  record: hex(vote.digest),
  signed: vote.signed,
  tellers: vote.tellers.length,
  title: vote.title ?? null,
  lapsed: vote.lapsed || null,
  withdrawn: Boolean(isAssembly && vote.isWithdrawn),
});

async function answer({ file, seals }) {
  let proof;
  try {
    proof = await checkFile(new Uint8Array(Buffer.from(file, "hex")), seals);
  } catch (reason) {
    return { refusal: reason.message };
  }
  const report = new RecordedReport(texts);
  const lines = report.describe(proof);
  const facts = proof.steps?.map(describeStep) ?? proof.votes.map((vote) => describeBallot(vote, proof.isAssembly));
  return { facts, said: [...report.said], warns: lines[0][0] !== "verdict" };
}

let rest = "";
for await (const chunk of process.stdin) {
  const lines = (rest + chunk).split("\n");
  rest = lines.pop();
  for (const line of lines) console.log(JSON.stringify(await answer(JSON.parse(line)).catch((error) => ({ error: String(error) }))));
}
