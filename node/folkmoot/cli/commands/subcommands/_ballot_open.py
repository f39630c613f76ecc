"""`moot ballot open`: ask the council a question until a deadline."""

from typing import Any

import click

from folkmoot.cli.actions.answer_hints import suggest_vote
from folkmoot.cli.actions.ballots.ballot_phrases import quoted_title
from folkmoot.cli.actions.ballots.ballot_waiting import wait_for_ballot
from folkmoot.cli.actions.ballots.pledge_rounds import check_options
from folkmoot.cli.actions.motions.charter import class_options
from folkmoot.cli.actions.signing import unlock_signer
from folkmoot.cli.terminal.advice import make_pasteable
from folkmoot.cli.terminal.context import CommandContext, json_option, pass_command_context, signing_options
from folkmoot.cli.terminal.formatting import (
    clean_text,
    format_deadline,
    format_time_left,
    pluralize,
    print_json,
    print_lines,
)
from folkmoot.cli.terminal.selection import command_argument, council_option, wait_options
from folkmoot.errors import Refused
from folkmoot.formats.parsing.elections import is_election
from folkmoot.views.messages.federation.delegate_wording import name_voter
from folkmoot.views.messages.tellers.tellers import REPLACE_TELLERS_COMMAND, needs_all_tellers
from folkmoot.views.schemas.ballots import BallotAnswer


@click.command("open")
@click.argument("title")
@click.option(
    "--in", "within", metavar="SPAN", help="How long the vote lasts, such as 3d. The charter may set a minimum."
)
@click.option(
    "--deadline",
    metavar="TIME",
    help='When the vote ends, in your local time, such as "Friday 8pm" or "24.12.2026 20:00".',
)
@click.option(
    "--rule",
    metavar="RULE",
    help="The method by which the votes are counted. For a list of methods, see docs/reference/counting.md. By default, the vote passes if more members answer 'yes' than 'no'. If you use --option, the default method is 'approval', in which members select every answer they find acceptable.",
)
@click.option(
    "--option",
    "options",
    multiple=True,
    metavar="TEXT",
    help="An answer that members can choose. Use --option once for each answer. If members are dividing a budget among projects, put each project's cost after its name, as in Bench=300.",
)
@click.option(
    "--seats",
    type=click.IntRange(1, 500),
    metavar="N",
    default=1,
    show_default=True,
    help="The number of winners. For example, enter 3 to elect three people.",
)
@click.option(
    "--setting",
    "settings",
    multiple=True,
    metavar="NAME=VALUE",
    help="A setting for the counting method, such as threshold=at_least:2/3, best=5 or budget=1000. For a list of settings, see docs/reference/counting.md. You can use this option more than once.",
)
@click.option(
    "--need",
    multiple=True,
    metavar="AMOUNT",
    help="Collect pledges of money or hours towards a total of AMOUNT. Each member pledges at three levels: what they can easily afford, what they could give if more is needed, and their maximum. To collect more than one kind of pledge, repeat --need and label each total, as in --need Money=500 --need Hours=40.",
)
@click.option(
    "--parts",
    type=click.IntRange(1, 100_000),
    metavar="N",
    help="Use this option with --need if the money is for several identical items. N is the number of items. For example, if 55 vegetable boxes cost 3500 in total, write --need 3500 --parts 55. Members then also see the average price of one box. If a member takes two boxes, their pledge should cover both.",
)
@click.option("--openly", is_flag=True, help="With --need, show each pledge to everyone as soon as it is entered.")
@click.option("--text", metavar="TEXT", help="An explanation that members see before they vote.")
@click.option(
    "--proposal",
    metavar="PROPOSAL",
    help="Vote on the text of a proposal. PROPOSAL is the proposal's title. To vote on an alternative, enter the id of that version instead.",
)
@click.option("--adopt", is_flag=True, help="If the vote passes, adopt the proposal that you named with --proposal.")
@click.option(
    "--admit",
    metavar="WHO",
    help="If the vote passes, let a person join the council. WHO is the name of someone who has asked to join.",
)
@click.option("--remove", metavar="MEMBER", help="If the vote passes, remove MEMBER from the council.")
@click.option(
    "--motion",
    metavar="MOTION",
    help="If the vote passes, put a motion into effect. MOTION is the first characters of the motion's id.",
)
@click.option(
    "--elect",
    metavar="OFFICE",
    help="Elect someone to a role, such as Treasurer. Add each candidate with --option. Unless you use --rule or --setting, a candidate needs more yes than no. In a federation, write each candidate as 'NAME (COMMUNE)' to elect people to a post, which gives no rights. If it has more candidates than places, a terminal first offers a ranking. The winners replace everyone who has the role now.",
)
@click.option("--everybody", is_flag=True, help="Make every member a candidate, for example to choose one by lot.")
@click.option("--committee", metavar="NAME", help="Restrict voting to the members of the committee called NAME.")
@click.option("--hidden", is_flag=True, help="Hide the answers from the members until the vote has ended.")
@click.option(
    "--early",
    is_flag=True,
    help="If everyone has voted before the deadline, end the vote ten minutes after the last answer.",
)
@click.option(
    "--secret",
    is_flag=True,
    help="Hold a secret vote: everyone can see who voted, but not what they answered. Those who run the counting computers or the server could find out.",
)
@click.option(
    "--weight",
    "weights",
    multiple=True,
    metavar="MEMBER=WEIGHT",
    help="Change how much one member's answer counts. For example, with ana=2, Ana's answer counts double. Repeat this option for other members.",
)
@class_options
@council_option
@wait_options("the vote has started")
@signing_options
@json_option
@pass_command_context
def open_(
    caller: CommandContext, /, title: str, text: str | None, wait: bool, seconds: float | None, **params: Any
) -> None:
    """Start a vote.

    To give members three days to answer 'yes', 'no' or 'abstain':

    \b
      moot ballot open "Buy a stove?" --in 3d

    To offer several answers, and let members pick as many as they like:

    \b
      moot ballot open "Which colour?" --option Red --option Green --option Blue

    Without --in or --deadline, the vote ends on a Sunday evening.

    For other kinds of vote, such as a ranking, use --rule. To draw lots instead of voting, use `--rule sortition`. For
    more examples, see docs/guides/ballots.md.

    Details:

    Use --class to divide the members into classes, such as workers and customers. A yes-or-no vote then has to pass
    within each class, as well as overall. If you also use --share, each class gets a fixed share of the voting power,
    and only the overall result matters. If the charter already defines classes, leave out --class and --share.

    Main options: --in, --deadline, --rule, --option, --seats, --text, --proposal, --adopt, --secret.

    Arguments:
        TITLE: The question to vote on. To decide on a proposal, its title is not enough: add --proposal and --adopt.

    JSON: the BallotAnswer.
    """
    from folkmoot.cli.actions.ballots.ballot_opening import open_ballot
    from folkmoot.cli.actions.ballots.ballot_subject import warn_before_opening
    from folkmoot.formats.parsing.ballot_question import list_unaffordable
    from folkmoot.views.schemas.ballot_drafts import SHORT_NOTICE

    if params["within"] is not None and params["deadline"] is not None:
        raise click.UsageError("Give the deadline with --in SPAN or with --deadline TIME, not both.")
    if params["secret"] and params["hidden"]:
        raise click.UsageError(
            "Use either --hidden, which hides votes until the end, or --secret, which shows them only without names."
        )
    if params["early"] and (params["secret"] or params["hidden"]):
        raise click.UsageError("Leave out --early: it does not work with --hidden or --secret.")
    check_options(params)
    if not title.strip():
        raise Refused("title", "A vote needs a title. Enter the question.")
    signer = unlock_signer(caller, about=params["proposal"] or params["motion"])
    warn_before_opening(signer, title, params)
    ballot = open_ballot(signer, title, text, params)
    if params["early"]:
        signer.sign("ballot.early", ballot=ballot)  # at once, since it has no effect after another member's vote
    answer = wait_for_ballot(signer.client, signer.path, ballot, "accepted" if wait else None, seconds)
    if caller.as_json:
        return print_json(answer)
    label = command_argument(signer.client, signer.council.council, ballot, answer.title, "ballot")
    print_lines(f"Vote opened: {quoted_title(answer.title)}")
    if answer.drawn:
        print_lines(f"Lots are drawn at {format_deadline(answer.deadline)} ({format_time_left(answer.deadline)}).")
    else:
        members = pluralize(answer.people, name_voter(answer.federation))
        print_lines(
            f"{members if answer.committee is None else f'{members} of the committee {quoted_title(answer.committee)}'} can vote until {format_deadline(answer.deadline)} ({format_time_left(answer.deadline)}):"
        )
        print_lines(make_pasteable(f"  {suggest_vote(answer, label)}"))
    for note in [] if answer.drawn else [*answer.warnings, *answer.secrecy, *answer.needs]:
        if not note.startswith(SHORT_NOTICE):  # That one was shown before signing.
            print_lines(clean_text(note))
    if answer.secret and needs_all_tellers(answer.profile):
        print_lines(
            f"For secret votes, it is better to have three counting computers, one of which may be off: {REPLACE_TELLERS_COMMAND}"
        )
    if is_election(answer.question):
        print_lines("Members name everyone they want. A candidate needs more yes than no.")
    elif (
        params["rule"] is None
        and params["elect"] is None
        and answer.question.options
        and not answer.drawn
        and not answer.question.round
    ):
        print_lines(
            "Members choose all the options that they find acceptable. To let them rank the options instead, use --rule schulze-winning."
        )
    for option in () if answer.question.round else list_unaffordable(answer.question.options, answer.question.settings):
        print_lines(f"{quoted_title(option)} costs more than the whole budget, so it cannot be chosen.")
    if answer.effect_words:
        print_lines(
            f"{'Effect if it passes' if answer.question.answers else 'Effect of the result'}: {clean_text(answer.effect_words)}."
        )
    print_lines(_describe_voting_start(answer, label))


def _describe_voting_start(answer: BallotAnswer, label: str) -> str:
    """Return a sentence that says whether members can already vote in a new ballot, or what they are waiting for.

    label: the title or short id that names the ballot in the suggested command.
    """
    if answer.state == "waiting":
        has_many_tellers = answer.counting > 1
        condition = (
            "enough of the counting computers have received it"
            if has_many_tellers
            else "the counting computer has received it"
        )
        return f"Voting starts once {condition}. To check: moot ballot show {label}"
    return "The counting computer has received this." if answer.drawn else "You can vote now."
