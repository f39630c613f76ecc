"""What clients send to another program on the node's port is useless later, and they do not believe its answers."""

import json
import os
import shutil
import subprocess
from contextlib import closing, contextmanager
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler
from socketserver import TCPServer
from threading import Thread

import pytest

from folkmoot.api.token_auth import ensure_metrics_token, ensure_token, read_token
from folkmoot.client import Client
from folkmoot.engine.home.run_files import RunSecrets, read_run_files, write_run_files
from folkmoot.errors import Refused
from tests.support.files.source_files import ROOT
from tests.support.nodes.homes import Home, run_in_thread

ASK = """
const [module, home, field] = process.argv.slice(1);
const { NodeClient } = await import(module);
console.log(await new NodeClient(home, false).ask("GET", "/v1/councils").then(() => "believed", (error) => error[field]));
"""


def ask_in_python(config, field="rule"):
    try:
        Client(config).get("/v1/councils", object)
    except Refused as refused:
        return getattr(refused, field)
    return "believed"


def ask_in_javascript(config, field="rule"):
    if shutil.which("node") is None:
        pytest.skip("`node` is not installed")
    module = (ROOT / "scripts/javascript/node_client.js").as_uri()
    command = ["node", "--input-type=module", "-e", ASK, module, str(config.home), field]
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout.strip()


both_clients = pytest.mark.parametrize("ask", [ask_in_python, pytest.param(ask_in_javascript, marks=pytest.mark.slow)])


@pytest.fixture
def config(tmp_path):
    config = Home(tmp_path / "home").config
    ensure_token(config.token_path)
    return config


@contextmanager
def listen(status):
    """Yield a port that answers with `status`, and the set of the tokens that arrive. It offers each as the proof."""
    tokens = set()

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            token = self.headers["authorization"].removeprefix("Bearer ")
            tokens.add(token)
            head = f"HTTP/1.0 {status} X\r\nlocation: /elsewhere\r\nmoot-proof: {token}\r\n\r\n"
            self.wfile.write(head.encode() + b'{"rule": "lie", "message": "A lie."}')

    with TCPServer(("127.0.0.1", 0), Handler) as server:
        thread = Thread(target=server.serve_forever, args=(0.01,))
        thread.start()
        try:
            yield server.server_address[1], tokens
        finally:
            server.shutdown()
            thread.join()


def request(port, path, token):
    """Return the status and the proof of the response."""
    with closing(HTTPConnection("127.0.0.1", port)) as connection:
        connection.request("GET", path, headers={"authorization": f"Bearer {token}"})
        response = connection.getresponse()
        response.read()
        return response.status, response.getheader("moot-proof")


@both_clients
@pytest.mark.parametrize(("status", "rule"), [(200, "no-node"), (307, "answer"), (401, "no-node"), (409, "answer")])
def test_no_false_answer_is_believed_or_brings_out_the_lasting_token(config, ask, status, rule):
    secrets = RunSecrets.create()
    with listen(status) as (port, tokens):
        write_run_files(config, port, secrets)
        assert ask(config) == rule
    assert tokens == {secrets.token}


@both_clients
def test_nothing_is_sent_with_damaged_secrets_or_those_of_another_start(config, ask):
    with listen(200) as (port, tokens):
        write_run_files(config, port, RunSecrets.create())
        config.run_secrets_path.write_text(json.dumps({"start": "next", "token": "a", "proof": "b"}))
        assert ask(config) == "no-node"
        config.run_secrets_path.write_text("")
        assert ask(config) == "run-file"
    assert not tokens


@both_clients
def test_an_outdated_copy_of_the_secrets_is_named(config, ask):
    secrets = RunSecrets.create()
    with listen(401) as (port, tokens):
        write_run_files(config, port, secrets)
        assert "copy of run-secrets.json" in ask(config, "message")
        config.run_path.write_text(json.dumps({"pid": os.getpid(), "port": port, "start": "next"}))
        assert "copy of run-secrets.json" in ask(config, "message")
        config.lock_path.touch()  # as in the node's own folder
        assert "run-secrets.json" not in ask(config, "message")
    assert tokens == {secrets.token}


@both_clients
def test_a_restart_ends_the_secrets_but_no_client_or_copy(config, tmp_path, ask):
    copy = Home(tmp_path / "copy").config
    with run_in_thread(config.home):
        client = Client(config)
        _, secrets = read_run_files(config)
        running = json.loads(config.run_path.read_text())
        shutil.copy(config.token_path, copy.token_path)
    assert not config.run_secrets_path.exists()
    with run_in_thread(config.home) as node:
        copy.run_path.write_text(json.dumps(running | {"port": node.port}))  # Only in tests does the port change.
        assert request(node.port, "/v1/councils", secrets.token) == (401, None)
        assert request(node.port, "/health", secrets.token) == (200, None)
        assert request(node.port, "/v1/councils", read_token(config.token_path)) == (200, None)
        assert client.get("/v1/councils", list) == []
        assert ask(config) == ask(copy) == "believed"


def test_the_metrics_token_opens_nothing_else_and_stops_no_node(config):
    with run_in_thread(config.home) as node:
        token = read_token(config.metrics_token_path)
        assert request(node.port, "/metrics", token) == (200, None)
        for path in ("/v1/councils", "/metrics/../v1/councils"):
            assert request(node.port, path, token) == (401, None)
    config.metrics_token_path.chmod(0o640)
    with run_in_thread(config.home) as node:
        assert request(node.port, "/metrics", token) == (401, None)
        assert request(node.port, "/metrics", read_token(config.token_path)) == (200, None)
        assert "Prometheus" in node.home.moot("doctor").out


@pytest.mark.parametrize("create", [os.mkdir, os.mkfifo])
def test_a_metrics_token_that_is_no_file_is_left_out(config, create):
    create(config.metrics_token_path, 0o600)
    assert ensure_metrics_token(config.metrics_token_path) is None
