"""Build the translated sentences that tell a member a ballot's status, such as until when it is open.

They also say whether the tellers have received the member's own vote.
"""

from collections.abc import Collection
from typing import Final

from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.views.messages.ballots.ballot_ends import describe_deadline, describe_early_end, describe_until
from folkmoot.views.messages.ballots.ballot_outcomes import describe_result, describe_withdrawn
from folkmoot.views.messages.ballots.fate_lines import describe_fate
from folkmoot.views.messages.ballots.overtime import describe_overtime
from folkmoot.views.messages.ballots.secret_ballots import format_administrators, list_secrecy_notes
from folkmoot.views.messages.failure_reasons import (
    ASK_PRESENT_TELLERS,
    BALLOT_KEYS_LOST,
    BALLOT_NOT_NEEDED,
    BALLOT_OUT_OF_TERM,
    BALLOT_WITHDRAWN,
    describe_failure,
)
from folkmoot.views.messages.federation.delegate_wording import adapt_reader
from folkmoot.views.messages.federation.seat_status import describe_settled_seat, list_seat_notes, list_seat_results
from folkmoot.views.messages.reader_context import FINAL_NOTE, Reader, StatusText, capitalize, join_names
from folkmoot.views.schemas.ballots import BallotAnswer, BallotLine, ResultLine, VoterAnswer
from folkmoot.views.schemas.fates import LastAnswer
from folkmoot.views.schemas.votes import CastAnswer
from folkmoot_protocol.council import lapse_reasons
from folkmoot_protocol.time_units import DAY_MS, HOUR_MS

_WEEK: Final = 7 * DAY_MS
_RESULT_DELAY_MS: Final = 300_000
"""The time after the end of a ballot during which its result is still expected at any moment, in ms."""
_APPROVED_ELSEWHERE: Final = gettext_noop(
    "The same text was approved outside this vote, and that decision stands. This vote has no effect."
)


def describe_ballot_status(
    ballot: BallotAnswer | BallotLine, reader: Reader, *, kept: bool = False, off: bool = False, held: bool = False
) -> StatusText:
    """Describe the status of a ballot for its reader.

    For a `BallotLine`, which is shown in lists, the text is the same for everyone.

    kept: whether the reader's vote is signed, but has not left their phone yet.
    off: whether too few tellers can be reached.
    held: whether this node's teller is paused until its administrator has checked the computer.
    """
    reader = adapt_reader(reader, ballot.federation)
    if kept:
        return _describe_unsent_vote(ballot, reader)
    if ballot.phase == "waiting":
        return _describe_waiting(ballot, reader)
    if ballot.state == "declined":
        return _describe_declined(ballot, reader.language)
    if ballot.void is not None:
        return _describe_void(ballot, reader.language)
    if held and ballot.state == "closed":
        return _describe_held(ballot, reader.language)
    if ballot.overtime:
        return _describe_overtime(ballot, reader, off=off, held=held)
    if ballot.drawn and ballot.state != "certified":
        return _describe_drawing(ballot, reader, off)
    if ballot.phase == "open":
        return _describe_open(ballot, reader)
    if ballot.state in ("waiting", "open"):  # The vote that this endorsement's answers lead to has ended.
        return StatusText("needless", reader.language.gettext("This question is closed, so it needs no more answers."))
    if ballot.stuck:
        return _add_own_vote(_describe_stuck(reader.language), ballot, reader)
    if ballot.awaited_openers:
        return StatusText("closed-secret-off", describe_awaited_openers(ballot, reader.language), ("whose",))
    if ballot.state == "closed":
        return _add_own_vote(_describe_closed(ballot, reader, off), ballot, reader)
    assert ballot.brief is not None, "what is certified has a result"
    return _add_own_vote(_describe_text_result(ballot, ballot.brief, reader.language), ballot, reader)


def shorten_ballot_status(status: StatusText, ballot: BallotLine, language: Language) -> str:
    """Return a ballot's status for a table that also shows its deadline. Warnings and unusual outcomes stay whole."""
    if status.name == "open" and not ballot.all_answered:
        return language.gettext("%(voted)s of %(people)s voted.", voted=ballot.voted, people=ballot.people)
    if status.name == "overtime":
        return status.words
    if status.name == "waiting":
        return language.gettext("on its way")
    if status.name == "closed":
        return language.gettext("Voting is over.")
    routine = (language.gettext(FINAL_NOTE), language.gettext("Nothing changes."))
    return str(status._replace(more=tuple(note for note in status.more if note not in routine)))


def _describe_text_result(ballot: BallotAnswer | BallotLine, result: ResultLine, language: Language) -> StatusText:
    """Say how a ballot ended, and what became of its text if that was decided in another way."""
    status = describe_result(result, language)
    is_same = ballot.adopted_since == "same"
    if ballot.adopted_since is None or (result.adopted and not (result.lapsed or result.idle or result.withdrawn)):
        return status
    if result.lapsed == lapse_reasons.OTHER_VERSION_ADOPTED:
        return StatusText("without-effect", language.gettext(_APPROVED_ELSEWHERE)) if is_same else status
    notes = tuple(note for note in status.more if note != language.gettext("Nothing changes."))
    if is_same:
        words = language.gettext("But the same text was approved outside this vote, and that decision stands.")
        return StatusText(status.name, f"{status.words} {words}", ("see-count",), notes)
    return status._replace(more=(language.gettext("Another text was approved outside this vote."), *notes))


def is_running(ballot: BallotLine, now: int) -> bool:
    """Return whether a ballot belongs in the list of running votes, because it has no result yet.

    A void ballot, which can no longer have an effect, stays in that list until a week after its deadline.
    """
    is_expired = ballot.void is not None and now >= ballot.deadline + _WEEK
    return ballot.state in ("waiting", "open", "closed") and not is_expired


def _describe_unsent_vote(ballot: BallotAnswer | BallotLine, reader: Reader) -> StatusText:
    language = reader.language
    if ballot.overtime:
        text = language.gettext(
            "Your answer has not reached the server yet, and the deadline has passed. Go somewhere with a connection."
        )
        return StatusText("kept-late", text)
    if ballot.deadline - reader.now < HOUR_MS:
        # Name the hour rather than the time left, because the page may have been opened long before.
        text = language.gettext(
            "Your answer has not reached the server yet, and voting ends at %(hour)s. Go somewhere with a connection.",
            hour=language.hour(ballot.deadline),
        )
        return StatusText("kept-late", text)
    return StatusText(
        "kept",
        language.gettext(
            "Your answer is saved on this phone. It will be sent when you open this page with a connection to the server."
        ),
        ("change-vote",),
    )


def _count_tellers(ballot: BallotAnswer | BallotLine) -> int:
    """Return how many tellers count a ballot."""
    return len(ballot.tellers) if isinstance(ballot, BallotAnswer) else ballot.counting


def _describe_waiting(ballot: BallotAnswer | BallotLine, reader: Reader) -> StatusText:
    text = reader.language.ngettext(
        "This question is on its way to the counting computer. Voting starts when it arrives.",
        "This question is on its way to the counting computers. Voting starts when it arrives.",
        _count_tellers(ballot),
    )
    return StatusText("waiting", text)


LASTING_DECLINES: Final = {
    "supporters": gettext_noop(
        "This vote was not opened: its supporters asked for a vote on another proposal. Collect supporters for this one first."
    ),
    "hidden": gettext_noop(
        "This vote was not opened: our communes can only answer if everyone sees the votes straight away. Ask again without hiding them."
    ),
    "lot": gettext_noop(
        "No lots were drawn: a lot can only fill a vacant role without special rights. Draw lots without a role, then propose the winners for it."
    ),
    "lots": gettext_noop(
        "No lots were drawn: another lot is about to fill this role, or one person has started too many. Draw lots without a role, then propose the winners for it."
    ),
    "consent": gettext_noop(
        "This vote was not opened: a candidate’s offer to stand is not valid. Ask the candidates for new offers."
    ),
    "asked": gettext_noop(
        "This vote was not opened: our communes were already being asked about this. They answer in the other vote."
    ),
    "too long": gettext_noop("This vote was not opened: it would have lasted too long. Ask again with an earlier end."),
    "relay": gettext_noop(
        "This vote was not opened: the counting computers could not confirm that it matches the federation’s question. Pass that question on again."
    ),
    "answer": gettext_noop(
        "This vote was not opened: its end or its words do not fit the federation’s question, or that question was not found open. If it is open, answer the question itself."
    ),
    "late": gettext_noop(
        "This vote was not opened: the assembly had no vote in its first three hours. Call a new assembly."
    ),
}
"""The rules by which tellers would decline the same ballot again -> what happened, and what to do instead."""
_DECLINE_TEXTS: Final = {
    **LASTING_DECLINES,
    "too short": gettext_noop(
        "This vote was not opened: the communes of our member federations need at least five days to answer. Allow a week or more."
    ),
    "notice": gettext_noop("This vote was not opened: it would have ended too soon."),
    "discussion": gettext_noop("This vote was not opened: the proposal had not been discussed for long enough."),
    "text": gettext_noop("This vote was not opened: the text it is about has been deleted."),
    "epoch": gettext_noop("This vote was not opened: something changed in our council while it was on its way."),
    "key": gettext_noop("This vote was not opened: a counting computer could not have opened the votes at the end."),
}


def _describe_declined(ballot: BallotAnswer | BallotLine, language: Language) -> StatusText:
    rules = {teller.rule for teller in ballot.tellers} if isinstance(ballot, BallotAnswer) else set()
    if "relay" in rules and isinstance(ballot, BallotAnswer) and ballot.endorsement is None:
        rules = rules - {"relay"} | {"answer"}
    reason = next((rule for rule in _DECLINE_TEXTS if rule in rules), None)
    if reason == "epoch" and ballot.void == BALLOT_OUT_OF_TERM:
        return StatusText("declined", language.gettext(ASK_PRESENT_TELLERS), ("vote-anew",))
    words = describe_unopened_ballot(rules, language)
    if (
        reason == "text"
        and isinstance(ballot, BallotAnswer)
        and ballot.texts
        and not any(one.erased for one in ballot.texts)
    ):
        words = language.gettext(
            "This vote was not opened: its text is on the agenda of an assembly, or a part of it was deleted."
        )
    if reason in LASTING_DECLINES and reason != "hidden":  # The form for a new vote would not help.
        return StatusText("declined", words, ())
    return StatusText(
        "declined", words, ("vote-later" if reason in ("too short", "notice", "discussion") else "vote-anew",)
    )


def describe_unopened_ballot(rules: Collection[str | None], language: Language) -> str:
    """Say that the tellers declined a ballot, and why: `This vote was not opened: it would have ended too soon.`

    rules: the reasons that the tellers gave, as keys of `_DECLINE_TEXTS` such as `notice`. If none is known, the
        sentence has no reason.
    """
    return next(
        (language.gettext(text) for rule, text in _DECLINE_TEXTS.items() if rule in rules), ""
    ) or language.gettext("This vote was not opened.")


def _describe_void(ballot: BallotAnswer | BallotLine, language: Language) -> StatusText:
    if ballot.void == BALLOT_WITHDRAWN:
        return describe_withdrawn(language)
    if ballot.adopted_since == "same":
        return StatusText("void", language.gettext(_APPROVED_ELSEWHERE))
    if ballot.void == BALLOT_KEYS_LOST:
        text = language.gettext("This secret vote cannot be counted, because its keys are lost. We have to vote again.")
        return StatusText("void", text, ("vote-anew",))
    if ballot.void == BALLOT_OUT_OF_TERM:
        return StatusText("void", language.gettext(ASK_PRESENT_TELLERS), ("vote-anew",))
    if ballot.void == BALLOT_NOT_NEEDED:
        return StatusText(
            "void", language.gettext("This vote is no longer needed: our rules already include this change.")
        )
    text = language.gettext("This vote will have no result: %(why)s.", why=describe_failure(ballot.void, language))
    return StatusText("void", text, ("vote-anew",))


def _describe_held(ballot: BallotAnswer | BallotLine, language: Language) -> StatusText:
    """Describe a ballot that has ended, but is not counted until the administrator has checked this computer.

    The check is needed if the system clock jumped, or if a copy of this node is running elsewhere.
    """
    if ballot.drawn:
        text = language.gettext("The lots have not been drawn yet. The server is waiting for its administrator.")
    else:
        text = _add_stop(language.gettext("The server is waiting for its administrator."), ballot, language)
    return StatusText("held", text)


def _describe_overtime(ballot: BallotAnswer | BallotLine, reader: Reader, *, off: bool, held: bool) -> StatusText:
    """Describe a ballot in overtime, with the reader's line and what she can still do."""
    status = describe_overtime(ballot, reader, off=off, held=held)
    return _add_own_vote(status._replace(can=_describe_open(ballot, reader).can), ballot, reader)


def _add_stop(text: str, ballot: BallotAnswer | BallotLine, language: Language) -> str:
    """Add to what a closed ballot waits for whether its voting is over, or may still be extended."""
    if not ballot.may_continue:
        return " ".join((language.gettext("Voting is over."), text))
    paused = language.gettext("No answers are taken now.")
    next_step = language.gettext("Voting may then continue.")
    return f"{paused} {text} {next_step}"


def _describe_drawing(ballot: BallotAnswer | BallotLine, reader: Reader, tellers_offline: bool) -> StatusText:
    language = reader.language
    if ballot.state == "closed" and tellers_offline:
        text = language.ngettext(
            "The lots have not been drawn yet: the counting computer is off. Someone has to switch it on.",
            "The lots have not been drawn yet: too few of the counting computers are on. Someone has to switch them on.",
            _count_tellers(ballot),
        )
        return StatusText("drawing-off", text, ("whose",))
    if ballot.state == "closed":
        return StatusText("drawing", language.gettext("The lots are being drawn."))
    until = capitalize(language.until(ballot.end, reader.now), language)
    return StatusText("drawn", language.gettext("%(until)s. Then lots are drawn; no one has to vote.", until=until))


def _describe_open(ballot: BallotAnswer | BallotLine, reader: Reader) -> StatusText:
    """Describe the status of an open ballot for its reader.

    Members who have voted learn whether their vote was received, and the others until when they can vote.
    """
    language = reader.language
    if not isinstance(ballot, BallotAnswer) or ballot.endorsement is not None:
        extended = describe_extension(ballot, reader)
        return StatusText("extended", extended) if extended else StatusText("open", _describe_turnout(ballot, reader))
    own_vote = _find_own_vote(ballot, reader)
    if own_vote is None and reader.me is not None:
        return _describe_not_asked(ballot, reader)
    if (
        own_vote is not None
        and (settled := describe_settled_seat(own_vote, language, unseen=ballot.hidden)) is not None
    ):
        if own_vote.last is not None and own_vote.last.fate in ("instructed", "shared"):
            return StatusText(settled.name, describe_fate(own_vote.last, ballot, reader).words)
        return settled
    if own_vote is None:
        return _describe_voting(ballot, None, reader)
    status = _describe_voting(ballot, own_vote.last, reader)
    return status._replace(more=(*list_seat_notes(own_vote, language, ballot.question), *status.more))


def _describe_voting(ballot: BallotAnswer, last: LastAnswer | None, reader: Reader) -> StatusText:
    """Tell a voter the status of a running ballot, such as until when it is open, or whether their vote has arrived.

    last: the reader's last answer, or None if they have not voted yet.
    """
    language = reader.language
    until = describe_until(ballot, language, reader.now)
    if last is not None:
        return _describe_cast_vote(ballot, last, reader)
    if extended := describe_extension(ballot, reader):
        return StatusText("extended", extended, ("vote",))
    if ballot.secret:
        first_note, _, *rest = list_secrecy_notes(
            ballot.openers, ballot.needed, ballot.people, language, ballot.question
        )
        intro = language.gettext("%(until)s. Everyone can see that you voted.", until=capitalize(until, language))
        return StatusText("open-secret", f"{intro} {first_note}", ("vote",), tuple(rest))
    if exposure := describe_exposure(ballot, language):
        return StatusText("open-hidden", f"{capitalize(until, language)}. {exposure}", ("vote",))
    if ballot.hidden:
        text = language.ngettext(
            "%(until)s. Until then, only the counting computer sees the votes.",
            "%(until)s. Until then, only the counting computers see the votes.",
            len(ballot.tellers),
            until=capitalize(until, language),
        )
        return StatusText("open-hidden", text, ("vote",))
    return StatusText("open", _describe_turnout(ballot, reader), ("vote",))


def describe_exposure(ballot: BallotAnswer, language: Language) -> str:
    """Say that a teller's close has revealed hidden votes in the log. Empty if none has, and for other ballots."""
    if not ballot.hidden or not (ballot.missed or any(teller.closed for teller in ballot.tellers)):
        return ""
    return language.gettext(
        "Votes are shown only with the result. But a counting computer has already shared the earlier ones, so a member’s own program can read them."
    )


def describe_extension(ballot: BallotAnswer | BallotLine, reader: Reader, end: int | None = None) -> str:
    """Say why a vote is open after a deadline, in overtime or an extension, and until when. Empty if it is not.

    end: the reader's deadline (ms), if it is not the ballot's own.
    """
    if ballot.overtime:
        return str(describe_overtime(ballot, reader))
    if ballot.missed is None or ballot.all_answered:
        return ""
    until = describe_deadline(end or ballot.end, reader.language, reader.now)
    if ballot.split_approval:
        return reader.language.gettext(
            "This question was opened twice, and approvals are not added up. Communes that answered in the other vote can answer again %(until)s.",
            until=until,
        )
    if ballot.voters_missing:
        return reader.language.gettext(
            "Too many of those who voted the first time have not voted again, so voting continues %(until)s.",
            until=until,
        )
    if ballot.cut_off:
        return reader.language.gettext(
            "The counting computer was busy or cut off at %(hour)s %(day)s, so voting continues %(until)s.",
            hour=reader.language.hour(ballot.missed),
            day=reader.language.day(ballot.missed, reader.now),
            until=until,
        )
    text = reader.language.ngettext(
        "The counting computer was off, busy or cut off at %(hour)s %(day)s, so voting continues %(until)s.",
        "Too few of the counting computers were on at %(hour)s %(day)s, so voting continues %(until)s.",
        _count_tellers(ballot),
        hour=reader.language.hour(ballot.missed),
        day=reader.language.day(ballot.missed, reader.now),
        until=until,
    )
    warning = reader.language.gettext("A vote cast now may not count unless enough of them confirm it.")
    return f"{text} {warning}" if _count_tellers(ballot) > 1 else text


def _describe_turnout(ballot: BallotAnswer | BallotLine, reader: Reader) -> str:
    if ballot.all_answered and isinstance(ballot, BallotAnswer):
        return describe_early_end(reader.language, endorsing=ballot.endorsement is not None)
    return reader.language.ngettext(
        "%(until)s. %(voted)s of %(people)s has voted.",
        "%(until)s. %(voted)s of %(people)s have voted.",
        ballot.voted,
        until=capitalize(describe_until(ballot, reader.language, reader.now), reader.language),
        voted=ballot.voted,
        people=ballot.people,
    )


def _find_own_vote(ballot: BallotAnswer, reader: Reader) -> VoterAnswer | None:
    if reader.me is None:
        return None
    return next((vote for vote in ballot.votes if vote.voter.membership == reader.me), None)


def _describe_not_asked(ballot: BallotAnswer, reader: Reader) -> StatusText:
    language = reader.language
    if (last := ballot.newcomers.get(reader.me or "")) is not None:
        return StatusText("newcomer", describe_fate(last, ballot, reader).words)
    if reader.me in ballot.voiceless:
        text = language.gettext("You represent a council that asks questions about decisions, and has no vote here.")
        return StatusText("voiceless", text)
    if reader.me in ballot.without_shares:
        return StatusText("not-asked", language.gettext("You have no shares, so you have no vote of your own."))
    if ballot.committee is None:
        return StatusText(
            "not-asked", language.gettext("This vote started before you joined. You can take part in the next one.")
        )
    names = [vote.voter.name for vote in ballot.votes]
    text = language.ngettext(
        "%(people)s decides this.", "%(people)s decide this.", len(names), people=join_names(names, language)
    )
    return StatusText("committee", text)


def _describe_cast_vote(ballot: BallotAnswer, last: LastAnswer, reader: Reader) -> StatusText:
    """Return the reader's line in a running ballot, with the turnout or the reason for an extension."""
    language = reader.language
    line = describe_fate(last, ballot, reader)
    if line.name == "void":  # As a ballot's status, that name says that the whole ballot has no effect.
        line = line._replace(name="lost")
    if extended := describe_extension(ballot, reader):
        return StatusText("extended", extended, line.can, (line.words,))
    voted = language.ngettext(
        "%(voted)s of %(people)s has voted.",
        "%(voted)s of %(people)s have voted.",
        ballot.voted,
        voted=ballot.voted,
        people=ballot.people,
    )
    notes = (language.gettext("You cannot look up your answer later."),) if ballot.secret else ()
    return line._replace(more=notes if ballot.all_answered else (*notes, voted))


def describe_vote_status(cast: CastAnswer, last: LastAnswer, language: Language) -> str:
    """Describe the vote that is listed for a voter in a few neutral words, such as `received`."""
    if last.fate == "lapsed":
        return ""
    if cast.counted:
        return language.gettext("counted")
    if cast.cast == last.standing:
        return language.gettext("received") if last.received else language.gettext("on its way")
    if last.why == "left":
        return language.gettext("has left, does not count")
    if last.why == "device":
        return language.gettext("from a lost phone or computer, does not count")
    if last.fate == "omitted":
        return language.gettext("received, but not counted")
    if last.fate == "late":
        return language.gettext("not confirmed in time, does not count")
    return language.gettext("does not count")


def describe_awaited_openers(ballot: BallotAnswer | BallotLine, language: Language) -> str:
    """Say whose computers a closed secret ballot waits for, because another one has lost its key."""
    return language.ngettext(
        "Voting is over. A counting computer has lost its key, so the result waits for the computer run by %(who)s.",
        "Voting is over. A counting computer has lost its key, so the result waits for the computers run by %(who)s.",
        len(ballot.awaited_openers),
        who=format_administrators(ballot.awaited_openers, language),
    )


def _describe_closed(ballot: BallotAnswer | BallotLine, reader: Reader, tellers_offline: bool) -> StatusText:
    language = reader.language
    if ballot.called_off:
        text = language.ngettext(
            "Voting is over: more than half have asked to cancel this vote. It has no result if the counting computer learns of that in time.",
            "Voting is over: more than half have asked to cancel this vote. It has no result if the counting computers learn of that in time.",
            _count_tellers(ballot),
        )
        return StatusText("stopped", text, ("whose",))
    if tellers_offline and isinstance(ballot, BallotAnswer) and len(ballot.openers) > 1:
        text = language.gettext(
            "It takes %(needed)s of the computers run by %(who)s to open the votes, and too few of them are on. Someone has to switch them on.",
            needed=ballot.needed,
            who=format_administrators(ballot.openers, language),
        )
        lost = language.gettext(
            "If one of them is lost, no one can find out the result. Then we choose other counting computers, and ask again."
        )
        return StatusText("closed-secret-off", _add_stop(text, ballot, language), ("whose",), (lost,))
    if ballot.delayed and reader.now < ballot.deadline:
        return _describe_early_stop(ballot, reader)
    if tellers_offline:
        text = language.ngettext(
            "The counting computer is off. Someone has to switch it on.",
            "Too few of the counting computers are on. Someone has to switch them on.",
            _count_tellers(ballot),
        )
        return StatusText("closed-off", _add_stop(text, ballot, language), ("whose",))
    is_recent = reader.now < ballot.deadline + _RESULT_DELAY_MS
    may_take_an_hour = isinstance(ballot, BallotAnswer) and len(ballot.openers) > ballot.needed
    if ballot.delayed or not (is_recent or may_take_an_hour):
        text = _add_stop(language.gettext("The result is waiting for a counting computer."), ballot, language)
        return StatusText("stopped" if ballot.may_continue else "closed", text)
    if isinstance(ballot, BallotAnswer) and len(ballot.openers) > 1:
        text = language.gettext(
            "Voting is over. The computers run by %(who)s are opening the votes together; the result will be ready in a minute.",
            who=format_administrators(ballot.openers, language),
        )
        if is_recent:
            return StatusText("closed-secret", text)
        # Before the tellers open the votes, they ask other nodes whether a conflicting list of votes exists. If no
        # other node is online, they wait for an hour.
        text = language.gettext(
            "Voting is over. The computers run by %(who)s are opening the votes together. That takes an hour if no other member’s computer is on.",
            who=format_administrators(ballot.openers, language),
        )
        return StatusText("closed-secret", text)
    return StatusText("closed", language.gettext("Voting is over. The result will be ready in a minute."))


def _describe_stuck(language: Language) -> StatusText:
    text = language.gettext("The count is stuck, and we have replaced a counting computer since this vote was opened.")
    advice = language.gettext("This vote can still get a result. If you cannot wait for that, open it again.")
    return StatusText("stuck", text, ("vote-anew",), (advice,))


def _describe_early_stop(ballot: BallotAnswer | BallotLine, reader: Reader) -> StatusText:
    """Describe a ballot that takes no votes although its deadline is ahead, as in its last extension."""
    language = reader.language
    waiting = language.ngettext(
        "The count is waiting for the counting computer.",
        "The count is waiting for the counting computers.",
        _count_tellers(ballot),
    )
    if ballot.may_continue:
        return StatusText("stopped", _add_stop(waiting, ballot, language), ("whose",))
    advice = language.gettext(
        "Make sure that they are on at %(hour)s %(day)s.",
        hour=language.hour(ballot.deadline),
        day=language.day(ballot.deadline, reader.now),
    )
    text = " ".join((language.gettext("No more answers are taken."), waiting))
    needs_advice = ballot.missed is not None and ballot.counting != 1 and not ballot.split_approval
    return StatusText("stopped", text, ("whose",), (advice,) if needs_advice else ())


def _add_own_vote(status: StatusText, ballot: BallotAnswer | BallotLine, reader: Reader) -> StatusText:
    """Add the reader's line to the status of a ballot after its deadline, unless her last answer was counted."""
    if not isinstance(ballot, BallotAnswer):
        return status
    if (last := ballot.newcomers.get(reader.me or "")) is not None:
        return status._replace(more=(*status.more, describe_fate(last, ballot, reader).words))
    if (own_vote := _find_own_vote(ballot, reader)) is None:
        return status
    notes = list_seat_results(ballot, own_vote, reader) if ballot.brief else ()
    if own_vote.last is not None and own_vote.last.fate not in ("counted", "lapsed") and ballot.endorsement is None:
        notes = (describe_fate(own_vote.last, ballot, reader).words, *notes)
    return status._replace(more=(*status.more, *notes))
