"""Collect what the real commands tell one member about one question. They run in this process, against a node's API."""

import io
import json
import os
import re
import time
from collections.abc import Iterator, Sequence
from contextlib import closing, redirect_stderr, redirect_stdout
from typing import Any
from unittest.mock import patch

import pytest
import trio

from folkmoot import command_line as cli
from folkmoot.api.app import build_application
from folkmoot.api.server import open_listener, serve
from folkmoot.api.token_auth import ensure_token
from folkmoot.engine.home.keystore import Keystore
from tests.life.predictions.claims import Claim, mark_ends
from tests.support.councils.small_councils import Person
from tests.support.nodes.homes import CHEAP, PASSPHRASE
from tests.support.pages.page_client import PageClient

_AGREEMENT = re.compile(r"moot vote ('[^']*'|bafy\w+) yes")
"""Matches the command that agrees to a proposal, which is no offer to vote."""


class _Screen(io.BytesIO):
    def isatty(self) -> bool:
        return True


def build_listing(member: bytes, node: str) -> dict[str, Any]:
    """Return the body with which a member lists the node of this name.

    `moot` leaves out councils that do not list it.
    """
    owner = Person(node)
    return {"node": owner.node, "addresses": [], "possession": owner.listing(member)["node_possession"]}


async def read_commands(
    node: PageClient,
    who: Person,
    title: str,
    commands: Sequence[Sequence[str]],
    device: int = 0,
    last_look: int = 1,
    *,
    is_piped: bool = False,
    id: str = "",
) -> list[Claim]:
    """Type `moot` with each of these arguments. All output of a command that names the title is about the question.

    last_look: when she last typed `moot`, ms. By default that was before the story, so all is news.
    id: the question's id, which a command can name instead. Each claim's `page` is then its whole command line.
    """
    local = node.hall.local
    name = f"reader{device}"
    config = local.config
    keystore = Keystore(config.keys_dir, cost=CHEAP, entropy=lambda size: who.device_seed(device)[:size])
    if name not in keystore.names():
        keystore.create(name, PASSPHRASE.encode(), who.seed)
    config.seen_path.write_text(json.dumps({"at": last_look, "since": last_look}))
    settings = {"MOOT_HOME": str(config.home), "COLUMNS": "400", "NO_COLOR": "1", "LC_ALL": "C"}
    app = build_application(local, ensure_token(config.token_path))
    claims = list[Claim]()
    async with trio.open_nursery() as nursery:
        with closing(open_listener(0)) as listener:
            port = await nursery.start(serve, app, listener, node.node.arrival_counts.faults)
            config.run_path.write_text(json.dumps({"pid": os.getpid(), "port": port}))
            with (
                mark_ends(),
                patch.dict(os.environ, settings),
                patch.object(time, "time_ns", lambda: local.clock() * 10**6),
            ):
                for words in commands:
                    screen = io.BytesIO() if is_piped else _Screen()
                    is_named = title in words or id in words
                    output = await trio.to_thread.run_sync(_run, ["--as", name, *words], screen, is_named)
                    named = [one for one in words if id or re.fullmatch("[a-z]+|--[a-z]+", one)]
                    page = " ".join(["moot", *named])
                    parts = [output] if is_named else _split_entries(output)
                    claims += [Claim(page, " ".join(part.split())) for part in parts if title in part]
            nursery.cancel_scope.cancel()
    return claims


def _run(words: list[str], screen: io.BytesIO, may_refuse: bool) -> str:
    """Return what a command shows, or nothing if it refuses, as it does if it finds no title."""
    stream = io.TextIOWrapper(screen, "utf-8", write_through=True)
    with redirect_stdout(stream), redirect_stderr(stream), pytest.raises(SystemExit) as end:
        cli.main(words)
    assert end.value.code in (0, int(may_refuse)), (words, screen.getvalue())
    return "" if end.value.code else _AGREEMENT.sub(r"moot assent \1", screen.getvalue().decode())


def _split_entries(output: str) -> Iterator[str]:
    """Yield each line with the more indented ones that follow it, unless it is a heading."""
    for match in re.finditer(r"^(?=(( *)\S.*(?:\n\2 +\S.*)*))", output, re.M):
        if not match[1].partition("\n")[0].endswith(":") and not match[1].startswith(("Waiting for you", " " * 4)):
            yield match[1]
