"""Proposals, votes and decisions that are not about individual members.

Only these are shown to people outside the council, on its public pages and in a chat. Votes about someone's office or
admission, about what members can give, and reports on their accounts stay among the members.
"""

from collections.abc import Iterator
from typing import Final

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.parsing.opened_ballots import elects_people, get_ballot_question
from folkmoot.formats.parsing.pledges import read_pledge_question
from folkmoot.views.messages.ballots.vote_counts import ANSWER_LABELS
from folkmoot.views.messages.federation.referrals import find_referral
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries import hooks
from folkmoot.views.queries.discussion.proposals import list_open_proposals
from folkmoot.views.queries.motions.decisions import list_decisions
from folkmoot.views.schemas.news import DecidedAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.proposals import Proposal
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import parse_operation_id

_IMPERSONAL_EFFECTS: Final = frozenset({"adopt", "charter"})
"""Kinds of changes that never name a member."""
_STANDARD_ANSWERS: Final = frozenset(word.casefold() for pair in ANSWER_LABELS.items() for word in pair)


def is_impersonal_ballot(council: Council, names: PeopleNames, ballot: Ballot) -> bool:
    """Return whether a ballot is impersonal, meaning that it is not about individual members.

    A ballot is about individuals if it gives someone an office, a post or a seat, draws lots among members, asks for
    pledges, or has a member's name among its options. If one of their names is erased, any option could be it, except
    for the standard answers.
    """
    body = ballot.body
    question = get_ballot_question(body, ballot.charter)
    referral = find_referral(council, body.endorses) if ballot.endorsing else None
    effect = body.effect if referral is None else referral.effect
    is_personal_change = effect is not None and effect["kind"] not in _IMPERSONAL_EFFECTS
    if ballot.drawn or is_personal_change or elects_people(body) or read_pledge_question(question) is not None:
        return False
    options = {option.casefold() for option in question.options}
    if options <= _STANDARD_ANSWERS:
        return True
    members = ballot.whole.keys() | ballot.roll.keys()  # Those who leave during the vote drop off its roll.
    if any(map(names.is_name_missing, members)):
        return False
    return options.isdisjoint(name.casefold() for member in members for name in _list_names(names, member))


def _list_names(names: PeopleNames, membership: bytes) -> tuple[str, ...]:
    """Return two names of a member: the one that this node displays, and the one that the member chose.

    If the chosen name is unknown, the displayed one is returned twice.
    """
    person = names.person(membership)
    return (person.name, person.own_name or person.name)


def is_impersonal_proposal(council: Council, proposal: Proposal) -> bool:
    """Return whether a proposal is not about individual members, so that people outside the council may see it.

    That is true of all proposals unless a feature says otherwise, as for reports that close the accounts.
    """
    return not hooks.find_personal_data.ask(council, proposal)


def list_impersonal_ballots(council: Council, names: PeopleNames) -> list[Ballot]:
    """List the running ballots that are not about individual members, the earliest deadline first."""
    ballots = [ballot for ballot in council.ballot_box.running.values() if is_impersonal_ballot(council, names, ballot)]
    return sorted(ballots, key=lambda ballot: (ballot.current.deadline, ballot.id))


def list_impersonal_proposals(council: Council) -> list[Proposal]:
    """List the open proposals that are not about individual members, the latest first."""
    return [proposal for proposal in list_open_proposals(council) if is_impersonal_proposal(council, proposal)]


def list_impersonal_decisions(
    service: CouncilSource, council: Council, since: int = 0, most: int | None = None
) -> Iterator[DecidedAnswer]:
    """Yield the council's own decisions that are not about individual members, the latest first.

    since: only decisions after this time (ms).
    most: how many decisions to examine before filtering; None for all.
    """
    names = PeopleNames(service, council)
    for decision in list_decisions(service, council, since, most):
        id = parse_operation_id(decision.id)
        if decision.title is None or decision.sort == "motion":
            continue
        if decision.sort == "ballot" and not is_impersonal_ballot(council, names, council.ballot_box.ballots[id]):
            continue
        if decision.sort == "proposal" and not is_impersonal_proposal(council, council.discussion.proposals[id]):
            continue
        yield decision


def is_impersonal_item(council: Council, names: PeopleNames, id: bytes) -> bool:
    """Return whether the ballot or proposal with this id may be shown to people outside the council.

    False for those about individual members, such as elections, pledges and financial reports, and for other ids.

    id: the id of a ballot, a proposal, or a version of a proposal's text.
    """
    ballot = council.ballot_box.ballots.get(id)
    proposal = council.discussion.proposals.get(council.discussion.proposal_of.get(id, id))
    if ballot is not None:
        return is_impersonal_ballot(council, names, ballot)
    return proposal is not None and is_impersonal_proposal(council, proposal)
