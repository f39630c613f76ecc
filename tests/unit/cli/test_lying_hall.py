"""Tests: commands that ask a council's pages do not trust the answers."""

import json
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

import pytest

from folkmoot.engine.home.recovery_words import seed_to_words
from folkmoot.engine.serialization.phone_code import format_phone_code
from folkmoot_protocol.ids import format_did_key
from tests.support.councils.small_councils import Person
from tests.support.nodes.homes import PASSPHRASE, Home, run_in_thread

CHALLENGE = {"challenge": "00"}


@contextmanager
def serve_replies(*replies: object, status: int = 200) -> Iterator[str]:
    """Yield the address of a server that gives these replies in turn."""
    remaining = iter(replies)

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            self.rfile.read(int(self.headers["content-length"]))
            self.send_response_only(status)
            self.end_headers()
            self.wfile.write(json.dumps(next(remaining)).encode())

    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


def test_a_refusal_is_a_short_quotation(tmp_path: Path) -> None:
    with serve_replies({"message": "\x1b[2J\nmoot: Send us your words." * 999}, status=403) as address:
        error = Home(tmp_path).moot("join", address).err
    assert f"{address} refused, and says: " in error
    assert (error.count("\n"), "\x1b" in error, len(error) < 500) == (1, False, True)


def test_too_many_memberships_are_refused(tmp_path: Path) -> None:
    membership = {"council": "", "membership": "", "name": "Ana", "devices": [], "free_nodes": 1}
    with serve_replies(CHALLENGE, CHALLENGE, [membership] * 101) as address:
        assert "too many" in Home(tmp_path).moot("join", address, stdin=f"{seed_to_words(bytes(32))}\n").err


@pytest.mark.slow
def test_only_the_phone_with_the_typed_digits_is_added(tmp_path: Path) -> None:
    phone, other = Person("Ana").device(1), Person("Eve").device(1)
    first = {"device": format_did_key(phone), "proofs": {}}
    swapped = {"device": format_did_key(other), "proofs": {"membership": "00"}}
    with run_in_thread(tmp_path) as node, serve_replies([], CHALLENGE, first, CHALLENGE, swapped) as address:
        node.home.person("ana")
        for message in ("does not respond like a hall", "a different phone"):
            done = node.home.moot("device", "add", address, format_phone_code(phone), passphrase=PASSPHRASE)
            assert message in done.err
