"""Create and redeem device passes: texts with which a member's newly added device can download the council's log."""

from typing import TYPE_CHECKING

from folkmoot.cli.actions.signing import unlock_keys
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.dry_run import end_dry_run, is_dry_run
from folkmoot.cli.terminal.formatting import clean_text, now_ms
from folkmoot.client import Client
from folkmoot.client.enrolment import get_node_proofs
from folkmoot.client.invitations import count_newer_versions, list_contact_nodes
from folkmoot.errors import Refused
from folkmoot.views.schemas import (
    CharterAnswer,
    EpochAnswer,
    JoinAnswer,
    JoinAsked,
    JoinNode,
    MemberAnswer,
    OperationAnswer,
)
from folkmoot_protocol.ids import (
    format_did_key,
    format_node_key,
    format_operation_id,
    parse_did_key,
    parse_operation_id,
)
from folkmoot_protocol.ids import format_node_key as peer_text
from folkmoot_protocol.ids import format_operation_id as operation_text
from folkmoot_protocol.ids import parse_node_key as parse_peer

if TYPE_CHECKING:
    from folkmoot.engine.serialization.key_offers import DeviceOffer, DevicePass


def create_device_pass(client: Client, council: str, offer: "DeviceOffer") -> str:
    """Return a device pass: a text with which the owner of a newly added device can download the council's log.

    Raise `Refused` until the council lists that device.

    offer: the owner's request to add the device.
    """
    from folkmoot.engine.serialization.key_offers import DevicePass as Pass

    path = f"/v1/councils/{council}"
    roll = client.get(f"{path}/roll", list[MemberAnswer])
    member = next((member for member in roll if member.membership == format_operation_id(offer.membership)), None)
    if member is None or format_did_key(offer.device) not in member.devices:
        raise Refused(
            "pass-device",
            "The council does not list this device yet. Add it with 'moot device enrol OFFER', or with 'moot motion rekey OFFER' if the key is new. Once that has taken effect, create the pass.",
        )
    charter = client.get(f"{path}/charter", CharterAnswer).charter
    max_nodes = charter["limits"]["nodes"]
    is_listed = offer.node is not None and format_node_key(offer.node) in member.nodes
    if len(member.nodes) >= max_nodes and not is_listed:
        raise Refused(
            "pass-nodes",
            f"{clean_text(member.name)} already has {max_nodes} nodes in this council, which is the most that its charter allows. One of them has to be removed first, with 'moot node revoke'. If {clean_text(member.name)} no longer has another computer, you can use this one: restore the key here from the 24 recovery words ('moot key import NAME'), and add it as a device.",
        )
    latest = max(client.get(f"{path}/epochs", list[EpochAnswer]), key=lambda epoch: epoch.number)
    carrier = client.get(f"{path}/operations/{latest.operation or council}", OperationAnswer)
    nodes = tuple((parse_peer(peer), addresses) for peer, addresses in list_contact_nodes(client, path).items())
    return Pass(
        council=parse_operation_id(council),
        name=charter["name"],
        membership=offer.membership,
        device=offer.device,
        operation=parse_operation_id(carrier.id),
        depth=carrier.depth,
        nodes=nodes,
        newer=count_newer_versions(charter),
    ).text()


def redeem_device_pass(client: Client, caller: CommandContext, device_pass: "DevicePass") -> JoinAnswer:
    """Add this node to the user's membership in a council, so that it receives the council's log.

    Raise `Refused` if the pass is not for the user's key on this computer.

    device_pass: the device pass, which a member created for the user's newly added device. It names the council, the
        membership and the nodes to contact.
    """
    from folkmoot.cli.actions.dry_run_signing import plan_operation
    from folkmoot_protocol.council.operations.kinds import EnrolNode
    from folkmoot_protocol.log.operation import Draft

    keystore = caller.keystore()
    person = keystore.person(keystore.pick_name(caller.name))
    if parse_did_key(person.device) != device_pass.device:
        raise Refused(
            "pass-device",
            f"This pass to {clean_text(device_pass.name)} is not for {person.name}'s key on this computer. Use it on the computer that made the offer, or choose another person here with 'moot --as NAME'.",
        )
    proofs = get_node_proofs(client, device_pass.membership)
    _, keys = unlock_keys(caller)
    body = EnrolNode(bytes.fromhex(proofs.node), bytes.fromhex(proofs.node_possession), proofs.addresses)
    if is_dry_run():
        council = operation_text(device_pass.council)
        role = f"{person.name}, member"
        plan_operation(client, council, device_pass.name, role, "node.enrol", body)
        end_dry_run()
    draft = Draft(
        council=device_pass.council,
        author=device_pass.device,
        depth=device_pass.depth + 1,
        deps=(device_pass.operation,),
        time=now_ms(),
        kind="node.enrol",
        body=body.data(),
        contents=(),
    )
    request = JoinAsked(
        council=operation_text(device_pass.council),
        nodes=[JoinNode(peer=peer_text(key), addresses=list(addresses)) for key, addresses in device_pass.nodes],
        envelope=draft.signed(keys.device_seed).encode(),
    )
    return client.post("/v1/joining", request, JoinAnswer)
