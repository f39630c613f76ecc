"""Tell the user whether phones and computers in other networks can connect, and offer to ask the router for a port."""

import sys
from collections.abc import Iterable, Mapping, Sequence

from folkmoot.cli.terminal.advice import is_read_at_terminal
from folkmoot.cli.terminal.confirmation import is_at_terminal
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.dry_run import is_dry_run
from folkmoot.cli.terminal.formatting import print_lines, print_notes
from folkmoot.cli.terminal.prompts import ask_yes_no
from folkmoot.client import Client
from folkmoot.client.invitations import list_contact_nodes
from folkmoot.errors import Refused
from folkmoot.support.peer_addresses import is_local_only, is_public_address
from folkmoot.views.schemas import NodeAnswer
from folkmoot.views.schemas.hall import HallAnswer
from folkmoot.views.schemas.nodes import PortAsked, ReachAnswer


def describe_reach_with_advice(reach: ReachAnswer) -> list[str]:
    """Return lines that say whether other computers can connect to this one, and what to type if they cannot."""
    from folkmoot.views.messages.reach import advise_on_reach, describe_reach, format_check_time

    return list(filter(None, (describe_reach(reach, format_check_time(reach)), advise_on_reach(reach))))


def show_reach(reach: ReachAnswer) -> None:
    """Print whether other computers can connect to this one, and what to type if they cannot."""
    for line in describe_reach_with_advice(reach):
        print_lines(line)


def ask_router(client: Client) -> ReachAnswer:
    """Allow the node to ask the router for a port, and wait for the result."""
    if sys.stderr.isatty():
        print_notes("Asking the router. This takes up to a minute.")
    return client.put("/v1/node/port", PortAsked(open=True), ReachAnswer)


def offer_open_port(caller: CommandContext, client: Client, council: str) -> None:
    """Ask whether the router may open a port, if an invitation to this council would only work in the local network.

    This asks only at a terminal, and only until someone has answered.
    """
    from folkmoot.support.home_network import can_identify_router
    from folkmoot.views.messages.reach import PORT_QUESTION, SIMILAR_NETWORKS

    if is_dry_run() or not is_at_terminal(caller):
        return
    reach = client.get("/v1/node", NodeAnswer).reach
    nodes = list_contact_nodes(client, f"/v1/councils/{council}").values()
    if reach is None or reach.router != "unasked":
        return
    if not is_local_only(address for addresses in nodes for address in addresses):
        return
    if ask_yes_no(PORT_QUESTION if can_identify_router() else f"{SIMILAR_NETWORKS}\n{PORT_QUESTION}", default=False):
        print_notes(describe_reach_with_advice(ask_router(client))[0])
    else:
        client.put("/v1/node/port", PortAsked(open=False), ReachAnswer)


def warn_if_local_only(nodes: Iterable[Sequence[str]]) -> None:
    """Print a warning to stderr if an invitation has no address that works from another network.

    nodes: the addresses of each node that the invitation names.
    """
    addresses = [address for node in nodes for address in node]
    if is_local_only(addresses):
        verb = "may only work" if any(map(is_public_address, addresses)) else "only works"
        advice = (
            ": moot node port open. For another way: moot help gate use"
            if is_read_at_terminal()
            else " (moot node port open), or ask a gate's administrator for an invitation, and type: moot gate use INVITATION --meeting"
        )
        print_notes(
            f"This invitation {verb} in your own network. For computers elsewhere, first let your router open a port{advice}"
        )


def warn_if_unreachable(client: Client, nodes: Mapping[str, Sequence[str]]) -> None:
    """Do what `warn_if_local_only` does, and also warn if the only outside addresses are this node's, and have failed.

    nodes: PeerId -> addresses, for each node that the invitation names.
    """
    from folkmoot.views.messages.reach import has_failed_check

    if is_local_only(address for node in nodes.values() for address in node):
        warn_if_local_only(nodes.values())
        return
    own = client.get("/v1/node", NodeAnswer)
    others = [address for peer, node in nodes.items() if peer != own.peer for address in node]
    if own.reach is not None and has_failed_check(own.reach) and is_local_only(others):
        lines = ["This invitation may only work in your own network.", *describe_reach_with_advice(own.reach)]
        print_notes(" ".join(lines))


def has_web_address(client: Client) -> bool:
    """Return whether this node's pages have an address for phones."""
    try:
        return client.get("/v1/hall", HallAnswer).phone_url is not None
    except Refused:
        return False  # The node serves no pages.


def warn_if_no_web_address(client: Client) -> None:
    """Print to stderr what phones need to open this node's pages: a web address, or a reverse proxy for it."""
    try:
        hall = client.get("/v1/hall", HallAnswer)
    except Refused:
        return  # The node serves no pages, so an address would not help.
    if hall.phone_url is None:
        print_notes("Phones need a web address, and this computer has none. To get one: moot help gate use")
    mention_proxy(hall)


def mention_proxy(hall: HallAnswer) -> None:
    """Print to stderr that the address for phones depends on a reverse proxy, if it does."""
    if hall.needs_proxy:
        print_notes(f"Phones can open {hall.url} if a reverse proxy forwards it to {hall.here}.")


def show_peer_command(client: Client, *, err: bool) -> None:
    """Print the command with which another computer connects to this one, if this one has a public address.

    err: whether to print it to stderr.
    """
    node = client.get("/v1/node", NodeAnswer)
    # A name outlasts an IP address, and more computers have IPv4 than IPv6.
    public = sorted(filter(is_public_address, node.addresses))
    if public:
        (print_notes if err else print_lines)(
            f"Also send them this line, so that their computer connects to this one: moot node peers add {public[0]}/p2p/{node.peer}"
        )
