"""Clients do not send the API's token to whoever listens on the port of a node that has ended."""

import json
import shutil
import subprocess
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from socketserver import TCPServer
from threading import Thread

import pytest

from folkmoot.api.token_auth import ensure_token
from folkmoot.client import Client
from folkmoot.client.reconnecting_client import ReconnectingClient
from folkmoot.engine.home.config import Config
from folkmoot.errors import Refused
from tests.support.files.source_files import ROOT
from tests.support.nodes.homes import Home

ASK_TWICE = """
import { rmSync } from "node:fs";
const [module, home] = process.argv.slice(1);
const { NodeClient } = await import(module);
const client = new NodeClient(home, false);
await client.ask("GET", "/before");
rmSync(`${home}/run.json`);
await client.ask("GET", "/after").catch((error) => console.log(error.rule));
"""


@pytest.fixture
def config(tmp_path: Path) -> Config:
    return Home(tmp_path / "home").config


@pytest.fixture
def received(config: Config) -> Iterator[list[str]]:
    """The paths of the requests that arrive at the port which the data folder names."""
    paths: list[str] = []

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            paths.append(self.path)
            self.wfile.write(b"HTTP/1.1 200 OK\r\nconnection: close\r\ncontent-length: 1\r\n\r\n1")

    with TCPServer(("127.0.0.1", 0), Handler) as server:
        ensure_token(config.token_path)
        config.run_path.write_text(json.dumps({"pid": 4711, "port": server.server_address[1]}))
        thread = Thread(target=server.serve_forever, args=(0.01,))
        thread.start()
        yield paths
        server.shutdown()
        thread.join()


def test_nothing_is_sent_to_the_port_of_a_killed_node(config: Config, received: list[str]) -> None:
    config.lock_path.write_text("4711")
    with pytest.raises(Refused, match="not running"):
        Client(config).get("/command", int)
    with pytest.raises(Refused, match="not running"):
        ReconnectingClient(config, False).get("/program", int)
    assert received == []


def test_a_python_program_forgets_the_port_of_a_stopped_node(config: Config, received: list[str]) -> None:
    client = ReconnectingClient(config, False)
    assert client.get("/before", int) == 1
    config.run_path.unlink()
    with pytest.raises(Refused, match="not running"):
        client.get("/after", int)
    assert received == ["/before"]


@pytest.mark.slow
@pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed")
def test_a_javascript_program_forgets_the_port_of_a_stopped_node(config: Config, received: list[str]) -> None:
    module = (ROOT / "scripts/javascript/node_client.js").as_uri()
    command = ["node", "--input-type=module", "-e", ASK_TWICE, module, str(config.home)]
    done = subprocess.run(command, capture_output=True, text=True, check=True)
    assert received == ["/before"]
    assert done.stdout == "no-node\n"
