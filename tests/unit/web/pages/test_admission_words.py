"""What delegates, members and the applicant read about an admission at a turnout of 40%."""

import re
from functools import partial

import pytest

from folkmoot.engine.councils.seat_applications import ApplicationReport
from folkmoot.engine.federation.parent_councils import list_parent_nodes
from folkmoot.engine.p2p.application_reports import APPLIED_PROTOCOL, ApplicationReports, encode_request
from folkmoot.engine.serialization.key_offers import CouncilAddress
from folkmoot.views.messages.federation.application_status import describe_application
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.federation.application_report import build_application_report
from folkmoot.views.queries.federation.head_counts import build_head_counts
from folkmoot_protocol.council.rules import NEWEST_RULES
from folkmoot_protocol.ids import format_operation_id
from tests.network.councils import connect_pairs, run_node_of
from tests.support.councils.real_charters import DAY
from tests.support.councils.small_councils import Person
from tests.support.federations.busy_communes import AskedCommunes
from tests.support.federations.federations import (
    build_mandate,
    decide,
    deliver_epochs,
    epochs_from,
    found_test_commune,
    submit_application,
)
from tests.support.federations.seat_applicants import create_service, submit_logs
from tests.unit.web.pages.test_asked import open_hall

pytestmark = [pytest.mark.trio, pytest.mark.slow]
TOO_FEW = "Too few of its members gave the same answer in time."


class Admission:
    """Fir has applied to Valley, which has the communes Cedar and Birch, of ten members each."""

    def __init__(self) -> None:
        self.asked = AskedCommunes(10, 10, above=NEWEST_RULES, ballots={"quorum": ["at_least", 1, 2]})
        self.valley = self.asked.valley
        self.cedar = self.asked.home
        self.fir, self.people = found_test_commune("Fir")
        fir = self.fir
        decide(fir, self.people, {"kind": "join", "parent": self.valley.id})
        decide(fir, self.people, build_mandate(fir, self.valley.world, self.people[0]))
        way = CouncilAddress(self.valley.id, "Valley", ((self.valley.world.teller.node, ()),)).text()
        fir.say(self.people[0], "comment.write", {"on": fir.council.id, "text": 0}, (fir.council.id,), texts=(way,))
        self.application = submit_application(self.valley.world, self.valley.world.founder, fir)

    def ask(self) -> None:
        """Let the delegates agree, and four members of Cedar say yes."""
        entry = self.valley.decide({"kind": "seat", "application": self.application}, self.application)
        self.deadline = self.valley.world.clock + 28 * DAY
        self.asked.question = self.question = self.valley.ask(entry["subject"], deadline=self.deadline)
        for who in self.cedar.people[:4]:
            self.cedar.world.move(who, self.asked.build_answer())

    def count(self) -> None:
        self.valley.world.clock = self.deadline
        self.valley.count(self.question)


async def test_delegates_are_warned_before_they_agree(tmp_path):
    story = Admission()
    valley = story.valley
    async with open_hall(tmp_path, valley) as hall:
        pages = [await hall.page(valley.people[0], "/communes")]
        effect = {"kind": "seat", "application": story.application}
        motion = valley.world.move(valley.people[0], effect, (story.application,))
        await hall.hears()
        pages.append(await hall.page(valley.people[1], f"/m/{format_operation_id(motion)}"))
    for page in pages:
        for words in ("four weeks", "majority of all its members", "Cedar needs about 6 of its 10.", "Those who vote"):
            assert words in page


async def test_members_read_how_far_they_are_and_then_that_too_few_answered(tmp_path):
    story = Admission()
    story.ask()
    path = f"/question/{format_operation_id(story.question)}"
    async with open_hall(tmp_path, story.cedar, story.valley) as hall:
        for who, where in ((0, path), (5, path), (5, "")):
            page = await hall.page(story.cedar.people[who], where)
            assert "If 6 of us give the same answer in time" in page
            assert "So far, 4 of us have said yes. We have until" in page
            assert "can end earlier" in page
        story.count()
        await submit_logs(hall.node.service, story.valley.world)
        page = " ".join(re.sub("<[^>]*>", " ", await hall.page(story.cedar.people[0], path)).split())
        report = await hall.page(story.cedar.people[0], "/decided/report?since=1971-01-01")
    assert report.count("says that it has") == 1
    assert "It says that it has" not in page
    assert f"Cedar {TOO_FEW}" in page
    assert "Birch No answer was counted. Perhaps too few" in page
    assert "No vote" not in page
    assert "We did not decide on a binding answer in time." in page
    assert "We have not decided" not in page


async def test_the_federation_knows_of_too_few_answers_from_a_lead(tmp_path):
    story = Admission()
    story.ask()
    story.cedar.world.epoch()
    story.valley.bring(0)
    story.count()
    service = await create_service(tmp_path / "node.db", story.valley.world.teller, story.valley.world)
    council = service.councils[story.valley.id]
    heads = build_head_counts(service, council, council.ballot_box.ballots[story.question])
    assert [(row.name, row.too_few_answered) for row in heads.councils] == [("Birch", False), ("Cedar", True)]


@pytest.mark.parametrize("is_admitted", [False, True])
async def test_the_applicant_learns_each_stage_and_a_stranger_nothing(tmp_path, is_admitted):
    story = Admission()
    valley = story.valley
    fir = story.fir.council.id
    run = partial(run_node_of, tmp_path, clock=lambda: valley.world.clock)
    async with run(valley.world.teller) as above, run(story.fir.teller) as below, run(Person("Zed")) as stranger:
        await submit_logs(below.service, story.fir)
        await connect_pairs((below, above), (stranger, above))
        build = partial(build_application_report, below.service)
        reports = ApplicationReports(
            below.service, below.host, build, partial(list_parent_nodes, below.service), 60, lambda _: None
        )

        def describe():
            return describe_application(PeopleNames(below.service, below.service.councils[fir]), fir, valley.id)

        async def read_stage():
            await submit_logs(above.service, valley.world)
            await reports.update(valley.id, below.service.councils[fir])
            async with await stranger.host.open(above.host.peer, APPLIED_PROTOCOL) as stream:
                await stream.send(encode_request(valley.id, fir))
                assert await stream.receive(256) is None
            found = below.service.seat_applications.reports.get((valley.id, fir))
            return found and (found.report.stage, found.report.until)

        assert await read_stage() == ("delegates", None)
        story.ask()
        assert await read_stage() == ("asked", story.deadline)
        assert describe().startswith("A computer of Valley says that its delegates have agreed")
        below.service.seat_applications.note_report(valley.id, fir, ApplicationReport("admitted", 0), 0)  # A lie.
        assert describe() == "A computer of Valley says that we have been let in."
        if is_admitted:
            valley.hear(story.question)
            assert await read_stage() == ("admitted", None)
            await submit_logs(below.service, valley.world)
            assert describe() == "Valley has let us in."
            decide(story.fir, story.people, {"kind": "part", "parent": valley.id})
            parting = epochs_from(story.fir, story.fir.council.head.number)
            deliver_epochs(valley.world, valley.people[0].device_seed(), story.application, parting)
            valley.world.epoch()
            await submit_logs(below.service, valley.world)
            assert describe() is None, "the report is older than the end of the seat"
            return
        story.count()
        assert await read_stage() == ("refused", None)
        assert describe().startswith("A computer of Valley says that too few of its communes agreed")
        valley.world.move(valley.people[0], {"kind": "seat", "application": story.application}, (story.application,))
        assert await read_stage() == ("delegates", None)
