"""Find the shell commands in a sentence, so that wrapping can keep them whole."""

import re
from typing import Final

# These stay uncompiled until a line is too long, since every command imports them.
_START: Final = (
    r"""(\(?['`"]?)(?:moot |sudo |su -c |(?:export |\$env:)?MOOT_[A-Z_]+=|(?:system|journal|login|timedate|launch)ctl """
    r"|ch(?:mod|own) |(?:apt|pip|uv tool) install |(?:podman|docker) logs |ssh-(?:add|keygen) |make demo\b"
    r"|useradd |install -d |find '?/|\S+/python\S* -P )"
)
_ARGUMENT: Final = r"""(?:(?<!\w)'[^']*'|"[^"]*"|\\.|[^ ])+"""
_CLAUSE_END: Final = r"(?:[^.]\.|[,;)])$"
_INTRODUCTION: Final = r"(?:^|[:;] |  |\b(?:[Tt]ype|[Rr]un|with|or) )$"


def find_command_end(text: str, start: int) -> int | None:
    """Return where the command that begins at `start` ends, or None if none begins there.

    It ends with its closing quote or its clause, and includes that punctuation. Within a sentence, "moot" can be an
    ordinary word: it only begins a command that is quoted, is introduced as one, or has an option.
    """
    opening = re.compile(_START).match(text, start)
    if opening is None:
        return None
    quote = opening[1].lstrip("(")
    end = start
    for argument in re.compile(_ARGUMENT).finditer(text, opening.end(1)):
        if end > start and text.startswith(("  ", " (", " or moot "), end):
            break
        end = argument.end()
        if argument[0].count(quote) % 2 if quote else re.search(_CLAUSE_END, argument[0]):
            break
    is_introduced = re.search(_INTRODUCTION, text[max(0, start - 6) : start])
    return end if opening[1] or is_introduced or " -" in text[start:end] else None
