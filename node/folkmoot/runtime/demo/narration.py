"""Print what happens in a demonstration: chapters, and lines with the seconds that have passed."""

import textwrap
import time
from collections.abc import Callable
from dataclasses import dataclass, field

from folkmoot.support.text_width import terminal_width

_WIDTH = 100
_MARGIN = " " * 9


@dataclass(slots=True)
class Narrator:
    """Prints the story of a demonstration. `tell` is called with each line, without its line end."""

    tell: Callable[[str], None]
    began: float = field(default_factory=time.monotonic)

    @property
    def seconds(self) -> float:
        """The seconds since the demonstration began."""
        return time.monotonic() - self.began

    def chapter(self, title: str) -> None:
        """Print the title of the next chapter, on a line of its own."""
        self.tell("")
        self.tell(title)

    def say(self, text: str) -> None:
        """Print a step of the demonstration, wrapped into lines, after the number of seconds since its start."""
        self._tell_wrapped(text, f"{self.seconds:5.0f} s  ", _MARGIN)

    def show(self, output: str) -> None:
        """Print the output of a command, with a bar before each line."""
        bar = f"{_MARGIN}| "
        for line in output.splitlines():
            self._tell_wrapped(line, bar, f"{bar}  ")

    def _tell_wrapped(self, text: str, first_indent: str, later_indent: str) -> None:
        width = min(_WIDTH, terminal_width())
        for line in textwrap.wrap(text, width, initial_indent=first_indent, subsequent_indent=later_indent):
            self.tell(line)
