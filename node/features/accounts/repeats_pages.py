"""The warnings of `repeats.html`, about entries of the reader that may repeat earlier ones."""

from typing import NamedTuple

from node.features.accounts.repeats_messages import describe_earlier_entry, describe_remedy, format_repeated_amount
from node.features.accounts.repeats_queries import list_recent_repeats
from node.features.accounts.repeats_schemas import BookName, RepeatAnswer
from node.web.rendering import get_reader
from node.web.visits import Visit
from protocol.council.accounting.accounts import MEMBER_ACCOUNT
from protocol.ids import format_operation_id, parse_operation_id


class RepeatView(NamedTuple):
    """A warning with its sentences.

    members: the memberships in the entry, the recipient first. Empty for a bill.
    """

    it: RepeatAnswer
    amount: str
    earlier: str
    remedy: str
    members: list[str]


def build_repeat_views(visit: Visit, book_name: BookName) -> list[RepeatView]:
    """Return the reader's warnings for one of the three pages with entries."""
    reader = get_reader(visit)
    return [
        RepeatView(
            repeat,
            format_repeated_amount(repeat, reader.language),
            describe_earlier_entry(repeat, reader),
            describe_remedy(repeat, reader.language),
            _list_members(visit, repeat),
        )
        for repeat in list_recent_repeats(visit.service, visit.council, visit.names, visit.me, book_name, reader.now)
    ]


def _list_members(visit: Visit, repeat: RepeatAnswer) -> list[str]:
    entry = visit.council.book.entry(parse_operation_id(repeat.entry))
    lines = [] if entry is None else sorted(entry.body.lines, key=lambda line: line[2])
    return [format_operation_id(name) for kind, name, _ in lines if kind == MEMBER_ACCOUNT]
