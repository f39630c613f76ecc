"""Foresee whether the council's rules or its tellers would reject a new ballot, by running their own checks."""

from collections.abc import Sequence
from typing import Final

from folkmoot.engine.context import NodeContext
from folkmoot.engine.councils.passed_questions import read_instruction
from folkmoot.engine.tellers.answer_checks import check_answer_terms
from folkmoot.errors import Refused
from folkmoot.formats.parsing.durations import format_duration
from folkmoot.views.queries.discussion.discussion_period import build_discussion_end
from folkmoot.views.queries.discussion.proposal_status import is_reserved
from folkmoot.views.queries.federation.implied_answers import is_approval_of_answer
from folkmoot.views.schemas.ballot_drafts import BallotAsked
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.ballots import OpenBallot
from folkmoot_protocol.council.operations.kinds import Elect
from folkmoot_protocol.council.teller_tasks.accepting_ballots import (
    find_proposal_fault,
    find_terms_fault,
    find_time_fault,
    is_text_erased,
)
from folkmoot_protocol.council.teller_tasks.accepting_endorsements import find_endorsement_fault
from folkmoot_protocol.council.voting.all_ballots import REQUESTS_TO_TELLERS, BallotOperation
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.ballot_terms import SECRET_SEATS
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.time_units import DAY_SECONDS

SIGNING_SECONDS: Final = 300
"""Added to the shortest time to vote, to allow for slow connections and differences between clocks."""
_ARRIVAL_SECONDS: Final = 5
"""The least time that an opening is given to reach the tellers."""
_MAX_SECONDS: Final = 366 * DAY_SECONDS
"""The longest time beyond the notice period. It is limited, because a ballot cannot be ended before its deadline."""
_UNSIGNED: Final = bytes(32)
"""Stands for the id and the key of an operation that does not exist yet."""
_DECLINES: Final = {
    "hidden": Refusal(
        "ballot-hidden",
        "Votes cannot be hidden here, because communes could then not instruct or recall their delegates.",
    ),
    "lot": Refusal("ballot-lot", "A lot can only fill a vacant role without special rights."),
    "lots": Refusal(
        "ballot-lot", "Another lot is about to fill this role, or you have filled too many roles by lot within 30 days."
    ),
    "consent": Refusal("ballot-consent", "A candidate's offer to stand is not valid. Ask for a new offer."),
    "text": Refusal("ballot-text", "The text has been deleted."),
    "supporters": Refusal("ballot-supporters", "The supporters have asked for a vote on another proposal."),
    "notice": Refusal("ballot-notice", "That leaves too little time to vote."),
    "too short": Refusal(
        "ballot-tiers",
        "Voting has to last at least 5 days here, so that the communes of member federations can answer.",
    ),
    "too long": Refusal("ballot-deadline", "That vote would last too long."),
    "asked": Refusal("endorsement-asked", "The communes are being asked about this already."),
    "relay": Refusal("ballot-relay", "This does not match the parent council's question."),
    "answer": Refusal(
        "ballot-relay",
        "A vote on this answer needs a question that is open in the federation, and has to end with the other votes on it.",
    ),
}
"""The rule by which tellers decline a ballot -> the error for its opener."""
_APPROVES_ANSWER: Final = Refusal(
    "ballot-approval",
    "the delegates' answer is not approved by a vote, since earlier answers could overrule it. Let each member approve it on the question's page, or with `moot endorse`.",
)


def find_obstacle(
    local: NodeContext, council: Council, opener: Membership, body: OpenBallot, deps: Sequence[bytes]
) -> Refusal | str | None:
    """Return why a ballot on the latest epoch would have no effect, or the rule by which tellers would decline it.

    Return None if this node sees no obstacle. Tellers judge by their own clocks, and by what has reached them.
    """
    head = council.head
    now = local.clock()
    refusal = council.ballot_box.judge(
        BallotOperation(_UNSIGNED, head.number, now, _UNSIGNED, opener, body, tuple(deps), {})
    )
    if refusal is not None:
        return None if refusal in REQUESTS_TO_TELLERS else refusal
    voters = None if body.committee is None else frozenset(head.committees[body.committee].members)
    terms = (body, head.number, council.charter, head.members, head.tellers, voters)
    ballot = Ballot(_UNSIGNED, council.id, opener, *terms, again=body.endorses in council.branch.links[-1].stayed)
    if time_fault := find_time_fault(council, ballot, now):
        return time_fault
    proposal = council.discussion.proposal_of.get(ballot.adopts or b"")
    if proposal is not None and council.withdrawn(proposal):
        return Refusal(
            "withdrawn", "that proposal was withdrawn by its author. If you still want it, propose it again."
        )
    if proposal is not None and is_reserved(council, proposal):
        return Refusal("assembly-text", "only an assembly can change this text.")
    if is_text_erased(council, ballot):
        return "text"
    if ballot.endorsing:
        return find_endorsement_fault(council, ballot, now, Ballot.accepted) or None
    if _is_answer_declined(local, ballot):
        return "answer"
    if is_approval_of_answer(local.service, council, read_instruction(ballot)):
        return _APPROVES_ANSWER

    def estimate_arrival(id: bytes) -> int | None:
        period = council.charter.durations.discussion * 1000
        return (
            build_discussion_end(local, council, id).at - period
            if period and id in council.discussion.proposals
            else None
        )

    fault = find_terms_fault(council, ballot, Ballot.accepted)
    return fault or find_proposal_fault(council, ballot, now, estimate_arrival) or None


def _is_answer_declined(local: NodeContext, ballot: Ballot) -> bool:
    """Return whether tellers would decline a ballot on a middle tier's instruction, by the logs that are here."""
    effect = read_instruction(ballot)
    if effect is None or not (ballot.charter.behaviour.answers_follow_question and ballot.asks_councils):
        return False
    verdict = check_answer_terms(local.service, ballot)
    if verdict is None:  # A question that has not reached this node may have reached the tellers.
        return effect.ballot in local.service.councils[effect.parent].ballot_box.ballots
    return not verdict


def check_ballot(
    local: NodeContext, council: Council, opener: Membership, body: OpenBallot, needs: Sequence[bytes]
) -> None:
    """Raise `Refused` if `find_obstacle` finds one in a ballot that would be signed now, and build on `needs`."""
    obstacle = find_obstacle(local, council, opener, body, local.service.get_heads(council.id, needs).deps)
    if obstacle is SECRET_SEATS and body.hidden:
        obstacle = "hidden"
    if isinstance(obstacle, Refusal):
        raise Refused(obstacle.rule, f"{obstacle.message[:1].upper()}{obstacle.message[1:]}")
    if obstacle == "discussion":
        period = format_duration(council.charter.durations.discussion)
        raise Refused("ballot-discussion", f"Proposals here are discussed for {period} before a vote.")
    if obstacle == "lot" and not isinstance(read_effect(body.effect), Elect):
        raise Refused("ballot-lot", "A lot alone cannot appoint delegates.")
    if obstacle is not None:
        raise Refused(_DECLINES[obstacle].rule, _DECLINES[obstacle].message)


def read_deadline(asked: BallotAsked, notice: int, now: int) -> int | None:
    """Return the deadline that a request sets, in ms, or None. `notice` is the shortest time to vote, in seconds."""
    if asked.lasts is None:
        return asked.deadline
    if asked.deadline is not None:
        raise Refused("ballot-deadline", "Give either `lasts` or `deadline`, not both.")
    if 0 < notice <= asked.lasts:
        return now + 1000 * max(asked.lasts, notice + min(notice + _ARRIVAL_SECONDS, SIGNING_SECONDS))
    return now + 1000 * asked.lasts


def check_notice(notice: int, remaining_ms: int, *, is_for_tiers: bool = False) -> None:
    """Raise `Refused` if a ballot's deadline has passed, is too far away, or leaves less than `notice` seconds.

    is_for_tiers: whether the tiers below require that time, rather than the charter.
    """
    if remaining_ms < 0 or (not notice and not remaining_ms):
        raise Refused("ballot-deadline", "That time has passed. Choose a later one.")
    if remaining_ms > (notice + _MAX_SECONDS) * 1000:
        raise Refused(
            "ballot-deadline",
            f"That is in {format_duration(remaining_ms / 1000)}, and a vote cannot be ended early. Choose a deadline within a year.",
        )
    if notice and remaining_ms < (notice + _ARRIVAL_SECONDS) * 1000:
        if is_for_tiers:
            raise Refused(_DECLINES["too short"].rule, _DECLINES["too short"].message)
        raise Refused("ballot-notice", f"Voting has to last at least {format_duration(notice)} here.")
