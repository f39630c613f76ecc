"""Read the dialogs and receipts of a phone without a copy of the log: its real scripts, in Node.js, and real routes."""

import json
import subprocess
from collections.abc import Sequence
from functools import cache
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple

from folkmoot.formats.i18n.languages import load_language
from folkmoot.formats.i18n.script_texts import build_words_script, list_script_texts
from folkmoot.web.server.script_bundle import bundle_script
from folkmoot.web.static_files import load_scripts
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import Person
from tests.support.pages.page_client import PageClient

__all__ = ["PhoneWords", "read_presses"]


class PhoneWords(NamedTuple):
    """The lines for one press. `dialog` and `is_readable` are for the effect in its first operation, if any."""

    dialog: list[str]
    receipt: list[str]
    is_readable: bool


@cache
def _bundle_scripts() -> str:
    own_import, end, rest = Path(__file__).with_suffix(".mjs").read_text().partition('from "node:fs";\n')
    return own_import + end + bundle_script("test.js", {**load_scripts(), "test.js": rest})


async def read_presses(
    pages: PageClient, who: Person, presses: Sequence[Sequence[bytes]], language: str = "en"
) -> list[PhoneWords]:
    """Return what the phone of `who` says about each press, which is given as the ids of the operations
    that it signed.
    """
    headers = {one.operation.id: one.operation.header.hex() for one in pages.world.said}
    task = format_operation_id(pages.world.council.id), [[headers[id] for id in press] for press in presses]
    words, found = build_words_script(list_script_texts(_bundle_scripts()), load_language(language)), []

    async def answer(message: dict) -> object:
        if "words" in message:
            return found.append(PhoneWords(*message["words"]))
        if message.get("method") == "POST":
            return (await pages.post(who, f"/{message['path']}", {}))[1].hex()
        return (await pages.download(who, message["path"])).hex() if message else task

    with TemporaryDirectory() as folder, _start_node(Path(folder, "words.mjs"), words + _bundle_scripts()) as process:
        for line in process.stdout:
            print(json.dumps(await answer(json.loads(line))), file=process.stdin, flush=True)
    assert process.returncode == 0
    return found


def _start_node(script: Path, source: str) -> "subprocess.Popen[str]":
    script.write_text(source)
    return subprocess.Popen(["node", script], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
