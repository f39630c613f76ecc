"""The page "Us": the members, who wants to join, and rows that lead to everything else about the council."""

from typing import Final, NamedTuple

from litestar import Response, get
from litestar.params import FromQuery
from msgspec.structs import replace

from folkmoot.engine.home.backup_reminder import find_last_copy_time
from folkmoot.views.messages.federation.application_status import describe_application
from folkmoot.views.messages.federation.parent_council import describe_delegate
from folkmoot.views.messages.phrases import format_task
from folkmoot.views.messages.reader_context import capitalize
from folkmoot.views.queries import councils
from folkmoot.views.queries.federation.departures import has_lost_seat
from folkmoot.views.queries.federation.mandates import list_mandates
from folkmoot.views.queries.federation.post_holders import list_posts
from folkmoot.views.queries.federation.reviews import list_reviews, only_reviews
from folkmoot.views.queries.federation.seats import is_common_council, list_parents
from folkmoot.views.queries.federation.unheard_seats import list_unbelieving_parents
from folkmoot.views.schemas import MemberAnswer
from folkmoot.web import hooks
from folkmoot.web.components.federation.parting import Parting, build_parting
from folkmoot.web.components.members.applicants import list_applicants
from folkmoot.web.components.motions.committees import list_elected_roles, list_proposed_committees
from folkmoot.web.components.tellers.tellers import name_teller
from folkmoot.web.delegate_roles import list_parent_visits
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.rescue_exchange import find_old_origin
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.ids import format_did_key, format_operation_id, parse_operation_id

_MAX_FACES: Final = 9
"""The number of faces that fill two lines on a phone, together with the link that invites more."""


class _Role(NamedTuple):
    """An office that someone holds. office: its name in the log. name, holders: as the reader sees them."""

    office: str
    name: str
    holders: str


class _Parent(NamedTuple):
    """A federation to which this council belongs, or which it has asked to join.

    delegate: a sentence on who represents us there.
    is_unbelieving: whether it has yet to accept our new tellers.
    is_delegate: whether the reader represents us there.
    application: how our application stands there, if its nodes have reported that.
    """

    id: str
    name: str
    delegate: str
    is_seated: bool
    has_lost_seat: bool
    is_unbelieving: bool
    is_delegate: bool
    parting: Parting
    application: str | None


@get("/c/{council:str}/us", sync_to_thread=False)
def show_members(visit: VisitDependency, show: FromQuery[str] = "") -> Response[str]:
    """Show the page "Us", or the screen behind one of its rows.

    show: a key of `_SCREENS`. Anything else stands for the page itself.
    """
    return _SCREENS.get(show, _render_overview)(visit)


def _render_overview(visit: Visit) -> Response[str]:
    council = visit.council
    members = _list_members(visit)
    if len(members) > _MAX_FACES:
        me = format_operation_id(visit.me)
        members = sorted(members, key=lambda member: member.membership != me)[: _MAX_FACES - 1]
    applicants = list_applicants(visit)
    reviews = list_reviews(visit.service, council)
    unanswered = [
        applicant.request.request
        for applicant in applicants
        if not applicant.refused and "motion.assent" in visit.get_actions(applicant.request.request).allowed
    ]
    return render_page(
        visit,
        "members.html",
        "us",
        members=members,
        tools=_list_tools(visit),
        next_meeting=min(
            (one.time for one in hooks.list_coming_gatherings.collect(visit.service.faults, visit)), default=None
        ),
        sections=hooks.list_member_sections.collect(visit.service.faults, visit),
        forming=council.head.forming,
        smallest=council.charter.size.min,
        has_door=council.coming().charter.behaviour.one_door,
        guests=applicants,
        roles=_list_roles(visit),
        parents=_list_parents(visit),
        communes=is_common_council(council),
        reviewed=bool(reviews),
        only_reviews=only_reviews(reviews, council, visit.me),
        chat_problem=_describe_chat_problem(visit),
        lacks_backup=_lacks_backup(visit),
        counting=_describe_counting(visit),
        # Each admission raises the majority for the next, unless the assents arrive together.
        group=unanswered if len(unanswered) > 1 else [],
    )


def _render_people(visit: Visit) -> Response[str]:
    communes = is_common_council(visit.council)
    return render_page(visit, "all_members.html", "us", members=_list_members(visit), communes=communes)


def _render_roles(visit: Visit) -> Response[str]:
    names = visit.names
    committees = visit.council.head.committees
    return render_page(
        visit,
        "roles.html",
        "us",
        roles=_list_roles(visit),
        posts=list_posts(visit.service, visit.council),
        forming=visit.council.head.forming,
        committees=committees,
        committee_members={
            name: names.language.format_list([names.person(member).name for member in one.members])
            for name, one in committees.items()
        },
        proposed=list_proposed_committees(visit),
        elected=list_elected_roles(visit),
        sections=hooks.list_role_sections.collect(visit.service.faults, visit),
    )


def _render_tools(visit: Visit) -> Response[str]:
    return render_page(visit, "tools.html", "us", tools=_list_tools(visit))


def _render_guests(visit: Visit) -> Response[str]:
    has_chat = visit.hall.storage.chat_rooms.find(visit.council.id) is not None
    return render_page(
        visit, "guests_and_chat.html", "us", has_chat=has_chat, chat_problem=_describe_chat_problem(visit)
    )


def _render_server(visit: Visit) -> Response[str]:
    holders = visit.hall.storage.copy_holders.list_members(visit.council, visit.hall.local.clock())
    return render_page(
        visit,
        "server_and_copies.html",
        "us",
        counting=_describe_counting(visit),
        lacks_backup=_lacks_backup(visit),
        has_moved_here=bool(find_old_origin(visit.hall, visit.council.id)),
        copy_holders={"now": len(holders), "with_me": len(holders | {visit.me})},
    )


_SCREENS: Final = {
    "people": _render_people,
    "roles": _render_roles,
    "tools": _render_tools,
    "guests": _render_guests,
    "server": _render_server,
}


def _list_members(visit: Visit) -> list[MemberAnswer]:
    """List the members by name. Namesakes are told apart as on ballots, so each can say which candidate they are."""
    names = visit.names
    members = [replace(names.member(one), name=names.person(id).name) for id, one in visit.council.head.members.items()]
    return sorted(members, key=lambda member: member.name.casefold())


def _list_tools(visit: Visit) -> list[hooks.SharedItem]:
    items = hooks.list_shared_items.collect(visit.service.faults, visit)
    return sorted(items, key=lambda item: (item.place, item.name.casefold()))


def _list_roles(visit: Visit) -> list[_Role]:
    language = visit.names.language
    return [
        _Role(one.office, format_task(one.office, language), language.join_parts([who.name for who in one.members]))
        for one in councils.list_offices(visit.service, visit.council, visit.council.coming())
        if one.members
    ]


def _describe_counting(visit: Visit) -> str:
    """Say which computer counts the votes, or how many do."""
    language = visit.names.language
    (first, *others) = visit.council.head.tellers
    if others:
        return language.gettext("Counting computers: %(number)s", number=language.number(len(others) + 1))
    if first.node == visit.service.node:
        return language.gettext("Our server counts the votes")
    return capitalize(language.gettext("%(computer)s counts", computer=name_teller(visit.names, first.node)), language)


def _lacks_backup(visit: Visit) -> bool:
    """Return whether a hall is the council's only computer, and knows of no backup. A host makes its own backups."""
    hall = visit.hall
    is_alone = hall.room is None and not visit.council.head.listed() - {visit.service.node}
    return is_alone and find_last_copy_time(hall.local.config) is None


def _describe_chat_problem(visit: Visit) -> str:
    """Say why nothing is posted to the council's chat. Empty if it works, or none is connected."""
    room = visit.hall.storage.chat_rooms.find(visit.council.id)
    reader = get_reader(visit)
    if room is None:
        return ""
    if room.is_orphaned:
        return reader.language.gettext("It waits for one of you: the person who connected it has left.")
    if room.is_rejected:
        return reader.language.gettext("It no longer accepts our messages. One of you has to connect it again.")
    if room.is_unreachable(reader.now / 1000):
        return reader.language.gettext("It has accepted nothing for a week.")
    return ""


def _list_parents(visit: Visit) -> list[_Parent]:
    service = visit.service
    council = visit.council
    if not council.head.parents:
        return []
    seated = {parent.council for parent in list_parents(service, council, visit.names) if parent.seat}
    unbelieving = set(map(format_operation_id, list_unbelieving_parents(service, council)))
    entered = {format_operation_id(parent.council.id) for parent in list_parent_visits(visit)}
    return [
        _Parent(
            mandate.parent,
            mandate.parent_name,
            describe_delegate(mandate, format_did_key(visit.person), get_reader(visit)),
            is_seated=mandate.parent in seated,
            has_lost_seat=has_lost_seat(service, council, parse_operation_id(mandate.parent)),
            is_unbelieving=mandate.parent in unbelieving,
            is_delegate=mandate.parent in entered,
            parting=build_parting(visit, parse_operation_id(mandate.parent)),
            application=describe_application(visit.names, council.id, parse_operation_id(mandate.parent)),
        )
        for mandate in list_mandates(service, council)
    ]


ROUTES = [show_members]
