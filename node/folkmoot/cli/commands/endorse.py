"""`moot endorse`: ask the member councils to endorse a text, and answer for one's own council."""

from typing import Any, Final

import click

from folkmoot.cli.actions.discussion.version_output import fetch_changes
from folkmoot.cli.actions.federation.endorsement_opening import open_endorsement_ballot
from folkmoot.cli.actions.federation.endorsement_output import show_endorsement, show_endorsements
from folkmoot.cli.actions.federation.endorsements import (
    answer_parent_council,
    fetch_labels,
    list_endorsements,
    pick_endorsement,
    pick_text_to_answer,
    pick_text_to_ask,
)
from folkmoot.cli.actions.signing import connect_to_node
from folkmoot.cli.terminal.common_options import (
    ballot_deadline_options,
    deciding_options,
    in_council,
    is_ballot_requested,
)
from folkmoot.cli.terminal.context import CommandContext, attached_option, pass_command_context
from folkmoot.cli.terminal.formatting import print_json

_ANSWERS: Final = ("yes", "no", "abstain")


class _EndorseGroup(click.Group):
    """The click group of `moot endorse`, which infers the subcommand from the arguments if it is left out.

    `moot endorse TEXT yes` answers, `moot endorse TEXT` shows the text's state, and `moot endorse` lists what waits.
    """

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        has_subcommand = bool(args) and (args[0] in self.commands or args[0] in ctx.help_option_names)
        if not has_subcommand and not ctx.resilient_parsing:
            has_title = bool(args) and not args[0].startswith("-")
            if any(arg.casefold() in _ANSWERS for arg in args):
                subcommand = "answer"
            elif has_title:
                subcommand = "show"
            else:
                subcommand = "list"
            args = [subcommand, *args]
        return super().parse_args(ctx, args)


@click.group("endorse", cls=_EndorseGroup, short_help="Approve or reject a federation's decision before it applies.")
def command() -> None:
    """Approve (endorse) or reject a federation's decision before it applies.

    In some federations, the communes have the last word. The delegates first adopt a text, or decide
    something else, such as new rules or a seat for another council. This comes into force only if enough
    communes endorse it. These commands treat all such decisions like texts, with a title such
    as "Let Hill join Valley".

    For example, if the text is called "A ferry":

    \b
      moot endorse                 List the texts that are waiting.
      moot endorse "A ferry"       Show how the councils have answered.
      moot endorse "A ferry" yes   Propose that your council endorse the text.
      moot endorse "A ferry" no    Propose that your council reject the text.
    """


@command.command("list", short_help="List the texts that are waiting for approval.")
@in_council
def list_(caller: CommandContext) -> None:
    """List the texts that are waiting for the approval (endorsement) of communes.

    You see the next step for each text. Without --council, the list covers all councils on this computer.

    JSON:
        waits: The texts that are waiting, as a list of EndorsementAnswer objects.
        asked: The requests for approval that federations have sent, as a list of AskedAnswer objects.
        ended: The latest decisions other than texts that no longer wait, as a list of EndorsementAnswer objects.
    """

    client = connect_to_node(caller)
    endorsements = list_endorsements(client, caller.council)
    return print_json(endorsements) if caller.as_json else show_endorsements(endorsements, fetch_labels(client))


@command.command("show", short_help="Show which councils have approved or refused a text.")
@click.argument("text", metavar="TITLE")
@in_council
def show(caller: CommandContext, text: str) -> None:
    """Show which councils have approved (endorsed) or rejected a text.

    You also see the reasons for any rejections, and which councils are still deciding.

    You can leave out the word `show`, and type `moot endorse TITLE`.

    Arguments:
        TITLE: The title of the text, or the first characters of its id.

    JSON: the EndorsementAnswer.
    """

    client = connect_to_node(caller)
    answer = pick_endorsement(client, caller.council, text)
    changes = fetch_changes(client, answer.council, [answer.subject] if answer.proposal else [])
    return print_json(answer) if caller.as_json else show_endorsement(answer, changes, fetch_labels(client))


@command.command("ask", short_help="Ask the communes to approve a text of your federation.")
@click.argument("text", metavar="TITLE")
@click.option("--in", "within", metavar="SPAN", help="The time that is allowed for the communes' answers, such as 14d.")
@click.option(
    "--deadline",
    metavar="TIME",
    help='The deadline for the communes\' answers, in your local time, such as "Friday 8pm".',
)
@click.option("--reason", metavar="TEXT", help="A message that the communes see with the question.")
@deciding_options
@pass_command_context
def ask(caller: CommandContext, /, text: str, **params: Any) -> None:
    """Ask the communes to approve (endorse) a text that your federation has adopted.

    Usually, you do not need this command. As soon as a text is adopted, the communes are automatically asked to
    approve it. You cannot change the deadline of that automatic request.

    Any delegate can use this command in the following cases:

    \b
    - The charter sets no time limit for answers, so the councils were not asked
      automatically. Set the time with --in or --deadline.
    - The councils did not endorse the text, and you want to ask them again.
    - A larger federation has asked yours to endorse a text.
      You want to pass this question on to your communes.

    If you pass a question on, your communes must answer before the larger council's deadline. By default, they
    get two thirds of the remaining time, such as six days out of nine. They always get at least the time that your
    charter requires. From the rules folkmoot/7 on, only the counting computer passes a question on, and it sets the
    deadline. The command then shows its question, or asks it for a new one if your communes said no.

    Arguments:
        TITLE: The title of the text, or the first characters of its id.

    JSON: the BallotAnswer.
    """

    is_ballot_requested(params)
    open_endorsement_ballot(caller, pick_text_to_ask(connect_to_node(caller), caller.council, text), params)


@command.command("answer", short_help="Propose that your council approve or refuse a text.")
@click.argument("text", metavar="TITLE")
@click.argument("answer", type=click.Choice(_ANSWERS, case_sensitive=False))
@click.option("--why", metavar="TEXT", help="The reason for your council's answer. The federation can read it.")
@click.option("--vote", is_flag=True, help="Also vote for your answer, if your council's quorum is below half.")
@attached_option
@ballot_deadline_options
@deciding_options
@pass_command_context
def answer(caller: CommandContext, /, text: str, answer: str, **params: Any) -> None:
    """Propose that your council approve (endorse) or reject a federation's text.

    If another member has already made the same proposal, the command records that you agree. Once enough members
    have agreed, the answer is sent to the federation automatically. To let all members vote on the answer instead,
    add --in or --deadline. There is no such vote on the delegates' answer to a vote above.

    If your council's quorum is below half, add --vote to answer as the pages do. Your yes or no then also counts in the
    council's vote on saying yes. If there is none and enough time is left, you start one, which ends 36 hours before
    the federation's deadline. Abstaining only replaces a vote that you have cast.

    If your council has communes of its own, they are asked to approve the text before your council answers.

    You can leave out the word `answer`, and type `moot endorse TITLE yes`.

    Arguments:
        TITLE: The title of the text, or the first characters of its id.

    JSON:
    One MotionAnswer object. With --in or --deadline, or if the question is passed on, one BallotAnswer object.
    """

    if is_ballot_requested(params) and params["vote"]:
        raise click.UsageError("--vote sets the deadline itself. Leave out --in and --deadline.")
    row = pick_text_to_answer(connect_to_node(caller), caller, caller.council, text)
    if row.passes:
        return open_endorsement_ballot(caller, row, {**params, "reason": params["why"]})
    return answer_parent_council(caller, row, answer, params)
