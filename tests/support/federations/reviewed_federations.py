"""Test helpers for a federation whose decisions another council, a coalition, reviews. Keys and signatures are real."""

from typing import Any, Final

from folkmoot_protocol.council.federation.reviews import list_open_questions
from folkmoot_protocol.ids import Membership, format_operation_id
from folkmoot_protocol.light_client.reviews import compute_question_id
from tests.attacks.councils import copy_council
from tests.support.councils.operation_delivery import comparable_state
from tests.support.federations.endorsing_federations import WINDOW, TieredWorld, found_commune, found_federation

__all__ = ["SPAN", "ReviewedFederation"]

SPAN: Final = 2 * WINDOW
"""The minimum time, in seconds, that member councils have when they are asked again to endorse a text that a coalition
has reviewed.
"""


class ReviewedFederation:
    """A federation of two communes and a coalition, which may ask two questions about each text that it reviews."""

    def __init__(self, **more: Any) -> None:
        self.coalition = found_commune("civic")
        check = {"council": format_operation_id(self.coalition.id), "stay": SPAN, "questions": 2}
        communes = (found_commune("mill"), found_commune("barn"))
        self.top: TieredWorld = found_federation(*communes, self.coalition, **{"check": check, **more})

    @property
    def seat(self) -> Membership:
        return Membership(self.top.seats[2])

    @property
    def state(self) -> Any:
        """The federation's state, which must be the same for every node that receives its log."""
        council = self.top.world.council
        assert comparable_state(copy_council(self.top.world)) == comparable_state(council)
        return council.head

    def says(self, kind: str, subject: bytes, text: str) -> dict[str, Any]:
        """Let the coalition decide something about a text of the federation that it reviews, and deliver that decision.

        kind: the type of decision, such as a question. subject: the id of the text. text: what the coalition writes.
        Return the decision.
        """
        effect = self.coalition.decide({"kind": kind, "parent": self.top.id, "subject": subject, "text": text})
        self.top.bring(2)
        return effect

    def endorse(self, subject: bytes, *, deadline: int = WINDOW) -> dict[str, Any]:
        """Let both communes endorse a text of the federation; return what the ballot's result changes.

        deadline: seconds until the ballot ends.
        """
        ballot = self.ask(subject, deadline=deadline)
        for index in range(2):
            self.top.answer(index, ballot, "yes")
        self.top.count(ballot)
        return self.top.came_of(ballot)

    def ask(self, subject: bytes, *, deadline: int = WINDOW) -> bytes:
        return self.top.ask(subject, deadline=self.top.world.clock + 1000 * deadline)

    def answer(self, subject: bytes, question: str) -> dict[str, Any]:
        """Let the federation answer the coalition's question about a text, and return that decision."""
        question_id = compute_question_id(subject, question)
        return self.top.decide(
            {"kind": "answer", "subject": subject, "question": question_id, "text": "We looked into it."}
        )

    def open_questions(self, subject: bytes) -> tuple[str, ...]:
        """Return the coalition's unanswered questions about the text with the id `subject`."""
        return list_open_questions(self.top.world.council.head, subject)

    def in_force(self, proposal: bytes) -> bytes | None:
        adopted = self.state.in_force(proposal)
        return None if adopted is None else adopted.version

    def last(self) -> list[str]:
        """Return the kinds of the changes that the federation's tellers signed last."""
        return [effect["kind"] for effect in self.top.world.council.branch.links[-1].effects]
