"""Pending items of the time bank: entries to confirm, and entries that only one of two councils has recorded."""

from collections.abc import Iterator
from functools import partial
from hashlib import sha256
from heapq import nsmallest
from typing import Final

from folkmoot.features.accounts.amounts_messages import format_duration
from folkmoot.features.accounts.corrected_entries_queries import is_first_reversal
from folkmoot.features.accounts.entries_pending import ENTRY_DISPUTED, UnconfirmedEntry, list_unconfirmed_entries
from folkmoot.features.hours.intercouncil_queries import list_parent_hours
from folkmoot.features.hours.queries import compute_balances, is_undo
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.formats.parsing.dates import day_start
from folkmoot.views.pending import hooks
from folkmoot.views.pending.feature import (
    NO_MEMBERS,
    ActionRequest,
    CouncilSnapshot,
    Debt,
    Feature,
    ItemKind,
    MemberSet,
    PendingItem,
)
from folkmoot.views.queries.federation.mandates import list_delegate_seats
from folkmoot_protocol.council.units import MINUTES
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.time_units import DAY_MS

_HELP_ANNOUNCED: Final = gettext_noop("%(name)s recorded help that you received. You can object %(words)s.")
_WEEK: Final = 7 * DAY_MS
"""The time during which only a few members are asked to confirm hours worked for everyone, in ms.

After that, everyone is asked.
"""
_MAX_ASKED_FIRST: Final = 3


def _list_pending_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    for unconfirmed in list_unconfirmed_entries(snapshot):
        if unconfirmed.entry.body.unit != MINUTES:
            continue
        confirmers = (
            unconfirmed.list_confirmers(snapshot, snapshot.members)
            if unconfirmed.needs_common_yes and not unconfirmed.denied_by
            else NO_MEMBERS
        )
        kind, asked = (
            ("hours", unconfirmed.asked)
            if unconfirmed.asked or unconfirmed.has_departed
            else ("ours", _choose_asked_members(snapshot, unconfirmed, confirmers))
        )
        if unconfirmed.has_departed and not unconfirmed.asked:
            kind = "unsaid"
            asked = snapshot.members & {unconfirmed.entry.author}
        request = ActionRequest(kind, asked, unconfirmed.entry.time, unconfirmed.entry.author, together=True)
        if unconfirmed.asked:
            request = unconfirmed.announce(snapshot, request, _HELP_ANNOUNCED)
        if (
            unconfirmed.asked
            and is_undo(snapshot.council.book, unconfirmed.entry)
            and is_first_reversal(snapshot.council, unconfirmed.entry)
        ):
            request = request._replace(says=ENTRY_DISPUTED, words=_describe_help(snapshot, unconfirmed))
        yield unconfirmed.build_item(
            snapshot, [request, *unconfirmed.build_denial_requests(snapshot, "unsaid")], confirmers
        )
    for member in snapshot.members if snapshot.council.head.parents else ():
        yield from _list_missing_entries(snapshot, member)


def _describe_help(snapshot: CouncilSnapshot, unconfirmed: UnconfirmedEntry) -> str:
    """Describe help that the time bank records but its recipient disputes, such as `You helped Ben for 2 hours.`

    unconfirmed: the recipient's entry that would reverse the record once the helper agrees.
    """
    (_, _, _), (_, member, minutes) = sorted(unconfirmed.entry.body.lines, key=lambda line: line[2])
    language = snapshot.names.language
    name = snapshot.names.person(Membership(member)).name
    return language.gettext("You helped %(others)s for %(long)s.", others=name, long=format_duration(minutes, language))


def _choose_asked_members(snapshot: CouncilSnapshot, unconfirmed: UnconfirmedEntry, confirmers: MemberSet) -> MemberSet:
    """Return the members who are asked to confirm hours that someone worked for everyone.

    For a week, only a few of `confirmers` are asked. They are different for each author and day. After that, all of
    them are asked.
    """
    seed = unconfirmed.entry.author + unconfirmed.entry.body.day.encode()
    if not confirmers or snapshot.has_passed(unconfirmed.entry.time + _WEEK):
        return confirmers
    return frozenset(nsmallest(_MAX_ASKED_FIRST, confirmers, key=lambda member: sha256(member + seed).digest()))


def _list_missing_entries(snapshot: CouncilSnapshot, delegate: bytes) -> Iterator[PendingItem]:
    """Yield a to-do item for each parent council in which `delegate` has time bank entries to reconcile.

    Hours of work between two member councils are recorded both in our accounts and in the parent's. The item is for
    entries that are in only one of the two.
    """
    if not any(list_delegate_seats(snapshot.service, snapshot.council, delegate)):
        return
    for parent in list_parent_hours(snapshot.service, snapshot.council, Membership(delegate)):
        missing = [entry for sibling in parent.beside for entry in (*sibling.lacks, *sibling.ours)]
        if parent.mine and missing:
            last = max(missing, key=lambda entry: (entry.day, entry.entry))
            request = ActionRequest("carry", [delegate], day_start(last.day, snapshot.zone), words=parent.parent_name)
            yield PendingItem(last.entry, (request,), can={"book.entry": frozenset({delegate})})


def _list_debts(snapshot: CouncilSnapshot) -> Iterator[Debt]:
    """Yield how much time each member owes the whole council, or is owed by it."""
    for member, minutes in compute_balances(snapshot.council).items():
        if minutes and member in snapshot.members:
            debtor, creditor = (member, b"") if minutes < 0 else (b"", member)
            yield Debt(
                debtor,
                creditor,
                MINUTES,
                abs(minutes),
                partial(format_duration, abs(minutes), snapshot.names.language),
                "hours",
            )


FEATURE: Final = hooks.pending_items.provide(
    Feature(
        list_items=_list_pending_items,
        list_debts=_list_debts,
        item_kinds={
            "hours": ItemKind(
                6,
                gettext_noop("%(name)s recorded help that you received. Is this correct?"),
                ("tell",),
                "hours",
                "moot hours list",
            ),
            "ours": ItemKind(
                7,
                gettext_noop("Hours worked for all of us are waiting for someone to confirm them."),
                ("look",),
                "hours/all",
                "moot hours list",
            ),
            "unsaid": ItemKind(
                6,
                gettext_noop("Someone left before confirming the hours you recorded. Undo the entry."),
                ("look",),
                "hours/all",
                "moot hours list",
            ),
            "carry": ItemKind(
                6,
                gettext_noop(
                    "Some hours with other communes are missing from our records, or from those of %(words)s."
                ),
                ("look",),
                "hours/others",
                "moot hours others",
            ),
        },
        undo_operations={"book.entry": "book.sign", "book.sign": "book.entry"},
    )
)
