"""`moot comment`: comment on a proposal, a motion, a ballot or any other operation, or reply to a comment."""

import click

from node.cli.actions.signing import unlock_signer
from node.cli.terminal.common_options import signs_in_council
from node.cli.terminal.context import CommandContext
from node.cli.terminal.selection import pick_operation
from node.cli.terminal.text_options import read_text_option, text_options
from node.name_matching import is_copied_id

_TITLED_KINDS = ("proposal.open", "proposal.amend", "motion.move", "comment.write")
"""The kinds of operations that a title, or "last", can name. An id can name an operation of any kind."""


@click.command("comment", short_help="Comment on a proposal.")
@click.argument("on", metavar="ITEM")
@text_options
@signs_in_council
def command(caller: CommandContext, on: str, text: str | None, file: str | None) -> None:
    """Comment on a proposal, a motion, a vote or another comment.

    For example:

    \b
      moot comment "Quiet hours" --text "Could we say 11pm on Saturdays?"

    Arguments:
        ITEM: What you are commenting on. For a proposal, enter its title. For a motion, a vote or a comment, enter the
            first characters of its id, which `moot show` prints.

    JSON:
        comment: The id of your comment.
        on: The id of the item that you commented on.
    """
    body = read_text_option(text, file)
    signer = unlock_signer(caller, about=on)
    picked = pick_operation(
        signer.client, on, signer.council.council, () if is_copied_id(on.strip()) else _TITLED_KINDS, prefer_open=True
    )
    comment = signer.sign("comment.write", on=picked.id, text=body)
    return caller.print_answer({"comment": comment, "on": picked.id}, "Comment added.")
