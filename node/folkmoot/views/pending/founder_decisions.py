"""Warn a commune's members if the founder of their federation decided more than its start, alone."""

from collections.abc import Iterator
from typing import Final

from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.pending.feature import ActionRequest, CouncilSnapshot, Feature, ItemKind, PendingItem
from folkmoot.views.queries.federation.founder_decisions import describe_lone_decisions, list_lone_decisions
from folkmoot.views.queries.federation.seats import find_seat
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership, format_operation_id
from folkmoot_protocol.time_units import DAY_MS

_WARNING_MS: Final = 30 * DAY_MS
_MAX_NAMED: Final = 3


def _list_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    for parent in map(snapshot.service.councils.get, sorted(snapshot.council.head.parents)):
        seat = None if parent is None else find_seat(parent, snapshot.council.id)
        if parent is None or seat is None or not list_lone_decisions(parent) or not _is_founding_seat(parent, seat):
            continue
        since = _find_first_signature(parent, seat)
        # The delegate may be the founder, so her clock alone must not end the warning.
        if since is not None and snapshot.has_been_here_for(
            max(since, _find_joining(snapshot.council, parent)), _WARNING_MS
        ):
            continue
        decisions = describe_lone_decisions(snapshot.service, parent)
        words = "; ".join(decisions[:_MAX_NAMED] + ["…"] * (len(decisions) > _MAX_NAMED))
        title = snapshot.names.language.gettext(
            "The founder of %(council)s made decisions without asking us", council=snapshot.names.council(parent.id)
        )
        request = ActionRequest("founder", snapshot.members, words=words)
        yield PendingItem(format_operation_id(parent.id), (request,), title, is_optional=True)


def _is_founding_seat(parent: Council, seat: bytes) -> bool:
    """Return whether a seat was granted while people were still members in person."""
    before = parent.branch.links[parent.head.members[Membership(seat)].since - 1]
    return len(before.members) > len(before.seats)


def _find_joining(commune: Council, parent: Council) -> int:
    """Return when a commune last decided to join `parent`, in ms, by the latest clock of its signers and its teller."""
    operations: list[bytes] = []
    for link in commune.branch.links:
        for entry in link.effects:
            if entry["kind"] == "join" and entry["parent"] == parent.id:
                operations += [link.operation, *entry.get("assents", ())]
    return max(commune.dag.time[commune.dag.rows[id]] for id in operations)


def _find_first_signature(parent: Council, seat: bytes) -> int | None:
    """Return when a seat's delegate first signed anything after the last lone decision, in ms.

    The founder chooses the times of her own operations, and could date the warning back until it has expired.
    """
    last = list_lone_decisions(parent)[-1]
    dag = parent.dag
    number = next(link.number for link in reversed(parent.branch.links) if last in link.effects)
    rows = (row for id, row in dag.rows.items() if dag.epoch[row] >= number and parent.membership_of(id) == seat)
    return next((dag.time[row] for row in rows), None)


FEATURE: Final = Feature(
    list_items=_list_items,
    item_kinds={
        "founder": ItemKind(
            7,
            gettext_noop("Decided there: %(words)s. If we do not accept that, we can leave."),
            ("look",),
            "founder/{id}",
            "moot federation leave {id}",
        )
    },
)
