"""Recognize options that only spell out the answers of a yes-or-no vote, in any language of the pages."""

from collections.abc import Iterable, Mapping
from functools import cache
from typing import Final

from folkmoot.formats.i18n.languages import list_translations
from folkmoot.support.unicode_forms import normalize

YES_NO_WARNING: Final = (
    "As options, yes and no are counted like any others: a tie is decided by lot, and an option for abstaining can win."
)
_LABELS: Final = {"Yes": "yes", "No": "no", "Abstain": "abstain", "Abstention": "abstain"}
_OTHER_ABSTENTIONS: Final = (
    "I abstain",
    "Abstentions",
    "Enthaltungen",
    "Ich enthalte mich",
    "Me abstengo",
    "Je m'abstiens",
    "ممتنع",
    "أمتنع",
)


@cache
def load_answer_words() -> Mapping[str, str]:
    """Map each known word, without capitals, accents or signs, to `yes`, `no` or `abstain`."""
    words = {_simplify(word): answer for label, answer in _LABELS.items() for word in list_translations(label)}
    return words | dict.fromkeys(map(_simplify, _OTHER_ABSTENTIONS), "abstain")


def are_yes_and_no(options: Iterable[str]) -> bool:
    """Return whether the options are yes and no, and perhaps an abstention. The form's script does the same."""
    answers = {load_answer_words().get(_simplify(option)) for option in options}
    return answers - {"abstain"} == {"yes", "no"}


def _simplify(text: str) -> str:
    # Going through capitals unites the dotted and the dotless i.
    return "".join(filter(str.isalnum, normalize("NFKD", text).upper().lower()))
