"""`moot mandate fetch`: let this computer read the councils in which you are a delegate."""

from functools import partial

import click

from folkmoot.cli.actions.federation.reading_passes import FETCH_SECONDS, find_seat_key
from folkmoot.cli.actions.signing import check_can_sign, connect_to_node, unlock_keys
from folkmoot.cli.terminal.confirmation import confirm, yes_option
from folkmoot.cli.terminal.context import CommandContext, json_option, pass_command_context, passphrase_option
from folkmoot.cli.terminal.dry_run import dry_run_option, end_dry_run
from folkmoot.cli.terminal.formatting import clean_text
from folkmoot.client.own_computer import is_own_computer
from folkmoot.client.reading_passes import ensure_reading, list_readings, sign_pass
from folkmoot.views.schemas.terminal import ReadingsAnswer


@click.command("fetch", short_help="Fetch the councils in which you are a delegate.")
@click.option("--stop", is_flag=True, help="Withdraw your permission. What this computer already has stays on it.")
@yes_option("Do not ask, even if other people use this computer.")
@passphrase_option
@dry_run_option
@json_option
@pass_command_context
def fetch(caller: CommandContext, stop: bool, yes: bool) -> None:
    """Fetch the councils in which you are a delegate, and keep them up to date until your term ends.

    If you represent one federation in a larger one, your computer needs your signed permission to read the larger
    council. Your own computer gets it whenever you sign something. On a shared computer, use this command.

    The command waits up to 20 seconds. After that, the node goes on trying.

    JSON: the ReadingsAnswer.
    """
    client = connect_to_node(caller)
    keystore = caller.keystore()
    check_can_sign(caller)
    person = keystore.person(caller.person()).person
    rows = list_readings(client, person)
    is_own = is_own_computer(client, keystore, person)
    if not rows:
        return caller.print_answer(
            ReadingsAnswer(readings=rows), "This computer knows no mandate of yours that needs this."
        )
    find_key = partial(find_seat_key, caller, lambda: unlock_keys(caller)[1])
    names = clean_text(", ".join(row.name for row in rows))
    end_dry_run(f"{'withdraw' if stop else 'sign'} your permission for this computer to read {names}")
    if stop:
        # A pass can only be withdrawn while the tier below is still read.
        for row in reversed([row for row in rows if row.state != "needed"]):
            sign_pass(client, row, find_key(row), withdraw=True)
        until = " Since it is your own, it starts again when you next sign something." if is_own else ""
        lines = [f"This computer stops fetching {names}.{until}"]
    else:
        if not is_own and not yes and any(row.state in ("needed", "refused") for row in rows):
            warning = f"Other people seem to use this computer. Anyone who can type commands on it could then read {names}, and any council above where you are a delegate."
            confirm([warning], "Fetch anyway?", unless="--yes")
        ensure_reading(client, person, find_key, FETCH_SECONDS)
        lines = [clean_text(row.message) for row in list_readings(client, person)]
    return caller.print_answer(ReadingsAnswer(readings=list_readings(client, person)), lines)
