"""`moot seat`: decide which councils belong to a federation."""

import math
import os
from typing import Any

import click

from folkmoot.cli.actions.federation.mandates import put_to_ballot
from folkmoot.cli.actions.federation.seat_applications import (
    describe_rescue,
    grant_seats,
    hand_in_application,
    list_resume_codes,
    pick_submitted_applications,
)
from folkmoot.cli.actions.federation.seats import (
    describe_dead_end,
    describe_outdated_council,
    get_seats,
    pick_child,
    pick_seat,
    show_seat,
    show_seats,
)
from folkmoot.cli.actions.federation.start_steps import fetch_pending_start
from folkmoot.cli.actions.members.invitation_reach import show_peer_command
from folkmoot.cli.actions.motions.committees import get_upcoming_state
from folkmoot.cli.actions.motions.motions import (
    fetch_motion_status,
    print_motion_status,
    propose_or_assent,
    show_motion_status,
    sign_in_favour,
)
from folkmoot.cli.actions.motions.sole_decisions import moves_or_decides_alone
from folkmoot.cli.actions.signing import connect_to_node, unlock_signer
from folkmoot.cli.actions.tellers.stays_on import save_stays_on, stays_on_option, suggest_stays_on
from folkmoot.cli.actions.wait_for_effect import raise_if_lapsed, wait_until
from folkmoot.cli.commands.subcommands._seat_resume import resume
from folkmoot.cli.terminal.advice import is_read_at_terminal
from folkmoot.cli.terminal.common_options import in_council, signs_in_council
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.dry_run import end_dry_run
from folkmoot.cli.terminal.formatting import clean_text, print_json, print_lines, print_notes, short_id
from folkmoot.cli.terminal.full_names import check_named_in_full
from folkmoot.cli.terminal.output_files import force_option, write_file
from folkmoot.cli.terminal.selection import council_argument, pick_council, wait_for_options
from folkmoot.cli.terminal.text_options import read_file
from folkmoot.client.seat_motions import submit_application
from folkmoot.errors import Refused
from folkmoot.views.schemas import CharterAnswer, MotionAnswer
from folkmoot.views.schemas.seats import SeatAnswer, SeatsAnswer
from folkmoot_protocol.council.operations.kinds import Remove
from folkmoot_protocol.council.operations.seats import Believe, Suspend
from folkmoot_protocol.ids import parse_operation_id as parse_operation
from folkmoot_protocol.time_units import DAY_SECONDS


@click.group("seat", short_help="Let further communes into a federation, or suspend or remove them.")
def command() -> None:
    """Let further communes into a federation, or suspend or remove them.

    Each commune has a seat in its federation, which gives it the right to vote. To found, join or leave a federation,
    see `moot federation --help`.

    For example, suppose that Mill has decided to join Valley, a federation that has already started. A delegate in
    Valley then types `moot seat grant Mill`, and the other delegates agree.

    Mill's application normally reaches Valley automatically. If the two councils' computers cannot reach each other,
    Mill has to send the application as a file. Someone in Mill creates the file with `moot seat apply FILE`. Someone in
    Valley then imports it with `moot seat bring FILE`.
    """


@command.command("list", short_help="Show how your council is connected to other councils.")
@wait_for_options("councils have applied or have a seat")
@in_council
def list_(caller: CommandContext, wait_for: int | None, seconds: float | None) -> None:
    """Show how your council is connected to other councils.

    You see the federations that your council belongs to. If your council is itself a federation, you also see
    its communes and any applicants.

    The list shows how many people each council has. Each council supplies its own figure.

    JSON: the SeatsAnswer.
    """

    client = connect_to_node(caller)
    line = pick_council(client, caller.council)

    def poll() -> SeatsAnswer | None:
        found = get_seats(client, line.council)
        councils = {one.council for group in (found.seats, found.applications, found.arrived) for one in group}
        return found if len(councils) >= (wait_for or 0) else None

    answer = wait_until(client, None, poll, seconds, f"fewer than {wait_for} councils have applied")
    return (
        print_json(answer) if caller.as_json else show_seats(line.name, answer, council_argument(client, line.council))
    )


@command.command("show", short_help="Show the details of one commune.")
@click.argument("seat", metavar="COMMUNE")
@in_council
def show(caller: CommandContext, seat: str) -> None:
    """Show the details of one commune.

    The details include any invalid messages that were sent on the commune's behalf.

    Arguments:
        COMMUNE: The commune's name, or the first characters of its id.

    JSON: the SeatAnswer.
    """

    client = connect_to_node(caller)
    answer = pick_seat(get_seats(client, pick_council(client, caller.council).council), seat)
    return print_json(answer) if caller.as_json else show_seat(answer)


@command.command("apply", short_help="Create your council's application for membership of a federation.")
@click.argument("file", type=click.Path(dir_okay=False), required=False)
@force_option
@stays_on_option
@in_council
def apply(caller: CommandContext, file: str | None, stays_on: bool | None) -> None:
    """Create your council's application for membership of a federation.

    Give the application to someone in the federation, who imports it with `moot seat bring`.

    The application contains all the decisions that your council has ever made, and the public keys of its members.

    Arguments:
        FILE: The file in which to save the application. Without FILE, the application is printed as text.

    JSON:
        file: The path of the file, or null.
        bytes: The size of the application.
        application: The application as text, or null if it is too long to print.
    """
    from folkmoot.engine.serialization.seat_application import format_application, read_application

    client = connect_to_node(caller)
    line = pick_council(client, caller.council)
    parents = get_seats(client, line.council).parents
    if not parents:
        raise Refused(
            "apply-early",
            f"{line.name} has not decided to join a federation yet. To propose it: moot federation join INVITATION",
        )
    if stays_on is None:
        suggest_stays_on(client)
    else:
        save_stays_on(client, stays_on)
    data = b"".join(client.read(f"/v1/councils/{line.council}/application"))
    text = format_application(data)
    if file is None and text is None and not caller.as_json:
        raise Refused("apply-long", "The application is too long to print. Write it to a file: moot seat apply FILE")
    if file is not None:
        write_file(file, data)
    if caller.as_json:
        return print_json({"file": file, "bytes": len(data), "application": text})
    if file is None:
        print_lines(text or "")
    else:
        names = " or ".join(clean_text(parent.name) for parent in parents)
        print_lines(
            f"{file} is the application of {clean_text(line.name)}. Give it to a member of {names}, who submits it there: moot seat bring FILE"
        )
    if codes := list_resume_codes(read_application(data)):
        (print_notes if file is None else print_lines)(f"If the delegates there ask for a code, tell them: {codes[-1]}")
    return show_peer_command(client, err=file is None)


@command.command("bring")
@click.argument("application", nargs=-1, required=True)
@click.option("--letter", metavar="TEXT", help="A message to the delegates who will decide on the application.")
@signs_in_council
def bring(caller: CommandContext, application: tuple[str, ...], letter: str | None) -> None:
    """Import another council's application for membership of your federation.

    The delegates can then accept the application with `moot seat grant`. If the council already has a seat and has
    replaced its counting computer, they accept that with `moot seat believe`.

    Arguments:
        APPLICATION: The file or the text that the other council created with `moot seat apply`. If this computer
            already has the other council's data, you can enter that council's name instead.

    JSON: the ApplicationAnswer.
    For a replaced counting computer, one ApplicationReceipt object.
    """

    from folkmoot.engine.serialization.seat_application import APPLICATION_PREFIX, read_application

    source = " ".join(application)
    if APPLICATION_PREFIX in source and not os.path.exists(source):
        data = source.encode()
    elif source == "-" or os.path.exists(source):
        data = read_file(source)
    else:
        client = connect_to_node(caller)
        try:
            other = pick_council(client, source)
        except Refused as refusal:
            if refusal.rule != "council-unknown":
                raise
            message = f"There is no file and no council called {source!r} here. Ask a member of the other council for the application: moot seat apply FILE"
            raise Refused("application-none", message) from refusal
        check_named_in_full(source, [other.name], [other.council])
        data = b"".join(client.read(f"/v1/councils/{other.council}/application"))
    parts = read_application(data)
    signer = unlock_signer(caller)
    receipt = hand_in_application(signer, data, parts)
    if receipt is not None and receipt.state in ("rescued", "split"):
        return print_json(receipt) if caller.as_json else print_lines(describe_rescue(signer, receipt))
    answer = submit_application(signer, parts, letter, end_dry_run)
    if caller.as_json:
        return print_json(answer)
    print_lines(f"{clean_text(answer.name)} has applied for a seat in {clean_text(signer.council.name)}.")
    if answer.lacks:
        return print_lines(describe_outdated_council(answer))
    if answer.ended_at is not None:
        print_lines(describe_dead_end(answer))
    elif answer.belongs:
        print_lines(f"To agree: moot seat grant {short_id(answer.council)}")
    else:
        print_lines(
            "It cannot get one yet, because its own members have not decided to join. Ask for a new application once they have."
        )
    return None


@command.command("grant", short_help="Propose letting other councils join your federation.")
@click.argument("applicant", nargs=-1, required=True)
@moves_or_decides_alone
def grant(caller: CommandContext, /, applicant: tuple[str, ...], **params: Any) -> None:
    """Propose letting other councils join your federation.

    If another member has already made the same proposal, the command records that you agree.

    Once a federation has started, its communes usually have four weeks to approve a new seat. A commune's yes needs a
    majority of all its members. The command tells you how many that is before you sign.

    While you are the only member, all the councils that you name get their seats together. To share the
    counting and hand over in the same step, use `moot federation start` instead.

    A council could pose as another one by using the same name. So before you agree, ask people in the applying council
    for its id. Compare that id with the one in `moot seat list`.

    Arguments:
        APPLICANT: The other council's name, or the first characters of its id.

    JSON:
    One MotionAnswer object. With several applicants, `motions` has a list of them.
    """
    signer = unlock_signer(caller)
    if fetch_pending_start(signer.client, signer.council):
        here = council_argument(signer.client, signer.council.council)
        print_notes(
            f"After this, you remain a member yourself, and can no longer hand over in one step. For that, type this instead: moot federation start -c {here}"
        )
    applications = pick_submitted_applications(signer, applicant)
    motions = grant_seats(signer, applications, params["reason"])
    is_json_list = caller.as_json and len(applicant) > 1
    answers = []
    for application, motion in zip(applications, motions, strict=True):
        next_step = f"The nodes of {clean_text(application.name)} then store this council's log too, and send its decisions here."
        if is_read_at_terminal():
            next_step = f"The computers of {clean_text(application.name)} then keep a copy of this council's records, and send its decisions here."
        if application.lacks is None:
            next_step += " They have not connected to this computer yet. To see whether they can: moot node status"
        answers.append(fetch_motion_status(signer, motion, params))
        if not is_json_list:
            print_motion_status(signer, answers[-1], params, next_step)
    if is_json_list:
        print_json({"motions": answers})
    if params["wait"]:
        raise_if_lapsed(signer.client, signer.path, *answers)


@command.command("suspend")
@click.argument("seat", metavar="COMMUNE")
@click.option("--end", is_flag=True, help="Propose ending the suspension instead.")
@moves_or_decides_alone
def suspend(caller: CommandContext, /, seat: str, end: bool, **params: Any) -> None:
    """Propose suspending a commune's right to vote.

    The delegate of a suspended council can still take part in discussions.

    Arguments:
        COMMUNE: The commune's name, or the first characters of its id.

    JSON: the MotionAnswer.
    """
    signer = unlock_signer(caller)
    member = pick_seat(get_seats(signer.client, signer.council.council), seat)
    if (member.seat in get_upcoming_state(signer).suspended) is not end:
        raise Refused("seat-suspended", f"{member.name} is {'not suspended' if end else 'already suspended'}.")
    propose_or_assent(signer, Suspend(parse_operation(member.seat), not end), [], params)


@command.command("remove")
@click.argument("seat", metavar="COMMUNE")
@moves_or_decides_alone
def remove(caller: CommandContext, /, seat: str, **params: Any) -> None:
    """Propose removing a commune from your federation.

    Arguments:
        COMMUNE: The commune's name, or the first characters of its id.

    JSON: the MotionAnswer.
    """
    signer = unlock_signer(caller)
    member = pick_seat(get_seats(signer.client, signer.council.council), seat)
    propose_or_assent(signer, Remove(parse_operation(member.seat)), [], params)


@command.command("believe", short_help="Propose recognising a commune's replacement counting computer.")
@click.argument("seat", metavar="COMMUNE")
@click.option(
    "--code",
    "codes",
    metavar="CODE",
    multiple=True,
    help="Accept only a change with this code. Repeat the option if you were given several.",
)
@click.option(
    "--in",
    "within",
    metavar="SPAN",
    help="Hold a vote among the delegates that lasts this long, such as 9d. This is needed if there are only two communes, or too few that can approve.",
)
@moves_or_decides_alone
def believe(caller: CommandContext, /, seat: str, codes: tuple[str, ...], **params: Any) -> None:
    """Propose recognising a commune's replacement counting computer.

    When a commune replaces its counting computer, the old computer normally confirms the change to the
    federation. But suppose that the commune Mill has lost its old computer. Then the change stays unconfirmed, and
    the federation ignores Mill's new decisions.

    Someone else may claim to count for Mill, so first ask people in Mill for the code that `moot doctor` shows them.
    You and the other delegates then accept the change by typing `moot seat believe Mill --code CODE`.

    The other communes usually have to approve that. If too few can, because several have lost their computers, the
    command tells you how to hold a vote instead. That needs the rules folkmoot/8 or later.

    Arguments:
        COMMUNE: The commune's name, or the first characters of its id.

    JSON:
    One MotionAnswer object. With --in, one BallotAnswer object.
    """
    from folkmoot.views.messages.phrases import format_epoch_code
    from folkmoot_protocol.council.charter import parse_charter
    from folkmoot_protocol.council.voting.ballot_terms import get_notice_period

    signer = unlock_signer(caller)
    seats = get_seats(signer.client, signer.council.council)
    id, child = pick_child(seats, seat)
    if not child.replaced:
        raise Refused(
            "believe",
            f"There is nothing to accept: as far as this computer knows, the members of {child.name} have not replaced its counting computers. If they have, send them a new invitation, so that their computer can report it: moot federation invite -c {council_argument(signer.client, signer.council.council)}",
        )
    epochs = [one for one in map(bytes.fromhex, child.replaced) if not codes or format_epoch_code(one) in codes]
    if not epochs:
        raise Refused(
            "believe",
            f"The new counting computers that sign for {child.name} have another code. Check the code with its members.",
        )
    if len(epochs) > 1:
        raise Refused(
            "believe",
            f"There are several conflicting replacements of the counting computers of {child.name}. Ask its members which one is right, and add --code with the code that they give you.",
        )
    effect = Believe(parse_operation(id), epochs[0])
    name = clean_text(child.name)
    if params["within"] is not None:
        title = f"New counting computers sign for {name}. Do you accept them?"
        return put_to_ballot(signer, title, effect.data(), {**params, "deadline": None})
    here = council_argument(signer.client, signer.council.council)
    charter = parse_charter(signer.client.get(f"{signer.path}/charter", CharterAnswer).charter)
    rescue_days = child.vote_days if isinstance(child, SeatAnswer) else None
    days = rescue_days or max(7, math.ceil(get_notice_period(effect, charter) / DAY_SECONDS))
    advice = f"Hold a vote, in which {name} takes part too: moot seat believe {short_id(child.council)} --code {format_epoch_code(epochs[0])} --in {days}d -c {here}"
    if isinstance(child, SeatAnswer) and child.vote is not None and len(child.replaced) == 1:
        advice = f"The delegates are already voting on it: moot ballot show {short_id(child.vote)} -c {here}"
    if rescue_days is not None:
        raise Refused("believe", f"Too few other communes can approve this, so a motion would not help. {advice}")
    try:
        motion = sign_in_favour(signer, effect, [], params["reason"])
    except Refused as refused:
        if refused.rule != "pair" or caller.as_json:
            raise
        raise Refused("pair", f"{refused.message} {advice}") from refused
    count = signer.client.get(f"{signer.path}/motions/{motion}", MotionAnswer)
    others = seats.people + sum(not (one.seat == id or one.reviews or one.suspended) for one in seats.seats)
    if not count.met and count.needed > others and not caller.as_json:
        print_notes([f"This motion cannot pass: too few members have a say in it. {advice}"])
    return show_motion_status(signer, motion, params)


command.add_command(resume)
