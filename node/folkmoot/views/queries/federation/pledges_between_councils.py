"""Add up what a council's members pledged, so that the council can pledge that total in its parent council."""

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.parsing.opened_ballots import get_ballot_question
from folkmoot.formats.parsing.pledges import PledgeQuestion, read_pledge_question
from folkmoot.views.messages.ballots.pledges import list_current_pledges
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_results import build_result_line
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot


def find_pledge_question(ballot: Ballot) -> PledgeQuestion | None:
    """Return what a ballot asks members to contribute to. None if it does not ask for pledges."""
    return read_pledge_question(get_ballot_question(ballot.body, ballot.charter))


def find_matching_ballot(service: CouncilSource, source: Council, ballot: Ballot, target: Council) -> Ballot | None:
    """Find the ballot in the council `target` that matches `ballot`, which belongs to the council `source`.

    This is the latest ballot that asks for pledges for the same needs under the same title. None if there is none.
    """
    wanted = find_pledge_question(ballot)
    title = find_ballot_title(service, source, ballot)
    if wanted is None or title is None:
        return None
    needs = [need.name for need in wanted.needs]
    matches: list[Ballot] = []
    for other in target.ballot_box.ballots.values():
        question = find_pledge_question(other)
        if question is None or [need.name for need in question.needs] != needs:
            continue
        other_title = find_ballot_title(service, target, other) or ""
        if other_title.casefold() == title.casefold():
            matches.append(other)
    return max(matches, key=lambda other: (other.body.deadline, other.id), default=None)


def sum_own_pledges(service: CouncilSource, council: Council, own: Ballot, wanted: PledgeQuestion) -> list[int] | None:
    """Add up the pledges of a council's members into the pledge that the council can make to its parent council.

    The flat list has three rising amounts for each thing that the parent needs: what is easy to give, what can be given
    if that is not enough, and the maximum. None until the council's own ballot is counted.

    own: the ballot in which the members pledged.
    wanted: what the parent council needs.
    """
    result = build_result_line(council, PeopleNames(service, council), own)
    if result is None or not result.given:
        return None
    return [
        min(amount, need.most) // need.worth * need.worth
        for need, pledge in zip(wanted.needs, list_current_pledges(result), strict=True)
        for amount in pledge.sums
    ]
