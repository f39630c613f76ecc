"""Arrange comments for a page: answers are indented by one level, and questions without an answer come first."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Final

from node.api.schemas import CommentAnswer

_QUESTION_MARKS: Final = frozenset("?？؟;՞")
"""Question marks of different scripts. The Greek one looks like a semicolon, but is a character of its own."""


@dataclass(slots=True)
class Thread:
    """A comment and the answers to it."""

    said: CommentAnswer
    answers: list[CommentAnswer] = field(default_factory=list)

    @property
    def waits(self) -> bool:
        """Whether the comment asks a question that no one else has answered."""
        is_question = not _QUESTION_MARKS.isdisjoint(self.said.text or "")
        return is_question and all(answer.author.membership == self.said.author.membership for answer in self.answers)


def group_comments(comments: Sequence[CommentAnswer]) -> list[Thread]:
    """Group comments in reading order into threads. Questions without an answer come first."""
    threads: list[Thread] = []
    for comment in comments:
        if comment.level and threads:
            threads[-1].answers.append(comment)
        else:
            threads.append(Thread(comment))
    return sorted(threads, key=lambda thread: not thread.waits)
