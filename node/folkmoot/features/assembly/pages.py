"""The page of an assembly: the invitation with its agenda, the open votes while it decides, and then the minutes."""

from typing import Any, NamedTuple

from litestar import Response, get
from litestar.params import FromPath
from litestar.response import Redirect

from folkmoot.features.assembly import queries
from folkmoot.features.assembly.agenda_messages import describe_election, describe_next_round, describe_terms
from folkmoot.features.assembly.evening_pages import USUAL_MINUTES, list_open_votes, list_vote_minutes, list_winners
from folkmoot.features.assembly.messages import VOTE_LABELS, describe_item, describe_notice, format_time
from folkmoot.features.assembly.minutes_pages import build_result_text, find_voted_text, render_minutes
from folkmoot.features.assembly.notice_queries import find_notice_state
from folkmoot.features.assembly.queries import ItemStatus
from folkmoot.features.assembly.round_queries import list_office_changes
from folkmoot.features.assembly.text_pages import build_item_text
from folkmoot.views.messages.ballots.vote_counts import ANSWER_LABELS
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.queries.ballots import proxies
from folkmoot.views.queries.ballots.turnout import add_door_minimum
from folkmoot.views.queries.tellers.seals import compute_council_seal
from folkmoot.web import hooks
from folkmoot.web.components.ballots.voted_texts import make_impersonal
from folkmoot.web.components.discussion.change import ChangeView, build_quick_change
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.council.assembly.assemblies import Assembly
from folkmoot_protocol.ids import format_operation_id, parse_operation_id


class AgendaLine(NamedTuple):
    """An item on a general assembly's agenda, prepared for display.

    number: its position, from 1.
    words: the majority that it needs, or the office that it fills.
    change: the version that the invitation announced, if any.
    terms: whom an election replaces, or who may not vote.
    elected: what all rounds of an election have decided so far.
    next_round: what a further round needs, if one can follow.
    """

    number: int
    title: str | None
    words: str
    change: ChangeView | None
    is_changeable: bool
    terms: str
    elected: str
    next_round: str


@get("/c/{council:str}/assembly", sync_to_thread=False)
def show_assemblies(visit: VisitDependency) -> Redirect:
    """Lead to the list that assemblies share with meetings."""
    return Redirect(f"{visit.path}/meetings", status_code=303)


@get("/c/{council:str}/assembly/{assembly:str}")
async def show_assembly(visit: VisitDependency, assembly: FromPath[str]) -> Response[str]:
    """Show an assembly's page: the invitation before it begins, the votes while it is in session, then the minutes."""
    called = queries.get_assembly(visit.council, parse_operation_id(assembly))
    reader = get_reader(visit)
    stage = queries.get_stage(called, reader.now)
    if stage == "held":
        return render_minutes(visit, called)
    items = queries.list_items(visit.service, visit.council, called)
    has_vote = visit.council.head.members[visit.me].has_vote
    if stage != "on":
        return render_page(
            visit,
            "assembly.html",
            "now",
            **build_invitation(visit, called, reader),
            stage=stage,
            has_vote=has_vote,
            agenda=list_agenda(visit, called, items, reader),
            proxy=_find_proxy_name(visit, called),
            owners=[visit.names.person(owner).name for owner in proxies.list_owners(visit.council, called, visit.me)],
        )
    evening = await build_evening(visit, called, items)
    ready: list[ItemStatus] = evening["ready"]
    choices = {
        item.place: [await build_item_text(visit, item.item.version, version) for version in item.choices]
        for item in ready
        if evening["is_chair"] and item.item.version is not None and item.item.changeable
    }
    return render_page(
        visit,
        "assembly_evening.html",
        "now",
        **evening,
        events=f"{visit.path}/assembly/{assembly}/events",
        has_vote=has_vote,
        second=_count_second_turnout(visit, called),
        second_ends=max((item.after for item in ready), default=0),
        winners={item.place: _list_winners(visit, item) for item in ready},
        choices=choices,
        minutes=list_vote_minutes(queries.get_rules(visit.council, called)),
        usual=USUAL_MINUTES,
        members=visit.people if evening["is_chair"] else [],
        secret=visit.council.charter.secret,
    )


async def build_evening(visit: Visit, assembly: Assembly, items: list[ItemStatus]) -> dict[str, Any]:
    """Return the template variables for the open votes and the results of an assembly in session."""
    reader = get_reader(visit)
    votes = list_open_votes(visit, assembly, items)
    is_late = assembly.start_limit is not None and reader.now >= assembly.start_limit
    ready = [item for item in items if queries.can_open(item) and not is_late]
    chairs = queries.list_chairs(visit.council, assembly)
    values = {
        **build_invitation(visit, assembly, reader),
        "agenda": list_agenda(visit, assembly, items, reader),
        "start_limit": assembly.start_limit,
        "is_late": is_late,
        "votes": votes,
        "results": {
            item.place: build_result_text(visit, item) for item in items if item.state not in ("waiting", "open")
        },
        "ended": queries.list_last_ended(visit.council, items),
        "ready": ready,
        "repeats": {item.place for item in ready if queries.needs_repetition(item)},
        "is_chair": visit.me in chairs,
        "present_chairs": sorted(visit.names.person(chair).name for chair in chairs),
        "is_done": not ready and all(item.state == "decided" for item in items),
        "voted": {item.place: find_voted_text(visit, item) for item in items},
        "labels": {answer: ANSWER_LABELS[answer] for answer in VOTE_LABELS},
    }
    values["texts"] = {
        vote.key: await build_item_text(visit, announced, parse_operation_id(vote.text.version), vote.ballots[0])
        for vote in votes
        if vote.text is not None and (announced := vote.status.item.version) is not None
    }
    return values


def _count_second_turnout(visit: Visit, assembly: Assembly) -> int | None:
    """Return how many members have to take part in a second vote. None without one, or if it counts shares."""
    second = queries.get_rules(visit.council, assembly).second
    if second is None or second.of in ("shares", "both"):
        return None
    people = sum(member.has_vote for member in visit.council.head.members.values())
    return add_door_minimum(visit.council.charter, people, second.quorum.needed(people))


def _list_winners(visit: Visit, status: ItemStatus) -> list[str]:
    """List the ids of the members whom earlier rounds on an item have elected."""
    return sorted(map(format_operation_id, list_winners(visit.council, status)))


def build_invitation(visit: Visit, assembly: Assembly, reader: Reader) -> dict[str, Any]:
    """Return the template variables for the invitation to an assembly: its time, place and chairs, and who called it.

    They also say whether the tellers have confirmed the invitation, and whether the reader can support or cancel it.
    """
    council = visit.council
    body = assembly.body
    notice = queries.build_notice(council, assembly)
    state = find_notice_state(council, assembly, reader.now)
    callers = queries.list_callers(council, assembly)
    rules = queries.get_rules(council, assembly)
    missing = council.ballot_box.assemblies.count_missing_callers(assembly)
    voters = queries.list_voters(council)
    is_caller = assembly.caller == visit.me
    return {
        "assembly": format_operation_id(assembly.id),
        "begins": body.begins,
        "when": format_time(body.begins, reader),
        "where": queries.load_place(visit.service, council, assembly),
        "text": attachment_text(visit.service, council, assembly.id, body.text),
        "caller": visit.names.person(assembly.caller).name,
        "chairs": [visit.names.person(chair).name for chair in queries.list_acting_chairs(council, assembly)],
        "seals": [compute_council_seal(council)],
        "proxies": rules.proxies,
        "notice": notice,
        "state": state,
        "told": "" if notice.at is None else describe_notice(body.begins, notice.at, rules, reader),
        "supporters": (len(callers & voters), len(callers & voters) + missing),
        "can_support": state == "support" and visit.me in voters - callers,
        # If others had to support the invitation, its author cannot cancel it alone.
        "can_cancel": is_caller and assembly.needed <= 1 and not assembly.votes and reader.now < body.begins,
    }


def list_agenda(visit: Visit, assembly: Assembly, items: list[ItemStatus], reader: Reader) -> list[AgendaLine]:
    """Convert an assembly's agenda items into numbered lines for display, each with its title and how it is decided."""
    rules = queries.get_rules(visit.council, assembly)
    return [
        AgendaLine(
            status.place + 1,
            status.title,
            describe_item(status.item, rules, reader.language),
            None if status.item.version is None else make_impersonal(build_quick_change(visit, status.item.version)),
            status.item.changeable,
            describe_terms(status.item, visit.names, reader.language),
            describe_election(
                visit.council,
                visit.names,
                status.progress,
                list_office_changes(visit.council, assembly, status.progress),
                reader.language,
            ),
            describe_next_round(status.progress, visit.names, reader.language),
        )
        for status in items
    ]


def _find_proxy_name(visit: Visit, assembly: Assembly) -> str | None:
    """Return the name of the person who votes for the reader, or None if no one does."""
    proxy = proxies.find_proxy(visit.council, assembly, visit.me)
    return None if proxy is None else visit.names.person(proxy).name


ROUTES = hooks.page_routes.provide([show_assemblies, show_assembly])
