"""Run `moot year bank`, and type entries, for a council in memory."""

import contextlib
import io
import sys
import tempfile
from contextlib import suppress
from pathlib import Path
from typing import Any
from unittest import mock

from folkmoot.cli.terminal.context import CommandContext
from folkmoot.errors import Refused
from folkmoot.features.accounts.schemas import BankAnswer
from folkmoot.features.year import bank_command
from folkmoot.features.year.bank_queries import compare_statement
from folkmoot.features.year.queries import build_reversal
from folkmoot.formats.file_formats.accounts.bank_file import read_bank_file
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.codec import decode
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.life.commune import MemoryService
from tests.support.accounts.bank_files import Line, write_statement
from tests.support.councils.small_councils import Person, World

_NUMBERS = sys.modules.get("folkmoot.features.year.bank_numbers_queries")
"""None in the earlier releases with which the generated years also run this module. Their comparison takes none."""
ADA = Person("Ada")
WATER = Line("2025-04-20", -3100, "Waterworks", "water")
POWER = Line("2025-05-19", -4400, "Power company", "power")
NOVAK = Line("2025-05-05", 5000, "Maria Novak", "fee", "home:flat 01")
OHM = Line("2025-05-05", 5000, "Otto Ohm", "fee", "home:flat 02")


class Desk:
    """The signer and the client of a command, for a council in memory."""

    path = ""
    roll = ()

    def __init__(self, world: World, who: Person = ADA) -> None:
        self.who = who
        self.world = world
        self.client = self
        self.service = MemoryService(world)
        self.answers: list[BankAnswer] = []
        self._statements: dict[tuple[bytes, str | None], Any] = {}
        self._numbers: list[Any] = []

    def compare(self, data: bytes, place: str, account: str | None = None, closing: int | None = None) -> BankAnswer:
        if (data, account) not in self._statements:
            options = {} if account is None else {"account": account}
            statement = read_bank_file(data, "EUR", **options)
            if statement.choices:
                statement = read_bank_file(data, "EUR", statement.choices[0].layout_text, **options)
            self._statements[data, account] = statement
        statement = self._statements[data, account]
        council = self.world.council
        names = PeopleNames(self.service, council)
        if _NUMBERS is None:
            return compare_statement(self.service, council, names, statement, place)
        answer = compare_statement(self.service, council, names, statement, place, self._numbers, closing)
        self._numbers = _NUMBERS.learn_file(council, statement, place, answer, self._numbers)
        return answer

    def send(self, _path: str, body: bytes, _type: type) -> BankAnswer:
        data, _, place, *options = decode(body, 1 << 22)
        self.answers.append(self.compare(data, place, *options[3:]))
        return self.answers[-1]

    def sign(self, kind: str, needs: Any = (), text: str | None = None, **fields: Any) -> str:
        body = {name: value for name, value in fields.items() if value is not None} | ({"text": 0} if text else {})
        body |= {name: [list(row) for row in body[name]] for name in ("lines", "marks") if name in body}
        needed = tuple(map(parse_operation_id, needs))
        return format_operation_id(self.world.say(self.who, kind, body, needed, texts=(text,) if text else ()))

    def undo(self, entry: str) -> str:
        linked = build_reversal(self.world.council, parse_operation_id(entry)).linked
        for id in (*linked, entry):
            reversal = build_reversal(self.world.council, parse_operation_id(id))
            lines = [(kind, bytes.fromhex(name), amount) for kind, name, amount in reversal.lines]
            signed = self.sign("book.entry", [id], day="2025-12-31", unit="EUR", lines=lines, on=parse_operation_id(id))
        return signed

    def write(self, data: bytes, *options: str) -> None:
        with (
            tempfile.TemporaryDirectory() as folder,
            mock.patch.object(bank_command, "unlock_signer", return_value=self),
            contextlib.redirect_stdout(io.StringIO()),
        ):
            (file := Path(folder) / "statement").write_bytes(data)
            bank_command.bank.main([str(file), *options, "--write"], standalone_mode=False, obj=CommandContext())


def new_desk() -> Desk:
    return Desk(World(named=True))


def list_open(desk, kind, lines, before=0, place="bank"):
    return [line for line in desk.compare(write_statement(kind, lines, before), place).lines if line.entry is None]


def bring(desk, kind, lines, before=0, *options, place="bank") -> None:
    """Import a file as a script for 0.4.0 does: it names each payer who has no category. It may be refused."""
    new = {line.who.casefold() for line in list_open(desk, kind, lines, before, place) if line.sort is None}
    answers = sorted({f"--is={line.who}={line.account}" for line in lines if line.who.casefold() in new})
    with suppress(Refused):
        desk.write(write_statement(kind, lines, before), "--place", place, *answers, *options)


def type_cash(desk, day, amount, account=("ours", b""), **fields) -> str:
    return desk.sign(
        "book.entry", day=day, unit="EUR", lines=[(*account, amount), ("place", b"till", -amount)], **fields
    )


def places(desk) -> dict[str, int]:
    balances = desk.world.council.book.balances("EUR")
    return {one.name.decode(): -cents for one, cents in balances.items() if one.sort == "place" and cents}
