"""Say *federation* and *commune* at a terminal, in sentences whose words have to stay the same in a pipe."""

import re
from typing import Final

from folkmoot.cli.terminal.advice import is_read_at_terminal
from folkmoot.formats.i18n.terminal_texts import replace_protocol_terms

_COUNCILS_IN_TALLY: Final = re.compile(
    r"(?<=\d )councils(?= agree, with \d| with \d+ people are needed)|(?<=\d of the )councils(?= other than)"
)


def use_page_terms(sentence: str) -> str:
    """Return one of the program's own sentences in the words for its reader. Never pass a member's text."""
    if not is_read_at_terminal():
        return sentence
    return _COUNCILS_IN_TALLY.sub("communes", replace_protocol_terms(sentence))
