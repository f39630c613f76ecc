"""Entries of a teller's report on the councils above, for tests that then falsify them."""

from typing import Any, Final

from msgspec.structs import replace

from folkmoot.views.queries.federation.result_reports import ReportedResult, TextAbove
from folkmoot.views.schemas.ballots import CandidateLine, GivenLine, ResultLine
from folkmoot.views.schemas.news import TextOutcome
from folkmoot_protocol.ids import format_operation_id

_HEADING: Final[dict[str, Any]] = {
    "id": format_operation_id(bytes([1]) * 32),
    "title": "A ferry?",
    "council": format_operation_id(bytes([2]) * 32),
    "council_name": "Riverland",
    "time": 1,
}
_VOTE: Final = ResultLine(
    outcome="decided",
    adopted=True,
    answers={"yes": "2", "no": "1"},
    elected=[],
    persons=False,
    tied=[],
    against=[],
    voted=3,
    people=3,
    needed=2,
    final=True,
    lapsed=None,
    idle=False,
    drawn=False,
    waits=False,
)
SAMPLE_RESULTS: Final = (
    ReportedResult(**_HEADING, vote=_VOTE),
    ReportedResult(**_HEADING, vote=replace(_VOTE, elected=["Ana"], candidates=[CandidateLine("Ana", "5/2", "1")])),
    ReportedResult(**_HEADING, vote=replace(_VOTE, given=[GivenLine("", 5, [4, 5, 6], 1, 0, 0)])),
    ReportedResult(**_HEADING, outcome=TextOutcome("holds", 1)),
)
SAMPLE_TEXT: Final = TextAbove(**_HEADING, text="It runs daily.", is_endorsed=True)
