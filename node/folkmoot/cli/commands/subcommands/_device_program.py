"""`moot device program`: create a key with which a program, such as a bot, can do chosen things in a member's name."""

import json
import secrets
from pathlib import Path
from typing import Any, Final

import click

from folkmoot import kind_hooks
from folkmoot.cli.actions.members.agent_keys import list_agent_devices
from folkmoot.cli.actions.signing import Signer, unlock_signer
from folkmoot.cli.actions.wait_for_effect import wait_for_effect
from folkmoot.cli.terminal.confirmation import confirm
from folkmoot.cli.terminal.consent import is_in_script
from folkmoot.cli.terminal.context import CommandContext, json_option, pass_command_context, signing_options
from folkmoot.cli.terminal.dry_run import end_dry_run, skip_in_dry_run
from folkmoot.cli.terminal.formatting import one_line, print_notes
from folkmoot.cli.terminal.selection import council_option, wait_options
from folkmoot.errors import Refused
from folkmoot.support import private_files
from folkmoot.views.schemas import CharterAnswer
from folkmoot.views.schemas.mandates import VoiceAnswer
from folkmoot.views.schemas.nodes import ProgramAnswer, ProgramAsked
from folkmoot_protocol.council.operations.kinds import OPERATION_KINDS, enrolment_message
from folkmoot_protocol.council.operations.members import are_program_kinds, program_message
from folkmoot_protocol.council.rules import get_rules
from folkmoot_protocol.ids import format_did_key
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, derive_public_key, sign

WORK: Final = {
    "comment": ("comment.write",),
    "propose": ("proposal.amend", "proposal.open"),
    **{word: kinds for rules in kind_hooks.kind_rules.values for word, kinds in rules.program_work.items()},
}
"""The words for what a program may do -> the kinds of operations."""
EVERYTHING: Final = "everything"
_READING_HINT: Final = "A program that only reads needs no key: it can use the library's Reader."


@click.command("program", short_help="Let a program, such as a bot, do certain things in your name.")
@click.argument("name")
@click.option(
    "--may",
    "work",
    multiple=True,
    required=True,
    metavar="ACTION",
    help="What the program may do: 'comment', 'propose', 'minutes' (write notes and agenda items for meetings), 'ask' (start informal polls) or 'everything'. With 'everything', the program can also vote and decide for you. Programmers can also enter any action type that docs/spec/operations.md or docs/spec/everyday-kinds.md lists, such as 'app.say', or one of a plug-in, such as 'org.example.seeds.offer'. You can use this option more than once.",
)
@click.option(
    "--key", "path", type=click.Path(path_type=Path), help="The file in which to save the key.  [default: NAME.key]"
)
@council_option
@wait_options("the program can use its key")
@signing_options
@json_option
@pass_command_context
def program(
    caller: CommandContext, name: str, work: tuple[str, ...], path: Path | None, wait: bool, seconds: float | None
) -> None:
    """Let a program, such as a bot, do certain things in your name.

    The command creates a key for the program, and saves the key in a file. Everything that the program writes counts as
    written by you. Keep the file private, because anyone who has it can do what the program can do.

    To withdraw the program's permission, type `moot device revoke FILE`. Instead of the file, you can enter the first
    characters of the program's public key.

    In a federation where you are a delegate, only `--may everything` is possible. The file then contains your own
    key as a delegate. You cannot revoke that key: your council has to end your mandate. At a terminal, the command
    asks before it saves that key. A program that only reads needs no key.

    Arguments:
        NAME: A name for the program, such as "Reminder bot".

    JSON:
        device: The program's public key.
        file: The path of the key file.
        kinds: The action types that the program may sign, or null if it may do everything.
        operation: The id under which this action was recorded, or null for a delegate's key.
    """

    kinds = None if EVERYTHING in work else sorted({kind for action in work for kind in _list_kinds(action)})
    file = path or Path(f"{name.replace('/', '-')}.key")
    signer = unlock_signer(caller)
    if signer.seat is not None:
        return _export_delegate_key(signer, signer.seat, name, file, kinds)
    seed = secrets.token_bytes(32)
    key = derive_public_key(seed)
    if skip_in_dry_run(f"save the program's key in {file}"):
        _enrol_program(signer, seed, key, kinds)
        end_dry_run()
    # The file comes first: a key that the council lists, but whose file could not be written, would be of no use.
    _save_key(file, name, signer.council.council, seed, kinds)
    try:
        operation, is_enforced = _enrol_program(signer, seed, key, kinds)
    except BaseException:  # also after Ctrl+C, so that the same command can be repeated
        file.unlink(missing_ok=True)
        raise
    if wait:
        wait_for_effect(signer.client, signer.path, operation, seconds)
    lines = [
        f"The key of {name} is in {file}. It can be used {'now' if wait else 'once the counting computer has recorded it'}."
    ]
    if kinds is None:
        lines.append("It can do everything that you can do in this council, including voting and handling money.")
    elif not is_enforced:
        lines.append(
            "This council's rules have no limited keys yet. Only this computer limits what the program can do, so never copy the key to another one."
        )
    lines.append(f"To stop it: moot device revoke {format_did_key(key)}")
    answer = {"device": format_did_key(key), "file": str(file), "kinds": kinds, "operation": operation}
    return caller.print_answer(answer, lines)


def _export_delegate_key(signer: Signer, seat: VoiceAnswer, name: str, file: Path, kinds: list[str] | None) -> None:
    """Save the delegate's own key for a program. A mandate names one key, so no other can be added."""
    own = one_line(seat.council_name)
    parent = one_line(signer.council.name)
    if kinds is not None:
        raise Refused(
            "program-kinds",
            f"As the delegate of {own}, you have only one key in {parent}, and it cannot be limited. To give it to the program, use '--may {EVERYTHING}'. {_READING_HINT}",
        )
    if seat.device in list_agent_devices(signer.caller, signer.name):
        raise Refused(
            "delegate-device",
            f"Your key as the delegate of {own} is in ssh-agent, so it cannot be saved in a file. A Python program can use it there, with folkmoot.Person.",
        )
    end_dry_run(f"save your key as the delegate of {own} in {file}")
    warnings = [
        f"This is your own key as a delegate. Anyone who has the file can vote and decide for {own} in {parent}.",
        f"You cannot revoke it, and a renewed mandate keeps the same key. To stop it, {own} has to end your mandate: moot mandate recall NAME",
    ]
    if asks := signer.asks and not is_in_script():
        confirm([*warnings, _READING_HINT], f"Save your key in {file}?", refusal="No key was saved.")
    _save_key(file, name, signer.council.council, signer.secrets.device_seed, None)
    if not asks:
        print_notes(warnings)
    answer = {"device": seat.device, "file": str(file), "kinds": None, "operation": None}
    signer.caller.print_answer(answer, f"The key of {name} is in {file}. It can be used now.")


def _save_key(file: Path, name: str, council: str, seed: bytes, kinds: list[str] | None) -> None:
    contents = {
        "format": "folkmoot program key",
        "version": 1,
        "name": name,
        "council": council,
        "seed": seed.hex(),
        "kinds": kinds,
    }
    try:
        private_files.create(file, json.dumps(contents, indent=2).encode() + b"\n")
    except FileExistsError as fault:
        raise Refused("key-file", f"{file} exists already. Choose another file with --key, or another name.") from fault


def _list_kinds(work: str) -> tuple[str, ...]:
    """Return the kinds of operation that a value of `--may` allows. Raise `Refused` if the value is not allowed.

    work: that value, such as `comment`, which allows `comment.write`.
    """
    from folkmoot.plugins.own_kinds import OWN_KIND_HINT, is_own_kind

    if work in WORK:
        return WORK[work]
    if (work in OPERATION_KINDS or is_own_kind(work)) and are_program_kinds([work]):
        return (work,)
    choices = ", ".join([*WORK, EVERYTHING])
    hint = f" {OWN_KIND_HINT}" if "." in work else ""
    if work in OPERATION_KINDS:
        raise Refused("program-kinds", f"A limited key cannot do this: {work}. Only one with '--may {EVERYTHING}' can.")
    raise Refused("program-kinds", f"{work!r} is not a valid value for --may. Choose from: {choices}.{hint}")


def _enrol_program(signer: Signer, seed: bytes, key: bytes, kinds: list[str] | None) -> tuple[str, bool]:
    """Add a program's key to the signer's membership.

    Return the id of the operation, and whether every node of the council enforces the limit in `kinds`. Under older
    rules, only this node does.

    seed, key: the program's secret key and public key.
    kinds: the kinds of operation that the program may sign, or None for all.
    """
    person = signer.secrets.person
    membership = signer.membership
    charter = signer.client.get(f"{signer.path}/charter", CharterAnswer)
    limited = kinds is not None and get_rules(charter.charter["rules"]).program_keys
    message = (
        program_message(membership, person, key, kinds)
        if limited and kinds
        else enrolment_message(membership, person, key)
    )
    proofs: dict[str, Any] = {
        "membership": membership,
        "device": key,
        "grant": sign(signer.secrets.person_seed, ENROLMENT_DOMAIN, message),
        "possession": sign(seed, POSSESSION_DOMAIN, message),
    }
    if limited:
        return signer.sign("program.enrol", kinds=kinds, **proofs), True
    if kinds is not None and not skip_in_dry_run(f"limit the key on this computer to {', '.join(kinds)}"):
        signer.client.put(f"/v1/programs/{format_did_key(key)}", ProgramAsked(kinds), ProgramAnswer)
    return signer.sign("device.enrol", **proofs), kinds is None
