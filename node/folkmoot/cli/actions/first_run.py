"""Create a key and start a node when a user runs their first command, and report both steps."""

import sys
from collections.abc import Sequence
from dataclasses import replace
from typing import Any

import click

from folkmoot.cli.actions.node_start import start_node, wait_for_start
from folkmoot.cli.actions.signing import create_key, unlock_keys
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.dry_run import end_dry_run, is_dry_run
from folkmoot.cli.terminal.formatting import print_notes
from folkmoot.cli.terminal.key_passphrase import find_passphrase_file
from folkmoot.cli.terminal.passphrase import read_passphrases
from folkmoot.cli.terminal.prompts import ask
from folkmoot.client import Client
from folkmoot.engine.home.config import Config
from folkmoot.errors import Refused
from folkmoot.support.system import has_terminal


def prepare_first_run(caller: CommandContext, *, sure: bool = False, passphrase: bytes | None = None) -> CommandContext:
    """Unlock the user's key, creating it first if they have none, and return a context that names this user.

    A mistyped name must not create a key. So if other people already have keys here, a new name is accepted only at a
    terminal, or with `sure`.

    sure: whether the name is known to be intended.
    passphrase: the user's passphrase, if it was already read.
    """
    keystore = caller.keystore()
    names = keystore.names()
    name = caller.name
    if name is None and not names:
        name = _ask_name(caller)
    is_new = name is not None and name.casefold() not in {name.casefold() for name in names}
    if is_new and names and not sure and not _is_passphrase_asked(caller):
        keystore.pick_name(name)  # raises an error that lists the existing keys
    if is_new:
        assert name is not None
        create_key(caller, name, passphrase)
        if is_dry_run():
            return replace(caller, name=name)
        message = f"This computer can now sign for {name}. Write down your 24 recovery words, in case you lose this computer: moot key export {name}"
        print_notes([message])
    context = replace(caller, name=keystore.pick_name(name))
    unlock_keys(context, passphrase)
    return context


def prepare_founders(caller: CommandContext, people: Sequence[str]) -> list[CommandContext]:
    """Create or unlock the key of each person who founds a council at this computer. Return their contexts.

    The founder comes first: the person whom `--as` names, or otherwise the first of `people`.
    """
    keystore = caller.keystore()
    names = list(people)
    if caller.name is not None:
        names = [caller.name, *(name for name in people if name.casefold() != caller.name.casefold())]
    if len({name.casefold() for name in names}) != len(names):
        raise Refused("founding-group", "You named someone twice. Name each person once.")
    existing = {name.casefold() for name in keystore.names()}
    for name in names:
        if name.casefold() not in existing:
            keystore.check_new(name)  # check all names before asking for passphrases
    if caller.passphrase_fd is None or is_dry_run():
        return [prepare_first_run(replace(caller, name=name), sure=True) for name in names]
    passphrases = read_passphrases(caller.passphrase_fd, names)
    return [
        prepare_first_run(replace(caller, name=name), sure=True, passphrase=passphrase)
        for name, passphrase in zip(names, passphrases, strict=True)
    ]


def connect_or_start_node(config: Config) -> Client:
    """Return a client of the node on this computer, and start the node if it is not running."""
    from folkmoot.cli.actions.dry_run_signing import DryRunClient

    wait_for_start(config)
    try:
        client = DryRunClient(config) if is_dry_run() else Client(config)
        client.get("/v1/node", dict[str, Any])  # fails if the node was killed and left its connection file behind
        return client
    except Refused as refused:
        if refused.rule != "no-node":
            raise
    end_dry_run("start the node. To see what it would then sign, first type: moot node start")
    start_node(config)
    message = "Folkmoot is now running on this computer, and stays in sync with other members' computers. To stop it: moot node stop"
    print_notes([message])
    return Client(config)


def _is_passphrase_asked(caller: CommandContext) -> bool:
    return caller.passphrase_fd is None and find_passphrase_file(None) is None and has_terminal()


def _ask_name(caller: CommandContext) -> str:
    """Prompt a new user for the name under which to create their key. Raise `Refused` if stdin is not a terminal."""
    if not sys.stdin.isatty():
        raise Refused("key-none", "There is no key here yet. To create one, add --as NAME.")

    def parse(text: str) -> str:
        try:
            return caller.keystore().check_new(text.strip())
        except Refused as refused:
            raise click.UsageError(refused.message) from refused  # click then asks again.

    name: str = ask("Your name, in one word", value_proc=parse)
    return name
