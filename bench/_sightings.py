"""Record when a page first shows what its reader waits for.

A *sign* is a number in a page that only grows, such as how many have voted. The same patterns find it in the pages of
simulated and of real phones. Times are those of `time.perf_counter`.
"""

import re
from collections import Counter, defaultdict
from typing import Final

__all__ = ["SIGNS", "Sightings"]

SIGNS: Final = {
    "ballot": r"Stove (\d+)\?",
    "turnout": r'(?:class="fine turnout"[^>]*>\s*(?:<span class="dots".*?</span>)?<b>|data-turnout="\w+">)(\d+)',
    "confirmed": r'data-fate="confirmed"()',
    "comment": r"Mind the chimney()",
    "result": r'data-stage="(?:result|counted|previewed)"()',
    "item": r'<h2 id="title[^>]*>(\d+)\. ',
    "item_result": r'<b dir="auto">(\d+)\. Roof</b><br>\s*Approved',
    "point": r"<h1[^>]*>Point (\d+)",
    "speaker": r"<q[^>]*>Speech (\d+)",
}
"""The name of a sign -> its pattern, for Python and JavaScript. An empty group stands for 1."""
_PATTERNS: Final = {name: re.compile(pattern) for name, pattern in SIGNS.items()}
_ID: Final = re.compile(r"baf[a-z0-9]{20,}|(?<=/static/).*")


class Sightings:
    """What one phone has shown and requested."""

    def __init__(self) -> None:
        self._numbers: defaultdict[str, list[tuple[float, int]]] = defaultdict(list)
        self.requests = Counter[str]()

    def note(self, sign: str, number: int, at: float) -> None:
        """Record that the page shows this number."""
        self._numbers[sign].append((at, number))

    def read(self, html: str, at: float) -> None:
        """Record the signs in a page, or in a part of it."""
        for sign, pattern in _PATTERNS.items():
            if found := pattern.search(html):
                self.note(sign, int(found[1] or 1), at)

    def count_request(self, method: str, path: str) -> None:
        """Count a request, together with those that differ only in ids."""
        self.requests[f"{method} {_ID.sub('…', path)}"] += 1

    def find_time(self, sign: str, number: int = 1) -> float | None:
        """Return when the page first showed at least this number, or None if it has not."""
        return next((at for at, shown in self._numbers[sign] if shown >= number), None)

    def clear(self) -> None:
        """Forget the numbers, when the phone goes to another page."""
        self._numbers.clear()
