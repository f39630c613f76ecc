"""Build the translated texts for sharing out a council's surplus money by hours worked and by how hard the work was.

These are the proposal's title and text, notes on who or what is left out, and the status of each person's payment.
"""

from collections.abc import Sequence
from datetime import date
from typing import Final

from msgspec.structs import replace

from folkmoot.features.accounts.amounts_messages import format_duration
from folkmoot.features.accounts.surplus_sharing import format_period as of_days
from folkmoot.features.accounts.surplus_sharing import format_share, format_total
from folkmoot.features.till.surplus_schemas import AgreedAnswer, DoneAnswer, HeavyAnswer, PaidAnswer, ShareAnswer
from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.views.messages import hooks
from folkmoot.views.messages.reader_context import Reader

EXPLANATION: Final = gettext_noop(
    "Work for all of us counts by how long it took and how hard it was. The shares add up to the whole sum, to the last cent. We agree on them once, as a text."
)
TAX_NOTICE: Final = gettext_noop(
    "To the tax office, this is pay or a share of profits, and some associations are not allowed to give either. This rule is not about people who cannot work: we first decide what everyone needs."
)


def build_title(amount: int, unit: str, days: tuple[date, date], reader: Reader) -> str:
    """Return the title of a proposal to share out a surplus.

    amount: in the smallest coin of the currency `unit`.
    days: the first and the last day whose hours count.
    """
    language = reader.language
    first, last = (language.format_calendar_day(day.isoformat(), reader.now) for day in days)
    total = language.money(amount, unit)
    return language.gettext("%(amount)s for our work from %(first)s to %(last)s", amount=total, first=first, last=last)


def add_proposal_text(
    answer: ShareAnswer, ratings: HeavyAnswer, names: Sequence[str], days: tuple[date, date], reader: Reader
) -> ShareAnswer:
    """Return a plan for sharing out a surplus (`answer`), with `text` set to the proposal that members will decide on.

    The proposal lists the ratings, everyone's share and the total.

    ratings: how hard each task was rated.
    names: the people's names, in the order of the shares.
    days: the first and the last day whose hours count.
    """
    language = reader.language
    parts = zip(names, answer.parts, strict=True)
    lines = [
        language.gettext(
            "We share out a surplus by how long each of us worked for all of us, and how hard the work was."
        ),
        of_days(*days),
        "",
        language.gettext("How hard each task is, by its middle rating in this vote: %(vote)s", vote=ratings.ballot),
        *(f"- {task}: {mark}" for task, mark in ratings.marks.items()),
        "",
        language.gettext("What each of us gets, by hours times rating:"),
        *(
            format_share(name, part.amount, answer.unit, format_duration(part.minutes, language))
            for name, part in parts
        ),
        format_total(answer.amount, answer.unit),
        "",
        language.gettext(TAX_NOTICE),
    ]
    return replace(answer, text="\n".join(lines))


def describe_unrated_tasks(done: Sequence[DoneAnswer], language: Language) -> str:
    """Name the tasks that earn no share of a surplus because members did not rate how hard they are.

    Returns an empty string if there are none.
    """
    if not done:
        return ""
    nameless = language.gettext("without a description")
    labels = [f"{work.task or nameless} ({format_duration(work.minutes, language)})" for work in done]
    return language.gettext(
        "This has no rating in that vote and does not count: %(what)s.", what=language.format_list(labels)
    )


def describe_former_members(answer: ShareAnswer, language: Language) -> str:
    """Name the people who get no share of a surplus because they have left the council. Empty if there are none."""
    if not answer.left:
        return ""
    return language.gettext(
        "Not included, because they have left: %(people)s.", people=language.format_list(answer.left)
    )


def describe_payment(share: PaidAnswer, agreed: AgreedAnswer, language: Language) -> str:
    """Describe what someone gets from a surplus that was shared out, and whether they have received it.

    share: their share.
    agreed: the adopted text that shares out the surplus.
    """
    values = {"name": share.who.name, "amount": language.money(share.amount, agreed.unit)}
    match share.state:
        case "open":
            return language.gettext("%(name)s: %(amount)s", **values)
        case "waits":
            return language.gettext("%(name)s: %(amount)s. Another treasurer has to confirm this.", **values)
        case "owed":
            return language.gettext("%(name)s: %(amount)s. Not paid yet.", **values)
        case "given":
            return language.gettext("%(name)s: %(amount)s. Paid. Waiting for them to confirm.", **values)
        case "done":
            return language.gettext("%(name)s: %(amount)s. Received.", **values)


REFUSED: Final = hooks.refusal_messages.provide(
    {
        "effort-vote": gettext_noop("That vote did not ask how hard each task is, or it is still open."),
        "effort-hours": gettext_noop(
            "None of the hours recorded for all of us on these days has a rating in this vote. Tasks need the same names there as in the time bank."
        ),
    }
)
