"""Run a phone's own scripts in Node.js against the real routes. Only the browser's storage is a stand-in."""

import json
import subprocess
from tempfile import TemporaryDirectory
from typing import Any

import trio

from folkmoot.web.server.script_bundle import bundle_script
from folkmoot.web.static_files import load_scripts
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import Person
from tests.support.pages.page_client import PageClient

_STORAGE = """const stored = new Map();
export async function kept(name) { return stored.get(name); }
export const change = async (name, update, initial) => stored.set(name, update(stored.get(name) ?? initial));
"""
_PHONE = """import { change } from "./browser_storage.js";
import { hex, unhex } from "./ids.js";
import { keyOf } from "./key.js";
import { storageKey } from "./recent_operations.js";
import { repeat } from "./repeated_operations.js";
import { call, place, signAll } from "./submit_operation.js";

function exchange(message) {
  writeSync(1, `${JSON.stringify(message)}\\n`);
  const buffer = new Uint8Array(65536);
  let line = "";
  while (!line.endsWith("\\n")) line += new TextDecoder().decode(buffer.subarray(0, readSync(0, buffer) || process.exit(1)));
  return JSON.parse(line);
}
globalThis.fetch = async (path, { body }) => {
  const [status, reply] = exchange({ path, [typeof body === "string" ? "json" : "data"]: typeof body === "string" ? body : hex(body) });
  return new Response(reply, { status });
};
const task = exchange({}), { council } = task, device = await keyOf(unhex(task.seed));
if (task.resend) {
  await change(storageKey(council), () => task.resend.map((bytes) => ({ bytes: unhex(bytes), at: Infinity })), []);
  await repeat({ path: `/c/${council}`, council, device }, "1 2", (path, data) => call(path, data, "application/cbor"), place);
} else {
  Date.now = () => 1;  // Browsers round their clocks, some to a tenth of a second.
  const read = (text) => JSON.parse(text, (_, value) => (value?.hex === undefined ? value : unhex(value.hex)));
  const signed = await signAll(device, council, read(task.batch).map((body) => ["book.entry", body]));
  exchange({ signed: signed.map(hex) });
}
"""


async def _run(hall: PageClient, who: Person, **task: Any) -> list[bytes]:
    scripts = load_scripts()
    storage = scripts["browser_storage.js"].replace("export async function kept(", "async function realKept(")
    storage = storage.replace("export const change =", "const realChange =") + _STORAGE
    source = bundle_script("test.js", {**scripts, "browser_storage.js": storage, "test.js": _PHONE})
    task |= {"council": format_operation_id(hall.world.council.id), "seed": who.device_seed().hex()}
    with TemporaryDirectory() as folder:
        script = trio.Path(folder, "phone.mjs")
        await script.write_text('import { readSync, writeSync } from "node:fs";\n' + source)
        with _start_node(script) as process:
            signed = await _answer_script(process, hall, who, task)
    assert process.returncode == 0
    return signed


def _start_node(script: trio.Path) -> subprocess.Popen[str]:
    return subprocess.Popen(["node", script], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)


async def _answer_script(process: subprocess.Popen[str], hall: PageClient, who: Person, task: Any) -> list[bytes]:
    """Give the script its task and the server's responses until it ends, and return what it has signed."""
    assert process.stdout is not None
    signed = list[bytes]()
    for message in map(json.loads, process.stdout):
        reply = task
        signed += map(bytes.fromhex, message.get("signed", ()))
        if "path" in message:
            data = json.loads(message["json"]) if "json" in message else bytes.fromhex(message["data"])
            status, body = await hall.post(who, f"/{message['path']}", data)
            reply = [status, body.decode()]
        print(json.dumps(reply), file=process.stdin, flush=True)
    return signed


async def resend(hall: PageClient, who: Person, *envelopes: bytes) -> None:
    """Open a restored server's page on a phone that has kept these operations."""
    await _run(hall, who, resend=[one.hex() for one in envelopes])


async def sign_batch(hall: PageClient, who: Person, *bodies: dict[str, Any]) -> list[bytes]:
    """Return the entries that one press signs, as in an import, while the browser's clock stands still."""
    return await _run(hall, who, batch=json.dumps(bodies, default=lambda value: {"hex": value.hex()}))
