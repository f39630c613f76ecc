"""`moot device add`: let a phone sign for a member, by typing a code from its screen instead of the recovery words."""

import click
import msgspec

from folkmoot.cli.actions.members.browser_devices import enrol_browser
from folkmoot.cli.actions.signing import connect_to_node, unlock_keys
from folkmoot.cli.terminal.context import CommandContext, json_option, pass_command_context, passphrase_option
from folkmoot.cli.terminal.dry_run import dry_run_option, end_dry_run
from folkmoot.cli.terminal.formatting import clean_text, print_json, print_lines, print_notes
from folkmoot.errors import Refused
from folkmoot.support.hall_requests import parse_hall_origin
from folkmoot.views.schemas.hall import ClaimAnswer, ClaimAsked, KnockAnswer
from folkmoot_protocol.ids import format_did_key, parse_did_key


@click.command("add", short_help="Let a phone act in your name.")
@click.argument("address")
@click.argument("digits", nargs=-1, required=True)
@passphrase_option
@dry_run_option
@json_option
@pass_command_context
def add(caller: CommandContext, address: str, digits: tuple[str, ...]) -> None:
    """Let a phone act in your name. You do not need your 24 recovery words for this.

    \b
    1. On the phone, open the council's web pages.
    2. Press "Set up this phone", then "My key is on a computer",
       then "Show what to type".
    3. On this computer, type the command that the phone shows.

    If you lose the phone later, use `moot device revoke`.

    Arguments:
        ADDRESS: The web address that the phone shows.
        DIGITS: The digits that the phone shows.

    JSON:
        device: The phone's public key.
        councils: The names of the councils to which the phone was added.
    """

    from folkmoot.cli.actions.members.joining_by_address import ask_hall, sign_challenge
    from folkmoot.engine.serialization.phone_code import format_phone_code

    origin = parse_hall_origin(address)
    typed = "".join(digits).replace("-", "").replace(" ", "")
    client = connect_to_node(caller)
    _, secrets = unlock_keys(caller)
    person = format_did_key(secrets.person)
    end_dry_run(f"let the phone that shows {typed} at {origin} sign for you, in each of your councils there")

    def claim() -> ClaimAnswer:
        proof = sign_challenge(origin, secrets.person_seed)
        request = ClaimAsked(person=person, digits=typed, challenge=proof["challenge"], signature=proof["signature"])
        try:
            phone = ask_hall(origin, "/waiting/claim", msgspec.to_builtins(request), ClaimAnswer)
        except Refused as refusal:
            if refusal.rule != "stranger":
                raise
            message = f"No phone with these digits is waiting at {origin}. Press the button on the phone again, and type the new digits."
            raise Refused("phone-digits", message) from refusal
        if format_phone_code(parse_did_key(phone.device)) != typed:
            raise Refused(
                "phone-digits",
                "The hall answered for a different phone than the one with these digits. Do not continue, and tell the administrator.",
            )
        return phone

    phone = claim()
    print_notes("Phone found. Now confirm on the phone that it is you.")
    while not phone.proofs:
        phone = claim()
    councils = enrol_browser(caller, client, KnockAnswer(device=phone.device, proofs=phone.proofs))
    if caller.as_json:
        return print_json({"device": phone.device, "councils": councils})
    council_names = ", ".join(map(clean_text, councils)) or "every council on this computer, as before"
    print_lines(f"The phone can now sign for you in {council_names}.")
    return None
