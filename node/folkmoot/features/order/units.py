"""Write numbers together with the unit in which an article is counted.

A unit is a measure, such as `kg`, or the size of one piece, such as `500 g`. Imported lists have `x 500 g`.
`order_articles.js` does the same while someone types.
"""

import re
from typing import Final

_TIMES: Final = "\N{MULTIPLICATION SIGN}"
_SIZE_START: Final = re.compile(rf"^(?:[xX*{_TIMES}]\s*)?(?=[\d¼½¾])")


def format_unit(unit: str, times: str = _TIMES) -> str:
    """Return a unit as it follows a number. A size gets the sign `times`, so that the two numbers stay apart."""
    return _SIZE_START.sub(f"{times} ", unit)


def add_unit(number: str, unit: str, times: str = _TIMES) -> str:
    """Return a formatted number with its unit, which can be empty."""
    return f"{number} {format_unit(unit, times)}".rstrip()
