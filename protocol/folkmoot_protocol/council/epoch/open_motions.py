"""The open motions while the next epoch is computed: collect their assents, and decide those that are due (7.7)."""

from bisect import bisect_left, bisect_right
from collections.abc import Container, Iterable, Iterator, Sequence
from dataclasses import replace
from typing import Literal

from ...ids import Membership
from ..charter import UnknownRules
from ..epoch_entry import add_cause
from ..operations.kinds import Adopt, Effect, Erasure, Move
from .decision_history import SettledSubject
from .door import Permit, add_door_to_count, permit_motion, permit_twin
from .draft import EpochDraft
from .effect_subjects import (
    EffectSubject,
    encode_normalized_effect,
    is_only_part,
    is_spent,
    list_settled_subjects,
    list_subjects,
)
from .leading_answers import LeadingAnswers
from .motions import MotionCount, can_decide_while_forming, count_assents
from .record import EffectVote, EpochState, GoverningOperation, LapsedEffect, Motion, absorb_operations
from .recounts import Recounts
from .reserved_subjects import reserve_for_assemblies
from .rival_decisions import RivalDecisions, count_against_rivals
from .standing_answers import StandingAnswers, is_answer, reduce_whole_share
from .state import DecidedEffect, ProposedEffect
from .twins import Twins, compute_twin_key, select_most_signed

__all__ = ["OpenMotions"]


def _add_twin_key(motion: Motion) -> Motion:
    return replace(motion, twin_key=compute_twin_key(motion.effect))


class OpenMotions:
    """The motions that no epoch has decided. Each takes effect in `draft` once its count is met
    and it passes the door.
    """

    def __init__(self, draft: EpochDraft) -> None:
        self._draft = draft
        previous = draft.previous
        self.rivals = RivalDecisions(previous.history.settled, draft.order)
        self.refused = dict(previous.history.refused)
        self._erasures: dict[bytes, list[GoverningOperation]] = {}  # By the operation that they erase.
        self.open = dict(previous.motions)
        self.passed: dict[bytes, Motion] = {}
        self._assent_authors = {  # Maps an assent to its motion and author.
            assent: (id, member) for id, motion in self.open.items() for assent, (member, _) in motion.assents.items()
        }
        self._twins: Twins | None = None
        if self._draft.rules.twins_count_together:
            self.open.update({id: _add_twin_key(motion) for id, motion in self.open.items() if not motion.twin_key})
            self._twins = draft.twins = Twins(self.open, draft.order, self._draft.find_first_young())
        self._counted: dict[bytes, tuple[Sequence[Motion], MotionCount]] = {}  # By twin key.
        self._passed_counts: dict[bytes, tuple[Sequence[Motion], MotionCount]] = {}
        self.decided_twins: dict[bytes, bytes] = {}
        """A motion whose assents ended because its twin was decided -> that twin."""
        self._copied_motions: set[bytes] = set()  # Their assents were copied, and may be modified here.
        self._encoded_effects: dict[bytes, bytes] = {}  # Caches the encoded effect of each motion.
        self._fewest: tuple[EpochState, dict[bytes, int]] = draft.state, {}  # Caches `_count_fewest_needed`.
        self._answers = StandingAnswers(draft, self.open, self._end_assents)
        self.leads = LeadingAnswers(draft, self._answers, self.rivals, self.refused)
        self.recounts = Recounts(draft, self._answers, self.leads, self.refused)

    def prepare(self, facts: Iterable[GoverningOperation]) -> None:
        """Prepare for further operations, before the first of them is processed."""
        # Callers may still have the earlier assents.
        self._counted = {}
        self._copied_motions = set()
        for fact in facts:
            if isinstance(fact.body, Erasure):
                self._erasures.setdefault(fact.body.operation, []).append(fact)

    def apply_all_due(self, cause: bytes) -> None:
        """Decide all motions that are due, in the order of their ids, as far as the epoch has room."""
        for motion in sorted(self.open):
            if not self._draft.is_finished() and motion in self.open:  # It may have been decided as a twin.
                self._apply_if_due(motion, cause)

    def list_expired(self) -> list[bytes]:
        """List the open motions that are too old to be decided."""
        return [id for id, motion in self.open.items() if self._is_stale(motion)]

    def add_motion(self, fact: GoverningOperation, body: Move) -> None:
        """Open a motion with its mover's assent."""
        assert fact.membership is not None
        # A motion follows everything that this epoch decided before it, but only the earlier epochs' decisions that it
        # knew of.
        missed = bisect_left(self._draft.turns, self._draft.number) - bisect_right(self._draft.turns, fact.epoch)
        after = self._draft.forgotten_count + len(self._draft.turns) - max(0, missed)
        motion = Motion(fact.id, fact.epoch, body.effect, {}, time=fact.time, after=after)
        if self._twins is not None:
            motion = _add_twin_key(motion)
            self._twins.add_motion(motion)
        self.open[fact.id] = motion
        self.add_assent(fact, fact.id, fact.membership)

    def add_assent(self, fact: GoverningOperation, motion: bytes, member: Membership) -> None:
        """Count an assent, and decide its motion if that is due."""
        if motion not in self.open:
            if self._draft.is_author_on_roll(fact):
                self.rivals.support_motion(motion, member)
            return
        if is_spent(self._draft.state, self.open[motion].effect):
            return
        wish = self._encode_motion(self.open[motion])
        opposing = self.refused.get((member, wish))
        if opposing is not None and not self._draft.order.follows(fact.id, opposing):
            return
        assents = self._copy_assents(motion)
        author = (member, fact.author)
        for earlier in [id for id, signer in assents.items() if signer == author]:
            if earlier not in self.open[motion].withdrawn and not self._draft.order.knows(fact.id, earlier):
                return  # This was signed on an outdated copy of the log, so the existing assent stays.
            if self._twins is not None:
                self._twins.end_assents(self.open[motion], [earlier])
            del assents[earlier]
            self._assent_authors.pop(earlier, None)  # An epoch in between would have dropped it too.
        self._assent_authors[fact.id] = motion, member
        assents[fact.id] = member, fact.author
        if self._twins is not None and not self._is_stale(self.open[motion]):
            self._twins.add_assent(self.open[motion], fact.id)
            self.rivals.support_effect(self.open[motion].effect, wish, member)
        effect = self.open[motion].effect
        is_young = not self._is_stale(self.open[motion])
        if is_young and is_answer(self._draft.state, effect):
            self._answers.add(self.open[motion], fact.id)
        self._apply_if_due(motion, fact.id)
        if is_young:
            self.leads.recount(effect, fact.id)

    def _apply_if_due(self, id: bytes, cause: bytes) -> None:
        """Apply the open motion with this id, or one of its twins, if enough members support it now.

        cause: the id of the operation that prompted this check, such as the latest signature in favour.
        """
        motion = self.open[id]
        is_on_hold = self._draft.state.forming and not can_decide_while_forming(
            self._draft.state.charter, motion.effect
        )
        if is_on_hold or self._is_stale(motion):
            return
        signers = len(motion.assents) if self._twins is None else self._twins.count_signers(motion)
        if signers < self._count_fewest_needed(motion):
            return  # A count reads the whole roll, and most assents are far from deciding anything.
        candidates = [motion] if self._twins is None else self._twins.list_candidates(motion, self._draft.state.members)
        for candidate in candidates:
            sample = candidate if self._twins is None else self._twins.sample(candidate)
            count = count_assents(self._draft.state, sample, self._draft.fresh)
            permit = permit_motion(self._draft.state, sample, count)
            if permit is not None and self._is_stronger(candidate, count):
                self._decide_motion(candidate, permit, count, cause)
                return

    def _count_fewest_needed(self, motion: Motion) -> int:
        """Return how many supporters a motion needs at least. Assents of absent members can only raise that."""
        state = self._draft.state
        if self._fewest[0] is not state:
            self._fewest = state, {}
        fewest = self._fewest[1]
        key = motion.twin_key or motion.id
        if key not in fewest:
            fewest[key] = count_assents(state, replace(motion, assents={}), self._draft.fresh).needed
        return fewest[key]

    def _decide_motion(self, motion: Motion, permit: Permit, count: MotionCount, cause: bytes) -> None:
        twins = list[Motion]()
        if self._twins is not None:
            twins = self._twins.list_twins(motion)
            joined = self._twins.join(motion)
            count = count_assents(self._draft.state, joined, self._draft.fresh)
            motion = select_most_signed(twins, joined, count.yes)
            permit = permit_twin(permit, motion)
            self._passed_counts[motion.id] = twins, count_assents(self._draft.previous, joined)
        id = motion.id
        self._draft.absorb_passive()
        del self.open[id]
        self.passed[id] = motion
        self._draft.decision_count += 1
        try:
            state = self._absorb_unknown_erasures(motion.effect, cause)
            state = reserve_for_assemblies(state, motion.effect, "motion")
            effect = self._draft.apply_permitted(state, permit, cause, by_ballot=False)
            self.end_rival_assents(
                list_settled_subjects(motion.effect),
                SettledSubject(cause, id, count.yes, self.encode_effect(motion.effect)),
            )
        except LapsedEffect as lapse:
            effect = self._draft.build_lapse_record(lapse, motion.effect)
        except UnknownRules:
            self.open[id] = self.passed.pop(id)
            raise
        if self._twins is not None:
            self._twins.end_assents(motion, motion.assents)
        for twin in twins:
            if twin.id != id:
                self._end_assents(twin.id, twin.assents)
                self.decided_twins[twin.id] = id
        self._draft.record_decision(add_cause(effect, reason=id, assents=list(count.assents)), cause)

    def _absorb_unknown_erasures(self, effect: Effect, last_assent: bytes) -> EpochState:
        """Return the council's state for applying a motion, including any concurrent erasure of the text to be adopted.

        Under the rules `folkmoot/5`, a text that its author has erased is not adopted, even if the last supporter did
        not know of the erasure. For older rules and other motions, the current state is returned.

        effect: the change that the motion proposes.
        last_assent: the id of the last supporter's signature.
        """
        if not self._draft.rules.erased_texts_never_adopted or not isinstance(effect, Adopt):
            return self._draft.state
        erasures = self._erasures.get(effect.version, ())
        return absorb_operations(
            self._draft.state, [fact for fact in erasures if not self._draft.order.follows(fact.id, last_assent)]
        )

    def _is_stale(self, motion: Motion) -> bool:
        return motion.after < self._draft.find_first_young()

    def _copy_assents(self, motion: bytes) -> dict[bytes, tuple[Membership, bytes]]:
        """Return an open motion's assents as a copy that the caller may modify: assent id -> (member, device)."""
        current = self.open[motion]
        if motion not in self._copied_motions:
            self._copied_motions.add(motion)
            current = self.open[motion] = replace(current, assents=dict(current.assents))
        assert isinstance(current.assents, dict)
        return current.assents

    # --- ending assents ---------------------------------------------------------------------------

    def withdraw_assent(self, assent: bytes, member: Membership, cause: bytes) -> None:
        """End a member's assents to the motion that she names by one of them, and to its twins.

        cause: the id of the withdrawal.
        """
        motion, author = self._assent_authors.get(assent, (b"", None))
        if author != member or motion not in self.open:
            return
        motions = {motion}
        if self._twins is not None and not self._is_stale(self.open[motion]):
            motions |= self._twins.list_motions_of(self.open[motion], member)
        for id in motions:
            self._end_assents(id, self._list_assents(id, (member,)))
        if not self._is_stale(self.open[motion]):
            self.leads.recount(self.open[motion].effect, cause)

    def apply_effect_vote(self, vote: bytes, body: EffectVote, member: Membership) -> None:
        """Note a member's latest vote on an effect. A vote against it ends her assents to it."""
        if body.against:
            self.refuse_effect(body.effect, [member], vote)
        else:
            self.refused.pop((member, self.encode_effect(body.effect)), None)
        self.leads.recount(body.effect, vote)

    def refuse_effect(self, effect: ProposedEffect, people: Iterable[Membership], cause: bytes) -> None:
        """Record that `people` oppose a change, and cancel their signatures under open motions that propose it.

        effect: the change, such as admitting a member.
        cause: the id of the vote or decision that shows their opposition. If one of them signs such a motion again
            afterwards, knowing of that operation, the new signature counts.
        """
        encoded = self.encode_effect(effect)
        people = frozenset(people)
        self.refused.update({(member, encoded): cause for member in people})
        for id, motion in list(self.open.items()):
            if type(motion.effect) is type(effect) and self._encode_motion(motion) == encoded:
                self._end_assents(id, self._list_assents(id, people))

    def end_rival_assents(self, subjects: frozenset[EffectSubject], decision: SettledSubject) -> None:
        """Record a decision, and cancel the members' signatures (assents) under open motions that compete with it.

        Only signatures that the decision builds on are cancelled. Later or concurrent ones stay valid.

        subjects: what the decision settled, such as who holds an office. Motions about any of these compete with it.
        """
        self.rivals.settled.update(dict.fromkeys(subjects, decision))
        rivals = [id for id, motion in self.open.items() if subjects & list_subjects(motion.effect)]
        rivals = [id for id in rivals if not is_only_part(self._draft.state, self.open[id].effect)]
        known = self._draft.order.known(decision.by, [assent for id in rivals for assent in self.open[id].assents])
        for id in rivals:
            self._end_assents(id, known & self.open[id].assents.keys())

    def _end_assents(self, motion: bytes, assents: Iterable[bytes]) -> None:
        current = self.open[motion]
        if ended := set(assents) - current.withdrawn:
            self.open[motion] = replace(current, withdrawn=current.withdrawn | ended)
            if self._twins is not None:
                self._twins.end_assents(current, ended)

    def _list_assents(self, motion: bytes, people: Container[Membership]) -> list[bytes]:
        return [assent for assent, (member, _) in self.open[motion].assents.items() if member in people]

    def _encode_motion(self, motion: Motion) -> bytes:
        if motion.id not in self._encoded_effects:
            self._encoded_effects[motion.id] = self.encode_effect(motion.effect)
        return self._encoded_effects[motion.id]

    def encode_effect(self, effect: ProposedEffect | DecidedEffect) -> bytes:
        """Return the form in which two proposals of the same change are equal."""
        if self._draft.rules.answers_lead:  # The noes in a ballot on 2/2 would otherwise not count against a lead.
            effect = reduce_whole_share(effect)
        return encode_normalized_effect(effect, prompt=self._draft.rules.votes_against_ignore_matter)

    # --- counting ---------------------------------------------------------------------------------

    def count(self, motion: Motion) -> tuple[Sequence[Motion], MotionCount]:
        """Return the motions whose assents count for `motion`, and their count by the roll of the latest epoch.

        Of open twins, the one that stays open longest comes first, and among equals the earliest.
        """
        if self._twins is not None and self.passed.get(motion.id) == motion:
            return self._passed_counts[motion.id]
        if self.open.get(motion.id) != motion or self._is_stale(motion):
            return [motion], count_assents(self._draft.previous, motion)
        if self._twins is None:
            return [motion], self._count_for_display(motion, motion)
        if motion.twin_key not in self._counted:
            candidates = self._twins.list_candidates(motion, self._draft.previous.members)
            counts = (self._count_for_display(twin, self._twins.join(twin)) for twin in (*candidates, motion))
            twins = sorted(self._twins.list_twins(motion), key=lambda twin: -twin.after)
            self._counted[motion.twin_key] = twins, max(counts, key=lambda count: len(count.yes | count.unaware))
        return self._counted[motion.twin_key]

    def _count_for_display(self, motion: Motion, merged_motion: Motion) -> MotionCount:
        """Count an open motion by the roll of the latest epoch.

        merged_motion: the same motion, with the assents of its earlier twins too.
        """
        count = count_assents(self._draft.previous, merged_motion)
        rivals = (
            (supporters, count_assents(self._draft.previous, self._select_informed(motion, by)))
            for by, supporters in self._list_unbeaten(motion, count)
        )
        return count_against_rivals(add_door_to_count(self._draft.previous, merged_motion, count), rivals)

    def ended(self, motion: Motion, assent: bytes) -> tuple[Literal["decided", "voted"], bytes] | None:
        """Return why an assent to a motion no longer counts although it was not withdrawn, and what ended it.

        The result is `(reason, operation id)`, or None if the assent counts. The reason is `decided` if the council
        made another decision on the same subject, and `voted` if the member voted against what the motion proposes.
        """
        if assent not in motion.withdrawn:
            return None
        against = self.refused.get((motion.assents[assent][0], self.encode_effect(motion.effect)))
        if against is not None:
            return "voted", against
        settled = (decision.by for decision in self.rivals.list_decisions(motion.effect))
        return next(
            (("decided", operation) for operation in settled if self._draft.order.known(operation, [assent])), None
        )

    def _is_stronger(self, motion: Motion, count: MotionCount) -> bool:
        """Return whether a motion has more supporters than each competing decision, or enough who knew of it."""
        return all(
            count_assents(self._draft.state, self._select_informed(motion, by), self._draft.fresh).met
            for by, _ in self._list_unbeaten(motion, count)
        )

    def _list_unbeaten(self, motion: Motion, count: MotionCount) -> Iterator[tuple[bytes, int]]:
        """Yield the competing decisions that a motion can only override with assents that knew of them."""
        for by, supporters in self.rivals.list_unbeaten(self._draft.state, motion.effect, len(count.yes)):
            if self._twins is not None or not self._draft.order.knows(motion.id, by):
                yield by, supporters

    def _select_informed(self, motion: Motion, decision: bytes) -> Motion:
        """Return a motion with the assents, also to its earlier twins, that have the operation `decision`
        in their past.
        """
        if self._twins is not None:
            return self._twins.sample(motion, decision)
        informed = {id: signer for id, signer in motion.assents.items() if self._draft.order.follows(id, decision)}
        return replace(motion, assents=informed)
