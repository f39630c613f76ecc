"""Print for people, wrapped to fit a terminal, and format local times, short ids, clean text and columns."""

import json
import os
import re
import sys
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from itertools import compress, zip_longest
from typing import TYPE_CHECKING, Any, TextIO, TypeVar

import click

from folkmoot.formats.parsing.durations import ZONED_TIME_FORMAT, format_duration, format_local_time
from folkmoot.formats.texts.invisible import reveal_invisible
from folkmoot.formats.texts.paragraphs import normalize_line_breaks
from folkmoot.support.text_width import measure_width, pad_text, terminal_width, wrap_text
from folkmoot.support.white_space import collapse_spaces

if TYPE_CHECKING:
    import msgspec

    from folkmoot.views.messages.ballots.ballot_ends import Ending

_T = TypeVar("_T")
_ID_PREFIX = "bafyrei"
_SHORT_ID_LENGTH = 15
_GAP = "  "
_MIN_WRAPPED_WIDTH = 14
_BELOW_BRANCHES = str.maketrans("├└─", "│  ")
_ONE_LINE = str.maketrans(dict.fromkeys("\n\t\u2028\u2029", " "))
# Characters that change the reading direction. A name that contains one can make a line appear to say something else.
_BIDI_CONTROLS = "\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069"
# Unicode's control characters (Cc) except the newline and the tab, and surrogates (Cs).
_CONTROLS = "\x00-\x08\x0b-\x1f\x7f-\x9f\ud800-\udfff"
_UNSAFE_CHARACTERS = re.compile(f"[{_CONTROLS}{_BIDI_CONTROLS}]")
_CONTROL_CHARACTERS = re.compile(f"[{_CONTROLS}]")
_UNSAFE_IN_JSON = re.compile(f"[\x7f-\x9f{_BIDI_CONTROLS}]")
_SHORT_ID = re.compile(rf"{_ID_PREFIX}[a-z2-7]+ *")
_WITHOUT_WIDE_SPACES = re.compile("[^\u00a0\u202f\u3000]+")
"""Matches everything but the spaces of French and Chinese typography, which a terminal shows as spaces."""
_MANY_BLANK_LINES = re.compile(r"\n{6,}")


def clean_text(text: str) -> str:
    """Make a text from other people safe to print on one line, so that it cannot imitate the program's own lines.

    Line breaks are removed, and everything that could move the cursor, recolour the terminal or reverse the reading
    order.
    """
    return clean_lines(text).translate(_ONE_LINE)


def join_clean(*parts: str) -> str:
    """Join the parts that are not empty with spaces, each cleaned by `clean_text`."""
    return " ".join(clean_text(part) for part in parts if part)


def clean_lines(text: str) -> str:
    """Remove everything from `text` that could move the cursor, recolour the terminal or reverse the reading order.

    Other people wrote this text, so the terminal must not interpret it.
    """
    return _UNSAFE_CHARACTERS.sub("", text)


def one_line(text: str, max_length: int = 72) -> str:
    """Return `text` on one line without control characters, cut with an ellipsis to `max_length` characters."""
    collapsed = collapse_spaces(clean_text(text))
    return collapsed if len(collapsed) <= max_length else collapsed[: max_length - 1] + "…"


def short_id(id_text: str) -> str:
    """Shorten an id for display. The short form can be typed in commands."""
    return id_text[:_SHORT_ID_LENGTH] if id_text.startswith(_ID_PREFIX) else id_text[:20]


def erase_line(line: str) -> None:
    """Erase a line that was just typed at this terminal, including the prompt before it."""
    if sys.stdin.isatty() and sys.stderr.isatty():
        rows = 1 + max(0, measure_width(line) - 1) // terminal_width(sys.stderr)
        click.echo(f"\x1b[{rows}A\r\x1b[J", err=True, nl=False)


@contextmanager
def use_private_screen() -> Iterator[None]:
    """Show a dialogue on the terminal's alternate screen, which has no scrollback, and wipe it however it ends."""
    if os.environ.get("TERM") == "dumb":
        yield
        return
    wipe = "\x1b[H\x1b[J"
    click.echo(f"\x1b[?1049h{wipe}", err=True, nl=False)
    try:
        yield
    finally:
        click.echo(f"{wipe}\x1b[?1049l", err=True, nl=False)


@contextmanager
def use_status_line() -> Iterator[Callable[[str], None]]:
    """Yield a function that shows a short status in place of the last one, if stderr is a terminal.

    The status is erased when the block ends.
    """
    shown = ""

    def show(status: str) -> None:
        nonlocal shown
        # A carriage return works on every terminal, but only within one row.
        if sys.stderr.isatty() and (line := status[: terminal_width(sys.stderr) - 1]) != shown:
            click.echo(f"\r{line.ljust(len(shown))}\r", err=True, nl=False)
            shown = line

    try:
        yield show
    finally:
        show("")


def format_time(milliseconds: int) -> str:
    """Format a time in the local time zone, to the minute."""

    return format_local_time(milliseconds)


def format_deadline(milliseconds: int) -> str:
    """Format a time by which people act, such as a deadline, in the local time zone and with its name."""
    return format_local_time(milliseconds, ZONED_TIME_FORMAT)


def pluralize(number: int, noun: str, plural: str | None = None) -> str:
    """Format a number with its noun: `1 member`, `2 members`."""
    return f"{number} {noun if number == 1 else plural or noun + 's'}"


def format_size(count: int) -> str:
    """Format a number of bytes: `7 kB`, `1.2 MB`."""
    if count < 1_000:
        return pluralize(count, "byte")
    return f"{round(count / 1_000)} kB" if count < 999_500 else f"{count / 1_000_000:.1f} MB"


def style_text(text: str, stream: TextIO, **style: Any) -> str:
    """Return `text` with the style that `click.style` takes, if `stream` is a terminal whose user wants colour."""
    has_colour = stream.isatty() and not os.environ.get("NO_COLOR") and os.environ.get("TERM") != "dumb"
    return click.style(text, **style) if has_colour else text


def print_lines(lines: Iterable[str] | str, *, hang: int = 2, **style: Any) -> None:
    """Print lines to stdout. For a terminal, wrap them between words, but never within a command.

    hang: by how many columns the rest of a line is indented further than its start.
    style: as for `style_text`.
    """
    _print_fitted(lines, hang, style, err=False)


def print_notes(lines: Iterable[str] | str, *, hang: int = 2, **style: Any) -> None:
    """Print lines as `print_lines` does, but to stderr, where they do not mix with a command's result."""
    _print_fitted(lines, hang, style, err=True)


def print_data(data: str | bytes) -> None:
    """Write a file's content, such as a script, to stdout. It is not wrapped, and gets no line end."""
    click.echo(data, nl=False)


def _print_fitted(lines: Iterable[str] | str, hang: int, style: Mapping[str, Any], *, err: bool) -> None:
    stream = sys.stderr if err else sys.stdout
    for line in [lines] if isinstance(lines, str) else lines:
        text = fit_text(line, stream, hang)
        if style:
            text = "\n".join(style_text(part, stream, **style) for part in text.split("\n"))
        click.echo(text, err=err)


def fit_text(text: str, stream: TextIO, hang: int = 2) -> str:
    """Return `text` without control characters, and wrapped if `stream` is a terminal."""
    if not stream.isatty():
        return _strip_controls(text)
    width = terminal_width(stream)
    return "\n".join(part for line in _strip_controls(text).split("\n") for part in _wrap_line(line, width, hang))


def _wrap_line(line: str, width: int, hang: int = 0) -> list[str]:
    """Wrap a line, and continue its indentation and the branches of its tree below it."""
    if measure_width(line.expandtabs()) <= width:
        return [line]
    line = line.expandtabs()
    branches = line[: len(line) - len(line.lstrip(" │├└─"))]
    return wrap_text(line, width, branches.translate(_BELOW_BRANCHES) + " " * hang)


def print_columns(rows: Sequence[Sequence[str]], headings: Sequence[str] = ()) -> None:
    """Print rows with aligned columns. A terminal also gets the `headings`, and colour.

    Nothing is cut to fit a terminal. The widest columns are wrapped, and if that is not enough, each row is printed as
    a block with one cell on each line.
    """
    table = [[_strip_controls(cell).translate(_ONE_LINE) for cell in row] for row in rows]
    titles: list[str] = []
    if table and sys.stdout.isatty():
        is_filled = [any(column) for column in zip(*table, strict=True)]
        table = [list(compress(row, is_filled)) for row in table]
        titles = [heading.upper() for heading in compress(headings, is_filled)]
    widths = _fit_columns([titles, *table] if titles else table, terminal_width())
    if widths is None:
        _print_blocks(table, titles)
        return
    if titles:
        _print_row(titles, widths, is_heading=True)
    for row in table:
        _print_row(row, widths)


def _fit_columns(table: Sequence[Sequence[str]], limit: int) -> list[int] | None:
    """Return the width of each column, or None if the table cannot be wrapped legibly to `limit` columns."""
    columns = list(zip(*table, strict=True))
    widths = [max(map(measure_width, column)) for column in columns]
    excess = sum(widths) + len(_GAP) * (len(widths) - 1) - limit
    if excess <= 0:
        return widths
    least = [
        max(_MIN_WRAPPED_WIDTH, *(measure_width(part) for cell in column for part in _wrap_line(cell, 1)))
        for column in columns
    ]
    for _ in range(excess):
        shrinkable = [index for index, width in enumerate(widths) if width > least[index]]
        if not shrinkable:
            return None
        widths[max(shrinkable, key=widths.__getitem__)] -= 1
    return widths


def _print_row(row: Sequence[str], widths: Sequence[int], *, is_heading: bool = False) -> None:
    for parts in zip_longest(*map(_wrap_line, row, widths), fillvalue=""):
        cells = map(pad_text, parts, widths)
        line = _GAP.join(
            style_text(cell, sys.stdout, fg="cyan") if _SHORT_ID.fullmatch(cell) else cell for cell in cells
        )
        click.echo(style_text(line.rstrip(), sys.stdout, bold=True) if is_heading else line.rstrip())


def _print_blocks(table: Sequence[Sequence[str]], titles: Sequence[str]) -> None:
    """Print the first cell of each row as a heading, and the other cells below it, each after its column's title."""
    label_width = max((measure_width(title + _GAP) for title in titles[1:]), default=0)
    for first, *cells in table:
        print_lines(first, bold=True)
        for title, cell in zip_longest(titles[1:], cells, fillvalue=""):
            if cell:
                line = f"  {pad_text(title.lower(), label_width)}{cell}"
                fits_beside = max(map(measure_width, _wrap_line(cell, 1))) + label_width + 2 <= terminal_width()
                print_lines(line, hang=label_width if fits_beside else 2)


def print_note_fields(fields: Mapping[str, str]) -> None:
    """Print labelled values to stderr, one on each line, with the values aligned."""
    width = max(map(len, fields), default=0) + 1
    for label, value in fields.items():
        parts = _wrap_line(clean_text(value), terminal_width(sys.stderr) - width - 1)
        for start, part in zip_longest([f"{label}:"], parts, fillvalue=""):
            click.echo(f"{start:<{width}} {style_text(part, sys.stderr, bold=True)}", err=True)


def _strip_controls(text: str) -> str:
    """Remove what a terminal would obey. Callers clean members' texts themselves; this catches what they miss."""
    return _CONTROL_CHARACTERS.sub("", text)


def print_tree(
    items: Sequence[_T], describe: Callable[[_T], str], get_children: Callable[[_T], Sequence[_T]], prefix: str = ""
) -> None:
    """Print a tree with box-drawing characters. Each item has one line, which is wrapped to fit a terminal.

    items: the items at the top level.
    describe: returns the text for an item.
    get_children: returns an item's children.
    prefix: the prefix of every line.
    """
    for position, item in enumerate(items, start=1):
        is_last = position == len(items)
        below = f"{prefix}{'   ' if is_last else '│  '}"
        first, *rest = _wrap_line(describe(item), terminal_width() - len(below))
        print_lines([f"{prefix}{'└─ ' if is_last else '├─ '}{first}", *(below + line for line in rest)])
        print_tree(get_children(item), describe, get_children, below)


def separate_groups(items: Sequence[_T], key: Callable[[_T], object]) -> Iterator[list[_T]]:
    """Group items by a key, yield each group, and print an empty line between the groups at a terminal.

    key: returns an item's key, such as its council.
    """
    for index, group in enumerate(dict.fromkeys(map(key, items))):
        if index and sys.stdout.isatty():
            print_lines("")
        yield [item for item in items if key(item) == group]


def start_group(heading: str) -> str:
    """Print a heading within a list if stdout is a terminal, and return the text with which each of its rows begins.

    In a pipe, each row begins with the heading instead, so that `grep` and `sort` lose nothing.
    """
    if not sys.stdout.isatty():
        return f"{heading}  "
    print_lines(heading, hang=4)
    return "  "


def reveal_text(text: str) -> str:
    """Replace the control and format characters in a member's text with their code points, such as `[U+202E]`."""
    return clean_lines(_WITHOUT_WIDE_SPACES.sub(lambda match: reveal_invisible(match[0]), text))


def indent(text: str, width: int = 4) -> str:
    """Indent each line of a member's text by `width` spaces, and make its control and format characters visible.

    Long runs of blank lines are counted instead of printed, since they could push earlier words off the screen.
    """
    margin = " " * width
    lines = reveal_text(normalize_line_breaks(text)).splitlines()
    indented = "\n".join((margin + line).rstrip() for line in lines)
    return _MANY_BLANK_LINES.sub(lambda match: f"\n{margin}[{len(match[0]) - 1} blank lines]\n", indented)


def print_json(answer: "msgspec.Struct | Mapping[str, object]") -> None:
    """Print a command's result, such as a response of the node's API, to stdout as one line of JSON."""
    import msgspec

    print_encoded_json(msgspec.json.encode(answer))


def print_encoded_json(data: bytes) -> None:
    """Print one line of JSON. For a terminal, the control characters that JSON allows in strings are escaped too."""
    if sys.stdout.isatty():
        data = _UNSAFE_IN_JSON.sub(lambda match: f"\\u{ord(match[0]):04x}", data.decode()).encode()
    elif os.name == "nt":  # PowerShell decodes a pipe by the console's code page, which only ASCII survives.
        data = re.sub(r"[^\x00-\x7f]+", lambda match: json.dumps(match[0])[1:-1], data.decode()).encode()
    click.echo(data)  # as bytes, since JSON is UTF-8 whatever the terminal's encoding
    sys.stdout.flush()


def format_time_left(deadline: int) -> str:
    """Format the time until a deadline (ms since 1970), such as `in 2 days 3 hours`, or `over` if it has passed."""

    remaining_ms = deadline - now_ms()
    return f"in {format_duration(remaining_ms / 1000)}" if remaining_ms > 0 else "over"


def format_end(it: "Ending") -> str:
    """Format how long an open ballot takes answers: `until 2027-01-07 02:40 UTC (in 7 days)`, or another end."""
    if it.all_answered:
        return "until ten minutes after the last answer"
    if it.end is None:
        return ""
    if it.end <= now_ms():
        return f"until the count (the deadline was {format_deadline(it.end)})"
    return f"until {format_deadline(it.end)} ({format_time_left(it.end)})"


def now_ms() -> int:
    """Return this computer's time, in ms since 1970."""
    return time.time_ns() // 1_000_000
