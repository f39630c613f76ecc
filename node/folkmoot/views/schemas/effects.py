"""The rows that say what a decision changes."""

from typing import Literal

from folkmoot.views.schemas.base import Answer


class EffectRow(Answer, frozen=True):
    """One thing that a decision changes, in words for people. The words may change between releases."""

    label: str
    """What the row is about, such as `Delegate`, or a section of the charter.
    Empty for a sentence that stands alone.
    """
    before: str
    """How it was before the decision. Empty if it is new, stays the same, or is not known here."""
    after: str
    """How it is after the decision. Empty if a rule is dropped."""
    sort: Literal["value", "rule", "code"] = "value"
    """`rule`: a sentence of the charter. `code`: a check code, which people compare."""
