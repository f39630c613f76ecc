"""Inbox items for a delegate whose node does not get the log of the council in which she sits."""

from collections.abc import Iterator
from typing import Final

from folkmoot.engine.councils.representation import find_acting_person
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.pending.feature import ActionRequest, CouncilSnapshot, Feature, ItemKind, PendingItem
from folkmoot.views.queries.federation.reading_passes import list_readings
from folkmoot.views.schemas.reading_passes import ReadingAnswer
from folkmoot_protocol.ids import parse_did_key, parse_operation_id


def _list_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    council = snapshot.council
    for row in list_readings(snapshot.service, None, council.id) if council.head.mandates else ():
        if row.state in ("outdated", "refused") or (row.state == "needed" and _is_worth_asking(snapshot, row)):
            snapshot.has_passed(row.until)  # This makes the snapshot expire with the pass.
            person = parse_did_key(row.person)
            asked = [who for who in snapshot.members if find_acting_person(council, who, snapshot.now) == person]
            request = ActionRequest("reading-pass", asked, words=row.name)
            yield PendingItem(row.council, (request,), row.message, is_optional=True)


def _is_worth_asking(snapshot: CouncilSnapshot, row: ReadingAnswer) -> bool:
    """Return False if she has withdrawn her pass, or if the log may well come without one."""
    service = snapshot.service
    id = parse_operation_id(row.council)
    if (own := service.own_passes.find(id, parse_did_key(row.device))) is not None:
        return bool(own.until)
    if (parent := service.councils.get(id)) is not None:  # If it never listed this node, people bring it in files.
        return any(service.node in parent.entitled_at(number) for number in range(parent.head.number))
    return service.node not in snapshot.council.head.listed() or id in service.own_passes.list_borrowed()


FEATURE: Final = Feature(
    list_items=_list_items,
    item_kinds={
        "reading-pass": ItemKind(
            3,
            gettext_noop("You need them to vote in %(words)s."),
            ("look",),
            "federation/{id}/delegate",
            "moot mandate fetch",
        )
    },
)
