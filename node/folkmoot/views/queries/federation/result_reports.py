"""Encode and check the reports in which tellers say what councils above have decided. A teller may lie."""

import re
from collections.abc import Iterable
from typing import Annotated, Final, NamedTuple, TypeVar

import msgspec
from msgspec import Meta, Raw, Struct

from folkmoot.views.schemas.ballots import ResultLine
from folkmoot.views.schemas.news import TextOutcome
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

MAX_RESULTS: Final = 400
MAX_TEXTS: Final = 100
MAX_VOTES: Final = 8
MAX_RESULT_BYTES: Final = 3000
MAX_TEXT_BYTES: Final = 8000
MAX_NAME_LENGTH: Final = 80
MAX_TITLE_LENGTH: Final = 200
_MAX_NUMBER: Final = 2**63
_MAX_TIME: Final = 2**45
_COUNT: Final = re.compile(r"[0-9]{1,30}(/[1-9][0-9]{0,29})?")


class _Entry(Struct, frozen=True, kw_only=True):
    """The fields of every entry. council: the one that decided."""

    id: str
    title: Annotated[str, Meta(max_length=MAX_TITLE_LENGTH)]
    council: str
    council_name: Annotated[str, Meta(max_length=MAX_NAME_LENGTH)]
    time: Annotated[int, Meta(ge=0, le=_MAX_TIME)]


class ReportedResult(_Entry, frozen=True, kw_only=True):
    """The result of the vote `id`, or the outcome of the text about which the ballot `id` asked. It has one of them.

    committee: the one that held the vote.
    votes: the ids of the delegates' votes on the text.
    """

    vote: ResultLine | None = None
    outcome: TextOutcome | None = None
    committee: Annotated[str, Meta(max_length=MAX_NAME_LENGTH)] | None = None
    votes: Annotated[tuple[str, ...], Meta(max_length=MAX_VOTES)] = ()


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
    """What tellers have reported. results: by id, the newest first."""

    results: dict[bytes, ReportedResult]
    texts: list[TextAbove]


_E = TypeVar("_E", bound=_Entry)


def encode_report(results: list[ReportedResult], texts: list[TextAbove]) -> bytes:
    """Return a report with the first entries. Long texts lose their wording, and long results are left out."""

    def shorten(text: TextAbove) -> TextAbove:
        return text if len(msgspec.json.encode(text)) <= MAX_TEXT_BYTES else msgspec.structs.replace(text, text=None)

    fitting = [one for one in results if len(msgspec.json.encode(one)) <= MAX_RESULT_BYTES]
    return msgspec.json.encode({"results": fitting[:MAX_RESULTS], "texts": list(map(shorten, texts[:MAX_TEXTS]))})


def decode_report(data: bytes) -> ResultReport:
    """Return the report in `data`, or raise `Malformed`. Invalid entries, which a later release may send,
    are left out.
    """
    try:
        frame = msgspec.json.decode(data, type=_Frame)
    except (msgspec.DecodeError, UnicodeDecodeError, RecursionError) as error:
        raise Malformed("results-report", "the peer sent something other than a report of results.") from error
    results = filter(None, (_decode_entry(one, ReportedResult, MAX_RESULT_BYTES) for one in frame.results))
    texts = filter(None, (_decode_entry(one, TextAbove, MAX_TEXT_BYTES) for one in frame.texts))
    return build_result_report(filter(_can_be_worded, results), texts)


def build_result_report(results: Iterable[ReportedResult], texts: Iterable[TextAbove]) -> ResultReport:
    """Return a report with these valid entries."""
    newest_first = sorted(results, key=lambda one: -one.time)
    return ResultReport({parse_operation_id(one.id): one for one in newest_first}, list(texts))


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
        is_small = _has_small_numbers(msgspec.to_builtins(result.outcome))
        return result.vote is None and is_small and 0 <= (result.outcome.since or 0) <= _MAX_TIME
    if (vote := result.vote) is None or vote.here or not _has_small_numbers(msgspec.to_builtins(vote)):
        return False
    counts = (count for one in vote.candidates or () for count in (one.yes, one.no))
    has_sums = all(one.enough in (None, *range(len(one.sums))) and len(one.sums) <= 3 for one in vote.given)
    return has_sums and all(map(_COUNT.fullmatch, counts))


def _has_small_numbers(value: object) -> bool:
    if isinstance(value, dict | list):
        return all(map(_has_small_numbers, value.values() if isinstance(value, dict) else value))
    return not isinstance(value, int) or abs(value) < _MAX_NUMBER
