"""Tests of how an effect's wording quotes members' words, and writes times."""

from datetime import datetime

from folkmoot.formats.i18n.languages import load_language
from folkmoot.views.messages.motions.effect_formats import EffectFormats


def test_a_quotation_reveals_a_members_direction_marks_but_not_our_own():
    arabic = load_language("ar")
    formats = EffectFormats({"kind": "instruct"}, arabic)
    assert formats.quote(arabic.format_list(["Oak"])) == formats.quote("Oak")
    assert "1[U+200F]2" in formats.quote(arabic.format_list(["Oak 1\u200f2"]))


def test_a_term_that_ends_as_a_day_begins_does_not_seem_to_include_that_day():
    english = load_language()
    formats = EffectFormats({"kind": "mandate"}, english)
    end = int(datetime(2027, 7, 1, tzinfo=english.zone).timestamp()) * 1000
    assert english.format_end(end, end) == "30 June, midnight"
    assert formats.format_time(end) == "1 July 2027, 00:00"
