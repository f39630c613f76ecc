"""Ask a phone whether it would seal a vote: its real scripts, in Node.js, and real routes."""

import gzip
import json
import subprocess
from contextlib import contextmanager
from functools import cache
from pathlib import Path

from folkmoot.web.log_copies import list_roll
from folkmoot.web.server.script_bundle import bundle_script
from folkmoot.web.static_files import find_static_file, load_scripts
from folkmoot_protocol.codec import encode
from folkmoot_protocol.ids import format_operation_id

__all__ = ["Phone", "open_phone", "pack_copy"]


def pack_copy(world):
    """Return a complete copy of a council's log as it is now, for `Phone.prepare`."""
    envelopes = {one.operation.id: one.encode() for one in world.said}
    links = world.council.branch.links
    epochs = [envelopes[link.operation] for link in links]
    return encode({"epochs": epochs, "rolls": list(map(list_roll, links)), "envelopes": list(envelopes.values())})


class Phone:
    """One page on the phone of `who`. `requests` has the paths for which it has asked."""

    def __init__(self, process, pages, who):
        self._process = process
        self._pages = pages
        self._who = who
        self.requests = []

    async def prepare(self, ballot, copy=None, server="current"):
        """Return `sealed`, `offline`, or the rule by which the phone refuses to seal a vote for a ballot.

        copy: replaces the phone's copy of the log.
        server: `current`, `off`, or `busy` for one that fails the request for the acceptances.
        """
        council = format_operation_id(self._pages.world.council.id)
        reply = {"council": council, "ballot": format_operation_id(ballot), "copy": copy and copy.hex()}
        while True:
            print(json.dumps(reply), file=self._process.stdin, flush=True)
            message = json.loads(self._process.stdout.readline())
            if "outcome" in message:
                return message["outcome"]
            self.requests.append(message["path"])
            reply = None if server == "off" else await self._answer(message, is_busy=server == "busy")

    async def _answer(self, request, *, is_busy):
        path = request["path"]
        if is_busy and "/copy/acceptances/" in path:
            return {"status": 503, "body": ""}
        if "body" not in request:
            return {"status": 200, "body": (await self._pages.download(self._who, path)).hex()}
        status, body = await self._pages.post(self._who, f"/{path}", json.loads(request["body"]))
        return {"status": status, "body": body.hex()}


@cache
def _bundle_scripts():
    own_import, end, rest = Path(__file__).with_suffix(".mjs").read_text().partition('from "node:fs";\n')
    return own_import + end + bundle_script("test.js", {**load_scripts(), "test.js": rest})


@contextmanager
def open_phone(folder, pages, who):
    """Start a `Phone` without a copy. Its scripts are written to `folder`."""
    (folder / "vendor").mkdir(exist_ok=True)
    for name in ("hidden_vote.js", "secret_vote.js", "vendor/noble-box.js", "vendor/noble-ed25519.js"):
        (folder / name).write_bytes(gzip.decompress(find_static_file(name).gzipped))
    (folder / "package.json").write_text('{"type": "module"}')
    (folder / "phone.js").write_text(_bundle_scripts())
    with subprocess.Popen(
        ["node", folder / "phone.js"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as process:
        assert json.loads(process.stdout.readline()) == {}
        yield Phone(process, pages, who)
        print("null", file=process.stdin, flush=True)
    assert process.returncode == 0
