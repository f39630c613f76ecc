"""The parts that replace the client, the keys and the signature in a dry run."""

import http.client
import re
import secrets
from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Final

from folkmoot.cli.actions.operation_fields import FieldReader
from folkmoot.cli.terminal.dry_run import DryRunEnd, Plan, get_plan
from folkmoot.client import Client
from folkmoot.engine.home.keystore import Person, Secrets
from folkmoot.engine.home.signing_key import SeedKey, sign_draft
from folkmoot.errors import Refused
from folkmoot.support.size_limits import find_excess
from folkmoot.views.schemas import MemberAnswer
from folkmoot.views.schemas.terminal import PlannedOperation
from folkmoot_protocol.council.operations.kinds import parse_body
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_operation_id, parse_did_key
from folkmoot_protocol.log.operation import Draft

if TYPE_CHECKING:
    from folkmoot_protocol.council.operations.base import Body
    from folkmoot_protocol.log.operation import Content

_READING_POSTS: Final = re.compile(
    r".*/(draft|consequences|replacements|(said|endorsements)/\w+/votes|book/bank|node/proofs)"
)
"""The paths at which `POST` changes nothing."""
_CHECKS: Final = re.compile(
    r"/v1/(resolve|councils(/\w+(/(agreeing|charter|consequences|draft|mandates|motions|roll|seats|stands|voices)(/\w+)?|/ballots/\w+/draft)?)?)"
)
"""The paths that commands read between two signatures. Any other request after the first is taken for the report."""


class DryRunClient(Client):
    """A client that ends a dry run rather than change anything, or ask about an operation that was not signed."""

    def _ask(
        self, connection: http.client.HTTPConnection, method: str, path: str, *args: Any, **more: Any
    ) -> http.client.HTTPResponse:
        plan = _require_plan()
        route = path.partition("?")[0]
        if method != "GET" and not (method == "POST" and _READING_POSTS.fullmatch(route)):
            if not plan.operations:
                plan.also.append(f"ask the node for a change ({method} {route})")
            raise DryRunEnd
        if plan.operations and (not _CHECKS.fullmatch(route) or any(id in path for id in plan.operations)):
            raise DryRunEnd
        return super()._ask(connection, method, path, *args, **more)


@dataclass(frozen=True, slots=True)
class StandInSecrets(Secrets):
    """Random secrets beside a person's real public keys. No one accepts what they sign."""

    owner: Person | None

    @classmethod
    def create(cls, owner: Person | None) -> "StandInSecrets":
        """Return stand-ins for the keys of `owner`, or of a person who has none yet."""
        return cls(secrets.token_bytes(32), secrets.token_bytes(32), owner)

    @property
    def person(self) -> bytes:
        """The public key that identifies the person."""
        return self.person_seed if self.owner is None else parse_did_key(self.owner.person)

    @property
    def device(self) -> bytes:
        """The public key of this computer."""
        return self.device_seed if self.owner is None else parse_did_key(self.owner.device)


def plan_operation(
    client: Client,
    council: str | None,
    council_name: str,
    role: str,
    kind: str,
    body: "Body",
    contents: "Sequence[Content]" = (),
    roll: Sequence[MemberAnswer] = (),
) -> str:
    """Add an operation to the dry run's plan, and return a stand-in for its id.

    council: the council's id, or None for a new one.
    roll: its members, or nothing if it is not on this node.
    """
    plan = _require_plan()
    _check_size(kind, body, contents, time=client.read_clock(), is_founding=council is None)
    reader = FieldReader(client, council, roll, list(plan.operations))
    fields = reader.describe(body, contents)
    values = reader.list_values(body, contents)
    id = format_operation_id(secrets.token_bytes(32))
    plan.operations[id] = PlannedOperation(council, council_name, role, kind, fields, values)
    return id


def _check_size(kind: str, body: "Body", contents: "Sequence[Content]", *, time: int, is_founding: bool) -> None:
    """Raise `Refused` as the real run would, if the operation or one of its fields is too large."""
    key = SeedKey(secrets.token_bytes(32))
    council = b"" if is_founding else bytes(32)
    deps = () if is_founding else (council,)
    draft = Draft(council, key.public, len(deps), deps, time, kind, body.data(), tuple(contents))
    operation = sign_draft(draft, key).operation
    try:
        parse_body(operation)
    except Malformed as error:
        if (excess := find_excess(error.message)) is not None:
            raise Refused("size", excess.describe()) from error


def _require_plan() -> Plan:
    plan = get_plan()
    assert plan is not None, "this is used only in a dry run"
    return plan
