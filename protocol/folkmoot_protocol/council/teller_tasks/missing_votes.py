"""Judge whether votes that have not reached a teller could matter, and so whether it counts after giving up."""

from collections.abc import Callable, Set
from typing import Any

from ...counting.rules import CountingRule, find_rule
from ...ids import Membership
from ...tellers.ballot_close import CastVote, CountedCasts
from ..assembly.item_ballot import ItemBallot
from ..core import CoreCouncil
from ..federation.seat_votes import list_weighted_votes
from ..voting.ballot import Ballot
from ..voting.decision_record import encode_decision_record, find_due_effect, is_decision_adopted, read_decision
from ..voting.endorsement import meets_threshold

__all__ = ["can_missing_votes_decide", "predict_outcome"]


def can_missing_votes_decide(
    council: CoreCouncil, ballot: Ballot, received: Callable[[bytes], int | None], deadline: int
) -> bool:
    """Return whether those who have no timely vote in a ballot's current attempt could change its outcome or effect.

    Only endorsements and open questions, such as yes or no, are tried out. Otherwise one missing voter is enough: a
    teller must not show how secret or hidden votes stand, and an election has too many possible votes. The same goes
    after a change of who may vote. That someone might change her vote is not considered. A council whose vote is only a
    lead counts as missing, since its other members can still change or end that.

    received: returns when an operation reached the teller, ms.
    deadline: the time before which a vote has to have arrived, ms.
    """
    if ballot.drawn:
        return False
    listed = ballot.standpoints.named(_list_timely(council, ballot, received, deadline))
    firm = [cast for cast in ballot.choose(listed, ballot.roll, None) if not ballot.standpoints.is_lead(cast.id)]
    missing = ballot.roll.keys() - {Membership(cast.voter) for cast in firm}
    if ballot.endorsing:
        yes = {Membership(cast.voter) for cast in firm if list_weighted_votes(cast, 1) == [(1, "yes")]}
        return meets_threshold(ballot, yes) != meets_threshold(ballot, yes | missing)
    rule = find_rule(ballot.body.question.rule)
    assert isinstance(rule, CountingRule), "the tellers have accepted the ballot"
    if not missing or ballot.secret or ballot.body.hidden or not rule.answers or _has_other_voters(council, ballot):
        return bool(missing)
    # Every condition of these rules is a threshold, so the extremes are those in which all give the same answer.
    present = predict_outcome(ballot, firm)
    additions = ([CastVote(b"", voter, b"", 0, 0, answer) for voter in missing] for answer in rule.answers)
    return any(predict_outcome(ballot, [*firm, *added]) != present for added in additions)


def _list_timely(
    council: CoreCouncil, ballot: Ballot, received: Callable[[bytes], int | None], deadline: int
) -> Set[bytes]:
    """Return the ids of the votes, reports and proxies that arrived in time, unless their device may be revoked."""
    revoked = {body.device for body in council.ballot_box.revocations.values()}
    revoked.update(
        device for members in council.ballot_box.rekeyed.values() for _, devices in members for device in devices
    )
    ids = (*ballot.list_votes(), *(ballot.proxies.kept if isinstance(ballot, ItemBallot) else ()))
    timely = (id for id in ids if ballot.seen.get(id) or (received(id) or deadline) < deadline)
    return {id for id in timely if id in ballot.standpoints.told or ballot.cast(id).device not in revoked}


def _has_other_voters(council: CoreCouncil, ballot: Ballot) -> bool:
    """Return whether someone joined before the tellers accepted a ballot, or has left since it was opened."""
    began = ballot.began()
    if ballot.comings is None or began is None:
        return False
    return bool(ballot.comings.gone(council.head.members) or ballot.comings.joined(council.branch.links[began].members))


def predict_outcome(ballot: Ballot, casts: list[CastVote]) -> tuple[Any, ...]:
    """Return whether these votes make a quorum, adopt the question, and bring about its effect, and who wins.

    The lots that are drawn here are not the real ones, so an outcome that needs a lot differs from one that does not.
    """
    record = read_decision(encode_decision_record(ballot, 0, ballot.id, [], CountedCasts(frozenset()), casts))
    result = record.get("result", {})
    winners = (frozenset(result.get("elected", ())), result.get("ties"))
    return record["outcome"], is_decision_adopted(record), find_due_effect(ballot, record, casts) is None, winners
