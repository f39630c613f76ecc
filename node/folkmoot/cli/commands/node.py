"""`moot node`: start and stop this computer's node, and show its state."""

import atexit
import contextlib
import gc
from collections.abc import Callable
from typing import TYPE_CHECKING, Any
from urllib.parse import urlencode

import click

from folkmoot.cli.actions.members.consequences import describe_node_access
from folkmoot.cli.actions.members.invitation_reach import show_reach
from folkmoot.cli.actions.members.lost_nodes import fetch_node_removals
from folkmoot.cli.actions.node_start import announce_start, follow_start, start_node
from folkmoot.cli.actions.signing import connect_to_node, unlock_signer
from folkmoot.cli.actions.wait_for_effect import wait_for_effect
from folkmoot.cli.commands._shared_home import use_shared_home
from folkmoot.cli.commands.subcommands._node_logs import logs
from folkmoot.cli.commands.subcommands._node_port import port
from folkmoot.cli.terminal.context import (
    CommandContext,
    details_option,
    json_option,
    pass_command_context,
    signing_options,
)
from folkmoot.cli.terminal.formatting import (
    clean_text,
    format_time,
    one_line,
    pluralize,
    print_columns,
    print_json,
    print_lines,
    print_notes,
    short_id,
)
from folkmoot.cli.terminal.selection import council_option, pick_council, wait_options
from folkmoot.client import Client
from folkmoot.client import stop as stop_node
from folkmoot.client.enrolment import get_node_proofs
from folkmoot.errors import Refused
from folkmoot.support.host_names import encode_host
from folkmoot.support.peer_addresses import parse_address
from folkmoot.support.system import refuse_on_windows
from folkmoot.support.systemd_notify import is_run_by_systemd
from folkmoot.views.schemas import (
    Accepted,
    AddPeer,
    AwayAsked,
    CouncilLine,
    FollowAsked,
    JoinAnswer,
    JoinNode,
    NodeAnswer,
    PeerAnswer,
)
from folkmoot.views.schemas.maintenance import HealthAnswer
from folkmoot_protocol.ids import format_node_key, format_operation_id, parse_node_key, parse_operation_id
from folkmoot_protocol.ids import format_node_key as peer_text
from folkmoot_protocol.ids import parse_node_key as parse_peer
from folkmoot_protocol.ids import parse_operation_id as parse_operation

if TYPE_CHECKING:
    from folkmoot.runtime.gateway.server import HostedPages
    from folkmoot.runtime.run import Node

_FULL_ID_LENGTH = 59
"""The length of an id, in characters."""


@click.group("node", short_help="Start, stop and check Folkmoot's background program (the node).")
def command() -> None:
    """Start, stop and check the node.

    The node is the part of Folkmoot that runs in the background. It stores the data of your councils on this computer,
    and exchanges this data with other members' computers. The node never has your secret key, so it cannot act in your
    name.
    """


command.add_command(logs)
command.add_command(port)


@command.command("status", short_help="Show whether the node is running, and how to reach it.")
@details_option
@json_option
@pass_command_context
def status(caller: CommandContext, details: bool) -> None:
    """Show whether the node is running, and how to reach it.

    You see the node's network addresses, how many other computers are connected to it, and whether any has managed to
    connect from another network.

    JSON: the NodeAnswer.
    """

    use_shared_home("node", "status")
    answer = Client(caller.config_or_defaults()).get("/v1/node", NodeAnswer)
    if caller.as_json:
        return print_json(answer)
    print_lines(f"Folkmoot has been running here since {format_time(answer.started)}.")
    print_lines(f"{pluralize(answer.connected, 'other computer is', 'other computers are')} connected.")
    if answer.reach is not None:
        show_reach(answer.reach)
    for address in answer.addresses:
        print_lines(f"Its address: {address}/p2p/{answer.peer}")
    for line in answer.councils:
        print_lines(f"{clean_text(line.name)}: {pluralize(line.members, 'member')}")
        if details:
            print_lines(f"  epoch {line.epoch}, {pluralize(line.operations, 'operation')}")
    if details:
        print_lines(f"PeerId {answer.peer}, process {answer.pid}, {answer.storage / 1_000_000:.1f} MB in {answer.home}")
    for plugin in answer.plugins:
        state = plugin.domain if plugin.problem is None else f"left out, because it failed to load: {plugin.problem}"
        print_lines(clean_text(f"Plug-in {plugin.package} {plugin.version}: {state}"))
    for fault in (fault for fault in answer.faults if fault.part == "plugins"):
        print_lines(f"Warning: {pluralize(fault.count, 'error')} in plug-ins. The latest: {clean_text(fault.latest)}")
    if answer.clock is not None:
        print_lines(f"Warning: {clean_text(answer.clock)}.")
    for warning in answer.warnings:
        print_lines(f"Warning: {clean_text(warning)}")


@command.command("health")
@pass_command_context
def health(caller: CommandContext) -> None:
    """Check whether the node works, and report the result as an exit code.

    This command is meant for containers and monitoring tools. If the node works, the exit code is 0. If not, the
    command prints the reason, and the exit code is 1.
    """

    client = Client(caller.config_or_defaults())
    client.get("/health", HealthAnswer)
    client.get("/v1/node", dict[str, Any])  # checks that this home's node answers, and not another program on its port
    print_lines("The node works.")


@command.group("peers", invoke_without_command=True, short_help="List the other nodes (peers) that this node knows.")
@json_option
@pass_command_context
@click.pass_context
def peers(ctx: click.Context, caller: CommandContext) -> None:
    """List the other nodes (peers) that this computer's node knows.

    A node that is "connected through" another one cannot be reached directly, so the other one passes on its encrypted
    data. In a large council, most nodes are "not needed": their news arrives through a few neighbours.

    JSON:
        peers: A list of PeerAnswer objects.
    """
    if ctx.invoked_subcommand is not None:
        return None

    answer = connect_to_node(caller).get("/v1/peers", list[PeerAnswer])
    if caller.as_json:
        return print_json({"peers": answer})
    if not answer:
        print_lines(
            "This node does not know any others yet. It learns their addresses from invitations, or from you: moot node peers add ADDRESS"
        )
    names = {peer.peer: one_line(peer.name, 60) for peer in answer if peer.name}
    print_columns(
        [
            [
                peer.peer,
                names.get(peer.peer, "-"),
                _describe_peer_state(peer, names),
                peer.source,
                clean_text(" ".join(peer.addresses)),
            ]
            for peer in answer
        ],
        ("node", "name", "state", "source", "addresses"),
    )


def _describe_peer_state(peer: PeerAnswer, names: dict[str, str]) -> str:
    """Say whether and how a peer is connected. names: the names of peers, by PeerId."""
    if peer.kept_away:
        until = f" until {format_time(peer.kept_away_until)}" if peer.kept_away_until else ""
        return f"blocked{until} ({one_line(peer.kept_away_reason or '', 160)})"
    if peer.connected:
        state = "connected" if peer.relay is None else f"connected through {names.get(peer.relay, peer.relay)}"
        return f"{state} ({one_line(peer.trouble, 200)})" if peer.trouble else state
    if not peer.needed:
        return "not needed"
    seen = f"last seen {format_time(peer.seen)}" if peer.seen else "not seen yet"
    return f"{seen} ({one_line(peer.trouble, 120)})" if peer.trouble else seen


@peers.command("add", short_help="Connect to another node, and remember its address.")
@click.argument("address")
@pass_command_context
def add(caller: CommandContext, address: str) -> None:
    """Connect to another node, and remember its address.

    Arguments:
        ADDRESS: The other node's network address. To see it, type `moot node status` on the other computer. Example:
            /ip4/192.0.2.7/tcp/4747/p2p/12D3KooW...
    """
    address = encode_host(address)
    parse_address(address)
    connect_to_node(caller).post("/v1/peers", AddPeer(address=address), Accepted)
    print_lines("Address saved. The node is now connecting to it. To see whether it answers: moot node peers")


@peers.command("forget", short_help="Delete the addresses that you added for another node.")
@click.argument("peer")
@pass_command_context
def forget(caller: CommandContext, peer: str) -> None:
    """Delete the addresses that you added for another node.

    This command undoes `moot node peers add`.

    Arguments:
        PEER: The id of the other node, which `moot node peers` shows.
    """

    connect_to_node(caller).delete(f"/v1/peers/{_peer(peer)}", Accepted)
    print_lines(
        "Addresses deleted. If one of your councils lists that node, your node still uses the addresses from that list."
    )


@peers.command("away", short_help="Block all connections with another node.")
@click.argument("peer")
@click.option(
    "--seconds",
    type=click.FloatRange(min=0, min_open=True),
    metavar="N",
    help="End the block automatically after N seconds.",
)
@pass_command_context
def away(caller: CommandContext, peer: str, seconds: float | None) -> None:
    """Block all connections with another node.

    To allow connections again, type `moot node peers near PEER`.

    Arguments:
        PEER: The id of the other node, which `moot node peers` shows.
    """

    connect_to_node(caller).put(f"/v1/peers/{_peer(peer)}/away", AwayAsked(seconds=seconds), Accepted)
    print_lines(
        "Blocked. To unblock it: moot node peers near PEER"
        if seconds is None
        else f"Blocked for {seconds:g} {'second' if seconds == 1 else 'seconds'}."
    )


@peers.command("near")
@click.argument("peer")
@pass_command_context
def near(caller: CommandContext, peer: str) -> None:
    """Allow connections with a blocked node again.

    This command undoes `moot node peers away`.

    Arguments:
        PEER: The id of the other node, which `moot node peers` shows.
    """

    connect_to_node(caller).delete(f"/v1/peers/{_peer(peer)}/away", Accepted)
    print_lines("Connections are allowed again.")


def _peer(text: str) -> str:
    return format_node_key(parse_node_key(text))


@command.command("teller", short_help="Offer to count a council's votes on this computer.")
@click.argument("context", metavar="COUNCIL")
@json_option
@pass_command_context
def teller(caller: CommandContext, context: str) -> None:
    """Offer to count a council's votes on this computer.

    A computer that counts votes is called a counting computer, or a teller.

    The command prints a block of text called the offer. Send the offer to the person who will start the council, or to
    the member who will propose the new counting computers. Leave this computer on and connected until the members have
    decided.

    Arguments:
        COUNCIL: The council's name or id. If the council does not exist yet, enter a code instead. The council's
            founder gets this code by typing `moot council nonce`.

    JSON:
        offer: The text to send.
    """
    from folkmoot.engine.serialization.key_offers import TellerOffer
    from folkmoot_protocol.council.operations.kinds import TellerKeys

    client = connect_to_node(caller)
    if _is_hex(context):
        raw = bytes.fromhex(context)
    else:
        # A node can become the teller of a council whose log it lacks, and then only the full id identifies it.
        is_full_id = len(context) == _FULL_ID_LENGTH and context.startswith("bafyrei")
        raw = parse_operation_id(context if is_full_id else pick_council(client, context).council)
    proofs = get_node_proofs(client, raw)
    keys = TellerKeys(
        bytes.fromhex(proofs.teller),
        bytes.fromhex(proofs.node),
        bytes.fromhex(proofs.teller_possession),
        proofs.addresses,
    )
    offer = TellerOffer(raw, keys).text()
    if not _is_hex(context) and all(
        line.council != format_operation_id(raw) for line in client.get("/v1/councils", list[CouncilLine])
    ):
        # Members cannot tell that this node lacks their log, so arrange to fetch it once the node is chosen.
        client.post("/v1/following", FollowAsked(council=format_operation_id(raw), nodes=[]), JoinAnswer)
    return caller.print_answer({"offer": offer}, offer)


def _is_hex(text: str) -> bool:
    return len(text) == 64 and not set(text.casefold()) - set("0123456789abcdef")


@command.command("resume", short_help="Let this computer resume counting votes after a pause.")
@click.option(
    "--without",
    multiple=True,
    metavar="COUNCIL|CODE",
    help="Go on without a federation that has not answered, or without lost decisions. For these, enter the code that this command prints. You can use this option more than once.",
)
@council_option
@pass_command_context
def resume(caller: CommandContext, without: tuple[str, ...]) -> None:
    """Let this computer resume counting votes after a pause.

    A counting computer pauses in two cases.

    In the first case, the computer's clock seems to be wrong. Check the clock. If it shows the correct time, type `moot
    node resume`.

    In the second case, the computer was restored from a backup. It then waits to hear from the council's other
    computers, because they may have newer decisions. This command ends the wait. If you stop waiting too early, the
    council could end up with two conflicting versions of its history. So first make sure of three things:

    \b
    - Nothing has been decided since the backup.
    - If the backup came from another computer, Folkmoot no longer runs there.
    - This computer's clock is right.

    If your council belongs to a federation, the computer also waits to hear from that one. If it does not answer,
    or has decisions of yours that are missing here, the command says so, and you need --without.
    """

    client = connect_to_node(caller)
    line = pick_council(client, caller.council)
    client.post(f"/v1/councils/{line.council}/teller?{urlencode({'without': without}, doseq=True)}", None, Accepted)
    print_lines(f"This computer is counting for {clean_text(line.name)} again.")


@command.command("follow")
@click.argument("council")
@click.option(
    "--from",
    "addresses",
    multiple=True,
    metavar="ADDRESS",
    help="The network address of a node that has the council's data. To see the address, type `moot node status` on the other computer. You can use this option more than once.",
)
@json_option
@pass_command_context
def follow(caller: CommandContext, council: str, addresses: tuple[str, ...]) -> None:
    """Copy a council's data to this computer from another node.

    This works only if the council is public, or if a member has added this computer's node to the council.

    Arguments:
        COUNCIL: The council's full id.

    JSON: the JoinAnswer.
    """
    parse_operation(council)
    nodes = []
    for text in map(encode_host, addresses):
        address = parse_address(text)
        if address.peer is None:
            raise Refused("address-peer", "The end of the address is missing. It must end in /p2p/12D3KooW...")
        nodes.append(JoinNode(peer=peer_text(address.peer), addresses=[text]))
    client = connect_to_node(caller)
    if not nodes and all(line.council != council for line in client.get("/v1/councils", list[CouncilLine])):
        raise Refused(
            "follow-from", "Add the address of a node that has this council: --from /ip4/.../tcp/.../p2p/12D3KooW..."
        )
    answer = client.post("/v1/following", FollowAsked(council=council, nodes=nodes), JoinAnswer)
    if answer.state == "admitted":
        # If this node has the council, an address is given because that node has moved.
        for text in addresses:
            client.post("/v1/peers", AddPeer(address=text), Accepted)
    if caller.as_json:
        return print_json(answer)
    if answer.state == "admitted":
        print_lines(
            f"This node already has the council{', and now connects to the address that you gave' if nodes else ''}."
        )
    else:
        print_lines(
            f"The node will fetch {short_id(council)} as soon as another node allows it. To see whether it has arrived: moot council list"
        )


@command.command("enrol", short_help="Add this computer's node to a council, or update the node's network addresses.")
@council_option
@wait_options("the node has been added")
@signing_options
@json_option
@pass_command_context
def enrol(caller: CommandContext, wait: bool, seconds: float | None) -> None:
    """Add this computer's node to a council, or update the node's network addresses.

    The council lists the node under your name. The node then stores a copy of the council's data, and other members'
    computers can connect to it.

    JSON:
        peer: The id of the node.
        operation: The id under which this action was recorded.
        effective: True if you used --wait, and the change has taken effect.
    """
    signer = unlock_signer(caller, members_only=True)
    proofs = get_node_proofs(signer.client, signer.membership)
    node = bytes.fromhex(proofs.node)
    proof = bytes.fromhex(proofs.node_possession)
    operation = signer.sign("node.enrol", node=node, possession=proof, addresses=proofs.addresses)
    if wait:
        wait_for_effect(signer.client, signer.path, operation, seconds)
    if caller.as_json:
        print_json({"peer": peer_text(node), "operation": operation, "effective": wait})
    else:
        name = clean_text(signer.council.name)
        if wait:
            print_lines(f"This computer now stores the log of {name} for you.")
        else:
            print_lines(
                f"This computer will store the log of {name} for you, once the counting computer has received this."
            )


@command.command("revoke", short_help="Remove one of your nodes from a council.")
@click.argument("peer")
@council_option
@wait_options("the node has been removed")
@signing_options
@json_option
@pass_command_context
def revoke(caller: CommandContext, peer: str, wait: bool, seconds: float | None) -> None:
    """Remove one of your nodes from a council.

    The node then gets no more of the council's data, unless another member has added the same node.

    If the node runs on a counting computer, first use `moot motion tellers` to replace that computer.

    Arguments:
        PEER: The id of the node, which `moot device list` shows.

    JSON:
        peer: The id of the node.
        operation: The id under which this action was recorded.
        effective: True if you used --wait, and the change has taken effect.
    """
    key = parse_peer(peer)
    signer = unlock_signer(caller, members_only=True)
    # Scripts call this after `moot device revoke`, which may have removed the node already.
    is_listed = peer in signer.me.nodes
    operation = signer.sign("node.revoke", node=key) if is_listed else fetch_node_removals(signer).get(peer)
    if operation is None:
        raise Refused(
            "unknown-node", "That node is not listed under your name. To see those that are: moot device list"
        )
    if wait:
        wait_for_effect(signer.client, signer.path, operation, seconds)
    if caller.as_json:
        print_json({"peer": peer, "operation": operation, "effective": wait})
    else:
        when = "From now on" if wait or not is_listed else "As soon as the counting computer has received this"
        if remaining_access := describe_node_access(signer, peer):
            print_lines(f"{when}, that computer is no longer listed under your name.")
            print_lines(remaining_access)
        else:
            print_lines(f"{when}, that computer receives no more updates from {clean_text(signer.council.name)}.")


@command.command("run", short_help="Run the node in this terminal.")
@pass_command_context
def run(caller: CommandContext) -> None:
    """Run the node in this terminal.

    To stop the node, press Ctrl+C, or type `moot node stop` in another terminal.
    """
    open_rooms = None
    config = caller.config()
    if config.settings.gate or config.settings.rooms:
        refuse_on_windows("run a gate or host councils", "remove 'gate' and 'rooms' from settings.toml")
    announce_start()
    if config.settings.rooms:
        from folkmoot.runtime.hosting.host import prepare_hosting

        open_rooms = prepare_hosting(config)  # before the first thread starts
    if not is_run_by_systemd():
        return _run(caller, lambda: None, open_rooms)
    from folkmoot.web.startup_page import explain_failure, serve_startup_page

    with explain_failure(), serve_startup_page() as before_serving:
        _run(caller, before_serving, open_rooms)


def _run(
    caller: CommandContext, before_serving: Callable[[], None], open_rooms: "Callable[[Node], HostedPages] | None"
) -> None:
    """Run the node in this process until it is stopped.

    before_serving: called before the node starts to serve the members' pages.
    open_rooms: creates the server for the councils that this computer hosts. None if it hosts none.
    """
    # Nearly all that a start creates stays until the end, so collecting it is wasted, also when Python exits.
    gc.disable()
    atexit.register(gc.freeze)
    from folkmoot.runtime.run import run as run_node

    config = caller.config()
    progress = contextlib.ExitStack()

    def on_ready(node: "Node", port: int) -> None:
        progress.close()
        gc.freeze()
        gc.enable()
        addresses = node.peer_connections.list_own_addresses()
        log_note = f" Log: {node.config.log_path}" if node.config.settings.log_to == "file" else ""
        # The person who started it may have closed the terminal by now.
        with contextlib.suppress(OSError):
            print_lines(f"Node started. Its addresses: {', '.join(addresses) or 'none yet'}.{log_note}")

    try:
        with progress:
            progress.enter_context(follow_start(config))
            run_node(config, on_ready, before_serving, open_rooms, may_map_port=True)
    finally:
        gc.enable()


@command.command("start")
@pass_command_context
def start(caller: CommandContext) -> None:
    """Start the node in the background, and wait until it is ready."""
    print_lines(start_node(caller.config()))


@command.command("stop")
@pass_command_context
def stop(caller: CommandContext) -> None:
    """Stop the node, and wait until it has shut down.

    The command names the councils for which this computer counts. It warns you of your votes that the counting
    computers have not confirmed yet.
    """
    from folkmoot.cli.actions.ballots.unconfirmed_votes import describe_votes_before_stop

    config = caller.config_or_defaults()
    warnings = describe_votes_before_stop(config)
    try:
        with follow_start(config):
            stop_node(config)
    except Refused as refused:
        if refused.rule == "no-node":
            raise Refused(
                "no-node", f"Folkmoot is not running here ({config.home}), so there is nothing to stop."
            ) from refused
        raise
    print_lines("Node stopped. Everything it accepted is saved.")
    print_notes(warnings)
