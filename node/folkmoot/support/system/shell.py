"""The parts of suggested commands that depend on the system and its shells."""

import os
import re
import shlex
from typing import Final

SET_CLOCK: Final = "control timedate.cpl" if os.name == "nt" else "timedatectl set-ntp true"
KILL_PROCESS: Final = "taskkill /F /PID" if os.name == "nt" else "kill -KILL"


def quote_argument(text: str) -> str:
    """Return `text` as one argument of a command that is safe to paste into this system's shells."""
    return quote_for_windows(text) if os.name == "nt" else shlex.quote(text)


def quote_for_windows(text: str) -> str:
    """Quote `text` for both cmd.exe and PowerShell.

    They have no escape character in common, so a text that either would interpret becomes `"..."`,
    for people to fill in.
    """
    if re.fullmatch(r"[\w./:\\-]+", text):
        return text
    is_unsafe = re.search(r'["“”„$`\x00-\x1f]|%.*%|\\$', text)
    return '"..."' if is_unsafe else f'"{text}"'
