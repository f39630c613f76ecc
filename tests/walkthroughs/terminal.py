"""Type the commands of a guide at a terminal, answer their prompts, and compare the output with the guide.

In a `console` block, lines that begin with `$ ` are typed, and the others are the expected output. `...` stands for any
text, including whole lines. If a guide involves several computers, the name before the `$` says which one.

An invitation code, id, offer or address that a guide shortens to its beginning and `...` stands for the last one that
was shown. A prompt for the 24 recovery words is answered with those that were shown last, and a prompt for a vote with
what follows `Your vote:` in the guide. Unless the guide shows it, "Sign this?" is answered with y, but only once.
"""

import os
import pty
import re
import select
import shlex
import subprocess
import sys
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path

from markdown_it import MarkdownIt

from tests.warm_moot import Command, PreloadedMoot

__all__ = ["Step", "Terminal", "parse_steps"]

_COPIED = re.compile(
    r"(?<![\w/])(?:(moot[2-9](?:v[0-9]+)?pass|moot(?:delegate|device|have|pass|teller|way)?1|bafyrei)(?:[0-9A-Za-z]{40,}|[0-9a-z]{8}\b)|(/ip4/)\S+/p2p/\w+)"
)
_SECRET_PROMPT = re.compile(rb"[Pp]assphrase[^\n]*(?<!\[Y/n\]): $|^Again: $|^Your 24 recovery words: $", re.MULTILINE)
_UNLOCK_HINT = re.compile(r"(?m)^To be asked less often: moot key unlock.*\n")
_WORDS = re.compile(r"(?m)(?:^|  ) ?\d\d? ([a-z]+)")

_CONFIRMATION = re.compile(r"(.* \[(?:y/N|Y/n|\d+)\]: )(\w*)")
"""Matches a question that the guide answers with y or N, and the answer."""
_VOTE_PROMPT = "Your vote: "
_ERASED_VOTE = re.compile(rf"(?m)^{_VOTE_PROMPT}.*\n\x1b\[\dA\r\x1b\[J")
"""Matches a secret vote that the command removes from the screen after it was typed."""
_WAITING_TEXT = b"Waiting for it. "
_IDLE_POLLS = 10
"""The number of consecutive polls without output after which the clock runs faster."""
_SIMPLE_COMMAND = re.compile(r"""moot(?:[\w\s./:,=+-]|'[^']*'|"[^"$`\\]*")*""")
"""Matches a `moot` command that needs no shell, except to split it into words."""
_SIGN_PROMPT = "Sign this? [y/N]: "
_SUMMARY = re.compile(
    r"(?m)^Council: .*\nYou are: .*\n(?:(?:Action|Question|Counted|Effect|Answer|Readers|Agree to): .*\n(?:  \S.*\n)*)*"
)
_CONFIRMED_SUMMARY = re.compile(
    rf"(?m)^(?:(?:[A-Z][a-z]+|You are|Agree to): .*\n(?:  \S.*\n)*)*{re.escape(_SIGN_PROMPT)}y\n"
)
"""What a command shows before it signs. Most guides leave it out."""


@dataclass
class Step:
    """One command of a guide, and the output that the guide shows after it."""

    command: str
    shown: list[str] = field(default_factory=list)
    who: str = ""

    @property
    def pattern(self) -> re.Pattern[str]:
        """The pattern that the entire output must match."""
        parts = [
            ".*?" if line == "..." else re.escape(line).replace(r"\.\.\.", r"[^\n]*?") + r"\s*?"
            for line in self.shown
            if not line.startswith(_VOTE_PROMPT)
        ]
        return re.compile(r"\s*" + r"\n".join(parts) + r"\s*", re.DOTALL)


def parse_steps(page: Path, language: str = "console") -> list[Step]:
    """Return the commands of a guide's code blocks in this language, in order."""
    commands: list[Step] = []
    for token in MarkdownIt().parse(page.read_text()):
        if token.type == "fence" and token.info == language:
            for line in token.content.splitlines():
                if typed := re.fullmatch(r"(\w*)\$ (.+)", line):
                    commands.append(Step(typed[2], who=typed[1]))
                else:
                    commands[-1].shown.append(line)
    return commands


def _render_screen(output: bytes) -> str:
    """Return the text that remains on a terminal after this output."""
    return _ERASED_VOTE.sub("", output.decode().replace("\r\n", "\n"))


class Terminal:
    """A computer that runs the commands of a guide one after the other, each in a new terminal.

    home: the data folder of the node.
    passphrases: each person's passphrase, by name.
    folder: where commands run, by default the current folder.
    copied: the ids and invitation codes that were shown, which several terminals can share.
    warm: a preloaded `moot` to use instead of the installed one.
    """

    def __init__(
        self,
        home: Path,
        passphrases: Mapping[str, str],
        folder: Path | None = None,
        copied: dict[str, str] | None = None,
        warm: PreloadedMoot | None = None,
    ) -> None:
        self._folder = folder or Path.cwd()
        self._passphrases = passphrases
        self._copied = {} if copied is None else copied
        self.home = home
        self.screen = ""
        """All that the last command left on the screen."""
        self._warm = warm
        self._environment = {
            **os.environ,
            "COLUMNS": "2000",  # The guides show each message on one line.
            "MOOT_HOME": str(home),
            "PATH": f"{warm.folder if warm else Path(sys.executable).parent}:{os.environ['PATH']}",
            "TERM": "dumb",
        }

    def run(self, step: Step, expected_code: int = 0) -> str:
        """Type the command, which must end with this exit code, and return its output without the secret prompts."""
        process, terminal = self._type(step.command)
        output = b""
        answered = 0
        votes = [line.removeprefix(_VOTE_PROMPT) for line in step.shown if line.startswith(_VOTE_PROMPT)]
        confirmations = [match.groups() for line in step.shown if (match := _CONFIRMATION.fullmatch(line))]
        while chunk := self._read(terminal, output):
            output += chunk
            if confirmations and output.endswith(confirmations[0][0].encode()):
                os.write(terminal, f"{confirmations.pop(0)[1]}\n".encode())
            elif output.endswith(b" [y/N]: "):
                is_expected = output.endswith(_SIGN_PROMPT.encode()) and output.count(b" [y/N]: ") == 1
                os.write(terminal, b"y\n" if is_expected else b"n\n")
            if _SECRET_PROMPT.search(output, answered):
                answered = len(output)
                os.write(terminal, f"{self._answer_prompt(_render_screen(output))}\n".encode())
            elif output.endswith((_VOTE_PROMPT.encode(), b"Your vote (Enter skips): ")) and votes:
                os.write(terminal, f"{votes.pop(0)}\n".encode())
        os.close(terminal)
        code = process.wait()
        text = self.screen = _render_screen(output)
        assert code == expected_code, text
        for copied in _COPIED.finditer(text):
            self._copied[copied[1] or copied[2]] = copied[0]
        if len(words := _WORDS.findall(text)) == 24:
            self._copied["words"] = " ".join(words)
        text = _UNLOCK_HINT.sub("", text)
        if not any(line.startswith(_SIGN_PROMPT) for line in step.shown):
            text = _CONFIRMED_SUMMARY.sub("", text)
        if not any(line.startswith("Council:") for line in step.shown):
            text = _SUMMARY.sub("", text)
        # The guides show neither the prompts nor the waiting message, whose time varies.
        return re.sub(
            r"(?m)^.*[Pp]assphrase.*: \n|^Again: \n|^Your 24 recovery words: .*\n|^.*\n(  .*\n)*Waiting for it\. .*\n",
            "",
            text,
        )

    def close(self) -> None:
        """Stop the node, if one was started and still runs."""
        if (self.home / "run.json").exists():
            self.run(Step("moot node stop"))

    def _type(self, command: str) -> "tuple[subprocess.Popen[bytes] | Command, int]":
        """Start a command. Return its process, and the file descriptor from which the test reads the terminal."""
        for head, whole in self._copied.items():
            command = command.replace(f"{head}...", whole)
        terminal, child_fd = pty.openpty()
        if self._warm and _SIMPLE_COMMAND.fullmatch(command):
            try:
                return self._warm.begin(shlex.split(command)[1:], child_fd, self._folder, self._environment), terminal
            finally:
                os.close(child_fd)
        # A warm command creates its own session and takes over the terminal; otherwise `setsid` does that.
        argv = (
            ["bash", "-c", f"exec {command}"] if self._warm else ["setsid", "--ctty", "bash", "-c", f"exec {command}"]
        )
        try:
            return subprocess.Popen(
                argv, stdin=child_fd, stdout=child_fd, stderr=child_fd, cwd=self._folder, env=self._environment
            ), terminal
        finally:
            os.close(child_fd)

    def _read(self, terminal: int, output: bytes) -> bytes:
        """Return the next output, or nothing if the command has ended. Time passes quickly while a command waits."""
        if self._warm and not self._warm.is_real_time and _WAITING_TEXT in output:
            idle_polls = 0
            while not select.select([terminal], [], [], self._warm.clock.blink)[0]:
                # After a longer idle period, no request is pending that a larger jump could make late.
                idle_polls = idle_polls + 1 if self._warm.clock.hurry(4 if idle_polls > _IDLE_POLLS else 1) else 0
        try:
            return os.read(terminal, 4096)
        except OSError:  # Linux raises EIO when the command has closed the terminal.
            return b""

    def _answer_prompt(self, output: str) -> str:
        if output.endswith("Your 24 recovery words: "):
            return self._copied["words"]
        # One command may ask several people, and each of them twice for a new passphrase.
        prompt = next(line for line in reversed(output.splitlines()) if line != "Again: ")
        if "backup" in prompt:
            return "the words for a backup"
        names = [name for name in self._passphrases if re.search(rf"\b{name}\b", prompt)]
        assert len(names) == 1, output
        return self._passphrases[names[0]]
