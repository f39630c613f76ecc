"""Tests of charts of counted votes: they are valid, complete, and within their frame."""

import re
from fractions import Fraction
from pathlib import Path
from xml.etree import ElementTree

import pytest

from folkmoot.features.count.charts import draw_svg, draw_text_chart
from folkmoot.features.count.charts.budget import format_money, list_project_lines
from folkmoot.features.count.charts.stages import list_stages
from folkmoot.features.count.counting import CountedElection, count_file
from folkmoot.formats.charts.svg import (
    Drawing,
    estimate_width,
    format_coordinate,
    mix_colour,
    shorten_to_width,
    wrap_to_width,
)
from folkmoot.formats.charts.trace import draw_trace
from folkmoot.formats.documents.trace_text import TraceSummary, TraceSummaryStep
from folkmoot.formats.file_formats.elections import ElectionFile, read_blt, read_cvotes, read_pabulib, read_preflib
from folkmoot.formats.parsing.counting_rules import find_rule
from folkmoot.support.text_width import measure_width
from folkmoot_protocol.counting.elections import BudgetElection, Project
from tests.support.harness.table_tests import for_each_row


def split_lines(text: str) -> list[str]:
    return text.split("\n")


WARD = read_blt(
    split_lines("4 2\n60 1 2 0\n25 2 3 0\n20 3 0\n9 4 3 2 0\n4 4 0\n0\nAnn <b>\nBo & Co\nCyd\nDee\x1b[1m\nThe ward\n")
)
PAIRS = read_cvotes(["Ann > Bo > Cyd * 3", "Bo > Cyd > Ann * 2", "Cyd > Ann = Bo ^2", "Dee"])
BUDGET = read_pabulib(
    split_lines(
        "META\nbudget;100\nvote_type;approval\nPROJECTS\nproject_id;cost;name\n10;30;Oven\n9;25;\nB;60;Well\nC;900;Sea\n"
        "VOTES\nvote\n10\n10,9\n9,B,C\nB\n"
    )
)
GRADES = read_preflib(
    split_lines("# NUMBER CATEGORIES: 3\n# ALTERNATIVE NAME 1: Ann\n# ALTERNATIVE NAME 2: Bo\n3: 1,2,{}\n2: 2,{},1\n"),
    categories=True,
)
APPROVALS = read_preflib(
    split_lines("# ALTERNATIVE NAME 1: Ann\n# ALTERNATIVE NAME 2: Bo\n3: {1},{2}\n2: {1,2},{}\n"), categories=True
)
COUNTS = [
    (WARD, "stv-scottish/1", 2, ["Ann <b>", "Bo & Co", "Cyd", "quota 40 votes", "Surplus of Ann <b>", "1st elected"]),
    (WARD, "irv/1", 1, ["Ann <b>", "1", "elected", "118 ballots"]),
    (PAIRS, "schulze-winning/1", 1, ["Ann", "Bo", "Cyd", "Dee", "elected: Ann"]),
    (BUDGET, "equal-shares-cost/1", None, ["1. Oven  [10]", "2. 9", "Not bought", "Well  [B]", "60"]),
    (BUDGET, "equal-shares-cost-add1-utilitarian/1", None, ["1. Oven  [10]", "2. 9", "900"]),
    (GRADES, "majority-judgement/1", 1, ["Ann", "Bo", "majority grade 2", "elected"]),
    (GRADES, "score/1", 1, ["Ann", "Bo", "6"]),
    (APPROVALS, "approval/1", 2, ["Ann", "Bo", "5", "2"]),
    (APPROVALS, "equal-shares-cardinality/1", 2, ["1. Ann", "Bo"]),
]


def count_election(file: ElectionFile, rule: str, seats: int | None) -> CountedElection:
    return count_file(file, find_rule(rule), name="hall", seats=seats)


@for_each_row(("file", "rule", "seats", "said"), COUNTS)
def test_svg_is_well_formed_and_contains_the_key_labels(
    file: ElectionFile, rule: str, seats: int | None, said: list[str]
) -> None:
    root = ElementTree.fromstring(draw_svg(count_election(file, rule, seats)))
    texts = [text.text or "" for text in root.iter("{http://www.w3.org/2000/svg}text")]
    for words in said:
        assert any(words in text for text in texts), (words, texts)
    assert any(rule in text for text in texts)
    assert root.get("role") == "img"
    assert root.get("aria-label")
    description = root.findtext("{http://www.w3.org/2000/svg}desc") or ""
    assert rule in description


@for_each_row(("file", "rule", "seats", "said"), COUNTS)
def test_every_shape_is_within_the_frame(file: ElectionFile, rule: str, seats: int | None, said: list[str]) -> None:
    root = ElementTree.fromstring(draw_svg(count_election(file, rule, seats)))
    width, height = float(root.get("width", 0)), float(root.get("height", 0))
    for shape in root:
        for name, limit in (("x", width), ("x1", width), ("x2", width), ("y", height), ("y1", height), ("y2", height)):
            if (value := shape.get(name)) is not None:
                assert 0 <= float(value) <= limit
        if shape.tag.endswith("rect") and shape.get("x") is not None:
            assert float(shape.get("x", 0)) + float(shape.get("width", 0)) <= width
            assert float(shape.get("y", 0)) + float(shape.get("height", 0)) <= height


def test_a_candidate_without_first_places_is_named_on_appearing() -> None:
    late = read_blt(split_lines("3 2\n60 1 2 0\n20 3 0\n0\nAnn\nBo\nCyd\n"))
    assert ">Bo 33 ✓<" in draw_svg(count_election(late, "stv-scottish/1", 2))


@pytest.mark.parametrize(
    ("file", "rule", "seats"),
    [
        (read_blt(split_lines("2 1\n0\nAnn\nBo\n")), "stv-scottish/1", 1),
        (read_blt(split_lines("2 1\n0\nAnn\nBo\n")), "irv/1", 1),
        (read_blt(split_lines("1 1\n0\nAnn\n")), "schulze-margins/1", 1),
        (read_preflib(split_lines("# ALTERNATIVE NAME 1: Ann\n0: {},{}\n"), categories=True), "approval/1", 1),
        (
            read_preflib(split_lines("# ALTERNATIVE NAME 1: Ann\n0: {},{}\n"), categories=True),
            "majority-judgement/1",
            1,
        ),
        (
            read_pabulib(
                split_lines("META\nbudget;0\nvote_type;approval\nPROJECTS\nproject_id;cost\n1;0\nVOTES\nvote\n")
            ),
            "equal-shares-cost/1",
            None,
        ),
    ],
)
def test_elections_without_votes_are_drawn(file: ElectionFile, rule: str, seats: int | None) -> None:
    count = count_election(file, rule, seats)
    assert rule in draw_svg(count)
    assert draw_text_chart(count, 80)


def test_same_count_gives_the_same_svg() -> None:
    assert draw_svg(count_election(WARD, "stv-scottish/1", 2)) == draw_svg(count_election(WARD, "stv-scottish/1", 2))


def test_the_flow_chart_shows_the_counted_votes() -> None:
    shown = list_stages(count_election(WARD, "stv-scottish/1", 2))
    assert shown[0].title == "First preferences"
    assert shown[0].votes == (60.0, 25.0, 20.0, 13.0)
    assert (shown[1].title, shown[1].source, shown[1].votes[0]) == ("Surplus of Ann <b>", 0, 40.0)
    for step in shown:
        assert sum(step.votes) + step.gone == pytest.approx(118)
    run_off = list_stages(count_election(WARD, "irv/1", 1))
    assert [step.source for step in run_off] == [None, 3, 1]
    assert run_off[1].moves == ((2, 9.0),)
    assert [step.elected for step in run_off] == [(), (), (0,)]


def test_each_project_has_a_line_in_the_chart() -> None:
    lines = list_project_lines(count_election(BUDGET, "equal-shares-cost/1", None))
    assert [(line.project, line.bought) for line in lines] == [(0, True), (1, True), (2, False), (3, False)]
    assert [line.explanation for line in lines] == [
        "2 paid, each at most 15",
        "2 paid, each at most 15; 1 gave all they had left",
        "2 wanted it and had 35 left",
        "1 wanted it and had 10 left",
    ]
    assert [line.covered for line in lines] == [30, 25, 35, 10]


def test_raised_shares_and_added_projects_are_explained() -> None:
    apart = [(1, ((0, 1),)), (1, ((1, 1),)), (1, ((2, 1),))]
    projects = (Project("a", 12), Project("b", 9), Project("c", 12), Project("d", 5))
    count = count_election(
        ElectionFile("pabulib", (BudgetElection(projects, 30, tuple(apart)),)),
        "equal-shares-cost-add1-utilitarian/1",
        None,
    )
    assert [line.explanation for line in list_project_lines(count)] == [
        "1 paid, each at most 9",
        "added from what was left, which is then 9",
        "1 wanted it, but only 9 is left",
        "no one wanted it",
    ]
    assert "shares raised by 1" in draw_svg(count)


@pytest.mark.parametrize("width", [20, 60, 200])
@pytest.mark.parametrize(("file", "rule", "seats", "said"), COUNTS)
def test_text_chart_names_the_winners_and_fits_the_terminal(
    file: ElectionFile, rule: str, seats: int | None, said: list[str], width: int
) -> None:
    """The chart of a count names everyone elected, and has no escape sequences and no lines that are too long."""
    count = count_election(file, rule, seats)
    drawing = draw_text_chart(count, width)
    assert "\x1b" not in drawing
    for chosen in count.result.elected:
        assert count.get_label(chosen)[:9] in drawing
    if width == 200:
        assert max(map(len, drawing.split("\n"))) <= 120


def test_the_terminal_shows_the_stages() -> None:
    drawing = draw_text_chart(count_election(WARD, "stv-scottish/1", 2), 60)
    assert "2. Surplus of Ann <b>" in drawing
    assert drawing.startswith("1. First preferences (quota 40 of 118 valid votes)\n")
    assert re.search(r"Ann <b> █+.? 60\.0  elected\n", drawing)
    assert re.search(r"Ann <b> █+.? 40\.0\n", drawing)
    assert re.search(r"Bo & Co █+.? 44\.9998  elected\n", drawing)
    run_off = draw_text_chart(count_election(WARD, "irv/1", 1), 60)
    assert re.search(r"Cyd     █+.? 29\.0  \+9\.0\n", run_off)
    assert re.search(r"no one  █*.? 4\.0", run_off)


def test_chinese_names_line_up_in_the_terminal() -> None:
    named = read_preflib(
        split_lines("# ALTERNATIVE NAME 1: \u674e\u5c0f\u9f99\n# ALTERNATIVE NAME 2: Bo\n3: {1},{2}\n2: {2},{1}\n"),
        categories=True,
    )
    rows = draw_text_chart(count_election(named, "approval/1", 1), 60).split("\n")
    assert len({measure_width(row[: row.index("\u2588")]) for row in rows}) == 1


def test_pairs_that_are_won_are_marked() -> None:
    rows = draw_text_chart(count_election(PAIRS, "schulze-winning/1", 1), 60).split("\n")
    assert rows[1].split() == ["1.", "Ann", "·", "3*", "3", "6*"]
    assert rows[2].split() == ["2.", "Bo", "2", "·", "5*", "6*"]


def test_long_text_is_shortened_or_wrapped_to_its_width() -> None:
    assert estimate_width("ill", 10) < estimate_width("mmm", 10)
    assert shorten_to_width("short", 10, 100) == "short"
    cut = shorten_to_width("a very long name indeed", 10, 60)
    assert cut.endswith("…")
    assert estimate_width(cut, 10) <= 60
    assert wrap_to_width("Surplus of Ann", 10, 60, 2) == ["Surplus of", "Ann"]
    assert len(wrap_to_width("one two three four five six seven", 10, 40, 2)) == 2
    assert wrap_to_width("", 10, 40, 2) == [""]


def test_a_trace_through_long_names_stays_in_its_frame() -> None:
    named = ", ".join(["Maximiliane von Hohenstein", "\u674e\u5c0f\u9f99"] * 9)
    step = TraceSummaryStep(
        *("id", named, "id", named, f"Chosen: {named}.", named, 12, 30, [], named, None),
        signed=1,
        tellers=1,
        sole=False,
        replaced=False,
    )
    drawing = draw_trace(TraceSummary([step, step], named, "did:key:z6Mk"))
    lines: dict[str, list[tuple[float, float]]] = {}
    for text in ElementTree.fromstring(str(drawing)).iter("{http://www.w3.org/2000/svg}text"):
        x, width = float(text.get("x", 0)), estimate_width(text.text or "", float(text.get("font-size", 0)))
        left = x - width if text.get("text-anchor") == "end" else x
        lines.setdefault(text.get("y", ""), []).append((left, left + width))
    for spans in lines.values():
        edges = [edge for span in sorted(spans) for edge in span]
        assert edges == sorted(edges)
        assert 0 <= edges[0] <= edges[-1] <= drawing.width


def test_joined_letters_stay_joined() -> None:
    farmer = "\U0001f469\u200d\U0001f33e"
    drawing = Drawing(10, 10, title=farmer, description="")
    assert f"<title>{farmer}</title>" in str(drawing)


def test_colours_coordinates_and_money_are_formatted() -> None:
    """Colours and numbers in charts are formatted for SVG, and amounts of money for people."""
    assert mix_colour("#000000", 0) == "#ffffff"
    assert mix_colour("#102030", 1) == "#102030"
    assert [format_coordinate(value) for value in (3, 2.5, 1 / 3, 100.0)] == ["3", "2.5", "0.33", "100"]
    assert [format_money(value) for value in (1234, Fraction(25, 2), 0)] == ["1\u202f234", "12.50", "0"]


def test_drawing_escapes_its_text(tmp_path: Path) -> None:
    drawing = Drawing(10, 10, title='a "<b>" & c', description="\x00<d>")
    drawing.text(1, 2, "<script>\x08", turn=-42, halo=True)
    root = ElementTree.fromstring(str(drawing))
    assert root.get("aria-label") == 'a "<b>" & c'
    (text,) = root.iter("{http://www.w3.org/2000/svg}text")
    assert text.text == "<script> "
