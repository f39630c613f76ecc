"""Share out regular tasks, such as cooking and cleaning."""

from collections.abc import Callable, Sequence
from itertools import groupby
from typing import Final

import click

from folkmoot.cli.actions.answer_hints import suggest_agreement
from folkmoot.cli.actions.signing import Signer, connect_as_member, unlock_signer
from folkmoot.cli.terminal.advice import print_advice
from folkmoot.cli.terminal.common_options import in_council, signs_in_council
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import clean_text, now_ms, one_line, pluralize, print_json, print_lines
from folkmoot.cli.terminal.full_names import check_named_in_full
from folkmoot.cli.terminal.reader_language import terminal_reader
from folkmoot.cli.terminal.selection import command_argument
from folkmoot.errors import Refused
from folkmoot.features.rota.lists_command import propose_list
from folkmoot.features.rota.messages import describe_fault, describe_next_turn, describe_schedule, format_span
from folkmoot.features.rota.schemas import NextShiftsAnswer, RotaAnswer, ShiftAnswer
from folkmoot.formats.parsing.dates import parse_future_day, today
from folkmoot.support.system.shell import quote_argument
from folkmoot.support.white_space import collapse_spaces

_DAYS: Final = ("monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday")
_QUARTERS: Final = {"whole": 4, "three-quarters": 3, "half": 2, "quarter": 1, "none": 0}
_MAX_SHOWN: Final = 20


@click.group("rota", short_help="Share out regular tasks, such as cooking and cleaning.")
def command() -> None:
    """Share out regular tasks, such as cooking and cleaning.

    \b
    1. Add each task:                          moot rota task
    2. Everyone says how hard each task is:    moot rota say
    3. Propose a rota with fair shares:        moot rota propose

    The rota applies once enough members have agreed to it.
    """


def _fetch_rota(signer: Signer) -> RotaAnswer:
    return signer.client.get(f"{signer.path}/rota/{signer.me.membership}", RotaAnswer)


@command.command("list", short_help="Show your next shift, and then the whole rota.")
@in_council
def list_(caller: CommandContext) -> None:
    """Show your next shift, and then the whole rota.

    The command also lists all tasks, and shows who is looking for a replacement.

    JSON: the RotaAnswer.
    """
    client, council, me = connect_as_member(caller)
    answer = client.get(f"/v1/councils/{council}/rota/{me}", RotaAnswer)
    if caller.as_json:
        return print_json(answer)
    reader = terminal_reader(me)
    print_lines(clean_text(describe_next_turn(_list_own_shifts(answer, me), today(now_ms()), reader)))
    groups = [list(group) for _, group in groupby(answer.shifts, lambda shift: (shift.day, shift.task))]
    for shifts in groups[:_MAX_SHOWN]:
        _print_shifts(shifts, me)
    for proposed in answer.proposed:
        label = command_argument(client, council, proposed.proposal, None, "proposal")
        print_lines(
            f"{clean_text(proposed.by.name)} has proposed a rota for {format_span(proposed.first, proposed.last, reader)}. To see it: moot show {label}"
        )
        for fault in proposed.faults[:_MAX_SHOWN]:
            print_lines(f"  {clean_text(describe_fault(fault, reader))}")
    for task in answer.tasks:
        print_lines(f"{clean_text(one_line(task.task, 60))}: {describe_schedule(task, reader.language)}; {task.sort}")
    if not answer.tasks:
        print_advice("There are no tasks yet. To add one: moot rota task Cooking daily")
    return None


def _print_shifts(shifts: Sequence[ShiftAnswer], me: str) -> None:
    """Print who does one task on one day, and any requests for a replacement.

    Also tell the user if someone else has taken over their shift, or was quicker to take one that they wanted.

    shifts: all shifts of that task on that day.
    """
    day = shifts[0].day
    task = one_line(shifts[0].task, 60)
    names = ["no one yet" if shift.who is None else shift.who.name for shift in shifts]
    print_lines(f"{day}  {clean_text(task)}: {clean_text(', '.join(names))}")
    for shift, name in zip(shifts, names, strict=True):
        if not shift.finished and (shift.offer or shift.who is None):
            needed = f"{name} needs a replacement" if shift.who else "Someone is needed"
            advice = f" To take over: moot rota take {day} {quote_argument(clean_text(task))}"
            print_lines(f"  {clean_text(needed)}.{'' if _is_second_place(shift, shifts, me) else advice}")
        if shift.late and shift.who:
            print_lines(f"  You wanted to take over, but {clean_text(name)} was faster.")
        if shift.instead and shift.who:
            print_lines(f"  {clean_text(name)} does this instead of you.")


def _is_second_place(shift: ShiftAnswer, shifts: Sequence[ShiftAnswer], me: str | None) -> bool:
    """Return whether the member `me` has another of the `shifts` with the same task and day."""
    others = (one for one in shifts if one != shift and (one.day, one.task) == (shift.day, shift.task))
    return any(one.who is not None and one.who.membership == me for one in others)


def _list_own_shifts(answer: RotaAnswer, me: str) -> list[ShiftAnswer]:
    return [shift for shift in answer.shifts if shift.who is not None and shift.who.membership == me]


@command.command("task", short_help="Add, change or remove a regular task.")
@click.argument("task")
@click.argument("days", nargs=-1, required=True)
@click.option(
    "--people", metavar="N", type=click.IntRange(1, 10), default=1, help="How many people do the task together."
)
@click.option(
    "--every",
    "weeks",
    metavar="WEEKS",
    type=click.IntRange(1, 8),
    default=1,
    help="How often the task is due. For example, 2 means every second week.",
)
@click.option(
    "--from",
    "since",
    metavar="DAY",
    help="With --every, say in which week the task is first due. Enter any date in that week.  [default: today]",
)
@signs_in_council
def task_(caller: CommandContext, task: str, days: Sequence[str], people: int, weeks: int, since: str | None) -> None:
    """Add, change or remove a regular task.

    For example:

    \b
      moot rota task Cooking monday thursday

    Arguments:
        TASK: The name of the task.
        DAYS: The days of the week on which the task is done. If the task is done every day, enter `daily`. To remove
            the task, enter `never`.

    JSON:
        operation: The id under which this action was recorded.
    """
    weekdays = _parse_days(days)
    start_day: str | None = None
    if since is not None:
        start_day = parse_future_day(since, now_ms())
    elif weeks != 1:
        start_day = today(now_ms()).isoformat()
    signer = unlock_signer(caller, members_only=True)
    name = _match_task(signer, task, may_be_new=bool(weekdays))
    operation = signer.sign("rota.task", task=name, days=weekdays, people=people, weeks=weeks, since=start_day)
    _print_recorded(caller, operation)


def _parse_days(names: Sequence[str]) -> list[int]:
    if list(names) == ["never"]:
        return []
    if list(names) == ["daily"]:
        return list(range(len(_DAYS)))
    days = set()
    for name in names:
        matches = [number for number, day in enumerate(_DAYS) if len(name) > 1 and day.startswith(name.casefold())]
        if not matches:
            raise Refused("rota-day", f"{name!r} is not a day of the week. Write days like monday, or daily or never.")
        days.add(matches[0])
    return sorted(days)


def _match_task(signer: Signer, raw_name: str, *, may_be_new: bool = False) -> str:
    """Return the name of the existing task that equals `raw_name` apart from case.

    may_be_new: if there is none, return the name as typed, instead of raising `Refused`.
    """
    name = collapse_spaces(raw_name)
    answer = _fetch_rota(signer)
    known = next((task.task for task in answer.tasks if task.task.casefold() == name.casefold()), None)
    if known is None and not may_be_new:
        raise Refused("rota-task", f"There is no task called {clean_text(name)!r}. To see the tasks: moot rota list")
    return known or name


def _print_recorded(caller: CommandContext, operation: str) -> None:
    caller.print_answer(
        {"operation": operation}, "Recorded. The next rota takes this into account. To propose it: moot rota propose"
    )


@command.command("say")
@click.argument("task")
@click.option(
    "--was",
    type=click.Choice(["heavy", "plain", "pleasant", "leading"]),
    help="How you find the task: hard ('heavy'), ordinary ('plain') or enjoyable ('pleasant'). Choose 'leading' if the task involves leading, teaching or representing others.",
)
@click.option("--can", type=click.Choice(["yes", "rather-not", "no"]), help="Whether you can do the task.")
@signs_in_council
def say_(caller: CommandContext, task: str, was: str | None, can: str | None) -> None:
    """Say how hard you find a task, and whether you can do it.

    For example:

    \b
      moot rota say Cooking --was heavy --can yes

    Arguments:
        TASK: The name of the task, as `moot rota list` shows it.

    JSON:
        operation: The id under which this action was recorded.
    """
    if was is None and can is None:
        raise click.UsageError("Say how hard the task is, with --was, or whether you can do it, with --can.")
    signer = unlock_signer(caller, members_only=True)
    can = None if can is None else can.replace("-", " ")
    _print_recorded(caller, signer.sign("rota.say", task=_match_task(signer, task), was=was, can=can))


@command.command("part", short_help="Set the size of your share of the tasks.")
@click.argument("part", type=click.Choice(list(_QUARTERS)))
@signs_in_council
def part_(caller: CommandContext, part: str) -> None:
    """Set the size of your share of the regular tasks.

    For example, 'whole' means as much as everyone else, and 'half' means half as much.

    JSON:
        operation: The id under which this action was recorded.
    """
    signer = unlock_signer(caller, members_only=True)
    _print_recorded(caller, signer.sign("rota.part", quarters=_QUARTERS[part]))


@command.command("never", short_help="Say on which days of the week you are never available.")
@click.argument("days", nargs=-1, required=True)
@signs_in_council
def never_(caller: CommandContext, days: Sequence[str]) -> None:
    """Say on which days of the week you are never available for shifts.

    You still do your full share of the tasks, but on other days.

    Arguments:
        DAYS: The days of the week, such as `tuesday friday`. To clear your list of unavailable days, enter `none`.

    JSON:
        operation: The id under which this action was recorded.
    """
    weekdays = [] if list(days) == ["none"] else _parse_days(days)
    _print_recorded(caller, unlock_signer(caller, members_only=True).sign("rota.week", never=weekdays))


@command.command("away", short_help="Say on which dates you are away.")
@click.argument("first")
@click.argument("last")
@signs_in_council
def away_(caller: CommandContext, first: str, last: str) -> None:
    """Say on which dates you are away, so that new rotas give you no shifts then.

    For example:

    \b
      moot rota away "1 March" "14 March"

    You keep any shifts that you already have. To find someone to take over such a shift, use `moot rota swap`.

    Arguments:
        FIRST: The first day on which you are away.
        LAST: The last day on which you are away.

    JSON:
        operation: The id under which this action was recorded.
    """
    days = parse_future_day(first, now_ms()), parse_future_day(last, now_ms())
    if days[1] < days[0]:
        raise Refused("rota-away", "The last day is before the first. Name the first day first.")
    signer = unlock_signer(caller, members_only=True)
    answer = _fetch_rota(signer)
    _print_recorded(caller, signer.sign("rota.part", away=[*answer.away, days]))
    for shift in [] if caller.as_json else _list_own_shifts(answer, signer.me.membership or ""):
        if days[0] <= shift.day <= days[1] and shift.offer is None and not shift.finished:
            task = clean_text(one_line(shift.task, 60))
            print_lines(
                f"You have a shift during that period. To find a replacement: moot rota swap {shift.day} {quote_argument(task)}"
            )


@command.command("propose", short_help="Propose the next rota, with a fair share for everyone.")
@click.option(
    "--weeks",
    metavar="N",
    type=click.IntRange(1, 12),
    default=4,
    show_default=True,
    help="How many weeks the rota covers.",
)
@click.option(
    "--from",
    "first",
    metavar="DAY",
    help="The first day of the rota. By default, the new rota starts the day after the current rota ends. If there is no current rota, the new one starts today, or tomorrow if it is already afternoon.",
)
@signs_in_council
def propose(caller: CommandContext, weeks: int, first: str | None) -> None:
    """Propose the next rota, with a fair share of the tasks for everyone.

    By proposing the rota, you also agree to it. The rota applies once enough members have agreed.

    JSON:
        proposal: The id of the proposal.
        list: The id of the list of shifts.
        motion: The id of the motion to adopt the rota.
        attached: The key with which a script agrees to the rota, as in `moot assent ID --attached KEY`. Null if someone
            else has attached something too.
    """
    signer = unlock_signer(caller, members_only=True)
    start_day = _fetch_rota(signer).next if first is None else parse_future_day(first, now_ms())
    draft = signer.client.get(f"{signer.path}/next-rota?day={start_day}&weeks={weeks}", NextShiftsAnswer)
    if not draft.shifts or not draft.people:
        raise Refused(
            "rota-empty", "There are no tasks in that period. Add one first, such as: moot rota task Cooking daily"
        )
    proposed = propose_list(signer, draft)
    if caller.as_json:
        return print_json(proposed._asdict())
    print_lines(f"You proposed '{draft.title}', with {pluralize(len(draft.shifts), 'shift', 'shifts')}.")
    label = command_argument(signer.client, signer.council.council, proposed.proposal, draft.title, "proposal")
    agreeing = suggest_agreement(proposed.proposal, label, proposed.attached)
    print_lines(f"The rota applies once enough members agree. To agree: {agreeing}")
    return None


@command.command("swap", short_help="Ask for someone to take over one of your shifts.")
@click.argument("day", required=False)
@click.argument("task", required=False)
@signs_in_council
def swap(caller: CommandContext, day: str | None, task: str | None) -> None:
    """Ask for someone to take over one of your shifts.

    Arguments:
        DAY: The day of the shift, such as Friday. Without DAY, the command uses your next shift.
        TASK: The name of the task. You need this only if you have several shifts on that day.

    JSON:
        operation: The id under which this action was recorded.
    """
    signer = unlock_signer(caller, members_only=True)
    me = signer.me.membership
    shift = _pick_shift(
        signer, day, task, lambda shift: shift.who is not None and shift.who.membership == me and shift.offer is None
    )
    operation = _sign_swap(signer, shift)
    return caller.print_answer(
        {"operation": operation},
        f"You asked the others for a replacement. Until someone takes over, it is still your shift: {clean_text(one_line(shift.task, 60))}, {shift.day}.",
    )


@command.command("take", short_help="Take a shift that is unfilled, or that someone wants to give up.")
@click.argument("day", required=False)
@click.argument("task", required=False)
@signs_in_council
def take(caller: CommandContext, day: str | None, task: str | None) -> None:
    """Take a shift that is unfilled, or that someone wants to give up.

    To see these shifts, type `moot rota list`.

    Arguments:
        DAY: The day of the shift, such as Friday. Without DAY, you take the next available shift.
        TASK: The name of the task. You need this only if several shifts are available on that day.

    JSON:
        operation: The id under which this action was recorded.
    """
    signer = unlock_signer(caller, members_only=True)
    shift = _pick_shift(signer, day, task, lambda shift: shift.offer is not None or shift.who is None)
    offer = shift.offer or _sign_swap(signer, shift)
    operation = signer.sign("rota.take", swap=offer)
    return caller.print_answer(
        {"operation": operation}, f"This is your shift now: {clean_text(one_line(shift.task, 60))}, {shift.day}."
    )


def _sign_swap(signer: Signer, shift: ShiftAnswer) -> str:
    return signer.sign("rota.swap", list=shift.of, shift=shift.number)


def _pick_shift(signer: Signer, day: str | None, task: str | None, fits: Callable[[ShiftAnswer], bool]) -> ShiftAnswer:
    """Return the next shift that a command can act on, or the one on a certain day or with a certain task.

    fits: returns whether the command can act on a shift.
    """
    wanted_day = None if day is None else parse_future_day(day, now_ms())
    answer = _fetch_rota(signer)
    matches = [
        shift for shift in answer.shifts if not shift.finished and fits(shift) and wanted_day in (None, shift.day)
    ]
    if task is not None:
        matches = [shift for shift in matches if shift.task.casefold().startswith(task.casefold())]
        matches = [shift for shift in matches if shift.task.casefold() == task.casefold()] or matches
    if not matches:
        raise Refused("rota-shift", "There is no such shift. To see them all: moot rota list")
    matches = [shift for shift in matches if not _is_second_place(shift, answer.shifts, signer.me.membership)]
    if not matches:
        raise Refused("rota-shift", "You already do this task on that day, so someone else has to take this shift.")
    task_names = {shift.task for shift in matches if shift.day == matches[0].day}
    if len(task_names) > 1:
        tasks = ", ".join(one_line(name, 60) for name in sorted(task_names))
        raise Refused(
            "rota-shift",
            f"There are several shifts on {matches[0].day}: {tasks}. Add the day and the name of the task.",
        )
    if task is not None:
        check_named_in_full(task, [matches[0].task])
    return matches[0]
