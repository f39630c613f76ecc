"""Record which answer to a ballot above is in the lead, as long as the council has decided nothing (7.13).

An answer is an assent to an instruction that gives the whole vote to one choice. Its motion is counted like any other.
A choice leads if enough members give it, and they are more than half of those who take a side.
A lead is no decision: it needs no permit, ends no assent, and only parents under rules that know it read it.

A teller can ask for another count, and for the tally of the answers that are lists (7.14, `tallies.py`).
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Set
from dataclasses import dataclass, replace
from heapq import heappop, heappush
from typing import Final

from msgspec import structs

from ...codec import decode, encode
from ...ids import Membership
from ...light_client.instruction import apply_lead
from ...light_client.tally import Tally, is_list
from ..charter import TELLER_PROFILES, Charter
from ..epoch_entry import EpochEntry, LeadEntry
from ..operations.seats import Instruct, Recount
from .draft import EpochDraft
from .effect_subjects import encode_normalized_effect, list_subjects
from .record import EpochState, GoverningOperation, Motion
from .rival_decisions import RivalDecisions
from .state import DecidedEffect, ProposedEffect
from .tallies import GivenAnswer, Part, add_up_parts, collect_parts, record_tally

__all__ = [
    "AnswerCount",
    "LeadingAnswers",
    "can_have_leads",
    "causes_count",
    "count_fewest_answers",
    "is_answer",
    "is_lead_of_members",
    "reduce_whole_share",
]

_FEWEST_ANSWERS: Final = 3
_FEWEST_PART: Final = 6
"""A lead needs one in so many of the voters who are not away."""
_ABSTENTION: Final = encode("abstain")

_Question = tuple[bytes, bytes]
"""The ids of a parent and of its ballot."""
_Answer = tuple[bytes, bytes]
"""The ids of an assent and of its motion."""
_Supporters = dict[Membership, _Answer]
"""The members who give one choice, each with her lowest answer."""
_Answers = dict[tuple[Membership, bytes, bytes], list[_Answer]]
"""(member, device, encoded choice) -> a heap of such answers to one question. Ended ones are dropped when seen."""


@dataclass(frozen=True, slots=True)
class AnswerCount:
    """The members' answers to one question, as the next count finds them.

    groups: each encoded choice, including `abstain` -> a supporter -> the ids of her lowest assent and its motion.
    sides: how many take a side. Those who voted against the best supported answer are among them.
    lead: the encoded choice that leads, or None.
    """

    groups: Mapping[bytes, _Supporters]
    sides: int
    lead: bytes | None


def is_answer(state: EpochState, effect: object) -> bool:
    """Return whether an effect gives the council's whole vote above to one choice, under rules that record leads."""
    return isinstance(effect, Instruct) and state.charter.behaviour.answers_lead and _is_whole(effect)


def causes_count(state: EpochState, effect: object) -> bool:
    """Return whether an assent to an effect, its withdrawal, or a vote on the effect can change a recorded lead."""
    if not isinstance(effect, Instruct) or not _is_whole(effect):
        return False
    # After a return to older rules, no one could otherwise end a lead from before.
    return state.charter.behaviour.answers_lead or (effect.parent, effect.ballot) in state.leads


def reduce_whole_share(effect: ProposedEffect | DecidedEffect) -> ProposedEffect | DecidedEffect:
    """Return an effect with 1/1 in place of a whole share such as 2/2."""
    if isinstance(effect, Instruct) and _is_whole(effect):
        return structs.replace(effect, split=[(1, 1, effect.split[0][2])])
    return effect


def can_have_leads(state: EpochState) -> bool:
    """Return whether an answer can lead in a council, on a question that it has not decided."""
    # Delegates must not outvote the councils that send them, nor one class of members another.
    is_by_heads = not state.seats and state.charter.ballots.classes is None
    return state.charter.behaviour.answers_lead and is_by_heads and not state.forming


def is_lead_of_members(entry: EpochEntry) -> bool:
    """Return whether an entry begins or ends a lead among the members' answers. A relay's `lead` does neither."""
    return entry["kind"] == "lead" and "record" not in entry


def count_fewest_answers(state: EpochState) -> int:
    """Return how many members must give the same answer before it leads."""
    present = sum(not member.absent for member in state.list_voters().values())
    return max(_FEWEST_ANSWERS, -(-present // _FEWEST_PART))


class LeadingAnswers:
    """Counts the answers among the open `motions`.

    refused: its keys are the members who voted against an effect, each with that effect. The caller changes it.
    end_assents: ends these assents to the motion with this id.
    """

    def __init__(
        self,
        draft: EpochDraft,
        motions: dict[bytes, Motion],
        rivals: RivalDecisions,
        refused: Mapping[tuple[Membership, bytes], bytes],
        end_assents: Callable[[bytes, Iterable[bytes]], None],
    ) -> None:
        self._draft = draft
        self._motions = motions
        self._rivals = rivals
        self._refused = refused
        self._end_assents = end_assents
        self._questions: defaultdict[_Question, _Answers] = defaultdict(dict)
        self._aging: defaultdict[_Question, dict[int, set[bytes]]] = defaultdict(dict)  # Motions by `after`.
        self._indexed_under: Charter | None = None
        self.askers = dict(draft.previous.history.askers)
        """As in `DecisionHistory`."""

    def add(self, motion: Motion, assent: bytes) -> None:
        """Note a new answer, which `motion` already lists.

        Unless the council has seats, it ends the member's earlier answers with other choices, and makes the question's
        motions young again.
        """
        self._index(motion, assent)
        if not self._draft.state.seats:
            self._end_earlier_answers(motion, assent)
            self._renew_motions(motion.get_effect(Instruct))

    def _end_earlier_answers(self, motion: Motion, assent: bytes) -> None:
        """End a member's answers with other choices, if the device of `assent` signed them, or they are in its past."""
        member, device = motion.assents[assent]
        effect = motion.get_effect(Instruct)
        choice = _encode_choice(effect)
        for (other_member, other_device, other_choice), heap in self._list_standing(effect).items():
            if other_member != member or other_choice == choice:
                continue
            for other_assent, other_motion in filter(self._is_standing, heap):
                if other_device == device or self._draft.order.knows(assent, other_assent):
                    self._end_assents(other_motion, [other_assent])

    def _renew_motions(self, effect: Instruct) -> None:
        """Make the young motions on a question as young as a new one, so that rival answers grow old together."""
        now = self._count_decisions()
        aging = self._aging[effect.parent, effect.ballot]
        for after in aging.keys() - {now}:
            for id in filter(self._motions.__contains__, aging.pop(after)):
                if after >= self._draft.find_first_young():
                    self._motions[id] = replace(self._motions[id], after=now)
                    aging.setdefault(now, set()).add(id)

    def recount(self, effect: object, cause: bytes) -> None:
        """Record a change of the lead on the question that `effect` answers, if it is an answer.

        cause: the id of the answer, withdrawal, vote or certificate that was just processed.
        """
        if not isinstance(effect, Instruct) or not causes_count(self._draft.state, effect):
            return
        self._record_lead(effect, cause)

    def apply_recount(self, fact: GoverningOperation, body: Recount) -> None:
        """Count a question again, unless the teller that asks for it has been replaced."""
        draft = self._draft
        if not draft.rules.tellers_recount or all(teller.key != fact.author for teller in draft.state.tellers):
            return
        question = Instruct(body.parent, body.ballot, [])
        if not draft.state.seats:
            self._update_index()
            self._renew_motions(question)
        self._record_lead(question, fact.id)
        if body.tally:
            self._ask_for_tally((body.parent, body.ballot), fact)

    def _ask_for_tally(self, question: _Question, fact: GoverningOperation) -> None:
        """Note a teller's request, and count the tally once an honest teller must be among those who have asked.

        A dishonest one could otherwise count only its friends' answers, or fill the table with invented questions.
        """
        askers = self.askers.pop(question, frozenset()) | {fact.author}
        if self._includes_honest(askers):
            record_tally(self._draft, question, self.count_tally(Instruct(*question, [])), fact.id)
        else:
            self.askers[question] = askers

    def _includes_honest(self, keys: Set[bytes]) -> bool:
        state = self._draft.state
        return sum(teller.key in keys for teller in state.tellers) > TELLER_PROFILES[state.profile].f

    def is_request_waiting(self, question: _Question, teller: bytes) -> bool:
        """Return whether a teller has asked for a question's tally, and only further tellers can have it counted."""
        askers = self.askers.get(question, frozenset())
        return teller in askers and not self._includes_honest(askers)

    def needs_recount(self, effect: Instruct) -> bool:
        """Return whether a count would change the question's lead, or renew answers that are half as old as allowed."""
        draft = self._draft
        if self._find_lead(effect)[0] != self._get_recorded_lead(effect):
            return True
        ages = (
            self._count_decisions() - self._motions[heap[0][1]].after for heap in self._list_standing(effect).values()
        )
        return not draft.state.seats and 2 * max(ages, default=0) >= draft.state.charter.durations.motion_epochs

    def _count_decisions(self) -> int:
        return self._draft.forgotten_count + len(self._draft.turns)

    def _get_recorded_lead(self, effect: Instruct) -> bytes | None:
        recorded = self._draft.state.leads.get((effect.parent, effect.ballot))
        return None if recorded is None else encode(recorded.choices[0])

    def _record_lead(self, effect: Instruct, cause: bytes) -> None:
        draft = self._draft
        choice, supporters = self._find_lead(effect)
        if choice == self._get_recorded_lead(effect):
            return
        entry: LeadEntry = {"kind": "lead", "parent": effect.parent, "ballot": effect.ballot, "reason": cause}
        if supporters:
            entry["choice"] = self._get_effect(supporters).split[0][2]
            entry["assents"] = sorted(assent for assent, _ in supporters.values())
        draft.state = replace(draft.state, leads=apply_lead(draft.state.leads, draft.number, dict(entry)))
        draft.decision_count += 1
        draft.record_decision(entry, cause)

    def list_opponents(self, effect: Instruct) -> set[Membership]:
        """Return the members who give the leading answer or a list of a tally, unless `effect` instructs just that."""
        own = _encode_choice(effect) if is_answer(self._draft.state, effect) else None
        choice, supporters = self._find_lead(effect)
        parts = {} if self._draft.state.seats else self._collect_parts(effect)
        others = {member for member, part in parts.items() if own not in part.shares}
        return others if choice == own else others.union(supporters)

    def count_tally(self, effect: Instruct) -> Tally | None:
        """Count the tally of the question of `effect`, or return None if it has none. This records nothing."""
        parts = self._collect_parts(effect)
        return add_up_parts(self._draft.state, parts, self._list_refusing_any(effect)) if parts else None

    def _collect_parts(self, effect: Instruct) -> dict[Membership, Part]:
        """Map each member who has a part in the question of `effect` to it. Empty unless the question has a tally."""
        state = self._draft.state
        is_by_heads = state.charter.ballots.classes is None and not state.forming
        # Where councils have the last word, their delegates must not be able to end it by deciding first.
        is_open = effect.parent in state.parents and (state.refers or not self._is_decided(effect))
        if not (self._draft.rules.answers_tallied and is_by_heads and is_open):
            return {}
        parts = collect_parts(state, (effect.parent, effect.ballot), self._map_given(effect))
        fewest = len(state.list_voters()) // 2 + 1 if state.seats else count_fewest_answers(state)
        return parts if len(parts) >= fewest else {}

    def _map_given(self, effect: Instruct) -> dict[Membership, GivenAnswer]:
        """Map each voter who gives a choice to it. A delegate gives none in a motion from after her mandate."""
        given: dict[Membership, GivenAnswer] = {}
        for supporters in self._group_answers(effect).values():
            for member, (assent, id) in supporters.items():
                motion = self._motions[id]
                seat = self._draft.state.members[member].seat
                if seat is None or seat.speaks(motion.time):
                    given[member] = GivenAnswer(assent, motion.get_effect(Instruct).split[0][2])
        return given

    def _list_refusing_any(self, effect: Instruct) -> set[Membership]:
        """Return the voters who voted, in a ballot of this council, against any list on the question of `effect`."""
        voters = self._draft.state.list_voters()
        votes = ((member, encoded) for member, encoded in self._refused if effect.ballot in encoded)
        return {member for member, encoded in votes if member in voters and _is_list_on(effect, encoded)}

    def count(self, effect: Instruct) -> AnswerCount:
        """Count the answers to the question of `effect`. This records nothing."""
        state = self._draft.state
        groups = self._group_answers(effect)
        sides = {choice: group for choice, group in groups.items() if choice != _ABSTENTION}
        if not sides:
            return AnswerCount(groups, 0, None)
        first = max(sides, key=lambda choice: len(sides[choice]))
        size = len(sides[first])
        taking_sides = len(self._list_refusing(sides[first]).union(*sides.values()))
        is_enough = 2 * size > taking_sides and state.charter.thresholds["adoption"].met(size, taking_sides)
        is_leading = is_enough and size >= count_fewest_answers(state) and self._can_lead(effect)
        return AnswerCount(groups, taking_sides, first if is_leading else None)

    def _group_answers(self, effect: Instruct) -> dict[bytes, _Supporters]:
        """Map each encoded choice that voters give to the question of `effect` to its supporters."""
        voters = self._draft.state.list_voters()
        given: defaultdict[Membership, dict[bytes, _Answer]] = defaultdict(dict)
        for (member, device, choice), heap in self._list_standing(effect).items():
            if member in voters and device in voters[member].devices:
                given[member][choice] = min(heap[0], given[member].get(choice, heap[0]))
        groups: dict[bytes, _Supporters] = {}
        for member, own in given.items():
            # Someone whose devices disagree has no answer until she answers again.
            if len(own) == 1:
                ((choice, answer),) = own.items()
                groups.setdefault(choice, {})[member] = answer
        return groups

    def _can_lead(self, effect: Instruct) -> bool:
        state = self._draft.state
        is_open = effect.parent in state.parents and not self._is_decided(effect)
        return self._draft.rules.answers_lead and is_open and can_have_leads(state)

    def _is_decided(self, effect: Instruct) -> bool:
        return bool(list_subjects(effect) & self._rivals.settled.keys())

    def _find_lead(self, effect: Instruct) -> tuple[bytes | None, _Supporters]:
        """Return the encoded choice that leads on the question of `effect`, or None, and its supporters."""
        count = self.count(effect)
        if count.lead is None:
            return None, {}
        return count.lead, count.groups[count.lead]

    def _list_refusing(self, supporters: _Supporters) -> set[Membership]:
        """Return the voters who voted, in a ballot of this council, against giving the answer of `supporters`."""
        encoded = encode_normalized_effect(reduce_whole_share(self._get_effect(supporters)))
        return {member for member in self._draft.state.list_voters() if (member, encoded) in self._refused}

    def _update_index(self) -> None:
        """List all answers anew under another charter, which can make motions young again that were too old."""
        charter = self._draft.state.charter
        if charter is self._indexed_under:
            return
        self._indexed_under = charter
        self._questions.clear()
        self._aging.clear()
        for motion in self._motions.values():
            if is_answer(self._draft.state, motion.effect):
                for assent in motion.assents:
                    self._index(motion, assent)

    def _get_effect(self, supporters: _Supporters) -> Instruct:
        _, motion = min(supporters.values())
        return self._motions[motion].get_effect(Instruct)

    def _index(self, motion: Motion, assent: bytes) -> None:
        effect = motion.get_effect(Instruct)
        key = (*motion.assents[assent], _encode_choice(effect))
        heappush(self._questions[effect.parent, effect.ballot].setdefault(key, []), (assent, motion.id))
        self._aging[effect.parent, effect.ballot].setdefault(motion.after, set()).add(motion.id)

    def _list_standing(self, effect: Instruct) -> _Answers:
        """Return the answers to the question of `effect`. The first of each heap has not ended."""
        self._update_index()
        answers = self._questions[effect.parent, effect.ballot]
        for key, heap in list(answers.items()):
            while heap and not self._is_standing(heap[0]):
                heappop(heap)
            if not heap:
                del answers[key]
        return answers

    def _is_standing(self, answer: _Answer) -> bool:
        assent, id = answer
        motion = self._motions.get(id)
        if motion is None or motion.after < self._draft.find_first_young():
            return False
        return assent in motion.assents and assent not in motion.withdrawn


def _is_whole(effect: Instruct) -> bool:
    return len(effect.split) == 1 and effect.split[0][0] == effect.split[0][1]


def _is_list_on(question: Instruct, encoded: bytes) -> bool:
    """Return whether a normalized effect gives the whole vote on a question to one list."""
    fields = decode(encoded, len(encoded))
    is_same = (fields["kind"], fields.get("parent"), fields.get("ballot")) == (
        "instruct",
        question.parent,
        question.ballot,
    )
    return is_same and [(a, b, is_list(choice)) for a, b, choice in fields.get("split", ())] == [(1, 1, True)]


def _encode_choice(answer: Instruct) -> bytes:
    return encode(answer.split[0][2])
