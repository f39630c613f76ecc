"""`moot gate`: give halls a web address, so that phones reach them from anywhere.

A gate is a public server through which phones reach halls, the web servers of groups.
"""

import click
from msgspec.structs import replace

from folkmoot.cli.actions.first_run import connect_or_start_node
from folkmoot.cli.actions.signing import connect_to_node
from folkmoot.cli.actions.single_points import show_single_points
from folkmoot.cli.commands.subcommands._gate_hosting import (
    backup,
    block,
    clock,
    close,
    link,
    move,
    print_host,
    reopen,
    restored,
)
from folkmoot.cli.terminal.confirmation import confirm
from folkmoot.cli.terminal.consent import is_typed_by_person
from folkmoot.cli.terminal.context import CommandContext, json_option, pass_command_context
from folkmoot.cli.terminal.formatting import clean_text, pluralize, print_data, print_json, print_lines, print_notes
from folkmoot.cli.terminal.text_options import read_pasted_text
from folkmoot.cli.terminal.typed_command import repeat_with_options
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.support.host_names import encode_host
from folkmoot.views.schemas import CouncilLine, NodeAnswer, PeerAnswer
from folkmoot.views.schemas.gate import (
    EndAsked,
    GateAnswer,
    GateInvitation,
    InviteAsked,
    LeaveAsked,
    MeetingPointAnswer,
    MeetingPointRequest,
    UseAsked,
    UsedAnswer,
)
from folkmoot.views.schemas.ways import WaysAsked
from folkmoot_protocol.errors import Malformed


@click.group("gate", short_help="Let members open the council's web pages from anywhere.")
def command() -> None:
    """Let members open the council's web pages from anywhere.

    A council's web pages are called its hall. One computer serves these pages, but phones often cannot reach that
    computer from the internet. A gate is a public server that connects the phones to that computer. It can also be
    a meeting point, where computers in different homes find each other.

    If you look after the computer that serves the hall, the only commands you need are `moot gate use` and `moot gate
    leave`.

    All the other commands are for the administrator of a gate. Some of these commands are for hosted councils. A hosted
    council has no computer of its own, so it runs on the gate itself.
    """


@command.command("use")
@click.argument("invitation", nargs=-1, required=True)
@click.option("--instead", is_flag=True, help="Replace the address that the hall already has.")
@click.option(
    "--meeting",
    is_flag=True,
    help="Use the gate only as a meeting point, so that other computers can reach this one. Phones get no web pages there.",
)
@json_option
@pass_command_context
def use(caller: CommandContext, invitation: tuple[str, ...], instead: bool, meeting: bool) -> None:
    """Connect your hall to a gate, so that phones can reach the hall from anywhere.

    The hall gets a web address, and an HTTPS certificate from Let's Encrypt. By using this command, you accept the
    Let's Encrypt terms of service. You can safely repeat the command.

    If you use your own domain name, the command shows which DNS records you need to create.

    If the hall already has an address that you want to replace, add --instead. At first, both addresses work. A phone
    that opens the old address is redirected to the new one, and does not have to be set up again. Once all phones are
    using the new address, type `moot gate leave`.

    If you only want other members' computers to reach this one, add --meeting. That needs no certificate. It is enough
    if one computer of a council does this: the others then answer at the same name, even while this one is off.

    Arguments:
        INVITATION: The text that the gate's administrator sent you.

    JSON:
        url: The address at which phones open the hall.
        here: The address at which this computer's browser opens the hall.
        record: The DNS record to set. It is empty unless you use your own domain name.
        name: With --meeting, this is the only key: the name at which other computers reach this one.
    """
    from folkmoot.cli.commands._shared_home import use_shared_home
    from folkmoot.runtime.gateway.invitation import parse_invitation

    if instead and meeting:
        raise click.UsageError("--instead is for a hall's web address. A meeting point needs only --meeting.")
    if len(invitation) == 1:
        invitation = (read_pasted_text(invitation[0]),)
    text = " ".join(invitation)
    try:
        name = parse_invitation(text).name
    except Malformed as error:
        raise Refused(error.rule, error.message) from error
    use_shared_home(
        "gate", "use", *invitation, *(["--instead"] if instead else []), *(["--meeting"] if meeting else [])
    )
    if meeting:
        client = connect_or_start_node(caller.config())  # This can be the first command on a new computer.
        met = client.post("/v1/hall/gate/meeting", MeetingPointRequest(text=text), MeetingPointAnswer)
        return caller.print_answer(
            met,
            [
                f"Other computers can now reach this one at {met.name}. The gate sees who connects and when, but cannot read anything.",
                "Invitations that you create from now on contain this name.",
                *_advise_cut_off_homes(client, met.name),
            ],
        )
    client = connect_to_node(caller)
    print_notes(f"Requesting the name {name}, and a certificate for it. This can take two minutes.")
    answer = client.post("/v1/hall/gate", UseAsked(text=text, instead=instead), UsedAnswer)
    if caller.as_json:
        return print_json(answer)
    print_lines(f"The pages are at {answer.url}")
    print_lines("Phones can open them from anywhere, as long as this computer is on and connected to the internet.")
    if answer.record:
        print_lines(
            "This DNS record prevents everyone else, including the gate's administrator, from getting a certificate for that name. If it is not set yet, set it where you registered the name:"
        )
        print_data(f"{clean_text(answer.record)}\n")
    return None


def _advise_cut_off_homes(client: Client, name: str) -> list[str]:
    """Return the line with which other homes find this one at a new name, if a needed peer is not connected."""
    if all(peer.connected or peer.untried or not peer.needed for peer in client.get("/v1/peers", list[PeerAnswer])):
        return []
    host, _, port = name.partition(":")
    return [
        "Computers that are connected learn the name by themselves. Send this line to each home that is cut off:",
        f"moot node peers add /dns/{host}/tcp/{port or 443}/p2p/{client.get('/v1/node', NodeAnswer).peer}",
    ]


@command.command("leave", short_help="After changing gates, disconnect your hall from the old gate.")
@click.option(
    "--last",
    is_flag=True,
    help="Give up the address even if the hall has no other one, or none with a certificate. Phones can then no longer open the hall.",
)
@click.option("--meeting", is_flag=True, help="Give up this computer's oldest meeting point instead.")
@click.option(
    "--name", metavar="NAME", help="Give up the meeting point with this name, such as one at a former member's gate."
)
@json_option
@pass_command_context
def leave(caller: CommandContext, last: bool, meeting: bool, name: str | None) -> None:
    """Give up your hall's old web address, after the hall has got a new one.

    Any phone that still uses the old address then has to be set up again. To set up a phone again, a member needs the
    24 recovery words that they wrote down when they joined.

    If the new address has no certificate yet, the command asks whether to continue. A script has to add --last.

    If your hall has its own domain name, moving to another gate does not change the address. In that case, this command
    only disconnects the hall from the old gate.

    JSON:
        name: The host name that the hall no longer uses.
    """
    from folkmoot.cli.commands._shared_home import use_shared_home as find

    meeting = meeting or name is not None
    named = [] if name is None else ["--name", name]
    find("gate", "leave", *(["--last"] if last else []), *(["--meeting"] if meeting else []), *named)
    client = connect_to_node(caller)
    answer = _give_up_name(client, LeaveAsked(last=last, meeting=meeting, name=name and encode_host(name)))
    caller.print_answer(answer, f"{'This computer' if meeting else 'The hall'} no longer uses {answer.name}.")
    for line in [] if caller.as_json else client.get("/v1/councils", list[CouncilLine]):
        if line.current:
            show_single_points(client, line.council, WaysAsked())


def _give_up_name(client: Client, asked: LeaveAsked) -> EndAsked:
    """Give up a name. If it is the only one with a certificate, ask first, unless `last` is set."""
    try:
        return client.post("/v1/hall/gate/left", replace(asked, keep_certified=not asked.last), EndAsked)
    except Refused as refused:
        if refused.rule != "gate-uncertified":
            raise
        warning = refused.message
    if not is_typed_by_person():
        raise Refused("gate-uncertified", f"{warning}. To leave anyway: {repeat_with_options('--last')}")
    confirm([warning], "Give up the old address anyway?")
    return client.post("/v1/hall/gate/left", asked, EndAsked)


@command.command("invite", short_help="Create an invitation for connecting a hall to this gate.")
@click.argument("name")
@click.option(
    "--move",
    is_flag=True,
    help="Use this option if the hall is moving to another computer and should keep the same name.",
)
@click.option("--meeting", is_flag=True, help="Print the line for a computer that only needs a meeting point.")
@json_option
@pass_command_context
def invite(caller: CommandContext, name: str, move: bool, meeting: bool) -> None:
    """Create an invitation for connecting a hall to this gate.

    The command prints an invitation. Send it to the person who looks after the hall's computer.

    Arguments:
        NAME: The name for the hall, usually one word. For example, on a gate with the domain example.org, the name
            millstreet gives the address millstreet.example.org. If the council has its own domain name, enter it in
            full.

    JSON:
        text: The text of the invitation.
        address: The hall's web address.
    """
    from folkmoot.cli.commands._shared_home import use_shared_home as find

    find("gate", "invite", name, *(["--move"] if move else []), *(["--meeting"] if meeting else []))
    answer = connect_to_node(caller).post("/v1/gate/invitations", InviteAsked(name=name, move=move), GateInvitation)
    holder = "computer" if meeting else "hall"
    return caller.print_answer(
        answer,
        [
            f"Send this line to the {holder}'s administrator. It works once, within a week, and gives the {holder} the name {answer.address}:",
            f"moot gate use {answer.text}{' --meeting' if meeting else ''}",
        ],
    )


@command.command("list", short_help="List the halls and hosted councils that use this server.")
@json_option
@pass_command_context
def names(caller: CommandContext) -> None:
    """List the halls and hosted councils that use this server.

    For each hall, you see how much data has passed through the gate since the gate was last started.

    For each hosted council, you see the council's address and the date on which a member was last active. You also see
    the link for starting a new council, and any hosting problems.

    JSON:
        gate: Whether this computer is a gate.
        trouble: A description of any problem with the gate.
        names: The halls, as a list of NameLine objects.
        host: One HostAnswer object, or null if the server hosts no councils.
    """
    from folkmoot.cli.commands._shared_home import use_shared_home as find

    find("gate", "list")
    answer = connect_to_node(caller).get("/v1/gate", GateAnswer)
    if caller.as_json:
        return print_json(answer)
    if not answer.gate:
        return print_lines("This computer is not a gate. To make it one, as root: moot service gate DOMAIN")
    if answer.trouble:
        print_lines(answer.trouble)
    if answer.host is not None:
        print_host(answer.host)
    elif not answer.names:
        print_lines("No hall uses this gate yet. To invite one: moot gate invite NAME")
    for line in answer.names:
        print_lines(
            f"{line.name}  {_STATE_LABELS[line.state]}  {pluralize(line.connections, 'connection')}, {line.bytes / 1e6:.1f} MB"
            + (f", shared with {pluralize(line.keepers, 'computer')}" if line.keepers else "")
        )
    return None


@command.command("end", short_help="End a hall's connection to this gate.")
@click.argument("name")
@click.option("--all", "everyone", is_flag=True, help="Also disconnect the other computers that share the name.")
@json_option
@pass_command_context
def end(caller: CommandContext, name: str, everyone: bool) -> None:
    """End a hall's connection to this gate.

    Phones that are using the hall are disconnected at once. The hall's name (the first part of its web address) stays
    reserved, and is never given to another hall. With a new invitation, the same hall can use the gate again.

    Other computers of its councils can still meet at that name, unless you add --all.

    Arguments:
        NAME: The hall's name, which `moot gate list` shows.

    JSON:
        name: The hall's name.
    """
    from folkmoot.cli.commands._shared_home import use_shared_home as find

    find("gate", "end", name, *(["--all"] if everyone else []))
    client = connect_to_node(caller)
    answer = client.post("/v1/gate/ended/all" if everyone else "/v1/gate/ended", EndAsked(name=name), EndAsked)
    lines = [
        f"Phones can no longer open {answer.name}. To let the same hall use the gate again: moot gate invite {name}"
    ]
    if any(line.keepers for line in client.get("/v1/gate", GateAnswer).names if line.name == answer.name):
        lines.append(
            f"Other computers of its councils can still meet at that name. To end that too: moot gate end {name} --all"
        )
    return caller.print_answer(answer, lines)


_STATE_LABELS = {"invited": "invited", "here": "connected", "away": "not connected", "ended": "removed"}

command.add_command(link)
command.add_command(close)
command.add_command(block)
command.add_command(reopen)
command.add_command(move)
command.add_command(restored)
command.add_command(clock)
command.add_command(backup)
