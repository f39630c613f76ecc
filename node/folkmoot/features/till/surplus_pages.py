"""The page for sharing out a surplus of money among members, by their hours and by how hard their work was.

It covers three steps: a vote that rates how hard each task is, a proposal with each member's amount, and the payments
once that proposal is adopted.
"""

from datetime import date
from typing import Any

from litestar import Response, get
from litestar.params import FromQuery

from folkmoot.errors import Refused
from folkmoot.features.accounts.amounts import UnclearAmount, guess_currency, list_currencies, parse_amount
from folkmoot.features.accounts.amounts_messages import describe_amount_error, format_duration
from folkmoot.features.accounts.currency_queries import find_usual_currency
from folkmoot.features.till import surplus_messages as words
from folkmoot.features.till import surplus_queries as views
from folkmoot.features.till.surplus_schemas import AgreedAnswer, EffortAnswer, HeavyAnswer, PaidAnswer
from folkmoot.formats.parsing.dates import today
from folkmoot.web import hooks
from folkmoot.web.error_messages import describe_refusal as refusal
from folkmoot.web.pages.new_ballot_or_proposal import can_open_ballot, suggest_ballot_deadlines
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.ids import format_operation_id

_MAX_TASKS = 20


@get("/c/{council:str}/effort", sync_to_thread=False)
def show_surplus(
    visit: VisitDependency,
    vote: FromQuery[str] = "",
    amount: FromQuery[str] = "",
    unit: FromQuery[str] = "",
    since: FromQuery[date | None] = None,
    until: FromQuery[date | None] = None,
) -> Response[str]:
    """Show the page for sharing out a surplus, with a draft of the proposal if `vote` is given.

    vote: the id of the ballot that rated how hard each task is.
    amount, unit: the surplus as typed, and its currency.
    since, until: the first and the last day whose hours count.
    """
    reader = get_reader(visit)
    council = visit.council
    effort = views.build_effort(visit.service, council, visit.names)
    day = today(reader.now, reader.language.zone)
    days = since or views.suggest_first_day(visit.service, council, effort, day), until or day
    deadlines, default_deadline = suggest_ballot_deadlines(visit)
    treasurers = council.book.keepers()
    is_treasurer = visit.me in treasurers
    return render_page(
        visit,
        "surplus.html",
        "us",
        it=effort,
        how=reader.language.gettext(words.EXPLANATION),
        is_not=reader.language.gettext(words.TAX_NOTICE),
        votes=[(ratings, _format_marks(ratings)) for ratings in effort.votes],
        others=reader.language.format_list(
            [visit.names.person(member).name for member in sorted(treasurers - {visit.me})]
        ),
        agreed=[_build_agreed_view(visit, agreed, is_treasurer=is_treasurer) for agreed in effort.agreed],
        tasks=[(work.task, format_duration(work.minutes, reader.language)) for work in effort.done[:_MAX_TASKS]],
        draft=_build_draft(visit, vote, amount, unit, days, effort) if vote else None,
        format_duration=format_duration,
        asked={"vote": vote, "amount": amount, "since": days[0].isoformat(), "until": days[1].isoformat()},
        unit=unit or find_usual_currency(council),
        currencies=[] if find_usual_currency(council) else list_currencies(reader.language.code),
        usual=guess_currency(visit.browser.headers.get("accept-language", "")),
        may_ask=can_open_ballot(visit) and not council.head.forming,
        soon=not council.charter.durations.notice,
        ends=deadlines,
        ends_usually=default_deadline,
        today=day.isoformat(),
    )


def _format_marks(ratings: HeavyAnswer) -> str:
    return ", ".join(f"{task} {mark}" for task, mark in ratings.marks.items())


def _build_draft(
    visit: Visit, vote: str, amount: str, unit: str, days: tuple[date, date], effort: EffortAnswer
) -> dict[str, Any]:
    """Return the template variables for the draft of a proposal to share out a surplus.

    The variable `fault` says why there is no draft, or is None.

    vote: the id of the ballot that rated the tasks.
    amount: as someone typed it.
    days: the first and the last day whose hours count.
    effort: the votes on how hard each task is.
    """
    reader = get_reader(visit)
    money = parse_amount(amount, unit or find_usual_currency(visit.council))
    if isinstance(money, UnclearAmount):
        return {"fault": describe_amount_error(money, reader.language)}
    try:
        draft = views.draft_share(
            visit.service, visit.council, visit.names, reader, vote, money.amount, money.unit, days
        )
    except Refused as refused:
        if refused.rule == "effort-hours" and not views.has_work_between(visit.service, visit.council, *days):
            return {
                "fault": reader.language.gettext(
                    "No hours of work for all of us are confirmed for these days. Choose other days."
                )
            }
        return {"fault": refusal(refused.rule, reader.language)}
    return {
        "fault": None,
        "it": draft,
        "notes": [
            note
            for note in (
                words.describe_unrated_tasks(draft.without, reader.language),
                words.describe_former_members(draft, reader.language),
            )
            if note
        ],
    }


def _build_agreed_view(visit: Visit, agreed: AgreedAnswer, *, is_treasurer: bool) -> dict[str, Any]:
    """Return the template variables for an adopted proposal to share out a surplus, and for its payments.

    is_treasurer: whether the reader is a treasurer. If so, `to_pay` in the result lists the payments they can make.
    """
    me = format_operation_id(visit.me)
    language = get_reader(visit).language
    to_pay: list[PaidAnswer] = []
    if is_treasurer:
        for part in agreed.parts:
            is_owed_to_another = part.state == "owed" and part.who.membership != me
            if part.state == "open" or is_owed_to_another:
                to_pay.append(part)
    return {
        "it": agreed,
        "parts": [words.describe_payment(part, agreed, language) for part in agreed.parts],
        "to_pay": to_pay,
    }


ROUTES = hooks.page_routes.provide([show_surplus])
