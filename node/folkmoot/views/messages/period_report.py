"""Put the report on a period into words, with whole dates in the reader's zone, so that it stays true on paper."""

from collections.abc import Iterator, Sequence
from datetime import date, timedelta
from typing import Final, NamedTuple

from folkmoot.formats.documents.report_sheet import ReportLine, ReportSheet, SheetEntry
from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.formats.parsing.dates import day_start, today
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.ballots.ballot_outcomes import (
    describe_late_end,
    describe_lot,
    describe_result,
    describe_turnout,
)
from folkmoot.views.messages.ballots.elections import describe_candidates
from folkmoot.views.messages.ballots.vote_counts import ANSWER_LABELS
from folkmoot.views.messages.federation.answer_totals import describe_later_answer, describe_option_totals
from folkmoot.views.messages.federation.head_counts import (
    OWN_FIGURES,
    describe_councils,
    describe_heads,
    list_row_lines,
)
from folkmoot.views.messages.federation.post_holders import describe_post_result, describe_post_rights, format_post
from folkmoot.views.messages.motions.effect_lines import list_decided_lines
from folkmoot.views.messages.overview import describe_decision
from folkmoot.views.messages.reader_context import Reader, capitalize
from folkmoot.views.schemas.ballots import ResultLine
from folkmoot.views.schemas.news import DecidedAnswer
from folkmoot.views.schemas.period_report import DelegateStep, OwnPart, PeriodReport, ReportEntry
from folkmoot.views.schemas.posts import PostAnswer
from folkmoot_protocol.time_units import DAY_MS

FIRST_DAY: Final = date(1971, 1, 1)
LAST_DAY: Final = date(2999, 12, 31)
"""The limits of a period, within which every system can convert days to times."""
_LONG_AGO: Final = 7 * DAY_MS
"""A reader's time at which no date is today, or in this year."""
_SOURCE_TEXTS: Final = {
    "decision": gettext_noop("Our answer: %(answer)s. That was our decision."),
    "lead": gettext_noop("Our answer: %(answer)s. That was the leading answer of our members."),
    "delegate": gettext_noop("Our answer: %(answer)s. That was our delegate’s choice."),
    "none": gettext_noop("No answer of ours was counted."),
}


class Period(NamedTuple):
    """The first and the last day of a report. None leaves that end open."""

    since: date | None = None
    until: date | None = None

    def compute_times(self, language: Language) -> tuple[int, int | None]:
        """Return when the period begins, and when the day after it does, in the reader's zone (ms)."""
        start = 0 if self.since is None else day_start(self.since.isoformat(), language.zone)
        end = None if self.until is None else day_start((self.until + timedelta(days=1)).isoformat(), language.zone)
        return start, end


def describe_copy_date(time: int, language: Language) -> str:
    """Return the note that says when (`time`, ms) a page was saved or printed, and in which time zone its times are."""
    offset = language.get_utc_offset(time)
    hours, minutes = divmod(abs(offset), 60)
    zone = f"UTC{'-' if offset < 0 else '+'}{hours:02}:{minutes:02}"
    return language.gettext("As known on %(date)s, %(zone)s.", date=_format_date(time, language), zone=zone)


def word_report(report: PeriodReport, period: Period, language: Language) -> ReportSheet:
    """Return a report as it is printed."""
    notes = [describe_copy_date(report.time, language)]
    if report.max_reported is not None:
        text = language.gettext(
            "The records of a federation above are missing here. Its results only appear if they were reported to this computer, and at most the latest %(number)s.",
            number=report.max_reported,
        )
        notes.append(text)
    if report.unreadable:
        notes.append(language.gettext("Some decisions could not be read, so this report is incomplete."))
    elif not report.entries:
        notes.append(language.gettext("No decisions in this period."))
    return ReportSheet(
        council=report.council_name,
        title=_format_title(report, period, language),
        notes=notes,
        entries=[*(word_entry(entry, language) for entry in report.entries), *word_posts(report.posts, language)],
        language=language.code,
        direction=language.direction,
    )


def word_posts(posts: Sequence[PostAnswer], language: Language) -> list[SheetEntry]:
    """Return the entry that ends a report with the holders of posts. Empty if there are none."""
    lines = [ReportLine(format_post(post, language)) for post in posts]
    note = ReportLine(describe_post_rights(language), "note")
    return [SheetEntry(language.gettext("Posts at the end of this period"), [*lines, note])] if posts else []


def _format_title(report: PeriodReport, period: Period, language: Language) -> str:
    now = today(report.time, language.zone)
    until = period.until or max(now, period.since or now)
    last = language.format_calendar_day(until.isoformat(), _LONG_AGO)
    if period.since is None:
        return language.gettext("Decisions until %(last)s", last=last)
    first = language.format_calendar_day(period.since.isoformat(), _LONG_AGO)
    return language.gettext("Decisions from %(first)s to %(last)s", first=first, last=last)


def _format_date(time: int, language: Language) -> str:
    return language.date(time, _LONG_AGO)


def word_entry(entry: ReportEntry, language: Language) -> SheetEntry:
    """Return one decision of a report as it is printed."""
    decision = entry.decision
    title = format_decision_title(decision, language)
    date = _format_date(decision.time, language)
    outcome = describe_final_outcome(decision, language)
    lines = [ReportLine(outcome, "outcome"), *_list_wording(entry, language), *_list_heads(entry, outcome, language)]
    if entry.post_result is not None:
        lines.insert(1, ReportLine(describe_post_result(entry.post_result, language)))
    if decision.brief is not None and entry.heads is None and not decision.is_from_above:
        lines += map(ReportLine, _list_counts(decision.brief, language))
    lines += map(ReportLine, describe_late_end(entry.late_end, language))
    for part in entry.ours:
        lines += _list_own_part(part, language, is_one_of_two=len(entry.ours) > 1)
    for step in entry.delegates:
        lines += _list_delegate_step(step, language)
    notes = [language.gettext("Id: %(id)s", id=entry.ballot or decision.id)]
    if entry.asked is not None:
        notes.insert(0, language.gettext("Asked on %(date)s", date=_format_date(entry.asked, language)))
    if entry.seal is not None:
        notes.append(language.gettext("Seal: %(seal)s", seal=entry.seal))
    lines.append(ReportLine(" · ".join(notes), "reference"))
    return SheetEntry(language.gettext("%(date)s: %(title)s", date=date, title=title), lines)


def format_decision_title(decision: DecidedAnswer, language: Language) -> str:
    """Return what a decision is about, also if it has no title of its own."""
    return collapse_spaces(decision.title or decision.effect_title or capitalize(decision.words, language))


def describe_final_outcome(decision: DecidedAnswer, language: Language) -> str:
    """Say what came of a question, and why it no longer applies, if so."""
    if decision.kind == "carried":
        return language.gettext("It decided this itself.")
    sentences = [describe_decision(decision, Reader(_LONG_AGO, None, language)).words]
    if decision.kind == "returned" and not decision.is_from_above:
        sentences.append(language.gettext("This did not come into force."))
    if decision.brief is not None and decision.brief.is_decision:
        sentences += describe_lot(decision.brief, language)
    if decision.ended is not None and decision.ended not in sentences[0]:
        sentences.append(language.gettext("What was decided here no longer applies: %(why)s.", why=decision.ended))
    return " ".join(sentences)


def describe_further_counts(entry: ReportEntry, outcome: str, language: Language) -> str:
    """Say how many people voted or stand behind a decision, unless its `outcome` says so. Empty without figures."""
    result = entry.decision.brief
    heads = None if entry.heads is None or entry.counted_in else entry.heads.total
    if result is not None:
        heads = result.heads or heads
    if heads is not None:
        totals = describe_councils(heads, language), describe_heads(heads, language)
        return " ".join(sentence for sentence in totals if sentence not in outcome)
    return "" if result is None or entry.decision.is_from_above else " ".join(_list_counts(result, language))


def _list_wording(entry: ReportEntry, language: Language) -> Iterator[ReportLine]:
    for text in entry.wording:
        if text is None:
            yield ReportLine(language.gettext("The wording was deleted, or is not here."))
        elif text:
            yield ReportLine(text, "quote")
    if entry.decision.kind not in ("adopt", "in-force", "returned") or not entry.wording:
        # The quoted text of an endorsement already ends with what it changes.
        last_quoted = "\n".join(filter(None, entry.wording)).strip().rpartition("\n")[2]
        yield from (ReportLine(line) for line in list_decided_lines(entry.decision, language) if line != last_quoted)
    options = [language.gettext("“%(title)s”", title=option) for option in entry.options]
    if entry.costs:
        options = [f"{option} ({language.number(cost)})" for option, cost in zip(options, entry.costs, strict=True)]
    if options:
        yield ReportLine(language.gettext("Options: %(options)s.", options=language.format_list(options)))
    if entry.budget is not None and entry.left is not None:
        amounts = {"budget": language.number(entry.budget), "left": language.number(entry.left)}
        yield ReportLine(language.gettext("Of %(budget)s, %(left)s is left.", **amounts))


def _list_heads(entry: ReportEntry, outcome: str, language: Language) -> Iterator[ReportLine]:
    """Yield each commune's answer, after the totals that the `outcome` lacks."""
    if entry.heads is None:
        return
    totals = [describe_councils(entry.heads.total, language), describe_heads(entry.heads.total, language)]
    if entry.counted_in is not None:
        yield ReportLine(language.gettext("%(name)s: %(words)s", name=entry.counted_in, words=" ".join(totals)))
    elif missing := [sentence for sentence in totals if sentence not in outcome]:
        yield ReportLine(" ".join(missing))
    for depth, name, words in list_row_lines(entry.heads.councils, language):
        yield ReportLine(language.gettext("%(name)s: %(words)s", name="– " * depth + name, words=words), "item")
    if any(row.source in ("decision", "lead") for row in entry.heads.councils):
        yield ReportLine(language.gettext(OWN_FIGURES), "note")


def _list_counts(result: ResultLine, language: Language) -> list[str]:
    """Say how many members voted and, unless votes had weights, how many gave each answer."""
    if result.drawn or result.outcome == "lapsed" or result.withdrawn:
        return []
    sentences = [describe_turnout(result, language)]
    counts = {answer: int(count) for answer, count in result.answers.items() if count.isdecimal()}
    if result.by_weight:
        return sentences
    if result.candidates:
        sentences.append(f"{describe_candidates(result.candidates, language)}.")
    elif result.voted and len(counts) == len(result.answers) and sum(counts.values()) == result.voted:
        labels = {language.gettext(ANSWER_LABELS.get(answer, answer)): count for answer, count in counts.items()}
        sentences.append(f"{language.join_parts(f'{label} {count}' for label, count in labels.items() if count)}.")
    return [" ".join(sentences)]


def _list_own_part(part: OwnPart, language: Language, *, is_one_of_two: bool) -> Iterator[ReportLine]:
    if is_one_of_two and part.is_earlier:
        yield ReportLine(language.gettext("In the delegates’ vote:"))
    elif is_one_of_two:
        yield ReportLine(language.gettext("When the communes were asked:"))
    # The outcome already says that the vote was shared.
    sentences = (
        []
        if part.source is None or part.source == "shared"
        else [language.gettext(_SOURCE_TEXTS[part.source], answer=part.answer)]
    )
    for vote in part.votes:
        if vote.brief is not None:
            words = describe_result(vote.brief, language).words
            counts = _list_counts(vote.brief, language)
            text = language.gettext("Our vote on “%(title)s”: %(result)s", title=vote.title or "", result=words)
            sentences.append(" ".join([text, *counts, *describe_late_end(vote.brief.late_end, language)]))
    answered = sum(one.count for one in part.answers)
    if part.measure is not None:
        text = language.gettext("%(number)s of our %(people)s members answered.", number=answered, people=part.people)
        sentences.append(f"{text} {describe_option_totals(part.measure, part.options, language)}.")
    elif part.answers:
        text = language.gettext(
            "%(number)s of our %(people)s members answered: %(answers)s.",
            number=answered,
            people=part.people,
            answers="; ".join(f"{one.count} × {one.words}" for one in part.answers),  # A times sign.
        )
        sentences.append(text)
    yield from (ReportLine(text, "item" if is_one_of_two else "plain") for text in sentences)


def _list_delegate_step(step: DelegateStep, language: Language) -> Iterator[ReportLine]:
    if step.commune is None:
        who = language.gettext("%(name)s, our delegate,", name=step.name)
    elif step.commune in step.name:  # Without the commune's log, the name is a description.
        who = capitalize(step.name, language)
    else:
        who = language.gettext("%(name)s, for %(commune)s,", name=step.name, commune=step.commune)
    date = _format_date(step.time, language)
    if step.choice is None:
        yield ReportLine(language.gettext("%(delegate)s agreed on %(date)s.", delegate=who, date=date))
        return
    text = language.gettext("%(delegate)s voted on %(date)s: %(choice)s.", delegate=who, date=date, choice=step.choice)
    if step.differs:
        text = " ".join([text, language.gettext("That vote did not count.")])
    if step.voted_first:
        text = " ".join([text, describe_later_answer(step.name, language, was_decided=step.decided_later)])
    yield ReportLine(text)
    if step.reason:
        yield ReportLine(step.reason, "quote")
