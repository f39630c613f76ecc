"""The report on a period says the same in a terminal, on the page and in the check of a log."""

import io
import re
import zipfile
from datetime import UTC, timedelta, timezone

import pytest

from folkmoot.cli.actions.proofs.logs import _find_entries
from folkmoot.client.reader import Reader
from folkmoot.formats.documents.report_sheet import format_report_html, list_entry_lines
from folkmoot.formats.i18n.languages import Language
from folkmoot.formats.parsing.dates import today
from folkmoot.views.messages.period_report import Period, word_entry, word_report
from folkmoot.views.queries.period_report import build_period_report
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.real_charters import HOUR, PLAIN
from tests.support.federations.counted_federations import count_votes, hand_over, open_vote
from tests.support.federations.endorsing_federations import found_federation, found_named_commune
from tests.support.federations.lead_laptops import open_laptop
from tests.support.federations.lead_pages import open_cedar
from tests.support.federations.leads import Cedar, federate, found_commune
from tests.support.nodes.homes import open_service
from tests.vectors.council_histories import cast_in_ballot, open_ballot, run_tellers

pytestmark = pytest.mark.slow

OUR_PART = (
    "Our answer: Yes. That was the leading answer",
    "6 of our 12 members answered: 5 × Yes; 1 × No.",
)  # A times sign.


def overrule_delegate():
    cedar = Cedar(12)
    cedar.answer([5], "no")
    cedar.answer(range(5), "yes")
    assert cedar.count(delegate="no") == "yes"
    return cedar


@pytest.mark.parametrize(("answers", "is_first", "is_said"), [(7, True, True), (7, False, False), (5, True, False)])
def test_the_report_says_if_an_instruction_came_after_the_delegates_vote(tmp_path, answers, is_first, is_said):
    cedar = Cedar(12)
    if is_first:
        cedar.delegate_votes("no")
    cedar.run_until(2)
    cedar.answer(range(answers), "yes")
    cedar.run_until(4)
    cedar.report()
    assert cedar.count(delegate=None if is_first else "no") == "yes"
    with open_service(tmp_path, cedar.top, cedar.world) as service:
        report = build_period_report(service, service.councils[cedar.council.id])
    (entry,) = (one for one in report.entries if one.ballot == format_operation_id(cedar.question))
    text = " ".join(line.text for line in word_entry(entry, Language()).lines)
    assert "That vote did not count." in text
    assert ("had voted, by the times that were signed." in text) == is_said


def read_report(service, id):
    report = build_period_report(service, service.councils[id])
    assert not report.unreadable
    return "\n".join(line for entry in report.entries for line in list_entry_lines(word_entry(entry, Language())))


def test_each_report_has_the_communes_that_came_and_went_during_its_membership(tmp_path):
    communes = [found_commune(name, 3) for name in ("Mill", "Barn", "Quay")]
    valley = federate(*communes, name="Valley", endorsement=None)
    communes[1].decide({"kind": "part", "parent": valley.id})
    valley.bring(1)
    valley.decide({"kind": "remove", "membership": valley.seats[2]})
    changes = ("Let Barn join Valley", "Let Quay join Valley", "Barn left Valley", "Remove Quay from Valley")
    with open_service(tmp_path, valley.world, *(one.world for one in communes)) as service:
        reports = [read_report(service, one.id) for one in (valley, *communes)]
        assert not build_period_report(service, service.councils[valley.id], valley.world.clock + HOUR).entries
    counts = [[text.count(change) for change in changes] for text in reports]
    assert counts == [[1, 1, 1, 1], [1, 1, 1, 1], [1, 1, 0, 0], [0, 1, 1, 1]]
    assert re.search(r"Let Barn join Valley\s+Valley: Decided on [^.]*, with 4 in favour", reports[1]), "not delegates"


def test_a_tie_names_both_sides_and_whose_answers_the_delegates_gave(tmp_path):
    valley = federate(*(found_commune(name, 3) for name in ("Mill", "Barn", "Quay")), name="Valley")
    hand_over(valley)
    ballot = open_vote(valley, PLAIN)
    for commune, choice in zip(valley.below, ("yes", "no"), strict=False):
        body = {"ballot": ballot, "revision": 0, "choice": choice}
        valley.world.say(commune.people[-1], "ballot.cast", body, (ballot,), device=5)
    count_votes(valley, [ballot])
    with open_service(tmp_path, valley.world) as service:
        text = " ".join(read_report(service, valley.id).split())
    assert "Not approved: 1 of 3 communes said no. 1 said yes. A tie is not enough." in text
    assert "“No” answers that delegates gave alone: 1." in text


def test_ticks_are_added_up_for_each_option(tmp_path):
    cedar = Cedar(12, question={"rule": "approval/1", "options": ["Adler", "Birk", "Cole"]})
    for places, ticks in (([0, 1], [1]), ([2, 3], [0, 1]), ([4], [1, 2])):
        cedar.answer(places, ticks)
    cedar.count(delegate=[0])
    totals = "How many chose each: Birk 5, Adler 2, Cole 1"
    with open_laptop(tmp_path, cedar, 4) as laptop:
        report = laptop.read("minutes", "--since", "2020-01-01", "-c", laptop.council)
        assert f"5 of our 12 members answered. {totals}." in " ".join(report.split())
        assert totals in laptop.read("mandate", "check", "--all", "-c", laptop.council)


def test_a_vote_without_a_quorum_keeps_its_split(tmp_path):
    cedar = Cedar(12)
    cedar.hold_ballot("yes", yes=[0, 1], no=[2])
    cedar.count()
    with open_service(tmp_path, cedar.top, cedar.world) as service:
        report = build_period_report(service, service.councils[cedar.council.id])
    text = " ".join(line.text for entry in report.entries for line in word_entry(entry, Language()).lines)
    assert "Nothing was decided. 3 of 12 voted. Yes 2, No 1." in text


def test_a_communes_own_question_without_a_quorum_keeps_its_split(tmp_path):
    mill = found_commune("Mill", 12)
    ballot = open_ballot(mill.world, mill.tellers, PLAIN, deadline=mill.world.clock + 26 * HOUR)
    for person, choice in zip(mill.people, ("yes", "no", "no"), strict=False):
        cast_in_ballot(mill.world, ballot, person, choice)
    run_tellers(mill.world, mill.tellers, 27 * 3600)
    with open_service(tmp_path, mill.world) as service:
        report = build_period_report(service, service.councils[mill.id])
    (entry,) = (one for one in report.entries if one.ballot == format_operation_id(ballot))
    lines = [line.text for line in word_entry(entry, Language()).lines]
    assert "Nothing was decided." in lines[0]
    assert "3 of 12 voted. Yes 1, No 2." in lines


def test_the_command_and_the_check_of_the_federations_log_have_the_same_entry(tmp_path):
    with open_laptop(tmp_path, overrule_delegate(), 4) as laptop:
        since = ("--since", "2020-01-01")
        report = laptop.read("minutes", *since, "-c", laptop.council)
        checked = laptop.read("verify", *since, "-c", laptop.valley)
        assert all(words in report for words in OUR_PART)
        for text in (report, checked):
            assert "Buy a ferry?" in text
            assert "No. That vote did not count." in " ".join(text.split())
        assert "members answered" not in checked
        with Reader(laptop.council, laptop.home.path) as reader:
            decision = next(one for one in reader.decisions() if one.title == "Buy a ferry?")
        assert decision.sentence in " ".join(report.split())
        assert "No decisions in this period." in laptop.read("minutes", "--since", "2100-01-01", "-c", laptop.council)
        for wrong in (("--until", "2019-01-01"), ("--until", "9999-12-31"), ("--rules",), ("A ferry",)):
            assert laptop.home.moot("minutes", *since, *wrong).code == 2


@pytest.mark.trio
async def test_the_page_and_the_download_have_the_report(tmp_path):
    cedar = overrule_delegate()
    async with open_cedar(tmp_path, cedar) as pages:
        text = await pages.read(0, "/decided/report?since=2020-01-01")
        assert all(words in text for words in OUR_PART)
        assert "No decisions in this period." in await pages.read(0, "/decided/report?since=2100-01-01")
        saved = await pages.hall.download(cedar.people[0], f"/everything/{format_operation_id(cedar.council.id)}")
    with zipfile.ZipFile(io.BytesIO(saved)) as archive:
        assert sum(b'class="period"' in archive.read(name) for name in archive.namelist() if ".html" in name) == 1


def test_a_decision_above_belongs_to_the_day_of_its_outcome_in_the_readers_zone(tmp_path):
    cedar = overrule_delegate()
    time = cedar.ballot.final.time
    with open_service(tmp_path, cedar.world, cedar.top) as service:

        def has_vote(period, zone):
            report = build_period_report(
                service, service.councils[cedar.council.id], *period.compute_times(Language(zone))
            )
            return any(entry.decision.is_from_above and entry.decision.time == time for entry in report.entries)

        for zone in (timezone(timedelta(hours=-12)), UTC, timezone(timedelta(hours=14))):
            day = today(time, zone)
            assert has_vote(Period(day, day), zone)
            assert not has_vote(Period(until=day - timedelta(days=1)), zone)
            assert not has_vote(Period(day + timedelta(days=1)), zone)


def test_a_refused_text_has_its_title_and_wording_on_both_sides(tmp_path):
    rule = {"threshold": ["at_least", 2, 3], "notice": 0}
    top = found_federation(found_named_commune("Mill", 3), found_named_commune("Barn", 3), endorsement=rule)
    _, version = top.adopt()
    ballot = top.ask(version)
    top.answer(0, ballot, "no")
    top.count(ballot)
    with open_service(tmp_path, top.below[0].world, top.world) as service:
        wordings = []
        for id in (top.id, top.below[0].id):
            report = build_period_report(service, service.councils[id])
            (entry,) = (one for one in report.entries if one.decision.title == "Heat the hall")
            text = "\n".join(list_entry_lines(word_entry(entry, Language())))
            assert "did not come into force" in text
            assert "Mill: No, its decision." in text
            assert format_operation_id(ballot) in text
            assert "today" not in format_report_html(word_report(report, Period(), Language()))
            wordings += entry.wording
    assert wordings[0]
    assert wordings == [wordings[0]] * 2


def test_an_auditor_finds_a_text_by_the_id_in_a_communes_report(tmp_path):
    rule = {"threshold": ["at_least", 2, 3], "notice": 0}
    top = found_federation(found_named_commune("Mill", 3), found_named_commune("Barn", 3), endorsement=rule)
    ballot = top.ask(top.adopt()[1])
    top.hear(ballot)
    with open_service(tmp_path, top.world) as service:
        entries = build_period_report(service, service.councils[top.id]).entries
    assert [one.decision.title for one in _find_entries(entries, format_operation_id(ballot))] == ["Heat the hall"]
