"""Inbox items that ask members to confirm payments into or out of the council's shared money (common fund).

The module also lists what members owe the fund, and what it owes them.
"""

from collections import defaultdict
from collections.abc import Iterator
from functools import partial
from typing import Final

from folkmoot.features.accounts.common_fund import find_movement
from folkmoot.features.accounts.entries_pending import list_unconfirmed_entries
from folkmoot.features.till.contributions_queries import list_fund_debts
from folkmoot.features.till.messages import FUND_DEBT
from folkmoot.features.till.queries import list_unpaid_claims
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.pending import hooks
from folkmoot.views.pending.feature import (
    NO_MEMBERS,
    ActionRequest,
    CouncilSnapshot,
    Debt,
    Feature,
    ItemKind,
    PendingItem,
    Responsibility,
)
from folkmoot_protocol.council.accounting.permissions import TREASURER, is_treasurer_office
from folkmoot_protocol.council.units import is_money
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_PAY_IN: Final = "till?pay=1#pay-in"
_ANNOUNCED: Final = gettext_noop(
    "%(name)s recorded something in the common fund that concerns you. You can object %(words)s."
)


def _list_pending_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    yield from _list_confirmations(snapshot)
    yield from _list_contribution_notices(snapshot)


def _list_contribution_notices(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    """Tell members what they owe the common fund, once for each request."""
    notices = defaultdict[bytes, list[ActionRequest]](list)
    for debt in list_fund_debts(snapshot.council, snapshot.names):
        if debt.who is not None:
            amount = snapshot.names.language.money(debt.amount, debt.unit)
            notice = ActionRequest("contribution", {debt.who}, debt.request.time, words=amount, fresh=True)
            notices[debt.request.id].append(notice)
    for entry, requests in notices.items():
        undoable = {"book.entry": snapshot.members & snapshot.council.book.keepers()}
        yield PendingItem(format_operation_id(entry), tuple(requests), undoable=undoable, is_optional=True)


def _list_confirmations(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    treasurers = snapshot.members & snapshot.council.book.keepers()
    for unconfirmed in list_unconfirmed_entries(snapshot):
        entry = unconfirmed.entry
        if find_movement(entry.body) is None:
            continue
        confirmers = (
            unconfirmed.list_confirmers(snapshot, treasurers)
            if unconfirmed.needs_common_yes or unconfirmed.has_departed
            else NO_MEMBERS
        )
        time = entry.time
        author = entry.author
        if unconfirmed.has_departed and not unconfirmed.asked:
            # Someone who has left cannot answer. The author can undo the entry, or a treasurer can confirm it.
            request = ActionRequest("untold", snapshot.members & {author}, time, author, together=True)
            requests = [
                request,
                request._replace(kind="till", members=confirmers - {author}),
                *unconfirmed.build_denial_requests(snapshot, "untold"),
            ]
            yield unconfirmed.build_item(snapshot, requests, confirmers)
            continue
        can_elect = (
            snapshot.voters
            if unconfirmed.needs_common_yes and not confirmers and not unconfirmed.denied_by
            else NO_MEMBERS
        )
        # If the entry counts without confirmation, the person whose money it concerns is only informed.
        informed = unconfirmed.asked - confirmers if unconfirmed.silent else NO_MEMBERS
        recipients = {"till": (unconfirmed.asked | confirmers) - informed, "keeper": can_elect - unconfirmed.asked}
        requests = [ActionRequest(kind, members, time, author, together=True) for kind, members in recipients.items()]
        requests.append(unconfirmed.announce(snapshot, requests[0]._replace(members=informed), _ANNOUNCED))
        item = unconfirmed.build_item(
            snapshot, [*requests, *unconfirmed.build_denial_requests(snapshot, "untold")], confirmers
        )
        yield item._replace(can={**item.can, "motion.move": can_elect})


def _list_debts(snapshot: CouncilSnapshot) -> Iterator[Debt]:
    """Yield members' unpaid contributions, and the council's debts to them, such as for purchases for everyone."""
    for who, unit, amount, _ in list_fund_debts(snapshot.council, snapshot.names):
        if who is not None:
            yield Debt(who, b"", unit, amount, partial(snapshot.names.language.money, amount, unit), _PAY_IN)
    for claim in list_unpaid_claims(snapshot.service, snapshot.council, snapshot.names):
        if claim.who is not None and claim.who.membership is not None:
            creditor = parse_operation_id(claim.who.membership)
            yield Debt(
                b"",
                creditor,
                claim.unit,
                claim.amount,
                partial(snapshot.names.language.money, claim.amount, claim.unit),
                "till",
            )


def _list_responsibilities(snapshot: CouncilSnapshot) -> Iterator[Responsibility]:
    """Yield a reminder that the council's founder is its treasurer, if it has money entries and has chosen no other.

    `node/folkmoot/views/pending/motions.py` covers treasurers who were chosen.
    """
    book = snapshot.council.book
    head = snapshot.council.head
    has_treasurer = any(is_treasurer_office(office) and holders for office, holders in head.offices.items())
    if not has_treasurer and (
        any(map(is_money, book.units()))
        or any(is_money(item.entry.body.unit) for item in list_unconfirmed_entries(snapshot))
    ):
        for member in book.keepers():
            yield Responsibility(member, gettext_noop("You are our only treasurer."), f"tasks?task={TREASURER}")


FEATURE: Final = hooks.pending_items.provide(
    Feature(
        list_items=_list_pending_items,
        list_responsibilities=_list_responsibilities,
        list_debts=_list_debts,
        item_kinds={
            "till": ItemKind(
                6,
                gettext_noop("%(name)s recorded something in the common fund. Is this correct?"),
                ("tell",),
                "till",
                "moot till list",
            ),
            "contribution": ItemKind(6, FUND_DEBT, ("look",), _PAY_IN, "moot till put AMOUNT"),
            "untold": ItemKind(
                6,
                gettext_noop(
                    "Someone left before confirming what you recorded. Undo it, or ask a treasurer to confirm it."
                ),
                ("look",),
                "till",
                "moot till list",
            ),
            "keeper": ItemKind(
                6,
                gettext_noop(
                    "%(name)s bought something for us, and there is no other treasurer to confirm it. Who could take this on?"
                ),
                ("look",),
                "till",
                "moot till list",
            ),
        },
        undo_operations={"book.entry": "book.sign", "book.sign": "book.entry"},
    )
)
