"""Validate the operation that founds a council, the first in its log.

The founder and each teller and node that the operation names must have signed, so none is named without its consent.
"""

from ...errors import Refusal
from ...keys import ENROLMENT_DOMAIN, verify
from ...log.operation import Operation
from ..charter import Charter, parse_charter
from ..operations.kinds import Found, enrolment_message, is_node_proven, parse_body

__all__ = ["read_founding"]


def read_founding(operation: Operation, *, verified: bool) -> tuple[Found, Charter] | Refusal:
    """Return the body and the charter of a founding operation, or why it is invalid.

    Raises `Malformed` for a body or charter that breaks the format, and `UnknownRules` for a charter whose rules this
    program lacks.

    verified: whether its signature was checked already.
    """
    if operation.kind != "council.found" or operation.deps:
        return Refusal("founding", "this is not a founding operation.")
    if not verified and not operation.signed():
        return Refusal("signature", "the founding operation is not signed by its author.")
    body = parse_body(operation)
    assert isinstance(body, Found)
    charter = parse_charter(body.charter)
    profile = charter.profile()
    keys = {teller.key for teller in body.tellers}
    if len(body.tellers) != profile.n or len(keys) != profile.n or operation.author in keys:
        return Refusal("founding-tellers", "the founding operation's tellers do not fit the charter's profile.")
    if not all(teller.proven(body.nonce) for teller in body.tellers):
        return Refusal("founding-tellers", "a teller did not prove that it holds its key.")
    message = enrolment_message(body.nonce, body.person, operation.author)
    if not verify(body.person, ENROLMENT_DOMAIN, message, body.grant):
        return Refusal("founding-grant", "the founder's device is not enrolled by the founder's key.")
    if not is_node_proven(body.nonce, body.node, body.node_possession):
        return Refusal("founding-node", "the founder's node did not prove that it holds its key.")
    return body, charter
