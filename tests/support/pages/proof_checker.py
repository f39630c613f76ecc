"""Check files with the scripts of the page "Check a proof", in Node.js instead of a browser."""

import json
import re
import subprocess
from collections.abc import Iterable
from functools import cache
from html import unescape
from pathlib import Path
from typing import Any

from folkmoot.support.hook_registry import feature_files
from folkmoot.web import static_files
from folkmoot.web.server.script_bundle import bundle_script

__all__ = ["check_files", "read_texts", "run_with_scripts"]

_RUNNER = """
import { checkFile } from "./proof_file.js";
import { Report } from "./proof_report.js";
// Files share most of their keys, signatures and hashed parts. Each distinct input is still really checked.
const inputIds = new WeakMap();
function identify(value) {
  if (ArrayBuffer.isView(value)) return Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString("hex");
  if (value instanceof ArrayBuffer) return Buffer.from(value).toString("hex");
  return inputIds.get(value) ?? value;
}
function remember(name, deliver) {
  const real = crypto.subtle[name].bind(crypto.subtle);
  const results = new Map();
  crypto.subtle[name] = async (...inputs) => {
    const id = JSON.stringify(inputs.map(identify));
    if (!results.has(id)) results.set(id, real(...inputs));
    return deliver(await results.get(id), id);
  };
}
remember("digest", (hash) => hash.slice(0));
remember("verify", (isValid) => isValid);
remember("importKey", (key, id) => {
  inputIds.set(key, id);
  return key;
});
const chunks = [];
for await (const chunk of process.stdin) chunks.push(chunk);
const { texts, files, seals } = JSON.parse(Buffer.concat(chunks));
const describe = (found) => new Report(texts).describe(found).map(([, text]) => text).join("\\n");
const reports = [];
for (const file of files) reports.push(await checkFile(new Uint8Array(Buffer.from(file, "hex")), seals).then(describe, (why) => why.message));
console.log(JSON.stringify(reports));
"""


def read_texts() -> dict[str, str]:
    """Return the page's English sentences by name, and its `language`."""
    (form,) = feature_files("check_proof_form.html")
    found = re.findall(r'data-(\w+)="\{\{ _\("(.*?)"\) \}\}"', form.read_text())
    return {**{name: unescape(text) for name, text in found}, "language": "en-GB"}


@cache
def _bundle_scripts(runner: str) -> str:
    scripts = {path.name: static_files.read_script(path) for path in static_files.list_scripts()}
    return bundle_script("runner.js", {**scripts, "runner.js": runner})


def run_with_scripts(folder: Path, runner: str, payload: Any) -> Any:
    """Run a script that may import those of the pages. It reads `payload` as JSON, and prints its result as JSON."""
    (folder / "check.mjs").write_text(_bundle_scripts(runner))
    command = ["node", str(folder / "check.mjs")]
    return json.loads(
        subprocess.run(command, input=json.dumps(payload), stdout=subprocess.PIPE, text=True, check=True).stdout
    )


def check_files(folder: Path, files: Iterable[bytes], seals: str = "") -> list[str]:
    """Return for each file what the page says about it in English, or the name of the reason for refusing it.

    folder: where the script may be written.
    seals: what the reader has typed as the council's seal.
    """
    payload = {"texts": read_texts(), "seals": seals, "files": [file.hex() for file in files]}
    return run_with_scripts(folder, _RUNNER, payload)
