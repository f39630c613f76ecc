"""Find out why a ballot or a motion did not approve its question."""

from collections.abc import Iterable, Sequence

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.failure_reasons import ASSENTS_ENDED, MOVER_RECALLED
from folkmoot.views.queries.ballots.ballot_results import (
    find_epoch_effect,
    find_result_lapse,
    is_adopted,
    is_voted_down,
    read_outcome,
)
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.schemas.outcomes import Setback
from folkmoot_protocol.council import lapse_reasons
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.record import GoverningOperation
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.ids import format_operation_id


def find_vote_setback(service: CouncilSource, council: Council, ballot: Ballot) -> Setback | None:
    """Return why a ballot approved nothing. None while it can get a result, if it passed, or if it counted options."""
    id = format_operation_id(ballot.id)
    standing = find_standing(service, council, ballot)
    if standing.withdrawn:
        return Setback("cancelled", id)
    if ballot.final is None:
        return Setback("no effect", id, standing.void) if standing.phase == "failed" else None
    record = read_decision(ballot.final.record)
    if (outcome := read_outcome(record)) != "decided":
        return Setback("no quorum" if outcome == "no quorum" else "uncounted", id)
    if (why := find_result_lapse(council, ballot)) is not None:
        return Setback("no effect", id, why)
    if ballot.body.question.options:
        return None
    if is_voted_down(ballot):
        rounds = record["result"].get("rounds") or [{}]
        answers = dict(rounds[0].get("answers", ()))
        is_tie = answers.get("yes") == answers.get("no") and str(answers.get("yes", 0)) != "0"
        return Setback("tie" if is_tie else "rejected", id)
    settled = find_epoch_effect(council, ballot)
    is_idle = ballot.body.effect is not None and settled is not None and settled[1]["kind"] == "decision"
    return Setback("no effect", id, lapse_reasons.TOO_FEW_AGREED) if is_idle and is_adopted(ballot) else None


def find_motion_setback(council: Council, motion: GoverningOperation) -> Setback | None:
    """Return why a motion ended without effect. None while it is open, or if it was decided."""
    if (settled := council.settled.get(motion.id)) is not None:
        entry = settled[1]
        if entry["kind"] != "lapse":
            return None
        return Setback("expired" if entry["why"] == lapse_reasons.TOO_OLD else "obsolete", why=entry["why"])
    if motion.id in council.pending().motions:
        return None
    mover = None if motion.membership is None else council.head.members.get(motion.membership)
    is_recalled = mover is not None and mover.seat is not None and motion.author not in mover.devices
    return Setback("recalled", why=MOVER_RECALLED) if is_recalled else Setback("dropped", why=ASSENTS_ENDED)


def find_text_setback(
    service: CouncilSource, council: Council, versions: Iterable[bytes], motions: Sequence[GoverningOperation]
) -> Setback | None:
    """Return how the last attempt to adopt one of these equal versions failed, or None if none has.

    A rejection outlasts later attempts that decided nothing, since any member can open a vote and cancel it.

    motions: those to adopt any of the versions.
    """
    rows = council.dag.rows
    ended = list[tuple[int, Setback]]()
    for ballot in (
        council.ballot_box.ballots[id] for version in versions for id in council.ballot_box.adopting.get(version, ())
    ):
        setback = find_vote_setback(service, council, ballot)
        if setback is not None and not find_standing(service, council, ballot).never_opened:
            ended.append((rows[ballot.id], setback))
    if not any(one.id in council.pending().motions for one in motions):
        ended += [(rows[one.id], setback) for one in motions if (setback := find_motion_setback(council, one))]
    last = max(ended, key=lambda one: (one[1].is_rejection, one[0]), default=None)
    return None if last is None else last[1]
