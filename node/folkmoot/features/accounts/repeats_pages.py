"""The warnings of `repeats.html`, about entries of the reader that may repeat others, or count although withdrawn."""

from typing import NamedTuple

from folkmoot.features.accounts.repeats_messages import describe_earlier_entry, describe_remedy, format_entry_amount
from folkmoot.features.accounts.repeats_queries import get_book_name, list_recent_repeats, read_entry_text
from folkmoot.features.accounts.repeats_schemas import BookName, RepeatAnswer
from folkmoot.features.accounts.withdrawn_entries_queries import list_withdrawn_entries
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.accounting.accounts import MEMBER_ACCOUNT
from folkmoot_protocol.council.accounting.repeated_entries import sum_moved
from folkmoot_protocol.ids import format_operation_id, parse_operation_id


class RepeatView(NamedTuple):
    """A warning with its sentences.

    members: the memberships in the entry, the recipient first. Empty for a bill.
    """

    it: RepeatAnswer
    amount: str
    earlier: str
    remedy: str
    members: list[str]


class WithdrawnView(NamedTuple):
    """An entry that counts although the reader withdrew it. `size` is in minutes, or in the smallest coin."""

    entry: str
    day: str
    text: str | None
    size: int
    amount: str
    members: list[str]


class Warnings(NamedTuple):
    """The reader's warnings on one of the three pages with entries."""

    book: BookName
    repeated: list[RepeatView]
    withdrawn: list[WithdrawnView]


def build_repeat_views(visit: Visit, book_name: BookName) -> Warnings:
    """Return the reader's warnings for one of the three pages with entries."""
    reader = get_reader(visit)
    repeated = [
        RepeatView(
            repeat,
            format_entry_amount(repeat.amount, repeat.unit, reader.language),
            describe_earlier_entry(repeat.earlier, reader),
            describe_remedy(repeat, reader.language),
            _list_members(visit, parse_operation_id(repeat.entry)),
        )
        for repeat in list_recent_repeats(visit.service, visit.council, visit.names, visit.me, book_name, reader.now)
    ]
    withdrawn = []
    for entry in list_withdrawn_entries(visit.council):
        if entry.author == visit.me and get_book_name(entry.body) == book_name:
            size = abs(sum_moved(entry.body))
            view = WithdrawnView(
                entry=format_operation_id(entry.id),
                day=entry.body.day,
                text=read_entry_text(visit.service, visit.council, entry),
                size=size,
                amount=format_entry_amount(size, entry.body.unit, reader.language),
                members=_list_members(visit, entry.id),
            )
            withdrawn.append(view)
    return Warnings(book_name, repeated, withdrawn)


def _list_members(visit: Visit, id: bytes) -> list[str]:
    entry = visit.council.book.entry(id)
    lines = [] if entry is None else sorted(entry.body.lines, key=lambda line: line[2])
    return [format_operation_id(name) for kind, name, _ in lines if kind == MEMBER_ACCOUNT]
