"""Turn the draft of a plan's step into what a test council signs."""

from folkmoot.client.fields import read_body
from folkmoot_protocol.ids import parse_operation_id


def unpack_draft(draft):
    """Return the operation's kind, body, needs and texts."""
    body, attached, _ = read_body(draft.kind, draft.fields)
    texts = tuple(one.data.decode() for one in attached.contents)
    return draft.kind, body.data(), tuple(map(parse_operation_id, draft.needs)), texts
