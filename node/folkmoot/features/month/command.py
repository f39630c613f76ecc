"""Share out a month's tasks according to how much time each member has."""

from datetime import date

import click

from folkmoot.cli.actions.answer_hints import suggest_agreement, suggest_answer, suggest_vote
from folkmoot.cli.actions.ballots.ballot_waiting import wait_for_ballot
from folkmoot.cli.actions.signing import Signer, connect_to_node, unlock_signer
from folkmoot.cli.terminal.advice import make_pasteable, name_council, print_advice
from folkmoot.cli.terminal.common_options import in_council, signs_in_council
from folkmoot.cli.terminal.context import CommandContext, json_option, pass_command_context, signing_options
from folkmoot.cli.terminal.formatting import (
    clean_text,
    format_deadline,
    now_ms,
    one_line,
    pluralize,
    print_json,
    print_lines,
)
from folkmoot.cli.terminal.reader_language import terminal_reader
from folkmoot.cli.terminal.selection import command_argument, council_option, own_membership, pick_council, wait_options
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.features.hours.messages import MAX_ENTRY_MINUTES
from folkmoot.features.month import messages
from folkmoot.features.month.schemas import MonthPlanAnswer
from folkmoot.features.rota.lists_command import propose_list
from folkmoot.features.rota.messages import describe_done_task, format_span
from folkmoot.formats.parsing.dates import parse_month
from folkmoot.formats.parsing.durations import parse_duration
from folkmoot.views.schemas.nodes import CouncilLine
from folkmoot_protocol.council.accounting.accounts import COMMON_ACCOUNT, MEMBER_ACCOUNT
from folkmoot_protocol.council.units import MINUTES

_SECONDS_PER_MINUTE = 60

_month_option = click.option(
    "--of",
    "month",
    metavar="MONTH",
    help="The month, such as May or 2027-05. The default is the month that is being planned. If there is none, the default is next month.",
)


@click.group("month", short_help="Share out a month's tasks according to how much time each member has.")
def command() -> None:
    """Share out a month's tasks according to how much time each member has.

    \b
    1. Add the tasks, such as cooking:                moot rota task
    2. Ask everyone how many hours they can give:     moot month ask
    3. Propose a rota that fits their answers:        moot month propose
    4. After doing a task, record the hours it took:  moot month did
    """


def _get_month_plan(client: Client, council: str, me: str, month: str | None) -> MonthPlanAnswer:
    parsed = "" if month is None else parse_month(month, now_ms())
    return client.get(f"/v1/councils/{council}/month/{me}", MonthPlanAnswer, of=parsed)


def _get_own_plan(signer: Signer, month: str | None) -> MonthPlanAnswer:
    return _get_month_plan(signer.client, signer.council.council, signer.me.membership, month)


@command.command("show")
@_month_option
@in_council
def show(caller: CommandContext, month: str | None) -> None:
    """Show how far the planning for a month has got, and what to do next.

    JSON: the MonthPlanAnswer.
    """
    client = connect_to_node(caller)
    line = pick_council(client, caller.council)
    me = own_membership(client, caller, line).membership
    answer = _get_month_plan(client, line.council, me, month)
    if caller.as_json:
        return print_json(answer)
    reader = terminal_reader(me)
    language = reader.language
    print_lines(
        f"{clean_text(one_line(answer.title, 200))}: {clean_text(format_span(answer.first, answer.last, reader))}"
    )
    for pledge in answer.gives:
        print_lines(
            f"  {clean_text(pledge.who.name)}: {clean_text(messages.format_hours(pledge.hours, language))}, {pledge.times} x"
        )
    print_lines(clean_text(language.gettext(messages.NEXT_STEPS[answer.step])))
    print_advice(f"  {_suggest_command(client, line, answer)}")
    for task in answer.done:
        print_lines(f"{clean_text(describe_done_task(task, reader))}{name_council('  moot month did')}")
    for work in answer.others:
        print_lines(f"{clean_text(messages.describe_work_of_member(work, reader))}{name_council('  moot month yes')}")
        for item in work.did:
            print_lines(f"  {clean_text(describe_done_task(item, reader))}")
    return None


def _suggest_command(client: Client, line: CouncilLine, answer: MonthPlanAnswer) -> str:
    """Return the `moot` command line to suggest next to a member who helps to plan who does which work in a month.

    An example is `moot ballot cast ...` while members are asked how many hours they can give.
    """
    if answer.step == "answer" and answer.ballot is not None:
        label = command_argument(client, line.council, answer.ballot.ballot, answer.title, "ballot")
        return suggest_answer(f"moot ballot cast {label}", answer.ballot.ballot, "")
    if answer.step in ("agree", "agreed") and answer.proposal is not None:
        label = command_argument(client, line.council, answer.proposal, answer.title, "proposal")
        return suggest_agreement(answer.proposal, label) if answer.step == "agree" else f"moot show {label}"
    if answer.step == "answered" and answer.ballot is not None:
        return (
            f"moot ballot show {command_argument(client, line.council, answer.ballot.ballot, answer.title, 'ballot')}"
        )
    return {"tasks": "moot rota task Cooking daily", "ask": "moot month ask", "list": "moot month propose"}.get(
        answer.step, "moot rota list"
    )


@command.command("ask")
@click.argument("title", required=False)
@_month_option
@click.option(
    "--hours",
    type=click.IntRange(1, 100_000),
    metavar="N",
    help="How many hours the month's tasks need in total.  [default: an estimate from how long the tasks took before]",
)
@click.option("--in", "within", metavar="SPAN", help="The time that is allowed for answers, such as 3d.")
@click.option("--deadline", metavar="TIME", help='The deadline for answers, in your local time, such as "Friday 8pm".')
@council_option
@wait_options("the question is open for answers")
@signing_options
@json_option
@pass_command_context
def ask(
    caller: CommandContext,
    title: str | None,
    month: str | None,
    hours: int | None,
    within: str | None,
    deadline: str | None,
    wait: bool,
    seconds: float | None,
) -> None:
    """Ask everyone how many hours they can give in a month.

    The question takes the form of a vote, so members use `moot vote` to answer. Everyone can see the answers.

    Arguments:
        TITLE: A name for the month's plan, such as "The kitchen in May".

    JSON: the BallotAnswer.
    """
    from folkmoot.cli.actions.ballots.ballot_opening import open_ballot

    if within is not None and deadline is not None:
        raise click.UsageError("Give the deadline with --in SPAN or with --deadline TIME, not both.")
    signer = unlock_signer(caller, members_only=True)
    answer = _get_own_plan(signer, month)
    language = terminal_reader().language
    if not answer.times:
        raise Refused(
            "month-tasks", "There are no tasks in that month. Add one first, such as: moot rota task Cooking daily"
        )
    unset = dict.fromkeys(("proposal", "admit", "remove", "motion", "elect", "committee", "rule", "parts"))
    flags = dict.fromkeys(("everybody", "adopt", "hidden", "secret"), False)
    heading = language.gettext("Hours")
    params = {
        **unset,
        **flags,
        **dict.fromkeys(("settings", "weights", "classes", "shares", "options"), ()),
        "seats": 1,
        "openly": True,  # pledges are public, since the rota is built from them
        "need": (f"{heading}={hours or answer.hours}",),
        "days": (date.fromisoformat(answer.first), date.fromisoformat(answer.last)),
        "within": within,
        "deadline": deadline,
    }
    plan_title = title or answer.title
    ballot = open_ballot(signer, plan_title, messages.describe_tasks(answer, language), params)
    opened = wait_for_ballot(signer.client, signer.path, ballot, "accepted" if wait else None, seconds)
    if caller.as_json:
        return print_json(opened)
    print_lines(
        f"You asked everyone: '{one_line(plan_title, 200)}', {pluralize(hours or answer.hours, 'hour')} in all. Members can answer until {format_deadline(opened.deadline)}."
    )
    print_lines(
        make_pasteable(
            f"  {suggest_vote(opened, command_argument(signer.client, signer.council.council, ballot, opened.title, 'ballot'))}"
        )
    )
    return None


@command.command("propose", short_help="Propose a rota for the month.")
@_month_option
@signs_in_council
def propose(caller: CommandContext, month: str | None) -> None:
    """Propose a rota for the month, based on the hours that each member can give.

    By proposing the rota, you also agree to it. The rota applies once enough members have agreed.

    JSON:
        proposal: The id of the proposal.
        list: The id of the list of shifts.
        motion: The id of the motion to adopt the rota.
        attached: The key with which a script agrees to the rota, as in `moot assent ID --attached KEY`. Null if someone
            else has attached something too.
    """
    signer = unlock_signer(caller, members_only=True)
    answer = _get_own_plan(signer, month)
    if answer.next is None or not answer.next.people:
        next_step = terminal_reader().language.gettext(messages.NEXT_STEPS[answer.step])
        raise Refused(
            "month-list",
            f"There is no rota to propose yet. {next_step} {_suggest_command(signer.client, signer.council, answer)}",
        )
    proposed = propose_list(signer, answer.next)
    if caller.as_json:
        return print_json(proposed._asdict())
    print_lines(clean_text(answer.next.text.partition("\n")[0]))
    label = command_argument(signer.client, signer.council.council, proposed.proposal, answer.title, "proposal")
    agreeing = suggest_agreement(proposed.proposal, label, proposed.attached)
    print_lines(f"The rota applies once enough members agree. To agree: {agreeing}")
    return None


@command.command("did", short_help="Record the hours that you spent on your tasks.")
@click.argument("length", required=False)
@click.option("--task", metavar="NAME", help="Record the hours for only one task, such as Cooking.")
@signs_in_council
def did(caller: CommandContext, length: str | None, task: str | None) -> None:
    """Record the hours that you spent on your tasks in the rota.

    By default, the command records each task's usual duration.

    Arguments:
        LENGTH: How long the work actually took, such as 1h30m, if that differs from the usual duration.

    JSON:
        entries: The ids of the new entries.
    """
    signer = unlock_signer(caller, members_only=True)
    answer = _get_own_plan(signer, None)
    reader = terminal_reader(signer.me.membership)
    entries: list[str] = []
    if not answer.done:
        raise Refused(
            "month-did", "There is nothing to record: you have no tasks in the rota so far, or have recorded them all."
        )
    minutes, rest = (0, 0) if length is None else divmod(parse_duration(length), _SECONDS_PER_MINUTE)
    if length is not None and (rest or not 0 < minutes <= MAX_ENTRY_MINUTES):
        raise Refused("hours-length", "Enter whole minutes, and at most 13 hours, such as 2h or 1h30m.")
    tasks = sorted({one.task for one in answer.done if task is None or one.task.casefold() == task.casefold()})
    if not tasks or (minutes and len(tasks) > 1):
        task_names = ", ".join(clean_text(one_line(one, 60)) for one in sorted({one.task for one in answer.done}))
        raise Refused(
            "month-task",
            f"The tasks that you did: {task_names}. Name the one that you mean: moot month did 2h --task NAME",
        )
    for one in [one for one in answer.done if one.task in tasks]:
        duration = minutes or one.minutes
        lines = sorted([(MEMBER_ACCOUNT, signer.membership, duration), (COMMON_ACCOUNT, b"", -duration)])
        entries.append(signer.sign("book.entry", day=one.day, unit=MINUTES, lines=lines, text=one.task))
        if not caller.as_json:
            print_lines(clean_text(describe_done_task(type(one)(one.day, one.task, duration), reader)))
    return caller.print_answer(
        {"entries": entries}, "Recorded. This counts once someone else confirms it: moot month yes"
    )


@command.command("yes")
@_month_option
@signs_in_council
def yes(caller: CommandContext, month: str | None) -> None:
    """Confirm all the hours that other members have recorded for the month.

    JSON:
        entries: The ids of the confirmed entries.
    """
    signer = unlock_signer(caller, members_only=True)
    answer = _get_own_plan(signer, month)
    reader = terminal_reader(signer.me.membership)
    if not answer.others:
        raise Refused(
            "month-yes",
            "There is nothing to confirm for this month. For other entries: moot hours list. To dispute an entry: moot hours no ENTRY",
        )
    signer.show_summary(*({"Confirm": messages.describe_work_of_member(work, reader)} for work in answer.others))
    for work in answer.others:
        signer.sign("book.sign", entries=work.entries)
        if not caller.as_json:
            print_lines(clean_text(messages.describe_work_of_member(work, reader)))
    if caller.as_json:
        return print_json({"entries": [entry for work in answer.others for entry in work.entries]})
    return None
