"""The API's answers about posts, to which a federation elects named people. A post gives no rights."""

from typing import Literal

from folkmoot.views.schemas.base import Answer


class PostHolder(Answer, frozen=True):
    """A person whom a federation elected to a post."""

    name: str
    """The name under which they were elected. It was not checked against their commune's members."""
    commune: str
    """The id of their commune."""
    commune_name: str
    """The name of their commune."""
    has_left: bool
    """True if that commune no longer has a seat in the federation. The person still holds the post."""


class PostAnswer(Answer, frozen=True):
    """A post in a federation, with the winners of its last decided election. Unlike an office, it gives no rights."""

    post: str
    """The name of the post."""
    council: str
    """The federation's id."""
    council_name: str
    """The federation's name."""
    holders: list[PostHolder]
    """The people who hold it."""
    ballot: str
    """The id of the election."""
    time: int
    """The time at which the tellers signed its result."""


class PostResult(Answer, frozen=True):
    """What an election did to its post."""

    post: str
    """The name of the post."""
    state: Literal["current", "replaced", "unchanged"]
    """`current`: it is the post's last decided election. `replaced`: another was decided later.

    `unchanged`: it decided nothing, for example because too few voted, or the best candidate tied with no one.
    """
    winners: list[PostHolder]
    """The people who got the post. Empty if the election emptied it, or decided nothing."""

    @property
    def is_held(self) -> bool:
        """Whether it has winners, and they still hold the post."""
        return self.state == "current" and bool(self.winners)
