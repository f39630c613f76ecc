"""`moot node port`: let the router open a port, and check whether other computers can connect."""

import click
from msgspec.structs import replace

from folkmoot.cli.actions.members.invitation_reach import ask_router, describe_reach_with_advice, show_reach
from folkmoot.cli.actions.signing import connect_to_node
from folkmoot.cli.commands._shared_home import use_shared_home
from folkmoot.cli.terminal.context import CommandContext, json_option, pass_command_context
from folkmoot.cli.terminal.formatting import now_ms, print_json, print_lines, print_notes
from folkmoot.errors import Refused
from folkmoot.views.schemas.nodes import PortAsked, ReachAnswer


@click.group("port", short_help="Let computers outside your home connect to this one.")
def port() -> None:
    """Let computers outside your home connect to this one.

    A router at home blocks connections from the internet, unless it opens a port. Folkmoot asks it for one only if you
    agree. Only one computer of a council needs an open port.
    """


@port.command("open", short_help="Ask the router to open a port for Folkmoot.")
@json_option
@pass_command_context
def open_(caller: CommandContext) -> None:
    """Ask the router to open a port for Folkmoot.

    Anyone on the internet can then contact Folkmoot on this computer, but cannot read a private council. The port is
    open while the node runs in this network. On Linux, the node never asks the router of another network. On other
    systems, it cannot tell networks with the same addresses apart, and asks in all of them.

    The router has to support UPnP. If it opens no port, the exit code is 1, and the node keeps trying.

    JSON: the ReachAnswer.
    """
    from folkmoot.support.home_network import can_identify_router
    from folkmoot.views.messages.reach import SIMILAR_NETWORKS

    use_shared_home("node", "port", "open")
    if not can_identify_router():
        print_notes(SIMILAR_NETWORKS)
    reach = ask_router(connect_to_node(caller))
    if reach.router != "open":
        failure = replace(reach, state="local", way=None)
        raise Refused("port-closed", " ".join(describe_reach_with_advice(failure)))
    if caller.as_json:
        return print_json(reach)
    show_reach(reach)
    return print_lines("New invitations contain the address. To close the port: moot node port close")


@port.command("close", short_help="Close the router's port, and do not ask for one again.")
@json_option
@pass_command_context
def close(caller: CommandContext) -> None:
    """Close the router's port, and do not ask for one again.

    JSON: the ReachAnswer.
    """
    use_shared_home("node", "port", "close")
    reach = connect_to_node(caller).put("/v1/node/port", PortAsked(open=False), ReachAnswer)
    caller.print_answer(
        reach,
        "Folkmoot no longer asks the router for a port. If it had opened one, that closes within an hour at most.",
    )


@port.command("check", short_help="Ask other computers to try connecting to this one now.")
@json_option
@pass_command_context
def check(caller: CommandContext) -> None:
    """Ask other computers to try connecting to this one now.

    The node also does this by itself: daily, and when its address changes. Each computer tries at most once a minute.

    JSON: the ReachAnswer.
    """
    use_shared_home("node", "port", "check")
    started = now_ms()
    reach = connect_to_node(caller).post("/v1/node/reach", None, ReachAnswer)
    if caller.as_json:
        return print_json(reach)
    if reach.way != "gate" and reach.checked is not None and reach.checked < started:
        print_lines("No other computer could confirm or disprove it just now. This is the earlier result:")
    return show_reach(reach)
