"""Property tests of splitting a surplus by hours and effort, and of the text that states each person's share."""

from datetime import date

from hypothesis import given
from hypothesis import strategies as st

from folkmoot.features.accounts.surplus_sharing import (
    SurplusShares,
    find_last_day,
    format_period,
    format_share,
    format_total,
    parse_shares,
    split_by_effort,
)
from folkmoot_protocol.council.units import get_decimal_places
from tests.support.harness.strategies import letters

hours = st.dictionaries(
    st.sampled_from("abcde"),
    st.dictionaries(st.sampled_from(["cook", "clean", "snow"]), st.integers(0, 900)),
    min_size=1,
)
marks = st.dictionaries(st.sampled_from(["cook", "clean"]), st.integers(0, 5))
names = st.text(st.characters(exclude_categories=["C", "Z"], exclude_characters="\x85"), min_size=1, max_size=20)


@given(st.integers(1, 10**9), hours, marks)
def test_the_parts_add_up_and_more_work_never_gives_less(
    amount: int, hours: dict[str, dict[str, int]], marks: dict[str, int]
) -> None:
    parts = split_by_effort(amount, hours, marks)
    effort = {who: sum(marks.get(task, 0) * minutes for task, minutes in done.items()) for who, done in hours.items()}
    together = sum(effort.values())
    assert sum(parts.values()) == (amount if together else 0)
    assert all(abs(parts[who] * together - amount * one) < together for who, one in effort.items() if together)
    assert all(parts[one] >= parts[other] for one in parts for other in parts if effort[one] > effort[other])
    assert split_by_effort(amount, dict(reversed(hours.items())), dict(reversed(marks.items()))) == parts, (
        "whatever came first"
    )


@given(
    st.dictionaries(names, st.integers(1, 10**9), min_size=1, max_size=6),
    st.sampled_from(["EUR", "JPY", "KWD"]),
    st.text(letters, max_size=40),
)
def test_formatted_shares_are_parsed_to_the_same_amounts(parts: dict[str, int], unit: str, beside: str) -> None:
    beside = " ".join(beside.replace("(", "").replace(")", "").split())
    lines = [format_share(name, amount, unit, beside) for name, amount in parts.items()]
    text = "\n".join(["Marks:", "- cooking: 4", *lines, format_total(sum(parts.values()), unit), "", "That is all."])
    assert parse_shares(text, parts) == SurplusShares(unit, parts)
    assert parse_shares(text, [*parts, "somebody else"]) == SurplusShares(unit, parts)
    assert parse_shares(text, list(parts)[1:]) is None, "whoever nobody knows gets nothing, and then the others neither"


def test_the_period_is_read_from_the_text() -> None:
    line = format_period(date(2027, 1, 1), date(2027, 3, 31))
    assert find_last_day(f"We share out:\n{line}\n- Ana: 5.00 EUR") == date(2027, 3, 31)
    for wrong in ("", line.replace("03-31", "02-30"), line.replace("2027-03-31", "9999-12-31"), f"Not {line}"):
        assert find_last_day(wrong) is None


def test_an_inconsistent_text_pays_nothing() -> None:
    people = ("Ana", "Ben")
    good = "- Ana: 12.00 EUR\n- Ben: 3.50 EUR (2 hours)\n= 15.50 EUR"
    assert parse_shares(good, people) == SurplusShares("EUR", {"Ana": 1200, "Ben": 350})
    for old, new in (
        ("= 15.50", "= 15.00"),
        ("3.50 EUR", "3.50 CHF"),
        ("Ben", "Ana"),
        ("12.00", "12"),
        ("12.00", "12.0"),
        ("= 15.50 EUR", ""),
        ("= 15.50 EUR", "= 15.50 EUR\n= 15.50 EUR"),
        ("= 15.50 EUR", "= 15.50 XYZW"),
        ("12.00", "0.00"),
        ("12.00", "99999999999999.00"),
    ):
        assert parse_shares(good.replace(old, new), people) is None, new
    assert parse_shares("= 0.00 EUR", people) is None
    assert get_decimal_places("EUR") == 2
