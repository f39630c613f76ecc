"""Decide whether a teller accepts a newly opened ballot, and when it follows other tellers that have accepted one.

Each teller judges by its own clock and by the epoch that it knows, and a moment can make the difference. So that no
ballot gets stuck between them, a teller that declined one accepts it as soon
as more tellers have accepted it than may be dishonest: at least one honest teller then found it on time.

Times such as `now` are in ms.
"""

from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass
from typing import Final

from ...ids import Membership
from ...tellers.agreement import NIL_VALUE
from ..assembly.item_ballot import ItemBallot
from ..charter import TIERS_NOTICE, UnknownRules
from ..core import CoreCouncil
from ..epoch.record import QUIET_EFFECTS
from ..epoch.state import MAX_BALLOT_EPOCHS
from ..epoch_entry import EpochEntry
from ..membership.roll import Member
from ..operations.ballot_effects import read_effect
from ..operations.seats import ElectDelegates, Instruct, Mandated
from ..voting.ballot import Ballot
from ..voting.ballot_terms import filter_voters
from .accepting_endorsements import find_endorsement_fault
from .accepting_keys import is_teller_left_out
from .accepting_lots import find_lot_fault
from .assemblies import AssemblyTasks
from .base import TellerEnvironment
from .opening_secret_votes import OpeningTasks
from .tiers_notice import needs_tiers_notice

__all__ = [
    "AcceptanceTasks",
    "find_proposal_fault",
    "find_terms_fault",
    "find_time_fault",
    "has_false_consent",
    "has_teller_change",
    "is_roll_settled",
    "is_text_erased",
]

_ROLL_EFFECTS: Final = frozenset({"admit", "remove", "leave", "rekey", "seat", "suspend", "charter", "tellers"})
"""The kinds of effects (changes in the council) after which a ballot asks other members, other rules apply, or other
tellers count the votes.
"""
_COMMITTEE_EFFECTS: Final = ("form", "reform", "dissolve")
_RELAY_PATIENCE: Final = 240_000
"""How long a teller waits for what it needs to compare a relay with the parent's question, ms."""


@dataclass(slots=True)
class AcceptanceTasks:
    """Decides whether one teller agrees to count a newly opened ballot, or declines it.

    key: the teller's key.
    check_relay: as in `TellerTasks`.
    """

    council: CoreCouncil
    key: bytes
    surroundings: TellerEnvironment
    opening: OpeningTasks
    assemblies: AssemblyTasks
    check_relay: Callable[[Ballot], bool | None] | None = None

    def joins(self, ballot: Ballot, now: int) -> bool:
        """Return whether this teller agrees to count a ballot because other tellers did, despite its own objections.

        If a quorum has agreed, this also applies after the deadline, since one of those tellers may be offline when the
        votes are counted.

        now: the teller's clock, ms.
        """
        f = ballot.profile.f
        q = ballot.profile.q
        if len(ballot.accepts) <= f or ballot.withdrawn():
            return False
        accepting = {teller for teller, _ in ballot.accepts.values()} & ballot.serving()
        if len(accepting) < q and (
            len(accepting) <= f or now >= ballot.body.deadline or ballot.refused() or self._is_replacement_pending()
        ):
            return False
        if ballot.votes is None:
            return True
        has_ended = now >= ballot.current.deadline
        return self.opening.serves(ballot.votes, now) and not (has_ended and not self.opening.spared(ballot, now))

    def fault(self, ballot: Ballot, now: int) -> str:
        """Return why this teller objects to counting a newly opened ballot, as a code. Empty if it has no objection.

        Examples are `notice` if too little time is left to vote, `discussion` if the proposal was not discussed for
        long enough, and `text` if the question was erased or an assembly's agenda holds the text.

        now: the teller's clock, ms.
        """
        if self._is_replacement_pending() or self._is_outdated(ballot):
            return "epoch"
        if fault := find_time_fault(self.council, ballot, now):
            return fault
        if is_text_erased(self.council, ballot) or self.assemblies.is_held(ballot):
            return "text"
        if isinstance(ballot, ItemBallot):
            fault = self.assemblies.fault(ballot) or self._find_delay_fault(ballot, now)
        elif ballot.endorsing:
            fault = find_endorsement_fault(self.council, ballot, now, self._is_accepted)
        else:
            fault = find_terms_fault(self.council, ballot, self._is_accepted)
            fault = fault or find_proposal_fault(self.council, ballot, now, self.surroundings.received)
        fault = fault or ("" if self._compare_with_parent(ballot) else "relay")
        return fault or self._find_key_fault(ballot, now)

    def is_awaiting_parent(self, ballot: Ballot, now: int) -> bool:
        """Return whether a ballot has arrived recently, and cannot be compared with the parent's question yet."""
        if self._compare_with_parent(ballot) is not None or self.joins(ballot, now):
            return False
        return now < (self.surroundings.received(ballot.id) or 0) + _RELAY_PATIENCE

    def _compare_with_parent(self, ballot: Ballot) -> bool | None:
        """Return False if a ballot misstates the parent's question that it answers, or None until that is known."""
        if self.check_relay is None or not _passes_on_question(ballot):
            return True
        return self.check_relay(ballot)

    def _is_accepted(self, ballot: Ballot) -> bool:
        """Return whether a quorum has accepted a ballot, or this teller has and a quorum still can."""
        is_own = any(teller == self.key for teller, _ in ballot.accepts.values())
        return ballot.accepted() or (is_own and not ballot.refused())

    def _find_delay_fault(self, ballot: ItemBallot, now: int) -> str:
        limit = self.council.assemblies[ballot.body.call].start_limit
        return "late" if limit is not None and now >= limit else ""

    def _find_key_fault(self, ballot: Ballot, now: int) -> str:
        if ballot.votes is None:
            return ""
        return (
            "key" if not self.opening.serves(ballot.votes, now) or is_teller_left_out(self.council, ballot, now) else ""
        )

    def _is_replacement_pending(self) -> bool:
        """Return whether the tellers may be about to be replaced, because this teller or a quorum has voted for that.

        No one might then be left to count a ballot that this teller accepts now. Its own vote is ignored if a quorum
        abandoned that round of the agreement (precommitted `NIL_VALUE`), unless the replacement can be proposed again.
        """
        agreed = self.council.ballot_box.epochs.get(self.council.head.digest)
        if agreed is None:
            return False
        agreement = agreed.agreement
        q = agreed.agreement.context.q
        values = {
            message.value
            for message in agreement.messages_by_teller.get(self.key, ())
            if message.sort == "prevote" and len(agreement.precommits.get(message.round, {}).get(NIL_VALUE, ())) < q
        }
        if agreement.polka is not None:
            values.add(agreement.polka[1])
        records = [agreed.records[value] for value in values if value != NIL_VALUE]
        return any(has_teller_change(self.council.read_record(record).effects) for record in records)

    def _is_outdated(self, ballot: Ballot) -> bool:
        """Return whether a ballot is outdated: if it were opened now, it would ask other members or follow other rules.

        This includes changes that were already decided when the ballot was opened, as far as its opener knew of them,
        even if no epoch had applied them yet. So all tellers judge alike, whenever they wake up.
        """
        if ballot.comings is not None:
            return self._is_basis_changed(ballot)
        head = self.council.head
        dag = self.council.dag
        current_voters = filter_voters(head.members, ballot.voters)
        if head.number - MAX_BALLOT_EPOCHS >= ballot.epoch or _list_voting_seats(
            ballot, ballot.roll
        ) != _list_voting_seats(ballot, current_voters):
            return True
        new_effects = [effect for link in self.council.branch.links[ballot.epoch + 1 :] for effect in link.effects]
        if any(_is_ballot_affected(ballot, effect) for effect in new_effects):
            return True
        if ballot.body.effect is not None and any(effect["kind"] not in QUIET_EFFECTS for effect in new_effects):
            return True  # the question may have been decided otherwise by now
        try:
            next_epoch = self.council.compose(tuple(dag.ids[row] for row in dag.deps(dag.rows[ballot.id])))
        except UnknownRules:
            return True
        return next_epoch is not None and any(_is_ballot_affected(ballot, effect) for effect in next_epoch.effects)

    def _is_basis_changed(self, ballot: Ballot) -> bool:
        """Return whether a ballot is too old to be accepted, or the conditions under which it opened have changed.

        These are the charter, the tellers, the members' shares, the seats' rights, its committee, and the holders of
        the office that opens ballots. It does not matter who joined or left. This check applies from `folkmoot/4` on.
        """
        head = self.council.head
        at_opening = self.council.branch.links[ballot.epoch]
        office = ballot.charter.ballots.openers
        committee = ballot.body.committee or ""
        return (
            head.number - MAX_BALLOT_EPOCHS >= ballot.epoch
            or self._has_outdated_shares(ballot)
            or (ballot.charter.behaviour.delegates_only_propose and self._has_outdated_seats(ballot))
            or (head.charter, head.tellers) != (ballot.charter, at_opening.tellers)
            or head.offices.get(office) != at_opening.offices.get(office)
            or head.committees.get(committee) != at_opening.committees.get(committee)
        )

    def _has_outdated_seats(self, ballot: Ballot) -> bool:
        """Return whether a ballot's epoch is from before the first seat, or before a change in which seats it may ask.

        Its opener chooses that epoch, and could otherwise leave out the councils that would refuse.
        """
        head = self.council.head
        at_opening = self.council.branch.links[ballot.epoch]
        if not at_opening.seats:
            return bool(head.seats)
        seats = {who: member for who, member in head.members.items() if member.seat is not None}
        if any(member.has_vote != at_opening.members.get(who, member).has_vote for who, member in seats.items()):
            return True
        matter = at_opening.waiting.get(ballot.body.endorses or b"")
        return bool(matter) and any(
            (who in ballot.roll) != (member.has_vote and (head.council, matter) in head.seats[who].matters)
            for who, member in seats.items()
        )

    def _has_outdated_shares(self, ballot: Ballot) -> bool:
        """Return whether a ballot would give any current member a voting weight (shares) other than her current one."""
        default = ballot.charter.shares
        if default is None:
            return False
        old_shares = {who: member.shares for who, member in ballot.whole.items()}
        return any(
            member.shares != old_shares.get(ballot.place(who), default)
            for who, member in self.council.head.members.items()
        )


def _passes_on_question(ballot: Ballot) -> bool:
    """Return whether a ballot is a relay, or another one in which councils' answers to a question from above count."""
    if ballot.endorsing:
        return ballot.body.effect is not None
    counts_answers = ballot.charter.behaviour.answers_follow_question and ballot.asks_councils
    return counts_answers and isinstance(read_effect(ballot.body.effect), Instruct)


def has_false_consent(council: bytes, effect: object) -> bool:
    """Return whether an effect names a delegate without her valid consent, so that the next in line would be appointed.

    Whether she is eligible is left aside: a candidate could otherwise stop an election by leaving.
    """
    if not isinstance(effect, Mandated | ElectDelegates):
        return False
    people = effect.delegates if isinstance(effect, Mandated) else effect.candidates
    return not all(one is None or one.proven(council, effect.parent) for one in people)


def find_time_fault(council: CoreCouncil, ballot: Ballot, now: int) -> str:
    """Return the rule by which tellers decline a ballot of which too little time is left, or an empty string."""
    left = ballot.body.deadline - now
    if ballot.notice < TIERS_NOTICE and left < 1000 * TIERS_NOTICE and needs_tiers_notice(council, ballot.body):
        return "too short"
    return "notice" if left < 1000 * ballot.notice else ""


def find_terms_fault(council: CoreCouncil, ballot: Ballot, is_accepted: Callable[[Ballot], bool]) -> str:
    """Return the rule by which tellers decline a false consent, a lot or hidden votes, or an empty string."""
    effect = read_effect(ballot.body.effect)
    if has_false_consent(council.id, effect):
        return "consent"
    if ballot.opener is None and isinstance(effect, Instruct) and effect.parent not in council.head.parents:
        return "relay"  # A teller could otherwise put any title to the vote.
    if ballot.drawn:
        return find_lot_fault(council, ballot.body, ballot.opener, is_accepted)
    if not ballot.body.hidden:
        return ""
    # Instructions and recalls do not reach hidden votes. A council that was seated since the opening is asked too.
    voters = {**ballot.roll, **filter_voters(council.coming().members, ballot.voters)}
    return "hidden" if any(member.seat is not None for member in voters.values()) else ""


def find_proposal_fault(council: CoreCouncil, ballot: Ballot, now: int, received: Callable[[bytes], int | None]) -> str:
    """Check supporters and discussion against the proposal that a ballot would adopt, whichever one it names."""
    proposal_of = council.discussion.proposal_of
    named = ballot.body.proposal
    adopted = None if ballot.adopts is None else proposal_of[ballot.adopts]
    if adopted is not None and ballot.charter.ballots.supporters > 1 and proposal_of.get(named or b"") != adopted:
        return "supporters"
    arrivals = [received(proposal) for proposal in (named, adopted) if proposal is not None]
    discussion_ms = ballot.charter.durations.discussion * 1000
    return "discussion" if any(at is not None and now - at < discussion_ms for at in arrivals) else ""


def is_text_erased(council: CoreCouncil, ballot: Ballot) -> bool:
    """Return whether no one can read the ballot's question any more, or a text that it is about."""
    discussion = council.discussion
    if council.erased(ballot.id) or (ballot.adopts is not None and council.erased(ballot.adopts)):
        return True
    versions = [discussion.proposals[discussion.proposal_of[pin]].versions[pin] for pin in ballot.body.pins]
    return any(version.body.text in council.erased(version.id) for version in versions)


def is_roll_settled(council: CoreCouncil, committee: str | None = None) -> bool:
    """Return whether a ballot can be opened now without a pending change altering who may vote or by which rules.

    A change, such as an admission, is pending if it is decided but not yet in an epoch of the council.

    committee: the name of the committee that would vote, or None for the whole council.
    """
    try:
        next_epoch = council.compose()
    except UnknownRules:
        return False
    openers = council.charter.ballots.openers
    return next_epoch is None or not any(
        _is_electorate_changed(effect, openers, committee) for effect in next_epoch.effects
    )


def _list_voting_seats(ballot: Ballot, roll: Mapping[Membership, Member]) -> set[Membership]:
    """Return the member councils whose delegates have the right to vote until the ballot's deadline.

    roll: the list of members to search, either the ballot's or the current one.
    """
    return {id for id, member in roll.items() if member.seat is not None and member.seat.speaks(ballot.body.deadline)}


def _is_ballot_affected(ballot: Ballot, effect: EpochEntry) -> bool:
    return _is_electorate_changed(effect, ballot.charter.ballots.openers, ballot.body.committee)


def _is_electorate_changed(effect: EpochEntry, openers: str | None, committee: str | None) -> bool:
    """Return whether a change in the council, such as an admission, affects who votes in ballots or by which rules.

    effect: the change, as the council's signed record states it.
    openers: the name of the office whose holders may open ballots, if there is one.
    committee: the name of the committee that votes, or None for the whole council.
    """
    if effect["kind"] == "office":
        return bool(effect["office"] == openers)
    if effect["kind"] in _COMMITTEE_EFFECTS:
        return bool(effect["committee"] == committee)
    return effect["kind"] in _ROLL_EFFECTS


def has_teller_change(effects: Collection[EpochEntry]) -> bool:
    """Return whether any of these changes, as an epoch of the council records them, replaces tellers."""
    return any(effect.get("kind") == "tellers" for effect in effects)
