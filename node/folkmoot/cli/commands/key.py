"""`moot key`: create, list, unlock, back up and restore the secret keys with which people on this computer sign."""

from collections.abc import Callable
from dataclasses import asdict
from typing import Any

import click

from folkmoot.cli.terminal import passphrase
from folkmoot.cli.terminal.context import (
    CommandContext,
    json_option,
    pass_command_context,
    passphrase_option,
    print_json,
)
from folkmoot.cli.terminal.formatting import print_columns, print_lines, print_notes
from folkmoot.cli.terminal.key_passphrase import ask_key_passphrase, choose_key_passphrase
from folkmoot.cli.terminal.recovery_input import read_person_seed, words_language_option, words_option
from folkmoot.engine.home.keystore import FIRST_KEY_ADVICE, Person
from folkmoot.errors import Refused
from folkmoot.support.system import refuse_on_windows
from folkmoot.support.text_width import measure_width, pad_text, terminal_width
from folkmoot_protocol.time_units import DAY_SECONDS

_Decorator = Callable[[Callable[..., Any]], Callable[..., Any]]


def _name_argument() -> _Decorator:
    return click.argument("name", required=False)


@click.group("key", short_help="Create and manage the secret key that proves who you are.")
def command() -> None:
    """Create and manage the secret key that proves who you are.

    Everyone who uses `moot` has a secret key, which is protected by a passphrase. When you write something or vote,
    `moot` signs it with your key. The signature proves to the other members that you are the author.

    Several people can keep their keys on one computer, each under their own name.
    """


@command.command("new")
@click.argument("name")
@passphrase_option
@json_option
@pass_command_context
def new(caller: CommandContext, name: str) -> None:
    """Create a secret key, protected by a passphrase.

    Arguments:
        NAME: The name that the key gets on this computer, such as ana.

    JSON:
        name: The name of the key.
        person: The person's public key. It begins with "did:key:".
        device: The public key that this computer uses when it acts for that person.
    """
    keystore = caller.keystore()
    keystore.check_new(name)
    keystore.create(name, choose_key_passphrase(f"Choose a passphrase for {name}: ", caller.passphrase_fd))
    _print_person(keystore.person(name), caller.as_json)
    if not caller.as_json:
        print_lines(
            f"Now write down your 24 recovery words. They restore your key if you lose this computer: moot key export {name}"
        )


@command.command("list")
@json_option
@pass_command_context
def list_(caller: CommandContext) -> None:
    """List the people who have a key on this computer.

    JSON:
        people: One object for each person. Its fields are `name`, `person` (the person's public key) and `device` (the
            public key that this computer uses for that person).
    """
    keystore = caller.keystore()
    people = keystore.people()
    for problem in keystore.list_problems():
        print_notes(f"moot: {problem}")
    if caller.as_json:
        print_json({"people": [asdict(person) for person in people]})
    elif not keystore.names():
        print_lines(f"No one has a key here yet. {FIRST_KEY_ADVICE}")
    else:
        print_columns([[person.name, person.person] for person in people])


@command.command("show")
@_name_argument()
@json_option
@pass_command_context
def show(caller: CommandContext, name: str | None) -> None:
    """Show the public part of a key.

    The public part identifies you to other members, and is safe to share.

    Arguments:
        NAME: The name of the key. You can leave out NAME if this computer has only one key, or if you add `--as NAME`.

    JSON:
        name: The name of the key.
        person: The person's public key. It begins with "did:key:".
        device: The public key that this computer uses when it acts for that person.
    """
    keystore = caller.keystore()
    _print_person(keystore.person(keystore.pick_name(name or caller.name)), caller.as_json)


@command.command("passphrase")
@_name_argument()
@passphrase_option
@click.option(
    "--new-passphrase-fd",
    type=click.IntRange(min=0),
    metavar="N",
    help="For scripts: read the new passphrase as one line from file descriptor N. You can use the same descriptor for --passphrase-fd.",
)
@pass_command_context
def change(caller: CommandContext, name: str | None, new_passphrase_fd: int | None) -> None:
    """Change the passphrase of a key.

    Arguments:
        NAME: The name of the key. You can leave out NAME if this computer has only one key, or if you add `--as NAME`.
    """
    keystore = caller.keystore()
    name = keystore.pick_name(name or caller.name)
    old = passphrase.ask_passphrase(f"{name}'s passphrase: ", caller.passphrase_fd)
    keystore.unlock(name, old)
    advice = passphrase.advise_descriptor("--new-passphrase-fd", 4, "new-passphrase.txt")
    chosen = passphrase.choose_passphrase(f"Choose a new passphrase for {name}: ", new_passphrase_fd, advice=advice)
    keystore.change_passphrase(name, old, chosen)
    print_lines(f"{name}'s passphrase has been changed.")


@command.command("unlock")
@_name_argument()
@click.option(
    "--for",
    "span",
    default="15m",
    show_default=True,
    metavar="SPAN",
    help="How long the key stays unlocked, such as 2h. The limit is one day.",
)
@passphrase_option
@pass_command_context
def unlock(caller: CommandContext, name: str | None, span: str) -> None:
    """Unlock a key for a while, so that you need not type the passphrase.

    The system keeps your key in memory until the time is up, or until you type `moot key lock`. While the key is
    unlocked, any program that you start on this computer could sign as you.

    Arguments:
        NAME: The name of the key. You can leave out NAME if this computer has only one key, or if you add `--as NAME`.
    """
    from folkmoot.formats.parsing.durations import format_duration, parse_duration

    refuse_on_windows("keep a key unlocked", "type your passphrase each time")
    seconds = parse_duration(span)
    if not 0 < seconds <= DAY_SECONDS:
        raise Refused("unlock-span", "A key can stay unlocked for at most one day. Choose a time such as --for 2h.")
    keystore = caller.keystore()
    name = keystore.pick_name(name or caller.name)
    if not keystore.keep_unlocked(name, ask_key_passphrase(f"{name}'s passphrase: ", caller.passphrase_fd), seconds):
        raise Refused(
            "no-keyring",
            "This system has no keyring that can lock your key again after a while, so you have to keep typing your passphrase.",
        )
    print_lines(
        f"{name} can sign without a passphrase for {format_duration(seconds)}. To stop this earlier: moot key lock"
    )


@command.command("lock", short_help="Lock a key that you have unlocked.")
@_name_argument()
@pass_command_context
def lock(caller: CommandContext, name: str | None) -> None:
    """Lock a key that you have unlocked.

    After `moot key unlock`, you do not have to type your passphrase for a while. To end that period early, use `moot
    key lock`.

    Arguments:
        NAME: The name of the key. Without NAME, the command locks all keys on this computer.
    """
    keystore = caller.keystore()
    requested = name or caller.name
    for person in keystore.names() if requested is None else [keystore.pick_name(requested)]:
        keystore.lock(person)
    print_lines("Locked. From now on, you have to type a passphrase again to sign.")


@command.command("export")
@_name_argument()
@passphrase_option
@click.option("--language", default="english", show_default=True, help="The language in which to show the words.")
@click.option(
    "--numbers",
    is_flag=True,
    help="Show each word as a number from 1 to 2048. The numbers are the same in every language.",
)
@json_option
@pass_command_context
def export(caller: CommandContext, name: str | None, language: str, numbers: bool) -> None:
    """Show the 24 recovery words with which you can restore your key.

    You need these words if you lose this computer. Write them on paper, and keep the paper with your important
    documents. Anyone who has the words could pretend to be you.

    Arguments:
        NAME: The name of the key. You can leave out NAME if this computer has only one key, or if you add `--as NAME`.

    JSON:
        name: The name of the key.
        person: The person's public key. It begins with "did:key:".
        words: The recovery words.
    """
    from folkmoot.engine.home import recovery_words

    keystore = caller.keystore()
    name = keystore.pick_name(name or caller.name)
    keys = keystore.unlock(name, passphrase.ask_passphrase(f"{name}'s passphrase: ", caller.passphrase_fd))
    text = recovery_words.seed_to_words(keys.person_seed, language)
    if numbers:
        text = " ".join(map(str, recovery_words.seed_to_numbers(keys.person_seed)))
    if caller.as_json:
        print_json({"name": name, "person": keystore.person(name).person, "words": text})
        return
    words = text.split()
    width = max(10, *map(measure_width, words))
    # Rows of equal length can be pasted back.
    per_row = next((count for count in (6, 4, 3, 2) if count * (width + 5) - 2 <= terminal_width()), 1)
    for first in range(0, len(words), per_row):
        print_lines(
            "  ".join(
                f"{index + 1:2} {pad_text(words[index], width)}" for index in range(first, first + per_row)
            ).rstrip()
        )


@command.command("import", short_help="Restore a key from its 24 recovery words.")
@click.argument("name")
@words_option
@words_language_option
@passphrase_option
@json_option
@pass_command_context
def import_(caller: CommandContext, name: str, words_fd: int | None, language: str | None) -> None:
    """Restore a key from its 24 recovery words.

    The command asks you for the words, and for a new passphrase.

    Your councils then recognise you as the same person, but you still have to add this computer to each council. `moot
    device --help` lists the steps.

    Arguments:
        NAME: The name that the key gets on this computer, such as ana.

    JSON:
        name: The name of the key.
        person: The person's public key. It begins with "did:key:".
        device: The public key that this computer uses when it acts for that person.
    """
    keystore = caller.keystore()
    keystore.check_new(name)
    seed = read_person_seed(words_fd, caller.passphrase_fd, language)
    keystore.create(name, choose_key_passphrase(f"Choose a passphrase for {name}: ", caller.passphrase_fd), seed)
    _print_person(keystore.person(name), caller.as_json)


def _print_person(person: Person, as_json: bool) -> None:
    if as_json:
        print_json(asdict(person))
    else:
        print_lines(f"{person.name}: {person.person}")
