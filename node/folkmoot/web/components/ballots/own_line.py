"""The line below a voter's answers, which says what has become of her last one, and its buttons."""

from typing import Any, Literal, NamedTuple

from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages.ballots.fate_lines import FateSetting, list_fate_sentences
from folkmoot.views.queries.ballots.text_votes import read_vote_reason
from folkmoot.views.schemas.fates import LastAnswer
from folkmoot.web.components.ballots.ballot_form import BallotForm
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.ids import parse_operation_id

Tone = Literal["done", "open", "asks", "lost"]
"""How a line looks: her answer counts, it is on its way, she should answer again, or it does not count."""


class AnswerButton(NamedTuple):
    """A button that sends one of her earlier answers again, with the reason that it had. words: that answer."""

    label: str
    words: str
    choice: Any
    reason: str


class OwnLine(NamedTuple):
    """A voter's line. words: its first sentence. more: the others. buttons: empty if she has to use the form."""

    last: LastAnswer
    tone: Tone
    words: str
    more: str
    buttons: list[AnswerButton]


def get_ticked_choice(last: LastAnswer | None) -> Any:
    """Return the choice with which a voter's form begins: her own that counts, unless she has to tick anew."""
    return None if last is None or last.proxy or (last.asked and last.fate == "void") else last.standing_choice


def build_own_line(visit: Visit, last: LastAnswer | None, setting: FateSetting, form: BallotForm) -> OwnLine | None:
    """Return the line about a voter's last answer, or None if she has given none."""
    if last is None:
        return None
    words, *more = list_fate_sentences(last, setting, get_reader(visit))
    return OwnLine(last, _choose_tone(last), words, " ".join(more), _list_buttons(visit, last, setting, form))


def _choose_tone(last: LastAnswer) -> Tone:
    if last.asked:
        return "asks"
    if last.fate in ("confirmed", "counted") or (last.fate == "crossed" and last.received):
        return "done"
    return "open" if last.fate in ("sent", "crossed") else "lost"


def _list_buttons(visit: Visit, last: LastAnswer, setting: FateSetting, form: BallotForm) -> list[AnswerButton]:
    """Offer both of two crossed answers. One from a removed device gets no button, since a thief may have given it."""
    if not last.asked or last.fate != "crossed" or last.choice is None or last.standing is None:
        return []
    language = visit.names.language
    offers = [
        (gettext_noop("Keep “%(answer)s”"), last.standing_choice, last.standing),
        (gettext_noop("Vote “%(answer)s”"), last.choice, last.operation),
    ]
    return [
        AnswerButton(
            language.gettext(label, answer=setting.format_answer(choice, language)),
            setting.format_answer(choice, language),
            choice,
            read_vote_reason(visit.service, visit.council, parse_operation_id(vote)) or "",
        )
        for label, choice, vote in offers
        if form.shape != "answer" or form.offers(choice)
    ]
