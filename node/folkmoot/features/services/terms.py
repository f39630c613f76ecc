"""Write the terms of a service as the first lines of a text, and read them back.

The text is their only record, so members adopt exactly what the program later shows.
"""

import re
from datetime import date
from typing import Final, NamedTuple

from folkmoot.features.accounts.amounts import Money, format_amount, parse_amount
from folkmoot.formats.texts.invisible import is_invisible, reveal_controls
from folkmoot.support.unicode_forms import normalize
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.tellers.question_fields import BallotQuestion

MAX_PROMISES: Final = 5
BEST_GRADE: Final = 5
LAST_REVIEW: Final = date(2999, 12, 31)
_MAX_VALUE: Final = 200
MAX_NAME: Final = 80

_FIELDS: Final = "eparcln"
"""A letter for each label, so that a pattern can check their order: end, provider, amount, review, committee, lot, and
`n` for a promise.
"""
# Adopted texts contain these words, so they are not in the catalogues. Add languages, but never reword one.
LABELS: Final = {
    "en": ("We end this service. These were its terms.", "Provider", "Total amount", "Review date", "Assessed by the committee", "Its members, drawn by lot", "Promise"),
    "de": ("Wir beenden diese Leistung. Folgendes war vereinbart.", "Anbieter", "Gesamtbetrag", "Tag der Bewertung", "Bewertet vom Ausschuss", "Seine ausgelosten Mitglieder", "Zusage"),
    "es": ("Ponemos fin a este servicio. Estas eran sus condiciones.", "Proveedor", "Importe total", "Fecha de evaluación", "Lo evalúa la comisión", "Sus miembros, por sorteo", "Compromiso"),
    "fr": ("Nous mettons fin à ce service. Voici quelles étaient ses conditions.", "Prestataire", "Montant total", "Date d’évaluation", "Évalué par la commission", "Ses membres, tirés au sort", "Engagement"),
    "tr": ("Bu hizmeti sonlandırıyoruz. Koşulları şunlardı.", "Sağlayıcı", "Toplam tutar", "Değerlendirme tarihi", "Değerlendiren komisyon", "Kurayla seçilen üye sayısı", "Taahhüt"),
    "ar": ("ننهي هذه الخدمة. وكانت هذه شروطها.", "مقدم الخدمة", "المبلغ الإجمالي", "تاريخ التقييم", "لجنة التقييم", "عدد أعضائها بالقرعة", "تعهد"),
}  # fmt: skip
_MEANINGS: Final = {
    label: (field, code) for code, labels in LABELS.items() for field, label in zip(_FIELDS, labels, strict=True)
}
_ORDER: Final = re.compile(f"e?pan{{1,{MAX_PROMISES}}}rcl?")


class Terms(NamedTuple):
    """What a text says about a service.

    money: all that may be paid for it, including earlier periods.
    lot: how many members of the committee are drawn by lot; 0 if the council chooses them.
    language: a key of `LABELS`.
    rest: the text below the terms.
    """

    provider: str
    money: Money
    promises: tuple[str, ...]
    review: date
    committee: str
    lot: int = 0
    is_ended: bool = False
    language: str = "en"
    rest: str = ""


def to_line(text: str) -> str:
    """Return a text on one line, in the normal form that ballots require."""
    return normalize("NFC", collapse_spaces(text))


def format_terms(terms: Terms) -> str:
    """Return the text, with a paragraph for each term, so that each can be amended alone."""
    labels = dict(zip(_FIELDS, LABELS[terms.language], strict=True))
    colon = "\u00a0:" if terms.language == "fr" else ":"
    amount = format_amount(*terms.money).replace(".", "." if terms.language in ("en", "ar") else ",")
    values = [
        ("p", terms.provider),
        ("a", f"{amount} {terms.money.unit}"),
        *(("n", promise) for promise in terms.promises),
        ("r", terms.review.isoformat()),
        ("c", terms.committee),
        *[("l", str(terms.lot))] * bool(terms.lot),
    ]
    lines = (f"{labels[field]}{colon} {value}".strip() for field, value in values)
    # With a colon, the ending would introduce the terms, and a comparison would show them all as moved.
    return "\n\n".join([labels["e"] if terms.is_ended else "", *lines, terms.rest]).strip()


def parse_terms(text: str) -> Terms | None:
    """Return the terms with which a text begins. None if one is missing, unclear, out of order, or repeated below."""
    lines = text.splitlines()
    end = 0
    found = list[tuple[str, str, str]]()
    is_below = False
    for number, line in enumerate(lines, 1):
        label, colon, value = line.partition(":")
        meaning = _MEANINGS.get(to_line(label))
        if meaning is None or not (colon or meaning[0] == "e"):
            is_below = is_below or bool(line.strip())
            if is_below and not found:
                return None
        elif is_below or reveal_controls(line) != line:
            return None
        else:
            found.append((*meaning, normalize("NFC", value.strip())))
            end = number
    if not _ORDER.fullmatch("".join(field for field, _, _ in found)):
        return None
    if any(value if field == "e" else is_invisible(value) or len(value) > _MAX_VALUE for field, _, value in found):
        return None
    values = {field: value for field, _, value in found}
    promises = tuple(value for field, _, value in found if field == "n")
    money = parse_amount(values["a"], None)
    review = parse_review(values["r"])
    if (
        not isinstance(money, Money)
        or review is None
        or len({to_line(promise).casefold() for promise in promises}) < len(promises)
        or len(values["c"]) > MAX_NAME
        or not re.fullmatch("[1-9][0-9]?", values.get("l", "1"))
    ):
        return None
    lot = int(values.get("l", 0))
    rest = "\n".join(lines[end:]).strip()
    return Terms(values["p"], money, promises, review, values["c"], lot, "e" in values, found[0][1], rest)


def parse_review(text: str) -> date | None:
    """Return the day in a text such as `2027-03-01`, or None."""
    try:
        day = date.fromisoformat(text)
    except ValueError:
        return None
    return day if day.isoformat() == text and date(1970, 1, 1) <= day <= LAST_REVIEW else None


def build_question(terms: Terms) -> BallotQuestion:
    """Return the question that grades each promise, and chooses none over another."""
    return BallotQuestion("majority-judgement/1", list(terms.promises), len(terms.promises), {"best": BEST_GRADE})
