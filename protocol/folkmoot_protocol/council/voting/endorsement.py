"""Endorsement ballots, in which a council asks its member councils to approve an adopted text.

The text was adopted by the council itself or by its parent council.
"""

from collections.abc import Iterable, Set
from typing import Any, Final

from ...errors import Refusal
from ...ids import Membership
from ...tellers.ballot_question import BallotQuestion, is_result_adopted
from ..charter import Charter, Endorsement
from ..epoch.branch import BranchEpoch
from ..federation.adopted_texts import EndorsementReply, EndorsementResult
from ..federation.seat_votes import Standpoint
from ..operations.ballot_effects import read_effect
from ..operations.ballots import OpenBallot
from ..operations.seats import Instruct
from .ballot_terms import BallotTerms

__all__ = [
    "RELAY_REQUESTED",
    "build_endorsement_question",
    "find_due_endorsement",
    "judge_endorsement",
    "meets_threshold",
]

RELAY_REQUESTED: Final = Refusal("endorsement-opener", "only a teller can pass on the question of a parent council.")
"""The verdict on a member's relay. It has no effect under the rules, but tellers take it as a request to ask again."""


def build_endorsement_question(ruled: Endorsement) -> BallotQuestion:
    """Build the yes-or-no ballot question with which member councils approve (endorse) an adopted text.

    ruled: the charter's rule, which says how many of all these councils have to agree.
    """
    threshold = [ruled.threshold.sort, ruled.threshold.a, ruled.threshold.b]
    return BallotQuestion("majority-qualified/1", settings={"base": "roll", "threshold": threshold})


def judge_endorsement(
    body: OpenBallot, council: bytes, link: BranchEpoch, charter: Charter
) -> frozenset[Membership] | Refusal:
    """Return the memberships of the councils that an endorsement ballot asks, or why it cannot be opened.

    body: the fields of the operation that opens the ballot.
    link, charter: the epoch on which it is opened, and its charter.
    """
    if charter.endorsement is None or body.endorses is None:
        return Refusal(
            "endorsement", "under this council's charter, decisions do not need the consent of the member councils."
        )
    question = build_endorsement_question(charter.endorsement)
    expected = OpenBallot(
        body.epoch,
        question,
        body.title,
        body.deadline,
        body.text,
        pins=body.pins,
        effect=body.effect,
        endorses=body.endorses,
    )
    if body != expected:
        return Refusal(
            "endorsement-terms",
            "an endorsement has to use the question and the rules that the charter sets, and open votes.",
        )
    matter = ""
    if body.effect is None:
        if body.endorses not in link.waiting:
            return Refusal("endorsement-subject", "the text to endorse was not adopted here, or is already in force.")
        matter = link.waiting[body.endorses]
    else:
        effect = read_effect(body.effect)
        if not isinstance(effect, Instruct) or effect != Instruct(effect.parent, effect.ballot):
            return Refusal(
                "endorsement-effect", "member councils can only be asked how to vote in a ballot of the parent council."
            )
    asked = frozenset(
        who
        for who, member in link.members.items()
        if member.seat is not None
        and not member.seat.suspended
        and (not matter or (council, matter) in link.seats[who].matters)
    )
    return asked or Refusal("ballot-voters", "this council has no member councils that could be asked.")


def find_due_endorsement(
    terms: BallotTerms, record: dict[str, Any], standpoints: Iterable[Standpoint]
) -> EndorsementResult | EndorsementReply | None:
    """Return the outcome of a ballot that asked the member councils to endorse a text, or None if it has no result.

    It is an `EndorsementReply` if the question came from a parent council, and otherwise an `EndorsementResult`. The
    charter's threshold has to be met both by the number of councils and by their people. A council that overstates its
    size can therefore hold a text up, but cannot force one on others.

    terms: the question of the ballot, and who was asked.
    record: the fields of the decision's record.
    standpoints: the member councils' positions.
    """
    if "result" not in record or terms.body.endorses is None:
        return None
    is_endorsed = is_result_adopted(record["result"]) and is_result_adopted(record["equal"])
    effect = None if terms.body.effect is None else read_effect(terms.body.effect)
    standpoints = list(standpoints)
    yes = frozenset(point.seat for point in standpoints if point.says_yes)
    leads = frozenset(point.seat for point in standpoints if point.is_lead)
    is_lead = is_endorsed and bool(yes & leads) and not meets_threshold(terms, yes - leads)
    if isinstance(effect, Instruct):
        why = "" if is_endorsed else _find_refusal_reason(terms, standpoints)
        return EndorsementReply(effect.parent, effect.ballot, is_endorsed, why, is_lead, leads)
    asked = frozenset(terms.roll)
    return EndorsementResult(terms.body.endorses, terms.epoch, is_endorsed, yes, asked, is_lead=is_lead, leads=leads)


def _find_refusal_reason(terms: BallotTerms, standpoints: Iterable[Standpoint]) -> str:
    """Return the reason of the largest member council that refused to endorse a text and gave one, or an empty string.

    Only one reason can be passed on to the parent council.
    """
    refused = [
        (-terms.weight(point.seat), point.seat, point.instruction.why)
        for point in standpoints
        if point.instruction is not None and point.instruction.why and point.instruction.split[0][1] == "no"
    ]
    return min(refused)[2] if refused else ""


def meets_threshold(ballot: BallotTerms, yes: Set[Membership]) -> bool:
    """Return whether these seats on an endorsement's roll are enough councils, with enough people."""
    rules = ballot.charter.endorsement
    assert rules is not None
    people, all_people = (int(sum(map(ballot.weight, seats))) for seats in (yes, ballot.roll))
    councils = len(ballot.roll)
    # Whatever the charter says, a result lapses unless more than half of the councils agree.
    is_majority = 2 * len(yes) > councils
    return is_majority and rules.threshold.met(len(yes), councils) and rules.threshold.met(people, all_people)
