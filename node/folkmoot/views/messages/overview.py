"""Sentences about what a member is asked to answer or do, the latest decisions, and other news."""

from folkmoot.formats.i18n.languages import Language
from folkmoot.formats.i18n.terminal_texts import PAGE_TEXTS
from folkmoot.views.messages.ballots.ballot_outcomes import describe_result
from folkmoot.views.messages.ballots.ballot_status import describe_unopened_ballot
from folkmoot.views.messages.failure_reasons import VOTE_ABOVE_ENDED, describe_failure
from folkmoot.views.messages.federation.binding_decisions import describe_binding_decision, describe_text_outcome
from folkmoot.views.messages.federation.delegate_wording import adapt_reader
from folkmoot.views.messages.federation.head_counts import add_reported_heads
from folkmoot.views.messages.federation.leads import describe_lead
from folkmoot.views.messages.federation.shared_votes import ADVICE_NOTE, describe_our_share
from folkmoot.views.messages.reader_context import FINAL_NOTE, ONE_MORE_YES, Reader, StatusText, capitalize, join_names
from folkmoot.views.schemas.news import DecidedAnswer, NewsAnswer
from folkmoot.views.schemas.pending import TurnAnswer


def format_inbox_headline(name: str, pending_count: int, language: Language) -> str:
    """Return the headline of a member's inbox, such as `Ana, 3 things are waiting for you.`

    name: the member's name.
    pending_count: the number of votes, questions and tasks that wait for the member.
    """
    if not pending_count:
        return language.gettext("Nothing is waiting for you, %(name)s.", name=name)
    return language.ngettext(
        "%(name)s, one thing is waiting for you.",
        "%(name)s, %(number)s things are waiting for you.",
        pending_count,
        name=name,
        number=pending_count,
    )


def describe_pending_item(answer: TurnAnswer, reader: Reader) -> StatusText:
    """Describe what the reader is asked to answer or do, without the title of the ballot or proposal.

    Callers show the title separately.
    """
    language = reader.language
    until = "" if answer.until is None else language.until(answer.until, reader.now)
    notes = (language.gettext(ONE_MORE_YES),) if answer.idle else ()
    if answer.is_past_deadline(reader.now):
        until = language.gettext("until the count")
    text = language.gettext(
        PAGE_TEXTS.get(answer.says, answer.says),
        name="" if answer.who is None else answer.who.name,
        until=until,
        words=answer.words,
    )
    lead = "" if answer.lead is None else describe_lead(answer.lead.answer, answer.lead.sides, language)
    return StatusText(answer.kind, " ".join(filter(None, (answer.warning, text, lead, *notes))), tuple(answer.can))


def format_decision_title(answer: DecidedAnswer) -> str:
    """Return the title of a decision or, if it has none, a sentence without its full stop that describes it."""
    return capitalize(answer.words) if answer.title is None else answer.title


def describe_decision(answer: DecidedAnswer, reader: Reader) -> StatusText:
    """Describe a decision's outcome without its title, such as a vote's result or `Decided today: 5 of us agreed.`

    It names the federation or the committee that decided, and says if it is only a report.
    """
    status = _describe_outcome(answer, adapt_reader(reader, _name_council(answer)))
    body = _name_deciding_body(answer, reader.language)
    # A council that only passed on an answer has decided nothing, and its sentence names it.
    words = status.words if body is None or status.name == "answered" else f"{body}: {status.words}"
    if answer.reported_by is not None:
        words = f"{words} {describe_reporter(answer.reported_by, reader.language)}"
    if answer.our_share is not None:
        words = f"{words} {describe_our_share(answer.our_share, reader.language)}"
    elif answer.was_advice:
        note = reader.language.gettext(ADVICE_NOTE)
        words = f"{words} {note}"
    return status._replace(words=words)


def _name_council(answer: DecidedAnswer) -> str | None:
    """Return the name of the federation that decided. None for a decision of a council's own people."""
    return answer.council_name or answer.by or answer.federation


def _name_deciding_body(answer: DecidedAnswer, language: Language) -> str | None:
    council = _name_council(answer)
    if council and answer.committee:
        return language.gettext("The committee “%(name)s” of %(council)s", name=answer.committee, council=council)
    if (
        answer.committee and answer.committee == (answer.title or "")[:80].strip()
    ):  # It is named after its one question.
        return language.gettext("A committee")
    return council or answer.committee


def describe_reporter(computer: str, language: Language) -> str:
    """Say that something is only known from the report of the computer with this name."""
    return language.gettext("Reported by %(computer)s, unchecked.", computer=computer)


def _describe_outcome(answer: DecidedAnswer, reader: Reader) -> StatusText:
    language = reader.language
    if answer.outcome is not None:
        words = describe_text_outcome(answer.outcome, answer.council_name or "", reader)
        return StatusText(answer.outcome.state, add_reported_heads(words, answer.outcome.heads, language))
    if answer.above is not None:
        return describe_binding_decision(answer.above, reader)
    if answer.assessment is not None and answer.ended is None:
        return StatusText("elected", answer.assessment, ("see-count",))
    if answer.brief is not None:
        return describe_result(answer.brief, language)
    day = language.day(answer.time, reader.now)
    if answer.waits or answer.kind == "referred":
        return StatusText(
            "endorses", language.gettext("The delegates agreed %(day)s. The communes have the last word.", day=day)
        )
    if answer.agreed is None and answer.ended == describe_failure(VOTE_ABOVE_ENDED, language):
        return StatusText("lapsed", language.gettext("This did not go ahead: %(why)s.", why=answer.ended))
    if answer.kind == "in-force" and answer.on is not None:
        return StatusText("adopted", language.gettext("This took effect %(day)s.", day=day))
    if answer.agreed is None:
        return StatusText("adopted", language.gettext("Our communes answered %(day)s.", day=day))
    if answer.council_name and answer.federation is None:  # People decided there too, such as its founder.
        text = language.gettext("Decided %(day)s, with %(agreed)s in favour.", day=day, agreed=answer.agreed)
        return StatusText("adopted", text, (), (language.gettext(FINAL_NOTE),))
    text = language.ngettext(
        "Decided %(day)s: %(agreed)s of us agreed.",
        "Decided %(day)s: %(agreed)s of us agreed.",
        answer.agreed,
        day=day,
        agreed=answer.agreed,
    )
    return StatusText("adopted", text, (), (language.gettext(FINAL_NOTE),))


def describe_minutes(start_ms: int, reader: Reader) -> str:
    """Return the title of the minutes of a meeting.

    start_ms: when the meeting began, in ms since 1970.
    """
    language = reader.language
    return language.gettext("Minutes of our meeting on %(day)s", day=language.date(start_ms, reader.now))


def describe_news(answer: NewsAnswer, reader: Reader) -> str:
    """Describe a news item, such as a decision or a new member, in a self-contained sentence like `Ana has joined.`"""
    language = reader.language
    if answer.decided is not None:
        decision = answer.decided
        outcome = describe_decision(decision, reader).words
        if decision.title is None:
            return language.gettext("%(what)s. %(how)s", what=format_decision_title(decision), how=outcome)
        return language.gettext("“%(title)s”: %(how)s", title=decision.title, how=outcome)
    if answer.kind == "unopened":
        outcome = describe_unopened_ballot(answer.rules, language)
        return (
            outcome
            if answer.title is None
            else language.gettext("“%(title)s”: %(how)s", title=answer.title, how=outcome)
        )
    if answer.kind == "minutes":
        return describe_minutes(answer.time, reader)
    names = join_names([person.name for person in answer.people], language)
    if answer.kind == "joined":
        return language.ngettext("%(people)s has joined.", "%(people)s have joined.", len(answer.people), people=names)
    if answer.kind == "gone":
        return language.gettext("%(people)s left.", people=names)
    if answer.kind == "left" and answer.title is not None:
        return language.gettext("%(name)s has left %(council)s.", name=names, council=answer.title)
    if answer.kind == "left":
        return language.gettext("%(council)s left", council=names) + "."
    if answer.kind == "folded":
        return language.ngettext(
            "%(people)s would like to hide your comment.",
            "%(people)s would like to hide your comment.",
            len(answer.people),
            people=names,
        )
    sentence = _describe_discussion(answer, names, language)
    if not answer.elsewhere:
        return sentence
    others = language.ngettext(
        "%(name)s also wrote in %(number)s other discussion.",
        "%(name)s also wrote in %(number)s other discussions.",
        answer.elsewhere,
        name=names,
        number=language.number(answer.elsewhere),
    )
    return f"{sentence} {others}"


def _describe_discussion(answer: NewsAnswer, names: str, language: Language) -> str:
    """Describe what the people with these `names` wrote in a discussion, without quoting it."""
    number = len(answer.people)
    title = answer.title
    match answer.kind, title:
        case "mentioned", None:
            return language.ngettext(
                "%(people)s has mentioned you.", "%(people)s have mentioned you.", number, people=names
            )
        case "mentioned", _:
            return language.ngettext(
                "%(people)s has mentioned you in “%(title)s”.",
                "%(people)s have mentioned you in “%(title)s”.",
                number,
                people=names,
                title=title,
            )
        case "taken", None:
            return language.gettext("Your suggestion is in the text now.")
        case "taken", _:
            return language.gettext("Your suggestion for “%(title)s” is in the text now.", title=title)
        case "erased", None:
            return language.gettext("A text was deleted, and with it the wording that you suggested.")
        case "erased", _:
            return language.gettext(
                "A text of “%(title)s” was deleted, and with it the wording that you suggested.", title=title
            )
        case "talk", None:
            return language.gettext("%(name)s wants to talk.", name=names)
        case "talk", _:
            return language.gettext("%(name)s wants to talk: “%(title)s”", name=names, title=title)
        case "commented", None:
            return language.ngettext(
                "%(people)s has written in the discussion.",
                "%(people)s have written in the discussion.",
                number,
                people=names,
            )
        case "commented", _:
            return language.ngettext(
                "%(people)s has written about “%(title)s”.",
                "%(people)s have written about “%(title)s”.",
                number,
                people=names,
                title=title,
            )
    if answer.title is None:
        return language.ngettext(
            "%(people)s has replied to you.", "%(people)s have replied to you.", len(answer.people), people=names
        )
    return language.ngettext(
        "%(people)s has replied to you about “%(title)s”.",
        "%(people)s have replied to you about “%(title)s”.",
        len(answer.people),
        people=names,
        title=answer.title,
    )
