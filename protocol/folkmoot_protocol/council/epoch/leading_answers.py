"""Record which answer to a ballot above is in the lead, as long as the council has decided nothing (7.13).

A choice leads if enough members give it (`standing_answers.py`), and they are more than half of those who take a side.
A lead is no decision: it needs no permit, ends no assent, and only parents under rules that know it read it.
"""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Final

from ...codec import encode
from ...ids import Membership
from ...light_client.instruction import apply_lead
from ..epoch_entry import EpochEntry, LeadEntry
from ..operations.seats import Instruct
from .draft import EpochDraft
from .effect_subjects import encode_normalized_effect, list_subjects
from .record import EpochState
from .rival_decisions import RivalDecisions
from .standing_answers import (
    Question,
    StandingAnswers,
    Supporters,
    encode_choice,
    is_answer,
    is_whole,
    reduce_whole_share,
)

__all__ = [
    "AnswerCount",
    "LeadingAnswers",
    "can_have_leads",
    "causes_count",
    "count_fewest_answers",
    "is_lead_of_members",
]

_FEWEST_ANSWERS: Final = 3
_FEWEST_PART: Final = 6
"""A lead needs one in so many of the voters who are not away."""
_ABSTENTION: Final = encode("abstain")


@dataclass(frozen=True, slots=True)
class AnswerCount:
    """The members' answers to one question, as the next count finds them.

    groups: each encoded choice, including `abstain` -> a supporter -> the ids of her lowest assent and its motion.
    sides: how many take a side. Those who voted against the best supported answer are among them.
    lead: the encoded choice that leads, or None.
    """

    groups: Mapping[bytes, Supporters]
    sides: int
    lead: bytes | None


def causes_count(state: EpochState, effect: object) -> bool:
    """Return whether an assent to an effect, its withdrawal, or a vote on the effect can change a recorded lead."""
    if not isinstance(effect, Instruct) or not is_whole(effect):
        return False
    # After a return to older rules, no one could otherwise end a lead from before.
    return state.charter.behaviour.answers_lead or (effect.parent, effect.ballot) in state.leads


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
    """Counts the `answers`, and records their leads in `draft`.

    refused: its keys are the members who voted against an effect, each with that effect. The caller changes it.
    """

    def __init__(
        self,
        draft: EpochDraft,
        answers: StandingAnswers,
        rivals: RivalDecisions,
        refused: Mapping[tuple[Membership, bytes], bytes],
    ) -> None:
        self._draft = draft
        self._answers = answers
        self._rivals = rivals
        self._refused = refused

    def recount(self, effect: object, cause: bytes) -> None:
        """Record a change of the lead on the question that `effect` answers, if it is an answer.

        cause: the id of the answer, withdrawal, vote or certificate that was just processed.
        """
        if not isinstance(effect, Instruct) or not causes_count(self._draft.state, effect):
            return
        self.record((effect.parent, effect.ballot), cause)

    def record(self, question: Question, cause: bytes) -> None:
        """Count a question, and add an entry if its lead has changed."""
        draft = self._draft
        choice, supporters = self._find_lead(question)
        if choice == self._get_recorded(question):
            return
        parent, ballot = question
        entry: LeadEntry = {"kind": "lead", "parent": parent, "ballot": ballot, "reason": cause}
        if supporters:
            entry["choice"] = self._get_effect(supporters).split[0][2]
            entry["assents"] = sorted(assent for assent, _ in supporters.values())
        draft.state = replace(draft.state, leads=apply_lead(draft.state.leads, draft.number, dict(entry)))
        draft.decision_count += 1
        draft.record_decision(entry, cause)

    def is_outdated(self, question: Question) -> bool:
        """Return whether `record` would add an entry."""
        return self.count(question).lead != self._get_recorded(question)

    def is_decided(self, question: Question) -> bool:
        """Return whether a motion or a ballot has ever decided how the council votes on a question."""
        return any(subject in self._rivals.settled for subject in list_subjects(Instruct(*question, [])))

    def list_opponents(self, effect: Instruct) -> set[Membership]:
        """Return the members who give the leading answer, unless that is what `effect` instructs."""
        choice, supporters = self._find_lead((effect.parent, effect.ballot))
        is_same = is_answer(self._draft.state, effect) and encode_choice(effect) == choice
        return set() if is_same else set(supporters)

    def count(self, question: Question) -> AnswerCount:
        """Count the answers to a question. This records nothing."""
        state = self._draft.state
        groups = self._answers.group(question)
        sides = {choice: group for choice, group in groups.items() if choice != _ABSTENTION}
        if not sides:
            return AnswerCount(groups, 0, None)
        first = max(sides, key=lambda choice: len(sides[choice]))
        size = len(sides[first])
        taking_sides = len(self._list_refusing(sides[first]).union(*sides.values()))
        is_enough = 2 * size > taking_sides and state.charter.thresholds["adoption"].met(size, taking_sides)
        is_leading = is_enough and size >= count_fewest_answers(state) and self._can_lead(question)
        return AnswerCount(groups, taking_sides, first if is_leading else None)

    def _can_lead(self, question: Question) -> bool:
        state = self._draft.state
        is_open = question[0] in state.parents and not self.is_decided(question)
        return self._draft.rules.answers_lead and is_open and can_have_leads(state)

    def _find_lead(self, question: Question) -> tuple[bytes | None, Supporters]:
        """Return the encoded choice that leads on a question, or None, and its supporters."""
        count = self.count(question)
        if count.lead is None:
            return None, {}
        return count.lead, count.groups[count.lead]

    def _get_recorded(self, question: Question) -> bytes | None:
        recorded = self._draft.state.leads.get(question)
        return None if recorded is None else encode(recorded.choices[0])

    def _list_refusing(self, supporters: Supporters) -> set[Membership]:
        """Return the voters who voted, in a ballot of this council, against giving the answer of `supporters`."""
        encoded = encode_normalized_effect(reduce_whole_share(self._get_effect(supporters)))
        return {member for member in self._draft.state.list_voters() if (member, encoded) in self._refused}

    def _get_effect(self, supporters: Supporters) -> Instruct:
        _, motion = min(supporters.values())
        return self._answers.get_motion(motion).get_effect(Instruct)
