"""Let requests that only read name councils and operations by the short ids that `moot` prints."""

import re
from collections.abc import Iterable
from typing import Final

from folkmoot.engine.context import NodeContext
from folkmoot.views.queries.operations import find_by_id
from folkmoot_protocol.ids import format_operation_id, is_short_id

_COUNCIL_PATH: Final = re.compile(r"/v1/councils/([^/]+)(.*)", re.DOTALL)


def complete_ids(local: NodeContext, path: str) -> str:
    """Return a path with whole ids. A short id that fits none or several stays, and the route then refuses it."""
    match = _COUNCIL_PATH.fullmatch(path)
    if match is None or not any(map(is_short_id, path.split("/"))):
        return path
    councils = {format_operation_id(id): council for id, council in local.service.councils.items()}
    council_id = _complete_id(match[1], councils)
    parts = match[2].split("/")
    if council_id in councils and not match[2].startswith("/plugins/"):  # A plug-in reads its paths itself.
        for index, part in enumerate(parts):
            if is_short_id(part):
                operations = map(format_operation_id, find_by_id(councils[council_id], part))
                parts[index] = _complete_id(part, [*operations, *councils])
    return f"/v1/councils/{council_id}{'/'.join(parts)}"


def _complete_id(text: str, ids: Iterable[str]) -> str:
    matches = {id for id in ids if is_short_id(text) and id.startswith(text)}
    return matches.pop() if len(matches) == 1 else text
