"""Say *federation* and *commune* at a terminal, in sentences whose words have to stay the same in a pipe."""

from node.cli.terminal.advice import is_read_at_terminal
from node.i18n.terminal_texts import replace_protocol_terms


def use_page_terms(sentence: str) -> str:
    """Return one of the program's own sentences in the words for its reader. Never pass a member's text."""
    return replace_protocol_terms(sentence) if is_read_at_terminal() else sentence
