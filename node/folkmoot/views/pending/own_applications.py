"""News for the members of a council that has applied for a seat, whenever its application gets further."""

from collections.abc import Iterator

from folkmoot.views.messages.federation.application_status import describe_application
from folkmoot.views.pending.feature import ActionRequest, CouncilSnapshot, PendingItem
from folkmoot_protocol.ids import format_operation_id


def list_application_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    """Yield the latest news of each application, once it has passed the delegates."""
    council = snapshot.council
    for parent in sorted(council.head.parents):
        found = snapshot.service.seat_applications.find_report(snapshot.service.councils, parent, council.id)
        if found is None or found.report.stage == "delegates":
            continue
        if found.report.until is not None:
            snapshot.has_passed(found.report.until)  # The words change then.
        words = describe_application(snapshot.names, council.id, parent) or ""
        request = ActionRequest("application", snapshot.members, found.time, words=words, fresh=True)
        yield PendingItem(format_operation_id(parent), (request,), is_optional=True)
