"""Inbox items that ask members to confirm payments into or out of the council's shared money (common fund).

The module also lists the council's debts to its members, such as for purchases that were not reimbursed yet.
"""

from collections.abc import Iterator
from functools import partial
from typing import Final

from node.accounting.common_fund import find_movement
from node.features.till.queries import list_unpaid_claims
from node.i18n.languages import gettext_noop
from node.pending.account_entries import list_unconfirmed_entries
from node.pending.feature import (
    NO_MEMBERS,
    ActionRequest,
    CouncilSnapshot,
    Debt,
    Feature,
    ItemKind,
    PendingItem,
    Responsibility,
)
from protocol.council.accounting.permissions import TREASURER, is_treasurer_office
from protocol.council.accounting.units import is_money
from protocol.ids import parse_operation_id

_ANNOUNCED: Final = gettext_noop(
    "%(name)s recorded something in the common fund that concerns you. You can object %(words)s."
)


def _list_pending_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    keepers = snapshot.members & snapshot.council.book.keepers()
    for one in list_unconfirmed_entries(snapshot):
        entry = one.entry
        if find_movement(entry.body) is None:
            continue
        able = one.list_confirmers(snapshot, keepers) if one.needs_common_yes or one.has_departed else NO_MEMBERS
        time, author = entry.time, entry.author
        if (
            one.has_departed and not one.asked
        ):  # someone who has left cannot answer: the author can undo the entry, or a treasurer can confirm it
            ask = ActionRequest("untold", snapshot.members & {author}, time, author, together=True)
            asks = [
                ask,
                ask._replace(kind="till", members=able - {author}),
                *one.build_denial_requests(snapshot, "untold"),
            ]
            yield one.build_item(snapshot, asks, able)
            continue
        alone = snapshot.members if one.needs_common_yes and not able and not one.denied_by else NO_MEMBERS
        # The person whose own money it is confirms first, or is only informed.
        informed = one.asked - able if one.silent else NO_MEMBERS
        sorts = {"till": (one.asked | able) - informed, "keeper": alone - one.asked}
        asks = [ActionRequest(sort, whom, time, author, together=True) for sort, whom in sorts.items()]
        asks.append(one.announce(snapshot, asks[0]._replace(members=informed), _ANNOUNCED))
        found = one.build_item(snapshot, [*asks, *one.build_denial_requests(snapshot, "untold")], able)
        yield found._replace(can={**found.can, "motion.move": alone})


def _list_debts(snapshot: CouncilSnapshot) -> Iterator[Debt]:
    """Yield the council's debts to its members, such as for purchases for everyone that were not reimbursed yet."""
    for one in list_unpaid_claims(snapshot.service, snapshot.council, snapshot.names):
        if one.who is not None and one.who.membership is not None:
            who = parse_operation_id(one.who.membership)
            yield Debt(b"", who, one.unit, one.amount, partial(snapshot.names.language.money, one.amount, one.unit))


def _list_responsibilities(snapshot: CouncilSnapshot) -> Iterator[Responsibility]:
    """Yield a reminder that the council's founder is its treasurer, if it has money entries and has chosen no other.

    `node/pending/motions.py` covers treasurers who were chosen.
    """
    book, head = snapshot.council.book, snapshot.council.head
    chosen = any(is_treasurer_office(office) and holders for office, holders in head.offices.items())
    if not chosen and (
        any(map(is_money, book.units()))
        or any(is_money(one.entry.body.unit) for one in list_unconfirmed_entries(snapshot))
    ):
        for member in book.keepers():
            yield Responsibility(member, gettext_noop("You are our only treasurer."), f"tasks?task={TREASURER}")


FEATURE: Final = Feature(
    list_items=_list_pending_items,
    list_responsibilities=_list_responsibilities,
    list_debts=_list_debts,
    item_kinds={
        "till": ItemKind(6, gettext_noop("%(name)s recorded something in the common fund. Is this correct?"), ("tell",), "till", "moot till list"),
        "untold": ItemKind(6, gettext_noop("Someone left before confirming what you recorded. Undo it, or ask a treasurer to confirm it."), ("look",), "till", "moot till list"),
        "keeper": ItemKind(6, gettext_noop("%(name)s bought something for us, and there is no other treasurer to confirm it. Who could take this on?"), ("look",), "till", "moot till list"),
    },
    undo_operations={"book.entry": "book.sign", "book.sign": "book.entry"},
)  # fmt: skip
