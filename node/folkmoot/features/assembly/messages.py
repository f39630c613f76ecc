"""Sentences about assemblies: the invitation, the agenda, and the result of each item."""

from typing import Final, NamedTuple

from folkmoot.formats.documents.assembly_notice import add_clock_change
from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.formats.parsing.dates import today
from folkmoot.views.messages import hooks
from folkmoot.views.messages.ballots.assembly_rules import describe_majority, format_notice, format_span
from folkmoot.views.messages.ballots.ballot_outcomes import (
    describe_chosen,
    describe_lot,
    describe_other_minimum,
    describe_repeat_reason,
    describe_unwanted,
)
from folkmoot.views.messages.ballots.elections import (
    describe_candidates,
    describe_departed_winners,
    describe_dropped_winners,
)
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.failure_reasons import PAGE_OUTDATED
from folkmoot.views.messages.hooks import OperationTexts
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.phrases import format_task
from folkmoot.views.messages.reader_context import COUNTED, Reader, capitalize
from folkmoot.views.schemas.ballots import ResultLine
from folkmoot_protocol.council.assembly.agenda import AgendaItem
from folkmoot_protocol.council.assembly.charter_rules import AssemblyRules
from folkmoot_protocol.council.assembly.item_ballot import ItemBallot
from folkmoot_protocol.council.lapse_reasons import TOO_FEW_AGREED
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.time_units import DAY_MS, DAY_SECONDS

_SECOND: Final = 1000  # ms
_YEAR: Final = 366 * DAY_MS
VOTE_LABELS: Final = {"yes": gettext_noop("Yes"), "no": gettext_noop("No"), "abstain": gettext_noop("Abstention")}
"""The answers as the minutes record them."""
"""The answers to a question of an assembly -> their labels."""


class ResultText(NamedTuple):
    """The result of the vote on an agenda item, as text for people.

    headline: such as `Approved.`
    figures: such as `24 yes, 8 no, 2 abstentions`.
    turnout: how many members took part, and how many had to.
    """

    headline: str
    figures: str = ""
    turnout: str = ""


def build_paper_reader(at: int, language: Language) -> Reader:
    """Return the `Reader` (formatting context) for printed sheets, which makes dates include their year.

    at: a time near the dates to print, in ms. The reader's clock is set two years after it.
    """
    return Reader(at + 2 * _YEAR, None, language)


def format_time(at: int, reader: Reader) -> str:
    """Format the time `at` (ms) as `Tuesday 12 January, 7 pm`, in the time zone of the council's web pages."""
    language = reader.language
    day = language.format_weekday_date(today(at, language.zone).isoformat(), reader.now)
    return language.gettext("%(day)s, %(hour)s", day=day, hour=language.hour(at))


def describe_item(item: AgendaItem, rules: AssemblyRules | None, language: Language) -> str:
    """Describe how an agenda item is decided, such as `More than half of the votes` or `Election: treasurer`."""
    majority = None if rules is None else rules.find_majority(item.how)
    if majority is not None:
        return capitalize(describe_majority(majority, language), language)
    if item.office is not None:
        return language.gettext("Election: %(office)s", office=format_task(item.office, language))
    if item.version is not None:
        return language.gettext("A text")
    return language.gettext("Several answers to choose from")


def describe_notice(begins: int, confirmed_at: int, rules: AssemblyRules, reader: Reader) -> str:
    """Describe how much notice was given of an assembly, and how much the rules require.

    begins: when the assembly begins, in ms.
    confirmed_at: when the tellers confirmed receipt of the invitation, in ms.
    """
    language = reader.language
    seconds = (begins - confirmed_at) // _SECOND
    days = (today(begins, language.zone) - today(confirmed_at, language.zone)).days
    whole_days = add_clock_change(seconds, rules.notice) // DAY_SECONDS
    time = format_span(whole_days * DAY_SECONDS if whole_days > 0 else seconds, language)
    sentences = [
        language.gettext(
            "The server had the invitation on %(date)s at %(hour)s, %(time)s before the assembly.",
            date=language.date(confirmed_at, reader.now),
            hour=language.hour(confirmed_at),
            time=time,
        )
    ]
    if rules.notice:
        sentences.append(language.gettext("Required: %(time)s.", time=format_notice(rules, language)))
    if days > 1:  # Statutes often count neither the day of the invitation nor that of the assembly.
        sentences.append(
            language.ngettext(
                "There is %(number)s whole day between the two dates.",
                "There are %(number)s whole days between the two dates.",
                days - 1,
                number=language.number(days - 1),
            )
        )
    return " ".join(sentences)


def describe_result(line: ResultLine, ballot: ItemBallot, names: PeopleNames, language: Language) -> ResultText:
    """Describe the counted result of the vote on an agenda item, such as `Approved.` with figures and turnout."""
    turnout = language.gettext(
        "%(voted)s of %(people)s members took part. Needed: %(needed)s.",
        voted=language.number(line.voted),
        people=language.number(line.people),
        needed=language.number(line.needed),
    )
    if line.lapsed == TOO_FEW_AGREED:  # The assembly's own quorum was not all that it needed.
        turnout = language.gettext("%(voted)s of %(people)s voted.", voted=line.voted, people=line.people)
    if line.withdrawn is not None:
        return ResultText(language.gettext("This vote was cancelled."))
    if line.repeat:
        headline = language.gettext("There is no result.")
        return ResultText(f"{headline} {describe_repeat_reason(line, language)}")
    if line.outcome == "lapsed":
        return ResultText(language.gettext("There is no result: the counting computers were off."))
    if line.outcome == "no quorum" and ballot.secret and line.voted >= line.needed and not line.shares:
        return ResultText(describe_other_minimum(line, language), turnout=turnout)
    if line.outcome == "no quorum":
        return ResultText(language.gettext("Too few took part, so there is no result."), turnout=turnout)
    if not line.final:
        return ResultText(
            language.gettext(COUNTED), format_figures(line.answers, language) if line.answers else "", turnout
        )
    if line.answers:
        headline = language.gettext("Approved.") if line.adopted else language.gettext("Rejected.")
        return ResultText(headline, format_figures(line.answers, language), turnout)
    return _describe_election(line, ballot, names, language)._replace(turnout=turnout)


def _describe_election(line: ResultLine, ballot: ItemBallot, names: PeopleNames, language: Language) -> ResultText:
    """Describe who or what won a vote with options, any lot, and the totals if the counting rule has them."""
    assert ballot.final is not None, "there is a result"
    options = build_shown_question(names, ballot).options
    candidates = (ballot.body.effect or {}).get("candidates")
    result = read_decision(ballot.final.record).get("result") or {}
    # The option that stands for no one can win a seat, which then stays free.
    winners = [options[index] for index in result.get("elected", ()) if not candidates or candidates[index] is not None]
    if isinstance(line.candidates, list) or line.dropped:
        winners = line.elected
    headline = language.gettext("No one is elected.") if candidates else language.gettext("Nothing was chosen.")
    if winners and not candidates and not line.persons:
        headline = describe_chosen(line, language.format_list(winners), language)
    elif winners and not (line.idle and line.departed):
        people = language.format_list(winners)
        headline = language.ngettext("%(people)s is elected.", "%(people)s are elected.", len(winners), people=people)
    if line.unwanted:
        headline = f"{describe_unwanted(line, language)} {headline}"
    if line.departed:
        headline = f"{headline} {describe_departed_winners(line.departed, language)}"
    if line.dropped:
        headline = f"{headline} {describe_dropped_winners(line.dropped, language)}"
    headline = " ".join([headline, *describe_lot(line, language)])
    if line.candidates:
        figures = describe_candidates(line.candidates, language)
        first = line.candidates[0]
        if blank := line.voted - int(first.yes) - int(first.no):
            figures = f"{figures}. {_format_abstentions(blank, language)}"
        return ResultText(headline, figures)
    sums = (result.get("rounds") or [{}])[0].get("sums")
    totals = [f"{option}: {total}" for option, total in zip(options, sums, strict=True)] if sums else []
    return ResultText(headline, language.join_parts(totals) if totals else "")


def format_figures(answers: dict[str, str], language: Language) -> str:
    """Format the number of votes for each answer: `24 yes, 8 no, 2 abstentions`."""
    counts = {answer: int(answers.get(answer, "0")) for answer in VOTE_LABELS}
    parts = [
        language.gettext("%(number)s yes", number=language.number(counts["yes"])),
        language.gettext("%(number)s no", number=language.number(counts["no"])),
    ]
    if counts["abstain"]:
        parts.append(_format_abstentions(counts["abstain"], language))
    return language.join_parts(parts)


def _format_abstentions(count: int, language: Language) -> str:
    return language.ngettext("%(number)s abstention", "%(number)s abstentions", count, number=language.number(count))


REFUSED: Final = hooks.refusal_messages.provide({
    "assembly-rules": gettext_noop("Your rules do not allow assemblies to decide. Choose rules for them first."),
    "assembly-text": gettext_noop("Only an assembly can change this."),
    "call": PAGE_OUTDATED,
    "call-chairs": gettext_noop("Choose two different people to chair the assembly."),
    "call-epoch": PAGE_OUTDATED,
    "call-item": PAGE_OUTDATED,
    "call-people": PAGE_OUTDATED,
    "call-rules": PAGE_OUTDATED,
    "call-text": PAGE_OUTDATED,
    "call-titles": gettext_noop("The title of an item is too long. Shorten it."),
    "cast-barred": gettext_noop("You may not vote on this. Choose “Abstain” to count as present."),
    "cast-election": PAGE_OUTDATED,
    "cast-proxy": gettext_noop("They no longer want you to vote for them. Reload the page."),
    "item-chair": gettext_noop("Only the people who chair this assembly can open its votes."),
    "item-charter": gettext_noop("Your rules for assemblies have changed since the invitation, so it is no longer valid. Call the assembly again."),
    "item-deadline": gettext_noop("This vote would end too early, or too late for this assembly."),
    "item-decided": gettext_noop("The assembly has already decided this item."),
    "item-effect": gettext_noop("That text is not on the agenda. Reload the page."),
    "item-notice": gettext_noop("This assembly is unconfirmed. It can only decide if the counting computers had the invitation in time. If they are on and connected, and this notice stays, call it again."),
    "item-seats": PAGE_OUTDATED,
    "item-winner": gettext_noop("Tick candidates who are still members, and have not been elected yet."),
    "item-running": gettext_noop("A vote on this item has just been opened, perhaps by another chair. Nothing else was opened."),
    "item-shares": gettext_noop("A vote that counts shares cannot be secret."),
    "proxy-member": gettext_noop("Choose another member of your council."),
    "unknown-assembly": PAGE_OUTDATED,
})  # fmt: skip
SIGNED: Final = hooks.operation_texts.provide({
    "assembly.call": OperationTexts("called an assembly", gettext_noop("You called an assembly"), text_fields=("text",)),
    "assembly.convene": OperationTexts("called an assembly", gettext_noop("You called an assembly"), text_fields=("text",)),
    "assembly.open": OperationTexts("opened a vote at an assembly", gettext_noop("You opened a vote at an assembly")),
    "proxy.cast": OperationTexts("voted for someone who had asked them to", gettext_noop("You voted for someone who had asked you to")),
    "proxy.give": OperationTexts("said who votes for them at an assembly", gettext_noop("You said who votes for you at an assembly")),
})  # fmt: skip
