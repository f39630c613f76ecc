"""Properties of the words and the sheet that an answer ballot carries."""

from base64 import urlsafe_b64encode

from hypothesis import given
from hypothesis import strategies as st

from folkmoot.engine.councils.question_words import QuestionWords, format_words, parse_words
from folkmoot.formats.parsing.effect_sheet import EffectSheet, format_sheet, parse_sheet
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.operations.seats import Instruct, Join

LINES = st.text("aé =\r\u2028", max_size=6)
TEXTS = st.text("aé =\r\n\u2028", max_size=12)
IDS = st.binary(min_size=32, max_size=32)
EFFECTS = st.builds(Join, IDS) | st.builds(Instruct, IDS, IDS, st.just([(1, 1, "yes")]))
SHEETS = st.builds(EffectSheet, EFFECTS, TEXTS, st.integers(0, 99), st.lists(TEXTS, max_size=2), TEXTS, TEXTS)
VALUES = st.none() | st.integers(-1, 9) | TEXTS | IDS | st.lists(TEXTS, max_size=1) | st.dictionaries(TEXTS, IDS)


@given(LINES, LINES, SHEETS, TEXTS)
def test_words_and_their_sheet_survive_formatting(origin, title, sheet, text):
    words = QuestionWords(origin, title, format_sheet(sheet), text)
    assert parse_words(format_words(words)) == words
    assert parse_sheet(words.sheet) == sheet


@given(TEXTS)
def test_a_text_has_at_most_one_reading(text):
    words = parse_words(text)
    if text.count("\n") < 3:
        assert words is None
    else:
        assert format_words(words) == text
        assert "\n" not in words.origin + words.title + words.sheet


@given(SHEETS, st.sampled_from([*EffectSheet.__struct_fields__, "unknown"]), VALUES)
def test_a_sheet_with_any_field_is_refused_or_can_be_passed_on(sheet, field, value):
    parsed = parse_sheet("mooteffect1" + urlsafe_b64encode(encode(sheet.data() | {field: value})).decode())
    assert parsed is None or parse_sheet(format_sheet(parsed)) == parsed


@given(SHEETS, st.integers(0, 60))
def test_the_beginning_of_a_sheet_is_none(sheet, length):
    assert parse_sheet(format_sheet(sheet)[:length]) is None
