"""The form for calling an assembly: the day, the agenda, and who chairs."""

from datetime import timedelta
from typing import Any, Final

from litestar import Response, get
from litestar.params import FromQuery
from litestar.response import Redirect

from folkmoot.engine.councils.notice_margin import get_notice_margin
from folkmoot.features.assembly import queries
from folkmoot.formats.documents.assembly_notice import add_clock_change
from folkmoot.formats.parsing.dates import day_start, today
from folkmoot.views.messages.ballots.assembly_rules import describe_majority, format_notice
from folkmoot.views.messages.discussion.current_text import find_current_text, is_version_erased
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.queries.ballots.ballot_texts import build_pinned_text
from folkmoot.views.queries.ballots.short_notice import find_safe_deadline
from folkmoot.views.queries.discussion import proposals
from folkmoot.views.schemas.ballots import PinnedText
from folkmoot.web import hooks
from folkmoot.web.components.motions.offices import list_office_choices
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.council.assembly.agenda import can_bar_members
from folkmoot_protocol.council.assembly.charter_rules import AssemblyRules
from folkmoot_protocol.council.operations.assemblies import MAX_ITEMS
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.time_units import DAY_SECONDS, HOUR_MS

_NOON: Final = 12 * HOUR_MS
_HOURS: Final = range(7 * HOUR_MS, 23 * HOUR_MS, HOUR_MS // 2)
_DEFAULT_HOUR: Final = 19 * HOUR_MS
_DAYS_OFFERED: Final = 90
_WRITING_TIME: Final = HOUR_MS
"""Time in addition to the charter's notice, for people who write the agenda slowly."""
_MAX_TEXTS: Final = 12
"""The maximum number of proposals that each item of the form offers."""


@get("/c/{council:str}/assembly/new", sync_to_thread=False)
def show_call_form(visit: VisitDependency, text: FromQuery[str] = "") -> Response[str]:
    """Show the form for calling a general assembly.

    text: the id of a proposal with whose text the form's agenda starts, or of one of its later versions.
    """
    rules = visit.council.charter.assembly
    reader = get_reader(visit)
    if rules is None:
        return Redirect(f"{visit.path}/assembly/rules")
    first = _find_wanted(visit, text)
    offices = list_office_choices(visit)
    convenes = visit.council.charter.behaviour.assemblies_convened
    chairs = queries.suggest_chairs(visit.council, visit.me)
    assemblies = queries.list_assemblies(visit.council)
    charter = visit.council.charter
    # Each teller confirms an invitation by its own clock, so a whole quorum has to get it in time.
    safe = find_safe_deadline(visit.hall.local, visit.council, rules.notice, charter.profile().q)
    return render_page(
        visit,
        "call_assembly.html",
        "proposals",
        notice=format_notice(rules, reader.language) if rules.notice else None,
        **_list_times(rules, reader, get_notice_margin(charter)),
        safe_day=safe
        and reader.language.format_weekday_date(today(safe, reader.language.zone).isoformat(), reader.now),
        texts=_list_texts(visit, first),
        first=first,
        planned=[one.body.begins for one in assemblies if not queries.is_over(one, reader.now)],
        majorities=[
            (
                majority.name,
                describe_majority(majority.settings, reader.language),
                convenes and can_bar_members(majority.name, rules),
            )
            for majority in rules.majorities
        ],
        offices=offices,
        convenes=convenes,
        holders={name: [(one.membership, one.name) for one in held] for name, held in offices.holders.items()},
        most=MAX_ITEMS,
        members=visit.people,
        chairs=[format_operation_id(chair) for chair in chairs],
        supporters=queries.count_needed_callers(visit.council, visit.me),
    )


def _list_times(rules: AssemblyRules, reader: Reader, margin: int) -> dict[str, Any]:
    """Return the template variables with the days and hours that the form offers for the start of a new assembly.

    The first day is late enough for members to get the notice that the rules require, also in calendar days. The
    preselected one has that many whole days before it, and `margin` seconds for the invitation to reach the tellers.
    """
    language = reader.language
    zone = reader.language.zone
    earliest = reader.now + 1000 * rules.notice + _WRITING_TIME
    notice_days = add_clock_change(rules.notice, rules.notice) // DAY_SECONDS
    first = max(today(earliest, zone), today(reader.now, zone) + timedelta(days=notice_days))
    # With less than a day's notice, the first day may be preselected, together with the default hour.
    if day_start(f"{first} 12:00", zone) - _NOON + (_HOURS[-1] if notice_days else _DEFAULT_HOUR) < earliest:
        first += timedelta(days=1)
    days = [(first + timedelta(days=number)).isoformat() for number in range(_DAYS_OFFERED)]
    # Daylight saving time changes at night, so the offered hours have the same offset from noon on every day.
    noon = day_start(f"{days[0]} 12:00", zone)
    return {
        "days": [(day_start(f"{day} 12:00", zone), language.format_weekday_date(day, reader.now)) for day in days],
        "hours": [(hour - _NOON, language.hour(noon + hour - _NOON), hour == _DEFAULT_HOUR) for hour in _HOURS],
        # Statutes often count neither the day of the invitation nor that of the assembly.
        "usual_day": max(0, (today(reader.now + 1000 * margin, zone) - first).days + 1 + notice_days)
        if rules.notice
        else 0,
        "notice_ms": 1000 * rules.notice,
    }


def _find_wanted(visit: Visit, wanted: str) -> PinnedText | None:
    """Return the version with the id `wanted`, or None if there is none that an assembly could adopt.

    The id of a proposal means its current text.
    """
    council = visit.council
    id = parse_operation_id(wanted) if wanted else b""
    proposal = council.discussion.proposals.get(council.discussion.proposal_of.get(id, b""))
    if proposal is None or council.withdrawn(proposal.id):
        return None
    version = id if id != proposal.id else find_current_text(council, proposal).version.id
    return (
        None if is_version_erased(council, version) else build_pinned_text(visit.service, council, visit.names, version)
    )


def _list_texts(visit: Visit, first: PinnedText | None) -> list[PinnedText]:
    """List up to `_MAX_TEXTS` texts to offer for an agenda: `first`, then those of open proposals, the latest first."""
    lines = [line for line in proposals.list_proposals(visit.service, visit.council) if line.state == "open"]
    texts = [first, *(_find_wanted(visit, line.proposal) for line in lines[:_MAX_TEXTS])]
    return [*{text.version: text for text in texts if text is not None}.values()][:_MAX_TEXTS]


ROUTES = hooks.page_routes.provide([show_call_form])
