"""Print what happens in a demonstration: chapters, and lines with the seconds that have passed."""

import textwrap
import time
from collections.abc import Callable
from dataclasses import dataclass, field

from node.support.text_width import terminal_width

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
        prefix = f"{self.seconds:5.0f} s  "
        for line in textwrap.wrap(
            text, min(_WIDTH, terminal_width()), initial_indent=prefix, subsequent_indent=_MARGIN
        ):
            self.tell(line)

    def show(self, output: str) -> None:
        """Print the output of a command unchanged."""
        for line in output.splitlines():
            self.tell(f"{_MARGIN}| {line}".rstrip())
