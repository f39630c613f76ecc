"""`moot seat`: join a parent council, and decide which councils belong to it."""

from typing import Any

import click

from node.api.schemas import CharterAnswer
from node.cli.actions.committees import get_upcoming_state
from node.cli.actions.device_passes import list_contact_nodes
from node.cli.actions.motions import propose_or_assent
from node.cli.actions.rule_versions import count_newer_versions
from node.cli.actions.seat_applications import pick_submitted_application, submit_application
from node.cli.actions.seats import (
    describe_outdated_council,
    get_seats,
    pick_child,
    pick_parent,
    pick_seat,
    show_seat,
    show_seats,
)
from node.cli.actions.signing import connect_to_node, unlock_signer
from node.cli.actions.sole_decisions import moves_or_decides_alone
from node.cli.terminal.common_options import in_council, signs_in_council
from node.cli.terminal.context import CommandContext
from node.cli.terminal.formatting import clean_text, print_json, print_lines, short_id
from node.cli.terminal.output_files import force_option, write_file
from node.cli.terminal.selection import pick_council
from node.cli.terminal.text_options import read_file
from node.errors import Refused


@click.group("seat", short_help="Manage which councils belong to a common council.")
def command() -> None:
    """Manage which councils belong to a common council.

    A common council is a council whose members are other councils. Each member council has a seat in the common
    council, which gives it the right to vote.

    For example, suppose that a council called Mill wants to join a common council called Valley:

    \b
    1. Someone in Valley types `moot seat invite`,
       and sends the invitation to Mill.
    2. Someone in Mill types `moot seat join INVITATION`,
       and Mill's members agree.
    3. Mill chooses its delegate. See `moot mandate --help`.
    4. Someone in Valley types `moot seat grant Mill`,
       and Valley's delegates agree.

    After step 3, Mill's application for membership normally reaches Valley automatically. If the two councils'
    computers cannot reach each other, Mill has to send the application as a file. Someone in Mill creates the file with
    `moot seat apply FILE`. Someone in Valley then imports it with `moot seat bring FILE`.
    """


@command.command("list", short_help="Show how your council is connected to other councils.")
@in_council
def list_(caller: CommandContext) -> None:
    """Show how your council is connected to other councils.

    You see the common councils that your council belongs to. If your council is itself a common council, you also see
    its member councils and any applicants.

    The list shows how many people each council has. Each council supplies its own figure.

    JSON: the SeatsAnswer.
    """

    client = connect_to_node(caller)
    line = pick_council(client, caller.council)
    answer = get_seats(client, line.council)
    return print_json(answer) if caller.as_json else show_seats(line.name, answer)


@command.command("show", short_help="Show the details of one member council.")
@click.argument("seat", metavar="MEMBER-COUNCIL")
@in_council
def show(caller: CommandContext, seat: str) -> None:
    """Show the details of one member council.

    The details include any invalid messages that were sent on the member council's behalf.

    Arguments:
        MEMBER-COUNCIL: The member council's name, or the first characters of its id.

    JSON: the SeatAnswer.
    """

    client = connect_to_node(caller)
    answer = pick_seat(get_seats(client, pick_council(client, caller.council).council), seat)
    return print_json(answer) if caller.as_json else show_seat(answer)


@command.command("invite", short_help="Invite another council to join your common council.")
@in_council
def invite(caller: CommandContext) -> None:
    """Invite another council to join your common council.

    The command prints an invitation. Send it to a member of the other council, who then types `moot seat join
    INVITATION`. You do not need to keep this invitation secret. No council can join until the common council agrees.

    JSON:
        way: The text of the invitation.
    """
    import sys

    from node.serialization.key_offers import CouncilAddress
    from protocol.ids import parse_node_key, parse_operation_id

    client = connect_to_node(caller)
    line = pick_council(client, caller.council)
    nodes = list_contact_nodes(client, f"/v1/councils/{line.council}").items()
    invitation = CouncilAddress(
        parse_operation_id(line.council),
        line.name,
        tuple((parse_node_key(peer), addresses) for peer, addresses in nodes),
    ).text()
    if caller.as_json:
        return print_json({"way": invitation})
    print_lines(invitation)
    click.echo(
        "Send this text to a member of the other council, who uses it there: moot seat join TEXT",
        err=not sys.stdout.isatty(),
    )
    rules = client.get(f"/v1/councils/{line.council}/charter", CharterAnswer).charter["rules"]
    if count_newer_versions({"rules": rules}):
        version_note = f"The other council needs a version of Folkmoot that supports the rules {', '.join(rules)}. The latest one does."
        click.echo(version_note, err=not sys.stdout.isatty())
    return None


@command.command("join", short_help="Propose that your council join a common council.")
@click.argument("way", nargs=-1, required=True, metavar="INVITATION...")
@moves_or_decides_alone
def join(caller: CommandContext, /, way: tuple[str, ...], **params: Any) -> None:
    """Propose that your council join a common council.

    If another member has already made the same proposal, the command records that you agree.

    Arguments:
        INVITATION: The text that someone in the common council created with `moot seat invite`. You can paste the
            whole message that contains this text.

    JSON: the MotionAnswer.
    """
    from node.serialization.key_offers import parse_seat_invitation
    from protocol.council.operations.seats import Join
    from protocol.ids import format_operation_id

    parsed, _ = parse_seat_invitation(" ".join(way))
    signer = unlock_signer(caller)
    if parsed.council == signer.council_id:
        raise Refused(
            "seat-self",
            f"This is an invitation to {signer.council.name} itself. Name the council that should join it: -c COUNCIL",
        )
    known = {parent.council for parent in get_seats(signer.client, signer.council.council).parents}
    comment = f"The way to {parsed.name}: {parsed.text()}"
    signer.sign("comment.write", on=signer.council.council, text=comment)
    if format_operation_id(parsed.council) in known:
        return print_lines(
            f"{clean_text(signer.council.name)} already belongs to {clean_text(parsed.name)}. Its nodes will use these addresses from now on."
        )
    next_step = "Next, write the application for a seat: moot seat apply FILE"
    return propose_or_assent(signer, Join(parsed.council), [], params, next_step)


@command.command("apply", short_help="Create your council's application for membership of a common council.")
@click.argument("file", type=click.Path(dir_okay=False), required=False)
@force_option
@in_council
def apply(caller: CommandContext, file: str | None) -> None:
    """Create your council's application for membership of a common council.

    Give the application to someone in the common council, who imports it with `moot seat bring`.

    The application contains all the decisions that your council has ever made, and the public keys of its members.

    Arguments:
        FILE: The file in which to save the application. Without FILE, the application is printed as text.

    JSON:
        file: The path of the file, or null.
        bytes: The size of the application.
        application: The application as text, or null if it is too long to print.
    """
    from node.serialization.seat_application import format_application

    client = connect_to_node(caller)
    line = pick_council(client, caller.council)
    parents = get_seats(client, line.council).parents
    if not parents:
        raise Refused(
            "apply-early",
            f"{line.name} has not decided to join a common council yet. To propose it: moot seat join INVITATION",
        )
    data = b"".join(client.read(f"/v1/councils/{line.council}/application"))
    text = format_application(data)
    if file is None and text is None and not caller.as_json:
        raise Refused("apply-long", "The application is too long to print. Write it to a file: moot seat apply FILE")
    if file is not None:
        write_file(file, data)
    if caller.as_json:
        return print_json({"file": file, "bytes": len(data), "application": text})
    if file is None:
        return print_lines(text or "")
    names = " or ".join(clean_text(parent.name) for parent in parents)
    return print_lines(
        f"{file} is the application of {clean_text(line.name)}. Give it to a member of {names}, who submits it there: moot seat bring FILE"
    )


@command.command("bring")
@click.argument("application", nargs=-1, required=True)
@click.option("--letter", metavar="TEXT", help="A message to the delegates who will decide on the application.")
@signs_in_council
def bring(caller: CommandContext, application: tuple[str, ...], letter: str | None) -> None:
    """Import another council's application for membership of your common council.

    The delegates can then accept the application with `moot seat grant`.

    Arguments:
        APPLICATION: The file or the text that the other council created with `moot seat apply`. If this computer
            already has the other council's data, you can enter that council's name instead.

    JSON: the ApplicationAnswer.
    """
    import os

    from node.serialization.seat_application import APPLICATION_PREFIX, read_application

    source = " ".join(application)
    if source.startswith(APPLICATION_PREFIX):
        parts = read_application("".join(application).encode())
    elif source == "-" or os.path.exists(source):
        parts = read_application(read_file(source))
    else:
        client = connect_to_node(caller)
        try:
            other = pick_council(client, source)
        except Refused as refusal:
            if refusal.rule != "council-unknown":
                raise
            message = f"There is no file and no council called {source!r} here. Ask a member of the other council for the application: moot seat apply FILE"
            raise Refused("application-none", message) from refusal
        parts = read_application(b"".join(client.read(f"/v1/councils/{other.council}/application")))
    signer = unlock_signer(caller)
    answer = submit_application(signer, parts, letter)
    if caller.as_json:
        return print_json(answer)
    print_lines(f"{clean_text(answer.name)} has applied for a seat in {clean_text(signer.council.name)}.")
    if answer.lacks:
        return print_lines(describe_outdated_council(answer))
    if answer.belongs:
        print_lines(f"To agree: moot seat grant {short_id(answer.council)}")
    else:
        print_lines(
            "It cannot get one yet, because its own members have not decided to join. Ask for a new application once they have."
        )
    return None


@command.command("grant", short_help="Propose letting another council join your common council.")
@click.argument("applicant")
@moves_or_decides_alone
def grant(caller: CommandContext, /, applicant: str, **params: Any) -> None:
    """Propose letting another council join your common council.

    If another member has already made the same proposal, the command records that you agree.

    A council could pose as another one by using the same name. So before you agree, ask people in the applying council
    for its id. Compare that id with the one in `moot seat list`.

    Arguments:
        APPLICANT: The other council's name, or the first characters of its id.

    JSON: the MotionAnswer.
    """
    from protocol.council.operations.seats import SeatChild
    from protocol.ids import parse_operation_id as parse_operation

    signer = unlock_signer(caller)
    application = pick_submitted_application(signer, applicant)
    if not application.belongs:
        raise Refused(
            "seat-early",
            f"{application.name} cannot get a seat yet, because its members have not decided to join {signer.council.name}.",
        )
    if application.lacks:
        advice = "If that is not possible, found a council with older rules: moot council found --rules folkmoot/1"
        raise Refused("seat-program", f"{describe_outdated_council(application)} {advice}")
    next_step = f"The nodes of {application.name} then store this council's log too, and send its decisions here."
    if application.lacks is None:
        next_step += " They have not connected to this computer yet. If they receive nothing, install the latest version of Folkmoot there."
    propose_or_assent(
        signer, SeatChild(parse_operation(application.application)), [application.application], params, next_step
    )


@command.command("suspend")
@click.argument("seat", metavar="MEMBER-COUNCIL")
@click.option("--end", is_flag=True, help="Propose ending the suspension instead.")
@moves_or_decides_alone
def suspend(caller: CommandContext, /, seat: str, end: bool, **params: Any) -> None:
    """Propose suspending a member council's right to vote.

    The delegate of a suspended council can still take part in discussions.

    Arguments:
        MEMBER-COUNCIL: The member council's name, or the first characters of its id.

    JSON: the MotionAnswer.
    """
    from protocol.council.operations.seats import Suspend
    from protocol.ids import parse_operation_id as parse_operation

    signer = unlock_signer(caller)
    member = pick_seat(get_seats(signer.client, signer.council.council), seat)
    if (member.seat in get_upcoming_state(signer).suspended) is not end:
        raise Refused("seat-suspended", f"{member.name} is {'not suspended' if end else 'already suspended'}.")
    propose_or_assent(signer, Suspend(parse_operation(member.seat), not end), [], params)


@command.command("remove")
@click.argument("seat", metavar="MEMBER-COUNCIL")
@moves_or_decides_alone
def remove(caller: CommandContext, /, seat: str, **params: Any) -> None:
    """Propose removing a member council from your common council.

    Arguments:
        MEMBER-COUNCIL: The member council's name, or the first characters of its id.

    JSON: the MotionAnswer.
    """
    from protocol.council.operations.kinds import Remove
    from protocol.ids import parse_operation_id as parse_operation

    signer = unlock_signer(caller)
    member = pick_seat(get_seats(signer.client, signer.council.council), seat)
    propose_or_assent(signer, Remove(parse_operation(member.seat)), [], params)


@command.command("believe", short_help="Propose recognising a member council's replacement counting computer.")
@click.argument("seat", metavar="MEMBER-COUNCIL")
@moves_or_decides_alone
def believe(caller: CommandContext, /, seat: str, **params: Any) -> None:
    """Propose recognising a member council's replacement counting computer.

    When a member council replaces its counting computer, the old computer normally confirms the change to the common
    council. But suppose that the member council Mill has lost its old computer. Then the change stays unconfirmed, and
    the common council ignores Mill's new decisions.

    First ask people in Mill whether they really replaced the computer. If they did, you and the other delegates can
    accept the change by typing `moot seat believe Mill`.

    Arguments:
        MEMBER-COUNCIL: The member council's name, or the first characters of its id.

    JSON: the MotionAnswer.
    """
    from protocol.council.operations.seats import Believe
    from protocol.ids import parse_operation_id as parse_operation

    signer = unlock_signer(caller)
    id, child = pick_child(get_seats(signer.client, signer.council.council), seat)
    if not child.replaced:
        raise Refused(
            "believe",
            f"There is nothing to accept: as far as this computer knows, the members of {child.name} have not replaced its counting computers.",
        )
    if len(child.replaced) > 1:
        raise Refused(
            "believe",
            f"There are several conflicting replacements of the counting computers of {child.name}. Ask its members which one is right.",
        )
    propose_or_assent(signer, Believe(parse_operation(id), bytes.fromhex(child.replaced[0])), [], params)


@command.command("leave")
@click.argument("parent", required=False, metavar="[COMMON-COUNCIL]")
@moves_or_decides_alone
def leave(caller: CommandContext, /, parent: str | None, **params: Any) -> None:
    """Propose that your council leave a common council.

    Only the members of your own council decide. The common council does not have to agree.

    Arguments:
        COMMON-COUNCIL: The common council's name, or the first characters of its id. You need this only if your council
            belongs to more than one common council.

    JSON: the MotionAnswer.
    """
    from protocol.council.operations.seats import Part
    from protocol.ids import parse_operation_id as parse_operation

    signer = unlock_signer(caller)
    picked = pick_parent(get_seats(signer.client, signer.council.council), parent)
    propose_or_assent(signer, Part(parse_operation(picked.council)), [], params)
