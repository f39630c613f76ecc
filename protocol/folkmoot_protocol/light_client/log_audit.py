"""Check the signatures, epochs and member lists in a council's log, without applying its rules.

A council's charter can require a version of the rules that is newer than this program. The program then cannot tell
which operations have an effect, or whether a decision is right. It can still make these checks, because they depend
only on the log's format, which is the same for all versions.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Any, Final

from ..codec import encode
from ..errors import Malformed, Refusal
from ..ids import digest
from ..log.operation import Envelope
from .epoch_chain import EpochChain
from .epoch_record import EpochRecord, read_record
from .founding import read_founding_link
from .roll import RollSummary, read_roll

__all__ = ["ListedMember", "LogAudit"]

_KINDS_WITH_ADDRESSES: Final = ("council.request", "node.enrol")
"""The kinds of operations that state the addresses of members' nodes."""


@dataclass(frozen=True, slots=True)
class ListedMember:
    """An entry in the council's list of members.

    since: the number of the epoch that admitted the member.
    person, devices: the member's own public key, and those of her devices.
    nodes: the key of each of her nodes -> its network addresses.
    """

    membership: bytes
    person: bytes
    since: int
    devices: frozenset[bytes]
    nodes: Mapping[bytes, list[str]] = field(default_factory=dict)
    absent: bool = False

    def data(self) -> list[Any]:
        """Return the member's fields as a list, with devices and nodes sorted, for hashing the list of members."""
        nodes = [[key, addresses] for key, addresses in sorted(self.nodes.items())]
        return [self.membership, self.person, self.since, sorted(self.devices), nodes, self.absent]


class LogAudit:
    """Checks a council's log, one operation at a time (`take`), as far as that is possible without knowing its rules.

    chain: its epochs, each signed by the tellers of the one before.
    members: the members in the latest epoch, by membership, or None if this program could not find out who they are.
    """

    def __init__(self, founding: Envelope) -> None:
        """Begin to check the log with its founding operation. Raises `Malformed` if it founds no council."""
        link = read_founding_link(founding)
        if isinstance(link, Refusal):
            raise Malformed(link.rule, link.message)
        body = founding.operation.body
        id = founding.operation.id
        nodes = {} if body.get("node") is None else {body["node"]: body.get("addresses") or []}
        member = ListedMember(id, body["person"], 0, frozenset({founding.operation.author}), nodes)
        self.chain = EpochChain([link])
        self.members: dict[bytes, ListedMember] | None = {id: member}
        self._roll_epoch = 0
        self._depths = {id: 0}
        self._bodies: dict[bytes, Any] = {}

    @property
    def operations(self) -> int:
        """The number of operations that were accepted."""
        return len(self._depths)

    @property
    def unverified(self) -> tuple[str, ...]:
        """The parts of the log that this program could not check, in sentences."""
        caveats: tuple[str, ...] = (
            "Which operations have an effect, and who was allowed to write them.",
            "Whether the decisions follow from what the members said and voted.",
        )
        if self.members is None:
            caveats += (f"Who the members are since epoch {self._roll_epoch + 1}.",)
        return caveats

    def take(self, envelope: Envelope, *, is_signed: bool = False) -> Refusal | None:
        """Check the next operation of the log. Return why the log cannot contain it, or None.

        All operations on which it builds must have been passed before.

        is_signed: whether its author's signature was checked already.
        """
        operation = envelope.operation
        if operation.id in self._depths:
            return None
        if operation.council != self.chain.tip.council:
            return Refusal("council", "the operation belongs to another council.")
        if not all(dep in self._depths for dep in operation.deps):
            return Refusal("deps", "the operation builds on others that are not in the log before it.")
        if operation.depth != 1 + max(self._depths[dep] for dep in operation.deps):
            return Refusal("depth", "the operation does not have the depth that follows from those on which it builds.")
        if not is_signed and not operation.signed():
            return Refusal("signature", "the operation is not signed by its author.")
        refusal = self._take_epoch(envelope) if operation.kind == "council.epoch" else None
        if refusal is None:
            self._depths[operation.id] = operation.depth
            if operation.kind in _KINDS_WITH_ADDRESSES:
                self._bodies[operation.id] = operation.body
        return refusal

    def _take_epoch(self, envelope: Envelope) -> Refusal | None:
        record = envelope.get_content("record")
        signatures = envelope.get_content("signatures")
        try:
            fields = read_record(record)
        except Malformed as error:
            return Refusal(error.rule, error.message)
        roll = self._summarize_roll() if fields.by_members else None
        link = self.chain.take(record, signatures, roll, decided=True)
        if isinstance(link, Refusal):
            return None if link.rule == "seat-known" else link  # several members can publish the same epoch
        self._follow_roll(fields)
        return None

    def _summarize_roll(self) -> RollSummary | None:
        return None if self.members is None else read_roll(_encode_roll(self.members))

    def _follow_roll(self, record: EpochRecord) -> None:
        """Apply the changes in the record of an epoch to the list of members.

        If the result is not the list that the tellers signed, the members are unknown from then on.
        """
        if self.members is None:
            return
        members = dict(self.members)
        try:
            for effect in record.effects:
                self._apply_effect(members, effect, record.number)
        except (KeyError, TypeError):  # newer rules can have other effects
            members = {}
        if digest(_encode_roll(members)) == record.roll:
            self.members = members
            self._roll_epoch = record.number
        else:
            self.members = None

    def _apply_effect(self, members: dict[bytes, ListedMember], effect: dict[str, Any], number: int) -> None:
        """Apply one change that epoch `number` records (docs/protocol.md, 7.10) to `members`, in place."""
        kind = effect["kind"]
        membership: Any = effect.get("membership")
        if kind == "admit":
            request = self._bodies[membership]
            nodes = {} if request.get("node") is None else {request["node"]: request.get("addresses") or []}
            members[membership] = ListedMember(
                membership, effect["person"], number, frozenset({effect["device"]}), nodes
            )
        elif kind in ("remove", "leave"):
            del members[membership]
        elif membership in members:
            members[membership] = self._update_member(members[membership], effect)

    def _update_member(self, member: ListedMember, effect: dict[str, Any]) -> ListedMember:
        """Return a member's entry after a change (`effect`) that concerns only her, such as a new device
        or an absence.
        """
        other_nodes = {key: addresses for key, addresses in member.nodes.items() if key != effect.get("node")}
        match effect["kind"]:
            case "rekey":
                return replace(member, person=effect["person"], devices=frozenset({effect["device"]}))
            case "enrol-device":
                return replace(member, devices=member.devices | {effect["device"]})
            case "revoke-device":
                return replace(member, devices=member.devices - {effect["device"]})
            case "enrol-node":
                return replace(
                    member, nodes={**other_nodes, effect["node"]: self._bodies[effect["reason"]]["addresses"]}
                )
            case "revoke-node":
                return replace(member, nodes=other_nodes)
            case "absent" | "return":
                return replace(member, absent=effect["kind"] == "absent")
        return member


def _encode_roll(members: Mapping[bytes, ListedMember]) -> bytes:
    return encode([member.data() for _, member in sorted(members.items())])
