"""The items on the treasurers' to-do list.

They are asked to request the households' contributions when these are due, and to undo duplicates: accounting entries
that two treasurers both recorded while their computers were not connected. They are also asked whether cash that one
of them recorded then had moved before the other one counted it.
"""

from collections.abc import Iterator
from datetime import timedelta
from typing import Final

from folkmoot.features.accounts.currency_queries import find_usual_currency
from folkmoot.features.year.cash_counts_queries import describe_open_entry, list_open_questions
from folkmoot.features.year.duplicates_queries import list_duplicates
from folkmoot.features.year.messages import DUPLICATES_WARNING
from folkmoot.features.year.pledges_queries import list_contributors, list_pledges, list_waiting_households
from folkmoot.features.year.queries import find_request_to_repeat, get_last_contributions
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.formats.parsing.dates import day_start
from folkmoot.views.pending import hooks
from folkmoot.views.pending.feature import (
    ActionRequest,
    CouncilSnapshot,
    Feature,
    ItemKind,
    MemberSet,
    PendingItem,
    Responsibility,
)
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.time_units import DAY_MS

_ASK_DURATION_MS: Final = 30 * DAY_MS
"""The time during which treasurers are asked to request the contributions that members pledged in a ballot, in ms.

It begins when the ballot ends. Later, only the page offers it.
"""


def _list_pending_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    treasurers = snapshot.members & snapshot.council.book.keepers()
    if not treasurers:
        return
    for entry in list_duplicates(snapshot.council, snapshot.service):
        request = ActionRequest("twice", treasurers, entry.time, entry.author, together=True)
        yield PendingItem(format_operation_id(entry.id), (request,), can={"book.entry": treasurers})
    for entry in list_open_questions(snapshot.council):
        words = describe_open_entry(snapshot.service, snapshot.council, entry, snapshot.names.language)
        request = ActionRequest("counted", treasurers, entry.time, words=words)
        yield PendingItem(format_operation_id(entry.id), (request,), can={"book.sign": treasurers})
    yield from _list_contribution_items(snapshot, treasurers)


def _list_contribution_items(snapshot: CouncilSnapshot, treasurers: MemberSet) -> Iterator[PendingItem]:
    """Yield a pending item for each round of contributions that the treasurers have to request from households.

    These are the amounts that members pledged in a ballot, and last month's contributions, which are due again.
    """
    unit = find_usual_currency(snapshot.council)
    can = {"book.entry": treasurers}
    for pledge in list_pledges(snapshot.service, snapshot.council, snapshot.names, unit):
        ballot = snapshot.council.ballot_box.ballots[parse_operation_id(pledge.ballot)]
        deadline = find_standing(snapshot.service, snapshot.council, ballot).end
        # Without any money in the accounts, the round may have been about hours. The page still offers it.
        requests = (
            (ActionRequest("promised", treasurers, deadline),)
            if unit and not snapshot.has_passed(deadline + _ASK_DURATION_MS)
            else ()
        )
        yield PendingItem(pledge.ballot, requests, pledge.title, can=can, is_optional=not requests)
    last = find_request_to_repeat(snapshot.council, snapshot.day)
    if last is not None and list_waiting_households(snapshot.council, snapshot.names, snapshot.day):
        first = snapshot.day.replace(day=1)
        # If a whole month was skipped, assume that the treasurers have stopped asking for contributions.
        is_recent = last.body.day >= (first - timedelta(days=1)).replace(day=1).isoformat()
        requests = (ActionRequest("due", treasurers, day_start(first.isoformat(), snapshot.zone)),) if is_recent else ()
        yield PendingItem(format_operation_id(last.id), requests, can=can, is_optional=not requests)


def _list_responsibilities(snapshot: CouncilSnapshot) -> Iterator[Responsibility]:
    unit = get_last_contributions(snapshot.council).unit or ""
    for member, amount in list_contributors(snapshot.council, snapshot.names):
        yield Responsibility(
            member,
            gettext_noop("You contribute this every month: %(words)s"),
            "year",
            snapshot.names.language.money(amount, unit),
        )


FEATURE: Final = hooks.pending_items.provide(
    Feature(
        list_items=_list_pending_items,
        list_responsibilities=_list_responsibilities,
        item_kinds={
            "twice": ItemKind(6, DUPLICATES_WARNING, ("look",), "year", "moot year undo --twice"),
            "counted": ItemKind(
                6,
                gettext_noop("This entry was not known when the cash was counted: %(words)s. Say which came first."),
                ("look",),
                "year#counted",
                "moot till yes {id}",
            ),
            "promised": ItemKind(
                6,
                gettext_noop("We know what each of us will give. Ask for it once or every month."),
                ("look",),
                "year#promised",
                "moot year ask {id}",
            ),
            "due": ItemKind(
                6,
                gettext_noop("A new month has begun. One press asks each household for its contribution."),
                ("look",),
                "year#due",
                "moot year due",
            ),
        },
        undo_operations={"book.entry": "book.entry"},
    )
)
