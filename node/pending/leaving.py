"""List a member's unfinished business, such as debts and tasks, to show before they leave the council, and to print."""

from datetime import tzinfo
from typing import NamedTuple

from node.api.messages.people import PeopleNames
from node.councils.council_service import CouncilService
from node.i18n.languages import gettext_noop
from node.pending.feature import Debt, QuickAnswer
from node.pending.registry import list_debts, list_pending_items, list_responsibilities
from protocol.council.accounting.units import MINUTES
from protocol.council.council import Council
from protocol.ids import Membership

_DEBT_TEXTS = {
    (True, False): gettext_noop("You owe %(name)s %(amount)s."),
    (False, False): gettext_noop("%(name)s owes you %(amount)s."),
    (True, True): gettext_noop("You owe all of us %(amount)s."),
    (False, True): gettext_noop("All of us owe you %(amount)s."),
}
"""(whether the reader owes it, whether the other side is the whole council) -> the sentence."""


class UnsettledItem(NamedTuple):
    """Something to settle before a member leaves, such as a debt or a task, described in the sentence `words`.

    page: the page where the member can settle it, relative to the council's pages; empty if there is none.
    answers: the replies that the member can give at once.
    """

    words: str
    page: str
    answers: tuple[QuickAnswer, ...] = ()


def list_unsettled_items(
    service: CouncilService, council: Council, names: PeopleNames, me: Membership, zone: tzinfo | None = None
) -> list[UnsettledItem]:
    """List a member's responsibilities, the earliest date first, and then what they owe and are owed."""
    language, now = names.language, service.clock()
    found = []
    for one in sorted(list_responsibilities(service, council, zone), key=lambda one: (one.day or "", one.words)):
        if one.who == me:
            words = language.gettext(one.says, words=one.words)
            when = "" if one.day is None or one.dated else f" ({language.format_weekday_date(one.day, now)})"
            found.append(UnsettledItem(f"{words}{when}", one.page, one.answers))
    return [*found, *(_build_debt_item(names, one, me) for one in list_debts(service, council, me))]


def _build_debt_item(names: PeopleNames, one: Debt, me: bytes) -> UnsettledItem:
    other = one.whom if one.who == me else one.who
    name = names.person(Membership(other)).name if other else ""
    words = names.language.gettext(_DEBT_TEXTS[one.who == me, not other], name=name, amount=one.words())
    return UnsettledItem(words, "hours" if one.unit == MINUTES else "money" if other else "till")


def list_forfeited_votes(service: CouncilService, council: Council, me: Membership) -> list[str]:
    """List the titles of the open ballots and proposals in which the member `me` would lose their say by leaving.

    These are the ballots in which they can vote, and the texts towards which their consent counts.
    """
    said = (
        one
        for one in list_pending_items(service, council)
        if me in one.participants or me in one.can.get("ballot.cast", ())
    )
    return list(dict.fromkeys(one.title for one in said if one.title is not None))
