"""Tell a member what the computer of a removed device can still read, and how to stop that."""

from collections.abc import Sequence
from dataclasses import replace

from folkmoot.cli.actions.members.consequences import describe_node_access
from folkmoot.cli.actions.signing import Signer, unlock_signer
from folkmoot.cli.terminal.formatting import clean_text, print_lines, print_notes
from folkmoot.client import Client
from folkmoot.views.schemas import CharterAnswer, CouncilLine, MemberAnswer, NodeAnswer, OperationAnswer
from folkmoot.views.schemas.news import OwnAnswer, OwnNodeAnswer
from folkmoot_protocol.ids import format_did_key


def fetch_own_nodes(client: Client, council: str, membership: str) -> Sequence[OwnNodeAnswer]:
    """Return a member's nodes, each with the device to which it belongs."""
    return client.get(f"/v1/councils/{council}/own/{membership}", OwnAnswer, most=1).nodes


def fetch_node_removals(signer: Signer) -> dict[str, str]:
    """Map each node that the signer has removed to the operation that did so."""
    return signer.client.get(f"{signer.path}/own/{signer.me.membership}", OwnAnswer, most=1).node_removals


def list_group_signers(signer: Signer, device: str) -> list[Signer]:
    """Return a signer for each of the user's groups that lists a device, and in which this computer can remove it.

    Empty if `signer` is in a group itself, since a device may be removed from just one of them.
    """
    client = signer.client
    if is_group(client, signer.council.council):
        return []
    here = signer.caller.keystore().person(signer.name).device
    signers = []
    for line in client.get("/v1/councils", list[CouncilLine]):
        if line.current and is_group(client, line.council):
            roll = client.get(f"/v1/councils/{line.council}/roll", list[MemberAnswer])
            devices = next((one.devices for one in roll if one.person == signer.me.person), [])
            if device in devices and here in devices and len(devices) > 1:
                found = unlock_signer(signer.caller, line.council, members_only=True)
                signers.append(replace(found, get_agent_key=lambda: None))  # The token may be what is lost.
    return signers


def warn_of_locked_out_computers(signer: Signer, person: str, *, has_new_keys: bool) -> None:
    """Name the groups on this node that list a personal computer of `person`, which they may take for a thief's.

    has_new_keys: whether all her devices are replaced, instead of one being removed.
    """
    client = signer.client
    if is_group(client, signer.council.council):
        return
    names = [
        clean_text(line.name)
        for line in client.get("/v1/councils", list[CouncilLine])
        if line.current and is_group(client, line.council) and _has_own_computer(client, line.council, person)
    ]
    if not names:
        return
    cause = "Once the council has removed this device, a computer that it added"
    if has_new_keys:
        cause = "Once the new key applies, a computer that was added with the old one"
    advice = "To keep using that computer, remove it in each group, and add it again."
    print_notes([f"{cause} gets no more updates of these groups: {', '.join(names)}. {advice}"])


def _has_own_computer(client: Client, council: str, person: str) -> bool:
    roll = client.get(f"/v1/councils/{council}/roll", list[MemberAnswer])
    nodes = [node for one in roll if one.person == person for node in fetch_own_nodes(client, council, one.membership)]
    # `personal` leaves out this computer, which the others lock out too.
    return any(not node.counts and not node.shared for node in nodes)


def is_group(client: Client, council: str) -> bool:
    """Return whether a council is a smaller group of another council's members."""
    from folkmoot_protocol.council.charter import GROUP_RULES

    return GROUP_RULES in client.get(f"/v1/councils/{council}/charter", CharterAnswer).charter["rules"]


def find_earlier_revocation(signer: Signer, device: str) -> tuple[str, str] | None:
    """Return the key of the signer's removed device that begins with `device`, and the id of its revocation."""
    for one in signer.client.get(f"{signer.path}/operations?kind=device.revoke&most=1000", list[OperationAnswer]):
        key = format_did_key(bytes.fromhex(one.body["device"]))
        is_own = one.body["membership"] == signer.membership.hex() and key not in signer.me.devices
        if is_own and key.removeprefix("did:key:").startswith(device.removeprefix("did:key:")):
            return key, one.id
    return None


def warn_of_orphaned_nodes(nodes: Sequence[OwnNodeAnswer]) -> None:
    """Print a note for each node that is still listed although its device was removed."""
    for node in nodes:
        if node.orphaned is not None:
            print_notes(
                [
                    "A computer that you added with an old key can still read everything. If you still use it, type 'moot node enrol' there.",
                    f"If it is lost: moot node revoke {node.peer}",
                ]
            )


def print_remaining_access(signer: Signer, device: str, removed: Sequence[str], groups: Sequence[Signer]) -> None:
    """Print which nodes were removed with a device, which remain, and in which other councils it still signs.

    groups: those from which it was removed too.
    """
    client = signer.client
    for node in removed:
        print_lines(f"Its node is removed with it: {node}")
        print_lines(
            describe_node_access(signer, node) or "It keeps what it already has, but then gets no more updates."
        )
    here = client.get("/v1/node", NodeAnswer).peer
    if others := [node for node in signer.me.nodes if node != here and node not in removed]:
        print_lines(
            "Your other nodes can still read everything. To remove one:"
            if removed
            else "If it also has a copy of the council, it can still read everything there. To stop that:"
        )
        for node in others:
            print_lines(f"moot node revoke {node}")
            print_lines([f"  {line}" for line in describe_node_access(signer, node)])
    print_lines([f"It is removed from your group {clean_text(one.council.name)} too." for one in groups])
    done = {one.council.council for one in (signer, *groups)}
    for line in client.get("/v1/councils", list[CouncilLine]):
        if line.current and line.council not in done:
            roll = client.get(f"/v1/councils/{line.council}/roll", list[MemberAnswer])
            if any(one.person == signer.me.person and device in one.devices for one in roll):
                command = f"moot device revoke {device} -c {line.council}"
                print_notes([f"{clean_text(line.name)} still lists that device. To remove it there too: {command}"])
