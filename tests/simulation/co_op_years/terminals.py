"""Run commands at a member's terminal, for a council in memory. The routes are real too, but no HTTP is between."""

import io
from collections import defaultdict
from collections.abc import Callable, Sequence
from contextlib import ExitStack, redirect_stderr, redirect_stdout
from types import SimpleNamespace
from typing import Any, get_type_hints
from unittest.mock import patch

import click
import msgspec

from folkmoot.api.single_routes import select_routes
from folkmoot.cli.terminal import consent
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.client.signer import build_body
from folkmoot.features.accounts import entries_command
from folkmoot.features.accounts import routes as account_routes
from folkmoot.features.money import command as money_command
from folkmoot.features.money import routes as money_routes
from folkmoot.features.till import command as till_command
from folkmoot.features.till import routes as till_routes
from folkmoot.features.year import bank_command, close_command, correction_command
from folkmoot.features.year import routes as year_routes
from folkmoot.views.queries.councils import list_members
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.support.accounts.desks import Desk
from tests.support.councils.small_councils import Person, World

Answerer = Callable[[str], str]
"""Returns what a person types, given all that the command has printed since her last answer."""
_MODULES = (bank_command, close_command, correction_command, entries_command, money_command, till_command)
_UNREAD = {
    close_command: ("confirm_second_proposal", "fetch_own_key", "command_argument", "suggest_agreement"),
    entries_command: ("_describe_entry",),
}
"""Functions that need other routes of a node, and have no bearing on the accounts."""
_ROUTES = [*account_routes.ROUTES, *money_routes.ROUTES, *till_routes.ROUTES, *year_routes.ROUTES]


class _Screen(io.StringIO):
    def isatty(self) -> bool:
        return True


class _Keyboard(_Screen):
    def __init__(self, screen: _Screen, answer: Answerer) -> None:
        super().__init__()
        self._screen = screen
        self._answer = answer
        self._seen = 0

    def readline(self, _size: int = -1) -> str:
        typed = self._answer(" ".join(self._screen.getvalue()[self._seen :].split())) + "\n"
        self._screen.write(typed)
        self._seen = self._screen.tell()
        return typed


def run_command(signer: Desk, command: click.Command, arguments: Sequence[str], answer: Answerer, screen: list) -> None:
    """Run a command at the time of the signer's council.

    screen: gets what it printed, even if it is refused.
    """
    output = _Screen()
    with ExitStack() as stack:
        for module in _MODULES:
            stack.enter_context(patch.object(module, "unlock_signer", lambda *_, **__: signer))
            stack.enter_context(patch.object(module, "pick_operation", _pick_operation, create=True))
        for module, names in _UNREAD.items():
            stack.enter_context(patch.multiple(module, **dict.fromkeys(names, lambda *_: "")))
        stack.enter_context(patch.object(consent, "is_run_by_script", lambda _: False))  # A script may run the tests.
        stack.enter_context(patch("time.time_ns", lambda: signer.world.clock * 1_000_000))
        stack.enter_context(patch("sys.stdin", _Keyboard(output, answer)))
        stack.enter_context(redirect_stdout(output))
        stack.enter_context(redirect_stderr(output))
        stack.callback(lambda: screen.append(output.getvalue()))
        command.main(arguments, standalone_mode=False, obj=CommandContext())


def _pick_operation(_client: object, id: str, *_: object) -> SimpleNamespace:
    return SimpleNamespace(id=id, kind="book.entry")


class Terminal(Desk):
    """The signer and the client of a member's commands. signed: by kind, the ids of what she has signed here."""

    asks = True

    def __init__(self, world: World, who: Person) -> None:
        super().__init__(world, who)
        self.council = SimpleNamespace(council=format_operation_id(world.council.id))
        self.path = f"/v1/councils/{self.council.council}"
        self.roll = list_members(self.service, world.council)
        (self.me,) = [member for member in self.roll if member.name == who.name]
        self.membership = parse_operation_id(self.me.membership)
        self.caller = CommandContext()
        self.signed = defaultdict[str, list[str]](list)

    def get(self, path: str, _type: type, **query: Any) -> Any:
        return self.roll if path.endswith("/roll") else self._call_route("GET", path, query)

    def post(self, path: str, body: Any, _type: type) -> Any:
        # No entry has a receipt that could be copied.
        return None if "/receipts/" in path else self._call_route("POST", path, {"data": body})

    def _call_route(self, method: str, path: str, arguments: dict[str, Any]) -> Any:
        (route,) = select_routes(_ROUTES, method, path)
        (pattern,) = route.paths
        parts = zip(pattern.split("/"), path.split("/"), strict=True)
        named = {wanted[1:].partition(":")[0]: part for wanted, part in parts if wanted.startswith("{")}
        local = SimpleNamespace(
            service=self.service, clock=self.service.clock, get_council=lambda _: self.world.council
        )
        types = get_type_hints(route.fn)
        given = {name: value for name, value in arguments.items() if value is not None}
        return route.fn(local, **named, **{name: msgspec.convert(given[name], types[name]) for name in given})

    def sign(self, kind: str, needs: Sequence[str] = (), **fields: Any) -> str:
        body, attached, named = build_body(kind, fields)
        needed = tuple(map(parse_operation_id, dict.fromkeys([*needs, *named])))
        texts = tuple(content.data for content in attached.contents)
        id = format_operation_id(self.world.say(self.who, kind, body.data(), needed, texts=texts))
        self.signed[kind].append(id)
        return id

    def show_summary(self, *_summaries: object) -> None:
        pass
