"""Remove the nodes that a member's old keys listed, as soon as the device with her new keys can sign."""

from pathlib import Path

from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.dry_run import skip_in_dry_run
from folkmoot.cli.terminal.formatting import clean_text, print_notes
from folkmoot.client.signer import MemberSigner
from folkmoot.errors import Refused
from folkmoot.support import private_files
from folkmoot.views.schemas.news import OwnAnswer
from folkmoot_protocol.ids import format_did_key, parse_node_key


def keep_old_nodes(caller: CommandContext, council: str, device: bytes) -> None:
    """Record that `device` is to remove no old nodes in a council. Its keys may take effect only days later."""
    if not skip_in_dry_run("remember to keep your other nodes"):
        private_files.write(_build_marker_path(caller, council, format_did_key(device)), b"")


def remove_old_nodes(caller: CommandContext, signer: MemberSigner) -> None:
    """Remove the signer's old nodes if that is this device's task, and say so. A failure is only printed."""
    if signer.seat is not None or not signer.me.nodes:
        return
    device = caller.keystore().person(signer.name).device
    if _build_marker_path(caller, signer.council.council, device).exists():
        return
    try:
        own = signer.client.get(f"{signer.path}/own/{signer.me.membership}", OwnAnswer, most=1)
        peers = [node.peer for node in own.nodes if node.removed_by == device]
        if peers:
            _sign_removals(signer, peers)
    except Refused as refused:
        print_notes([clean_text(f"{refused.message} To check which of your computers can read: moot device list")])


def _sign_removals(signer: MemberSigner, peers: list[str]) -> None:
    from folkmoot_protocol.council.operations.members import RevokeNode

    signer.sign_bodies("node.revoke", [(RevokeNode(parse_node_key(peer)), ()) for peer in peers])
    print_notes(
        [
            f"You have new keys, so your old computers are removed from {clean_text(signer.council.name)}:",
            *(f"  {peer}" for peer in peers),
            "They get no more updates once the counting computer has recorded this. To add one again, see: moot device --help",
        ]
    )


def _build_marker_path(caller: CommandContext, council: str, device: str) -> Path:
    return caller.config().kept_nodes_dir / f"{council}-{device.removeprefix('did:key:')}"
