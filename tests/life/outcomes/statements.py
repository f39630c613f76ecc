"""The words by which a reader recognises a stage, a figure or a council's answer."""

import re
from typing import Final

_STAGE_PATTERNS: Final = {
    "undecided": r"Not decided yet|To be decided|asks us\b|is voting on this|You can answer until|Vote until",
    "delegates": r"With the delegates|No one has agreed yet|Delegates who agree|● Delegates",
    "vote": r"The delegates vote\b|Open: until|voting continues",
    "communes": r"With the communes|not in force yet|waits for the (communes|member councils)|● Communes",
    "approved": r"(?<!Not )\bApproved\b",
    "rejected": r"[Nn]ot approved|too few (of us )?were in favour|\bRejected\b",
    "no quorum": r"but at least \d+ had to|[Tt]oo few (\w+ )?(voted|took part|arrived in time)",
    "in force": r"(?<!not )(?<!ot yet )(?<!○ )(?<!ntil it is )(?<!ntil this is )(?<!will be )(\b[Ii]n force|took effect)",
    "refused": r"not come into force|too few of (the|our) communes agreed|was refused",
    "not accepted": r"Not accepted",
    "abandoned": r"Ended without a decision",
    "expired": r"Too few people agreed in time",
    "unused suggestion": r"It is a suggestion there",
}
_STAGES: Final = {stage: re.compile(pattern) for stage, pattern in _STAGE_PATTERNS.items()}
_COUNCIL: Final = r"(?P<name>Mill|Barn|Dock|Hill|North|South)"
_CHOICE: Final = r"(?P<choice>[Yy]es|[Nn]o|[Aa]bstain)\b(?! (vote|answer|instruction|one|figure|commune|delegate))"
_SHARE: Final = r"(?P<number>\d+) of (?P<whole>\d+)"

SAID: Final = re.compile(rf"{_SHARE} (communes?|(member )?federations?) said {_CHOICE}")
TURNOUT: Final = re.compile(
    rf"(?P<label>that have voted: |Answers: |Votes counted: )?{_SHARE}(?(label)| (has |have )?(voted|answered))"
)
AGREEING: Final = re.compile(r"Delegates who agree: (?P<number>\d+)")
THEMSELVES: Final = re.compile(rf"At least (?P<number>\d+) of the (?P<whole>\d+) members said {_CHOICE} themselves")
OUR_MEMBERS: Final = re.compile(rf"(?P<number>\d+) × {_CHOICE}")
OUR_ANSWER: Final = re.compile(rf"(We answered|Our answer): {_CHOICE}")
COUNCIL_ANSWER: Final = re.compile(
    rf"(?<!in )(?<!of ){_COUNCIL}:? (Its answer: |Instruction: )?{_CHOICE}(?P<source>, (by )?[\w’ ]+)?"
)
SILENT_COUNCIL: Final = re.compile(
    rf"{_COUNCIL}:? (No answer was counted\.|Too few of its members|no answer counted|No answer arrived)"
)
DELEGATE_VOTE: Final = re.compile(
    rf"(?P<name>\w+ 0)(, our delegate,| was free to choose, and)? voted( on [\w ]+)?:? {_CHOICE}"
)
ON_AN_ANSWER: Final = re.compile(r"[Aa]nswer [“\"]\w+[”\"] to|Our answer to|[Dd]o we endorse")
"""Matches the title of a step on the way, such as a commune's answer or a district's ballot."""


def list_stages(words: str) -> set[str]:
    """Return each stage that these words state or imply."""
    return {stage for stage, pattern in _STAGES.items() if pattern.search(words)}
