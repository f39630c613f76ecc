"""Submit the operations in a file to the local node and print the outcome, for `moot submit` and `moot bundle read`."""

from hashlib import sha256
from typing import BinaryIO

from folkmoot.cli.actions.bundle_files import open_bundle, submit_bundle
from folkmoot.cli.actions.delivered_answers import describe_delivered, list_new_answers
from folkmoot.cli.actions.signing import connect_to_node
from folkmoot.cli.terminal.advice import print_advice
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import clean_text, pluralize, print_json, print_lines, short_id
from folkmoot.engine.councils.waiting_bundles import BUNDLE_PATTERN
from folkmoot.errors import Refused
from folkmoot.support import private_files
from folkmoot.views.schemas import CouncilLine, RivalAnswer


def submit_and_report(caller: CommandContext, file: str, *, signed: bool = False) -> None:
    """Submit the operations in a file to the node on this computer, and report the outcome.

    file: the path of a bundle or of a slip (a short bundle as text).
    signed: True for operations that a person signed offline some time ago. Those that came too late to have an effect
        are then reported too, and the file is kept in the data folder if some still lack their dependencies.
    """

    client = connect_to_node(caller)
    with open_bundle(file) as stream:
        answers = list_new_answers(caller, client, stream) if signed and not caller.as_json else []
        result = submit_bundle(client, stream)
        if signed and result.waiting:
            _store_bundle(caller, stream)
    if result.refused and not result.accepted + result.known:
        raise Refused(result.refused[0].rule or "refused", f"Nothing was imported: {result.refused[0].message}")
    if caller.as_json:
        return print_json(
            {
                "council": result.council,
                "operations": result.operations,
                "accepted": result.accepted,
                "known": result.known,
                "waiting": result.waiting,
                "attachments": result.attachments,
                "refused": result.refused,
                "in_vain": result.in_vain,
            }
        )
    lines = client.get("/v1/councils", list[CouncilLine])
    name = next((clean_text(line.name) for line in lines if line.council == result.council), short_id(result.council))
    if result.accepted:
        attached = f" and {pluralize(result.attachments, 'large file')}" if result.attachments else ""
        print_lines(
            f"{name}: {pluralize(result.accepted, 'new entry', 'new entries')}{attached}, {result.known} already here."
        )
    elif not result.waiting:
        print_lines(f"{name}: nothing new, everything was already here.")
    print_lines(list(describe_delivered(client, result.council, answers)))
    if result.waiting:
        print_lines(
            f"{name}: {pluralize(result.waiting, 'entry is', 'entries are')} waiting for earlier ones that are missing here. Connect this computer to another member's, or ask for a file with the missing ones: 'moot bundle have' prints what to ask for."
        )
        has_council = any(line.council == result.council for line in lines)
        if has_council and client.get(f"/v1/councils/{result.council}/rivals", list[RivalAnswer]):
            print_advice(
                "The council has split, and entries of the other branch are not imported. To see both branches: moot council branch"
            )
    for refused in result.refused:
        print_lines(f"Not imported: {clean_text(refused.message or refused.rule or '')}")
    # Operations that were signed together usually fail for the same reason, so print each reason once.
    for reason in dict.fromkeys(outcome.without_effect or "" for outcome in result.in_vain) if signed else ():
        print_lines(f"Without effect: {clean_text(reason)}")
    return None


def _store_bundle(caller: CommandContext, bundle_file: BinaryIO) -> None:
    """Copy a bundle into the node's data folder, from which the node submits it again later.

    This preserves operations whose dependencies are still missing. The node would forget them when it stops, and
    perhaps no other node has them.
    """
    bundle_file.seek(0)
    data = bundle_file.read()
    private_files.write(caller.config().home / BUNDLE_PATTERN.replace("*", sha256(data).hexdigest()[:16]), data)
