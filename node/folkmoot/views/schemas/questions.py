"""A question that waits for one member's answer, from her own council or from any tier above it."""

from typing import Any, Literal

import msgspec

from folkmoot.views.schemas.ballots import QuestionAnswer
from folkmoot.views.schemas.base import Answer


class Question(Answer, frozen=True, kw_only=True):
    """Something that a member is asked and has yet to answer, with all that `Program.answer` needs to sign it."""

    key: str = ""
    """A name for this asking. It changes if she is asked again, if words arrive late, or if a yes would cover more."""
    id: str
    """The id of the ballot, the motion, the request to join, the council that applies, or the version of a text."""
    kind: Literal["vote", "agreement", "approval", "instruction"]
    """`vote`: in a ballot of her council. `agreement`: to a text, a motion or an application; only a yes counts.

    `approval`: of a decision from above. `instruction`: her answer to a vote above, from which her council's follows.
    """
    title: str | None
    """The question; for a motion, what it would do. Null if it was erased or has not arrived."""
    text: str | None = None
    """The words that are decided on, or an applicant's letter; null if there are none, or they are not here."""
    details: list[str] = msgspec.field(default_factory=list)
    """What else she should know first, such as what would change and what is attached, as lines for people to read."""
    asker: str
    """The name of the council that asks."""
    council: str
    """The id of the council in which she signs."""
    membership: str
    """The membership for which she signs: her own or, as a delegate, her council's seat."""
    answers: list[str] = msgspec.field(default_factory=list)
    """The fixed answers that she can give, such as `yes` and `no`; empty if there are `options`, and for pledges."""
    options: list[str] = msgspec.field(default_factory=list)
    """The options to tick, rank or score."""
    how: str = ""
    """The format of an answer that is given as text."""
    deadline: int | None = None
    """Until when she can answer (ms since 1970), which can be days before the vote above ends; null for no limit."""
    privacy: Literal["open", "hidden", "secret"] = "open"
    """`open`: all who can read her council see her answer. `hidden`: they do after the end. `secret`: they do not."""
    attached: str = ""
    """The key of the rota or closing of accounts that a yes would also cover; empty if there is none."""
    missing: str | None = None
    """Why a yes is refused for now, and left out of `answers`: the words are not on this node. Otherwise null."""
    rule: QuestionAnswer | None = None
    """How the answers are counted; null for an agreement or an approval."""
    method: Literal["vote", "assent", "endorse", "instruct", "seat", "move", "tier votes", "tier instructions"]
    """How a client signs the answer: with the library's method of that name, or as `POST .../said/{id}/votes` plans.

    `tier votes`: a delegate casts the planned votes. `tier instructions`: a member moves them, and then her answer.
    `move`: she proposes `effect`, or agrees to it.
    """
    parent: str | None = None
    """For the two `tier` methods, the council that the answer names together with `id`; otherwise null."""
    holds: str | None = None
    """For a text, the id of the adopted version that it would replace, or empty. Null for anything else."""
    matter: str | None = None
    """For a text, the subject under which it would be adopted, or empty. Null for anything else."""
    effect: dict[str, Any] | None = None
    """For the method `move`, the change of the rules, as in `MotionAnswer.carried_over`; otherwise null."""
