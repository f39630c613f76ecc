"""Tests of how an effect's wording quotes members' words."""

from node.formats.i18n.languages import load_language
from node.views.messages.motions.effect_formats import EffectFormats


def test_a_quotation_reveals_a_members_direction_marks_but_not_our_own():
    arabic = load_language("ar")
    formats = EffectFormats({"kind": "instruct"}, arabic)
    assert formats.quote(arabic.format_list(["Oak"])) == formats.quote("Oak")
    assert "1[U+200F]2" in formats.quote(arabic.format_list(["Oak 1\u200f2"]))
