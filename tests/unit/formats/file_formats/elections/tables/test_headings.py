"""Headings in several rows, and candidates whose names are usual headings of other columns."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot_protocol.errors import Malformed
from tests.support.harness.table_tests import for_each_row
from tests.unit.formats.file_formats.elections.tables.table_ballots import describe_ballots, read_text_table

LABELS = st.lists(st.sampled_from(["Oven", "Bench", "Ramp", "Yes", "No", "Project", "Star"]), min_size=2, unique=True)


@given(LABELS, st.booleans(), st.data())
def test_tick_boxes_of_a_survey_are_read_as_ticked(labels: list[str], has_ids: bool, data: st.DataObject) -> None:
    ticks = [{labels[-1]}, *data.draw(st.lists(st.sets(st.sampled_from(labels)), min_size=1, max_size=5))]
    rows = [
        ["Respondent ID", "What do we buy?", *[""] * len(labels), "Which first?"],
        ["", *labels, "Other (please specify)", "Response"],
    ]
    for number, ticked in enumerate(ticks):
        answer = data.draw(st.sampled_from([*labels, "Other (please specify)"]))
        boxes = [label if label in ticked else "" for label in labels]
        rows.append([str(900 + number), *boxes, "A pond" * (number == 1), answer])
    file = read_text_table("\n".join(",".join(row if has_ids else row[1:]) for row in rows), question="we buy")
    assert describe_ballots(file) == [" + ".join(label for label in labels if label in ticked) for ticked in ticks]


def test_two_grids_are_two_questions() -> None:
    text = "Chair?,,Treasurer?,\nAnn,Bo,Cy,Di\n5,0,1,4\n4,0,0,5"
    assert describe_ballots(read_text_table(text, question="Treasurer")) == ["Cy 1, Di 4", "Cy 0, Di 5"]
    with pytest.raises(Malformed, match="several questions"):
        read_text_table(text)


@for_each_row(
    ("headings", "names"),
    [
        (
            ",May 2027,,June 2027\n,Mon 31,,Tue 1\n,9:00,18:00,9:00",
            ("Mon 31 May 2027 9:00", "Mon 31 May 2027 18:00", "Tue 1 June 2027 9:00"),
        ),
        (",März 2027,,\n,Mo. 1,Di. 2,Mi. 3", ("Mo. 1 März 2027", "Di. 2 März 2027", "Mi. 3 März 2027")),
        (",May 2027,,\n,Mon 3,,\n,1 PM,2 PM,3 PM", tuple(f"Mon 3 May 2027 {hour} PM" for hour in (1, 2, 3))),
    ],
)
def test_a_date_poll_keeps_month_day_and_hour(headings: str, names: tuple[str, ...]) -> None:
    file = read_text_table(f"Poll Party!!,,,\nhttps://example.org/p,,,\n{headings}\nAna,,OK,\nBen,,OK,\nCount,0,2,0")
    assert file.elections[0].candidates == names
    assert describe_ballots(file) == [names[1], names[1]]


@pytest.mark.parametrize("name", ["Project", "Option", "Container", "Seed", "Mail", "Time", "Progress", "Present"])
@pytest.mark.parametrize("rows", [["5,2,0", "5,0,3", "4,4,1", "5,3,0"], ["1,2,3", "1,3,2", "3,1,2", "2,1,3"]])
def test_a_candidate_with_a_usual_heading_is_never_lost(name: str, rows: list[str]) -> None:
    for place in range(3):
        names = ["Party", "Outing"]
        names.insert(place, name)
        text = "\n".join([",".join(names), *rows])
        with pytest.raises(Malformed, match=f"under '{name}'.*brackets"):
            read_text_table(text)
        assert read_text_table(text.replace(name, f"[{name}]")).elections[0].candidates == tuple(names)


def test_ticks_under_a_usual_heading_stop_the_count_among_candidates_and_get_a_note_beside_them() -> None:
    rows = "\nx,x,\n,x,x\nx,x,x"
    with pytest.raises(Malformed, match="under 'Present'"):
        read_text_table(f"Party,Present,Outing{rows}")
    assert "put its name in brackets: [Present]" in read_text_table(f"Party,Outing,Present{rows}").notes[-1]


def test_a_few_ascending_grades_do_not_number_the_rows() -> None:
    text = "\n".join(["Yew,Oak,Ash", *(f"{grade},5,0" for grade in range(6)), *[",0,4"] * 7])
    assert read_text_table(text).elections[0].candidates == ("Yew", "Oak", "Ash")


def test_a_question_that_was_not_counted_is_named_before_the_columns_about_the_voter() -> None:
    about = "Respondent ID,Collector ID,Start Date,End Date,IP Address,First Name,Last Name"
    text = f"{about},Buy?,,Urgent?\n,,,,,,,Oven,Ramp,Response\n71,,,,,,,Oven,,Oven\n72,,,,,,,,Ramp,Ramp"
    assert "Not read: Urgent?, Respondent ID" in read_text_table(text).notes[0]


DOODLE = [
    "Party,,",
    "https://example.org/p,,",
    ",May 2027,",
    ",Mon 3,Tue 4",
    ",9:00,9:00",
    "Ana,OK,",
    "Ben,OK,OK",
    "Aantal,2:0:0,1:0:1",
]
BOXES = ["Respondent ID,Buy?,", ",Oven,Ramp", "71,Oven,", "72,,Ramp", "73,Oven,Ramp"]
CHOICE = ["Respondent ID,Buy?", ",Response", "71,Oven", "72,Ramp", "73,Oven", "74,Oven"]


@pytest.mark.parametrize(("lines", "headings"), [(DOODLE, [2, 3, 4]), (BOXES, [0, 1]), (CHOICE, [0])])
def test_added_titles_and_remarks_change_no_poll(lines: list[str], headings: list[int]) -> None:
    expected = read_text_table("\n".join(lines)).elections
    commas = "," * lines[0].count(",")
    assert read_text_table("\n".join([f"Report{commas}", f"Saved by Ana{commas}", *lines])).elections == expected
    for place in headings:
        remarks = [*[""] * place, "Remarks", *["checked"] * len(lines)]
        text = "\n".join(f"{line},{remark}" for line, remark in zip(lines, remarks, strict=False))
        assert read_text_table(text).elections == expected


@pytest.mark.parametrize("hours", [("18.00", "20.00"), ("18", "20"), ("", "evening")])
def test_the_hours_of_a_poll_are_no_ballot(hours: tuple[str, str]) -> None:
    file = read_text_table(f",2027-03-08,2027-03-08,\n,{','.join(hours)},\nAna,Yes,Yes,\nBen,No,Yes,")
    early, late = (f"2027-03-08 {hour}".strip() for hour in hours)
    assert describe_ballots(file) == [f"{early} + {late}", late]


def test_a_day_that_was_added_later_is_counted_or_stops_the_count() -> None:
    text = ",2027-03-02,2027-03-03,2027-03-04\nAna,Yes,No,{0}\nBen,No,Yes,{0}\nCy,No,No,Yes"
    for word in ("Unknown", "Inconnu", "Unbekannt"):
        assert describe_ballots(read_text_table(text.format(word))) == ["2027-03-02", "2027-03-03", "2027-03-04"]
    with pytest.raises(Malformed, match="'Ukjent' under '2027-03-04' is not a tick"):
        read_text_table(text.format("Ukjent"))


def test_crosses_in_only_one_column_are_votes_for_its_candidate() -> None:
    assert describe_ballots(read_text_table("Name,Lake,Hills\na,,x\nb,,x\nc,,\nd,,x")) == [
        "Hills",
        "Hills",
        "",
        "Hills",
    ]
