"""Pages reveal the marks that reorder digits, and keep those of ordinary right-to-left text."""

import json
import re
import subprocess
from random import Random

import pytest

from folkmoot.formats.i18n.languages import CATALOGUES, load_language
from folkmoot.formats.texts.direction_marks import reveal_marks
from folkmoot.web.formatted_text import render_member_text
from folkmoot.web.notifications.feeds import plain_line
from folkmoot.web.page_marks import reveal_page_marks
from folkmoot.web.static_files import load_static_text
from folkmoot_protocol.ids import format_operation_id
from tests.support.federations.delegate_federations import DelegateFederation, open_ballot
from tests.support.pages.page_client import open_pages

AMOUNT = "\u200f9\u200f0\u200f1"  # Browsers draw this as 109.
REVEALED = "[U+200F]9[U+200F]0[U+200F]1"
MARKS = "\u061c\u200e\u200f\u202a\u202b\u202c\u202d\u202e\u2066\u2067\u2068\u2069"
DIRECTIONS = ("ltr", "rtl")
MISLEADING = [
    *(f"{word} {mark.join(digits)}" for mark in MARKS for word, digits in (("Pay", "901"), ("ادفع", "٩٠١"))),
    "Pay \u200f20 30",
    "א Pay \u200f500 - 5",
    "\u200f5 euros for 10",
    "שלם 12\u200f.50",
    "שלם 9\u200b\u200f\u200b0",
    "שלם \u2068500 - 5\u2069",
    "שלם \u2068\u31649\u2069\u2068\u31640\u2069",
    "Pay \U000e0041",
    "Pay 12\u200f/03/2027",
]
ORDINARY = [
    "ادفع \u200f20",
    "الموعد 2\u200f/1\u200f/2027",
    "می\u200cخواهم ۱۲۰ تومان\u200f.",
    "פגישה \u200f10:00 - 12:00",
    "קבוצת WhatsApp\u200f!",
    "\u202bשלום 12\u202c",
    "טלפון \u202a+972 50 123 4567\u202c",
    "Room \u200e12 or 13",
    "\U0001f3f4\U000e0067\U000e0062\U000e0077\U000e006c\U000e0073\U000e007f",
]
PASTED_DATES = [
    "\u200e12/\u200e03/\u200e2027",
    "On \u200e2027\u200e-\u200e03\u200e-\u200e12",
    "\u200e1.\u200e3.\u200e27",
    "ادفع 12/\u200e03/\u200e2027",
    "\u200e12/\u200e03/\u200e2027 \u200f\u200e10:30",
    "March \u200e12, \u200e2027, \u200f\u200e9:05:00 AM",
]


@pytest.mark.parametrize("date", PASTED_DATES)
def test_a_pasted_date_or_time_is_shown_as_if_it_were_typed(date):
    typed = re.sub(f"[{MARKS}]", "", date)
    assert reveal_marks(date) == typed
    assert reveal_marks(date, "rtl") == typed
    assert reveal_marks(date, is_among_right=True) == typed


@pytest.mark.parametrize("direction", DIRECTIONS)
def test_only_misleading_marks_are_revealed(direction):
    assert [text for text in MISLEADING if "[U+" not in reveal_marks(text, direction)] == []
    assert [reveal_marks(text, direction) for text in ORDINARY] == ORDINARY


@pytest.mark.parametrize("code", ["en", "ar"])
def test_own_sentences_keep_their_marks(code):
    language = load_language(code)
    units = ("EUR", "USD", "EGP", "INR", "THB")
    amounts = [language.money(amount, unit) for amount in (123_450, -500) for unit in units]
    values = [*amounts, language.number(-3), "Flat 1", "2nd floor", "شقة 3", "12"]
    pairs = [[first, second] for first in values for second in values]
    texts = [*values, *map(language.join_parts, pairs), *map(language.format_list, pairs), *map(" · ".join, pairs)]
    texts += (CATALOGUES / "ar.po").read_text("utf-8").splitlines()
    assert [text for text in texts if reveal_marks(text, language.direction) != text] == []


def test_values_stay_exact_beside_revealed_text():
    page = (
        '<script>1 < 2, "<b>{exact}"</script><p data-title="{exact}" title="{shown}">&lt;b&gt; {shown}</p>'
        '<textarea>{exact}</textarea>{shown}<option value="{exact}">{shown}</option>'
    )
    exact = f"\u202e{AMOUNT}"
    assert reveal_page_marks(page.format(exact=exact, shown=AMOUNT), "ltr") == page.format(exact=exact, shown=REVEALED)


def test_a_mark_after_a_link_belongs_to_its_paragraph():
    html = str(render_member_text("ראו כאן https://a.test/b \u200f!"))
    assert reveal_page_marks(f"{html}<b>\u200f!</b>", "ltr") == f"{html}<b>[U+200F]!</b>"


def test_notifications_reveal_marks():
    assert plain_line(f"Pay {AMOUNT}") == f"Pay {REVEALED}"


@pytest.mark.slow
def test_scripts_reveal_the_same_marks():
    chance = Random(1)
    pieces = [*MARKS, *"90٣ -/.%aאع😀\u3164\x1b", "\xa0€"]
    texts = [*MISLEADING, *ORDINARY, *PASTED_DATES, load_language("ar").money(1250, "THB")]
    texts += ["".join(chance.choices(pieces, k=8)) for _ in range(3000)]
    cases = [(text, direction) for text in texts for direction in DIRECTIONS]
    script = load_static_text("direction_marks.js")
    script += f"console.log(JSON.stringify({json.dumps(cases)}.map((one) => revealMarks(...one))));"
    shown = json.loads(subprocess.check_output(["node", "--input-type=module"], input=script.encode()))
    assert shown == [reveal_marks(*case) for case in cases]


@pytest.mark.trio
async def test_digits_in_a_vote_keep_their_order(tmp_path):
    barn = DelegateFederation("Barn", named=True).below[0]
    question = {"rule": "approval/1", "options": [f"{AMOUNT} euros", "200 euros"]}
    ballot = open_ballot(barn.world, barn.tellers, question, title=f"Pay {AMOUNT}?")
    async with open_pages(tmp_path, barn.world) as pages:
        html = await pages.page(barn.people[1], f"/b/{format_operation_id(ballot)}")
    text = re.sub("<[^>]*>", "", html)
    assert f"Pay {REVEALED}?" in text
    assert f"{REVEALED} euros" in text
    assert "\u200f" not in text
