"""The pages of quick questions."""

from datetime import UTC, date, datetime, timedelta, tzinfo
from functools import partial
from typing import Any, Final

from litestar import Response, get
from litestar.params import FromPath, FromQuery
from msgspec import Struct

from folkmoot.features.quick import messages, queries
from folkmoot.features.quick.schemas import QuickAnswer
from folkmoot.formats.parsing.dates import day_start, next_day_start, today
from folkmoot.views.messages.reader_context import Reader
from folkmoot.web import hooks
from folkmoot.web.components.discussion.discussion import build_discussion
from folkmoot.web.hooks import AnswerForm
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.ids import parse_operation_id
from folkmoot_protocol.time_units import HOUR_MS

_MAX_EARLIER: Final = 10
"""The maximum number of earlier questions below the form."""
_END_HOURS: Final = (13, 18, 20, 22)
_DAY_BUTTONS: Final = 14
"""The number of days that have a button. People type later ones."""
_MAX_DAYS_AHEAD: Final = 3 * 366
_MIN_HOURS: Final = 2
"""The shortest time from asking a question to the end that the form suggests, in hours."""


def build_text_functions(reader: Reader) -> dict[str, Any]:
    """Return the helper functions that templates call to describe a quick question's answers and result, by name."""
    return {
        "choice_words": partial(messages.format_answer, reader=reader),
        "mine": partial(messages.describe_own_answers, reader=reader),
        "result": partial(messages.describe_result, reader=reader),
        "rest": _join_unanswered_indexes,
        "sorted": messages.sort_answers,
    }


def _join_unanswered_indexes(question: QuickAnswer) -> str:
    """Return the indexes of the options that the reader has not answered yet, such as `"0 2"`."""
    return " ".join(str(index) for index, choice in enumerate(question.choices) if choice.mine is None)


@get("/c/{council:str}/quick", sync_to_thread=False)
def ask(visit: VisitDependency, title: FromQuery[str] = "", sort: FromQuery[str] = "yes") -> Response[str]:
    """Show the form for a new question, filled in as for `build_question_form`, and the earlier questions."""
    reader = get_reader(visit)
    earlier = queries.list_questions(visit.service, visit.council, visit.me, reader.now, most=_MAX_EARLIER)
    context = {**build_question_form(visit, title, sort), **build_text_functions(reader)}
    return render_page(visit, "quick.html", "now", it=None, before=earlier, **context)


def build_question_form(visit: Visit, title: str = "", kind: str = "yes") -> dict[str, Any]:
    """Return the variables of `quick_form.html`.

    title: the initial text of the question.
    kind: the preselected type of answer: `yes` (yes or no), `words` (options that the asker types), `days` (dates) or
        `ideas` (members' own suggestions).
    """
    reader = get_reader(visit)
    times, default_time = list_end_times(reader.now, reader.language.zone)
    first = today(reader.now, reader.language.zone)
    return {
        "filled": (title, kind),
        "ends": times,
        "usual": default_time,
        "evening": next(
            time for time in times if time >= next_day_start(reader.now, reader.language.zone) + 20 * HOUR_MS
        ),
        "days": [_describe_day(first + timedelta(days=number), reader) for number in range(_DAY_BUTTONS)],
        "later": (first + timedelta(days=_DAY_BUTTONS), first + timedelta(days=_MAX_DAYS_AHEAD)),
    }


def _describe_day(day: date, reader: Reader) -> tuple[str, str, str]:
    """Return a day as an option of the form for a poll about dates: (ISO date, weekday, date without the year)."""
    language = reader.language
    text = day.isoformat()
    return (
        text,
        language.get_weekday_name(day.weekday()),
        language.format_calendar_day(text, day_start(text, language.zone) + 12 * HOUR_MS),
    )


@get("/c/{council:str}/quick/{ask:str}", sync_to_thread=False)
def show_quick_question(visit: VisitDependency, ask: FromPath[str]) -> Response[str]:
    """Show a question with its responses and comments."""
    reader = get_reader(visit)
    id = parse_operation_id(ask)
    question = queries.build_question(visit.service, visit.council, id, visit.me, reader.now)
    return render_page(
        visit,
        "quick.html",
        "now",
        it=question,
        discussion=build_discussion(visit, id, id),
        **build_text_functions(reader),
    )


def list_end_times(now: int, zone: tzinfo | None) -> tuple[list[int], int]:
    """Return the deadlines that the form for a quick question offers, and the default one, all in ms.

    They are in about an hour, at fixed hours of today and tomorrow, and at 8 pm on each of the six days after that.
    """
    local_now = datetime.fromtimestamp(now / 1000, UTC).astimezone(zone)
    soon = (local_now + timedelta(hours=1)).replace(minute=0 if local_now.minute < 30 else 30, second=0, microsecond=0)
    candidates: list[datetime] = []
    for days_ahead in range(8):
        day = local_now + timedelta(days=days_ahead)
        hours = _END_HOURS if days_ahead < 2 else (20,)
        candidates += [datetime(day.year, day.month, day.day, hour, tzinfo=zone) for hour in hours]
    later = [round(moment.timestamp() * 1000) for moment in candidates if moment.timestamp() > soon.timestamp()]
    default_time = next(time for time in later if time >= now + _MIN_HOURS * HOUR_MS)
    return [round(soon.timestamp() * 1000), *later], default_time


class _QuestionState(Struct, frozen=True):
    """The state of a quick question, which a phone checks before it submits an answer that it queued while offline.

    now: the server's time, in ms.
    until: when the question ends, in ms, or 0 if it was withdrawn.
    said: the index of each option -> when the reader responded to it. If only one option can be chosen, all have the
        same time.
    """

    now: int
    until: int
    said: dict[int, int]


@get("/c/{council:str}/quick/{ask:str}/stands", sync_to_thread=False)
def get_question_state(visit: VisitDependency, ask: FromPath[str]) -> _QuestionState:
    """Return a question's deadline, and when the reader answered it."""
    now = get_reader(visit).now
    question = queries.get_question(visit.council, parse_operation_id(ask))
    answer_times = question.times.get(visit.me, {})
    if answer_times and not question.several:
        answer_times = dict.fromkeys(range(max(1, len(question.asked.answers))), max(answer_times.values()))
    return _QuestionState(now, 0 if question.back else question.until, answer_times)


@hooks.build_new_form.implement
def build_new_form(visit: Visit) -> AnswerForm | None:
    """Return the form for a quick question, if the reader has someone to ask."""
    can_ask = visit.council.head.members[visit.me].seat is None and len(visit.council.head.members) > 1
    return AnswerForm("quick_form.html", {**build_question_form(visit), "before_id": "new-"}) if can_ask else None


ROUTES = hooks.page_routes.provide([ask, show_quick_question, get_question_state])
