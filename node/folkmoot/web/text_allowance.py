"""Limit the work that the texts on one page cause together, since its reader waits for all of them."""

import re
from itertools import islice
from typing import Final

from folkmoot.formats.texts.direction_marks import CONTROL_OR_MARK

_COSTLY_SIGN: Final = re.compile(rf"[\n\r\v\u2028\u2029]+|[@＠]|\*+|://|(?i:www\.)|{CONTROL_OR_MARK.pattern}")
"""What may make a paragraph, a link, a mention or emphasis, or has to be judged. Words cost far less."""
_OWN_SIGNS: Final = 40
"""Each text may have this many, so that costly comments cannot shorten ordinary ones."""
_SHARED_SIGNS: Final = 4_000
_WHOLE_SIGNS: Final = 10_000
"""Shared by the texts that have to be shown whole, so that comments cannot take away their formatting."""


class TextAllowance:
    """Shortens costly texts once a page has many, or leaves them plain if they link to no page of their own."""

    def __init__(self) -> None:
        self._left = _SHARED_SIGNS
        self._left_for_whole = _WHOLE_SIGNS

    def take_whole(self, text: str) -> bool:
        """Count a text that cannot be shortened, and return whether to format it. A page's first one always is."""
        left = self._left_for_whole
        signs = list(islice(_COSTLY_SIGN.finditer(text), _OWN_SIGNS + left + 1))
        surplus = max(len(signs) - _OWN_SIGNS, 0)
        self._left_for_whole = max(left - surplus, 0)
        return left > 0 or not surplus

    def take(self, text: str) -> int:
        """Count a text, and return how many of its characters to show. It is not cut within a word or an address."""
        allowed = _OWN_SIGNS + self._left
        signs = list(islice(_COSTLY_SIGN.finditer(text), allowed + 1))
        if len(signs) <= allowed:
            self._left -= max(len(signs) - _OWN_SIGNS, 0)
            return len(text)
        self._left = 0
        end = signs[-1].start() + 1
        return max(text.rfind(" ", 0, end), text.rfind("\n", 0, end), 0)
