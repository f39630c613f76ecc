"""The outcomes that a program follows, each announced once, and again if its figures change."""

from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.period_report import ReportEntry


class Decision(Answer, frozen=True):
    """What came of a question in a council or in a federation above it. It may have been refused, or have failed."""

    id: str
    """A text that names this decision, and stays the same when it changes. For a route, use `entry.decision.id`."""
    changed: bool
    """True if it was announced before. Its figures or its result have changed since."""
    council: str
    """The id of the council that decided."""
    council_name: str
    """The name of that council."""
    time: int
    """The time of the outcome."""
    title: str
    """What it is about."""
    sentence: str
    """The outcome in English, as `moot minutes --since` prints it."""
    counts: str
    """The figures that `sentence` lacks, in words, such as how many members stand behind it. It can be empty."""
    entry: ReportEntry
    """All details. A vote's counts are in `decision.brief`, and the communes' answers in `heads`."""
    cursor: str
    """The cursor with which to go on after this decision."""


class DecisionPage(Answer, frozen=True):
    """The next decisions after a cursor."""

    decisions: list[Decision]
    """The oldest first. Empty if nothing is new."""
    cursor: str
    """The cursor with which to go on after this page. It can change even if the page is empty."""
