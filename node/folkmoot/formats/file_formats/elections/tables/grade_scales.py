"""Rank grades in words, such as ``Very good``, by scales that people use, the best first.

Words have an order but no numbers, so they can be compared but not added up.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from itertools import chain

from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words, parse_phrases

_SCALES = [
    [parse_phrases(step) for step in scale.split(">")]
    for scale in (
        "excellent | outstanding > very good > good > acceptable | fair | passable | satisfactory | average | adequate > "
        "poor | insufficient | inadequate > very poor > reject | to reject | rejected",
        "strongly agree > agree | somewhat agree > neutral | neither agree nor disagree | undecided > "
        "disagree | somewhat disagree > strongly disagree",
        "strongly support > support > neutral > oppose > strongly oppose",
        "very high > high > medium > low > very low",
        "ausgezeichnet | hervorragend | exzellent > sehr gut > gut > befriedigend | akzeptabel | annehmbar | passabel | mittelmäßig > "
        "ausreichend > mangelhaft | schlecht | unzureichend > ungenügend | sehr schlecht > ablehnen | abzulehnen | abgelehnt",
        "stimme voll zu | stimme völlig zu | stimme voll und ganz zu > stimme zu | stimme eher zu > neutral | teils teils | weder noch > "
        "stimme nicht zu | stimme eher nicht zu > stimme gar nicht zu | stimme überhaupt nicht zu",
        "excellent | excellente > très bien | très bon | très bonne > bien | bon | bonne > assez bien | assez bon | assez bonne > "
        "passable | acceptable | moyen > insuffisant | mauvais | médiocre > à rejeter | rejeter | rejet | très mauvais",
        "tout à fait d'accord > d'accord | plutôt d'accord > neutre | ni d'accord ni pas d'accord > "
        "pas d'accord | plutôt pas d'accord > pas du tout d'accord",
        "excelente | sobresaliente > muy bueno | muy buena | muy bien > bueno | buena | bien > "
        "aceptable | regular | suficiente | pasable > insuficiente | malo | mala | mal | deficiente > "
        "muy malo | muy mala | muy mal > rechazar | a rechazar | rechazado | rechazada",
        "totalmente de acuerdo | muy de acuerdo > de acuerdo > neutral | ni de acuerdo ni en desacuerdo > en desacuerdo > "
        "totalmente en desacuerdo | muy en desacuerdo",
        "mükemmel > çok iyi > iyi > orta | kabul edilebilir | idare eder > zayıf | yetersiz | kötü > çok kötü > red | reddet | reddedilmeli",
        "kesinlikle katılıyorum > katılıyorum > kararsızım | nötr > katılmıyorum > kesinlikle katılmıyorum",
        "ممتاز > جيد جدا > جيد > مقبول | متوسط > ضعيف | غير كاف | سيئ > ضعيف جدا | سيئ جدا > مرفوض | رفض",
        "أوافق بشدة > أوافق > محايد > لا أوافق > لا أوافق بشدة",
        "eccellente | ottimo > molto buono | molto buona > buono | buona | bene > sufficiente | accettabile | passabile > "
        "insufficiente | scarso > pessimo > da respingere | da rifiutare",
        "uitstekend > zeer goed | heel goed > goed > redelijk | acceptabel | voldoende > onvoldoende | slecht > zeer slecht > afwijzen",
        "excelente > muito bom | muito boa > bom | boa > aceitável | razoável | regular | suficiente > "
        "insuficiente | ruim | mau | má > muito ruim | muito mau > rejeitar | a rejeitar",
        "znakomity | doskonały | celujący > bardzo dobry | bardzo dobra > dobry | dobra > dostateczny | akceptowalny | przeciętny > "
        "słaby | słaba | niedostateczny > odrzucić | do odrzucenia",
    )
]


def is_grade(cell: str) -> bool:
    """Return whether a cell contains a word that people use as a grade."""
    return any(normalize_words(cell) in step for scale in _SCALES for step in scale)


def list_scale_words(order: Iterable[str]) -> frozenset[str]:
    """Find the known scales of grades that contain every word in ``order``, and return all of their words."""
    words = frozenset(order)
    return frozenset(chain(*(chain(*scale) for scale in _SCALES if words <= frozenset(chain(*scale)))))


def rank_grades(answers: Mapping[str, int]) -> dict[str, int] | None:
    """Find the known scale of grades, such as ``good`` to ``poor``, that at least three quarters of the answers use.

    Returns the rank of each answer on that scale, higher for better, or None if no scale fits. A scale does not fit if
    two different answers are on the same step, since then an unknown scale was meant.

    answers: each answer, in lower case and without accents or punctuation -> how often it was given.
    """
    total = sum(answers.values())
    for scale in _SCALES:
        ranks = {word: len(scale) - step for step, words in enumerate(scale, 1) for word in words & answers.keys()}
        if len(ranks) == len(set(ranks.values())) > 1 and sum(answers[word] for word in ranks) * 4 >= total * 3:
            return ranks
    return None
