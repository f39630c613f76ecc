"""Clients with which commands read the stored log while the node is stopped."""

import http.client
import re
from collections.abc import Callable
from typing import Any, Final

import click

from folkmoot.cli.actions.dry_run_signing import DryRunClient
from folkmoot.cli.terminal.confirmation import is_at_terminal
from folkmoot.cli.terminal.consent import is_in_script
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.dry_run import is_dry_run
from folkmoot.cli.terminal.formatting import print_notes
from folkmoot.client import Client
from folkmoot.engine.home.config import Config
from folkmoot.errors import Refused
from folkmoot.support.gc_pause import paused_gc

MAY_OFFER_NODE: Final = "folkmoot.may-offer-node"
"""The key in click's context for the command's `CommandContext`, if a person can be asked to start the node for it."""
_READS: Final = re.compile(
    r"GET /v1/(councils|federation|joining|reading-passes|resolve|traces)(/.*)?"
    r"|POST /v1/(comparisons|trace|councils/\w+/(book/bank|consequences|effect-words|replacements))"
)
"""The requests that the log alone can answer. Drafts are not among them, so nothing is signed in vain."""


def _note_node_needed() -> None:
    """Record that the stored log cannot answer the running command, which therefore has submitted nothing."""
    ctx = click.get_current_context()
    caller = ctx.ensure_object(CommandContext)
    may_ask = is_at_terminal(caller, yes=caller.yes) and not is_dry_run() and not is_in_script()
    ctx.meta[MAY_OFFER_NODE] = caller if may_ask else None


class StoredLogClient(Client):
    """Answers from a snapshot of the log, which it loads at the first request. It refuses all that needs a node."""

    def __init__(self, config: Config) -> None:
        self._command = click.get_current_context().find_root()
        super().__init__(config)

    def _find_node(self) -> None:
        """Leave this to `_load`."""

    def _can_answer(self, request: str) -> bool:
        return _READS.fullmatch(request) is not None

    def _ask(
        self, connection: http.client.HTTPConnection, method: str, path: str, *args: Any, **more: Any
    ) -> http.client.HTTPResponse:
        if not self._can_answer(f"{method} {path.partition('?')[0]}"):
            _note_node_needed()
            raise self._build_no_node_error()
        try:
            return self._ask_snapshot(connection, method, path, *args, **more)
        except Refused as refused:
            if refused.rule != "home-busy":
                raise
        self._load()  # A node has started meanwhile, and has changed the file.
        return self._ask_snapshot(connection, method, path, *args, **more)

    def _ask_snapshot(
        self, connection: http.client.HTTPConnection, *args: Any, **more: Any
    ) -> http.client.HTTPResponse:
        if not self.port:
            self._load()
        self._check_unchanged()
        try:
            return super()._ask(connection, *args, **more)
        finally:
            self._check_unchanged()  # A list leaves out the lines that it could not read.

    def _load(self) -> None:
        with paused_gc():
            from folkmoot.cli.actions.offline_node import open_offline_node

            client = self._command.with_resource(open_offline_node(self._config, snapshot=True))
        if not self.port:
            print_notes(["Folkmoot is not running here, so what you see may be out of date. Start it: moot node start"])
        self._access = client._access
        self._check_unchanged: Callable[[], None] = client.check_unchanged


class StoredLogDryRunClient(DryRunClient, StoredLogClient):
    """The same for a dry run, which also needs drafts and the node's public keys, and itself stops at any change."""

    def _can_answer(self, request: str) -> bool:
        return request != "GET /v1/events"
