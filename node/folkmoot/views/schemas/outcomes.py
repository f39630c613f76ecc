"""The API's answer about why an attempt to decide a question came to nothing."""

from typing import Literal

from folkmoot.views.schemas.base import Answer

SetbackKind = Literal[
    "rejected",
    "tie",
    "no quorum",
    "uncounted",
    "cancelled",
    "no effect",
    "expired",
    "recalled",
    "dropped",
    "obsolete",
    "withdrawn",
    "deleted",
    "amended",
]


class Setback(Answer, frozen=True):
    """Why a vote or a motion did not approve its question, or why a text can no longer be decided."""

    kind: SetbackKind
    """For a vote: `rejected`, `tie`, `no quorum`, `uncounted` (too few tellers), `cancelled` or `no effect`.

    For a motion: `expired`, `recalled` (its mover is no longer a delegate), `dropped` (its agreements no longer count)
    or `obsolete`. For a text: `withdrawn`, `deleted` or `amended` (another version took its place).
    """
    ballot: str | None = None
    """The id of the vote; null for a motion or a text."""
    why: str | None = None
    """For a motion, or a vote without effect, the reason in words, if one is known; otherwise null."""

    @property
    def is_rejection(self) -> bool:
        """Whether a vote decided against the question."""
        return self.kind in ("rejected", "tie")
