"""Put the options, totals and votes of a Loomio poll into words.

Loomio stores a score for each option of a vote. Its meaning depends on the type of the poll:

- `meeting` (a time poll): 0 is no, 1 is if need be, and 2 is yes.
- `score` and `dot_vote`: points.
- `ranked_choice`: points, the most for the favourite.
- `stv`: a rank, 1 for the favourite.
- all others: 1 for a chosen option.
"""

import re
from collections import Counter
from collections.abc import Iterable, Sequence
from datetime import UTC, datetime, tzinfo
from typing import Final
from zoneinfo import ZoneInfo

from folkmoot.support.white_space import collapse_spaces

from .loomio_records import Record, get_id, get_number, get_text

_TOTAL_NOTES: Final = {
    "meeting": "time-points",
    "score": "points",
    "dot_vote": "points",
    "ranked_choice": "points",
    "stv": "first-preferences",
}
"""Type of a poll -> the note that explains its totals, if they are not numbers of votes."""
_IF_NEED_BE: Final = 1


class LoomioPoll:
    """A poll with its options.

    author: the record of the user who opened it, whose time zone applies unless the poll has its own.
    """

    def __init__(self, poll: Record, options: Iterable[Record], author: Record) -> None:
        self._type = get_text(poll, "poll_type")
        self._is_open = bool(poll.get("closing_at") and not poll.get("closed_at"))
        self._options = sorted(options, key=lambda option: (get_number(option, "priority"), get_number(option, "id")))
        custom = poll.get("custom_fields")
        own_zone = get_text(custom if isinstance(custom, dict) else {}, "time_zone")
        zone = _find_zone(own_zone or get_text(author, "time_zone"))
        self._names = {get_id(option): _format_option(option, zone) for option in self._options}
        hides = get_text(poll, "hide_results") not in ("", "off", "0") or poll.get("hide_results_until_closed")
        self.hides_votes = bool(hides and not poll.get("closed_at"))
        """Whether the poll is still open, and does not show its votes to everyone yet."""

    def format_totals(self, votes: Sequence[Sequence[Record]]) -> tuple[str, list[str]]:
        """Return the options on one line each, with their votes or points, and the notes that explain them.

        votes: the choices of each vote that counts, since versions before 2021 do not store the sums.
        """
        if self.hides_votes:
            return "\n".join(self._names.values()), ["hidden"]
        sums = Counter[str]()
        for choices in votes:
            for id, score in self._rank(choices)[: 1 if self._type == "stv" else None]:
                sums[id] += 1 if self._type == "stv" else score
        lines = []
        has_totals = False
        for option in self._options:
            stored = "" if self._type == "stv" else get_text(option, "total_score") or get_text(option, "voter_count")
            total = stored or (str(sums[get_id(option)]) if sums else "")
            has_totals |= bool(total)
            lines.append(f"{self._names[get_id(option)]}: {total}" if total else self._names[get_id(option)])
        notes = [_TOTAL_NOTES.get(self._type, "") if has_totals else "", "open" if self._is_open else ""]
        return "\n".join(lines), list(filter(None, notes))

    def format_vote(self, choices: Sequence[Record]) -> tuple[str, list[str]]:
        """Return what one person chose, and the notes that explain it."""
        scores = [(self._names[option], score) for option, score in self._rank(choices) if option in self._names]
        chosen = [(name, score) for name, score in scores if score > 0 or self._type == "score"]
        notes = ["none"] if scores and not chosen else []
        if self._type in ("score", "dot_vote"):
            parts = [f"{name}: {score}" for name, score in chosen]
        elif self._type in ("ranked_choice", "stv"):
            parts = [f"{rank}. {name}" for rank, (name, _) in enumerate(chosen, 1)]
        elif self._type == "meeting" and any(score == _IF_NEED_BE for _, score in chosen):
            parts = [f"({name})" if score == _IF_NEED_BE else name for name, score in chosen]
            notes = ["if-need-be"]
        else:
            parts = [name for name, _ in chosen]
        return ", ".join(filter(None, parts)), notes

    def _rank(self, choices: Sequence[Record]) -> list[tuple[str, int]]:
        """Return `(option id, score)` for each choice of one vote, the favourite first."""
        scores = [
            (get_text(choice, "poll_option_id"), get_number(choice, "score") if "score" in choice else 1)
            for choice in choices
        ]
        if self._type == "stv":
            return sorted((item for item in scores if item[1] > 0), key=lambda item: item[1])
        return sorted(scores, key=lambda item: -item[1])


def _find_zone(name: str) -> tzinfo:
    """Return the time zone with this name, or UTC if this computer does not know it."""
    try:
        return ZoneInfo(name) if re.fullmatch(r"[A-Z][\w+-]{1,30}(?:/[\w+-]{1,30}){0,2}", name, re.ASCII) else UTC
    except (KeyError, ValueError, OSError):
        return UTC


def _format_option(option: Record, zone: tzinfo) -> str:
    """Return the name of an option. Keywords such as `agree` become `Agree`, and times are given in `zone`."""
    name = collapse_spaces(get_text(option, "name"))
    if re.fullmatch(r"[a-z_]+", name):
        return name.replace("_", " ").capitalize()
    if not re.fullmatch(r"\d{4}-\d{2}-\d{2}T[\d:.]+(?:Z|[+-][\d:]+)", name, re.ASCII):
        return name
    try:
        return f"{datetime.fromisoformat(name).astimezone(zone):%Y-%m-%d %H:%M} {zone}"
    except (ValueError, OverflowError):
        return name
