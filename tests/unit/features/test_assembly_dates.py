"""The notice of an assembly counts calendar days, also when the clocks change."""

from datetime import datetime
from zoneinfo import ZoneInfo

import pytest

from folkmoot.features.assembly import call_pages, queries
from folkmoot.features.assembly.messages import describe_notice
from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.reader_context import Reader
from tests.support.assemblies.small_assemblies import AssemblyCouncil

BERLIN = ZoneInfo("Europe/Berlin")


def parse_time(text):
    return int(datetime.fromisoformat(text).replace(tzinfo=BERLIN).timestamp()) * 1000


def test_summer_time_does_not_make_an_invitation_late():
    sent, begins = parse_time("2027-03-15 18:30"), parse_time("2027-03-30 19:00")
    us = AssemblyCouncil()
    call, council = us.call(("A new roof", "ordinary", None, None, False), after=begins - sent), us.world.council
    assert queries.build_notice(council, council.assemblies[call]).ids
    text = describe_notice(begins, sent, council.charter.assembly, Reader(sent, language=Language(zone=BERLIN)))
    assert "15 days before the assembly. Required: 15 days. There are 14 whole days" in text


@pytest.mark.parametrize(
    ("now", "first", "preselected"),
    [
        ("2027-03-15 18:30", "2027-03-30", "2027-03-31"),
        ("2027-03-15 23:30", "2027-03-31", "2027-03-31"),
        ("2027-10-20 00:05", "2027-11-04", "2027-11-05"),
    ],
)
def test_the_form_counts_calendar_days(now, first, preselected):
    rules = AssemblyCouncil().world.council.charter.assembly
    form = call_pages._list_times(rules, Reader(parse_time(now), language=Language(zone=BERLIN)), 0)
    assert form["days"][0][0] == parse_time(f"{first} 12:00")
    assert form["days"][form["usual_day"]][0] == parse_time(f"{preselected} 12:00")
