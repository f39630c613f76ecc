"""A press that is repeated after a failure records nothing twice: the pages' own scripts, in Node.js."""

import json
import subprocess

from folkmoot.web.server.script_bundle import bundle_script
from folkmoot.web.static_files import load_scripts

SCRIPT = """import { afresh, sayMany } from "./batch_submit.js";
import { hex, operationText } from "./ids.js";
import { newKey } from "./key.js";
import { handed, paid } from "./money.js";
import { voice } from "./submit_operation.js";

const id = operationText(new Uint8Array(32)), device = await newKey(), form = new FormData();
form.set("who", id);
const PRESSES = {
  payment: ["/operations", (context) => handed(context, { me: id }, form, new EventTarget())],
  shares: [`/c/${id}/operations`, (context) => paid(context, { me: id }, form, new EventTarget())],
  import: [`/c/${id}/operations`, (context) => sayMany(context, [["debt", ["book.entry", {}]]])],
};

// The first response is lost, and the second has `status`. Return the number of different requests.
async function countSigned([route, press], status) {
  const sent = [], context = { device, council: id, path: "", ...voice(device, id) };
  afresh();
  globalThis.fetch = async (path, { body }) => {
    const attempt = path === route && sent.push(hex(body));
    if (attempt === 1) throw new TypeError("Failed to fetch");
    if (attempt === 2) return Response.json({}, { status });
    return Response.json({ state: "accepted", deps: [id], depth: sent.length, now: 1, paid: 5, parts: [{ who: id, whom: id, amount: 5 }] });
  };
  await press(context).catch(() => press(context)).catch(() => press(context));
  return new Set(sent).size;
}

const counts = {};
for (const [name, press] of Object.entries(PRESSES)) {
  counts[name] = {};
  for (const status of [400, 408, 500, 503]) counts[name][status] = await countSigned(press, status);
}
console.log(JSON.stringify(counts));
"""


def test_entry_is_signed_again_only_after_a_refusal(tmp_path):
    script = tmp_path / "presses.mjs"
    script.write_text(bundle_script("test.js", {**load_scripts(), "test.js": SCRIPT}))
    counts = json.loads(subprocess.check_output(["node", script]))
    expected = {"400": 2, "408": 1, "500": 1, "503": 1}
    assert counts == {"payment": expected, "shares": expected, "import": expected}


BILL_SCRIPT = """import { decode } from "./codec.js";
import { operationText } from "./ids.js";
import { newKey } from "./key.js";
import { paid } from "./money.js";
import { readHeader } from "./recent_operations.js";
import { voice } from "./submit_operation.js";

const id = operationText(new Uint8Array(32)), device = await newKey(), requests = [], part = { who: id, whom: id, amount: 5 };
globalThis.fetch = async (path, { body }) => {
  if (path.endsWith("/operations")) requests.push(path === "/operations" ? [body] : decode(body));
  return Response.json({ state: "accepted", deps: [id], depth: 1, now: 1, paid: 15, parts: [part, part] });
};
await paid({ device, council: id, path: "", ...voice(device, id) }, { me: id }, new FormData(), new EventTarget());
console.log(JSON.stringify(requests.map((envelopes) => envelopes.map((bytes) => readHeader(bytes)[6]))));
"""


def test_bill_is_never_sent_without_its_shares(tmp_path):
    script = tmp_path / "bill.mjs"
    script.write_text(bundle_script("test.js", {**load_scripts(), "test.js": BILL_SCRIPT}))
    assert json.loads(subprocess.check_output(["node", script])) == [["book.bill", "book.entry", "book.entry"]]
