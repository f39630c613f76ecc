"""Prefill the forms that follow a pledge round, a ballot in which members say how much money or time they can give.

The forms propose the pledged amounts as a decision, or open another round. This module also links a parent council's
round to those that its member councils hold in order to answer it.
"""

from typing import NamedTuple

from msgspec.structs import replace

from folkmoot.views.messages.ballots.pledges import AmountsByName, suggest_proposal_texts
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.queries.ballots import ballots
from folkmoot.views.queries.ballots.ballot_results import list_pledge_totals as counted
from folkmoot.views.queries.ballots.ballot_results import list_votes_by_member
from folkmoot.views.queries.federation.pledges_between_councils import (
    find_matching_ballot,
    find_pledge_question,
    sum_own_pledges,
)
from folkmoot.views.schemas.ballots import ResultLine
from folkmoot.web.components.federation.parent_council import get_parent_ballot
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id, parse_operation_id


class FollowUpDraft(NamedTuple):
    """The initial values of the form that follows a pledge round, in which members said how much they can give.

    The form is either for a proposal or for another round.

    needs: the amounts to raise, as people type them, such as `Euros a month = 3500`.
    text: the text to propose.
    about: the description of the new round.
    parts: into how many portions the cost is divided, if some members take two or more (of a farm's vegetable boxes,
        for example); otherwise None.
    """

    title: str
    needs: list[str]
    parts: int | None
    text: str
    about: str


def apply_parent_result(visit: Visit, own_ballot: Ballot, result: ResultLine) -> ResultLine:
    """Return `result`, adjusted to the outcome of the parent council's pledge round that `own_ballot` answers.

    In a pledge round, each member offers three amounts (levels) of money or time. The level that applies to our members
    is the one at which all member councils together cover the need. If no level does, the returned result has no
    amounts. `result` is unchanged while the parent council's ballot is open, or if there is none.
    """
    for parent_id in visit.council.head.parents & visit.service.councils.keys():
        parent = visit.service.councils[parent_id]
        for ballot in parent.ballot_box.ballots.values():
            if (totals := counted(ballot)) and find_matching_ballot(
                visit.service, parent, ballot, visit.council
            ) is own_ballot:
                if any(total.enough is None for total in totals):
                    return replace(result, given=[])
                levels = [total.enough or 0 for total in totals]
                adjusted = [
                    replace(total, enough=level, need=total.sums[level], short=0)
                    for total, level in zip(result.given, levels, strict=True)
                ]
                return replace(result, given=adjusted)
    return result


def list_pledges(visit: Visit, ballot: Ballot) -> AmountsByName:
    """List the amounts that each current member has publicly pledged in a ballot, by name. Empty for secret votes."""
    question = find_pledge_question(ballot)
    votes = {} if question is None else list_votes_by_member(ballot)
    named_votes = [
        (visit.names.person(member).name, vote)
        for member, vote in votes.items()
        if member in visit.council.head.members
    ]
    return [] if question is None else [(name, question.to_amounts(vote)) for name, vote in sorted(named_votes)]


def build_follow_up(visit: Visit, ballot_id: str, chosen: int = 0) -> FollowUpDraft | None:
    """Draft the proposal or the new round that follows a pledge round, in which members said how much they can give.

    None if the ballot was not a pledge round.

    ballot_id: the ballot's id.
    chosen: which of the suggested proposal texts to use, by index.
    """
    ballot = ballots.get_ballot(visit.council, parse_operation_id(ballot_id))
    question = find_pledge_question(ballot)
    if question is None:
        return None
    line = ballots.build_ballot_line(visit.service, visit.council, visit.names, ballot)
    needs = [f"{need.name} = {need.whole}" if need.name else str(need.whole) for need in question.needs]
    result = None if line.brief is None else apply_parent_result(visit, ballot, line.brief)
    texts = (
        suggest_proposal_texts(result, list_pledges(visit, ballot), get_reader(visit).language)
        if result is not None and result.given
        else [""]
    )
    description = attachment_text(visit.service, visit.council, ballot.id, ballot.body.text) or ""
    return FollowUpDraft(
        line.title or "", needs, question.shares, texts[min(max(chosen, 0), len(texts) - 1)], description
    )


def build_own_share(visit: Visit, parent_ballot: str) -> FollowUpDraft | None:
    """Return a draft of a pledge round among our own members, to answer a pledge round of a parent council.

    In such a round, members say how much money or time they can give. The draft asks for the amounts that the parent
    needs, divided by the number of its voters. None if the ballot with the id `parent_ballot` does not ask for pledges.
    """
    parent, ballot = get_parent_ballot(visit, parent_ballot)
    question = find_pledge_question(ballot)
    if question is None:
        return None
    parts = [(need.name, need.each(len(ballot.roll))) for need in question.needs]
    needs = [f"{name} = {part}" if name else str(part) for name, part in parts]
    description = attachment_text(visit.service, parent, ballot.id, ballot.body.text) or ""
    return FollowUpDraft(ballots.find_ballot_title(visit.service, parent, ballot) or "", needs, None, "", description)


class ChildRound(NamedTuple):
    """A member council's own pledge round, held to answer a pledge round of this council, as its delegate sees it.

    path: the path of the member council's pages.
    own: the id of the ballot in which its members pledged.
    ours: the sums of their pledges. `own` and `ours` are None if there was no such ballot.
    has_classes: whether it has classes of members, which rule out pledge rounds.
    """

    path: str
    own: str | None
    ours: list[int] | None
    has_classes: bool


def find_child_round(visit: Visit, ballot: Ballot, child: bytes) -> ChildRound | None:
    """Return the pledge round in which the member council with the id `child` answers `ballot`.

    None if `ballot` does not ask for pledges, or if this node does not have the member council's log.
    """
    question = find_pledge_question(ballot)
    council = visit.service.councils.get(child)
    if question is None or council is None:
        return None
    own_ballot = find_matching_ballot(visit.service, visit.council, ballot, council)
    sums = None if own_ballot is None else sum_own_pledges(visit.service, council, own_ballot, question)
    return ChildRound(
        f"/c/{format_operation_id(council.id)}",
        None if own_ballot is None else format_operation_id(own_ballot.id),
        sums,
        council.charter.ballots.classes is not None,
    )


def find_parent_ballot_path(visit: Visit, own_ballot: Ballot) -> str | None:
    """Return the path of the parent council's open pledge round that our own round (`own_ballot`) answers.

    On that page, this council answers through its delegate. None if no such round is open.
    """
    for parent_id in visit.council.head.parents & visit.service.councils.keys():
        parent = visit.service.councils[parent_id]
        for ballot in parent.ballot_box.running.values():
            if find_matching_ballot(visit.service, parent, ballot, visit.council) is own_ballot:
                return f"{visit.path}/question/{format_operation_id(ballot.id)}"
    return None
