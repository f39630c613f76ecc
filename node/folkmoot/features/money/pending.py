"""Pending items (inbox entries) that ask members to confirm shares of bills and payments, and the list of debts."""

from collections.abc import Iterator
from functools import partial
from typing import Final

from folkmoot.features.accounts.corrected_entries_queries import is_first_reversal
from folkmoot.features.accounts.entries_pending import ENTRY_DISPUTED, list_unconfirmed_entries
from folkmoot.features.money.debts_queries import group_debts_by_currency, list_debts, list_debts_by_member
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
)
from folkmoot_protocol.council.accounting.accounts import is_between_members
from folkmoot_protocol.council.operations.accounts import Entry
from folkmoot_protocol.council.units import is_money
from folkmoot_protocol.ids import Membership

_SHARE_OF_FORMER_MEMBER: Final = gettext_noop(
    "%(name)s recorded a share of a cost for someone who has left. Is this correct?"
)
_SHARE_ANNOUNCED: Final = gettext_noop("%(name)s recorded your share of a cost. You can object %(words)s.")
_PAYMENT_ANNOUNCED: Final = gettext_noop("%(name)s recorded that you were given money. You can object %(words)s.")
_PAYMENT_RECORDED: Final = gettext_noop("%(name)s recorded that you were given money. Is this correct?")
_PAYMENT_TO_FORMER_MEMBER: Final = gettext_noop(
    "%(name)s recorded that someone who has left was given money. Is this correct?"
)


def _list_pending_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    returned = None
    treasurers = snapshot.members & snapshot.council.book.keepers()
    for unconfirmed in list_unconfirmed_entries(snapshot):
        entry = unconfirmed.entry
        if not is_money(entry.body.unit) or not is_between_members(entry.body):
            continue
        is_payment = snapshot.council.book.bill_of(entry) is None
        request = ActionRequest(
            "money",
            unconfirmed.asked,
            entry.time,
            entry.author,
            together=True,
            says=_PAYMENT_RECORDED if is_payment else None,
        )
        request = unconfirmed.announce(snapshot, request, _PAYMENT_ANNOUNCED if is_payment else _SHARE_ANNOUNCED)
        if is_first_reversal(snapshot.council, entry):
            request = request._replace(says=ENTRY_DISPUTED, words=_describe_payment(snapshot, entry.body))
        requests = [request]
        confirmers = NO_MEMBERS
        if unconfirmed.has_departed:
            if returned is None:
                returned = frozenset().union(
                    *(debts.returned for debts in group_debts_by_currency(snapshot.council).values())
                )
            author = NO_MEMBERS if entry.id in returned else snapshot.members & {entry.author}
            # Someone who has left cannot answer any more. The author can undo the entry, or the treasurer can confirm
            # it for them.
            confirmers = unconfirmed.list_confirmers(snapshot, treasurers) - {entry.author} if author else NO_MEMBERS
            requests = [
                request._replace(kind="gone", members=author, says=None),
                request._replace(
                    members=confirmers, says=_PAYMENT_TO_FORMER_MEMBER if is_payment else _SHARE_OF_FORMER_MEMBER
                ),
            ]
        yield unconfirmed.build_item(
            snapshot, [*requests, *unconfirmed.build_denial_requests(snapshot, "gone")], confirmers
        )


def _describe_payment(snapshot: CouncilSnapshot, body: Entry) -> str:
    """Describe a disputed payment to the member who recorded it, such as `You gave Ben €10.00.`"""
    (_, _, _), (_, payee, amount) = sorted(body.lines, key=lambda line: line[2])
    language = snapshot.names.language
    name = snapshot.names.person(Membership(payee)).name
    return language.gettext("You gave %(other)s %(amount)s.", other=name, amount=language.money(amount, body.unit))


def _list_debts(snapshot: CouncilSnapshot) -> Iterator[Debt]:
    debts = (
        list_debts(snapshot.council)
        if snapshot.me is None
        else list_debts_by_member(snapshot.council).get(snapshot.me, ())
    )
    for debtor, creditor, unit, amount in debts:
        yield Debt(debtor, creditor, unit, amount, partial(snapshot.names.language.money, amount, unit), "money")


FEATURE: Final = hooks.pending_items.provide(
    Feature(
        list_items=_list_pending_items,
        list_debts=_list_debts,
        item_kinds={
            "money": ItemKind(
                6,
                gettext_noop("%(name)s recorded your share of a cost. Is this correct?"),
                ("tell",),
                "money",
                "moot money list",
            ),
            "gone": ItemKind(
                6,
                gettext_noop("Someone left before confirming what you recorded. Undo it, or split the cost again."),
                ("look",),
                "money",
                "moot money list",
            ),
        },
        undo_operations={"book.bill": "book.sign", "book.entry": "book.sign", "book.sign": "book.entry"},
    )
)
