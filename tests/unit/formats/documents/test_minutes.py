"""Tests of a ballot's minutes as a browser shows and prints them, whatever people wrote."""

import re
import subprocess
from dataclasses import replace
from pathlib import Path
from typing import Any, Final

import pytest

from folkmoot.formats.documents.minutes import (
    Minutes,
    Signature,
    find_browser,
    format_minutes_html,
    format_minutes_text,
    print_pdf,
)
from folkmoot.formats.documents.result_explanation import ResultBar
from folkmoot.support.text_width import measure_width

SHEET: Final = Minutes(
    council="Mill",
    council_id="bafyrei" + "a" * 52,
    purpose="Flour",
    title="Heat the hall?",
    text="Winter is near.",
    opener="ana",
    opened=0,
    closed=60_000,
    pinned=(),
    options=(),
    terms=("more yes than no (majority-simple/1)",),
    hidden=False,
    committee=None,
    remit=None,
    epoch=2,
    people=3,
    councils=(),
    voted=3,
    quorum="The charter requires at least 1/2 of them, which is 2.",
    outcome="Adopted.",
    figures="2-1",
    adopted=True,
    bars=(ResultBar("yes", "2", 1, True), ResultBar("no", "1", 0.5, False)),
    rounds=("Needed: more than 1/2 of yes and no (3); 2 is enough.",),
    ties=(),
    equal=None,
    classes=(),
    drawn=False,
    effect=None,
    finality="Beyond recall since epoch 3.",
    round=0,
    needed=1,
    signatures=(Signature("did:key:z6Mk" + "a" * 44, "ab" * 64),),
    ballot="bafyrei" + "b" * 52,
    record="cd" * 32,
    checked=("The computer that counts signed this result.",),
    warnings=(),
)
in_a_browser = pytest.mark.skipif(find_browser() is None, reason="there is no Chromium here that prints")


def render_minutes(**changes: Any) -> str:
    """Return the HTML minutes of the sample ballot, with the fields in `changes` replaced."""
    return format_minutes_html(replace(SHEET, **changes))


def run_browser(folder: Path, page: str, *options: str) -> str:
    """Open a page in a headless browser with these command-line options, and return the browser's output."""
    source = folder / "page.html"
    source.write_text(page, encoding="utf-8")
    command = [str(find_browser()), "--headless", "--no-sandbox", "--disable-gpu", f"--user-data-dir={folder}/profile"]
    return subprocess.run([*command, *options, source.as_uri()], capture_output=True, text=True, check=True).stdout


def count_printed_pages(folder: Path, page: str) -> int:
    """Return the number of paper pages that this HTML page fills."""
    print_pdf(page, folder / "page.pdf")
    return len(re.findall(rb"/Type\s*/Page\b(?!s)", (folder / "page.pdf").read_bytes()))


def test_figures_keep_their_order_beside_a_right_to_left_name() -> None:
    workers = "\u0639\u0645\u0627\u0644"
    page = render_minutes(classes=(f"{workers}: 2-1 of 3, adopted",), text=f"{workers} 2-1")
    assert f"&#8296;{workers}&#8297;: 2-1 of 3, adopted" in page
    assert f"<blockquote>{workers} 2-1</blockquote>" in page


def test_bars_of_chinese_names_line_up_in_the_text() -> None:
    bars = (ResultBar("\u674e\u5c0f\u9f99", "2", 1, True), ResultBar("Bo", "1", 0.5, False))
    rows = [row for row in format_minutes_text(replace(SHEET, bars=bars)).splitlines() if row.endswith("#")]
    assert [measure_width(row[: row.index("#")]) for row in rows] == [13, 13]


@pytest.mark.slow
@in_a_browser
def test_a_long_word_does_not_make_the_page_wider(tmp_path: Path) -> None:
    word = "W" * 200
    page = render_minutes(
        title=word, text=word, options=(word,), bars=(ResultBar(word, "2", 1, True),), outcome=f"Chosen: {word}."
    )
    measure = (
        "<script>document.title = document.documentElement.scrollWidth - document.documentElement.clientWidth</script>"
    )
    assert "<title>0</title>" in run_browser(tmp_path, page + measure, "--dump-dom", "--window-size=500,800")


@pytest.mark.slow
@in_a_browser
def test_stacked_combining_marks_do_not_cover_the_result(tmp_path: Path) -> None:
    seen = []
    for text in ("Z", "Z" + "\u0300\u0301\u0302" * 200):
        picture = tmp_path / "top.png"
        run_browser(tmp_path, render_minutes(text=text), f"--screenshot={picture}", "--window-size=800,200")
        seen.append(picture.read_bytes())
    assert seen[0] == seen[1]


@pytest.mark.slow
@in_a_browser
def test_a_long_result_begins_on_the_first_page(tmp_path: Path) -> None:
    rounds = tuple(f"Round {number}: {'somebody 12, ' * 14}nobody leaves." for number in range(18))
    assert count_printed_pages(tmp_path, render_minutes(rounds=rounds)) == 2
