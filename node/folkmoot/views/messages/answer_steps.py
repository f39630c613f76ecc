"""Tell how a pending item is answered, for `moot vote` and for the questions that programs get."""

import re
from typing import Final, Literal

from folkmoot.views.schemas.pending import TurnAnswer

Step = Literal[
    "vote",
    "agreement",
    "approval",
    "instruction",
    "tier vote",
    "again",
    "requests",
    "seat",
    "joining",
    "start",
    "take up",
]
"""How an item is answered: as a `QuestionKind`, or by a command of its own.

`again`: a rule change that another one has overtaken. `joining`: joining a federation, together with a delegate.
`take up`: a text that a member asks her delegate to bring to the federation.
"""

IMPLIED_ANSWER: Final = (
    "Your yes also makes the proposed answer your own answer to that vote, in place of any earlier one."
)

_STEPS: Final[dict[str, Step]] = {
    r"ballot cast bafy\w+( .*)?": "vote",
    r"assent bafy\w+": "agreement",
    r"assent bafy\w+ --again": "again",
    r"endorse bafy\w+( .*)?": "approval",
    r"mandate instruct bafy\w+( .*)?": "instruction",
    r"mandate instruct --vote bafy\w+( .*)?": "tier vote",
    r"admit bafy\w+": "requests",
    r"seat grant bafy\w+": "seat",
    r"propose --up bafy\w+": "take up",
}
"""The step for each pattern of the words after `moot` in a pending item's command."""
_TEXT_KINDS: Final = ("proposal", "changed")
"""The kinds that ask for agreement, although their command only shows the text."""


def find_step(turn: TurnAnswer) -> Step | None:
    """Return how a pending item is answered. None if it only informs, or takes more than an answer."""
    if turn.section != "waiting":
        return None
    if turn.kind in _TEXT_KINDS:
        return "agreement"
    words = turn.command.removeprefix("moot ")
    return next((step for pattern, step in _STEPS.items() if re.fullmatch(pattern, words, re.DOTALL)), None)
