"""The API's answer on what a yes covers besides the words that a program has named."""

import msgspec

from folkmoot.views.schemas import Answer


class TermsAnswer(Answer, frozen=True):
    """What a yes to a version, a motion or a ballot covers. A program checks this before it signs one."""

    attached: str = ""
    """The key of the rotas and closings of accounts that take effect with the text; empty if there are none."""
    words: list[str] = msgspec.field(default_factory=list)
    """What these do, in sentences."""
    authors: list[str] = msgspec.field(default_factory=list)
    """The memberships of those who attached them."""
    missing: str | None = None
    """Why no yes should be signed: the question was passed on, and its wording is not on this node. Otherwise null."""
    has_text: bool = True
    """False if the text that a yes would adopt has not arrived on this node."""
