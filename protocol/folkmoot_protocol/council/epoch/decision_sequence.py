"""Compute the next epoch (7.6). Read `door.py` first: every motion and certificate has to pass it.

Decisions take effect one after the other, as if an epoch had followed each, so the result does not depend on how often
the tellers sign an epoch. This module hands each operation to `open_motions.py`, `certificates.py` or `own_acts.py`,
and an `EpochDraft` has the result. The rules `folkmoot/1` and `/2` have a path of their own, in `transition.py`.
"""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Final, Literal

from ...ids import Membership
from ...log.causal_order import CausalOrder
from ..charter import TELLER_PROFILES, UnknownRules
from ..epoch_entry import EpochEntry, add_cause
from ..federation.adopted_texts import AdoptedText
from ..federation.carried_epochs import CarriedEpochs
from ..federation.seats import absorb_carried_epochs
from ..operations.kinds import (
    Absent,
    Accept,
    Assent,
    Choose,
    EnrolDevice,
    EnrolProgram,
    Leave,
    Move,
    Return,
    RevokeDevice,
    Uninvite,
    Withdraw,
    WithdrawProposal,
)
from ..operations.seats import Recount
from .agenda_effects import apply_notice
from .agenda_state import AgendaNotice
from .certificates import apply_certificate
from .conclusion import conclude_epoch
from .decision_history import DecisionHistory
from .door import permit_chosen_applicant
from .draft import MAX_EFFECTS, EpochDraft
from .effects import apply_permitted
from .leading_answers import AnswerCount
from .motions import MotionCount
from .open_motions import OpenMotions
from .own_acts import apply_own_act
from .postponed_acts import PostponedActs
from .record import (
    MAX_TURNS,
    OWN_ACT_BODIES,
    BallotAcceptance,
    ComposedEpoch,
    Decision,
    EffectVote,
    EpochState,
    GoverningOperation,
    LapsedEffect,
    Motion,
    absorb_operations,
)
from .tallies import Part

__all__ = ["MAX_ACTS_EACH", "MAX_EFFECTS", "DecisionSequence", "is_retraction"]

MAX_ACTS_EACH: Final = 8
"""The maximum number of changes of one kind that a member can make to their own status in one epoch.

This stops one member from filling an epoch. Revocations of devices and leaving are exempt. The member's later changes
are postponed too, since an earlier operation could otherwise bring back a node that they have revoked.
"""

_RETRACTING_BODIES: Final = (Withdraw, EffectVote, Uninvite, WithdrawProposal)
_BODIES_NEEDING_ROLL: Final = (*_RETRACTING_BODIES, Move, Assent)
"""Operations that have no effect if their author, or the author's device, no longer belongs to the council.

Under the rules `folkmoot/4` this includes motions, and signatures in favour of them.
"""


def is_retraction(fact: GoverningOperation) -> bool:
    """Return whether an operation revokes a device, leaves the council, withdraws support, or votes against a change.

    If several operations became known at the same time, such retractions and their ancestors are applied first.
    """
    body = fact.body
    return isinstance(body, RevokeDevice | Leave | Withdraw) or (isinstance(body, EffectVote) and body.against)


class DecisionSequence:
    """The decisions that the next epoch will apply, one by one.

    previous: the latest epoch.
    facts: the new operations that can change the council, in the order in which they became known.
    notice: determines this order, and which operations knew of which.
    """

    def __init__(self, previous: EpochState, facts: Sequence[GoverningOperation], notice: CausalOrder) -> None:
        self._draft = EpochDraft(previous, notice)
        self._motions = OpenMotions(self._draft)
        self._postponed_acts = PostponedActs(previous.acts)
        self._barred: set[tuple[Membership, bytes]] = set()  # In addition to those of the latest epoch.
        self._acts: Counter[tuple[Membership, type]] = Counter()
        self._postponed_members: set[Membership] = set()  # Their further acts wait for the next epoch.
        self._members_only_bodies = (
            _BODIES_NEEDING_ROLL if self._draft.rules.assents_need_enrolled_device else _RETRACTING_BODIES
        )
        self._waiting: list[GoverningOperation] = []
        self._complete_state: EpochState | None = None
        self.decided_twins = self._motions.decided_twins
        """A motion whose assents ended because its twin was decided -> that twin."""
        self.unknown: UnknownRules | None = None
        """The error if a charter that is to be adopted requires rules that this program does not know, otherwise None.
        """
        self._start([*previous.history.waiting, *facts])

    @property
    def effects(self) -> list[EpochEntry]:
        """The effects of the decisions, in order."""
        return self._draft.effects

    @property
    def is_due(self) -> bool:
        """False if `record` would return None."""
        return self._draft.needs_epoch or self.unknown is not None

    @property
    def adopted(self) -> Mapping[bytes, AdoptedText]:
        """The adopted texts of `state`, without the cost of computing the rest of it."""
        return self._draft.state.adopted

    def extend(self, facts: Sequence[GoverningOperation]) -> bool:
        """Process further operations, each of which builds on all earlier ones.

        Return False, and change nothing, if they could alter what was computed: epochs of other councils apply first.
        """
        applications: list[GoverningOperation] = []
        for fact in facts:
            if not isinstance(fact.body, CarriedEpochs):
                continue
            if fact.body.seat in self._draft.previous.seats:
                pool = self._pools.get(fact.body.seat)
                if pool is None or pool.taking(fact.id, fact.body) != pool:
                    return False
            elif self._draft.decision_count:
                return False
            else:
                applications.append(fact)
        self._draft.effects = list(self.effects)  # Callers may still have the earlier list.
        self._complete_state = None
        self._draft.passive += applications
        self._process_facts(facts)
        return True

    def record(self, basis: Iterable[bytes]) -> ComposedEpoch | None:
        """Compose the next epoch from the decisions made since the last one.

        The result has the record that the tellers sign. None if no decision or urgent change calls for a new epoch.
        Raises `UnknownRules` if a charter that is to be adopted requires rules that this program does not know.

        basis: the ids of the operations on which the epoch builds.
        """
        if self.unknown is not None:
            raise self.unknown
        if not self._draft.needs_epoch:
            return None
        state = self._build_next_state()
        expired = self._motions.list_expired()
        return conclude_epoch(self._draft.previous, basis, state, list(self.effects), expired)

    def motions(self) -> Mapping[bytes, Motion]:
        """Return all motions that no epoch has decided, with their supporters, including those that have passed."""
        return {**self._motions.open, **self._motions.passed}

    def passed(self, motion: bytes) -> bool:
        """Return whether enough members support a motion, so that it takes effect or lapses with the next epoch."""
        return motion in self._motions.passed

    def count(self, motion: Motion) -> tuple[Sequence[Motion], MotionCount]:
        """Return the motions whose assents count for `motion`, and their count, as `OpenMotions.count` does."""
        return self._motions.count(motion)

    def count_answers(self, parent: bytes, ballot: bytes) -> AnswerCount:
        """Count the members' answers to a parent's ballot, including those that no epoch has absorbed."""
        return self._motions.leads.count((parent, ballot))

    def map_parts(self, parent: bytes, ballot: bytes) -> dict[Membership, Part]:
        """Map the members who would have a part in a question's tally now to that part, even if they are too few."""
        return self._motions.recounts.map_parts((parent, ballot))

    def needs_recount(self, parent: bytes, ballot: bytes) -> bool:
        """Return whether a question's recorded lead is out of date, or its answers are half as old as they may get."""
        return self._motions.recounts.is_needed((parent, ballot))

    def has_new_tally(self, parent: bytes, ballot: bytes) -> bool:
        """Return whether counting a question's tally now would record other shares, or other parts behind them."""
        return self._motions.recounts.has_new_tally((parent, ballot))

    def is_request_waiting(self, parent: bytes, ballot: bytes, teller: bytes) -> bool:
        """Return whether a teller has asked for a question's tally, and only further tellers can have it counted."""
        return self._motions.recounts.is_request_waiting((parent, ballot), teller)

    def ended(self, motion: Motion, assent: bytes) -> tuple[Literal["decided", "voted"], bytes] | None:
        """Return why an assent no longer counts although it was not withdrawn, as `OpenMotions.ended` does."""
        return self._motions.ended(motion, assent)

    def state(self) -> EpochState:
        """Return the council's last epoch, updated with the decisions that were made since.

        The result lacks the open motions, and the number and digest that it gets when it is signed as an epoch.
        """
        if self._complete_state is None:
            self._draft.absorb_passive()
            earlier = self._draft.previous.barred
            barred = earlier | self._barred if self._barred else earlier
            self._complete_state = replace(self._draft.state, acts=self._postponed_acts.freeze(), barred=barred)
        return self._complete_state

    def _build_next_state(self) -> EpochState:
        turns = tuple(self._draft.turns[-MAX_TURNS:])
        count = self._draft.forgotten_count + len(self._draft.turns)
        history = DecisionHistory(
            dict(self._motions.rivals.settled),
            dict(self._motions.refused),
            self._draft.retractions.known,
            turns,
            count,
            tuple(self._waiting),
            dict(self._draft.late),
            dict(self.decided_twins),
            dict(self._motions.recounts.askers),
        )
        return replace(self.state(), motions=self._motions.open, history=history)

    # --- the order of decisions -------------------------------------------------------------------

    def _start(self, facts: list[GoverningOperation]) -> None:
        # Epochs of other councils are absorbed once, so that each council advances by one step in an epoch.
        self._draft.state = absorb_operations(
            self._draft.state, [fact for fact in facts if isinstance(fact.body, CarriedEpochs)]
        )
        self._pools = self._draft.state.carried
        self._draft.state, carried, self._draft.needs_epoch = absorb_carried_epochs(self._draft.state)
        self._draft.record_effects(carried)
        self._retry_own_acts()
        self._process_facts(facts)

    def _process_facts(self, facts: Sequence[GoverningOperation]) -> None:
        operations = [fact for fact in facts if not isinstance(fact.body, CarriedEpochs)]
        self._motions.prepare(operations)
        for index, fact in enumerate(operations):
            if self._draft.is_finished():
                self._waiting += self._list_postponed(operations[index:])
                return
            was_forming = self._draft.state.forming
            try:
                self._process_fact(fact)
                if was_forming and not self._draft.state.forming:
                    # These were on hold while the council was below its minimum size.
                    self._retry_own_acts()
                    self._motions.apply_all_due(fact.id)
            except UnknownRules as error:
                self._waiting = self._list_postponed(operations[index:])
                self.unknown = error
                return

    def _list_postponed(self, facts: list[GoverningOperation]) -> list[GoverningOperation]:
        """Return copies of the operations (`facts`) that did not fit into this epoch, for use in the next epoch.

        The operations take effect after everything that this epoch decides, so if their `epoch` field names the
        previous epoch, it is changed to this one.
        """
        previous = self._draft.previous.number
        return [replace(fact, epoch=self._draft.number) if fact.epoch == previous else fact for fact in facts]

    def _process_fact(self, fact: GoverningOperation) -> None:
        body = fact.body
        member = fact.membership
        if isinstance(body, self._members_only_bodies) and not self._draft.is_author_on_roll(fact):
            return  # The author could not have signed this with knowledge of the latest decisions.
        if isinstance(body, BallotAcceptance) and self._draft.rules.one_door and not self._is_in_term(body):
            return
        if isinstance(body, Decision):
            apply_certificate(self._draft, self._motions, fact.id, body)
        elif isinstance(body, AgendaNotice):
            self._draft.state, effect = apply_notice(self._draft.state, self._draft.number, fact, body)
            if effect is not None:
                self._draft.record_decision(effect, fact.id)
        elif isinstance(body, Recount):
            self._motions.recounts.apply(fact, body)
        elif isinstance(body, OWN_ACT_BODIES):
            self._add_own_act(fact)
        elif isinstance(body, Move):
            self._motions.add_motion(fact, body)
        elif isinstance(body, Assent | Withdraw | EffectVote):
            assert member is not None
            if isinstance(body, Assent):
                self._motions.add_assent(fact, body.motion, member)
            elif isinstance(body, EffectVote):
                self._motions.apply_effect_vote(fact.id, body, member)
            else:
                self._motions.withdraw_assent(body.assent, member, fact.id)
        elif self._draft.retractions.note(self._draft.state, fact):
            self._draft.passive.append(fact)
            if isinstance(body, Choose) and len(self._draft.state.members) == 1:
                self._draft.absorb_passive()  # The choice of the only member is a decision.
            elif isinstance(body, Accept):
                self._admit_chosen(fact)

    def _is_in_term(self, acceptance: BallotAcceptance) -> bool:
        """Return whether a ballot's tellers, and their quorum, are exactly those who sign this epoch."""
        previous = self._draft.previous
        serving = {teller.key for teller in previous.tellers}
        return set(acceptance.tellers) == serving and acceptance.quorum == TELLER_PROFILES[previous.profile].q

    def _admit_chosen(self, request: GoverningOperation) -> None:
        """Admit an applicant at once if the council's only member had selected them in advance with `council.choose`.

        Applicants who were selected while the council had several members still need the members' signatures.
        """
        permit = permit_chosen_applicant(self._draft.state, request.subject or b"", request.id)
        if permit is None:
            return
        self._draft.absorb_passive()
        try:
            self._draft.state, effect = apply_permitted(self._draft.state, self._draft.number, permit)
        except LapsedEffect:
            return  # The members can still admit the applicant later, for example when there is room again.
        self._draft.decision_count += 1
        self._draft.record_decision(add_cause(effect, reason=request.id), request.id)

    # --- members' own acts ------------------------------------------------------------------------

    def _add_own_act(self, fact: GoverningOperation) -> None:
        """Apply an act, or postpone it."""
        if self._must_wait(fact):
            self._postponed_acts.add(fact)
        else:
            self._apply_own_act(fact)

    def _retry_own_acts(self) -> None:
        """Apply the postponed acts that no longer have to wait."""
        for fact, is_delayed in self._postponed_acts.take(self._must_wait):
            if is_delayed:
                self._draft.delayed.add(fact.id)
            self._apply_own_act(fact)

    def _must_wait(self, fact: GoverningOperation) -> bool:
        """Return whether an act is postponed. If it exceeds `MAX_ACTS_EACH`, so are the member's later ones."""
        member = fact.membership
        assert member is not None
        is_exempt = isinstance(fact.body, RevokeDevice | Leave)
        is_on_hold = self._draft.state.forming and isinstance(fact.body, Absent | Return)
        if not is_exempt and self._acts[member, type(fact.body)] == MAX_ACTS_EACH:
            self._postponed_members.add(member)
        return is_on_hold or self._draft.size >= MAX_EFFECTS or (not is_exempt and member in self._postponed_members)

    def _apply_own_act(self, fact: GoverningOperation) -> None:
        body = fact.body
        member = fact.membership
        assert member is not None
        if isinstance(body, EnrolDevice | EnrolProgram):
            key = body.membership, body.device
            if key in self._barred or key in self._draft.previous.barred:
                return
        if isinstance(body, Leave) and len(self._draft.state.members) == 2:
            self._draft.absorb_passive()  # Earlier choices must not count as those of the only member.
        state, effect = apply_own_act(self._draft.state, fact)
        if state.barred:  # Left in the state, all would be copied for each further one.
            self._barred |= state.barred
            state = replace(state, barred=frozenset())
        self._draft.state = state
        if effect is not None:
            self._acts[member, type(body)] += 1
            self._draft.record_decision(add_cause(effect, reason=fact.id), fact.id)
