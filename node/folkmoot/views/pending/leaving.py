"""List a member's unfinished business, such as debts and tasks, to show before they leave the council, and to print."""

from datetime import tzinfo
from typing import NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.pending.feature import Debt, QuickAnswer
from folkmoot.views.pending.registry import list_debts, list_pending_items, list_responsibilities
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership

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
    service: CouncilSource, council: Council, names: PeopleNames, me: Membership, zone: tzinfo | None = None
) -> list[UnsettledItem]:
    """List what the member `me` should settle before leaving the council, each item described in a sentence.

    Their responsibilities, such as tasks, come first, sorted by date. Then follows what they owe and are owed.
    """
    language = names.language
    now = service.clock()
    items = []
    for duty in sorted(list_responsibilities(service, council, zone), key=lambda duty: (duty.day or "", duty.words)):
        if duty.who == me:
            text = language.gettext(duty.says, words=duty.words)
            date_suffix = "" if duty.day is None or duty.dated else f" ({language.format_weekday_date(duty.day, now)})"
            items.append(UnsettledItem(f"{text}{date_suffix}", duty.page, duty.answers))
    return [*items, *(_build_debt_item(names, debt, me) for debt in list_debts(service, council, me))]


def _build_debt_item(names: PeopleNames, debt: Debt, me: bytes) -> UnsettledItem:
    other = debt.whom if debt.who == me else debt.who
    name = names.person(Membership(other)).name if other else ""
    text = names.language.gettext(_DEBT_TEXTS[debt.who == me, not other], name=name, amount=debt.words())
    return UnsettledItem(text, debt.page)


def list_forfeited_votes(service: CouncilSource, council: Council, me: Membership) -> list[str]:
    """List the titles of the open ballots and proposals in which the member `me` would lose their say by leaving.

    These are the ballots in which they can vote, and the texts towards which their consent counts.
    """
    affected = (
        item
        for item in list_pending_items(service, council)
        if me in item.participants or me in item.can.get("ballot.cast", ())
    )
    return list(dict.fromkeys(item.title for item in affected if item.title is not None))
