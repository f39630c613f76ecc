"""`moot absent`: mark yourself as away, or as back again."""

import click

from folkmoot.cli.actions.members.consequences import confirm_consequences
from folkmoot.cli.actions.motions.committees import get_upcoming_state
from folkmoot.cli.actions.signing import Signer, unlock_signer
from folkmoot.cli.actions.wait_for_effect import wait_for_effect
from folkmoot.cli.terminal.context import CommandContext, json_option, pass_command_context, signing_options
from folkmoot.cli.terminal.dry_run import end_dry_run
from folkmoot.cli.terminal.formatting import clean_text, format_deadline, now_ms, print_json, print_lines
from folkmoot.cli.terminal.selection import council_option, wait_options
from folkmoot.cli.terminal.typed_times import parse_typed_time
from folkmoot.engine.home.signing_key import sign_draft
from folkmoot.errors import Refused
from folkmoot.views.schemas import Accepted, OperationAnswer
from folkmoot.views.schemas.joining import ReturnAsked
from folkmoot_protocol.council.operations.kinds import Return
from folkmoot_protocol.ids import parse_operation_id
from folkmoot_protocol.log.operation import Draft


@click.command("absent", short_help="Tell your council that you are away, or that you are back.")
@click.option("--back", is_flag=True, help="Say that you are back.")
@click.option("--until", metavar="DAY", help='End your absence automatically on DAY, such as "10 January".')
@council_option
@wait_options("the change has taken effect")
@signing_options
@json_option
@pass_command_context
def command(caller: CommandContext, back: bool, until: str | None, wait: bool, seconds: float | None) -> None:
    """Tell your council that you are away, or that you are back.

    While you are away, fewer members are needed for a decision, so the council does not have to wait for you. You
    can still vote and agree if you want to.

    After your return, type `moot absent --back`. If you know the day of your return in advance, you can announce your
    absence with `moot absent --until DAY`. Your absence then ends automatically on that day.

    This command does not free you from tasks in the rota. For that, use `moot rota away`.

    If you use two devices while one is offline, an older absence or return may be the one that counts. The same applies
    to everyday answers, such as for meetings, orders and the rota. You are not asked again, but their pages show which
    answer counts. To see whether you are listed as away, type `moot council roll`.

    JSON:
        operation: The id under which this action was recorded.
        effective: True if you used --wait, and the change has taken effect.
    """
    if back and until is not None:
        raise click.UsageError("Leave out --until: it cannot be used with --back.")
    day = None if until is None else parse_typed_time(None, until, now_ms(), hour=(0, 0))
    if day is not None and day <= now_ms():
        raise Refused("absent-until", "That day has passed. Enter the day when you will be back.")
    signer = unlock_signer(caller, members_only=True)
    is_away = signer.me.membership in get_upcoming_state(signer).away
    if back and not is_away:
        raise Refused(
            "not-absent", f"{clean_text(signer.council.name)} does not list you as away, so there is nothing to change."
        )
    if not back and is_away:
        raise Refused(
            "absent",
            f"{clean_text(signer.council.name)} already lists you as away. When you are back: moot absent --back",
        )
    if wait and signer.council.forming:
        raise Refused(
            "forming",
            f"{clean_text(signer.council.name)} has too few members to decide yet, and cannot record your absence before that. Leave out --wait.",
        )
    if not back:
        confirm_consequences(signer, "away", signer.me.membership, "Do you still want to be listed as away?")
    id_text = signer.sign("member.return" if back else "member.absent")
    if day is not None:
        _schedule_return(signer, id_text, day)
    if wait:
        wait_for_effect(signer.client, signer.path, id_text, seconds)
    if caller.as_json:
        print_json({"operation": id_text, "effective": wait})
    else:
        state = "back in" if back else "away from"
        condition = (
            "it has enough members to decide" if signer.council.forming else "the counting computer has recorded it"
        )
        when = "now" if wait else f"as soon as {condition}"
        print_lines(f"You are {state} {clean_text(signer.council.name)} {when}.")
        if day is not None:
            print_lines(
                f"You will be back on {format_deadline(day)}. This computer tells the council then, or as soon as it runs again."
            )


def _schedule_return(signer: Signer, absence: str, day: int) -> None:
    """Sign the end of the signer's absence in advance, and give it to the node, which submits it on `day`.

    absence: the id of the operation that began the absence.
    day: the time of the return, in ms since 1970.
    """
    end_dry_run(f"sign your return in advance, for {format_deadline(day)}")
    absence_operation = signer.client.get(f"{signer.path}/operations/{absence}", OperationAnswer)
    key = signer.device_key
    # Refer only to the absence, since no one knows yet which operations come before that day.
    draft = Draft(
        council=signer.council_id,
        author=key.public,
        depth=absence_operation.depth + 1,
        deps=(parse_operation_id(absence),),
        time=day,
        kind="member.return",
        body=Return().data(),
    )
    signer.client.post("/v1/returning", ReturnAsked(at=day, envelope=sign_draft(draft, key).encode()), Accepted)
