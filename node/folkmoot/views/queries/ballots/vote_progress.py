"""Say whether a vote or an instruction counts, and whether a ballot has its final result."""

from typing import Final

from msgspec.structs import replace

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.failure_reasons import describe_failure
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.ballots.ballots import NO_VOTER, build_ballot_answer
from folkmoot.views.queries.ballots.vote_fate import (
    BallotFacts,
    build_last_answer,
    build_proxy_answer,
    has_lost_mandate,
)
from folkmoot.views.queries.federation.answer_delivery import DeliveryState, find_delivery
from folkmoot.views.queries.federation.councils_above import has_current_log, list_paths
from folkmoot.views.queries.federation.outcomes_above import OutcomesAbove
from folkmoot.views.queries.federation.seat_votes import find_delegate_key, is_against_instruction
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.log import ProgressAnswer
from folkmoot_protocol.council.assembly.item_ballot import ProxyVote
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch_entry import InstructEntry, LeadEntry
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.tellers.ballot_close import CastVote, choose_casts

_COUNTED: Final = ProgressAnswer.done("This was counted.")
_CONFIRMED: Final = ProgressAnswer.done("Enough tellers have confirmed that they received this on time.")
_LATE: Final = ProgressAnswer.failed("late", "This was not counted: too few tellers confirmed it on time.")
_OMITTED: Final = replace(_LATE, words="The tellers confirmed this, but left it out.")
_REPLACED: Final = ProgressAnswer.failed("replaced", "Another vote by the same voter has replaced this one.")
_UNKNOWABLE: Final = ProgressAnswer.failed(
    "kind",
    "That vote has ended, so there is nothing to wait for. Only a node with the common council's current log can tell "
    "whether this answer was counted.",
)
_DELIVERIES: Final[dict[DeliveryState, ProgressAnswer]] = {
    "no seat": ProgressAnswer.failed("without-effect", "That ballot does not take instructions from this council."),
    "invalid": ProgressAnswer.failed("without-effect", "This instruction is not a valid answer in that ballot."),
    "overridden": ProgressAnswer.failed("overridden", "The council has since given another instruction."),
    "late": _LATE,
    "omitted": _OMITTED,
    "sent": ProgressAnswer.pending("This is decided, but the common council's tellers have not confirmed it yet."),
    "confirmed": _CONFIRMED,
    "counted": _COUNTED,
}
_LEAD_DELIVERIES: Final[dict[DeliveryState, ProgressAnswer]] = _DELIVERIES | {
    "late": replace(_LATE, words="This answer led, but was not counted: too few tellers confirmed it on time."),
    "sent": ProgressAnswer.pending("This answer leads, but the federation's tellers have not confirmed it yet."),
    "confirmed": ProgressAnswer.done(
        "This answer leads, and the federation's tellers have confirmed it. Further answers can still change that."
    ),
    "counted": ProgressAnswer.done("This answer led, and was counted."),
}


def build_ballot_progress(service: CouncilSource, council: Council, ballot: Ballot) -> ProgressAnswer:
    """Return whether a ballot has a final result, for or against. One that decides nothing has failed."""
    answer = _describe_ballot(service, council, ballot)
    if (failure := _find_ballot_failure(answer)) is not None:
        return failure
    if (result := answer.result) is None or not result.beyond_recall:
        return ProgressAnswer.pending(f"The result is not final yet ({answer.words}).")
    if result.outcome == "no quorum":
        return ProgressAnswer.failed("no-quorum", result.words)
    if reason := result.lapsed or result.vain:
        return ProgressAnswer.failed("lapsed", f"The result has no effect: {describe_failure(reason)}.")
    return ProgressAnswer.done(result.words)


def build_vote_progress(service: CouncilSource, council: Council, ballot: Ballot, id: bytes) -> ProgressAnswer:
    """Return whether a vote was counted or is confirmed and would count, and the fate of its signer's last answer."""
    facts = BallotFacts(service, council, ballot)
    vote = ballot.cast(id)
    signer = ballot.now(Membership(vote.voter))
    if isinstance(vote, ProxyVote):
        last = build_proxy_answer(facts, ballot.now(vote.owner), signer)
    else:
        is_seat = signer in facts.roll and facts.roll[signer].seat is not None
        votes = [one for one in ballot.own(signer) if not is_seat or one.device == vote.device]
        last = build_last_answer(facts, signer, votes or [vote])
    return replace(_follow_vote(facts, id), fate=None if last is None else last.fate)


def _follow_vote(facts: BallotFacts, id: bytes) -> ProgressAnswer:
    service = facts.service
    council = facts.council
    ballot = facts.ballot
    if (failure := _find_ballot_failure(_describe_ballot(service, council, ballot))) is not None:
        return failure
    counted = facts.counted
    cast = ballot.casts.get(id)
    if counted is not None and id in counted:
        return _COUNTED
    if cast is None:  # Only the count shows whether a proxy's vote is used.
        if counted is None:
            return ProgressAnswer.pending("The votes have not been counted yet.")
        return ProgressAnswer.failed("without-effect", "This vote was not counted.")
    compliance = None if counted is None else ballot.obedience().get(Membership(cast.voter))
    if compliance and compliance.point.is_tally and compliance.point.id in (counted or ()):
        return ProgressAnswer.failed("overridden", "The council's vote was shared among its members' answers instead.")
    if (
        compliance
        and compliance.point.id in (counted or ())
        and cast in compliance.last_votes
        and cast not in compliance.against
    ):
        if compliance.point.is_lead:
            return ProgressAnswer.done("The members' leading answer was counted, and this vote was the same.")
        return ProgressAnswer.done("The council's instruction was counted, and this vote followed it.")
    if (failure := _find_vote_failure(facts, cast)) is not None:
        return failure
    if compliance and compliance.point.is_lead:
        return ProgressAnswer.failed("overridden", "The members' leading answer was counted instead of this vote.")
    if counted is not None:
        return _OMITTED if facts.is_received(cast) else _LATE
    if has_lost_mandate(facts, cast):
        return ProgressAnswer.pending("This delegate was recalled or replaced. The ballot has not heard of that yet.")
    if (seen := len(ballot.seen.get(id, ()))) < ballot.profile.q:
        return ProgressAnswer.pending(f"{seen} of the {ballot.profile.q} tellers needed have confirmed this vote.")
    return _CONFIRMED


def _find_vote_failure(facts: BallotFacts, cast: CastVote) -> ProgressAnswer | None:
    """Return why a vote does not count even if it was on time, or None."""
    service = facts.service
    council = facts.council
    ballot = facts.ballot
    voter = ballot.now(Membership(cast.voter))
    absence = facts.find_absence(voter)
    if absence == "roll":
        return ProgressAnswer.failed("cancelled", "This member is not on the ballot's list of voters.")
    if facts.is_void(cast) or absence == "left":
        return ProgressAnswer.failed("cancelled", "The key that signed this vote was removed, or the voter has left.")
    rivals = [one for one in ballot.own(voter) if not facts.is_void(one)]
    if voter in facts.roll and facts.roll[voter].seat is not None:
        if cast.device != find_delegate_key(council, ballot, voter):
            return ProgressAnswer.failed(
                "cancelled",
                "The delegate who cast this vote was recalled or replaced, or the ballot has not recorded the mandate.",
            )
        if is_against_instruction(service, council, ballot, voter, cast.choice):
            return ProgressAnswer.failed("overridden", "The council's instruction overrides its delegate's vote.")
        rivals = [one for one in rivals if one.device == cast.device]
    return None if cast in choose_casts(rivals) else _REPLACED


def build_instruction_progress(
    service: CouncilSource, council: Council, epoch: int, entry: InstructEntry | LeadEntry
) -> ProgressAnswer:
    """Return whether an instruction or a lead of `council` counts in its common council's ballot.

    epoch, entry: the number of the epoch that recorded it, and the entry in its record.
    """
    delivery = find_delivery(service, council, epoch, entry)
    is_unseen = (delivery is None or delivery.state == "sent") and not has_current_log(service, entry["parent"])
    if is_unseen and OutcomesAbove(service, council).find_final(entry["ballot"]) is not None:
        return _UNKNOWABLE
    if delivery is None:
        return _follow_unreceived_answer(service, entry)
    if delivery.state != "void":
        return (_LEAD_DELIVERIES if entry["kind"] == "lead" else _DELIVERIES)[delivery.state]
    parent = service.councils[entry["parent"]]
    failure = _find_ballot_failure(_describe_ballot(service, parent, delivery.ballot))
    assert failure is not None
    return failure


def _follow_unreceived_answer(service: CouncilSource, entry: InstructEntry | LeadEntry) -> ProgressAnswer:
    """Return the progress of an answer for which the parent has no ballot here. It fails when the vote above ends."""
    parent = service.councils.get(entry["parent"])
    for path in () if parent is None else list_paths(service, parent):
        ballot = path[-1].ballot_box.ballots.get(entry["ballot"])
        if ballot is None:
            continue
        if ballot.certified or find_standing(service, path[-1], ballot).phase == "failed":
            return ProgressAnswer.failed("without-effect", "That vote has ended, and no ballot counted this answer.")
    state = "This answer leads" if entry["kind"] == "lead" else "This is decided"
    return ProgressAnswer.pending(f"{state}, but this node does not have the common council's ballot.")


def _describe_ballot(service: CouncilSource, council: Council, ballot: Ballot) -> BallotAnswer:
    """Return a ballot without its list of voters, which is the expensive part."""
    return build_ballot_answer(service, council, ballot, voter=NO_VOTER)


def _find_ballot_failure(ballot: BallotAnswer) -> ProgressAnswer | None:
    """Return why no vote counts in a ballot, or None if votes do."""
    if ballot.phase == "failed":
        return ProgressAnswer.failed("lapsed", f"The ballot decides nothing ({ballot.words}).")
    return None
