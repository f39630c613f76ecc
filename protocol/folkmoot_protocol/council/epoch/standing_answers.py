"""Keep track of the members' answers to ballots above: which of them stand, and who gives which choice (7.13).

An answer is an assent to an instruction that gives the whole vote to one choice. Its motion is counted like any other.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field, replace
from heapq import heappop, heappush

from msgspec import structs

from ...codec import encode
from ...ids import Membership
from ..charter import Charter
from ..operations.seats import Instruct
from .draft import EpochDraft
from .record import EpochState, Motion
from .state import DecidedEffect, ProposedEffect

__all__ = ["Question", "StandingAnswers", "Supporters", "encode_choice", "is_answer", "is_whole", "reduce_whole_share"]

Question = tuple[bytes, bytes]
"""The ids of a parent and of a ballot there or further up."""
_Answer = tuple[bytes, bytes]
"""The ids of an assent and of its motion."""
Supporters = dict[Membership, _Answer]
"""The members who give one choice, each with her lowest answer."""
_Answers = dict[tuple[Membership, bytes, bytes], list[_Answer]]
"""(member, device, encoded choice) -> a heap of such answers to one question. Ended ones are dropped when seen."""


def is_whole(effect: Instruct) -> bool:
    """Return whether an instruction gives the whole vote to one choice."""
    return len(effect.split) == 1 and effect.split[0][0] == effect.split[0][1]


def is_answer(state: EpochState, effect: object) -> bool:
    """Return whether an effect gives the council's whole vote above to one choice, under rules that record leads."""
    return isinstance(effect, Instruct) and state.charter.behaviour.answers_lead and is_whole(effect)


def reduce_whole_share(effect: ProposedEffect | DecidedEffect) -> ProposedEffect | DecidedEffect:
    """Return an effect with 1/1 in place of a whole share such as 2/2."""
    if isinstance(effect, Instruct) and is_whole(effect):
        return structs.replace(effect, split=[(1, 1, effect.split[0][2])])
    return effect


def encode_choice(answer: Instruct) -> bytes:
    """Return the CBOR of the choice that gets the whole vote."""
    return encode(answer.split[0][2])


@dataclass(slots=True)
class _Index:
    """The answers to one question.

    unread: the ids of the motions that the other fields lack. Most epochs never ask about most questions.
    aging: the ids of the motions, by their `after`.
    """

    unread: list[bytes] = field(default_factory=list)
    answers: _Answers = field(default_factory=dict)
    aging: dict[int, set[bytes]] = field(default_factory=dict)

    def add(self, motion: Motion, assents: Iterable[bytes]) -> None:
        choice = encode_choice(motion.get_effect(Instruct))
        for assent in assents:
            heappush(self.answers.setdefault((*motion.assents[assent], choice), []), (assent, motion.id))
            self.aging.setdefault(motion.after, set()).add(motion.id)


class StandingAnswers:
    """The answers among the open `motions`.

    end_assents: ends these assents to the motion with this id.
    """

    def __init__(
        self, draft: EpochDraft, motions: dict[bytes, Motion], end_assents: Callable[[bytes, Iterable[bytes]], None]
    ) -> None:
        self._draft = draft
        self._motions = motions
        self._end_assents = end_assents
        self._indexes: defaultdict[Question, _Index] = defaultdict(_Index)
        self._indexed_under: Charter | None = None

    def add(self, motion: Motion, assent: bytes) -> None:
        """Note a new answer, which `motion` already lists.

        Unless the council has seats, it ends the member's earlier answers with other choices, and makes the question's
        motions young again.
        """
        question = _get_question(motion)
        self._read_index(question).add(motion, [assent])
        if not self._draft.state.seats:
            self._end_earlier_answers(motion, assent)
            self.renew_motions(question)

    def _end_earlier_answers(self, motion: Motion, assent: bytes) -> None:
        """End a member's answers with other choices, if the device of `assent` signed them, or they are in its past."""
        member, device = motion.assents[assent]
        choice = encode_choice(motion.get_effect(Instruct))
        for (other_member, other_device, other_choice), heap in self._read_index(_get_question(motion)).answers.items():
            if other_member != member or other_choice == choice:
                continue
            for other_assent, other_motion in filter(self._is_standing, heap):
                if other_device == device or self._draft.order.knows(assent, other_assent):
                    self._end_assents(other_motion, [other_assent])

    def renew_motions(self, question: Question) -> None:
        """Make the young motions on a question as young as a new one, so that rival answers grow old together."""
        now = self._count_decisions()
        aging = self._read_index(question).aging
        for after in aging.keys() - {now}:
            for id in filter(self._motions.__contains__, aging.pop(after)):
                if after >= self._draft.find_first_young():
                    self._motions[id] = replace(self._motions[id], after=now)
                    aging.setdefault(now, set()).add(id)

    def measure_age(self, question: Question) -> int:
        """Return how many decisions have followed the answers that stand on a question. 0 if there are none."""
        motions = (self._motions[heap[0][1]] for heap in self._list_standing(question).values())
        return max((self._count_decisions() - motion.after for motion in motions), default=0)

    def group(self, question: Question) -> dict[bytes, Supporters]:
        """Map each encoded choice that voters give to a question to its supporters."""
        voters = self._draft.state.list_voters()
        given: defaultdict[Membership, dict[bytes, _Answer]] = defaultdict(dict)
        for (member, device, choice), heap in self._list_standing(question).items():
            if member in voters and device in voters[member].devices:
                given[member][choice] = min(heap[0], given[member].get(choice, heap[0]))
        groups: dict[bytes, Supporters] = {}
        for member, own in given.items():
            # Someone whose devices disagree has no answer until she answers again.
            if len(own) == 1:
                ((choice, answer),) = own.items()
                groups.setdefault(choice, {})[member] = answer
        return groups

    def get_motion(self, id: bytes) -> Motion:
        """Return the motion of an answer that stands."""
        return self._motions[id]

    def _count_decisions(self) -> int:
        return self._draft.forgotten_count + len(self._draft.turns)

    def _read_index(self, question: Question) -> _Index:
        """Return the index of a question, with all of its motions."""
        if self._draft.state.charter is not self._indexed_under:
            self._sort_motions()
        index = self._indexes[question]
        for id in filter(self._motions.__contains__, index.unread):
            index.add(self._motions[id], self._motions[id].assents)
        index.unread.clear()
        return index

    def _sort_motions(self) -> None:
        """Begin all indexes anew. Another charter can make motions young again that were too old."""
        state = self._draft.state
        self._indexed_under = state.charter
        self._indexes.clear()
        for motion in self._motions.values():
            if is_answer(state, motion.effect):
                self._indexes[_get_question(motion)].unread.append(motion.id)

    def _list_standing(self, question: Question) -> _Answers:
        """Return the answers to a question. The first of each heap has not ended."""
        answers = self._read_index(question).answers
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


def _get_question(motion: Motion) -> Question:
    effect = motion.get_effect(Instruct)
    return effect.parent, effect.ballot
