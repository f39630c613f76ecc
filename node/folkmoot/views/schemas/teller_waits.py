"""The API's type for what is waiting for a council's tellers."""

from folkmoot.views.schemas import Answer


class TellerWait(Answer, frozen=True):
    """Votes or decisions that are waiting for the same tellers, for the same reason."""

    council: str
    """The id of the council that holds them."""
    council_name: str
    """Its name."""
    message: str
    """What is waiting, and for which computers."""
    advice: str
    """What to do about it."""
    overdue: bool
    """Whether a decision has waited for ten minutes, or a vote for a day, or a vote was extended more than once."""
