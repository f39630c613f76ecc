"""Rankings from the API, in the words of the pages."""

import pytest

from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.federation.plain_rankings import reword_ranking
from folkmoot_protocol.tellers.question_fields import BallotQuestion

OPTIONS = ["Olga (Ash)", "Udo (Elm)", "O'Neil (Fir)", "None of them"]


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ("'Olga (Ash) > Udo (Elm) = O'Neil (Fir) = None of them'", "Olga (Ash)"),
        ("'Udo (Elm) > Olga (Ash) > O'Neil (Fir) = None of them'", "Udo (Elm), then Olga (Ash)"),
        ("70 % 'Olga (Ash) > Udo (Elm)' and 30 % 'Udo (Elm) > Olga (Ash)'", None),
        ("'Olg > Ud'", None),
        ("(hidden)", None),
    ],
)
def test_only_an_exact_ranking_is_reworded(text: str, words: str | None) -> None:
    question = BallotQuestion("schulze-winning/1", OPTIONS, settings={"status_quo": 3})
    assert reword_ranking(text, question, Language()) == (words or text)
