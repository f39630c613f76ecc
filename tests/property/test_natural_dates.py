"""Property tests: dates and times that people type in any language are understood as they were meant."""

from contextlib import suppress
from datetime import date, datetime, timedelta

import pytest
from babel import Locale
from hypothesis import given
from hypothesis import strategies as st

from folkmoot.errors import Refused
from folkmoot.formats.parsing.natural_dates import LANGUAGES, list_hour_readings, parse_time, parse_worded_duration
from tests.support.harness.strategies import letters
from tests.support.harness.table_tests import for_each_row

# Local times have no zone.
# ruff: noqa: DTZ001

NOWS = st.datetimes(datetime(2000, 1, 1), datetime(2090, 1, 1))
HOURS = st.tuples(st.integers(0, 23), st.integers(0, 59))
SUNDAY = datetime(2026, 12, 20, 14, 5)
DAYS = {
    "en": "{0} {month} {1} at {2}:{3:02}",
    "de": "{0}. {month} {1}, {2}:{3:02} Uhr",
    "fr": "le {0} {month} {1} à {2}h{3:02}",
    "es": "el {0} de {month} de {1} a las {2}:{3:02}",
    "tr": "{0} {month} {1} saat {2}:{3:02}",
    "ar": "{0} {month} {1} الساعة {2}:{3:02}",
}
AHEAD = {"en": "in {} days", "de": "in {} Tagen", "fr": "dans {} jours", "es": "dentro de {} días", "tr": "{} gün sonra", "ar": "بعد {} أيام"}  # fmt: skip
WEEKDAYS = {"en": "next {} 8pm", "de": "nächsten {} um 20 Uhr", "fr": "{} prochain à 20h", "es": "el próximo {} a las 8 de la tarde", "tr": "gelecek {} akşam 8", "ar": "{} القادم الساعة 8 مساء"}  # fmt: skip


@given(NOWS, st.dates(date(2000, 1, 1), date(2099, 12, 31)), HOURS, st.sampled_from(LANGUAGES))
def test_full_date_is_parsed_in_every_language(now: datetime, day: date, hour: tuple[int, int], language: str) -> None:
    meant = datetime(day.year, day.month, day.day, *hour)
    month = Locale.parse(language).months["format"]["wide"][day.month]
    assert parse_time(DAYS[language].format(day.day, day.year, *hour, month=month), now) == meant
    for form in ("%d.%m.%Y %H:%M", "%Y-%m-%d %H:%M", "%Y/%m/%d %H:%M"):
        assert parse_time(meant.strftime(form), now) == meant


@given(NOWS, st.integers(1, 999), st.sampled_from(LANGUAGES))
def test_number_of_days_from_now_is_parsed_in_every_language(now: datetime, days: int, language: str) -> None:
    text = AHEAD[language].format(days)
    assert parse_time(text, now) == now + timedelta(days=days)
    assert parse_worded_duration(text) == days * 86_400


@given(NOWS, st.integers(0, 6), st.sampled_from(LANGUAGES))
def test_the_next_weekday_is_within_a_week_and_never_today(now: datetime, weekday: int, language: str) -> None:
    named = Locale.parse(language).days["format"]["wide"][weekday]
    then = parse_time(WEEKDAYS[language].format(named), now)
    assert (then.weekday(), then.hour, then.minute) == (weekday, 20, 0)
    assert 1 <= (then.date() - now.date()).days <= 7


@given(NOWS, HOURS)
def test_time_without_a_date_means_its_next_occurrence(now: datetime, hour: tuple[int, int]) -> None:
    then = parse_time(f"{hour[0]}:{hour[1]:02}", now)
    assert (then.hour, then.minute) == hour
    assert timedelta(0) < then - now <= timedelta(days=1)


@given(NOWS, st.integers(1, 12), st.integers(1, 12))
def test_ambiguous_date_is_refused_with_both_readings(now: datetime, one: int, other: int) -> None:
    text = f"{one:02}/{other:02}/2027 20:00"
    if one == other:
        assert parse_time(text, now) == datetime(2027, one, one, 20)
        return
    with pytest.raises(Refused, match=f"2027-{one:02}-{other:02} or 2027-|or 2027-{one:02}-{other:02}"):
        parse_time(text, now)


@given(NOWS, st.integers(1, 11))
def test_a_bare_hour_has_two_readings_that_can_be_typed_back(now: datetime, hour: int) -> None:
    for form in ("Friday at {}", "um {} am Freitag", "morgen {} Uhr", "demain à {}h", "2027-01-08 at {}", "saat {}"):
        readings = list_hour_readings(form.format(hour))
        assert readings == (f"{hour:02}:00", f"{hour + 12}:00")
        assert f"{parse_time(form.format(hour), now):%H:%M}" == readings[0]
        assert [list_hour_readings(f"Friday {one}") for one in readings] == [None, None]
    for form in ("Friday {} am", "{}pm", "morgen früh um {}", "{:02}:30", "in {} hours", "{}.3.2027", "Friday {} p.m."):
        assert list_hour_readings(form.format(hour)) is None


def test_twelve_am_is_refused_if_its_language_is_unclear() -> None:
    with pytest.raises(Refused, match="can be English or German"):
        parse_time("12 am 8.1.2027", SUNDAY)


WORDS = "friday|next|8|pm|24|12|.|/|:|-|2027|noon|morgen|uhr|gün|saat|الساعة|31|mar|dec|at|in|h|a|tomorrow"


@given(NOWS, st.text(letters, max_size=40) | st.lists(st.sampled_from(WORDS.split("|")), max_size=8).map(" ".join))
def test_any_text_is_parsed_or_refused(now: datetime, text: str) -> None:
    with suppress(Refused):
        assert parse_time(text, now).tzinfo is None
    readings = list_hour_readings(text)
    assert readings is None or readings[0] != readings[1]


@for_each_row(
    ("text", "meant"),
    [
        ("8pm", "2026-12-20 20:00"),
        ("12 am", "2026-12-21 00:00"),
        ("12:30 am on Friday", "2026-12-25 00:30"),
        ("12 am 8 January", "2027-01-08 00:00"),
        ("Freitag 12 am", "2026-12-25 00:00"),
        ("12 Uhr am 8. Januar", "2027-01-08 12:00"),
        ("12 Uhr am 10. Januar", "2027-01-10 12:00"),
        ("12.30 am tomorrow", "2026-12-21 00:30"),
        ("Friday-12:30am", "2026-12-25 00:30"),
        ("um 12 am 8.1.", "2027-01-08 12:00"),
        ("12:30 am Samstag", "2026-12-26 12:30"),
        ("8.1.2027 am Abend", "2027-01-08 20:00"),
        ("noon", "2026-12-21 12:00"),
        ("24.12. 20.00 Uhr", "2026-12-24 20:00"),
        ("12/24/2026 8 PM", "2026-12-24 20:00"),
        ("Dec 24th, 8:30 p.m.", "2026-12-24 20:30"),
        ("Friday", "2026-12-25 23:59"),
        ("Sunday 8pm", "2026-12-20 20:00"),
        ("Freitag, den 25. Dezember 2026, 20:00 Uhr", "2026-12-25 20:00"),
        ("dans 20 heures", "2026-12-21 10:05"),
        ("demain à 20 heures", "2026-12-21 20:00"),
        ("eine Woche", "2026-12-27 14:05"),
        ("önümüzdeki cuma 20:00'de", "2026-12-25 20:00"),
        ("٢٤/١٢/٢٠٢٦ ٢٠:٠٠", "2026-12-24 20:00"),
        ("29.2. 20:00", "2028-02-29 20:00"),
        ("Mar 3 8pm", "2027-03-03 20:00"),
        ("31.12.2026 24:00", "2027-01-01 00:00"),
        ("Friday evening", "2026-12-25 20:00"),
        ("tonight", "2026-12-20 20:00"),
        ("Mittwochabend", "2026-12-23 20:00"),
        ("Freitag abend um 9", "2026-12-25 21:00"),
        ("demain soir", "2026-12-21 20:00"),
        ("el viernes por la noche", "2026-12-25 20:00"),
        ("bu akşam", "2026-12-20 20:00"),
        ("cuma akşamı", "2026-12-25 20:00"),
        ("مساء الجمعة", "2026-12-25 20:00"),
        ("8.1.2027 19.30", "2027-01-08 19:30"),
        ("8.1.27, 7.05", "2027-01-08 07:05"),
        ("24.12. 8.10", "2026-12-24 08:10"),
        ("19.30 24.12.2026", "2026-12-24 19:30"),
        ("20.00 Uhr 24.12.", "2026-12-24 20:00"),
        ("Freitag 9.00", "2026-12-25 09:00"),
        ("morgen um 8.10", "2026-12-21 08:10"),
        ("19.30", "2026-12-20 19:30"),
        ("8.10", "2027-10-08 23:59"),
    ],
)
def test_dates_typed_on_a_sunday_are_understood(text: str, meant: str) -> None:
    assert parse_time(text, SUNDAY) == datetime.fromisoformat(meant)


@for_each_row(
    "text",
    [
        "",
        "2026",
        "8",
        "next week",
        "Friday afternoon",
        "25:00",
        "Friday 25:00",
        "31.2.2027",
        "Friday 24.12.2026",
        "8pm, please",
        "3 days noon 5",
        "8.1.2027 25.30",
        "12.24",
        "8.10 am Abend",
        "\u22123 days",
    ],
)
def test_text_without_a_time_is_refused(text: str) -> None:
    with pytest.raises(
        Refused, match=r"is not a date and time\. Write it like this: 2026-12-27 20:00|could mean two different days"
    ):
        parse_time(text, SUNDAY)
