"""Reword the rankings that the API gives as they are typed, such as `Ali > Mei`, for pages: `Ali, then Mei`."""

from msgspec.structs import replace

from folkmoot.errors import Refused
from folkmoot.formats.documents.instruction_text import quote_choice
from folkmoot.formats.i18n.languages import Language
from folkmoot.formats.parsing import choice as typed
from folkmoot.views.messages.ballots.vote_counts import format_choice
from folkmoot.views.schemas.ballots import SeatVote
from folkmoot_protocol.tellers.question_fields import BallotQuestion


def reword_ranking(text: str, question: BallotQuestion, language: Language) -> str:
    """Return a typed ranking in plain words, and any other text as it is."""
    if " > " not in text:
        return text
    try:
        choice = typed.parse_choice(question, text[1:-1])
    except Refused:  # It is no single choice, but a split vote, for example.
        return text
    # The parser also accepts short forms, so make sure that it has read the choice that was written.
    is_exact = quote_choice(typed.format_choice(question, choice)) == text
    return format_choice(question, choice, language) if is_exact else text


def reword_seat_rankings(vote: SeatVote, question: BallotQuestion, language: Language) -> SeatVote:
    """Apply `reword_ranking` to the choices that `describe_seat_vote` names."""
    texts = {"told": vote.told, "later": vote.later, "said": vote.said}
    return replace(vote, **{name: reword_ranking(text, question, language) for name, text in texts.items() if text})
