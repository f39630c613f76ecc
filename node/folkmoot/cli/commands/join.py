"""`moot join`: ask to join a council with an invitation (ticket), or copy a council to another computer."""

import os
import re
from contextlib import suppress
from typing import TYPE_CHECKING, Final

import click

from folkmoot.cli.actions.bundle_files import save_offline_copy
from folkmoot.cli.actions.first_run import connect_or_start_node, prepare_first_run
from folkmoot.cli.actions.members.device_passes import redeem_device_pass
from folkmoot.cli.actions.members.joining import submit_join_request
from folkmoot.cli.actions.members.old_nodes import keep_old_nodes
from folkmoot.cli.actions.members.own_requests import describe_undelivered, pick_furthest_requests
from folkmoot.cli.actions.members.quorum_warning import warn_of_quorum_of_one
from folkmoot.cli.actions.signing import is_node_stopped, remove_old_nodes_if_enrolled
from folkmoot.cli.actions.wait_for_effect import wait_until
from folkmoot.cli.terminal.advice import is_read_at_terminal
from folkmoot.cli.terminal.context import CommandContext, json_option, pass_command_context, signing_options
from folkmoot.cli.terminal.formatting import clean_text, print_json, print_lines, print_notes
from folkmoot.cli.terminal.recovery_input import words_language_option, words_option
from folkmoot.cli.terminal.selection import wait_options
from folkmoot.cli.terminal.text_options import read_message
from folkmoot.client import Client
from folkmoot.engine.serialization.key_offers import WAY_PREFIX, DevicePass
from folkmoot.engine.serialization.key_offers import DevicePass as Pass
from folkmoot.errors import Refused
from folkmoot.support.host_names import encode_host
from folkmoot.support.travelled_text import find_codes
from folkmoot.views.schemas import CouncilLine, JoinAnswer, MemberAnswer, OperationAnswer
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_operation_id

if TYPE_CHECKING:
    from folkmoot.engine.serialization.invitation_ticket import Ticket

_TICKET_START: Final = re.compile(r"m[o0]{2}t(?:[1li]|[2-9]?(?:v[0-9]+)?pass)", re.IGNORECASE)
"""The beginning of a ticket or a pass in a pasted message, allowing for typos from copying it by hand.

A ticket is an invitation to join a council. A pass is a text with which the owner of a new device can get the council's
log.
"""
_WEB_ADDRESS: Final = re.compile(
    r"https?://\S+|(?:[\w-]{1,63}\.)+(?:[a-z]{2,24}|xn--[a-z0-9-]+)(?::\d+)?(?:/\S*)?", re.IGNORECASE
)
_KEEP_NODE_USAGE: Final = "--keep-node is only for a pass, which `moot device pass` prints."
_COPY_SECONDS: Final = 10.0
_MAX_PIECES: Final = 500  # into how many pieces a message may have broken a ticket that other words follow


@click.command("join", short_help="Ask to join a council.")
@click.argument("ticket", nargs=-1, required=True)
@click.option(
    "--as-name",
    metavar="NAME",
    help="The name under which the other members see you. The default is the name of your key.",
)
@click.option("--letter", metavar="TEXT", help="A short message to the members who will decide on your request.")
@click.option("--no-node", is_flag=True, help="Do not keep a copy of the council's data on this computer.")
@click.option(
    "--keep-node",
    is_flag=True,
    help="With a pass after new keys: keep sending the council's data to your old computers.",
)
@words_option
@words_language_option
@wait_options("your request has been answered")
@signing_options
@json_option
@pass_command_context
def command(
    caller: CommandContext,
    ticket: tuple[str, ...],
    as_name: str | None,
    letter: str | None,
    no_node: bool,
    keep_node: bool,
    words_fd: int | None,
    language: str | None,
    wait: bool,
    seconds: float | None,
) -> None:
    """Ask to join a council, using the invitation that you received.

    Your request is sent as soon as this computer can reach one of the council's computers. The members then decide.
    Once they have let you in, this computer gets a copy of the council's data.

    If this computer has no connection, add `--offline FILE`, and take the file to a member. After you have been let in,
    a member can use another file to bring you the council's data. See `moot bundle --help`.

    If you are already a member, type `moot join` with the web address of the council's pages. The command asks for your
    24 recovery words, which stay on this computer, and for a new passphrase. It waits until you have confirmed this
    computer on your phone, and copies the council's data. For a council without pages, see `moot device --help`.

    If the council has given you new keys, this computer removes your old computers' nodes once it has the data, or else
    when you next sign something. Those that have ever counted votes, or that another member lists, stay.

    Arguments:
        TICKET: The text of the invitation, or a file that contains it. If you are already a member, enter the web
            address, or the text that `moot device pass` printed.

    JSON: the JoinAnswer.
    """
    from folkmoot.engine.serialization.invitation_ticket import Ticket

    is_file = len(ticket) == 1 and _is_file_name(ticket[0])
    if len(ticket) == 1 and not is_file and _is_web_address(ticket[0]):
        if keep_node:
            raise click.UsageError(_KEEP_NODE_USAGE)
        if as_name or letter or no_node:
            raise click.UsageError("--as-name, --letter and --no-node are for an invitation, not for a web address.")
        _add_this_computer(caller, ticket[0], words_fd, language, seconds)
        return
    parsed = _parse_invitation(read_message(ticket[0]) if is_file else "".join(ticket))
    if isinstance(parsed, Ticket):
        if keep_node:
            raise click.UsageError(_KEEP_NODE_USAGE)
        if caller.name is None and len(names := caller.keystore().names()) == 1 and is_read_at_terminal():
            print_notes(f"You are asking as {names[0]}. If you are someone else, press Ctrl+C, and add: --as NAME")
        caller = prepare_first_run(caller)
    client = connect_or_start_node(caller.config())
    if isinstance(parsed, Ticket):
        answer = submit_join_request(client, caller, parsed, as_name, letter, no_node)
    else:
        if keep_node:
            keep_old_nodes(caller, format_operation_id(parsed.council), parsed.device)
        answer = redeem_device_pass(client, caller, parsed)
    save_offline_copy(client, answer.council, answer.request, "a member's computer")
    if wait and answer.state != "admitted":
        answer = _wait(client, answer, seconds)
    if isinstance(parsed, DevicePass):
        answer = _finish_pass(caller, client, answer, parsed)
    if caller.as_json:
        print_json(answer)
    elif answer.state == "admitted":
        print_lines(f"You are now a member of {clean_text(parsed.name)}. To see it: moot council show")
    else:
        if isinstance(parsed, Ticket):
            print_lines(f"You have asked to join {clean_text(parsed.name)}. Its members will decide.")
        else:
            print_lines(
                f"{clean_text(parsed.name)} will be copied to this computer as soon as one of its other computers can be reached."
            )
        if answer.message:
            print_lines(clean_text(answer.message))
        print_lines("Leave this computer on. To check later: moot council list")
    # An invitation has no rules. If they arrive later, `moot council show` warns.
    if not caller.as_json and any(
        one.council == answer.council for one in client.get("/v1/councils", list[CouncilLine])
    ):
        warn_of_quorum_of_one(caller, client, answer.council)


def _finish_pass(caller: CommandContext, client: Client, answer: JoinAnswer, device_pass: DevicePass) -> JoinAnswer:
    """Wait a moment for the log, which names the old nodes, and remove those. Return the request's latest state."""

    def poll() -> JoinAnswer | None:
        requests = client.get("/v1/joining", list[JoinAnswer])
        return next((one for one in requests if one.request == answer.request and one.state == "admitted"), None)

    if answer.state != "admitted" and not is_node_stopped():
        with suppress(TimeoutError):  # The next command that signs removes them.
            answer = client.wait(None, poll, _COPY_SECONDS)
    if answer.state == "admitted":
        remove_old_nodes_if_enrolled(caller, client, answer.council, device_pass.device)
    return answer


def _is_file_name(text: str) -> bool:
    """Return whether a text names stdin or a file, or ends as only a file's name does."""
    return text == "-" or os.path.isfile(text) or re.fullmatch(r"(?i)[^\s:]+\.(txt|ticket|eml)", text) is not None


def _is_web_address(text: str) -> bool:
    """Return whether a text is the address of a council's pages, and not a link that contains an invitation."""
    return _WEB_ADDRESS.fullmatch(encode_host(text)) is not None and re.search(r"/open#|\bmoot\w{64}", text) is None


def _add_this_computer(
    caller: CommandContext, address: str, words_fd: int | None, language: str | None, seconds: float | None
) -> None:
    from folkmoot.cli.actions.members.joining_by_address import join_by_address

    client, pending = join_by_address(caller, address, words_fd, language, seconds)
    missing = "this computer is confirmed, but the council's data has not arrived yet"
    answers = [one if one.state == "admitted" else _wait(client, one, seconds, missing) for _, one in pending]
    if caller.as_json:
        return print_json(answers[0])
    return print_lines(
        [
            *(f"This computer can now sign for you in {clean_text(name)}, and keeps a copy." for name, _ in pending),
            "If you got your recovery words on the council's pages, the server's scripts created them and could have read them. To replace them with a new key: moot motion rekey --help",
            "To see what waits for you: moot",
        ]
    )


def _parse_invitation(text: str) -> "Ticket | DevicePass":
    """Return the invitation (`Ticket`) or `DevicePass` in a text, which may contain other words around it.

    A pass lets a member's new device fetch the council's log.
    """
    candidates = list(find_codes(text, _TICKET_START))
    if not candidates and WAY_PREFIX in text.lower():
        raise Malformed(
            "ticket",
            "This invitation is from a federation, which only a whole council can join. To propose that: moot federation join INVITATION",
        )
    for pieces in candidates:
        for end in range(1, min(len(pieces), _MAX_PIECES)):
            with suppress(Malformed):
                return _parse_ticket_or_pass("".join(pieces[:end]))
        with suppress(Malformed):
            return _parse_ticket_or_pass("".join(pieces))
    return _parse_ticket_or_pass("".join(candidates[0]) if candidates else text)


def _parse_ticket_or_pass(text: str) -> "Ticket | DevicePass":
    from folkmoot.engine.serialization.invitation_ticket import parse_ticket

    return Pass.parse(text) if Pass.is_pass(text) else parse_ticket(text)


def _wait(client: Client, pending: JoinAnswer, seconds: float | None, missing: str | None = None) -> JoinAnswer:
    """Wait until the applicant is admitted, by this request or another of hers. Raise `Refused` if she cannot be.

    missing: what to say after `seconds`. By default, that is how far the request has come.
    """

    def find_latest() -> JoinAnswer | None:
        requests = client.get("/v1/joining", list[JoinAnswer])
        own = [one for one in requests if (one.council, one.by) == (pending.council, pending.by)]
        # An admission on record may be that of an earlier membership.
        current = [one for one in own if one.request == pending.request or one.state == "delivered"]
        return next(iter(pick_furthest_requests(current)), None)

    def poll() -> JoinAnswer | None:
        # If this node has the council, the request was submitted directly, so only the roll shows the admission.
        path = f"/v1/councils/{pending.council}"
        line = next(
            (one for one in client.get("/v1/councils", list[CouncilLine]) if one.council == pending.council), None
        )
        for member in [] if line is None else client.get(f"{path}/roll", list[MemberAnswer]):
            if member.membership == pending.request or member.person == pending.by:
                return JoinAnswer(request=member.membership, council=pending.council, state="admitted", message="")
        latest = find_latest()
        if line is not None and latest is None:
            # Another person may have used the same ticket in the meantime.
            failure = client.get(f"{path}/operations/{pending.request}", OperationAnswer).without_effect
            if failure is not None:
                raise Refused("join", failure)
        if latest is not None and latest.state == "refused":
            raise Refused("join", latest.message or "The request was refused. Ask for a new invitation.")
        return latest if latest is not None and latest.state == "admitted" else None

    def describe_wait() -> str:
        latest = find_latest()
        if latest is None or latest.state != "waiting":
            return "the council has not let you in yet"
        return describe_undelivered(latest)

    return wait_until(client, None, poll, seconds, missing or describe_wait)
