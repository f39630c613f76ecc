"""`moot hide`: ask to hide a comment or an idea, for a reason that all members can read."""

import click

from folkmoot import kind_hooks
from folkmoot.cli.actions.signing import unlock_signer
from folkmoot.cli.terminal.common_options import signs_in_council
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import print_json, print_lines, short_id
from folkmoot.cli.terminal.selection import pick_operation
from folkmoot.errors import Refused
from folkmoot.views.schemas import OperationAnswer

_HIDDEN_BY = {kind: hiding for rules in kind_hooks.kind_rules.values for kind, hiding in rules.hidden_by.items()}
"""The features' kinds of operations that can be hidden -> the kind that asks for that."""
_HIDEABLE_KINDS = (
    "comment.write",
    "talk.touch",
    "talk.summary",
    "talk.deed",
    *_HIDDEN_BY,
    "proposal.suggest",
    "talk.open",
)


@click.command("hide", short_help="Ask that a comment be hidden.")
@click.argument("words", metavar="COMMENT")
@click.option("--reason", metavar="TEXT", help="Why you want to hide the comment. Everyone can read this.")
@click.option(
    "--show",
    is_flag=True,
    help="Ask for a hidden comment to be made visible. You can do this for your own comments too.",
)
@signs_in_council
def command(caller: CommandContext, words: str, reason: str | None, show: bool) -> None:
    """Ask that a comment be hidden. This also works for suggestions, talks, ideas, and notes in a meeting's minutes.

    Give your reason with --reason. One request is enough to hide a comment, but other members can ask to show it again.
    The comment stays hidden as long as requests to hide it outnumber requests to show it.

    Everyone can still open a hidden comment, and read why it was hidden. To delete your own comment, use `moot erase`.

    Arguments:
        COMMENT: The id of the comment, suggestion, talk, idea or note. The beginning of the id is enough. `moot show`
            prints the id beside each comment.

    JSON:
        operation: The id under which this action was recorded.
        on: The id of the comment, suggestion, talk, idea or note.
        hidden: True if you asked to hide it, and false if you asked to show it.
    """
    if show == bool(reason and reason.strip()):
        raise click.UsageError("Give a reason with --reason TEXT, or ask to show the comment again with --show.")
    signer = unlock_signer(caller, about=words)
    picked = pick_operation(signer.client, words, signer.council.council, _HIDEABLE_KINDS)
    author = signer.client.get(f"{signer.path}/operations/{picked.id}", OperationAnswer).author
    if not show and author.membership == signer.me.membership:
        raise Refused(
            "hide-own", f"You cannot hide what you wrote yourself. To delete it: moot erase {short_id(picked.id)}"
        )
    kind = _HIDDEN_BY.get(picked.kind, "talk.hide")
    operation = signer.sign(kind, on=picked.id, hidden=not show, reason=reason)
    if caller.as_json:
        return print_json({"operation": operation, "on": picked.id, "hidden": not show})
    if show:
        print_lines("You asked to show this. It is shown unless more members want to hide it.")
    else:
        print_lines(
            f"You asked to hide this. It is hidden as long as more members ask to hide it than to show it. To change your mind: moot hide {short_id(picked.id)} --show"
        )
    return None
