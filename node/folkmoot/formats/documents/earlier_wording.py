"""Check the readable summary in a certificate file, even if an earlier version of this program worded it differently.

Old sentences, such as `The middle marks: ...`, are replaced with today's before the summary is compared with a new one.
"""

import json
import re
from pathlib import Path
from typing import Any, Final

from folkmoot.support.own_files import read_own_text

_TABLE: Final = json.loads(read_own_text(Path(__file__).with_name("earlier_wording.json")))["unsaid"]
"""Sentences of earlier versions, and what this version writes instead, in the order in which they are replaced.

The page that checks proofs reads this table too, so its patterns have to mean the same in JavaScript. The key
`unsaid` keeps them from being translated.
"""
_REPLACEMENTS: Final = tuple((re.compile(earlier), current) for earlier, current in _TABLE)


def say_the_same(first: Any, second: Any) -> bool:
    """Return whether two JSON values are equal, apart from sentences that earlier versions wrote in other words."""
    return bool(_replace_earlier_wording(first) == _replace_earlier_wording(second))


def _replace_earlier_wording(value: Any) -> Any:
    # Both compared values get the same replacements, so it does no harm if a member's own text matches a pattern.
    if isinstance(value, dict):
        return {key: _replace_earlier_wording(item) for key, item in value.items()}
    if isinstance(value, list):
        return [_replace_earlier_wording(item) for item in value]
    if isinstance(value, str):
        for earlier, current in _REPLACEMENTS:
            value = earlier.sub(current, value)
    return value
