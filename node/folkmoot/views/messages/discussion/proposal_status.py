"""Turn an API answer about a proposal into a state, a sentence, and the possible actions."""

from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.ballots.ballot_ends import describe_until
from folkmoot.views.messages.federation.delegate_wording import adapt_reader, lead_with_federation
from folkmoot.views.messages.motions.assent_counts import add_classes_note, describe_own_assent, describe_support
from folkmoot.views.messages.outcomes import describe_setback
from folkmoot.views.messages.reader_context import FINAL_NOTE, ONE_MORE_YES, Reader, StatusText
from folkmoot.views.schemas import ProposalAnswer, ProposalLine, StandingAnswer
from folkmoot.views.schemas.proposals import Reservation
from folkmoot_protocol.time_units import DAY_MS


def describe_proposal_status(answer: ProposalAnswer | ProposalLine, reader: Reader) -> StatusText:
    """Tell the reader whether a proposal needs support, is in a vote, or is adopted or withdrawn, and what they can do.

    If the proposal is a financial report whose adoption will not close the accounts, the text says so. In a
    federation, it begins with its name, and speaks of the delegates.
    """
    federation = None if answer.standing is None else answer.standing.federation
    status = lead_with_federation(_describe_proposal(answer, adapt_reader(reader, federation)), federation)
    if not isinstance(answer, ProposalAnswer) or answer.closes is not False or answer.state == "withdrawn":
        return status
    note = reader.language.gettext(
        "This report does not close our accounts: we agreed to another one first, or someone recorded something at the same moment. Propose a new one."
    )
    return status._replace(more=(*status.more, note))


def _describe_proposal(answer: ProposalAnswer | ProposalLine, reader: Reader) -> StatusText:
    standing = answer.standing
    language = reader.language
    assert standing is not None, "a node of this version says how a proposal stands"
    day = "" if standing.settled is None else language.day(standing.settled, reader.now)
    if answer.state == "withdrawn":
        text = language.gettext("%(name)s withdrew this %(day)s.", name=answer.author.name, day=day)
        return StatusText("withdrawn", text, ("propose-anew",))
    if answer.state == "adopted":
        return _describe_adopted(answer, standing, day, language)
    if standing.committee is not None and not standing.met:
        return StatusText("handed-over", language.gettext("Only a committee is asked about this."), ("say",))
    if standing.until is not None:
        until = describe_until(standing, language, reader.now)
        return StatusText("voting", language.gettext("We are voting on this text %(until)s.", until=until), ("vote",))
    if standing.assembly is not None:
        return describe_reservation(standing.assembly, reader, is_rejected=standing.voted is not None)
    if standing.met:
        return _describe_enough(standing, language)
    if standing.draft:
        return StatusText("open", language.gettext("This is a draft. No one is asked to agree yet."), ("say",))
    status = _describe_open_proposal(answer, standing, reader)
    if status.name not in ("open", "agreed"):
        return status
    words = add_classes_note(status.words, standing.lacking_classes, language)
    if standing.setback is not None:
        words = f"{describe_setback(standing.setback, language)} {words}"
    return status._replace(words=words)


def describe_reservation(
    reservation: Reservation, reader: Reader, *, is_rejected: bool = False, for_guests: bool = False
) -> StatusText:
    """Say why members cannot agree to a text, and when they can again.

    is_rejected: whether a vote has rejected this wording.
    for_guests: whether to leave out when they can.
    """
    language = reader.language
    if reservation.begins is None or reservation.until is None:
        text = language.gettext("An assembly has voted on this text, so only an assembly can approve or change it.")
        if is_rejected:
            text = language.gettext(
                "An assembly has voted on this text, and rejected it. Only an assembly can approve it."
            )
        return StatusText("refused", text, ("propose-else",))
    date = language.date(reservation.begins, reader.now)
    text = language.gettext("The assembly on %(date)s decides on this text.", date=date)
    if reservation.why == "cancelled":
        text = language.gettext("This text was on the agenda for %(date)s. That assembly is cancelled.", date=date)
    elif reader.now >= reservation.until - DAY_MS:  # Its chairs can open no more votes.
        text = language.gettext("The assembly on %(date)s did not decide on this text.", date=date)
    if for_guests:
        return StatusText("voting", text)
    end = language.gettext(
        "%(day)s, %(hour)s", day=language.date(reservation.until, reader.now), hour=language.hour(reservation.until)
    )
    later = language.gettext("You cannot agree to it here before %(date)s.", date=end)
    if reader.now >= reservation.until:
        later = language.gettext("You can agree to it again once the counting computers are on.")
    return StatusText("voting", f"{text} {later}")


def describe_returned_text(language: Language, *, is_change: bool) -> StatusText:
    """Say that the member councils refused a text. is_change: whether an earlier version stays in force."""
    if is_change:
        text = language.gettext("This text is in force. Too few of our communes agreed to a later change.")
    else:
        text = language.gettext("We decided this, but it is not in force: too few of our communes agreed.")
    return StatusText("returned", text, ("read-why",))


def _describe_adopted(
    answer: ProposalAnswer | ProposalLine, standing: StandingAnswer, day: str, language: Language
) -> StatusText:
    if isinstance(answer, ProposalLine) and answer.stands not in ("", answer.state):
        return StatusText("endorsed", f"This was {answer.stands}.")  # Only terminals list adopted proposals this way.
    endorsement = answer.endorsement if isinstance(answer, ProposalAnswer) else None
    if (
        isinstance(answer, ProposalAnswer)
        and answer.current
        and answer.adopted
        and answer.current.version != answer.adopted.version
    ):
        if endorsement is not None and endorsement.state == "returned":
            return describe_returned_text(language, is_change=True)
        text = language.gettext("This text is in force. A change that we decided %(day)s is not in force yet.", day=day)
        return StatusText("endorsed", text, ("answer",))
    if endorsement is not None and endorsement.state == "returned":
        return describe_returned_text(language, is_change=False)
    if endorsement is not None and endorsement.state != "in force":
        text = language.gettext(
            "We decided this %(day)s. It is not in force yet. Councils that agree: %(endorsed)s of the %(needed)s needed.",
            day=day,
            endorsed=endorsement.endorsed,
            needed=endorsement.needed,
        )
        return StatusText("endorsed", text, ("answer",))
    final = (language.gettext(FINAL_NOTE),)
    if standing.decided is None:
        return StatusText(
            "adopted", language.gettext("We decided this %(day)s, in a vote.", day=day), ("propose-else",), final
        )
    text = language.ngettext(
        "We decided this %(day)s: %(yes)s of us agreed.",
        "We decided this %(day)s: %(yes)s of us agreed.",
        standing.decided,
        day=day,
        yes=standing.decided,
    )
    return StatusText("adopted", text, ("propose-else",), final)


def _describe_enough(standing: StandingAnswer, language: Language) -> StatusText:
    if standing.forming:
        text = language.ngettext(
            "Enough of us agree. It is decided once we have %(smallest)s members. So far: %(people)s.",
            "Enough of us agree. It is decided once we have %(smallest)s members. So far: %(people)s.",
            standing.people,
            smallest=standing.smallest,
            people=standing.people,
        )
        return StatusText("forming", text, ("invite",))
    text = language.gettext("Enough of us agree. It is decided as soon as the counting computer has received this.")
    return StatusText("enough", text)


def _describe_open_proposal(
    answer: ProposalAnswer | ProposalLine, status: StandingAnswer, reader: Reader
) -> StatusText:
    """Return the status sentence and the reader's possible actions for a proposal that needs more support.

    Usually the sentence says how many members agree. Special cases come first, such as a text that was deleted, or
    changed after the reader agreed.
    """
    language = reader.language
    agree = len(status.agree)
    needed = status.needed
    if isinstance(answer, ProposalAnswer) and answer.current is not None and answer.current.why == "erased":
        return StatusText("erased", language.gettext("This was deleted."), ("propose-else",))
    if reader.me in status.agreed:
        text = language.gettext("You agreed with an earlier version of this text.")
        return StatusText("changed", text, ("see-new", "agree"))
    setback = status.setback
    if setback is not None and setback.is_rejection:
        return StatusText("refused", describe_setback(setback, language), ("propose-else",))
    if status.idle and not status.forming:
        return StatusText("open", language.gettext(ONE_MORE_YES), ("agree", "disagree", "ask"))
    if reader.me in status.agree:
        return describe_own_assent(agree, needed, language, status.forming)
    if setback is not None and not agree:
        return StatusText("forgotten", describe_setback(setback, language), ("agree-anew",))
    if not agree and not status.comments:
        text = language.gettext("%(name)s proposed this. No one has agreed yet.", name=answer.author.name)
        return StatusText("new", text, ("say", "agree"))
    return StatusText("open", describe_support(agree, needed, language, status.forming), ("agree", "disagree", "ask"))
