"""The API's answers about the name that a delegate gives a federation."""

from folkmoot.views.schemas.base import Answer


class DelegateNameAnswer(Answer, frozen=True):
    """What a person has told a parent council about her name."""

    parent: str
    """The id of the parent council."""
    parent_name: str
    """The name of the parent council."""
    name: str | None
    """The name that she has given; null if there is none, or if it was erased here or there."""
    shown: str | None
    """How the parent council shows her, such as `Dan (Oak's delegate)`.

    Null if its log is not on this node, or shows no name for her.
    """
    has_arrived: bool
    """True if `shown` has `name`, and not an earlier one."""
    has_answered: bool
    """True if she has ever given a name, or has said that she gives none."""
    is_public: bool | None
    """True if anyone can read the parent council's log; null if that log is not on this node."""
    can_send: bool
    """False if the rules of one of the two councils are too old for names."""


class DelegateNamePlan(Answer, frozen=True):
    """What a person signs to give a parent council her name, or to withdraw it."""

    on: str
    """The `on` of the anchor and of the pass."""
    anchor: str | None
    """The id of her `talk.about`; null if she has to sign one first."""
    comment: str | None
    """The text of the comment on that anchor; null if there is none to write."""
    name: str | None
    """The text of the `talk.pass` of that comment."""
    erase: list[str]
    """The ids of her comments whose text she erases."""
