"""Answer the questions of a `moot` command in a real pseudo-terminal, one after the other."""

import os
import pty
import re
import shlex
from collections.abc import Callable
from typing import NamedTuple

from tests.support.nodes.homes import PASSPHRASE, Home
from tests.warm_moot import PreloadedMoot

CTRL_C = "\x03"
CTRL_D = "\x04"
_PROMPT = re.compile(r"(\]|\(Enter skips\)|passphrase|passphrase for \w+|this backup|Again|name|word|its number): $")
_SECRET = re.compile(r"(passphrase|passphrase for \w+|this backup|Again): $")

Reply = str | Callable[[str], str]
"""What to type, or a function that gets the screen since the last answer and returns it."""


class Dialogue(NamedTuple):
    """What came of a command. passphrases: how often it asked for one."""

    code: int
    screen: str
    passphrases: int


def converse(
    moot: PreloadedMoot, home: Home, line: str, *replies: Reply, typos: int = 0, columns: int = 2000
) -> Dialogue:
    """Type the words after `moot`, and give these replies. The command has to ask for exactly as many.

    Passphrases need no reply. typos: how many of them are mistyped at first. columns: the terminal's width.
    """
    environment = {**os.environ, "COLUMNS": str(columns), "MOOT_HOME": str(home.path), "TERM": "dumb", "NO_COLOR": "1"}
    terminal, child = pty.openpty()
    command = moot.begin(shlex.split(line), child, home.path.parent, environment)
    os.close(child)
    left = list(replies)
    output = b""
    answered = 0
    passphrases = 0
    try:
        while chunk := _read(terminal):
            output += chunk
            new = output[answered:].decode(errors="replace").replace("\r\n", "\n")
            if not _PROMPT.search(new):
                continue
            answered = len(output)
            if _SECRET.search(new):
                passphrases += 1
                text = PASSPHRASE if passphrases > typos else "a mistyped one"
            else:
                assert left, output.decode()
                reply = left.pop(0)
                text = reply if isinstance(reply, str) else reply(new)
            os.write(terminal, text.encode() if text in (CTRL_C, CTRL_D) else f"{text}\n".encode())
    finally:
        os.close(terminal)
    screen = output.decode().replace("\r\n", "\n")
    assert not left, screen
    return Dialogue(command.wait(), screen, passphrases)


def _read(terminal: int) -> bytes:
    try:
        return os.read(terminal, 65536)
    except OSError:  # Linux raises EIO when the command has closed the terminal.
        return b""
