"""What a phone needs in order to vote, enclosed in the ballot's page to save it a round trip for each item.

The phone checks these items like the replies that they replace, and asks for any that are missing
(`static/base/enclosure.js`).
"""

from collections.abc import Iterator
from typing import Any, Final

import msgspec

from folkmoot.errors import Refused
from folkmoot.views.queries.ballots.ballots import build_vote_draft
from folkmoot.web.log_copies import pack_epochs, pack_record
from folkmoot.web.operations import build_log_position
from folkmoot.web.visits import Visit
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import parse_operation_id

_MAX_BYTES: Final = 24 * 1024
"""The limit for all signed items of a page. The phone may already have a larger one in its copy."""
_RECENT_EPOCHS: Final = 4
"""By how many epochs a phone's copy may lag behind without needing a request for a sealed ballot."""


def build_vote_enclosure(visit: Visit, ballot: Ballot, voter: bytes) -> str | None:
    """Return a JSON object with the draft and position of a member's next vote, and with signed items in hex.

    None for a live update, which does not use it, and if the vote would be refused: the phone then asks, and gets the
    reason.
    """
    if "text/html" not in visit.browser.headers.get("accept", ""):
        return None
    try:
        draft = build_vote_draft(visit.service, visit.council, ballot, voter, None)
        position = build_log_position(visit, draft.needs)
    except Refused:
        return None
    items: dict[str, Any] = {"vote": {"draft": draft, "position": position}}
    room = _MAX_BYTES
    for name, data in _list_signed_items(visit, ballot, [parse_operation_id(need) for need in draft.needs]):
        if len(data) <= room:
            items[name] = data.hex()
            room -= len(data)
    return msgspec.json.encode(items).decode()


def _list_signed_items(visit: Visit, ballot: Ballot, needs: list[bytes]) -> Iterator[tuple[str, bytes]]:
    """Yield what `static/voting/signed_ballots.js` reads: operations and the charter by their hashes, and epochs."""
    reader = visit.hall.local.service
    council = visit.council
    opening = reader.find_envelope(council.id, ballot.id)
    body: Any = {} if opening is None else opening.operation.body
    effect = body.get("effect") or {}
    kind = effect.get("kind")
    is_named = kind not in ("adopt", "elect", "erase") or effect.get("matter")
    founding = council.id if kind in ("remove", "seat") else None  # Their titles have the council's name.
    for id in dict.fromkeys(_list_ids([needs, body.get("secret"), effect if is_named else None, founding])):
        if id in council:
            yield id.hex(), pack_record(reader, council, id)
    if kind == "charter" or founding:
        yield council.charter.digest().hex(), council.charter.encode()
    if ballot.body.hidden or ballot.secret:
        head = council.head.number
        first = max(0, head + 1 - _RECENT_EPOCHS)
        epochs = pack_epochs(reader, council, council.branch.links[first:])
        yield "epochs", encode({**epochs, "first": first, "head": head})


def _list_ids(value: object) -> Iterator[bytes]:
    """Yield everything in a decoded value that could be the id of an operation."""
    if isinstance(value, bytes) and len(value) == 32:
        yield value
    elif isinstance(value, dict | list | tuple):
        for item in value.values() if isinstance(value, dict) else value:
            yield from _list_ids(item)
