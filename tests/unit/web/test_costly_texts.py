"""What is costly in a text has a limit, beyond which no word is lost. `python -m bench texts` measures the time."""

import unicodedata
from random import Random

import pytest

from folkmoot.formats.texts.paragraphs import MAX_PARAGRAPHS
from folkmoot.support.unicode_forms import normalize
from folkmoot.web.formatted_text import render_member_text, render_paragraphs
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from tests.support.pages.page_client import open_pages
from tests.support.pages.phone_requests import ADA, BEN, found_council
from tests.vectors.council_histories import PunctualWitness, open_ballot, run_tellers

_YES_OR_NO = {"rule": "majority-simple/1"}


def _list_tellers(world):
    return [TellerTasks(world.council, world.teller.seed, PunctualWitness())]


@pytest.mark.parametrize("sign", ".)")
def test_any_number_of_signs_after_a_link_stay_outside_it(sign):
    assert render_member_text("https://a.test/(x)" + sign * 100_000).endswith(f"(x)</a>{sign * 100_000}</p>")


@pytest.mark.parametrize(("host", "links"), [("a.test", 3000), ("mühle.test", 300), ("m%C3%BChle.test", 200)])
def test_surplus_links_stay_as_text(host, links):
    html = render_member_text(f"https://{host} " * (links + 5))
    assert html.count("href=") == links
    assert html.endswith(f"https://{host} " * 5 + "</p>")


@pytest.mark.parametrize("host", ["ü" * 64, "a" + "\u0301\u0316" * 500], ids=["label", "accents"])
def test_a_host_that_cannot_exist_gets_no_link(host):
    html = render_member_text(f"https://{host}")
    assert ("href" in html, host in html) == (False, True)


def test_surplus_paragraphs_become_lines_of_the_last_one():
    blocks = render_paragraphs("A.\n" * MAX_PARAGRAPHS + "B.\n\n# C")
    assert len(blocks) == MAX_PARAGRAPHS
    assert blocks[-1].endswith(">A.<br>B.<br><br># C</p>")


@pytest.mark.parametrize(("marks", "shown"), [(10_000, 0), (10_001, 10_001)])
def test_a_text_with_too_many_direction_marks_shows_them_all(marks, shown):
    assert render_member_text("א\u200f" * marks).count("[U+200F]") == shown


@pytest.mark.parametrize("form", ["NFC", "NFD", "NFKC", "NFKD"])
def test_long_runs_of_accents_are_normalized_as_python_does(form):
    chance = Random(form)
    for _ in range(100):
        text = "".join(chance.choices("\u0301\u0316\u0323\u0344\u0f73\uff9e" * 20 + "aéか≠™\u09c7\u09be", k=200))
        assert normalize(form, text) == unicodedata.normalize(form, text)


@pytest.mark.trio
async def test_costly_comments_share_a_page_and_ordinary_ones_stay_whole(tmp_path):
    world = found_council()
    proposal = world.proposal(ADA)
    ordinary = "We meet at the mill. " * 200 + "See https://mill.test"
    comments = [
        world.say(BEN, "comment.write", {"on": proposal, "text": 0}, (proposal,), texts=(text,))
        for text in [*["a@b.c.\n" * 1000] * 5, ordinary]
    ]
    last_costly = f"/w/{format_operation_id(comments[-2])}"
    async with open_pages(tmp_path, world) as pages:
        html = await pages.page(ADA, f"/p/{format_operation_id(proposal)}")
        assert 2000 <= html.count("mailto:") < 3000
        assert 'href="https://mill.test"' in html
        assert f'{last_costly}">And ' in html
        assert (await pages.page(ADA, last_costly)).count("mailto:") == 1000


@pytest.mark.trio
@pytest.mark.parametrize("kind", ["talk.summary", "talk.edit"])
async def test_surplus_costly_texts_without_a_page_of_their_own_are_whole_but_plain(tmp_path, kind):
    world = found_council()
    proposal = world.proposal(ADA)
    comment = world.say(BEN, "comment.write", {"on": proposal, "text": 0}, (proposal,), texts=("Yes.",))
    on = proposal if kind == "talk.summary" else comment
    route = "p" if kind == "talk.summary" else "w"
    ordinary = "See https://mill.test"
    costly = "* " * 5100 + "https://barn.test <i>1\u202e2"
    for text in [ordinary, *[costly] * 5, ordinary]:
        world.say(BEN, kind, {"on": on, "text": 0}, (on,), texts=(text,))
    async with open_pages(tmp_path, world) as pages:
        html = await pages.page(ADA, f"/{route}/{format_operation_id(on)}")
    assert html.count('href="https://barn.test"') == 2
    assert html.count("* " * 5100 + "https://barn.test &lt;i&gt;1[U+202E]2") == 3
    assert html.count('href="https://mill.test"') == 2


@pytest.mark.trio
async def test_costly_questions_do_not_turn_another_voting_paper_around(tmp_path):
    world = found_council()
    tellers = _list_tellers(world)
    lines = ["PayPal עולה יותר ממזומן.", "\u200fהיתרה היא \u200e-50.", "שלום pays Ben 20."]
    terms = {"epoch": world.council.head.digest, "question": _YES_OR_NO, "deadline": world.clock + 2 * 86_400_000}
    text = "\n\n".join([*lines * 20, "<i>א 1\u200f2\u202e"])
    for who, words in [(BEN, "* " * 5100), (BEN, "* " * 5100), (ADA, text)]:
        terms["deadline"] += 1
        world.say(who, "ballot.open", {"title": 0, "text": 1, **terms}, texts=("Fees", words))
        run_tellers(world, tellers, 0, "teller.accept")
    voter = list(world.council.head.members)[-1]
    async with open_pages(tmp_path, world) as pages:
        html = await pages.page(ADA, f"/paper/{format_operation_id(voter)}")
    for line, direction in zip(lines, ["rtl", "rtl", "ltr"], strict=True):
        assert html.count(f'<p dir="{direction}">{line}</p>') == 20
    assert "&lt;i&gt;א 1[U+200F]2[U+202E]" in html


@pytest.mark.trio
async def test_the_texts_that_a_vote_names_share_its_page(tmp_path):
    world = found_council()
    texts = [world.proposal(ADA, f"Plan {number}", "* " * 5100 + "https://barn.test") for number in range(4)]
    ballot = open_ballot(world, _list_tellers(world), _YES_OR_NO, tuple(texts), pins=texts)
    async with open_pages(tmp_path, world) as pages:
        html = await pages.page(BEN, f"/b/{format_operation_id(ballot)}")
    assert html.count('href="https://barn.test"') == 2
    assert html.count("* " * 5100 + "https://barn.test") == 2
