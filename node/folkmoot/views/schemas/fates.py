"""What has become of a member's last answer: its fate."""

from typing import Any, Literal

from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.tallies import SharedVote

Fate = Literal["sent", "confirmed", "crossed", "void", "instructed", "shared", "counted", "late", "omitted", "lapsed"]
"""A browser adds `unsent` for an answer that has not left it."""
VoidReason = Literal["device", "term", "left", "owner", "proxy", "roll", "owner-roll"]


class LastAnswer(Answer, frozen=True):
    """What has become of a voter's last answer, and what counts for that voter."""

    fate: Fate
    """`sent`: too few tellers have confirmed it. `confirmed`: it counts as things stand.
    `counted`: it is in the result.

    `crossed`: two answers were signed without knowing of each other, and they differ or are sealed. `void`: see `why`.
    `instructed`: the delegate's council has ruled it out. `shared`: that council's vote is shared among its
    members' answers instead.
    `late`: it was not confirmed in time, and not counted.
    `omitted`: it was confirmed, but not counted. `lapsed`: the ballot decides nothing.
    An answer can be `late` although it was signed before the deadline.
    """
    operation: str
    """The answer's id. Of crossed answers, this is one that does not count."""
    choice: Any
    """That answer's choice; null if votes are secret or hidden."""
    standing: str | None
    """The id of the vote that counts, which can be the same; null if no vote counts, or an instruction does."""
    standing_choice: Any
    """The choice of `standing`; null if there is none, or if votes are secret or hidden."""
    received: bool
    """True if enough tellers have confirmed `standing`."""
    asked: bool
    """True if the voter should answer once more, and can."""
    can_change: bool
    """True if the ballot takes votes, and the voter has a revision left."""
    why: VoidReason | None = None
    """Why it is `void`: its `device` was removed, the delegate's `term` ended, or the voter has `left`.

    For a proxy's vote also: its `owner` voted in person, or the `proxy` was withdrawn or exceeds the limit.
    `roll`: the signer is not among the ballot's voters. `owner-roll`: the member for whom a proxy voted is not.
    """
    proxy: str | None = None
    """The name of the proxy who cast `standing` for the voter; otherwise null."""
    council: str | None = None
    """If `instructed` or `shared`: the name of the delegate's council."""
    instruction: str | None = None
    """If `instructed`: the vote that this council decided, in words; null if it only limited the choices."""
    is_lead: bool = False
    """True if `instruction` is no decision, but the leading answer of that council's members."""
    shared: SharedVote | None = None
    """If `shared`: how the council's vote is shared among its members' answers, which is no decision. Else null."""
