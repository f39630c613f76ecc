"""Format the minutes of a ballot: one sheet for the notice board, as text, HTML or PDF."""

import re
import shutil
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from fractions import Fraction
from functools import cache
from pathlib import Path
from textwrap import fill
from typing import TYPE_CHECKING, Any, Final

from folkmoot.errors import Refused
from folkmoot.formats.documents.result_explanation import ResultBar
from folkmoot.formats.parsing.durations import format_local_time
from folkmoot.support import text_width
from folkmoot.support.own_files import read_own_text
from folkmoot.support.text_width import measure_width, pad_text
from folkmoot.support.white_space import collapse_spaces

if TYPE_CHECKING:
    from jinja2 import Environment

_TEMPLATE_FOLDER: Final = Path(__file__).parent
_BROWSERS: Final = (
    "chromium",
    "chromium-browser",
    "google-chrome",
    "google-chrome-stable",
    "chrome",
    "chromium-headless-shell",
)
_PRINT_TIMEOUT: Final = 60.0  # seconds for a browser to print a page
_WIDTH: Final = 78
_RIGHT_TO_LEFT: Final = "[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufeff\U00010800-\U00010fff\U0001e800-\U0001efff]+"
_RIGHT_TO_LEFT_WORDS: Final = re.compile(f"{_RIGHT_TO_LEFT}(?:[- \u2019\\d]+{_RIGHT_TO_LEFT})*")
"""Words in right-to-left scripts, with the spaces, digits and hyphens between them."""


@dataclass(frozen=True, slots=True)
class Signature:
    """The key of a teller, which counted the votes, and its signature of the result, both in hex.

    The signature is None if this teller did not sign.
    """

    key: str
    signature: str | None


@dataclass(frozen=True, slots=True)
class Minutes:
    """The content of the printable minutes of a ballot: the question, the result, and the tellers' signatures.

    Times are in ms, and texts are plain text.

    council, purpose: the council's name and its stated purpose.
    terms: sentences on how votes are counted.
    equal: the figures with one vote for each person, if votes have different weights.
    """

    council: str
    council_id: str
    purpose: str
    title: str
    text: str | None
    opener: str
    opened: int
    closed: int
    pinned: tuple[tuple[str, str, str | None], ...]
    """The texts that were voted on, each as a description, an id, and the text itself, or None if it was erased."""
    options: tuple[str, ...]
    terms: tuple[str, ...]
    hidden: bool
    committee: str | None
    """The committee that decided, if it was not the council."""
    remit: str | None
    epoch: int
    people: int
    councils: tuple[str, ...]
    """The answer of each council, if councils vote and not people."""
    voted: int | None
    """The number of votes, or None if nothing was counted, because the tellers were unavailable."""
    quorum: str
    """The sentence about the turnout that was needed."""
    outcome: str
    """The result in one sentence."""
    figures: str
    adopted: bool
    bars: tuple[ResultBar, ...]
    rounds: tuple[str, ...]
    ties: tuple[str, ...]
    equal: str | None
    classes: tuple[str, ...]
    """The result in each class, if classes vote separately."""
    drawn: bool
    """True if lots were drawn instead of a vote."""
    effect: str | None
    """The action that the council took because of the result, or has to take."""
    finality: str
    round: int
    needed: int
    signatures: tuple[Signature, ...]
    ballot: str
    record: str
    checked: tuple[str, ...]
    """The facts about the result that were verified when these minutes were made."""
    warnings: tuple[str, ...]
    unsigned_notes: tuple[str, ...] = ()
    """Who is strongly affected, and who carries out the decision."""
    secret: bool = False
    seal: str = ""
    """The council's seal, with which a stranger checks the certificate."""
    details: bool = False
    """True if the sheet also has keys, signatures and ids."""
    changes: tuple[list[str], ...] = ()
    """The title of the effect that was asked for, and then the lines of each of its rows."""
    late_end: int | None = None
    """Until when voting may have stayed open after `closed`, or None if the vote was closed on time."""

    @property
    def overtime(self) -> str:
        """The sentence about `late_end`, or an empty text."""
        return "" if self.late_end is None else describe_late_end(self.late_end)

    @property
    def voters(self) -> str:
        """The number of members or councils who could vote in the ballot, as text such as `41 members`."""
        if self.councils:
            return "1 council" if self.people == 1 else f"{self.people} councils"
        members = "1 member" if self.people == 1 else f"{self.people} members"
        return members if self.committee is None else f"{members} of the committee '{self.committee}'"

    @property
    def counted(self) -> str:
        """The vote counts to print after the outcome, such as `412-97`. Empty if the outcome has numbers already."""
        return (
            _format_decimals(self.figures)
            if re.search(r"\d", self.figures) and not re.search(r"\d", self.outcome)
            else ""
        )

    @property
    def counted_by(self) -> str:
        """The sheet's line on how many tellers signed, such as `3 of the 4 counting computers signed this result`."""
        signed = sum(teller.signature is not None for teller in self.signatures)
        total = len(self.signatures)
        if total == 1:
            return "The council's counting computer has signed this result."
        return f"{signed} of the {total} counting computers signed this result. {self.needed} had to agree."

    @property
    def whose(self) -> str:
        """The line in the minutes which says that a committee, and not the whole council, made the decision."""
        return f"Decided by the committee '{self.committee}', not by the council"

    @property
    def remit_intro(self) -> str:
        """The fixed sentences that introduce a committee's remit (what it may decide) in the minutes of its ballot."""
        return "A committee's decisions do not change anything in the council itself. This one can decide on"


def _format_decimals(figures: str) -> str:
    """Replace fractions in vote counts with decimals, which are easier to read: `15/2-6` becomes `7.5-6`."""
    return re.sub(r"\d+/\d+", lambda match: f"{float(Fraction(match[0])):.2f}".rstrip("0").rstrip("."), figures)


def format_long_time(milliseconds: int) -> str:
    """Format a time (ms since 1970) in the local time zone, such as `24 December 2027, 20:00 UTC+01:00`."""
    return format_local_time(milliseconds, "%d %B %Y, %H:%M %Z")


def format_long_date(milliseconds: int) -> str:
    """Format the day of a time (ms since 1970) in the local time zone, such as `24 December 2027`."""
    return format_local_time(milliseconds, "%d %B %Y")


def describe_late_end(late_end: int) -> str:
    """Say until when a vote may have taken answers after its deadline (ms since 1970)."""
    until = format_long_time(late_end)
    return f"The counting computer closed this vote late, so voting may have stayed open until {until}."


def format_heading(text: str) -> str:
    """Return a heading for a plain text, underlined."""
    return f"{text}\n{'-' * len(text)}"


def _flatten_text(text: str) -> str:
    """Put a name or title on one line, so that its author cannot use line breaks to fake a result in the minutes."""
    return collapse_spaces(text)


def _add_full_stops(sentences: tuple[str, ...]) -> list[str]:
    return [f"{sentence}." for sentence in sentences]


def draw_rule() -> str:
    """Return a double line across a plain text, or across a narrower terminal."""
    return "=" * min(_WIDTH, text_width.terminal_width())


def wrap_text(text: str, first: str = "  ", rest: str = "  ") -> str:
    """Wrap a paragraph of a plain text. If stdout is a terminal, fit it to that, and keep commands whole.

    first, rest: the indents of the first line and of the others.
    """
    if sys.stdout.isatty():
        width = min(_WIDTH, text_width.terminal_width())
        return "\n".join(text_width.wrap_text(first + re.sub(r"[\t\n]", " ", text), width, rest))
    return fill(text, _WIDTH, initial_indent=first, subsequent_indent=rest, break_long_words=False)


def format_changes(changes: tuple[list[str], ...]) -> list[str]:
    """Wrap the lines of an effect's rows."""
    return [wrap_text(line, "  ", "    ") for lines in changes for line in lines]


def format_minutes_text(minutes: Minutes) -> str:
    """Format the minutes of a ballot as plain text, 78 columns wide."""
    lines = [
        f"{minutes.council.upper()}",
        *([wrap_text(minutes.purpose, "", "")] if minutes.purpose else []),
        "",
        draw_rule(),
        wrap_text(minutes.title, "", ""),
        wrap_text(f"{_format_decimals(minutes.outcome)} {minutes.counted}".rstrip(), "", ""),
        *([wrap_text(f"{minutes.whose}.", "", "")] if minutes.committee else []),
        draw_rule(),
        "",
        format_heading("What was asked"),
    ]
    if minutes.text:
        lines += [wrap_text(line, "    ", "    ") if line.strip() else "" for line in minutes.text.splitlines()]
    lines += format_changes(minutes.changes)
    for description, id, text in minutes.pinned:
        lines.append(
            wrap_text(
                f"On {description}" + (f" ({id})" if minutes.details else "") + (":" if text else ""), "  ", "    "
            )
        )
        lines += [wrap_text(line, "    ", "    ") for line in (text or "").splitlines() if line.strip()]
    lines += [f"  {number:>3}. {_flatten_text(option)}" for number, option in enumerate(minutes.options, 1)]
    lines.append(
        wrap_text(
            f"Asked by {minutes.opener}, {format_long_time(minutes.opened)}; votes until {format_long_time(minutes.closed)}."
        )
    )
    lines += [wrap_text(minutes.overtime)] if minutes.overtime else []
    lines += ["", format_heading("Who could vote")]
    hidden = " The votes were hidden until the end." if minutes.hidden else ""
    if minutes.secret:
        hidden = " The vote was secret: the records do not show who voted how."
    roll = f"{minutes.voters}{f', as of epoch {minutes.epoch}' if minutes.details else ''}."
    voted = "No votes were counted." if minutes.voted is None else f"{minutes.voted} voted. {minutes.quorum}"
    if minutes.councils:
        lines.append(wrap_text(f"{roll} Each answer counts by the number of people in that council:"))
        lines += [wrap_text(line, "    ", "      ") for line in minutes.councils]
    else:
        lines.append(
            wrap_text(f"{roll} No one voted: lots were drawn." if minutes.drawn else f"{roll} {voted}{hidden}")
        )
    if minutes.remit:
        lines.append(wrap_text(f"{minutes.remit_intro}:"))
        lines += [wrap_text(line, "    ", "    ") for line in minutes.remit.splitlines() if line.strip()]
    lines += ["", format_heading("The result")]
    lines.append(wrap_text(f"Counted: {'; '.join(minutes.terms)}."))
    name_width = max((measure_width(_flatten_text(bar.name)) for bar in minutes.bars), default=0)
    figure_width = max((len(_format_decimals(bar.figure)) for bar in minutes.bars), default=0)
    for bar in minutes.bars:
        lines.append(
            f"  {pad_text(_flatten_text(bar.name), name_width)}  {_format_decimals(bar.figure).rjust(figure_width)}  {'#' * round(bar.share * 30)}".rstrip()
        )
    lines += [
        wrap_text(line, "  ", "    ") for line in (*minutes.rounds, *_add_full_stops(minutes.classes), *minutes.ties)
    ]
    lines += [wrap_text(line) for line in (minutes.equal, minutes.effect, minutes.finality) if line]
    lines += [wrap_text(line) for line in minutes.unsigned_notes]
    lines += [wrap_text(line, "  ! ", "    ") for line in minutes.warnings]
    lines += ["", format_heading("How to check it"), wrap_text(minutes.counted_by)]
    if not minutes.details:
        lines.append("  Any member can give you the proof, a file. To check it on your computer:")
        lines.append(f"    moot verify FILE --seal {minutes.seal}")
        return "\n".join(lines) + "\n"
    for teller in minutes.signatures:
        lines.append(f"  {teller.key}")
        lines.append(f"    {teller.signature[:64]}..." if teller.signature else "    did not sign")
    lines.append(wrap_text(f"Checked when this was printed: {' '.join(minutes.checked)}"))
    lines.append("  Record  " + minutes.record)
    lines.append("  Ballot  " + minutes.ballot)
    lines.append("  Any member can give you the certificate, a file. To check it on your computer:")
    lines.append(f"    moot verify FILE --seal {minutes.seal}")
    return "\n".join(lines) + "\n"


def format_minutes_html(minutes: Minutes) -> str:
    """Format the minutes of a ballot as an HTML page for A4 paper that loads nothing from elsewhere."""
    return render_sheet("minutes.html", minutes)


def render_sheet(template: str, sheet: object) -> str:
    """Render a printable document, such as the minutes of a ballot, as HTML.

    template: the name of the Jinja template.
    sheet: the document's data, such as `Minutes`. The template gets it as the variable `sheet`.
    """
    return _get_environment().get_template(template).render(sheet=sheet)


@cache
def _get_environment() -> "Environment":
    """Return the Jinja environment that renders the templates of the minutes."""
    from jinja2 import Environment, FunctionLoader, StrictUndefined
    from markupsafe import Markup, escape

    def isolate_rtl_text(value: object) -> object:
        # Next to a right-to-left name, a browser shows 2-1 as 1-2, unless the name is isolated.
        if not isinstance(value, str) or isinstance(value, Markup):
            return value
        return Markup(_RIGHT_TO_LEFT_WORDS.sub(r"&#8296;\g<0>&#8297;", str(escape(value))))

    environment = Environment(
        loader=FunctionLoader(lambda name: read_own_text(_TEMPLATE_FOLDER / name)),
        autoescape=True,
        finalize=isolate_rtl_text,
        undefined=StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
    )
    environment.filters["when"] = format_long_time
    environment.filters["plain"] = _format_decimals
    # By typographic convention, two numbers are separated by an en dash.
    environment.filters["dashed"] = lambda text: re.sub(r"(?<=\d)-(?=\d)", "\u2013", text)
    return environment


def find_browser() -> str | None:
    """Return the path of a browser that can print to a file, or None if there is none."""
    return next((path for name in _BROWSERS if (path := shutil.which(name)) is not None), None)


def print_pdf(html: str, target: Path) -> None:
    """Print a page to a PDF with the computer's browser. Raises `Refused` with an alternative if that fails."""
    program = find_browser()
    if program is None:
        raise Refused(
            "minutes-browser",
            "Printing a PDF needs Chromium, which is not installed. Install it (apt install chromium), or write the page with "
            "--html FILE and print it from any browser.",
        )
    with tempfile.TemporaryDirectory(prefix="folkmoot-minutes-") as folder:
        source = Path(folder, "minutes.html")
        pdf = Path(folder, "minutes.pdf")
        source.write_text(html, encoding="utf-8")
        stderr = _run_browser(program, folder, source, pdf)
        if not pdf.exists():
            last_line = stderr.strip().splitlines()[-1:] or ["it gave no reason"]
            raise Refused(
                "minutes-browser", f"{program} could not print the page ({last_line[0]}). Use --html FILE instead."
            )
        try:
            shutil.copyfile(pdf, target)
        except OSError as error:
            raise Refused("file", f"Could not write {target} ({error.strerror}).") from error


def _run_browser(program: str, folder: str, source: Path, pdf: Path) -> str:
    """Print the page `source` to the file `pdf` with the browser `program`, and return its error output.

    folder: a temporary folder for the browser's own files.
    """
    # Chromium needs --no-sandbox to start as root in a container. That is safe: the page is ours and has no script.
    command: list[Any] = [program, "--headless", "--no-sandbox", "--disable-gpu", f"--user-data-dir={folder}/profile"]
    command += ["--no-pdf-header-footer", f"--print-to-pdf={pdf}", source.as_uri()]
    try:
        result = subprocess.run(command, capture_output=True, text=True, timeout=_PRINT_TIMEOUT, check=False)
    except subprocess.TimeoutExpired:
        return "it took too long"
    return result.stderr
