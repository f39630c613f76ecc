"""Measure a phone's copy of the log of a commune of 45 people after ten years, with the pages' scripts in Chromium.

The commune is that of `years`. The copy is stored on disk, and a server on this computer sends the replies. `processor`
is the time of the browser's process that runs the scripts; another one writes to the disk. The raw reference verifies
one signature for each operation in the same browser, and does nothing else.
"""

import json
import shutil
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from tempfile import TemporaryDirectory
from time import perf_counter
from typing import Any, Final

from playwright.sync_api import Page, sync_playwright

from bench._presses import time_votes
from bench._years import Commune
from folkmoot.web.static_files import load_static_text
from folkmoot_protocol.ids import format_operation_id
from tests.support.pages.phone_copies import LogInMemory, Server, serve

__all__ = ["ONLY_BY_NAME", "run", "table"]

ONLY_BY_NAME: Final = True
"""Whether this benchmark only runs if it is named. It does, since creating ten years takes long."""
_YEARS: Final = 10
_SETUP: Final = """async (council) => {
  const { openCopy } = await import("/copy_requests.js"), { postForBytes } = await import("/byte_requests.js");
  self.copy = openCopy(council);
  self.update = (wantsAll) => copy.update("", (request) => postForBytes("/copy", request), wantsAll);
  const [{ readSavedCopy }, { describeSavedCopy }] = [await import("/saved_copy.js"), await import("/saved_report.js")];
  self.checkFile = async () => describeSavedCopy(await readSavedCopy(new Uint8Array(await file.arrayBuffer())));
}"""
_STEPS: Final = {
    "the first visit: all epochs, adopted texts, and the latest 5 MB": "update(false)",
    "all older operations, after a press": "update(true)",
    "a later visit without news": "update(false)",
    "building the file": "copy.buildFile().then((file) => (self.file = file))",
    "reading that file, as the page /check does": "checkFile()",
}
_REFERENCE_SIGNATURES: Final = 1000
_VERIFY: Final = f"""(async () => {{
  const {{ publicKey, privateKey }} = await crypto.subtle.generateKey("Ed25519", false, ["sign", "verify"]), data = new Uint8Array(250);
  const signature = await crypto.subtle.sign("Ed25519", privateKey, data);
  await Promise.all(Array.from({{ length: {_REFERENCE_SIGNATURES} }}, () => crypto.subtle.verify("Ed25519", publicKey, signature, data)));
}})()"""


@contextmanager
def _serve_http(server: Server, sizes: list[int]) -> Iterator[str]:
    """Serve the pages' scripts and the route `copy` on this computer, and provide the address.

    sizes: gets the size of each request to that route, together with its reply.
    """

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            is_script = self.path.endswith(".js")
            self._send(load_static_text(self.path[1:]).encode() if is_script else b"<p>", is_script=is_script)

        def do_POST(self) -> None:
            request = self.rfile.read(int(self.headers["content-length"]))
            reply = server(json.loads(request)) or b""
            sizes.append(len(request) + len(reply))
            self._send(reply, is_script=False)

        def _send(self, body: bytes, *, is_script: bool) -> None:
            self.send_response(200)
            self.send_header("content-type", "text/javascript" if is_script else "text/html")
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_: Any) -> None:
            pass

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as http:
        threading.Thread(target=http.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{http.server_port}/"
        finally:
            http.shutdown()


def _time_script(page: Page, script: str) -> dict[str, float]:
    """Return the elapsed and the processor time of a script, in seconds."""
    tools = page.context.new_cdp_session(page)
    tools.send("Performance.enable")

    def read_processor_time() -> float:
        metrics = tools.send("Performance.getMetrics")["metrics"]
        return float(next(metric["value"] for metric in metrics if metric["name"] == "ProcessTime"))

    begun, used = perf_counter(), read_processor_time()
    page.evaluate(f"async () => void (await {script})")
    return {"elapsed": perf_counter() - begun, "processor": read_processor_time() - used}


def run(quick: bool) -> dict[str, Any]:
    """Return the times and transferred bytes of each of `steps`, the `raw` time, and the bytes on `disk` and
    as a `file`.

    `vote` is the time from a press to the signature, with as many records in the copy.

    quick: create a thousandth of the events of one year.
    """
    years = 1 if quick else _YEARS
    commune, sizes, steps = Commune(years, 0.001 if quick else 1.0), list[int](), {}
    server = serve(LogInMemory(commune.council, commune.said), commune.council)
    with _serve_http(server, sizes) as address, sync_playwright() as playwright, TemporaryDirectory() as profile:
        program = shutil.which("chromium-headless-shell") or shutil.which("chromium")
        arguments = ["--no-sandbox", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"]
        context = playwright.chromium.launch_persistent_context(profile, executable_path=program, args=arguments)
        page = context.new_page()
        page.goto(address)
        page.evaluate(_SETUP, format_operation_id(commune.council.id))
        for name, script in _STEPS.items():
            sizes.clear()
            steps[name] = {**_time_script(page, script), "bytes": sum(sizes)}
        state = page.evaluate("() => copy.getState().then(({ isComplete, operations }) => [isComplete, operations])")
        assert state == [True, len(commune.council)], state
        disk, file = page.evaluate("async () => [(await navigator.storage.estimate()).usage, file.size]")
        raw = _time_script(page, _VERIFY)["processor"] * len(commune.council) / _REFERENCE_SIGNATURES
        context.close()
        vote = time_votes(playwright, len(commune.council), presses=1 if quick else 5)
    return {
        "operations": state[1],
        "days": 365 * years,
        "steps": steps,
        "raw": raw,
        "disk": disk,
        "file": file,
        "vote": vote,
    }


def table(result: dict[str, Any]) -> str:
    """Return the result as a table, with the sizes and the ratio to the raw reference below it."""
    steps = result["steps"]
    lines = [f"{'':66}{'MB':>9}{'processor':>11}{'elapsed':>10}"]
    lines += [
        f"{name:66}{step['bytes'] / 1e6:9.4f}{step['processor']:9.2f} s{step['elapsed']:8.2f} s"
        for name, step in steps.items()
    ]
    downloads = list(steps.values())[:2]
    processor, transferred = (sum(step[key] for step in downloads) for key in ("processor", "bytes"))
    lines += [
        f"{result['operations']} operations; {result['disk'] / 1e6:.1f} MB in the browser, {result['file'] / 1e6:.1f} MB as a file",
        f"{transferred / result['days'] / 1e3:.1f} kB for each day",
        f"from a press on Vote to the signature: {result['vote']:.3f} s (target: 0.1 s)",
        f"only verifying the signatures: {result['raw']:.2f} s; the copy takes {processor / result['raw']:.1f} times that",
    ]
    return "\n".join(lines)
