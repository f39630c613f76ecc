"""The page that tells members that the web server was restored from a backup, and which decisions to repeat."""

from litestar import Response, get, post

from folkmoot.views.queries.members.revocations import REVOCATION_KINDS
from folkmoot.views.schemas import Accepted
from folkmoot.web.admin.restored_backup import find_open_backup_time, list_unopenable_ballots
from folkmoot.web.auth.revoked_access import list_reminders
from folkmoot.web.hosted_restore import confirm_as_member, is_awaiting_members, list_confirming
from folkmoot.web.rendering import render_page
from folkmoot.web.visits import AccessDenied, VisitDependency
from folkmoot_protocol.ids import Membership


@get("/c/{council:str}/restored", sync_to_thread=False)
def show_restored_backup(visit: VisitDependency) -> Response[str]:
    """Show what may be missing since the web server was restored from a backup, and what to decide again."""
    backup_time = find_open_backup_time(visit)
    if backup_time is None:
        raise AccessDenied
    lost = [one.removal for one in visit.hall.local.service.lost_removals.list_withheld(visit.council)]
    withheld = {(one.kind, one.membership): visit.names.person(Membership(one.membership)) for one in lost}
    shown = {(REVOCATION_KINDS[kind], who.membership) for (kind, _), who in withheld.items()}
    reminders = [one for one in list_reminders(visit) if (one.kind, one.who.membership) not in shown]
    is_waiting = is_awaiting_members(visit.hall, visit.council)
    needs_another = is_waiting and len(visit.council.head.members) > 1  # A copy may have removed the only other one.
    sealed = list_unopenable_ballots(visit)
    return render_page(
        visit,
        "restored.html",
        "now",
        copied=backup_time,
        reminders=reminders,
        sealed=sealed,
        withheld=withheld,
        is_waiting=is_waiting,
        has_confirmed=needs_another and visit.me in list_confirming(visit.hall, visit.council),
    )


@post("/c/{council:str}/restored", status_code=200, sync_to_thread=False)
def confirm_restore(visit: VisitDependency) -> Accepted:
    """Record a member's confirmation that a restored council on a host lacks no removal. Elsewhere it does nothing."""
    if is_awaiting_members(visit.hall, visit.council):
        confirm_as_member(visit.hall, visit.council, visit.device)
    return Accepted()


ROUTES = [confirm_restore, show_restored_backup]
