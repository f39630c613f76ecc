"""`moot bundle`: exchange a council's data in a file, between computers without a connection."""

from dataclasses import asdict

import click

from folkmoot.cli.actions.bundle_contents import read_bundle, show_bundle
from folkmoot.cli.actions.bundle_files import open_bundle
from folkmoot.cli.actions.bundle_submission import submit_and_report
from folkmoot.cli.actions.signing import connect_to_node
from folkmoot.cli.terminal.common_options import in_council
from folkmoot.cli.terminal.context import CommandContext, details_option, json_option, pass_command_context
from folkmoot.cli.terminal.formatting import clean_text, format_size, pluralize, print_json
from folkmoot.cli.terminal.output_files import force_option, write_file
from folkmoot.cli.terminal.selection import pick_council
from folkmoot.errors import Refused
from folkmoot.support.system.shell import quote_argument
from folkmoot.views.schemas.maintenance import HeadsAnswer
from folkmoot_protocol.ids import format_operation_id, parse_operation_id


@click.group("bundle", short_help="Use a file to carry a council's data to another computer.")
def command() -> None:
    """Use a file (a bundle) to carry a council's data to another computer.

    Use a bundle if the two computers cannot connect to each other:

    \b
    1. On the computer that has the data, type `moot bundle write FILE`.
    2. Take the file to the other computer.
    3. On the other computer, type `moot bundle read FILE`.

    This works only if the receiving computer already has an older copy of the council's data, or if someone has asked
    to join the council from that computer.

    Anyone who has the file can read everything in it, so give it only to members.
    """


@command.command("have", short_help="Print a summary of the data that is already on this computer.")
@in_council
def have(caller: CommandContext) -> None:
    """Print a short summary of the council data that is already on this computer.

    Use this when another member is going to bring you the council's data in a file. Send them the summary, and ask them
    to type `moot bundle write FILE --for TEXT`, with the summary in place of TEXT. Their file then contains only the
    data that you lack.

    JSON: the HeadsAnswer.
    """

    client = connect_to_node(caller)
    line = pick_council(client, caller.council)
    answer = client.get(f"/v1/councils/{line.council}/heads", HeadsAnswer)
    return caller.print_answer(answer, answer.have)


@command.command("write")
@click.argument("file", type=click.Path(dir_okay=False))
@click.option(
    "--for",
    "have",
    metavar="TEXT",
    help="Save only the data that the other computer lacks. TEXT is what `moot bundle have` printed on that computer.",
)
@force_option
@in_council
def write(caller: CommandContext, file: str, have: str | None) -> None:
    """Save a council's data in a file, for another member's computer.

    The other member imports the file with `moot bundle read FILE`. Anyone who has the file can read everything in it,
    so give it only to members.

    Arguments:
        FILE: The file to create.

    JSON:
        council: The council's id.
        file: The path of the file.
        bytes: The size of the file.
        operations: How many signed records the file contains.
    """
    from folkmoot.engine.serialization.bundles import NodeLogHeads
    from folkmoot_protocol.log.bundle import Bundle

    client = connect_to_node(caller)
    line = pick_council(client, caller.council)
    head_ids = None
    if have is not None:
        held = NodeLogHeads.parse(have)
        if held.council != parse_operation_id(line.council):
            raise Refused(
                "bundle-for",
                f"The text after --for belongs to a council other than {clean_text(line.name)}. Name the right council with -c NAME.",
            )
        head_ids = ",".join(format_operation_id(id) for id in held.heads)
    size = write_file(file, client.read(f"/v1/councils/{line.council}/bundle", have=head_ids), replace_bundle=True)
    with open_bundle(file) as stream:
        bundle = Bundle()
        next(bundle.feed(stream.read(1 << 16)))
    assert bundle.head is not None  # its first item has just been read
    count = bundle.head.operations
    return caller.print_answer(
        {"council": line.council, "file": file, "bytes": size, "operations": count},
        [
            f"Saved {pluralize(count, 'entry', 'entries')} of {clean_text(line.name)} in {file} ({format_size(size)}).",
            f"Give the file only to members: anyone who has it can read it. To import it on another computer: moot bundle read {quote_argument(file)}",
        ],
    )


@command.command("read")
@click.argument("file", type=click.Path(allow_dash=True))
@json_option
@pass_command_context
def read(caller: CommandContext, file: str) -> None:
    """Import a council's data from a file.

    This works only if this computer already has an older copy of the council's data, or if you have asked to join the
    council.

    Arguments:
        FILE: A file that `moot bundle write` created on another computer.

    JSON:
        council: The council's id.
        operations: How many signed records the file contains.
        accepted: How many records were new.
        known: How many records this computer already had.
        waiting: How many records are waiting for earlier records that have not arrived.
        attachments: How many large attachments were imported.
        refused: The rejected records, as a list of Outcome objects.
        in_vain: The records that had no effect, as a list of Outcome objects.
    """

    submit_and_report(caller, file)


@command.command("show")
@click.argument("file", type=click.Path(allow_dash=True))
@details_option
@json_option
@pass_command_context
def show(caller: CommandContext, file: str, details: bool) -> None:
    """Show what a file of council data contains, without importing it.

    To see who wrote each record in the file, start the node first.

    Arguments:
        FILE: A file created by `moot bundle write` or by the option --offline. FILE can also be a file named in the
            output of `moot doctor`. You can also enter the text of a QR code, which starts with mootslip1.

    JSON:
        council: The council's id.
        name: The council's name, or null if it is not known here.
        operations: The signed records in the file, as a list of objects with the fields below.
    Each object in the list `operations` has these fields:
        operation, kind, time: The record's id, its kind, and when it was signed.
        device: The public key of the device that signed the record.
        name: The author's name, or null if it is not known here.
        signed: Whether the signature is valid.
        texts: The attached texts.
        attachments: The size in bytes of each attachment that is not text.
        ballot, question: For a member's vote, the id and the title of what was voted on.
        Null if that is not known here.
        choice: For a member's vote, the answer in words. Null if answers are hidden or secret.
    """
    with open_bundle(file) as stream:
        contents = read_bundle(caller, stream)
    return print_json(asdict(contents)) if caller.as_json else show_bundle(contents, details)
