"""Record which answer to a ballot above is in the lead, as long as the council has decided nothing (7.13).

An answer is an assent to an instruction that gives the whole vote to one choice. Its motion is counted like any other.
A lead is no decision: it needs no permit, ends no assent, and only parents under rules that know it read it.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, replace
from heapq import heappop, heappush
from typing import Final

from ...codec import encode
from ...ids import Membership
from ...light_client.instruction import apply_lead
from ..charter import Charter
from ..epoch_entry import LeadEntry
from ..operations.seats import Instruct
from .draft import EpochDraft
from .effect_subjects import encode_normalized_effect, list_subjects
from .record import EpochState, Motion
from .rival_decisions import RivalDecisions

__all__ = ["AnswerCount", "LeadingAnswers", "can_have_leads", "count_fewest_answers", "is_answer"]

_FEWEST_ANSWERS: Final = 3
_FEWEST_PART: Final = 6
_ABSTENTION: Final = encode("abstain")

_Answer = tuple[bytes, bytes]
"""The ids of an assent and of its motion."""
_Answers = dict[tuple[Membership, bytes, bytes], list[_Answer]]
"""(member, device, encoded choice) -> a heap of such answers to one question. Ended ones are dropped when seen."""


@dataclass(frozen=True, slots=True)
class AnswerCount:
    """The members' answers to one question, as the next count finds them.

    groups: each encoded choice, including `abstain` -> its supporters -> the ids of her lowest assent and its motion.
    sides: how many take a side. Those who voted against the best supported answer are among them.
    lead: the encoded choice that leads, or None.
    """

    groups: Mapping[bytes, Mapping[Membership, _Answer]]
    sides: int
    lead: bytes | None


def is_answer(state: EpochState, effect: object) -> bool:
    """Return whether assents to an effect can form a lead. They only do where no council has a seat."""
    if not isinstance(effect, Instruct) or not state.charter.behaviour.answers_lead:
        return False
    return len(effect.split) == 1 and effect.split[0][0] == effect.split[0][1]


def can_have_leads(state: EpochState) -> bool:
    """Return whether an answer can lead in a council, on a question that it has not decided."""
    # Delegates must not outvote the councils that send them, nor one class of members another.
    is_by_heads = not state.seats and state.charter.ballots.classes is None
    return state.charter.behaviour.answers_lead and is_by_heads and not state.forming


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
        self._questions: defaultdict[tuple[bytes, bytes], _Answers] = defaultdict(dict)
        self._aging: defaultdict[tuple[bytes, bytes], dict[int, set[bytes]]] = defaultdict(dict)  # Motions by `after`.
        self._indexed_under: Charter | None = None

    def add(self, motion: Motion, assent: bytes) -> None:
        """Note a new answer, which `motion` already lists. It ends the member's earlier answers with other choices."""
        member, device, choice = self._index(motion, assent)
        if self._draft.state.seats:
            return
        effect = motion.get_effect(Instruct)
        for (who, other_device, other_choice), heap in self._list_standing(effect).items():
            if who == member and other_choice != choice:
                for id, other in filter(self._is_standing, heap):
                    if other_device == device or self._draft.order.knows(assent, id):
                        self._end_assents(other, [id])
        now = self._draft.forgotten_count + len(self._draft.turns)
        aging = self._aging[effect.parent, effect.ballot]
        for after in aging.keys() - {now}:  # Rival answers grow old together.
            for id in filter(self._motions.__contains__, aging.pop(after)):
                if after >= self._draft.find_first_young():
                    self._motions[id] = replace(self._motions[id], after=now)
                    aging.setdefault(now, set()).add(id)

    def recount(self, effect: object, cause: bytes) -> None:
        """Record a change of the lead on the question that `effect` answers, if it is an answer.

        cause: the id of the answer, withdrawal, vote or certificate that was just processed.
        """
        draft = self._draft
        if not is_answer(draft.state, effect):
            return
        assert isinstance(effect, Instruct)
        choice, supporters = self._find_lead(effect)
        last = draft.state.leads.get((effect.parent, effect.ballot))
        if choice == (None if last is None else encode(last.choices[0])):
            return
        entry: LeadEntry = {"kind": "lead", "parent": effect.parent, "ballot": effect.ballot, "reason": cause}
        if supporters:
            answers = sorted(supporters.values())
            entry["choice"] = self._motions[answers[0][1]].get_effect(Instruct).split[0][2]
            entry["assents"] = [assent for assent, _ in answers]
        draft.state = replace(draft.state, leads=apply_lead(draft.state.leads, draft.number, dict(entry)))
        draft.decision_count += 1
        draft.record_decision(entry, cause)

    def list_opponents(self, effect: Instruct) -> set[Membership]:
        """Return the members who give the leading answer, unless that is what `effect` instructs."""
        choice, supporters = self._find_lead(effect)
        is_same = is_answer(self._draft.state, effect) and encode(effect.split[0][2]) == choice
        return set() if is_same else set(supporters)

    def count(self, effect: Instruct) -> AnswerCount:
        """Count the answers to the question of `effect`. This records nothing."""
        state = self._draft.state
        voters = state.list_voters()
        given: defaultdict[Membership, dict[bytes, _Answer]] = defaultdict(dict)
        for (member, device, choice), heap in self._list_standing(effect).items():
            if member in voters and device in voters[member].devices:
                given[member][choice] = min(heap[0], given[member].get(choice, heap[0]))
        groups: dict[bytes, dict[Membership, _Answer]] = {}
        for member, own in given.items():
            # Someone whose devices disagree has no answer until she answers again.
            if len(own) == 1:
                ((choice, answer),) = own.items()
                groups.setdefault(choice, {})[member] = answer
        sides = {choice: group for choice, group in groups.items() if choice != _ABSTENTION}
        if not sides:
            return AnswerCount(groups, 0, None)
        first = max(sides, key=lambda choice: len(sides[choice]))
        size = len(sides[first])
        counted = len(self._list_refusing(sides[first], voters).union(*sides.values()))
        is_enough = 2 * size > counted and state.charter.thresholds["adoption"].met(size, counted)
        leads = is_enough and size >= count_fewest_answers(state) and self._can_lead(effect)
        return AnswerCount(groups, counted, first if leads else None)

    def _can_lead(self, effect: Instruct) -> bool:
        state = self._draft.state
        is_open = effect.parent in state.parents and not list_subjects(effect) & self._rivals.settled.keys()
        return self._draft.rules.answers_lead and is_open and can_have_leads(state)

    def _find_lead(self, effect: Instruct) -> tuple[bytes | None, Mapping[Membership, _Answer]]:
        """Return the encoded choice that leads, or None, and the lowest answer of each of its supporters."""
        if not self._can_lead(effect):
            return None, {}
        count = self.count(effect)
        return count.lead, {} if count.lead is None else count.groups[count.lead]

    def _list_refusing(self, supporters: dict[Membership, _Answer], voters: Iterable[Membership]) -> set[Membership]:
        """Return those who voted, in a ballot of this council, against giving the answer of `supporters`."""
        effect = self._motions[min(supporters.values())[1]].get_effect(Instruct)
        encoded = encode_normalized_effect(Instruct(effect.parent, effect.ballot, [(1, 1, effect.split[0][2])]))
        return {member for member in voters if (member, encoded) in self._refused}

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

    def _index(self, motion: Motion, assent: bytes) -> tuple[Membership, bytes, bytes]:
        effect = motion.get_effect(Instruct)
        key = (*motion.assents[assent], encode(effect.split[0][2]))
        heappush(self._questions[effect.parent, effect.ballot].setdefault(key, []), (assent, motion.id))
        self._aging[effect.parent, effect.ballot].setdefault(motion.after, set()).add(motion.id)
        return key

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
        assent, motion = answer[0], self._motions.get(answer[1])
        is_young = motion is not None and motion.after >= self._draft.find_first_young()
        return motion is not None and is_young and assent in motion.assents and assent not in motion.withdrawn
