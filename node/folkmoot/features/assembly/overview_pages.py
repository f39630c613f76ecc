"""Add assemblies to the list of meetings, the week's events and the past decisions."""

from collections.abc import Iterator
from datetime import date

from folkmoot.features.assembly import queries
from folkmoot.features.assembly.messages import format_time
from folkmoot.features.assembly.notice_queries import describe_notice_problem
from folkmoot.formats.parsing.dates import today
from folkmoot.web import hooks, operation_hooks
from folkmoot.web.hooks import DayEntry, DayEntryDetail, Gathering, Link, LinkPlace, PastEvent
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id


@hooks.list_coming_gatherings.implement
def list_coming_gatherings(visit: Visit) -> Iterator[Gathering]:
    """Yield the assemblies that are called or in progress, each with the number of its items."""
    reader = get_reader(visit)
    language = reader.language
    for assembly in queries.list_assemblies(visit.council):
        if (stage := queries.get_stage(assembly, reader.now)) in ("called", "on"):
            begins = assembly.body.begins
            number = len(assembly.agenda)
            items = language.ngettext("%(number)s item", "%(number)s items", number, number=language.number(number))
            problem = describe_notice_problem(visit.council, assembly, reader.now, language)
            yield Gathering(
                begins,
                language.gettext("Assembly"),
                f"{format_time(begins, reader)} · {problem or items}",
                f"assembly/{format_operation_id(assembly.id)}",
                language.gettext("Now") if stage == "on" else "",
                is_on=stage == "on",
            )


@hooks.list_past_gatherings.implement
def list_past_gatherings(visit: Visit) -> Iterator[Gathering]:
    """Yield the assemblies that were held or cancelled, the latest first."""
    reader = get_reader(visit)
    language = reader.language
    for assembly in reversed(queries.list_assemblies(visit.council)):
        if (stage := queries.get_stage(assembly, reader.now)) in ("held", "cancelled"):
            yield Gathering(
                assembly.body.begins,
                language.gettext("Assembly"),
                language.date(assembly.body.begins, reader.now),
                f"assembly/{format_operation_id(assembly.id)}",
                language.gettext("Minutes") if stage == "held" else language.gettext("Cancelled"),
            )


@hooks.list_day_entries.implement
def list_day_entries(visit: Visit, first: date, days: int) -> Iterator[DayEntry]:
    """Yield each assembly's time and place, for the calendar of the `days` days that begin with `first`.

    Cancelled assemblies are left out.
    """
    reader = get_reader(visit)
    language = reader.language
    for assembly in queries.list_assemblies(visit.council):
        day = today(assembly.body.begins, language.zone)
        if 0 <= (day - first).days < days and queries.get_stage(assembly, reader.now) != "cancelled":
            page = f"assembly/{format_operation_id(assembly.id)}"
            place = queries.load_place(visit.service, visit.council, assembly)
            parts = [
                DayEntryDetail(language.hour(assembly.body.begins), page),
                *([DayEntryDetail(place)] if place else []),
            ]
            is_over = queries.is_over(assembly, reader.now)
            if not is_over and (problem := describe_notice_problem(visit.council, assembly, reader.now, language)):
                parts.append(DayEntryDetail(problem))
            yield DayEntry(day, "ours", language.gettext("Assembly"), parts)


@hooks.list_past_events.implement
def list_past_events(visit: Visit) -> Iterator[PastEvent]:
    """Yield a link to the minutes of each past assembly, for the page that lists the council's decisions."""
    reader = get_reader(visit)
    for assembly in reversed(queries.list_assemblies(visit.council)):
        if queries.get_stage(assembly, reader.now) == "held":
            title = reader.language.gettext(
                "Minutes of the assembly on %(date)s", date=reader.language.date(assembly.body.begins, reader.now)
            )
            place = queries.load_place(visit.service, visit.council, assembly) or ""
            yield PastEvent(
                assembly.body.begins, title, place, f"{visit.path}/assembly/{format_operation_id(assembly.id)}"
            )


@operation_hooks.find_page_path.implement
def find_page_path(council: Council, id: bytes) -> str | None:
    """Return the path of an assembly's page, or None if the id belongs to something else."""
    return f"assembly/{format_operation_id(id)}" if id in council.assemblies else None


@hooks.list_links.implement
def list_links(visit: Visit, place: LinkPlace) -> Iterator[Link]:
    """Link to the rules for assemblies, and offer to decide a proposal at one."""
    is_possible = visit.council.coming().charter.ballots.classes is None
    if place == "rules" and is_possible:
        yield Link("assembly/rules", get_reader(visit).language.gettext("Suggested rules for assemblies"))
    elif place == "proposal" and visit.council.charter.assembly is not None:
        yield Link("assembly/new", get_reader(visit).language.gettext("Decide it at an assembly"))
    elif place == "new assembly" and visit.council.charter.assembly is not None:
        yield Link("assembly/new", get_reader(visit).language.gettext("New assembly"))
    elif place == "meetings" and is_possible:
        page = "assembly/rules" if visit.council.charter.assembly is None else "rules?section=assemblies"
        yield Link(page, get_reader(visit).language.gettext("Rules for assemblies"))
    if place in ("rules", "meetings") and visit.council.charter.shares is not None:
        yield Link("assembly/shares", get_reader(visit).language.gettext("Everyone’s shares"))
