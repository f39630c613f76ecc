"""Tests of the sentences that speak of a federation's delegates in place of "we"."""

import re

from folkmoot.formats.i18n.languages import load_language
from folkmoot.views.messages.federation.delegate_wording import DELEGATE_TEXTS, adapt_language


def test_each_replaced_text_is_still_in_use():
    german = load_language("de")
    assert [text for text in DELEGATE_TEXTS if german.gettext(text) == german.ngettext(text, text, 1) == text] == []


def test_counterparts_take_the_same_values_and_do_not_say_we():
    for text, counterpart in DELEGATE_TEXTS.items():
        assert set(re.findall(r"%\(\w+\)s", text)) == set(re.findall(r"%\(\w+\)s", counterpart))
        assert not re.search(r"(?i)\b(we|us|our)\b", counterpart)


def test_the_readers_own_language_is_unchanged():
    english = load_language("en")
    text = "Decided: %(yes)s of us agreed."
    assert adapt_language(english, "Valley").ngettext(text, text, 2, yes=2).startswith("The delegates decided")
    assert english.ngettext(text, text, 2, yes=2) == "Decided: 2 of us agreed."
