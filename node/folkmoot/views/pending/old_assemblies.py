"""Tell all members of a result from an assembly under terms that their council had given up."""

from collections.abc import Iterator
from typing import Final

from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.pending.feature import ActionRequest, CouncilSnapshot, Feature, ItemKind, PendingItem
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.ballots.old_assemblies import find_alarm_end, map_outdated_results
from folkmoot_protocol.ids import format_operation_id

_ALARM: Final = gettext_noop("An assembly voted on “%(words)s” under rules that we had given up.")
_PUBLIC: Final = gettext_noop("An assembly voted under rules that we had given up.")
"""The sentence for chats and emails, since a vote's title can name a member."""


def _list_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    council = snapshot.council
    for id, epoch in map_outdated_results(council).items():
        if (end := find_alarm_end(council, epoch)) is None or not snapshot.has_passed(end):
            title = find_ballot_title(snapshot.service, council, council.ballot_box.ballots[id])
            request = ActionRequest("old-assembly", snapshot.members, words=title or "…")
            headline = snapshot.names.language.gettext("An unexpected result")
            yield PendingItem(format_operation_id(id), (request,), headline, is_optional=True)


FEATURE: Final = Feature(
    list_items=_list_items,
    item_kinds={
        "old-assembly": ItemKind(1, _ALARM, ("look",), "b/{id}", "moot ballot show {id}", announcement=_PUBLIC)
    },
)
