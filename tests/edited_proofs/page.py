"""The scripts of the page "Check a proof", in one process of Node.js that checks many files."""

import json
import subprocess
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple

from folkmoot.web import static_files
from folkmoot.web.server.script_bundle import bundle_script
from tests.support.pages.proof_checker import read_texts


class PageAnswer(NamedTuple):
    """What the page says about a file.

    facts: for each vote, or each step of a trace, those that Python also states. None unless it accepts the file.
    said: the names of the sentences in its report.
    warns: whether the report begins with a warning.
    refusal: the name of the reason for refusing the file.
    error: what it raised while it wrote the report.
    """

    facts: list | None = None
    said: list = ()
    warns: bool = False
    refusal: str | None = None
    error: str | None = None


class Page:
    """Sending and receiving are separate, so that Python can check a file at the same time."""

    def __init__(self, process):
        self._process = process

    def send(self, data, seals):
        print(json.dumps({"file": data.hex(), "seals": seals}), file=self._process.stdin, flush=True)

    def receive(self):
        return PageAnswer(**json.loads(self._process.stdout.readline()))


@contextmanager
def open_page(change=lambda script: script):
    """Yield a `Page`. change: returns the text of the bundled scripts with a planted fault."""
    scripts = {path.name: static_files.read_script(path) for path in static_files.list_scripts()}
    scripts["runner.js"] = Path(__file__).with_name("page_runner.mjs").read_text()
    with TemporaryDirectory() as folder:
        bundle = Path(folder, "check.mjs")
        bundle.write_text(change(bundle_script("runner.js", scripts)))
        command = ["node", bundle, json.dumps(read_texts())]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
            yield Page(process)
