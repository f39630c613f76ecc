"""The pending items of plug-ins."""

from collections.abc import Iterator
from datetime import datetime, tzinfo
from functools import partial
from hashlib import sha256

from folkmoot.features.plugins.queries import CouncilView
from folkmoot.plugins.interface import Pending, PendingFunction, Plugin
from folkmoot.plugins.loading import load_plugins, run_isolated
from folkmoot.support.calendar_time import LAST_CALENDAR_TIME
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.pending import hooks
from folkmoot.views.pending.feature import ActionRequest, CouncilSnapshot, Feature, ItemKind, PendingItem
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_MAX_TITLE_LENGTH = 200
_MAX_TEXT_LENGTH = 500


def _list_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    """Yield the items of all plug-ins. A function that fails adds none."""
    for plugin in (loaded.plugin for loaded in load_plugins().loaded.values()):
        for function in plugin.declarations.pending:
            call = partial(_build_items, snapshot, plugin, function)
            items = run_isolated(snapshot.service.faults, plugin, "pending items", call) or []
            yield from (item for item in items if item.until is None or not snapshot.has_passed(item.until))


def _build_items(snapshot: CouncilSnapshot, plugin: Plugin, function: PendingFunction) -> list[PendingItem]:
    view = CouncilView(snapshot.service, snapshot.council, plugin, snapshot.zone)
    return [_build_item(snapshot, plugin, pending) for pending in function(view)]


def _build_item(snapshot: CouncilSnapshot, plugin: Plugin, pending: Pending) -> PendingItem:
    """Convert a plug-in's item. Its id is a hash, so that it cannot pass for a ballot or for another plug-in's item."""
    path, _, query = pending.page.partition("?")
    if path not in plugin.declarations.pages:
        raise ValueError(f"The pending item {pending.key!r} leads to the page {path!r}, which is not registered.")
    members = snapshot.members & {parse_operation_id(member.id) for member in pending.members}
    id = format_operation_id(sha256(f"plug-in {plugin.domain} {pending.key}".encode()).digest())
    # Items with the same page would be shown as one, so each gets a fragment of its own.
    page = f"plugins/{plugin.domain}{path.rstrip('/')}{'?' if query else ''}{query}#{id[-8:]}"
    return PendingItem(
        id,
        (ActionRequest("plugin", members, words=_shorten(pending.text, _MAX_TEXT_LENGTH)),),
        title=_shorten(pending.title, _MAX_TITLE_LENGTH),
        until=None if pending.until is None else _convert_time(pending.until, snapshot.zone),
        page=page,
    )


def _convert_time(moment: datetime, zone: tzinfo | None) -> int:
    """Return a moment in ms since 1970. A member may have chosen it, so it can be in any year.

    zone: the time zone of a moment that has none.
    """
    if moment.year < 1970:
        return 0
    if moment.year > 9998:
        return LAST_CALENDAR_TIME
    return min(int(moment.replace(tzinfo=moment.tzinfo or zone).timestamp() * 1000), LAST_CALENDAR_TIME)


def _shorten(text: str, most: int) -> str:
    line = collapse_spaces(text).encode(errors="replace").decode()
    return line if len(line) <= most else f"{line[: most - 1]}…"


FEATURE = hooks.pending_items.provide(
    Feature({"plugin": ItemKind(6, "%(words)s", ("look",), "", "moot hall")}, _list_items)
)
