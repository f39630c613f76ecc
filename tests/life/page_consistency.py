"""Compare pages of a simulated commune that each compute their data separately: they must show the same numbers.

They must also never mistake one person for another.
"""

from collections import Counter
from collections.abc import Iterator

from folkmoot.features.hours.queries import build_hours
from folkmoot.features.money.queries import build_money
from folkmoot.features.till.contributions_queries import list_open_contributions
from folkmoot.features.till.queries import build_common_fund
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.pending.registry import list_debts, list_pending_items
from folkmoot.views.queries.ballots.ballots import list_running_ballots
from folkmoot.views.queries.discussion.proposal_status import ProposalStatuses
from folkmoot.views.queries.discussion.proposals import list_open_proposals
from folkmoot.views.queries.motions.motions import list_motions
from folkmoot_protocol.council.units import MINUTES
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.life.commune import Commune

__all__ = ["find_page_differences"]


def find_page_differences(c: Commune) -> Iterator[str]:
    """Yield a message for each difference between two pages of the simulated commune."""
    yield from _compare_counts(c)
    yield from _sums(c)
    names = PeopleNames(c.shelf, c.council)
    called = Counter(names.person(one).name for one in c.council.head.members)
    yield from (f"{number} who are here are called {name}" for name, number in called.items() if number > 1)


def _compare_counts(c: Commune) -> Iterator[str]:
    """Compare the numbers of assents and votes on the page 'Now' with those on each item's own page."""
    pending = {one.id: one for one in list_pending_items(c.shelf, c.council)}
    standings = ProposalStatuses(c.shelf, c.council, PeopleNames(c.shelf, c.council))
    pages = {
        format_operation_id(one.id): (len(page.agree), page.needed)
        for one, page in (
            (one, standings.build_standing(one, standings.find_asked(one))) for one in list_open_proposals(c.council)
        )
    }
    pages |= {one.motion: (one.yes, one.needed) for one in list_motions(c.shelf, c.council) if one.state == "open"}
    for id, (agree, needed) in pages.items():
        one = pending.get(id)
        if one is None or one.needed is None:
            continue
        # If several motions ask for the same thing, 'Now' shows the one that is closest to being decided.
        shown = one.agree or 0, one.needed
        if shown not in pages.values() or shown[1] - shown[0] > needed - agree:
            yield f"{agree} of {needed} agree on the page, and {shown[0]} of {shown[1]} under 'Now'"
    for line in list_running_ballots(c.shelf, c.council):
        one = pending.get(line.ballot)
        if one is not None and line.state == "open" and "ballot.cast" in one.can:
            asked = (
                c.council.ballot_box.ballots[parse_operation_id(line.ballot)].roll.keys()
                & c.council.head.members.keys()
            )
            waiting = {
                who for request in one.requests if request.kind in ("vote", "vote-again") for who in request.members
            }
            if line.voted != len(asked - waiting):
                yield f"{line.voted} have voted on the page, and {len(asked - waiting)} are not asked under 'Now'"


def _sums(c: Commune) -> Iterator[str]:
    """Compare someone's debts and claims on the page for leaving with the pages of money, hours and the common fund."""
    names, owed = PeopleNames(c.shelf, c.council), Counter[tuple[str, str, str]]()
    for debt in list_debts(c.shelf, c.council):
        owed[
            format_operation_id(debt.who) if debt.who else "",
            format_operation_id(debt.whom) if debt.whom else "",
            debt.unit,
        ] += debt.amount
    for name in c.here():
        me = c.member(name)
        assert me is not None
        own = format_operation_id(me)
        page = Counter[tuple[str, str, str]]()
        for line in build_money(c.shelf, c.council, names, me).owed:
            page[line.who.membership or "", line.whom.membership or "", line.unit] += line.amount
        balance = build_hours(c.shelf, c.council, names, me).balance
        page["" if balance > 0 else own, own if balance > 0 else "", MINUTES] += abs(balance)
        for move in build_common_fund(c.shelf, c.council, names, me).owed:
            if move.who is not None and move.who.membership == own:
                page["", own, move.unit] += move.amount
        for contribution in list_open_contributions(c.shelf, c.council, names, me):
            if contribution.own:
                page[own, "", contribution.unit] += contribution.due
        mine = Counter({key: amount for key, amount in owed.items() if own in key[:2]})
        if +page != +mine:
            yield f"{name} has {sorted((+page).values())} to settle on the pages, and {sorted((+mine).values())} where they leave"
