"""Check, store and read the reports in which tellers say what councils above have decided. A teller may lie."""

import re
from functools import lru_cache
from typing import Annotated, Final, NamedTuple, TypeVar

import msgspec
from msgspec import Meta, Raw, Struct

from node.api.messages.audience_language import audience_language
from node.api.schemas.ballots import ResultLine
from node.api.schemas.news import TextOutcome
from node.councils.council_service import CouncilService
from node.councils.visitor_view import CouncilSource
from protocol.council.council import Council
from protocol.errors import Malformed
from protocol.ids import format_operation_id, parse_operation_id

MAX_RESULTS: Final = 400
MAX_TEXTS: Final = 100
MAX_RESULT_BYTES: Final = 3000
MAX_TEXT_BYTES: Final = 8000
MAX_NAME_LENGTH: Final = 80
MAX_TITLE_LENGTH: Final = 200
_MAX_NUMBER: Final = 2**63
_MAX_TIME: Final = 2**45
_COUNT: Final = re.compile(r"[0-9]{1,30}(/[1-9][0-9]{0,29})?")
_KEY_LENGTH: Final = 32


class _Entry(Struct, frozen=True, kw_only=True):
    """The fields of every entry. council: the one that decided."""

    id: str
    title: Annotated[str, Meta(max_length=MAX_TITLE_LENGTH)]
    council: str
    council_name: Annotated[str, Meta(max_length=MAX_NAME_LENGTH)]
    time: Annotated[int, Meta(ge=0, le=_MAX_TIME)]


class ReportedResult(_Entry, frozen=True, kw_only=True):
    """The result of the vote `id`, or the outcome of the text about which the ballot `id` asked. It has one of them."""

    vote: ResultLine | None = None
    outcome: TextOutcome | None = None


class TextAbove(_Entry, frozen=True, kw_only=True):
    """The version `id` of a text that has been in force in a council above since `time`.

    text: None if it is missing, or too long for a report.
    is_endorsed: whether the member councils were asked about it.
    """

    text: str | None
    is_endorsed: bool


class _Frame(Struct, frozen=True):
    results: Annotated[list[Raw], Meta(max_length=MAX_RESULTS)]
    texts: Annotated[list[Raw], Meta(max_length=MAX_TEXTS)]


class ResultReport(NamedTuple):
    """What the teller with the node key `teller` has reported. results: by id, the newest first. data: as it arrived."""

    teller: bytes
    results: dict[bytes, ReportedResult]
    texts: list[TextAbove]
    data: bytes

    @property
    def rank(self) -> tuple[int, int]:
        """How much its teller knows, for comparison with another one."""
        times = [one.time for one in (*self.results.values(), *self.texts)]
        return len(times), max(times, default=0)


class HeldReport(NamedTuple):
    """A report by a teller of `council`."""

    council: Council
    report: ResultReport

    def name_reporter(self, service: CouncilSource) -> str:
        """Return who reported it, in the reader's language. Most tellers have no name that members would know."""
        name = " ".join(self.council.charter.name.split())
        return audience_language(service).gettext("a counting computer of %(name)s", name=name)


_E = TypeVar("_E", bound=_Entry)


def encode_report(results: list[ReportedResult], texts: list[TextAbove]) -> bytes:
    """Return a report with the first entries. Long texts lose their wording, and long results are left out."""

    def shorten(text: TextAbove) -> TextAbove:
        return text if len(msgspec.json.encode(text)) <= MAX_TEXT_BYTES else msgspec.structs.replace(text, text=None)

    fitting = [one for one in results if len(msgspec.json.encode(one)) <= MAX_RESULT_BYTES]
    return msgspec.json.encode({"results": fitting[:MAX_RESULTS], "texts": list(map(shorten, texts[:MAX_TEXTS]))})


def decode_report(teller: bytes, data: bytes) -> ResultReport:
    """Return the report in `data`, or raise `Malformed`. Invalid entries, which a later release may send, are left out."""
    try:
        frame = msgspec.json.decode(data, type=_Frame)
    except (msgspec.DecodeError, UnicodeDecodeError, RecursionError) as error:
        raise Malformed("results-report", "the peer sent something other than a report of results.") from error
    results = filter(None, (_decode_entry(one, ReportedResult, MAX_RESULT_BYTES) for one in frame.results))
    texts = filter(None, (_decode_entry(one, TextAbove, MAX_TEXT_BYTES) for one in frame.texts))
    newest_first = sorted(filter(_can_be_worded, results), key=lambda one: -one.time)
    return ResultReport(teller, {parse_operation_id(one.id): one for one in newest_first}, list(texts), data)


def _decode_entry(raw: Raw, shape: type[_E], limit: int) -> _E | None:
    if len(raw) > limit:
        return None
    try:
        entry = msgspec.json.decode(raw, type=shape)
        is_canonical = all(format_operation_id(parse_operation_id(id)) == id for id in (entry.id, entry.council))
    except (msgspec.DecodeError, UnicodeDecodeError, RecursionError, Malformed):
        return None
    return entry if is_canonical else None


def _can_be_worded(result: ReportedResult) -> bool:
    """Return whether the figures with which sentences compute are in range."""
    if result.outcome is not None:
        return result.vote is None and 0 <= (result.outcome.since or 0) <= _MAX_TIME
    if (vote := result.vote) is None or vote.here or not _has_small_numbers(msgspec.to_builtins(vote)):
        return False
    counts = (count for one in vote.candidates or () for count in (one.yes, one.no))
    has_sums = all(one.enough in (None, *range(len(one.sums))) and len(one.sums) <= 3 for one in vote.given)
    return has_sums and all(map(_COUNT.fullmatch, counts))


def _has_small_numbers(value: object) -> bool:
    if isinstance(value, dict | list):
        return all(map(_has_small_numbers, value.values() if isinstance(value, dict) else value))
    return not isinstance(value, int) or abs(value) < _MAX_NUMBER


def _format_fact_name(council: Council, *, below: bool) -> str:
    return f"results above {council.id.hex()}{' for member councils' if below else ''}"


def load_report(service: CouncilSource, council: Council, *, below: bool) -> ResultReport | None:
    """Return the stored report by a teller of `council`, or None.

    below: whether it is the one for the members of its member councils, instead of that for its own.
    """
    stored = service.load_fact(_format_fact_name(council, below=below)) if council.head.parents else None
    return None if stored is None else _decode_stored(stored)


@lru_cache(maxsize=16)
def _decode_stored(stored: bytes) -> ResultReport:
    return decode_report(stored[:_KEY_LENGTH], stored[_KEY_LENGTH:])


def save_report(service: CouncilService, council: Council, report: ResultReport, *, below: bool) -> None:
    """Store a report, unless this node has one from another present teller who knows as much."""
    held = load_report(service, council, below=below)
    is_rival = held and held.teller != report.teller and any(one.node == held.teller for one in council.head.tellers)
    if held is None or (report.rank > held.rank if is_rival else report != held):
        service.save_fact(_format_fact_name(council, below=below), report.teller + report.data)
        service.signal_change()


def list_held_reports(service: CouncilSource, home: Council) -> list[HeldReport]:
    """List the reports that are meant for the members of `home`: by its parents' tellers, and then by its own."""
    parents = [service.councils[id] for id in sorted(home.head.parents & service.councils.keys())]
    seated = [one for one in parents if any(link.council == home.id for link in one.head.seats.values())]
    found = ((one, load_report(service, one, below=one is not home)) for one in (*seated, home))
    return [HeldReport(council, report) for council, report in found if report is not None]
