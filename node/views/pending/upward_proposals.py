"""Inbox items that ask a delegate to take a member's text up to the parent council."""

from collections.abc import Iterator
from typing import Final

from node.formats.i18n.languages import gettext_noop
from node.views.pending.feature import ActionRequest, CouncilSnapshot, Feature, ItemKind, PendingItem
from node.views.queries.federation.mandates import list_delegate_seats
from node.views.queries.federation.upward_proposals import list_upward_proposals
from protocol.ids import parse_operation_id
from protocol.time_units import DAY_MS

_ASKING_PERIOD: Final = 30 * DAY_MS
"""After this time (ms), a delegate who has read a text is left alone. Members still see that it is not taken up."""


def _list_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    service, council = snapshot.service, snapshot.council
    for text in list_upward_proposals(service, council):
        if text.state != "waiting" or text.changed:
            continue
        parent = parse_operation_id(text.parent)
        delegates = [
            who
            for who in snapshot.members
            for above, _ in list_delegate_seats(service, council, who)
            if above.id == parent
        ]
        is_old = snapshot.has_passed(text.time + _ASKING_PERIOD)
        request = ActionRequest("take-up", delegates, text.time, text.by, text.destination_name, fresh=is_old)
        page = f"p/{text.proposal}?text={text.version}"
        yield PendingItem(text.version, (request,), text.title, page=page, is_optional=True, has_own_command=True)


FEATURE: Final = Feature(
    list_items=_list_items,
    item_kinds={
        "take-up": ItemKind(5, gettext_noop("%(name)s asks you to take this up to %(words)s."), ("look",), "", "moot propose --up {id}"),
    },
)  # fmt: skip
