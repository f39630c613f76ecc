// Choose the teller: the hall's computer offers itself, and the others agree. If the previous teller has not answered
// for long, each assent is also a signature that replaces it without its help. form_actions.js passes these functions
// on.
import { agree } from "./agreement.js";
import { sign } from "./key.js";
import { parseOperation, unhex } from "./ids.js";
import { call, sayAt } from "./submit_operation.js";

// Sign the steps that replace an unresponsive teller. The hall returns the next step until none is left.
async function signReplacement({ path, council, device, say }, motion) {
  for (;;) {
    const next = await call(`${path}/computers/sign`, { motion });
    if (next.number) {
      const body = { number: next.number, record: 0, signatures: 1 };
      const at = { deps: next.deps, depth: next.depth, ahead: 0 };
      return sayAt(device, council, "council.epoch", body, at, { parts: [unhex(next.record), unhex(next.signatures)] });
    }
    if (next.offer) {
      const signature = await sign(device, "replacement", unhex(next.digest));
      await say("replacement.sign", { offer: parseOperation(next.offer), signature }, { needs: [next.offer] });
    } else if (next.record) await say("replacement.offer", { record: 0 }, { parts: [unhex(next.record)] });
    else return;
  }
}

// from: the page that offers a computer, if it is not the hall's own.
export async function letCount(context, { from = "computers" }) {
  const { motion, profile, replaces, addresses, ...keys } = await call(`${context.path}/${from}`, {});
  const teller = { ...Object.fromEntries(Object.entries(keys).map(([name, value]) => [name, unhex(value)])), ...(addresses.length && { addresses }) };
  const effect = { kind: "tellers", profile, tellers: [teller], replaces: unhex(replaces) };
  const what = motion || (await context.say("motion.move", { effect }));
  await agreeThatItCounts(context, { what });
  return { go: `${context.path}/m/${what}` };
}

export async function agreeThatItCounts(context, { what }) {
  await agree(context, { what });
  await signReplacement(context, what);
}

// Enrol the computer to which a hosted council is moving as the member's own node, so that it keeps a copy.
export async function keepHome({ path, say }, { computer }) {
  const { node, possession, addresses } = await call(`${path}/move/computer`, { text: computer });
  await say("node.enrol", { node: unhex(node), possession: unhex(possession), addresses });
  return { go: `${path}/move` };
}

// Enrol the hall's computer as the member's own node, because its administrator has left the council.
export async function lookAfter({ path, say }) {
  const { node, possession, addresses } = await call(`${path}/computers/keep`, {});
  await say("node.enrol", { node: unhex(node), possession: unhex(possession), addresses });
}
