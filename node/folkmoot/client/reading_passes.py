"""Sign the passes with which a delegate's node reads the councils above."""

from collections.abc import Callable
from typing import TYPE_CHECKING

from folkmoot.client.connection import Client
from folkmoot.client.delegation import MAX_DELEGATE_DEVICES
from folkmoot.engine.home.signing_key import SeedKey, SigningKey
from folkmoot.errors import Refused
from folkmoot.views.schemas.reading_passes import ReadingAnswer
from folkmoot_protocol.ids import parse_did_key, parse_node_key, parse_operation_id

if TYPE_CHECKING:
    from folkmoot.engine.home.keystore import Secrets

_PATH = "/v1/reading-passes"


def list_readings(client: Client, person: str) -> list[ReadingAnswer]:
    """List the councils that the node only reads with a pass of the delegate with this `did:key`."""
    return client.get(_PATH, list[ReadingAnswer], person=person)


def derive_seat_key(secrets: "Secrets", row: ReadingAnswer) -> SigningKey:
    """Return the key with which a delegate signs there. Raise `Refused` if it was not derived from her own."""
    child = parse_operation_id(row.child)
    parent = parse_operation_id(row.council)
    for number in range(MAX_DELEGATE_DEVICES):
        if (key := SeedKey(secrets.delegate_seed(child, parent, number))).public == parse_did_key(row.device):
            return key
    raise Refused(
        "delegate-device",
        f"You represent {row.child_name} with a key that is not in the key file. If it is in ssh-agent, type once on this computer: moot mandate stand --ssh-key KEY",
    )


def sign_pass(client: Client, row: ReadingAnswer, key: SigningKey, *, withdraw: bool = False) -> None:
    """Let the node read a council until the mandate ends, or withdraw that."""
    from folkmoot.support.reading_pass import create_pass

    council = parse_operation_id(row.council)
    node = parse_node_key(row.node)
    signed = create_pass(council, key.public, node, row.issued, 0 if withdraw else row.until, key.sign)
    client.send(_PATH, signed.encode(), list[ReadingAnswer])


def ensure_reading(
    client: Client, person: str, get_key: Callable[[ReadingAnswer], SigningKey], seconds: float = 20
) -> list[ReadingAnswer]:
    """Sign the passes that a delegate's node lacks, tier after tier, and list the councils that it still cannot read.

    seconds: how long to wait for the logs, if anything was signed.
    """
    signed: set[str] = set()

    def list_unread() -> list[ReadingAnswer]:
        return [row for row in list_readings(client, person) if row.state != "reading"]

    def advance() -> list[ReadingAnswer] | None:
        rows = list_unread()
        due = [row for row in rows if row.state in ("needed", "refused") and row.device not in signed]
        for row in due:
            sign_pass(client, row, get_key(row))
            signed.add(row.device)
        is_waiting = any(row.state == "waiting" and row.device in signed for row in rows)
        return None if due or is_waiting else rows

    try:
        return client.wait(None, advance, seconds) if (unread := advance()) is None else unread
    except TimeoutError:
        return list_unread()
