"""Describe the status of a parent council's ballot to a delegate, who votes in it on behalf of a member council."""

from typing import Final

from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.views.messages.ballots.vote_counts import ANSWER_LABELS
from folkmoot.views.messages.federation.shared_votes import describe_sharing, describe_unarrived_share
from folkmoot.views.messages.reader_context import Reader, StatusText
from folkmoot.views.schemas.ballots import BallotAnswer, QuestionAnswer, SeatVote, VoterAnswer
from folkmoot.views.schemas.tallies import SharedVote

LEAD_NOTE: Final = gettext_noop(
    "%(council)s votes “%(answer)s”, by the answer that leads among its members. Your vote counts if no answer leads at the end."
)


def translate_choice(choice: str, language: Language) -> str:
    """Translate a choice if it is a fixed answer such as `yes`. Return the name of an option as it is.

    Quotation marks around several words, which the API adds for terminals, are removed.
    """
    if len(choice) > 2 and choice[0] == choice[-1] == "'" and "'" not in choice[1:-1]:
        return choice[1:-1]
    return language.gettext(ANSWER_LABELS[choice]) if choice in ANSWER_LABELS else choice


def describe_shared_seat(council: str, shared: SharedVote, language: Language) -> str:
    """Tell a delegate that the vote of the council with this name is shared among its members' answers."""
    return language.gettext(
        "The vote of %(council)s: %(shared)s. That takes the place of your own vote.",
        council=council,
        shared=describe_sharing(shared, language),
    )


def describe_settled_seat(entry: VoterAnswer, language: Language, *, unseen: bool) -> StatusText | None:
    """Tell a delegate, who votes for a member council, that there is nothing to do.

    That is the case if the council has decided or shared its vote, or if no one can vote for it. Return None if the
    delegate can vote.

    entry: the entry of the delegate's council in the ballot's list of voters.
    unseen: whether votes are hidden until the end, so that councils cannot decide how their delegates vote.
    """
    seat = entry.seat
    name = entry.voter.name
    if seat is None:
        return None
    if seat.standing_share is not None:
        return StatusText("told", describe_shared_seat(name, seat.standing_share, language))
    if seat.says is not None and not seat.says_lead:
        text = language.gettext(
            "%(council)s has answered: %(what)s. That is your vote; you do not need to do anything.",
            council=name,
            what=translate_choice(seat.says, language),
        )
        return StatusText("told", text)
    if seat.delegate is None and unseen:
        return StatusText("mute", language.gettext("No one can vote on behalf of %(council)s here.", council=name))
    if seat.delegate is None:
        text = language.gettext(
            "No one can vote on behalf of %(council)s here. What its members decide is its vote.", council=name
        )
        return StatusText("mute", text)
    return None


def _list_former_delegates(seat: SeatVote) -> list[str]:
    """Return the names of the delegates who voted in a council's name before its present delegate did.

    seat: how this council voted.
    """
    return [name for name in seat.before if name != seat.delegate]


def list_seat_notes(entry: VoterAnswer, language: Language, question: QuestionAnswer) -> tuple[str, ...]:
    """List what a delegate should know before voting for a member council.

    This is which earlier votes no longer count, which choices are allowed, and how the council's members want to vote
    so far.

    entry: the council's entry in the ballot's list of voters.
    """
    seat = entry.seat
    if seat is None:
        return ()
    notes = []
    others = _list_former_delegates(seat)
    if len(others) < len(seat.before):
        notes.append(
            language.gettext("You now represent your council with another key, so your earlier vote no longer counts.")
        )
    if others:
        notes.append(
            language.gettext(
                "You have taken over from %(people)s, so their vote no longer counts.",
                people=language.format_list(others),
            )
        )
    if seat.says is not None and seat.says_lead and not (entry.last and entry.last.is_lead):
        what = translate_choice(seat.says, language)
        notes.append(language.gettext(LEAD_NOTE, council=entry.voter.name, answer=what))
    if seat.may is not None:
        text = language.gettext(
            "%(council)s lets you choose from these: %(what)s.", council=entry.voter.name, what=seat.may
        )
        notes.append(text)
    has_totals = question.options and not question.round  # These take the place of a sentence for each answer.
    return (*notes, *(() if has_totals else list_seat_wishes(entry, language)))


def list_seat_wishes(entry: VoterAnswer, language: Language) -> tuple[str, ...]:
    """Describe how the members of a council want it to vote, with the number of supporters, until it has decided.

    entry: the council's entry in the ballot's list of voters.
    """
    seat = entry.seat
    if seat is None or seat.people is None:
        return ()
    if seat.standing is not None:
        summary = language.gettext("In %(council)s: %(words)s", council=entry.voter.name, words=seat.standing.summary)
        return (summary,) if seat.standing.answers else ()
    return tuple(
        language.ngettext(
            "%(yes)s of the %(people)s in %(council)s says: %(what)s. Once %(needed)s agree, it is your vote.",
            "%(yes)s of the %(people)s in %(council)s say: %(what)s. Once %(needed)s agree, it is your vote.",
            wish.yes,
            yes=wish.yes,
            people=seat.people,
            council=entry.voter.name,
            what=translate_choice(wish.words, language),
            needed=wish.needed,
        )
        for wish in seat.wishes
    )


def list_seat_results(ballot: BallotAnswer, entry: VoterAnswer, reader: Reader) -> tuple[str, ...]:
    """Describe the vote that was counted for a member council, apart from the fate of its delegate's own.

    entry: the council's entry in the ballot's list of voters.
    """
    seat = entry.seat
    name = entry.voter.name
    language = reader.language
    if seat is None or ballot.endorsement is not None or (ballot.brief and ballot.brief.outcome == "lapsed"):
        return ()
    notes = []
    if seat.says is not None and not (entry.last and entry.last.fate in ("instructed", "shared")):
        notes.append(
            language.gettext(
                "%(council)s answered: %(what)s. That was its vote.",
                council=name,
                what=translate_choice(seat.says, language),
            )
        )
    if seat.shared is not None and not (entry.last and entry.last.shared):
        notes.append(describe_shared_seat(name, seat.shared, language))
    if seat.later_shared is not None and seat.shared is None:
        notes.append(describe_unarrived_share(seat.later_shared, language, is_over=True))
    if seat.later is not None:
        text = language.gettext(
            "%(council)s answered “%(what)s”, but that was not counted.",
            council=name,
            what=translate_choice(seat.later, language),
        )
        notes.append(text)
    if seat.may is not None and seat.verdict == "differs":
        text = language.gettext(
            "%(council)s let its delegate choose from these: %(what)s.", council=name, what=seat.may
        )
        notes.append(text)
    if others := _list_former_delegates(seat):
        people = language.format_list(others)
        text = language.gettext(
            "The vote by %(people)s does not count: someone else represents %(council)s now.",
            people=people,
            council=name,
        )
        notes.append(text)
    if seat.vote is None and entry.last is None and not notes:
        notes.append(language.gettext("No answer from %(council)s was counted.", council=name))
    return tuple(notes)
