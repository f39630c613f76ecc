"""Format the texts about the rota (the plan of recurring tasks): schedules, lists of shifts, and problems with them."""

from collections import Counter
from collections.abc import Iterable, Sequence
from datetime import date, timedelta
from itertools import groupby
from typing import TYPE_CHECKING, Final

from folkmoot.features.accounts.amounts_messages import format_duration
from folkmoot.features.rota.schemas import DidAnswer, FaultAnswer, NextShiftsAnswer, ShiftAnswer, TaskAnswer
from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.views.messages import hooks
from folkmoot.views.messages.failure_reasons import PAGE_OUTDATED
from folkmoot.views.messages.hooks import OperationTexts
from folkmoot.views.messages.reader_context import Reader
from folkmoot_protocol.ids import parse_operation_id

if TYPE_CHECKING:
    from folkmoot.views.messages.people import PeopleNames

TASK_KINDS: Final = {
    "heavy": gettext_noop("hard"),
    "plain": gettext_noop("ordinary"),
    "pleasant": gettext_noop("pleasant"),
    "leading": gettext_noop("leading others"),
}
ABILITY_TEXTS: Final = {
    "yes": gettext_noop("I can do it"),
    "rather not": gettext_noop("I’d rather not"),
    "no": gettext_noop("I can’t do it"),
}
WORKLOADS: Final = {
    4: gettext_noop("as much as everyone else"),
    3: gettext_noop("three quarters of that"),
    2: gettext_noop("half of that"),
    1: gettext_noop("a quarter of that"),
    0: gettext_noop("nothing for now"),
}
_FAULT_TEXTS: Final = {
    "cannot": gettext_noop("%(name)s cannot do this: %(task)s, %(day)s."),
    "away": gettext_noop("%(name)s is away then: %(task)s, %(day)s."),
    "twice": gettext_noop("%(name)s is down twice: %(task)s, %(day)s."),
    "part": gettext_noop("%(name)s has since changed how much they do, or when they are here."),
    "uneven": gettext_noop("Another rota would be fairer, or respect more wishes."),
}
_WEEK: Final = 7


def describe_schedule(task: TaskAnswer, language: Language) -> str:
    """Describe on which days a task is done, and by how many people: `every day, 2 people`."""
    is_daily = len(task.days) == _WEEK
    days = (
        language.gettext("every day")
        if is_daily
        else language.format_list([language.get_weekday_name(day) for day in task.days])
    )
    parts = [days]
    if task.weeks > 1:
        parts.append(language.ngettext("every %(weeks)s week", "every %(weeks)s weeks", task.weeks, weeks=task.weeks))
    if task.people > 1:
        parts.append(language.ngettext("%(number)s person", "%(number)s people", task.people, number=task.people))
    return language.join_parts(parts)


def format_span(first: str, last: str, reader: Reader) -> str:
    """Format a period, such as `1 March to 28 March`."""
    language = reader.language
    return language.gettext(
        "%(first)s to %(last)s",
        first=language.format_calendar_day(first, reader.now),
        last=language.format_calendar_day(last, reader.now),
    )


def describe_fault(answer: FaultAnswer, reader: Reader) -> str:
    """Describe a problem with a list of shifts, such as a person who is away on the day of their shift."""
    day = "" if answer.day is None else reader.language.format_weekday_date(answer.day, reader.now)
    name = "" if answer.who is None else answer.who.name
    return reader.language.gettext(_FAULT_TEXTS[answer.kind], name=name, task=answer.task or "", day=day)


def group_shifts_by_day(
    shifts: Iterable[ShiftAnswer], reader: Reader
) -> list[tuple[str, str, list[tuple[str, list[ShiftAnswer]]]]]:
    """Group shifts by day and by task.

    Return for each day its date, such as `2027-03-01`, its name for the reader, and the tasks with their shifts.
    """
    return [
        (day, reader.language.format_weekday_date(day, reader.now), _group_by_task(group))
        for day, group in groupby(shifts, lambda shift: shift.day)
    ]


def _group_by_task(shifts: Iterable[ShiftAnswer]) -> list[tuple[str, list[ShiftAnswer]]]:
    return [(task, list(group)) for task, group in groupby(shifts, lambda shift: shift.task)]


def describe_next_turn(own_shifts: Sequence[ShiftAnswer], today: date, reader: Reader) -> str:
    """Describe when the reader's next shift is, and for which tasks.

    own_shifts: the reader's shifts from today on.
    """
    language = reader.language
    if not own_shifts:
        return language.gettext("Rota")
    tasks = language.format_list([shift.task for shift in own_shifts if shift.day == own_shifts[0].day])
    if own_shifts[0].day == today.isoformat() and not language.has_full_dates:
        return language.gettext("Your turn today: %(tasks)s.", tasks=tasks)
    return language.gettext(
        "Your next turn is on %(day)s: %(tasks)s.",
        day=language.format_weekday_date(own_shifts[0].day, reader.now),
        tasks=tasks,
    )


def describe_shift_counts(
    people: Sequence[tuple[str, int]], shifts: Iterable[Sequence[int]], names: "PeopleNames", reader: Reader
) -> str:
    """Describe how many shifts everyone has in a proposed list of shifts: `Ana 7, Ben 7, Cleo 4`."""
    counts = Counter(index for _, _, *assignees in shifts for index in assignees)
    language = reader.language
    labels = [names.person(parse_operation_id(id)).name for id, _ in people]
    order = sorted(range(len(labels)), key=lambda index: (labels[index].casefold(), index))
    return language.join_parts([f"{labels[index]} {language.number(counts[index])}" for index in order])


def describe_first_shifts(answer: NextShiftsAnswer, names: "PeopleNames", reader: Reader) -> str:
    """Describe when a proposed list of shifts begins, and who does what on that day.

    An example is `It begins on Thursday 24 December. Cooking: Ana`.
    """
    language = reader.language
    first = min((shift[0] for shift in answer.shifts), default=0)
    labels = [names.person(parse_operation_id(who)).name for who, _ in answer.people]
    day = (date.fromisoformat(answer.day) + timedelta(days=first)).isoformat()
    shifts = [
        (answer.tasks[task][0], labels[who[0]] if who else None)
        for offset, task, *who in answer.shifts
        if offset == first
    ]
    parts = [
        language.gettext(
            "%(task)s: %(people)s", task=task, people=_format_people([name for _, name in group], language)
        )
        for task, group in groupby(sorted(shifts, key=lambda shift: shift[0]), lambda shift: shift[0])
    ]
    return language.gettext(
        "It begins on %(day)s. %(shifts)s",
        day=language.format_weekday_date(day, reader.now),
        shifts=language.join_parts(parts),
    )


def build_list_title(first: date, last: date, reader: Reader) -> str:
    """Return the title of a proposal with a list of shifts, such as `Rota, 1 March to 28 March`.

    first, last: its first and last day.
    """
    return reader.language.gettext("Rota, %(days)s", days=format_span(first.isoformat(), last.isoformat(), reader))


def _format_people(names: Sequence[str | None], language: Language) -> str:
    """Join the names of the people who share a shift, such as `Ana, Ben and 1 more needed`.

    names: one item for each person who is needed; None if no one is assigned yet.
    """
    assigned = [name for name in names if name is not None]
    if not assigned:
        return language.gettext("no one yet")
    missing = len(names) - len(assigned)
    more = language.ngettext("%(number)s more needed", "%(number)s more needed", missing, number=missing)
    return language.format_list([*assigned, more] if missing else assigned)


def build_list_text(first: date, shifts: Iterable[tuple[int, str, str | None]], reader: Reader) -> str:
    """Return a list of shifts as the text of a proposal, grouped by day.

    shifts: for each, how many days after `first` it is, the task, and the person's name, in ascending order. The name
        is None if no one can do it.
    """
    language = reader.language
    lines = []
    for day, day_shifts in groupby(shifts, lambda shift: shift[0]):
        heading = language.format_weekday_date((first + timedelta(days=day)).isoformat(), reader.now)
        items = [
            language.gettext(
                "%(task)s: %(people)s", task=task, people=_format_people([name for *_, name in task_shifts], language)
            )
            for task, task_shifts in groupby(day_shifts, lambda shift: shift[1])
        ]
        lines.append("\n".join([heading, *(f"– {item}" for item in items)]))
    return "\n\n".join(lines)


def describe_done_task(done: DidAnswer, reader: Reader) -> str:
    """Describe a completed task: `Cooking, Monday 3 May: 2 hours`."""
    language = reader.language
    return language.gettext(
        "%(task)s, %(day)s: %(long)s",
        task=done.task,
        day=language.format_weekday_date(done.day, reader.now),
        long=format_duration(done.minutes, language),
    )


REFUSED: Final = hooks.refusal_messages.provide(
    {
        "rota-day": gettext_noop("That date does not exist. Choose one in the calendar."),
        "rota-long": gettext_noop("There is more to do than fits in one rota. Remove some tasks first."),
        "rota-swap": PAGE_OUTDATED,
        "rota-take": PAGE_OUTDATED,
    }
)
SIGNED: Final = hooks.operation_texts.provide({
    "rota.list": OperationTexts("made a rota", gettext_noop("You made a rota")),
    "rota.part": OperationTexts("said how much they do, or when they are away", gettext_noop("You said how much you do, or when you are away")),
    "rota.say": OperationTexts("said what a task is like, or whether they can do it", gettext_noop("You said what a task is like, or whether you can do it")),
    "rota.swap": OperationTexts("looks for someone to take over a shift", gettext_noop("You looked for someone to take over a shift")),
    "rota.take": OperationTexts("took a shift", gettext_noop("You took a shift")),
    "rota.week": OperationTexts("said how much they do, or when they are away", gettext_noop("You said how much you do, or when you are away")),
    "rota.task": OperationTexts("said what needs doing", gettext_noop("You said what needs doing")),
})  # fmt: skip
