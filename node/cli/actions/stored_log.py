"""Clients with which commands read the stored log while the node is stopped."""

import http.client
import re
from typing import Any, Final

import click

from node.cli.actions.dry_run_signing import DryRunClient
from node.cli.terminal.formatting import print_notes
from node.cli.terminal.node_offer import note_node_needed
from node.client import Client

_READS: Final = re.compile(
    r"GET /v1/(councils|federation|joining|resolve|traces)(/.*)?"
    r"|POST /v1/(trace|councils/\w+/(book/bank|consequences|effect-words|replacements))"
)
"""The requests that the log alone can answer. Drafts are not among them, so nothing is signed in vain."""


class StoredLogClient(Client):
    """Answers from a snapshot of the log, which it loads at the first request. It refuses all that needs a node."""

    def _find_node(self) -> None:
        self.port = 0
        self._command = click.get_current_context().find_root()

    def _can_answer(self, request: str) -> bool:
        return _READS.fullmatch(request) is not None

    def _ask(
        self, connection: http.client.HTTPConnection, method: str, path: str, *args: Any, **more: Any
    ) -> http.client.HTTPResponse:
        if not self._can_answer(f"{method} {path.partition('?')[0]}"):
            note_node_needed()
            raise self._build_no_node_error()
        if not self.port:
            self._load()
            connection.port = self.port
        return super()._ask(connection, method, path, *args, **more)

    def _load(self) -> None:
        from node.cli.actions.offline_node import open_offline_node

        client = self._command.with_resource(open_offline_node(self._config, snapshot=True))
        self.port, self._token = client.port, client._token
        print_notes(["Folkmoot is not running here, so what you see may be out of date. Start it: moot node start"])


class StoredLogDryRunClient(DryRunClient, StoredLogClient):
    """The same for a dry run, which also needs drafts and the node's public keys, and itself stops at any change."""

    def _can_answer(self, request: str) -> bool:
        return request != "GET /v1/events"
