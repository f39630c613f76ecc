"""Format the texts for a monthly work plan: the tasks that are due, and the hours that members offer."""

import re
from collections.abc import Sequence
from typing import Final

from folkmoot.features.accounts.amounts_messages import format_duration
from folkmoot.features.month.schemas import GivesAnswer, MonthPlanAnswer, OthersAnswer
from folkmoot.formats.i18n.languages import Language, gettext_noop, list_month_names
from folkmoot.views.messages import hooks
from folkmoot.views.messages.ballots.pledges import describe_pledge_result
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.schemas.ballots import GivenLine

STEPS: Final = {
    "tasks": gettext_noop("What needs doing"),
    "answer": gettext_noop("How many hours each of us can give"),
    "list": gettext_noop("Who does what"),
    "agree": gettext_noop("We agree on it"),
    "do": gettext_noop("Done and recorded"),
}
"""The steps in which members plan a month of work, in order, and their headings."""
NEXT_STEPS: Final = {
    "tasks": gettext_noop("List what needs doing."),
    "ask": gettext_noop("Ask how many hours each of us can give."),
    "answer": gettext_noop("Say how many hours you can give."),
    "answered": gettext_noop("You have said how many hours you can give. Now it is up to the others."),
    "list": gettext_noop("We know how many hours each of us can give. Check the rota, and propose it."),
    "agree": gettext_noop("Check the rota. It applies once enough of us agree."),
    "agreed": gettext_noop("You agree. Now it is up to the others."),
    "do": gettext_noop("The rota is agreed. After each task, record your hours."),
}
"""What a member has to do next in each step of planning a month of work, as a sentence."""
_HOUR: Final = 60


def format_hours(number: int, language: Language) -> str:
    """Format a number of hours, such as `120 hours`."""
    return format_duration(number * _HOUR, language)


def name_month(month: int, previous: tuple[str, int] | None, language: Language) -> str:
    """Return a title for a month's work plan, such as `Kitchen rota for May`.

    If there is a previous plan, its title is reused with the name of the month replaced.

    month: 1 to 12.
    previous: the title and the month of the previous plan, or None.
    """
    if previous is None:
        return language.gettext("Kitchen rota for %(month)s", month=language.get_month_name(month))
    title, previous_month = previous
    # The last plan may have been named in another language.
    names = [
        (language.get_month_name(previous_month), language.get_month_name(month)),
        *zip(list_month_names(previous_month), list_month_names(month), strict=True),
    ]
    for old, new in names:
        renamed, replacements = re.subn(rf"\b{re.escape(old)}\b", new, title)
        if replacements:
            return renamed
    return title


def describe_tasks(answer: MonthPlanAnswer, language: Language) -> str:
    """Describe how often each task is due in a month, for the members who are asked how many hours they can work."""
    tasks = language.join_parts([f"{task} {language.number(count)}" for task, count in answer.times])
    return language.gettext(
        "How often each task is due: %(what)s. If you give twice as many hours, you get twice as much to do.",
        what=tasks,
    )


def format_hours_by_member(pledges: Sequence[GivesAnswer], language: Language) -> str:
    """Format how many hours of work each member has promised for a month, such as `Ana 24, Ben 30`."""
    return language.join_parts([f"{pledge.who.name} {language.number(pledge.hours)}" for pledge in pledges])


def describe_plan(totals: GivenLine, pledges: Sequence[GivesAnswer], language: Language) -> str:
    """Describe how many hours of work a month's tasks need, and how many each member gives.

    The text is for the proposal with that month's list of shifts.

    totals: the sum of the hours that members offered, and how many are needed.
    pledges: the hours of each member.
    """
    sentences = [
        language.gettext("We need %(need)s.", need=format_hours(totals.need, language)),
        describe_pledge_result([totals], language),
        language.gettext("Hours from each of us: %(people)s.", people=format_hours_by_member(pledges, language)),
    ]
    if totals.enough is None:
        sentences.append(language.gettext("Shifts that no one covers stay open in the rota, for anyone to take."))
    return " ".join(sentences)


def describe_work_of_member(work: OthersAnswer, reader: Reader) -> str:
    """Summarize a member's work that awaits confirmation: `Ben did these 3 things for all of us: 2 hours.`"""
    language = reader.language
    return language.ngettext(
        "%(name)s did this for all of us: %(long)s.",
        "%(name)s did these %(number)s things for all of us: %(long)s.",
        len(work.did),
        name=work.who.name,
        number=len(work.did),
        long=format_duration(sum(task.minutes for task in work.did), language),
    )


REFUSED: Final = hooks.refusal_messages.provide(
    {"month": gettext_noop("That month does not exist, or it is over. Go back and choose another one.")}
)
