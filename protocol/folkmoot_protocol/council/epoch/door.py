"""The door: the checks that every decision passes, against the council as it is today (7.2).

Motions, ballots, lots and assemblies each have their own count. A ballot's count refers to the epoch that its opener
chose, which may be years old. So each of them also hands over a `Consent`, which is judged here by today's members and
charter alone. The door can only refuse. Under rules without a door, it determines what members are warned of.

An effect is applied only with a `Permit`, which only this module creates. `permit_motion` and `permit_result` check the
consent. The exceptions are at the end of the file, each with its reason. Changes that are not the effect of a decision
need no permit: members' own acts, the epochs of member councils, the notice of an agenda, the record of a committee's
result, and the consequences of earlier decisions (`conclusion.py`).

`state` is always the latest epoch, with those decisions of the next one that come before the one to be judged.
"""

from dataclasses import replace
from fractions import Fraction
from typing import Final, final

from msgspec import structs

from ...codec import encode
from .. import lapse_reasons
from ..charter import Charter
from ..federation.adopted_texts import EndorsementReply, EndorsementResult
from ..federation.endorsement_consent import find_endorsement_fault
from ..federation.waiting_effects import has_to_wait
from ..member_classes import divide_roll
from ..membership.offices import can_fill_by_lot, gives_rights
from ..membership.roll import Member
from ..operations.kinds import Admit, Adopt, CharterChange, Elect, Erase, Office, TellersChange
from ..operations.seats import Instruct, Mandated, Resume
from .agenda_effects import complete_effect
from .agenda_state import ItemRound
from .consent import Consent
from .effect_subjects import is_only_part
from .motions import FLOORED_MATTERS, MATTERS_BY_EFFECT, REKEYING_EFFECTS, MotionCount, get_matter, needs_share_majority
from .record import LapsedEffect, prune_offices
from .state import DecidedEffect, Decision, EpochState, Motion
from .twins import compute_twin_key

__all__ = [
    "Permit",
    "add_door_to_count",
    "asks_majority",
    "changes_who_decides",
    "compute_needed_backing",
    "count_fewest_at_assembly",
    "count_needed_signatures",
    "drop_unbacked_winners",
    "ends_first_day",
    "find_decision_fault",
    "find_fault",
    "has_enough_signatures",
    "has_share_majority",
    "is_accepted_in_term",
    "needs_decisions",
    "pass_door",
    "permit_agenda_item",
    "permit_chosen_applicant",
    "permit_endorsed",
    "permit_motion",
    "permit_replacement",
    "permit_result",
    "permit_twin",
    "permit_unchecked",
    "permit_under_first_rules",
]

_FEWEST_AT_ASSEMBLY: Final = 2
_MORE_THAN_HALF: Final = ["more_than", 1, 2]


@final
class Permit:
    """The door's permission to apply an effect. The effect can still lapse, or have to wait for the member councils."""

    __slots__ = ("_effect",)  # Not a dataclass, which `replace` could copy with another effect.

    def __init__(self, effect: DecidedEffect) -> None:
        self._effect = effect

    @property
    def effect(self) -> DecidedEffect:
        """The effect that may be applied."""
        return self._effect


def permit_motion(state: EpochState, motion: Motion, count: MotionCount) -> Permit | None:
    """Return the permit for a motion's effect, or None if its count is not met or the door refuses it."""
    return Permit(motion.effect) if count.met and add_door_to_count(state, motion, count).met else None


def permit_result(previous: EpochState, state: EpochState, decision: Decision) -> tuple[Permit | None, list[bytes]]:
    """Return the permit for a certificate's effect, if one is left, and the winners who were dropped from it.

    Raises `LapsedEffect` if the result is refused. Under rules without a door, the ballot's own count is enough.

    previous: the latest epoch, without later decisions.
    """
    effect = decision.effect
    dropped = list[bytes]()
    if previous.charter.behaviour.one_door:
        consent = replace(decision.consent, begun=previous.find_start(decision.ballot))
        effect, dropped = pass_door(state, structs.replace(decision, consent=consent))
    return None if effect is None else Permit(effect), dropped


def pass_door(state: EpochState, decision: Decision) -> tuple[DecidedEffect | None, list[bytes]]:
    """Return what `drop_unbacked_winners` leaves of a certificate's effect. Raises `LapsedEffect` if it is refused."""
    if not is_accepted_in_term(state, decision.ballot):
        raise LapsedEffect(lapse_reasons.TELLERS_REPLACED)
    if why := find_decision_fault(state, decision):
        raise LapsedEffect(why)
    effect = decision.effect
    if isinstance(effect, EndorsementResult | EndorsementReply) and _needs_leads(state, effect, decision.consent):
        effect = structs.replace(effect, is_lead=True)
    return drop_unbacked_winners(state, effect, decision.consent)


def _needs_leads(state: EpochState, answer: EndorsementResult | EndorsementReply, consent: Consent) -> bool:
    """Return whether the door would refuse the councils' yes without the seats whose yes is only a lead."""
    if not answer.given or not answer.leads:
        return False
    decided = {seat: device for seat, device in consent.signers.items() if seat not in answer.leads}
    return bool(find_endorsement_fault(state, answer, replace(consent, signers=decided)))


def find_decision_fault(state: EpochState, decision: Decision) -> str:
    """Return why a ballot's result lacks the consent of today's members, or an empty string."""
    # A failed election and a rejected agenda item change the council too: they end assents, and reserve texts.
    changes = decision.effect, decision.item, decision.round, decision.outcome and decision.outcome.kept
    if any(change is not None for change in changes):
        return find_fault(state, decision.effect, decision.consent)
    # People also act on the answer to a plain question.
    return lapse_reasons.TOO_FEW_ASKED if decision.asks_all and not asks_majority(state, decision.consent) else ""


def find_fault(state: EpochState, effect: object, consent: Consent) -> str:
    """Return why an effect lacks the consent of today's members, or an empty string."""
    if isinstance(effect, EndorsementResult | EndorsementReply):
        return find_endorsement_fault(state, effect, consent)
    if ends_first_day(state.charter, effect):
        return ""
    if not asks_majority(state, consent) or (consent.way == "motion" and is_only_part(state, effect)):
        return lapse_reasons.TOO_FEW_ASKED
    if consent.way == "lot":
        return "" if _fills_vacant_office(state, effect) else lapse_reasons.NOT_BY_LOT
    is_agreed = (
        _has_quorum(state, consent)
        and has_enough_signatures(state, effect, consent)
        and has_share_majority(state, effect, consent)
        and not _count_missing_by_class(state, effect, consent)
    )
    return "" if is_agreed else lapse_reasons.TOO_FEW_AGREED


def add_door_to_count(state: EpochState, motion: Motion, count: MotionCount) -> MotionCount:
    """Return a motion's count with what the door still needs, under rules that have one.
    A refused motion stays open.
    """
    if not state.charter.behaviour.one_door:
        return count
    consent = Consent("motion", dict(motion.assents[assent] for assent in count.assents))
    if not find_fault(state, motion.effect, consent):
        return count
    missing = _count_missing_by_class(state, motion.effect, consent)
    needed = max(count.needed, len(count.yes) + max(1, sum(missing.values())))
    if (signatures := count_needed_signatures(state, motion.effect)) > needed:
        count = replace(count, of=len(state.list_voters()), whole=True)
        needed = signatures
    return replace(count, needed=needed, met=False, lacking_classes=tuple(missing))


# --- who was asked, and who took part ---------------------------------------------------------------


def is_accepted_in_term(state: EpochState, ballot: bytes) -> bool:
    """Return whether a quorum of a ballot's tellers accepted it. The state only has acceptances made in their term."""
    _, quorum, keys = state.accepted.get(ballot, (0, 1, frozenset[bytes]()))
    return len(keys) >= quorum


def asks_majority(state: EpochState, consent: Consent) -> bool:
    """Return whether more than half of today's members were asked."""
    if consent.way == "motion":
        return True
    today = state.list_voters().keys()
    return 2 * len(today & consent.asked) > len(today)


def _has_quorum(state: EpochState, consent: Consent) -> bool:
    if consent.way == "motion":
        return True
    asked = state.list_voters().keys() & consent.asked
    if consent.way == "assembly":
        return len(asked & consent.voted) >= count_fewest_at_assembly(state.charter, len(asked))
    return len(asked & consent.voted) >= state.charter.ballots.quorum.needed(len(asked))


def count_fewest_at_assembly(charter: Charter, asked: int) -> int:
    """Return how many of `asked` voters have to vote at an assembly, whose count has checked its own quorum."""
    return min(charter.ballots.quorum.needed(asked), _FEWEST_AT_ASSEMBLY)


# --- what each effect needs -------------------------------------------------------------------------


def changes_who_decides(effect: object) -> bool:
    """Return whether an effect's matter is admission, removal, new keys, the charter or the tellers."""
    return type(effect) in MATTERS_BY_EFFECT and get_matter(effect) in FLOORED_MATTERS


def needs_decisions(effect: object) -> bool:
    """Return whether no member council's lead counts on an effect: it changes who decides, erases or rolls back."""
    return changes_who_decides(effect) or isinstance(effect, Erase | Resume)


def count_needed_signatures(state: EpochState, effect: object) -> int:
    """Return how many of today's members must have signed for an effect, however it was decided. Most need none."""
    if isinstance(effect, Erase) and state.is_version_in_force(effect.operation):
        return len(state.list_voters()) // 2 + 1
    if isinstance(effect, Instruct) and state.charter.behaviour.answers_follow_question:
        # Answers count in every ballot on their question, so those against would supply the quorum of a minority.
        voters = state.list_voters().values()
        has_seats = any(member.seat is not None for member in voters)
        return len(voters) // 2 + 1 if has_seats else 0
    if not changes_who_decides(effect):
        return 0
    people = len(state.list_voters())
    return max(1, min(people // 2 + 1, state.charter.thresholds[get_matter(effect)].needed(people)))


def has_enough_signatures(state: EpochState, effect: object, consent: Consent) -> bool:
    """Return whether as many of today's members signed for an effect as it needs, whomever the ballot asked."""
    needed = count_needed_signatures(state, effect)
    return not needed or len(_list_supporters(state, consent)) >= needed


def has_share_majority(state: EpochState, effect: object, consent: Consent) -> bool:
    """Return whether the supporters hold more than half of today's shares, or the effect does not need that.

    New keys do not, since the owner who has lost hers cannot sign.
    """
    if not needs_share_majority(state.charter, effect) or isinstance(effect, REKEYING_EFFECTS):
        return True
    held = sum(member.shares for member in _list_supporters(state, consent))
    return 2 * held > sum(member.shares for member in state.list_voters().values())


def _list_supporters(state: EpochState, consent: Consent) -> list[Member]:
    """List those of today's members who signed in favour.

    Secret votes are read in the least favourable way: all who no longer count said yes, as did the smallest holders.
    """
    today = state.list_voters()
    signers = [today[who] for who in consent.signers if who in today and _is_signed_by(today[who], consent)]
    signers.sort(key=lambda member: -member.shares)
    return signers[consent.unknown_others :]


def _is_signed_by(member: Member, consent: Consent) -> bool:
    """Return whether the device that signed in a member's name is hers, or was at some time during the ballot.

    Otherwise the losers of a secret ballot could undo it by revoking theirs.
    """
    device = consent.signers[member.membership]
    begun = consent.begun
    if not device or device in member.devices:
        return True
    if member.seat is not None:
        return False  # Tellers could otherwise count the votes of recalled delegates, on a log without the recall.
    # Her key identifies her even if she left and returned. New keys are the remedy for stolen ones, so the devices of a
    # replaced key never count.
    return begun is not None and any(
        earlier.person == member.person and (device in earlier.devices or device not in begun.devices_ever)
        for earlier in begun.members.values()
    )


def _count_missing_by_class(state: EpochState, effect: object, consent: Consent) -> dict[str, int]:
    """Map each class in which a motion still needs a majority to the number of supporters that it lacks there."""
    classes = state.charter.ballots.classes
    if classes is None or classes.by != "each" or consent.way != "motion":
        return {}
    if not isinstance(effect, Adopt | CharterChange):
        return {}
    present = {who: one for who, one in state.list_voters().items() if who in consent.signers or not one.absent}
    missing = {
        name: len(members) // 2 + 1 - len(members & consent.signers.keys())
        for name, members in divide_roll(classes, present).items()
        if members
    }
    return {name: count for name, count in missing.items() if count > 0}


def _fills_vacant_office(state: EpochState, effect: object) -> bool:
    occupied = prune_offices(state)  # A seat that this epoch has seen leave may still be listed.
    return isinstance(effect, Office) and can_fill_by_lot(effect.office, occupied, state.charter.ballots.openers)


def ends_first_day(charter: Charter, effect: object) -> bool:
    """Return whether an effect only raises the threshold for admissions to more than half, and perhaps makes room."""
    if not isinstance(effect, CharterChange) or charter.thresholds["admission"].majority:
        return False
    old = charter.data()
    new = effect.charter
    expected = {**old, "thresholds": {**old["thresholds"], "admission": _MORE_THAN_HALF}}
    for group, name in (("size", "max"), ("limits", "storage")):
        value = new[group].get(name) if isinstance(new.get(group), dict) else None
        if type(value) is int and value > old[group][name]:
            expected[group] = {**old[group], name: value}
    return encode(new) == encode(expected)  # To Python, `True` equals 1.


# --- the winners of elections -----------------------------------------------------------------------


def drop_unbacked_winners(
    state: EpochState, effect: DecidedEffect | None, consent: Consent
) -> tuple[DecidedEffect | None, list[bytes]]:
    """Return an effect without the winners whom too few votes were for, and those winners, in their order.

    The effect is None if no winner is left. Winners are memberships, or the keys of delegates.
    """
    if consent.backing is None or not isinstance(effect, Office | Mandated):
        return effect, []
    needed = compute_needed_backing(state, effect, consent.seats)
    backed = {candidate for candidate, share in consent.backing.items() if share and share >= needed}
    if isinstance(effect, Office):
        members = [member for member in effect.members if member in backed]
        dropped = [member for member in effect.members if member not in backed]
        return structs.replace(effect, members=members) if members else None, dropped
    delegates = [delegate for delegate in effect.delegates if delegate.person in backed]
    dropped = [delegate.person for delegate in effect.delegates if delegate.person not in backed]
    return structs.replace(effect, delegates=delegates) if delegates else None, dropped


def compute_needed_backing(state: EpochState, election: object, seats: int) -> Fraction:
    """Return the share of the votes that must be for each winner: half a seat's share, if there are several seats.

    The opener chooses the number of seats, so it only lowers the share as far as the office has holders today, and not
    at all for delegates and for offices with rights.
    """
    if seats == 1:
        return Fraction(0)
    if not isinstance(election, Office | Elect) or gives_rights(election.office, state.charter.ballots.openers):
        return Fraction(1, 2)
    return Fraction(1, 2 * min(seats, len(prune_offices(state).get(election.office, ())) or seats))


# --- permits that follow from an earlier one --------------------------------------------------------


def permit_twin(permit: Permit, twin: Motion) -> Permit:
    """Return the permit for a motion that proposes the permitted change, perhaps in another spelling."""
    assert twin.effect is permit.effect or twin.twin_key == compute_twin_key(permit.effect)
    return Permit(twin.effect)


def permit_agenda_item(state: EpochState, round: ItemRound, permit: Permit) -> Permit | None:
    """Return the permit for the change that an assembly's result makes in `state`, or None if its winners have left."""
    assert isinstance(permit.effect, Office | Adopt)
    effect = complete_effect(state, round, permit.effect)
    return None if effect is None else Permit(effect)


def permit_endorsed(state: EpochState, effect: DecidedEffect) -> Permit:
    """Return the permit for an effect that waits in `state`. It needed one to get there,
    and so does its endorsement.
    """
    assert any(waiting.effect is effect for waiting in state.pending.values())
    return Permit(effect)


# --- the exceptions ---------------------------------------------------------------------------------


def permit_chosen_applicant(state: EpochState, invitation: bytes, request: bytes) -> Permit | None:
    """Return the permit to admit someone whom a member chose while she was the only one, and so the whole council.

    None for any other invitation, and if member councils would have to be asked.
    """
    known = state.invitations.get(invitation)
    effect = Admit(request)
    if known is None or not known.decided or has_to_wait(state, effect, by_ballot=False):
        return None
    return Permit(effect)


def permit_replacement(effect: TellersChange) -> Permit:
    """Return the permit for the epoch by which the members replace their tellers (7.3).

    They sign the finished record, so their consent can only be checked afterwards, by `is_signed_by_members`.
    """
    return Permit(effect)


def permit_under_first_rules(effect: DecidedEffect) -> Permit:
    """Return the permit for a decision under `folkmoot/1` or `/2`, which are final and have no door."""
    return Permit(effect)


def permit_unchecked(effect: DecidedEffect) -> Permit:
    """Return the permit to try an effect out, for a prediction.

    The resulting state must not become an epoch.
    """
    return Permit(effect)
