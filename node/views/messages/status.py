"""Turn API answers about votes, proposals and councils into a state, a sentence, and the possible actions.

Pages and the terminal use these texts. Actions are keys: a page turns each into a button, and the terminal
into a command. Every sentence is one whole text, so that translations can put its parts in their own order.
"""

from collections.abc import Sequence
from typing import TYPE_CHECKING, Final

from node.formats.i18n.languages import Language, gettext_noop
from node.views.messages.ballots.ballot_ends import describe_until
from node.views.messages.ballots.ballot_outcomes import describe_result
from node.views.messages.ballots.ballot_status import describe_ballot_status, describe_vote_status, is_running
from node.views.messages.failure_reasons import describe_failure
from node.views.messages.federation.delegate_wording import adapt_reader, lead_with_federation
from node.views.messages.overview import (
    describe_decision,
    describe_minutes,
    describe_news,
    describe_pending_item,
    format_decision_title,
    format_inbox_headline,
)
from node.views.messages.reader_context import FINAL_NOTE, ONE_MORE_YES, Reader, StatusText, join_names
from node.views.messages.tellers.tellers import describe_abandoned_tellers
from node.views.schemas import (
    CouncilAnswer,
    CouncilLine,
    MotionAnswer,
    PersonAnswer,
    ProposalAnswer,
    ProposalLine,
    StandingAnswer,
)
from node.views.schemas.motions import Twin
from node.views.schemas.proposals import Reservation
from protocol.council import lapse_reasons
from protocol.time_units import DAY_MS

if TYPE_CHECKING:
    from protocol.council.epoch.motions import MotionCount

__all__ = [
    "SHARES_NOTE",
    "Reader",
    "StatusText",
    "describe_ballot_status",
    "describe_council_status",
    "describe_decision",
    "describe_held_shares",
    "describe_lacking_classes",
    "describe_minutes",
    "describe_motion_status",
    "describe_news",
    "describe_pending_item",
    "describe_progress",
    "describe_proposal_status",
    "describe_repeated_assent",
    "describe_reservation",
    "describe_result",
    "describe_returned_text",
    "describe_twins",
    "describe_vote_status",
    "format_decision_title",
    "format_inbox_headline",
    "format_tally",
    "is_running",
    "is_short_of_shares",
    "join_names",
    "list_reasons",
    "list_signed_reasons",
]

SHARES_NOTE: Final = gettext_noop("Those who agree also need more than half of all shares.")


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
    return status._replace(words=_add_classes_note(status.words, standing.lacking_classes, language))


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
    if status.voted is not None:
        return StatusText(
            "refused", language.gettext("We voted on this text, and too few of us were in favour."), ("propose-else",)
        )
    if status.idle and not status.forming:
        return StatusText("open", language.gettext(ONE_MORE_YES), ("agree", "disagree", "ask"))
    if reader.me in status.agree:
        return _describe_own_assent(agree, needed, language, status.forming)
    if status.lapsed:
        return StatusText("forgotten", language.gettext("Too few people agreed in time."), ("agree-anew",))
    if not agree and not status.comments:
        text = language.gettext("%(name)s proposed this. No one has agreed yet.", name=answer.author.name)
        return StatusText("new", text, ("say", "agree"))
    return StatusText("open", _describe_support(agree, needed, language, status.forming), ("agree", "disagree", "ask"))


# --- motions ----------------------------------------------------------------------------------


def describe_motion_status(answer: MotionAnswer, reader: Reader) -> StatusText:
    """Tell the reader whether a motion is decided, has failed or needs more members to agree, and what they can do.

    This is for motions such as admitting a member. For the adoption of a text, see `describe_proposal_status`.
    """
    status = _describe_motion(answer, adapt_reader(reader, answer.federation))
    return lead_with_federation(status, answer.federation)


def _describe_motion(answer: MotionAnswer, reader: Reader) -> StatusText:
    language = reader.language
    if answer.gone is not None:
        text = language.gettext("What was decided here no longer applies: %(why)s.", why=language.gettext(answer.gone))
        return StatusText("ended", text, ())
    if answer.state == "waiting" or (answer.state == "effective" and answer.endorses is not None):
        text = language.gettext("This is decided here, and comes into force once enough of our communes agree.")
        return StatusText("endorses", text, ())
    if answer.state == "effective":
        text = language.ngettext(
            "Decided: %(yes)s of us agreed.", "Decided: %(yes)s of us agreed.", answer.yes, yes=answer.yes
        )
        return StatusText("decided", text, (), (language.gettext(FINAL_NOTE),))
    if answer.standing is not None and answer.is_lead and answer.state == "lapsed":
        return StatusText("ended", answer.standing.summary, ())
    if answer.why == lapse_reasons.TOO_OLD:
        return StatusText("forgotten", language.gettext("Too few people agreed in time."), ("agree-anew",))
    if answer.state == "lapsed":
        return StatusText(
            "lapsed",
            language.gettext("This did not go ahead: %(why)s.", why=describe_failure(answer.why, language)),
            ("agree-anew",),
        )
    if answer.waits is not None:
        return StatusText(
            "forming",
            language.gettext("Enough of us agree. It is decided once enough people have joined."),
            ("invite",),
        )
    if answer.met:
        text = language.gettext("Enough of us agree. It is decided as soon as the counting computer has received this.")
        return StatusText("enough", text)
    if answer.standing is not None or answer.lacks_shares:
        has_agreed = any(assent.counts and assent.member.membership == reader.me for assent in answer.assents)
        actions = ("take-back",) if has_agreed else ("agree", "disagree", "ask")
        text = _describe_missing_shares(answer, language) if answer.standing is None else answer.standing.summary
        return StatusText("agreed" if has_agreed else "open", text, actions)
    repeat_note = describe_repeated_assent(answer, reader)
    if repeat_note is not None:
        return StatusText("open", repeat_note, ("agree", "disagree", "ask"))
    if reader.me is not None and any(
        assent.counts and assent.member.membership == reader.me for assent in answer.assents
    ):
        own = _describe_own_assent(answer.yes, answer.needed, language, answer.forming)
        return own._replace(words=_add_further_needs(own.words, answer, language))
    text = _describe_support(answer.yes, answer.needed, language, answer.forming)
    if answer.assents and not answer.yes and not answer.forming:
        text = language.gettext("No one agrees any more. It is decided once %(needed)s agree.", needed=answer.needed)
    return StatusText("open", _add_further_needs(text, answer, language), ("agree", "disagree", "ask"))


def is_short_of_shares(answer: MotionAnswer) -> bool:
    """Return whether a motion needs more than half of the shares, and those who agree do not hold them yet."""
    return answer.shares is not None and 2 * answer.shares <= (answer.all_shares or 0)


def _add_further_needs(text: str, answer: MotionAnswer, language: Language) -> str:
    text = _add_classes_note(text, answer.lacking_classes, language)
    return text + " " + language.gettext(SHARES_NOTE) if is_short_of_shares(answer) else text


def _add_classes_note(text: str, classes: Sequence[str], language: Language) -> str:
    return f"{text} {describe_lacking_classes(classes, language)}".rstrip()


def describe_lacking_classes(classes: Sequence[str], language: Language) -> str:
    """Say in which classes a motion still needs a majority. Empty if there are none."""
    if not classes:
        return ""
    return language.gettext("It still needs a majority among: %(classes)s.", classes=language.format_list(classes))


def describe_progress(count: "MotionCount", language: Language) -> str:
    """Say how many members agree to an open motion, and what it still needs."""
    shares = count.shares
    if count.lacks_shares:
        return language.gettext("Enough of us agree, but this needs more shares.")
    text = language.gettext("Agreed so far: %(yes)s of %(needed)s needed.", yes=len(count.yes), needed=count.needed)
    text = _add_classes_note(text, count.lacking_classes, language)
    return text if shares is None or 2 * shares[0] > shares[1] else text + " " + language.gettext(SHARES_NOTE)


def format_tally(answer: MotionAnswer, of: str = "of", after: str = "") -> str:
    """Return the support for an open motion for the terminal, such as `2 of 3`, and its shares if it needs more.

    of, after: the words before and after the number of members who have to agree.
    """
    if answer.standing is not None:
        return f"{answer.yes}, {'leading' if answer.is_lead else 'not leading'}"
    if answer.lacks_shares:
        return f"enough members, but only {answer.shares} of {answer.all_shares} shares"
    heads = f"{answer.yes} {of} {answer.needed}{after}"
    return f"{heads}, with {answer.shares} of {answer.all_shares} shares" if is_short_of_shares(answer) else heads


def _describe_missing_shares(answer: MotionAnswer, language: Language) -> str:
    """Say what a motion needs if enough members agree, but they hold too few shares."""
    if answer.kind == "rekey":
        return language.gettext("This needs more shares, or a vote.")
    return language.gettext("Enough of us agree, but this needs more shares.")


def describe_held_shares(answer: MotionAnswer, language: Language) -> str | None:
    """Say how many shares support an open motion that needs more than half of them. None for other motions."""
    if answer.shares is None or answer.state != "open":
        return None
    return language.gettext(
        "Those who agree hold %(held)s of %(all)s shares, and need more than half.",
        held=answer.shares,
        all=answer.all_shares,
    )


def _list_moves(answer: MotionAnswer) -> list[MotionAnswer | Twin]:
    return [answer, *answer.twins]


def describe_twins(answer: MotionAnswer, language: Language) -> str | None:
    """Say who made equal motions that are counted together. None unless several of them count in favour."""
    in_favour = {assent.member.membership for assent in answer.assents if assent.counts}
    movers = [one.mover for one in _list_moves(answer) if one.mover.membership in in_favour]
    names = sorted({mover.membership: mover.name for mover in movers}.values(), key=str.casefold)
    if len(names) < 2:
        return None
    return language.gettext(
        "%(people)s asked for the same thing, and are counted together.", people=join_names(names, language)
    )


def list_reasons(answers: Sequence[MotionAnswer]) -> list[tuple[PersonAnswer, str]]:
    """Return the reasons given for these motions and their twins, each with its author.

    Dates are the authors' own claims, so the order is by name. Each author's first reason comes before any second one,
    and those of members who count in favour before the rest, so that no one can push the others' reasons down.
    """
    in_favour = {assent.member.membership for answer in answers for assent in answer.assents if assent.counts}
    by_author: dict[str | None, dict[str, PersonAnswer]] = {}
    for one in sorted((one for answer in answers for one in _list_moves(answer)), key=lambda one: one.time):
        if one.reason:
            by_author.setdefault(one.mover.membership, {})[one.reason] = one.mover
    ranked = [(rank, who, text) for reasons in by_author.values() for rank, (text, who) in enumerate(reasons.items())]
    ranked.sort(key=lambda entry: (entry[0], entry[1].membership not in in_favour, entry[1].name.casefold()))
    return [(who, text) for _, who, text in ranked]


def list_signed_reasons(answers: Sequence[MotionAnswer]) -> list[str]:
    """Return the texts of `list_reasons`. If there are twins, each begins with its author's name."""
    reasons = list_reasons(answers)
    if len(answers) == 1 and not answers[0].twins:
        return [text for _, text in reasons]
    return [f"{who.name}: {text}" for who, text in reasons]


def describe_repeated_assent(answer: MotionAnswer, reader: Reader) -> str | None:
    """Return a sentence that says why a member who agreed to a motion can agree again. None if there is no reason to.

    Either the motion needs one more assent from any member, or the reader's assent no longer counts because the council
    decided otherwise or the reader has voted against it since.
    """
    language = reader.language
    if answer.idle and not answer.forming:
        return language.gettext(ONE_MORE_YES)
    if reader.me in answer.unaware:
        return language.gettext(
            "You agreed without knowing that we had decided otherwise. If you still want this, agree again."
        )
    own_assents = [
        assent for assent in answer.assents if reader.me is not None and assent.member.membership == reader.me
    ]
    if not own_assents or any(assent.counts for assent in own_assents) or own_assents[-1].ended is None:
        return None
    if own_assents[-1].ended == "decided":
        return language.gettext("You agreed before we decided otherwise. If you still want this, agree again.")
    return language.gettext("You agreed, but have voted against it since. If you want it after all, agree again.")


def _describe_own_assent(agree: int, needed: int, language: Language, forming: bool) -> StatusText:
    """Return a status such as `You and 2 others agree. It is decided once 5 agree.`, with the action to retract.

    agree, needed: how many members agree to the motion, including the reader, and how many have to.
    forming: whether more members have to join first, however many agree. The sentence then has no numbers.
    """
    if forming:
        return StatusText("agreed", language.gettext("You agree. Now it is up to the others."), ("take-back",))
    others = agree - 1
    text = language.ngettext(
        "You and %(others)s other agree. It is decided once %(needed)s agree.",
        "You and %(others)s others agree. It is decided once %(needed)s agree.",
        others,
        others=others,
        needed=needed,
    )
    if not others:
        text = language.gettext("You agree. It is decided once %(needed)s agree.", needed=needed)
    return StatusText("agreed", text, ("take-back",))


def _describe_support(agree: int, needed: int, language: Language, forming: bool) -> str:
    if forming:
        return language.gettext("It can be decided once enough people have joined.")
    if not agree:
        return language.gettext("No one has agreed yet. It is decided once %(needed)s agree.", needed=needed)
    return language.ngettext(
        "%(agree)s of us agrees. It is decided once %(needed)s agree.",
        "%(agree)s of us agree. It is decided once %(needed)s agree.",
        agree,
        agree=agree,
        needed=needed,
    )


# --- councils and pages -----------------------------------------------------------------------


def describe_council_status(answer: CouncilAnswer | CouncilLine, language: Language) -> StatusText | None:
    """Return a warning about the whole council that members have to read first, or None if none applies.

    It is the first of these that applies: the tellers have contradicted themselves (`divided`), no current member
    administers one of the tellers (`stray`), or the council has too few members to decide (`forming`).
    """
    if isinstance(answer, CouncilAnswer) and (answer.rivals or answer.baseless is not None):
        text = language.ngettext(
            "The counting computer has contradicted itself. Nothing here is final until we have talked about it.",
            "The counting computers have contradicted themselves. Nothing here is final until we have talked about it.",
            len(answer.tellers),
        )
        return StatusText("divided", text)
    if (
        isinstance(answer, CouncilAnswer)
        and (warning := describe_abandoned_tellers(answer.tellers, language)) is not None
    ):
        return StatusText("stray", warning)
    if not answer.forming:
        return None
    if isinstance(answer, CouncilLine):
        return StatusText("forming", language.gettext("There are too few of us to decide yet."), ("invite",))
    text = language.ngettext(
        "You are the only member so far. We can decide once there are %(smallest)s of us.",
        "There are %(people)s of us. We can decide once there are %(smallest)s.",
        answer.members,
        people=answer.members,
        smallest=answer.smallest,
    )
    return StatusText("forming", text, ("invite",))
