"""Tests of rendering headings, lists, quotations and comparisons."""

import re
from html import unescape

import pytest
from hypothesis import given

from folkmoot.formats.texts.changes import list_changes
from folkmoot.formats.texts.paragraphs import list_paragraphs
from folkmoot.web.formatted_text import render_marked, render_member_text, render_paragraphs
from tests.unit.formats.texts.samples import ODD_TEXTS


def read_text(html: str) -> str:
    """Return the characters that a browser shows, with those that are shown as code points put back."""
    text = unescape(re.sub(r"<[^>]*>", "", str(html).replace("<br>", "\n")))
    return re.sub(r"\[U\+(\w{4})\]", lambda match: chr(int(match[1], 16)), re.sub(r" \([^()]*xn--[^()]*\)", "", text))


@given(ODD_TEXTS)
def test_the_visible_characters_are_the_signed_ones(text: str) -> None:
    blocks = render_paragraphs(text)
    assert [read_text(block) for block in blocks] == [paragraph.text for paragraph in list_paragraphs(text)]
    assert render_member_text(text) == "\n".join(blocks)
    assert not re.search("<b>|\0|\u202e", re.sub(r'href="[^"]*"', "", "".join(blocks)))


def test_headings_lists_and_quotations_are_styled() -> None:
    assert render_paragraphs("## Plots\n7. *Pay*\n  (a) now\n\n> Yes") == [
        '<p class="heading minor" dir="auto"><span class="sign" hidden>## </span>Plots</p>',
        '<p class="item close" dir="auto"><span class="sign">7. </span><em><span hidden>*</span>Pay<span hidden>*</span></em></p>',
        '<p class="item close" dir="auto"><span class="sign">  (a) </span>now</p>',
        '<p class="quote" dir="auto"><span class="sign">&gt; </span>Yes</p>',
    ]


@pytest.mark.parametrize("text", ["> 50", "300*12*2", "[here](there)", "    code", "#### Deep"])
def test_other_signs_have_no_effect(text: str) -> None:
    assert render_member_text(text) == f"<p>{text.replace('>', '&gt;')}</p>"


@pytest.mark.parametrize(
    ("text", "shown"),
    [
        ("Pay \u202e05", "Pay [U+202E]05"),
        ("ادفع \u202d05", "ادفع [U+202D]05"),
        ("Pay \u206720 30", "Pay [U+2067]20 30"),
        ("Pay \u200f20 30", "Pay [U+200F]20 30"),
        ("5\x000", "5[U+0000]0"),
        ("ادفع \u200f20", "ادفع \u200f20"),
    ],
)
def test_characters_that_would_reorder_digits_or_vanish_are_shown(text: str, shown: str) -> None:
    assert render_member_text(text).striptags() == shown


def read_visible(text: str) -> str:
    return read_text(re.sub(r"<span[^>]* hidden.*?</span>", "", render_member_text(text)))


def test_signs_disappear_only_where_they_are_formatting() -> None:
    assert read_visible("# 3. Yard\n> “No” is **final**: www.a.test") == "3. Yard\n“No” is final: www.a.test"
    for text in (
        "# 5",
        "# of guests",
        "> half",
        "> 5 euros",
        "- 5",
        "2 *3* 4",
        "(a+b)*c*(d)",
        "2 *500 euros*",
        "* Tea",
    ):
        assert read_visible(text) == text


@pytest.mark.parametrize(
    "address", ["https://example.org", "https://example.org/a?b=1", "www.example.org", "ana@example.org"]
)
@pytest.mark.parametrize("sentence", ["报价单在 {}，请看完。", "見積書は{}にあります。", "（{}）请看"])
def test_an_address_needs_no_spaces_around_it(address: str, sentence: str) -> None:
    html = render_member_text(sentence.format(address))
    assert re.findall("<a .*?>(.*?)</a>", html) == [address]
    assert html.striptags() == sentence.format(address)


@pytest.mark.parametrize(
    ("text", "direction"),
    [("@Ben Oak שילמתי PayPal", "rtl"), ("a) שילמתי", "rtl"), ("PayPal ולא במזומן", "rtl"), ("@דני thanks", "ltr")],
)
def test_direction_ignores_mentions_and_list_signs(text: str, direction: str) -> None:
    assert f'dir="{direction}"' in render_member_text(text)


def test_changed_passages_are_escaped_and_marked() -> None:
    [change] = list_changes("Use <b> for\nnames.", "Use <i> for\nnames.")
    assert (
        re.sub("</?span.*?>", "", render_marked(change.parts))
        == "Use <del>&lt;b&gt;</del><ins>&lt;i&gt;</ins> for<br>names."
    )
