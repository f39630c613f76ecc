"""The subcommands of `moot gate` for councils that run on the gate itself."""

import shlex
from datetime import UTC, datetime
from pathlib import Path
from urllib.parse import urlencode

import click

from folkmoot.cli.actions.signing import connect_to_node
from folkmoot.cli.terminal.confirmation import confirm
from folkmoot.cli.terminal.context import CommandContext, json_option, pass_command_context
from folkmoot.cli.terminal.formatting import clean_text, format_time, now_ms, pluralize, print_lines, print_notes
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.views.schemas import Accepted
from folkmoot.views.schemas.gate import GateAnswer
from folkmoot.views.schemas.hosting import (
    ConfirmedTime,
    HostAnswer,
    HostedCouncil,
    HostedCouncilName,
    MoveRequest,
    ShutRequest,
    StartLinkAnswer,
)


def print_host(host: HostAnswer) -> None:
    """Print the part of `moot gate list` that is about hosted councils."""
    for problem in host.problems:
        print_lines(problem)
    print_lines(f"Link for starting a council: {host.link}")
    blocked = sum(council.state == "blocked" for council in host.councils)
    besides = f" Not counted: {blocked} blocked." if blocked else ""
    print_lines(f"Councils: {len(host.councils) - blocked} of at most {host.most}.{besides}")
    for council in host.councils:
        if council.awake:
            used = "in use"
        elif council.people:
            used = f"last used {_format_day(council.used)}"
        else:
            used = "empty"
        reason = f": {clean_text(council.reason)}" if council.reason else ""
        state = "" if council.state == "open" else f"  {council.state}{reason}"
        print_lines(f"{council.address}  since {_format_day(council.since)}, {used}{state}")


@click.command("link", short_help="Show the link that people use to start a council on this server.")
@click.option("--new", is_flag=True, help="Create a new link. The old link then stops working.")
@json_option
@pass_command_context
def link(caller: CommandContext, new: bool) -> None:
    """Show the link that people use to start a council on this server.

    If strangers have got hold of the link, use --new to replace it. Existing councils are not affected.

    JSON:
        link: The link.
    """
    client = _connect("link", *(["--new"] if new else []), caller=caller)
    if new:
        answer = client.post("/v1/host/link", None, StartLinkAnswer)
    else:
        answer = StartLinkAnswer(link=_get_host(client).link)
    return caller.print_answer(answer, answer.link)


_reason_option = click.option("--reason", required=True, help="Why you are closing the council, in one sentence.")


@click.command("close", short_help="Close a council that this server hosts.")
@click.argument("name")
@_reason_option
@json_option
@pass_command_context
def close(caller: CommandContext, name: str, reason: str) -> None:
    """Close a council that this server hosts.

    The council's web pages close at once. Members then see only the reason that you gave, and can still download their
    data for 30 days. After 30 days, the council is deleted.

    Arguments:
        NAME: The council's web address, which `moot gate list` shows.

    JSON: the HostedCouncil.
    """
    client = _connect("close", name, "--reason", reason, caller=caller)
    answer = client.post("/v1/host/closed", ShutRequest(name=name, reason=reason), HostedCouncil)
    until = _format_day(answer.until or 0)
    return caller.print_answer(
        answer,
        f"{answer.address} is closed. Members can download everything until {until}; then it is deleted. To open it again: moot gate reopen {name}",
    )


@click.command("block", short_help="Close a hosted council, and let no one read or download its data.")
@click.argument("name")
@_reason_option
@json_option
@pass_command_context
def block(caller: CommandContext, name: str, reason: str) -> None:
    """Close a council that this server hosts, and let no one read or download its data.

    Use this command if the council has posted material that must not be distributed. The text that you give with
    --reason is hidden from the members, and appears only in `moot gate list`.

    The council's files stay on this server for six months, in case the authorities ask for them. After six months, the
    files are deleted.

    Arguments:
        NAME: The council's web address, which `moot gate list` shows.

    JSON: the HostedCouncil.
    """
    client = _connect("block", name, "--reason", reason, caller=caller)
    answer = client.post("/v1/host/blocked", ShutRequest(name=name, reason=reason), HostedCouncil)
    until = _format_day(answer.until or 0)
    return caller.print_answer(
        answer,
        f"{answer.address} is blocked. Its files are kept until {until}, and then deleted. To open it again: moot gate reopen {name}",
    )


@click.command("reopen", short_help="Reopen a hosted council that you closed or blocked.")
@click.argument("name")
@json_option
@pass_command_context
def reopen(caller: CommandContext, name: str) -> None:
    """Reopen a hosted council that you closed or blocked.

    This command undoes `moot gate close` and `moot gate block`.

    Arguments:
        NAME: The council's web address, which `moot gate list` shows.

    JSON: the HostedCouncil.
    """
    client = _connect("reopen", name, caller=caller)
    answer = client.post("/v1/host/reopened", HostedCouncilName(name=name), HostedCouncil)
    return caller.print_answer(answer, f"{answer.address} is open again.")


@click.command("move", short_help="Allow a hosted council to move to a member's computer.")
@click.argument("name")
@click.option(
    "--done",
    is_flag=True,
    help="Record that the council has already moved. You need this option if you restored the server from a backup made before the council moved.",
)
@json_option
@pass_command_context
def move(caller: CommandContext, name: str, done: bool) -> None:
    """Allow a hosted council to leave this server and run on a member's computer.

    The permission is valid for a week, and the council's members decide whether to move. After the move, the council
    keeps its web address, and this gate connects phones to the council's own computer.

    The owner of that computer could then publish anything they like at the council's address. So give the permission
    only to people whom you know.

    Arguments:
        NAME: The council's web address, which `moot gate list` shows.

    JSON: the HostedCouncil.
    """
    client = _connect("move", name, *(["--done"] if done else []), caller=caller)
    answer = client.post("/v1/host/moves", MoveRequest(name=name, done=done), HostedCouncil)
    return caller.print_answer(
        answer,
        f"{answer.address} has moved. Phones are sent to the group's own computer."
        if done
        else f"{answer.address} can now move. This permission is valid for a week. Its members open “Us”, “Server and copies”, “The counting computer”, “Move to a computer of our own”.",
    )


@click.command("restored", short_help="Start the hosted councils again after you have restored this server.")
@click.argument("name", required=False)
@click.option("--dismiss", is_flag=True, help="Let those read again whom the council's lost decisions had removed.")
@click.option("--yes", is_flag=True, help="Do not ask for confirmation.")
@json_option
@pass_command_context
def restored(caller: CommandContext, name: str | None, dismiss: bool, yes: bool) -> None:
    """Start the hosted councils again after you have restored this server from a backup.

    If this server replaces another one, switch off the old server permanently before you use this command. If both
    servers were running, each would receive only some of the votes cast, and they could announce different results.

    Each council then waits for its members' phones, which bring back what the backup lacks. It counts nothing and takes
    no new texts, until two members confirm it on its pages, or you type this command again with its address.

    Arguments:
        NAME: The web address of a council that should stop waiting.

    JSON:
    An empty object.
    """
    if name:
        return _answer_restore(caller, name, dismiss=dismiss, yes=yes)
    if dismiss:
        raise click.UsageError("--dismiss needs the address of a council.")
    client = _connect("restored", *(["--yes"] if yes else []), caller=caller)
    if not yes:
        warning = "If the old server is still running, or starts again, members get two results for one vote."
        confirm([warning], "Is it switched off for good?", unless="--yes")
    client.post("/v1/host/restored", None, Accepted)
    return caller.print_answer(
        {},
        "The councils are open. If you closed any after the backup was made, close them again. Ask their members to open the pages: a restored council takes no new texts until two of them have confirmed it.",
    )


def _answer_restore(caller: CommandContext, name: str, *, dismiss: bool, yes: bool) -> None:
    client = _connect("restored", name, *["--dismiss"] * dismiss, *["--yes"] * yes, caller=caller)
    if not yes:
        warning = "People and phones that were removed after the backup may then read what is written."
        confirm([warning], "Do the council's members want this?", unless="--yes")
    client.post(f"/v1/host/restored?{urlencode({'name': name, 'dismiss': str(dismiss).lower()})}", None, Accepted)
    outcome = "withholds no texts because of the lost decisions that it knows" if dismiss else "no longer waits"
    return caller.print_answer({}, f"{clean_text(name)} {outcome}.")


@click.command("clock", short_help="Tell Folkmoot that this server's clock is right.")
@click.option("--yes", is_flag=True, help="Do not ask for confirmation.")
@json_option
@pass_command_context
def clock(caller: CommandContext, yes: bool) -> None:
    """Tell Folkmoot that this server's clock is right.

    If someone changes the server's clock, the councils that are running stop counting votes. This command lets
    them resume counting.

    You do not need this command if the clock is set automatically. To have the clock set automatically, type
    `timedatectl set-ntp true`.

    JSON:
    An empty object.
    """
    client = _connect("clock", *(["--yes"] if yes else []), caller=caller)
    shown = now_ms()
    if not yes:
        confirm([f"This server's clock shows {format_time(shown)}."], "Is that right?", unless="--yes")
    client.post("/v1/host/clock", ConfirmedTime(shown=shown), Accepted)
    return caller.print_answer({}, "Clock confirmed. The councils use it when they count votes.")


@click.command("backup", short_help="Back up this server and the councils that it hosts.")
@click.argument("folder", type=click.Path(file_okay=False))
@click.option("--encrypt-to", metavar="KEY", help="Encrypt the backup to this public key, which `age-keygen` prints.")
@json_option
@pass_command_context
def backup(caller: CommandContext, folder: str, encrypt_to: str | None) -> None:
    """Back up this server and the councils that it hosts.

    Run the command as root. Afterwards, copy the folder to another computer. To restore the backup, type `moot restore
    FOLDER`.

    With --encrypt-to, restoring needs the secret key, which you keep somewhere else. Give the same public key each
    time. To start encrypting, or to change the key, use a new folder.

    A backup that has more than the server, or whose council was deleted, is kept for 30 days. Of a pause between two
    backups, at most a week counts. The command names these files each time.

    Arguments:
        FOLDER: The folder in which to save the backup. Use the same folder each time. The command then updates the
            backup only for councils that have been active since last time.

    JSON:
        written: How many councils were saved.
        unchanged: How many councils had not changed.
        failed: The councils that could not be backed up. The object maps each council's name to the reason.
    """

    from folkmoot.cli.commands._shared_home import choose_home
    from folkmoot.cli.terminal.advice import name_home
    from folkmoot.runtime.maintenance.age_keys import parse_public_key
    from folkmoot.runtime.maintenance.backup import describe_waiting_records
    from folkmoot.runtime.maintenance.host_backup import back_up_host
    from folkmoot.runtime.maintenance.host_backup_folder import DELETED_SUFFIX

    recipient = None if encrypt_to is None else parse_public_key(encrypt_to)
    if encrypt_to is not None and recipient is None:
        raise click.UsageError("--encrypt-to needs a public key, which begins with age1. Copy it again, in full.")
    choose_home(
        caller, "gate", "backup", folder, *(["--encrypt-to", encrypt_to] if encrypt_to else []), needs_gate=True
    )
    result = back_up_host(caller.config(), Path(folder), now_ms(), recipient)
    councils = pluralize(result.written + result.unchanged, "council")
    caller.print_answer(
        {"written": result.written, "unchanged": result.unchanged, "failed": result.failed},
        [
            f"Backed up this server and {councils} to {folder}; {result.written} had changed. Copy the folder to another computer, and keep it somewhere safe.",
            f"Data folder: {caller.config().home}",
        ],
    )
    for label in result.given_up:
        print_notes(f"{label} was not copied: its data is missing, and it is no longer open here.")
    for pattern in result.waiting:
        print_notes(describe_waiting_records(pattern))
    for file, until in result.expiring:
        is_deleted = file.suffix == DELETED_SUFFIX
        content = "a council that is no longer on this server" if is_deleted else "data that a later backup lacked"
        print_notes(
            f"{file} has {content}. It will be deleted on {_format_day(until)}, if you back up at least weekly."
        )
    if any(file.suffix != DELETED_SUFFIX for file, _ in result.expiring):
        advice = f"If you have not restored that data yet, stop the node, and type: moot restore {shlex.quote(folder)}"
        print_notes(name_home(advice))
    if result.failed:
        if result.server_flaw is not None:
            print_notes(result.server_flaw.message)
        reasons = "\n".join(f"{name}: {reason}" for name, reason in result.failed.items())
        raise Refused(
            "host-backup", f"{pluralize(len(result.failed), 'council')} could not be copied in full:\n{reasons}"
        )
    if result.server_flaw is not None:
        raise result.server_flaw


def _connect(*args: str, caller: CommandContext) -> Client:
    """Return a client of the node that hosts councils on this server.

    args: the arguments that follow `moot gate`. If the user has no access to the node, the error repeats them.
    """
    from folkmoot.cli.commands._shared_home import use_shared_home

    use_shared_home("gate", *args)
    return connect_to_node(caller)


def _format_day(milliseconds: int) -> str:
    return f"{datetime.fromtimestamp(milliseconds / 1000, UTC):%Y-%m-%d}"


def _get_host(client: Client) -> HostAnswer:
    host = client.get("/v1/gate", GateAnswer).host
    if host is None:
        raise Refused("no-host", "This computer hosts no councils.")
    return host
