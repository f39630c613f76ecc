"""The status of ballots, in whole sentences."""

from collections.abc import Collection
from typing import Final

from node.api.messages import pledges
from node.api.messages.failure_reasons import BALLOT_WITHDRAWN, describe_failure
from node.api.messages.reader_context import FINAL_NOTE, Reader, StatusText, capitalize, join_names
from node.api.messages.seat_status import describe_settled_seat, list_seat_notes, list_seat_results
from node.api.messages.secret_ballots import format_administrators, list_secrecy_notes
from node.api.messages.vote_counts import describe_medians
from node.api.schemas.ballots import BallotAnswer, BallotLine, ResultLine, VoterAnswer
from node.api.schemas.votes import CastAnswer
from node.i18n.languages import Language, gettext_noop

_HOUR: Final = 3_600_000
_WEEK: Final = 7 * 24 * _HOUR
_RESULT_DELAY_MS: Final = 300_000
"""The time after the end of a ballot during which its result is still expected at any moment, in ms."""


def describe_ballot_status(
    ballot: BallotAnswer | BallotLine, reader: Reader, *, kept: bool = False, off: bool = False, held: bool = False
) -> StatusText:
    """Describe the status of a ballot for its reader.

    For a `BallotLine`, which is shown in lists, the text is the same for everyone.

    kept: whether the reader's vote is signed, but has not left their phone yet.
    off: whether too few tellers can be reached.
    held: whether this node's teller is paused until its administrator has checked the computer.
    """
    if kept:
        return _describe_unsent_vote(ballot, reader)
    if ballot.state == "waiting" and ballot.void is None:
        return _describe_waiting(ballot, reader)
    if ballot.state == "declined":
        return _describe_declined(ballot, reader.language)
    if ballot.void is not None:
        return _describe_void(ballot, reader.language)
    if held and ballot.state == "closed":
        return _describe_held(ballot, reader.language)
    if ballot.drawn and ballot.state != "certified":
        return _describe_drawing(ballot, reader, off)
    if ballot.state == "open":
        return _describe_open(ballot, reader)
    if ballot.state == "closed":
        return _describe_closed(ballot, reader, off)
    assert ballot.brief is not None, "what is certified has a result"
    return _add_own_vote(describe_result(ballot.brief, reader.language), ballot, reader)


def is_running(ballot: BallotLine, now: int) -> bool:
    """Return whether a ballot belongs in the list of running votes, because it has no result yet.

    A void ballot, which can no longer have an effect, stays in that list until a week after its deadline.
    """
    over = ballot.void is not None and now >= ballot.deadline + _WEEK
    return ballot.state in ("waiting", "open", "closed") and not over


def _describe_unsent_vote(ballot: BallotAnswer | BallotLine, reader: Reader) -> StatusText:
    language = reader.language
    if ballot.deadline - reader.now < _HOUR:
        # Name the hour rather than the time left, because the page may have been opened long before.
        words = language.gettext(
            "Your vote has not reached the hall yet, and voting ends at %(hour)s. Go to the hall, or somewhere with a connection.",
            hour=language.hour(ballot.deadline),
        )
        return StatusText("kept-late", words)
    return StatusText(
        "kept",
        language.gettext(
            "Your vote is saved on this phone. It will be sent when you open this page with a connection to the hall."
        ),
        ("change-vote",),
    )


def _count_tellers(ballot: BallotAnswer | BallotLine) -> int:
    """Return how many tellers count a ballot."""
    return len(ballot.tellers) if isinstance(ballot, BallotAnswer) else ballot.counting


def _describe_waiting(ballot: BallotAnswer | BallotLine, reader: Reader) -> StatusText:
    words = reader.language.ngettext(
        "This question is on its way to the counting computer. Voting starts when it arrives.",
        "This question is on its way to the counting computers. Voting starts when it arrives.",
        _count_tellers(ballot),
    )
    return StatusText("waiting", words)


_DECLINE_TEXTS: Final = {
    "notice": gettext_noop("This vote was not opened: it would have ended too soon."),
    "discussion": gettext_noop("This vote was not opened: the proposal had not been discussed for long enough."),
    "text": gettext_noop("This vote was not opened: the text it is about has been deleted."),
    "epoch": gettext_noop("This vote was not opened: something changed in our council while it was on its way."),
    "key": gettext_noop("This vote was not opened: a counting computer could not have opened the votes at the end."),
}


def _describe_declined(ballot: BallotAnswer | BallotLine, language: Language) -> StatusText:
    rules = {teller.rule for teller in ballot.tellers} if isinstance(ballot, BallotAnswer) else set()
    first = next((rule for rule in _DECLINE_TEXTS if rule in rules), None)
    return StatusText(
        "declined",
        describe_unopened_ballot(rules, language),
        ("vote-later" if first in ("notice", "discussion") else "vote-anew",),
    )


def describe_unopened_ballot(rules: Collection[str | None], language: Language) -> str:
    """Say that the tellers declined a ballot, and why: `This vote was not opened: it would have ended too soon.`

    rules: the reasons that the tellers gave, as keys of `_DECLINE_TEXTS` such as `notice`. If none is known, the
        sentence has no reason.
    """
    return next(
        (language.gettext(words) for rule, words in _DECLINE_TEXTS.items() if rule in rules), ""
    ) or language.gettext("This vote was not opened.")


def _describe_withdrawn(language: Language) -> StatusText:
    words = language.gettext("This vote was withdrawn, so it has no result.")
    return StatusText("withdrawn", words, ("vote-anew",))


def _describe_void(ballot: BallotAnswer | BallotLine, language: Language) -> StatusText:
    if ballot.void == BALLOT_WITHDRAWN:
        return _describe_withdrawn(language)
    words = language.gettext("This vote will have no result: %(why)s.", why=describe_failure(ballot.void, language))
    return StatusText("void", words, ("vote-anew",))


def _describe_held(ballot: BallotAnswer | BallotLine, language: Language) -> StatusText:
    """Describe a ballot that has ended, but is not counted until the administrator has checked this computer.

    The check is needed if the system clock jumped, or if a copy of this node is running elsewhere.
    """
    if ballot.drawn:
        words = language.gettext(
            "The lots have not been drawn yet. The hall’s computer is waiting for its administrator."
        )
    else:
        words = language.gettext("Voting is over. The hall’s computer is waiting for its administrator.")
    return StatusText("held", words)


def _describe_drawing(ballot: BallotAnswer | BallotLine, reader: Reader, off: bool) -> StatusText:
    language = reader.language
    if ballot.state == "closed" and off:
        words = language.ngettext(
            "The lots have not been drawn yet: the counting computer is off. Someone has to switch it on.",
            "The lots have not been drawn yet: too few of the counting computers are on. Someone has to switch them on.",
            _count_tellers(ballot),
        )
        return StatusText("drawing-off", words, ("whose",))
    if ballot.state == "closed":
        return StatusText("drawing", language.gettext("The lots are being drawn."))
    until = capitalize(language.until(ballot.deadline, reader.now), language)
    return StatusText("drawn", language.gettext("%(until)s. Then lots are drawn; no one has to vote.", until=until))


def _describe_open(ballot: BallotAnswer | BallotLine, reader: Reader) -> StatusText:
    """Describe the status of an open ballot for its reader.

    Members who have voted learn whether their vote was received, and the others until when they can vote.
    """
    language = reader.language
    if not isinstance(ballot, BallotAnswer) or ballot.endorsement is not None:
        extended = _describe_extension(ballot, reader)
        return StatusText("extended", extended) if extended else StatusText("open", _describe_turnout(ballot, reader))
    mine = _find_own_vote(ballot, reader)
    if mine is None and reader.me is not None:
        return _describe_not_asked(ballot, reader)
    if mine is not None and (done := describe_settled_seat(mine, language, unseen=ballot.hidden)) is not None:
        return done
    if mine is None:
        return _describe_voting(ballot, None, reader)
    state = _describe_voting(ballot, None if mine.seat is not None and mine.seat.asked else mine.cast, reader)
    return state._replace(more=(*list_seat_notes(mine, language), *state.more))


def _describe_voting(ballot: BallotAnswer, own_vote: CastAnswer | None, reader: Reader) -> StatusText:
    """Tell a voter the status of a running ballot, such as until when it is open, or whether their vote has arrived.

    own_vote: the reader's vote, or None if they have not voted yet.
    """
    language = reader.language
    until = language.until(ballot.deadline, reader.now)
    deed = "vote" if own_vote is None else "change-vote"
    if extended := _describe_extension(ballot, reader):
        return StatusText("extended", extended, (deed,))
    if own_vote is not None and own_vote.lost:
        words = language.gettext("You voted from a phone or computer that has been lost, so that vote does not count.")
        return StatusText("lost", words, ("vote-again",))
    if own_vote is not None:
        return _describe_cast_vote(ballot, own_vote, reader)
    if ballot.secret:
        look, _, *rest = list_secrecy_notes(ballot.openers, ballot.needed, ballot.people, language, ballot.question)
        seen = language.gettext("%(until)s. Everyone can see that you voted.", until=capitalize(until, language))
        return StatusText("open-secret", f"{seen} {look}", ("vote",), tuple(rest))
    if ballot.hidden:
        words = language.ngettext(
            "%(until)s. Until then, only the counting computer sees the votes.",
            "%(until)s. Until then, only the counting computers see the votes.",
            len(ballot.tellers),
            until=capitalize(until, language),
        )
        return StatusText("open-hidden", words, ("vote",))
    return StatusText("open", _describe_turnout(ballot, reader), ("vote",))


def _describe_extension(ballot: BallotAnswer | BallotLine, reader: Reader) -> str:
    """Say why a vote was extended, and until when. Empty if it was not."""
    if ballot.missed is None:
        return ""
    return reader.language.ngettext(
        "The counting computer was off at %(hour)s %(day)s, so voting continues %(until)s.",
        "Too few of the counting computers were on at %(hour)s %(day)s, so voting continues %(until)s.",
        _count_tellers(ballot),
        hour=reader.language.hour(ballot.missed),
        day=reader.language.day(ballot.missed, reader.now),
        until=reader.language.until(ballot.deadline, reader.now),
    )


def _describe_turnout(ballot: BallotAnswer | BallotLine, reader: Reader) -> str:
    return reader.language.ngettext(
        "%(until)s. %(voted)s of %(people)s has voted.",
        "%(until)s. %(voted)s of %(people)s have voted.",
        ballot.voted,
        until=capitalize(reader.language.until(ballot.deadline, reader.now), reader.language),
        voted=ballot.voted,
        people=ballot.people,
    )


def _find_own_vote(ballot: BallotAnswer, reader: Reader) -> VoterAnswer | None:
    if reader.me is None:
        return None
    return next((one for one in ballot.votes if one.voter.membership == reader.me), None)


def _describe_not_asked(ballot: BallotAnswer, reader: Reader) -> StatusText:
    language = reader.language
    if reader.me in ballot.voiceless:
        words = language.gettext("You represent a council that asks questions about decisions, and has no vote here.")
        return StatusText("voiceless", words)
    if ballot.committee is None:
        return StatusText(
            "not-asked", language.gettext("This vote started before you joined. You can take part in the next one.")
        )
    names = [one.voter.name for one in ballot.votes]
    words = language.ngettext(
        "%(people)s decides this.", "%(people)s decide this.", len(names), people=join_names(names, language)
    )
    return StatusText("committee", words)


def _describe_cast_vote(ballot: BallotAnswer, cast: CastAnswer, reader: Reader) -> StatusText:
    """Say whether the tellers have the reader's vote (`cast`) in a running ballot, and until when it can be changed."""
    language, tellers = reader.language, len(ballot.tellers)
    can = ("change-vote",) if cast.revision < ballot.revisions else ()
    change = language.gettext("You can change it %(until)s.", until=language.until(ballot.deadline, reader.now))
    voted = language.ngettext(
        "%(voted)s of %(people)s has voted.",
        "%(voted)s of %(people)s have voted.",
        ballot.voted,
        voted=ballot.voted,
        people=ballot.people,
    )
    more = (change, voted) if can else (voted,)
    if ballot.secret:
        more = (language.gettext("Not even this computer keeps a record of how you voted."), *more)
    if not _is_received(ballot, cast):
        words = language.ngettext(
            "Your vote is signed and on its way to the counting computer.",
            "Your vote is signed and on its way to the counting computers.",
            tellers,
        )
        return StatusText("sent", words, can, more)
    words = language.ngettext(
        "The counting computer has your vote.",
        "%(seen)s of the %(tellers)s counting computers have your vote. That is enough.",
        tellers,
        seen=cast.seen,
        tellers=tellers,
    )
    return StatusText("received", words, can, more)


def describe_vote_status(ballot: BallotAnswer, cast: CastAnswer, language: Language) -> str:
    """Describe the state of one voter's vote in a few words, such as `received`. Empty if the ballot is void."""
    result = ballot.brief
    if ballot.void == BALLOT_WITHDRAWN or (
        result is not None and (result.outcome == "lapsed" or result.withdrawn is not None)
    ):
        return ""
    if cast.counted is not None:
        return language.gettext("counted") if cast.counted else language.gettext("too late, does not count")
    if cast.left:
        return language.gettext("has left, does not count")
    if cast.lost:
        return language.gettext("from a lost phone or computer, does not count")
    return language.gettext("received") if _is_received(ballot, cast) else language.gettext("on its way")


def _is_received(ballot: BallotAnswer, one: CastAnswer) -> bool:
    """Return whether so many tellers have received a vote that dishonest ones can no longer leave it out."""
    return one.seen >= len(ballot.tellers) - ballot.needed + ballot.liars + 1


def _describe_closed(ballot: BallotAnswer | BallotLine, reader: Reader, off: bool) -> StatusText:
    language = reader.language
    if off and isinstance(ballot, BallotAnswer) and len(ballot.openers) > 1:
        words = language.gettext(
            "Voting is over. It takes %(needed)s of the computers run by %(who)s to open the votes, and too few of them are on. Someone has to switch them on.",
            needed=ballot.needed,
            who=format_administrators(ballot.openers, language),
        )
        lost = language.gettext(
            "If one of them is lost, no one can find out the result. Then we choose other counting computers, and ask again."
        )
        return StatusText("closed-secret-off", words, ("whose",), (lost,))
    if off:
        words = language.ngettext(
            "Voting is over, but the counting computer is off. Someone has to switch it on.",
            "Voting is over, but too few of the counting computers are on. Someone has to switch them on.",
            _count_tellers(ballot),
        )
        return StatusText("closed-off", words, ("whose",))
    if isinstance(ballot, BallotAnswer) and len(ballot.openers) > 1:
        words = language.gettext(
            "Voting is over. The computers run by %(who)s are opening the votes together; the result will be ready in a minute.",
            who=format_administrators(ballot.openers, language),
        )
        if reader.now < ballot.deadline + _RESULT_DELAY_MS or len(ballot.openers) == ballot.needed:
            return StatusText("closed-secret", words)
        # Before the tellers open votes, they ask others whether there is a second list. For an hour, no one may be
        # online.
        words = language.gettext(
            "Voting is over. The computers run by %(who)s are opening the votes together. That takes an hour if no other member’s computer is on.",
            who=format_administrators(ballot.openers, language),
        )
        return StatusText("closed-secret", words)
    return StatusText("closed", language.gettext("Voting is over. The result will be ready in a minute."))


def describe_result(result: ResultLine, language: Language) -> StatusText:
    """Say how a ballot ended, such as `Approved, 7 to 2.`, who was elected, or why nothing was decided.

    A note is added if voters left the council before the end, and so were not counted.
    """
    state = _describe_outcome(result, language)
    return state._replace(more=(*state.more, _describe_departures(result, language))) if result.left else state


def _describe_departures(result: ResultLine, language: Language) -> str:
    """Say how many voters left the council before the ballot ended, and so were not counted."""
    return language.ngettext(
        "%(asked)s were asked; %(left)s has left since.",
        "%(asked)s were asked; %(left)s have left since.",
        result.left,
        asked=result.people + result.left,
        left=result.left,
    )


def _describe_outcome(came: ResultLine, language: Language) -> StatusText:
    if came.withdrawn is not None:
        return _describe_withdrawn(language)
    if came.outcome == "no quorum":
        words = language.ngettext(
            "Only %(voted)s of %(people)s voted, but at least %(needed)s had to. Nothing was decided.",
            "Only %(voted)s of %(people)s voted, but at least %(needed)s had to. Nothing was decided.",
            came.voted,
            voted=came.voted,
            people=came.people,
            needed=came.needed,
        )
        if not came.voted:
            words = language.gettext(
                "No one voted, but at least %(needed)s had to. Nothing was decided.", needed=came.needed
            )
        return StatusText("no-quorum", words, ("vote-anew",))
    if came.outcome == "lapsed":
        words = language.gettext(
            "This vote has no result: each time it ended, too few of the counting computers were on."
        )
        return StatusText("lapsed", words, ("vote-anew",))
    if came.lapsed is not None:
        words = language.gettext("This vote has no effect: %(why)s.", why=describe_failure(came.lapsed, language))
        return StatusText("without-effect", words, ("vote-anew",))
    final = (language.gettext(FINAL_NOTE),) if came.final else ()
    stays = language.gettext("Nothing changes.")
    if came.idle and came.elected:
        words = language.gettext("This vote has no effect: no one was chosen who could do this.")
        return StatusText("nobody", words, ("see-count",), final)
    if came.idle:
        words = language.gettext("Most of those who voted want this, but too few of us overall.")
        return StatusText("too-few", words, ("see-count",), (stays, *final))
    if came.returned:
        words = language.gettext("We decided this, but it is not in force: too few of our member councils agreed.")
        return StatusText("returned", words, ("read-why",), final)
    if came.waits:
        words = language.gettext("This is decided here, and comes into force once enough of our member councils agree.")
        return StatusText("endorses", words, ("answer",), final)
    if came.ended is not None:
        gone = language.gettext(came.ended)  # terminals get this reason in English, whatever their language
        words = language.gettext("What was decided here no longer applies: %(why)s.", why=gone)
        return StatusText("ended", words, ("see-count",))
    if came.given:
        more = [
            *pledges.describe_pledge_details(came.given, came.voted, came.people, language),
            *pledges.describe_departed_pledges(came, language),
        ]
        return StatusText("given", pledges.describe_pledge_result(came.given, language), ("see-count",), tuple(more))
    if came.marks:
        return StatusText("elected", describe_medians(came.marks, language), ("see-count",), final)
    if came.elected:
        return StatusText(
            "elected", _describe_elected(came, language), ("see-count",), (*_describe_lot(came, language), *final)
        )
    if came.adopted:
        return StatusText("adopted", _describe_figures(came, language, adopted=True), ("see-count",), final)
    return StatusText("rejected", _describe_figures(came, language, adopted=False), ("see-count",), (stays, *final))


def _describe_elected(came: ResultLine, language: Language) -> str:
    names = language.format_list(came.elected)
    if came.drawn:
        words = language.ngettext(
            "Chosen by lot: %(people)s.", "Chosen by lot: %(people)s.", len(came.elected), people=names
        )
    elif not came.persons:
        words = language.gettext("Chosen: %(options)s.", options=names)
    else:
        words = language.ngettext("%(people)s is elected.", "%(people)s are elected.", len(came.elected), people=names)
    return words


def _describe_lot(result: ResultLine, language: Language) -> tuple[str, ...]:
    """Return a sentence saying that a tie was decided by lot, or an empty tuple if there was no tie."""
    if not result.tied:
        return ()
    return (
        language.gettext("%(options)s were tied, so it was decided by lot.", options=join_names(result.tied, language)),
    )


def _describe_figures(result: ResultLine, language: Language, adopted: bool) -> str:
    """Describe the result of a yes/no ballot, such as `Approved, 7 to 2.`

    adopted: whether the proposal was approved.
    """
    answers = result.answers
    yes, no = answers.get("yes", answers.get("agree")), answers.get("no", answers.get("disagree"))
    if result.against:
        among = language.format_list(result.against)
        return language.gettext("Not approved: there is a majority overall, but not among: %(classes)s.", classes=among)
    if yes is None or no is None:
        return language.gettext("Nothing was chosen.")
    if adopted:
        return language.gettext("Approved, %(yes)s to %(no)s.", yes=yes, no=no)
    blocks = answers.get("block", "0")
    if blocks != "0":
        return language.gettext(
            "Not approved: %(yes)s for, %(no)s against, and %(blocks)s who cannot live with it.",
            yes=yes,
            no=no,
            blocks=blocks,
        )
    return language.gettext("Not approved: %(yes)s for, %(no)s against.", yes=yes, no=no)


def _add_own_vote(state: StatusText, ballot: BallotAnswer | BallotLine, reader: Reader) -> StatusText:
    """Return the status of a counted ballot, with a note if the reader's own vote was not counted as it was cast."""
    if not isinstance(ballot, BallotAnswer):
        return state
    mine = _find_own_vote(ballot, reader)
    if mine is not None and mine.seat is not None:
        return state._replace(more=(*state.more, *list_seat_results(ballot, mine, reader)))
    if mine is None or mine.cast is None or mine.cast.counted is not False or state.name in ("lapsed", "withdrawn"):
        return state
    late = reader.language.gettext("Your vote arrived too late and does not count.")
    return state._replace(more=(*state.more, late))
