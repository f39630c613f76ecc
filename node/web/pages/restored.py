"""The page that tells members that the web server was restored from a backup, and which decisions to repeat."""

from litestar import Response, get

from node.web.admin.restored_backup import find_backup_time, list_unopenable_ballots
from node.web.auth.revoked_access import list_reminders
from node.web.rendering import render_page
from node.web.visits import AccessDenied, VisitDependency


@get("/c/{council:str}/restored", sync_to_thread=False)
def show_restored_backup(visit: VisitDependency) -> Response[str]:
    """Show what may be missing since the web server was restored from a backup, and what to decide again."""
    backup_time = find_backup_time(visit.hall)
    if backup_time is None:
        raise AccessDenied
    reminders = list_reminders(visit)
    sealed = list_unopenable_ballots(visit)
    return render_page(visit, "restored.html", "now", copied=backup_time, reminders=reminders, sealed=sealed)


ROUTES = [show_restored_backup]
