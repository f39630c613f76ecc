"""The page "Us": the members, what they share, how they decide, and who wants to join."""

from typing import Any, Final

from litestar import Response, get
from msgspec.structs import replace

from node import hooks
from node.api.messages.federation.parent_council import describe_delegate
from node.api.queries import councils
from node.api.queries.federation.mandates import list_mandates
from node.api.queries.federation.reviews import list_reviews
from node.api.queries.federation.seats import is_common_council, list_parents
from node.api.queries.federation.unheard_seats import list_unbelieving_parents
from node.api.queries.motions.committees import list_committees
from node.home.backup_reminder import find_last_copy_time
from node.web.components.members.applicants import list_applicants
from node.web.components.tellers.tellers import list_leaving_warnings
from node.web.delegate_roles import list_parent_visits as speaks_in
from node.web.rendering import get_reader, render_page
from node.web.rescue_exchange import find_old_origin
from node.web.visits import Visit, VisitDependency
from protocol.ids import format_did_key, format_operation_id, parse_operation_id

_MAX_SHOWN: Final = 24
"""The number of members who are visible at once."""


@get("/c/{council:str}/us", sync_to_thread=False)
def show_members(visit: VisitDependency) -> Response[str]:
    """Show the page "Us": the members, what they share, and who wants to join."""
    council = visit.council
    shared = hooks.list_shared_items.collect(visit.service.faults, visit)
    applicants = list_applicants(visit)
    unanswered = [
        applicant.request.request
        for applicant in applicants
        if not applicant.refused and "motion.assent" in visit.get_actions(applicant.request.request).allowed
    ]
    # People with the same name are told apart as on ballots, so that each can say which candidate they are.
    members = [
        replace(visit.names.member(one), name=visit.names.person(id).name) for id, one in council.head.members.items()
    ]
    holders = visit.hall.storage.copy_holders.list_members(council, visit.hall.local.clock())
    return render_page(
        visit,
        "members.html",
        "us",
        members=sorted(members, key=lambda member: member.name.casefold()),
        most=_MAX_SHOWN,
        shared=sorted(shared, key=lambda item: (item.place, item.name.casefold())),
        needed=council.charter.thresholds["adoption"].needed(councils.count_voters(council)),
        sections=hooks.list_member_sections.collect(visit.service.faults, visit),
        forming=council.head.forming,
        smallest=council.charter.size.min,
        has_door=council.coming().charter.behaviour.one_door,
        guests=applicants,
        **build_parents_and_committees(visit),
        chat=_describe_chat(visit),
        lacks_backup=_lacks_backup(visit),
        has_moved_here=bool(find_old_origin(visit.hall, council.id)),
        copy_holders={"now": len(holders), "with_me": len(holders | {visit.me})},
        # Each admission raises the majority for the next, unless the assents arrive together.
        group=unanswered if len(unanswered) > 1 else [],
    )


def _lacks_backup(visit: Visit) -> bool:
    """Return whether a hall is the council's only computer, and knows of no backup. A host makes its own backups."""
    hall = visit.hall
    is_alone = hall.room is None and not visit.council.head.listed() - {visit.service.node}
    return is_alone and find_last_copy_time(hall.local.config) is None


def _describe_chat(visit: Visit) -> str:
    """Describe the status of the connection to the council's group chat. Empty if no chat is connected."""
    room, reader = visit.hall.storage.chat_rooms.find(visit.council.id), get_reader(visit)
    if room is None:
        return ""
    if room.is_orphaned:
        return reader.language.gettext("It waits for one of you: the person who connected it has left.")
    if room.is_rejected:
        return reader.language.gettext("It no longer accepts our messages. One of you has to connect it again.")
    if room.is_unreachable(reader.now / 1000):
        return reader.language.gettext("It has accepted nothing for a week.")
    return reader.language.gettext("Connected")


def build_parents_and_committees(visit: Visit) -> dict[str, Any]:
    """Return the template variables of `parents_and_committees.html`.

    The template shows the parent councils to which we belong, and our committees. Features that this council does not
    use are not loaded.
    """
    head, reader = visit.council.head, get_reader(visit)
    me = format_did_key(visit.person)
    mandates = list_mandates(visit.service, visit.council) if head.parents else []
    seated = (
        {parent.council for parent in list_parents(visit.service, visit.council, visit.names) if parent.seat}
        if mandates
        else set()
    )
    return {
        "above": [(mandate, describe_delegate(mandate, me, reader), mandate.parent in seated) for mandate in mandates],
        "unbelieving": set(map(format_operation_id, list_unbelieving_parents(visit.service, visit.council))),
        "left_behind": {
            mandate.parent: list_leaving_warnings(visit, parse_operation_id(mandate.parent)) for mandate in mandates
        },
        "speaks": {format_operation_id(parent_visit.council.id) for parent_visit in speaks_in(visit)}
        if mandates
        else set(),
        "communes": is_common_council(visit.council),
        "committees": [
            committee for committee in list_committees(visit.service, visit.council) if not committee.dissolved
        ],
        "reviewed": bool(list_reviews(visit.service, visit.council)),
    }


ROUTES = [show_members]
