"""Index the charters and other effects that a council referred to its member councils, and the entries that ended them.

Sentences about effects need this index, so it is below the queries. `recorded_outcomes.py` turns it into outcomes.
"""

from bisect import bisect_right
from dataclasses import dataclass, field
from operator import attrgetter
from typing import Any, Final, Literal

from folkmoot.engine.councils.history_index import fold_epochs, list_endorsements_about
from folkmoot.engine.councils.lost_epochs import find_followed_epoch
from folkmoot.views.messages.failure_reasons import NOT_ENDORSED, SUPERSEDED
from folkmoot_protocol.council import lapse_reasons
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.branch import BranchEpoch
from folkmoot_protocol.council.epoch.state import DecidedEffect, ProposedEffect
from folkmoot_protocol.council.epoch_entry import EpochEntry
from folkmoot_protocol.council.federation.waiting_effects import has_to_wait
from folkmoot_protocol.council.operations.kinds import Adopt, CharterChange, Elect, Move
from folkmoot_protocol.council.operations.seats import Believe
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.ballot_terms import can_accept_rescues

_OUTDATED_BALLOT: Final = (
    lapse_reasons.TOO_FEW_ASKED,
    lapse_reasons.TOO_FEW_AGREED,
    lapse_reasons.TELLERS_REPLACED,
    lapse_reasons.TEXT_ADOPTED_AGAIN,
    lapse_reasons.TEXT_SENT_BACK,
    lapse_reasons.SAME_DECIDED,
)
"""The reasons for a lapse that concern only the ballot, and not the decision that it asked about."""
_SUPERSEDED_ENTRY: Final[EpochEntry] = {"kind": "lapse", "why": SUPERSEDED}


@dataclass(slots=True)
class Referral:
    """An effect or a charter that the delegates decided, and that needs an endorsement.

    subject: the digest by which ballots ask about it.
    effect: the effect, as plain data.
    epoch, reason: the number of the epoch that referred it, and the id of the motion or certificate.
    end: the number of the epoch that ended the wait, and the entry in its record.
    """

    subject: bytes
    effect: dict[str, Any]
    epoch: int
    reason: bytes
    end: tuple[int, EpochEntry] | None = None

    @property
    def state(self) -> Literal["waits", "in force", "returned", "lapsed"]:
        """What has become of the decision. `in force`: it took effect, whatever has changed since."""
        if self.end is None:
            return "waits"
        kind = self.end[1]["kind"]
        if kind == "lapse" or (kind == "returned" and "why" in self.end[1]):
            return "lapsed"
        return "returned" if kind == "returned" else "in force"

    @property
    def failure(self) -> str | None:
        """Why the decision did not take effect, in English; None if it did, or still waits."""
        if self.end is None or self.state == "in force":
            return None
        entry = self.end[1]
        assert entry["kind"] in ("lapse", "returned")
        return entry.get("why", NOT_ENDORSED)


def needs_endorsement(council: Council, effect: ProposedEffect | DecidedEffect) -> bool:
    """Return whether a motion's effect would wait for the member councils if it were decided now."""
    if isinstance(effect, Adopt | CharterChange):
        return council.head.refers
    if isinstance(effect, Elect):
        return False  # Its result fills an office, which binds no council.
    return has_to_wait(council.head, effect, by_ballot=False)


def ballot_needs_endorsement(
    council: Council, effect: ProposedEffect | DecidedEffect, ballot: Ballot | None = None
) -> bool:
    """Return whether the member councils are sure to be asked after the delegates' ballot on an effect.

    ballot: None for one that would be opened now.
    """
    charter = council.charter if ballot is None else ballot.charter
    may_be_rescue = isinstance(effect, Believe) and can_accept_rescues(charter) and may_ballot_accept(council, effect)
    return not may_be_rescue and needs_endorsement(council, effect)


def may_ballot_accept(council: Council, effect: Believe) -> bool:
    """Return whether a ballot could accept a seat's new tellers without an endorsement.

    It could if their epoch is still missing, since that can arrive at the last moment.
    """
    if not council.charter.behaviour.ballots_accept_rescues or effect.seat not in council.head.seats:
        return False
    pool = council.pending().carried.get(effect.seat)
    if pool is None or effect.epoch not in pool.links:
        return True
    return pool.is_rescue(effect.epoch, find_followed_epoch(council, effect.seat))


def is_referred(entry: EpochEntry) -> bool:
    """Return whether an entry of an epoch's record lets a text, a charter or another effect wait."""
    return entry["kind"] == "referred" or "referred" in entry


def get_referred_subject(entry: EpochEntry) -> bytes | None:
    """Return the subject of the effect or charter that an entry of an epoch's record lets wait, or None."""
    if entry["kind"] == "referred":
        return entry["subject"]
    return entry["charter"] if entry["kind"] == "charter" and "referred" in entry else None


def find_referral(council: Council, subject: bytes | None, until: int | None = None) -> Referral | None:
    """Return the latest referral of a subject, or None. until: the number of the last epoch to consider."""
    same = _read_referrals(council).by_subject.get(subject, [])
    count = len(same) if until is None else bisect_right(same, until, key=attrgetter("epoch"))
    return same[count - 1] if count else None


def find_entry_referral(council: Council, entry: EpochEntry) -> Referral | None:
    """Return the referral that an entry of an epoch's record began, or None."""
    if (subject := get_referred_subject(entry)) is None:
        return None
    same = _read_referrals(council).by_subject.get(subject, [])
    return next((one for one in reversed(same) if one.reason == entry.get("reason")), None)


def get_latest_entry(council: Council, entry: EpochEntry) -> EpochEntry:
    """Return the entry with which a referred decision took effect or was refused. For all others, return `entry`."""
    referral = find_entry_referral(council, entry)
    return entry if referral is None or referral.end is None or referral.state == "lapsed" else referral.end[1]


def find_waiting(council: Council, effect: object) -> Referral | None:
    """Return the referral of an effect other than a charter if it still waits, or None."""
    return next((find_referral(council, id) for id, one in council.head.pending.items() if one.effect == effect), None)


def list_referrals(council: Council) -> list[Referral]:
    """List all referrals of a council, the oldest first."""
    return _read_referrals(council).all


@dataclass(slots=True)
class _Referrals:
    """A council's referrals up to some epoch, the oldest first. waiting: those that later epochs can still end."""

    all: list[Referral] = field(default_factory=list)
    by_subject: dict[bytes | None, list[Referral]] = field(default_factory=dict)
    waiting: list[Referral] = field(default_factory=list)


def _add_epoch(referrals: _Referrals, council: Council, link: BranchEpoch) -> None:
    waiting = referrals.waiting
    for entry in link.effects:
        for one in waiting:
            if one.end is None and one.subject in entry.get("supersedes", ()):
                one.end = link.number, _SUPERSEDED_ENTRY
        if (subject := get_referred_subject(entry)) is not None:
            referral = Referral(subject, read_decided_effect(council, entry), link.number, entry["reason"])
            referrals.all.append(referral)
            referrals.by_subject.setdefault(subject, []).append(referral)
            waiting = [*(one for one in waiting if one.end is None or one.subject != subject), referral]
            continue
        for one in waiting:
            # If only the ballot lapses, the councils are asked again.
            is_end = entry["kind"] not in ("decision", "endorsed") and (
                entry["kind"] != "lapse" or "endorsed" in entry or entry["why"] not in _OUTDATED_BALLOT
            )
            # A charter that was returned can still be endorsed.
            if is_end and (one.end is None or entry["kind"] == "charter") and _is_about(council, entry, one.subject):
                one.end = link.number, entry
    for one in waiting:
        if one.end is None and one.subject not in link.waiting:
            one.end = link.number, _SUPERSEDED_ENTRY
    referrals.waiting = [one for one in waiting if one.subject in link.waiting]


_read_referrals = fold_epochs(_Referrals, _add_epoch)


def _is_about(council: Council, entry: EpochEntry, subject: bytes) -> bool:
    """Return whether an entry names a subject, or follows from a ballot that asked to endorse it."""
    return subject in (entry.get("endorsed"), entry.get("version"), entry.get("charter")) or any(
        ballot.body.effect is None and entry.get("reason") in ballot.certificates
        for ballot in list_endorsements_about(council, subject)
    )


def read_decided_effect(council: Council, entry: EpochEntry) -> dict[str, Any]:
    """Return the effect that an entry lets wait, or that of a charter, which is in its motion or ballot."""
    if entry["kind"] == "referred":
        return dict(entry["effect"])
    if "ballot" in entry:
        return dict(council.ballot_box.ballots[entry["ballot"]].body.effect or {})
    motion = council.motions[entry["reason"]].body
    assert isinstance(motion, Move)
    return motion.effect.data()
