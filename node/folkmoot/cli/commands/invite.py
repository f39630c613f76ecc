"""`moot invite`: create, list and withdraw invitations (tickets), with which people ask to join."""

import sys
from dataclasses import replace
from shutil import get_terminal_size
from typing import TYPE_CHECKING

import click

from folkmoot.cli.actions.members.consequences import confirm_consequences
from folkmoot.cli.actions.members.invitation_reach import (
    has_web_address,
    offer_open_port,
    warn_if_no_web_address,
    warn_if_unreachable,
)
from folkmoot.cli.actions.signing import connect_to_node, unlock_signer
from folkmoot.cli.actions.waiting_items import format_person_option
from folkmoot.cli.terminal.advice import is_read_at_terminal
from folkmoot.cli.terminal.common_options import in_council, signs_in_council
from folkmoot.cli.terminal.confirmation import yes_option
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import (
    clean_text,
    format_deadline,
    now_ms,
    print_columns,
    print_data,
    print_json,
    print_lines,
    print_notes,
    short_id,
)
from folkmoot.cli.terminal.output_files import check_new_file, force_option, write_file
from folkmoot.cli.terminal.selection import pick_council, pick_operation
from folkmoot.client.invitations import MAX_DAYS, MAX_USES, create_ticket
from folkmoot.views.schemas import InvitationAnswer
from folkmoot_protocol.ids import format_node_key
from folkmoot_protocol.time_units import DAY_MS

if TYPE_CHECKING:
    from folkmoot.engine.serialization.invitation_ticket import Ticket


@click.group("invite", short_help="Invite people to your council.", invoke_without_command=True)
@click.option(
    "--uses",
    type=click.IntRange(1, MAX_USES),
    metavar="N",
    default=1,
    show_default=True,
    help="How many people can join with the invitation.",
)
@click.option(
    "--days",
    type=click.IntRange(1, MAX_DAYS),
    metavar="N",
    help="How many days the invitation stays valid. Without this option, the invitation never expires.",
)
@click.option(
    "--qr",
    "picture",
    metavar="FILE",
    type=click.Path(dir_okay=False),
    help="Save the invitation as a QR code in FILE. The file name has to end in .svg or .png.",
)
@click.option("--no-picture", is_flag=True, help="Do not show a QR code in the terminal.")
@force_option
@signs_in_council
@click.pass_context
def command(
    ctx: click.Context, caller: CommandContext, uses: int, days: int | None, picture: str | None, no_picture: bool
) -> None:
    """Invite people to your council.

    The command prints an invitation. Send it to the people whom you want to invite. If this computer has a web address
    for phones, the command also shows a QR code that they can scan.

    Anyone who has the invitation can type `moot join` to ask for membership. Your council then decides whom to let in.
    An invitation is also known as a ticket.

    JSON:
        invitation: The id of the invitation.
        ticket: The text to send.
        uses: How many people can join with the invitation.
        expires: When the invitation expires, in milliseconds since 1970, or null.
    """
    if ctx.invoked_subcommand is not None:
        return

    from folkmoot.engine.serialization import invitation_ticket as tickets

    if picture is not None and not picture.lower().endswith((".svg", ".png")):
        raise click.BadParameter("the file's name has to end in .svg or .png.", param_hint="--qr")
    check_new_file(picture)
    signer = unlock_signer(caller)
    offer_open_port(caller, signer.client, signer.council.council)
    expires = None if days is None else now_ms() + days * DAY_MS
    invitation, ticket = create_ticket(signer, uses, expires)
    text = tickets.format_ticket(ticket)
    is_terminal = sys.stdout.isatty()
    try:
        # The code is taller than many windows, and would push the text out of sight.
        if is_terminal and picture is None and not (no_picture or caller.as_json) and has_web_address(signer.client):
            _show_qr_code(ticket)
    finally:  # The invitation is signed, even if drawing fails.
        if caller.as_json:
            print_json({"invitation": invitation, "ticket": text, "uses": uses, "expires": expires})
        else:
            print_lines(text)
    if picture is not None:
        _save_qr_code(ticket, picture)
        # A file or a pipe gets only the ticket.
        (print_notes if not is_terminal or caller.as_json else print_lines)(
            f"Saved the invitation as a QR code in {picture}."
        )
    if caller.as_json:
        return
    recipients = "one person, who types" if uses == 1 else f"{uses} people, who each type"
    admission = "To see who asks: moot admit"
    if is_read_at_terminal():
        admission = (
            f"Once they have asked, let them in: moot vote{format_person_option(replace(caller, name=signer.name))}"
        )
    next_step = f"Send this invitation to {recipients}: moot join TICKET. {admission}"
    (print_lines if is_terminal else print_notes)(next_step)
    warn_if_unreachable(signer.client, {format_node_key(node.key): node.addresses for node in ticket.nodes})
    warn_if_no_web_address(signer.client)


def _show_qr_code(ticket: "Ticket") -> None:
    from folkmoot.engine.serialization import invitation_ticket as tickets

    qr_code = tickets.qr_text(ticket)
    if len(qr_code.partition("\n")[0]) <= get_terminal_size().columns:
        print_data(f"{qr_code}\n")
    else:
        print_lines("This window is too narrow for a QR code. To save it to a file, use --qr FILE.")


def _save_qr_code(ticket: "Ticket", path: str) -> None:
    from folkmoot.engine.serialization import invitation_ticket as tickets

    data = tickets.qr_png(ticket) if path.lower().endswith(".png") else tickets.qr_svg(ticket).encode()
    write_file(path, data)


@command.command("list")
@in_council
def list_(caller: CommandContext) -> None:
    """List the council's invitations.

    The list does not show the text of each invitation, because anyone who has that text can ask to join.

    JSON:
        invitations: A list of InvitationAnswer objects.
    """

    client = connect_to_node(caller)
    line = pick_council(client, caller.council)
    invitations = client.get(f"/v1/councils/{line.council}/invitations", list[InvitationAnswer])
    if caller.as_json:
        return print_json({"invitations": invitations})
    if not invitations:
        print_lines("There are no invitations yet.")
    rows = []
    for invitation in invitations:
        state = ""
        if invitation.withdrawn:
            state = "withdrawn"
        elif invitation.expires is not None:
            state = f"until {format_deadline(invitation.expires)}"
        uses = f"{invitation.used} of {invitation.uses} used"
        rows.append([short_id(invitation.invitation), f"by {clean_text(invitation.inviter.name)}", uses, state])
    print_columns(rows, ("id", "invited", "uses", "state"))
    return None


@command.command("withdraw", short_help="Withdraw an invitation, so that no one can join with it.")
@click.argument("invitation")
@yes_option("Do not ask for confirmation, even if withdrawing the invitation would cancel a vote on admitting someone.")
@signs_in_council
def withdraw(caller: CommandContext, invitation: str, yes: bool) -> None:
    """Withdraw an invitation, so that no one can join with it.

    Use this if an invitation was lost, or was sent to the wrong person. You can withdraw your own invitations, and
    those of people who have left. Under rules before folkmoot/7, you can withdraw anyone's.

    Arguments:
        INVITATION: The first characters of the invitation's id, which `moot invite list` shows.

    JSON:
        invitation: The id of the invitation.
        operation: The id under which this action was recorded.
    """
    signer = unlock_signer(caller, about=invitation)
    picked = pick_operation(signer.client, invitation, signer.council.council, ("council.invite",))
    if not yes:
        confirm_consequences(signer, "take-back", picked.id, "Withdraw it anyway?", unless="--yes")
    operation = signer.sign("council.uninvite", invitation=picked.id)
    return caller.print_answer(
        {"invitation": picked.id, "operation": operation},
        "The invitation has been withdrawn. No one can join with it any more.",
    )
