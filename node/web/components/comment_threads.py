"""Arrange comments for a page: answers are indented by one level, and questions without an answer come first."""

from collections.abc import Sequence, Set
from dataclasses import dataclass, field
from typing import Final

from node.api.schemas import CommentAnswer

_QUESTION_MARKS: Final = frozenset("?？؟;՞")
"""Question marks of different scripts. The Greek one looks like a semicolon, but is a character of its own."""
_MAX_UNFOLDED: Final = 5
"""The most replies to one comment that are shown without folding any."""
_LAST_REPLIES: Final = 3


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

    @property
    def size(self) -> int:
        """The number of comments in the thread."""
        return 1 + len(self.answers)

    def count_folded(self, new: Set[str]) -> int:
        """Return how many of the first replies are folded. None of the comments `new` is."""
        old = len(self.answers) - _LAST_REPLIES if len(self.answers) > _MAX_UNFOLDED else 0
        return next((index for index, answer in enumerate(self.answers[:old]) if answer.comment in new), old)


def split_threads(
    threads: Sequence[Thread], new: Set[str], late: Set[str]
) -> tuple[list[Thread], list[Thread], list[Thread]]:
    """Divide threads into the folded ones, the other read ones, and those below the line "New for you".

    new: the comments that are new for the reader.
    late: the comments that arrived while the page was open. They move no thread across the line, and fold none.
    """
    read, unread, added, early = list[Thread](), list[Thread](), list[Thread](), new - late
    for thread in threads:
        is_new = any(comment.comment in early for comment in (thread.said, *thread.answers))
        (added if thread.said.comment in late else unread if is_new else read).append(thread)
    if unread:
        folded = len(read) - 1 if len(read) > _LAST_REPLIES else 0
        return read[:folded], read[folded:], [*unread, *added]
    first = next((index for index, thread in enumerate(added) if thread.said.comment in new), len(added))
    return [], [*read, *added[:first]], added[first:]


def group_comments(comments: Sequence[CommentAnswer]) -> list[Thread]:
    """Group comments in reading order into threads. Questions without an answer come first."""
    threads: list[Thread] = []
    for comment in comments:
        if comment.level and threads:
            threads[-1].answers.append(comment)
        else:
            threads.append(Thread(comment))
    return sorted(threads, key=lambda thread: not thread.waits)
