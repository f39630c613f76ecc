"""Detect open motions that have become pointless.

An example is a motion whose change was already made, or whose subject has since been changed in another way.
"""

from collections.abc import Collection, Iterator
from dataclasses import replace
from typing import Final

from folkmoot.support.name_matching import normalized_name
from folkmoot.views.messages.failure_reasons import (
    ASKED_TWICE,
    CONSENT_INVALID,
    DELEGATE_SKIPPED,
    OFFICE_MISSPELLED,
    SUPERSEDED,
    TERM_POSTDATED,
)
from folkmoot.views.messages.json_data import effect_data, is_same_effect
from folkmoot.views.messages.motions.skipped_delegates import predict_skipped
from folkmoot.views.messages.phrases import TASKS
from folkmoot.views.queries.members.repeated_requests import find_shown_request
from folkmoot.views.queries.motions.former_holders import is_motion_outdated
from folkmoot_protocol.council import lapse_reasons
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.effects import predict_lapse
from folkmoot_protocol.council.epoch.record import EpochState, Motion
from folkmoot_protocol.council.epoch.state import DecidedEffect
from folkmoot_protocol.council.epoch_entry import EpochEntry
from folkmoot_protocol.council.federation.mandates import exceeds_term_limit, list_eligible_delegates
from folkmoot_protocol.council.federation.seats import find_applicant
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.base import Body
from folkmoot_protocol.council.operations.committees import Dissolve, Form, Overrule, Reform
from folkmoot_protocol.council.operations.kinds import (
    Admit,
    Adopt,
    CharterChange,
    Effect,
    Erase,
    Move,
    Office,
    Rekey,
    Remove,
    TellersChange,
)
from folkmoot_protocol.council.operations.seats import (
    Believe,
    ElectDelegates,
    HandUp,
    Instruct,
    Join,
    Mandated,
    Part,
    Recall,
    SeatChild,
    Suspend,
)
from folkmoot_protocol.council.teller_tasks.accepting_ballots import has_false_consent
from folkmoot_protocol.council.voting.ballot_terms import filter_voters
from folkmoot_protocol.time_units import DAY_MS

_PREDICTABLE_EFFECTS: Final = (Remove, Rekey, Erase, Adopt, TellersChange, Office, Form, Reform, Dissolve, Overrule)
"""Kinds of proposed changes that stay impossible once they have become so, unless there is a new motion.

Other changes can become possible again, for example when a full council has room.
"""


_TEMPORARY_REASONS: Final = (lapse_reasons.COUNCIL_FULL,)
"""Reasons for which someone cannot be admitted now, but perhaps later."""
_MIN_CLOCK_TOLERANCE: Final = 600_000
"""How far a mover's clock may be ahead, in ms, however short the proposed term is."""
_PARENT_EFFECTS: Final = (Part, Mandated, ElectDelegates, Recall, Instruct, HandUp)
"""Kinds of proposed changes that concern a parent council, whose id is in their field `parent`."""


def find_superseded_reason(council: Council, motion: Motion, now: int = 0) -> str | None:
    """Return why members should no longer agree to an open motion. None if the motion is still useful.

    A superseded motion would change nothing, or only undo a later decision: an office would return to its former
    holder, for instance. If members agree to it anyway, their agreement counts.

    now: the time in ms, to check whether the motion has expired; 0 to skip that check.
    """
    if council.passed(motion.id):
        return None  # The motion has passed, and takes effect with the next epoch.
    for reason, (epoch, effect) in reversed(council.settled.items()):
        if epoch <= motion.moved:
            break
        if effect["kind"] not in ("lapse", "decision") and is_already_done(council, reason, effect, motion.effect):
            return lapse_reasons.SAME_DECIDED
    if isinstance(motion.effect, Office) and _is_misspelled(motion.effect.office, _get_coming_state(council).offices):
        return OFFICE_MISSPELLED
    if isinstance(motion.effect, Admit) and find_shown_request(council, motion.effect.request) != motion.effect.request:
        return ASKED_TWICE
    return (
        find_obsolete_reason(council, motion.effect, now)
        or _find_unreachable_reason(council, motion)
        or find_misleading_reason(council, motion.effect, now)
        or (SUPERSEDED if is_motion_outdated(council, motion) else None)
    )


def find_misleading_reason(council: Council, effect: Effect, now: int) -> str | None:
    """Return a reason if a mandate would appoint someone else, or begin at another time, than it says."""
    if not isinstance(effect, Mandated):
        return None
    if now and effect.since > now + DAY_MS:  # The rules only compare it with a date that the mover chooses.
        return TERM_POSTDATED
    clock_tolerance = max(_MIN_CLOCK_TOLERANCE, (effect.until - effect.since) // 10)
    if now and exceeds_term_limit(council.charter, effect, now + clock_tolerance):
        return lapse_reasons.MANDATE_TOO_LONG
    skipped = predict_skipped(council, effect)
    if skipped and has_false_consent(council.id, effect):
        return CONSENT_INVALID
    return DELEGATE_SKIPPED if effect.delegates[0] in skipped else None


def _is_misspelled(office: str, offices: Collection[str]) -> bool:
    """Return whether a name looks like one of `offices`, but would make a second office and leave its holders.

    The program knows some offices, such as the treasurer's, by one spelling only. That one is always right.
    """
    return office not in (*offices, *TASKS) and normalized_name(office) in map(normalized_name, offices)


def _find_unreachable_reason(council: Council, motion: Motion) -> str | None:
    """Return a reason if a motion about a member would fail even with the support of all other members, else None.

    An example is a motion to remove one of a council's two members.
    """
    effect = motion.effect
    if council.head.forming or not isinstance(effect, Remove | Rekey | Suspend | Believe):
        return None  # While the council is forming, future members may still supply the missing support.
    concerned = effect.membership if isinstance(effect, Remove | Rekey) else effect.seat
    others = filter_voters(council.head.members, None).keys() - {concerned}
    count = council.count(motion)
    if count.unaware:
        return None  # Its supporters can agree again.
    if count.lacks_shares:
        return None  # Its page says so, and new keys can still be put to a vote.
    return "all others together are too few" if count.needed > len(others) else None


def predict_lapse_reason(council: Council, effect: DecidedEffect, *, by_vote: bool) -> str | None:
    """Return why a proposed change (`effect`) would not happen if it were decided now. None if it would.

    by_vote: whether a ballot decides on it, and not a motion. Withdrawals are then ignored under the rules `folkmoot/3`
        and newer ones, since no one can withdraw a text that is being voted on.
    """
    state = _get_coming_state(council)
    if by_vote and council.charter.behaviour.decisions_in_sequence:
        invitations = {id: replace(invitation, withdrawn=False) for id, invitation in state.invitations.items()}
        state = replace(state, withdrawn=frozenset(), own_erased=frozenset(), invitations=invitations)
    return predict_lapse(state, effect)


def _get_coming_state(council: Council) -> EpochState:
    return council.coming() if council.charter.behaviour.decisions_in_sequence else council.pending()


def find_obsolete_reason(council: Council, effect: object, now: int = 0, *, by_vote: bool = False) -> str | None:
    """Return why a proposed change (`effect`) can no longer happen, or has expired. None if it is still possible.

    An example is `the charter was changed meanwhile`, for a change that was based on the previous charter.

    now: the time in ms; 0 to ignore expiry.
    by_vote: True if a ballot decides on the change, False if a motion does.
    """
    if isinstance(effect, _PARENT_EFFECTS):
        return _find_obsolete_parent_reason(council, effect, now)
    if isinstance(effect, CharterChange):
        changed = effect.replaces != council.coming().charter.digest()
        return lapse_reasons.CHARTER_CHANGED if changed else None
    if isinstance(effect, Admit):
        reason = predict_lapse_reason(council, effect, by_vote=by_vote)
        return None if reason in _TEMPORARY_REASONS else reason
    return predict_lapse_reason(council, effect, by_vote=by_vote) if isinstance(effect, _PREDICTABLE_EFFECTS) else None


def _find_obsolete_parent_reason(
    council: Council, effect: Part | Mandated | ElectDelegates | Recall | Instruct | HandUp, now: int
) -> str | None:
    """Return why a proposed change (`effect`) that concerns a parent council can never happen any more.

    None while it can.

    This council may have left the parent, the delegates may have left this council, or the mandate may be over.
    """
    state = _get_coming_state(council)
    if effect.parent not in state.parents and Join(effect.parent) in _list_proposed_effects(council):
        # Members are asked together whether to join a council and who should represent them there.
        state = replace(state, parents=state.parents | {effect.parent})
    mandate = state.mandates.get(effect.parent)
    if isinstance(effect, Mandated | ElectDelegates) and effect.until <= now:
        return "the mandate would be over already"
    if isinstance(effect, Recall) and mandate is not None and mandate.until < now:
        return lapse_reasons.NO_MANDATE
    if not isinstance(effect, ElectDelegates):
        return predict_lapse(state, effect)
    if effect.parent not in state.parents:
        return lapse_reasons.NOT_A_PARENT
    candidates = {candidate.person for candidate in effect.candidates if candidate is not None}
    return lapse_reasons.CHOSEN_MEMBERS_LEFT if candidates.isdisjoint(list_eligible_delegates(state)) else None


def _list_proposed_effects(council: Council) -> Iterator[object]:
    """Yield the changes that open motions and running ballots propose, and those that await endorsement."""
    yield from (waiting.effect for waiting in council.head.pending.values())
    yield from (motion.effect for motion in council.pending().motions.values())
    yield from (read_effect(ballot.body.effect) for ballot in council.ballot_box.running.values())


def is_already_done(council: Council, reason: bytes, done: EpochEntry, effect: Effect) -> bool:
    """Return whether an earlier decision made the change that a motion asks for, such as giving Ana the same office.

    effect: the change that the motion proposes.
    done: the change that the earlier decision made, as plain data.
    reason: the id of the motion, or of the signed result of a ballot, that caused `done`.
    """
    if isinstance(effect, Office) and done["kind"] == "office":
        is_same_office = normalized_name(done["office"]) == normalized_name(effect.office)
        return is_same_office and set(done["members"]) == set(effect.members)
    if isinstance(effect, Mandated) and done["kind"] == "mandate" and done["parent"] == effect.parent:
        elected = done["delegates"]
        # A difference in substitutes alone is no reason to choose the same delegates for the same period again.
        wanted = [delegate.person for delegate in effect.delegates]
        term_ms = int(str(done["until"])) - int(str(done["since"]))
        is_same = wanted == [delegate["person"] for delegate in elected][: len(wanted)]
        if is_same and term_ms == effect.until - effect.since:
            return True
    if isinstance(effect, SeatChild) and done["kind"] == "seat":
        link = find_applicant(council.pending(), effect.application)
        if link is not None and any(seat.council == link.council for seat in council.head.seats.values()):
            return True
    if isinstance(effect, Adopt) and done.get("version") != effect.version:
        return False  # This spares the search through all ballots below.
    fact = council.motions.get(reason)
    if fact is not None:
        return isinstance(fact.body, Move) and _are_equal_effects(fact.body.effect, effect)
    ballot = next((other for other in council.ballot_box.ballots.values() if reason in other.certificates), None)
    decided = None if ballot is None else read_effect(ballot.body.effect)
    return decided is not None and _are_equal_effects(decided, effect)


def _are_equal_effects(left: Body, right: Body) -> bool:
    return type(left) is type(right) and (
        left == right or is_same_effect(effect_data(left.data()), effect_data(right.data()))
    )
