"""What people did about a question of the region, and what came of it. Nothing here is read from a view."""

from dataclasses import dataclass, field


@dataclass
class Diary:
    """The state of one question after the latest step.

    delegate: the name of the delegate of the reader's commune.
    answers: the last `yes` or `no` of each person in that commune, by name.
    is_delegate_last: whether the delegate has changed her answer since the last answer of a member.
    insisted: the answer on which all the other members have insisted, unless someone has changed hers since.
    is_reviewed: whether the reviewer has asked a question, or has sent the text back, before the outcome.
    is_agreed: whether the communes have agreed to a text that still waits for an answer to the reviewer.
    outcome: a key of `OUTCOMES` once the tellers have signed one.
    """

    delegate: str
    answers: dict[str, str] = field(default_factory=dict)
    is_delegate_last: bool = False
    insisted: str | None = None
    is_reviewed: bool = False
    is_agreed: bool = False
    outcome: str | None = None

    @property
    def advice(self) -> set[str]:
        """The answers of the members, without the delegate's."""
        return {choice for name, choice in self.answers.items() if name != self.delegate}

    def note_answer(self, name: str, choice: str) -> None:
        """Record a press. To repeat an answer, as in insisting, changes nothing."""
        if self.answers.get(name) == choice:
            return
        self.answers[name] = choice
        self.is_delegate_last = name == self.delegate
        if name != self.delegate:
            self.insisted = None
