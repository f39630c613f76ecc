"""Remind a member to create a month's list of shifts, once a ballot has shown how many hours each member can work."""

from collections.abc import Iterator
from typing import Final

from folkmoot.features.month.queries import find_ballot_without_list
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.pending import hooks
from folkmoot.views.pending.feature import ActionRequest, CouncilSnapshot, Feature, ItemKind, PendingItem
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot_protocol.ids import format_operation_id


def _list_pending_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    ballot = find_ballot_without_list(snapshot.council, snapshot.day)
    if ballot is not None:
        # The person who asked for the hours creates the list, or anyone if they have left.
        end = find_standing(snapshot.service, snapshot.council, ballot).end
        request = ActionRequest("list", snapshot.members & {ballot.opener} or snapshot.members, end)
        title = find_ballot_title(snapshot.service, snapshot.council, ballot)
        yield PendingItem(format_operation_id(ballot.id), (request,), title, can={"rota.list": snapshot.members})


FEATURE: Final = hooks.pending_items.provide(
    Feature(
        list_items=_list_pending_items,
        item_kinds={
            "list": ItemKind(
                6,
                gettext_noop("We know how many hours each of us can give. One press creates the rota."),
                ("look",),
                "month",
                "moot month propose",
            )
        },
        undo_operations={"rota.list": "proposal.withdraw"},
    )
)
