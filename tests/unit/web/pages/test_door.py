"""Pages, commands and proofs say what a decision still needs from today's members, and why one has lapsed."""

import html
import re

import pytest

from folkmoot.cli.actions.ballots.ballot_output import BallotHints, show_ballot
from folkmoot.formats.i18n.languages import TERMINAL_LANGUAGE
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.queries.ballots.ballots import build_ballot_answer, encode_certificate
from folkmoot.views.queries.ineffective_operations import reason_without_effect
from folkmoot_protocol.council.assembly.assembly_file import build_assembly_file
from folkmoot_protocol.council.charter import GROUP_RULES, NEWEST_RULES
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import new_tellers
from tests.support.assemblies.small_assemblies import ADA, BEN, CYD, MINUTE, AssemblyCouncil
from tests.support.councils.real_charters import DAY, PLAIN, Street, build_setup_charter
from tests.support.councils.small_councils import Person, Teller
from tests.support.pages.page_client import open_pages
from tests.support.pages.proof_checker import check_files
from tests.support.pages.rule_forms import read_proposed
from tests.vectors.council_histories import cast_in_ballot, run_tellers

pytestmark = pytest.mark.trio


async def read(hall, path, who=None):
    await hall.hears()
    page = await hall.page(who or hall.world.founder, path)
    return " ".join(html.unescape(re.sub(r"<[^>]*>", " ", page)).split())


async def read_ballot(hall, ballot):
    return await read(hall, f"/b/{format_operation_id(ballot)}")


def locate(hall, ballot):
    council = hall.node.service.councils[hall.world.council.id]
    return hall.node.service, council, council.ballot_box.ballots[ballot]


def print_ballot(hall, ballot, capsys):
    answer = build_ballot_answer(*locate(hall, ballot))
    show_ballot(answer, Reader(hall.world.clock, None, TERMINAL_LANGUAGE), BallotHints(), details=True)
    return " ".join(capsys.readouterr().out.split())


def open_election(us, office, rule="approval/1", seats=2):
    candidates = us.people[:2]
    question = {"rule": rule, "options": [one.name for one in candidates], "seats": seats}
    effect = {"kind": "elect", "office": office, "candidates": [*map(us.id, candidates)]}
    return us.open(us.people[0], question, effect=effect)


def change_charter(us, **changes):
    charter = us.council.charter
    return {"kind": "charter", "charter": {**charter.data(), **changes}, "replaces": charter.digest()}


@pytest.mark.slow
async def test_election_is_only_counted_until_its_epoch_drops_a_winner(tmp_path, capsys):
    us = Street(build_setup_charter(), 5)
    ballot = open_election(us, "treasurer")
    async with open_pages(tmp_path, us.world) as hall:
        assert "At least 1/2 of the votes have to be for them." in await read_ballot(hall, ballot)
        us.vote(ballot, us.people[:4], [0])
        us.vote(ballot, us.people[4:], [1])
        run_tellers(us.world, us.tellers, 2 * DAY // 1000, "teller.certify")
        for text in (await read_ballot(hall, ballot), await read(hall, "/decided"), print_ballot(hall, ballot, capsys)):
            assert "Counted, but not confirmed yet." in text
            assert not re.search("elected|adopted|final", text, re.IGNORECASE)
        us.world.epoch()
        other = build_ballot_answer(*locate(hall, ballot)).question.options[1]
        for text in (await read_ballot(hall, ballot), await read(hall, "/decided"), print_ballot(hall, ballot, capsys)):
            assert f"Ada is elected. {other} does not get the role: too few votes were for them." in text
            assert "had left" not in text
        result = build_ballot_answer(*locate(hall, ballot)).result
        assert (result.elected, result.dropped) == (["Ada"], [other])
        proof = encode_certificate(*locate(hall, ballot), casts=True)
    assert "Not proved: that this took effect." in check_files(tmp_path, [proof])[0]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("rules", "words"),
    [
        (NEWEST_RULES, "No one is elected. Ada does not get the role"),
        ("folkmoot/6", "The newest rules would refuse it: too few votes were for one of the winners."),
    ],
)
async def test_winner_whom_most_left_out_is_named_or_marked(tmp_path, capsys, rules, words):
    us = Street(build_setup_charter(rules=[rules]), 4)
    rejected, backed = open_election(us, "Gardener", seats=1), open_election(us, "Cook", seats=1)
    us.vote(rejected, us.people[:1], [0])
    us.vote(rejected, us.people[1:], [])
    us.vote(backed, us.people, [0])
    us.wait(2 * DAY)
    async with open_pages(tmp_path, us.world) as hall:
        assert words in await read_ballot(hall, rejected)
        assert words in print_ballot(hall, rejected, capsys)
        assert words not in await read_ballot(hall, backed)
        for path, urging in (
            ("/us", "One decision changes that."),
            ("/rules/change?rule=rules", "even if a counting computer lies"),
        ):
            assert (urging in await read(hall, path)) is (rules != NEWEST_RULES)


async def test_ballot_says_what_it_needs_while_the_council_grows_and_why_it_lapsed(tmp_path):
    us = Street(build_setup_charter(), 3)
    ballot = us.open(us.people[0], PLAIN, effect=change_charter(us, purpose="Bread"))
    us.vote(ballot, us.people, "yes")
    async with open_pages(tmp_path, us.world) as hall:
        us.grow(5)
        assert "at least 3 of today’s 5 members vote for it" in await read_ballot(hall, ballot)
        us.grow(6)
        assert "only asks 3 of today’s 6 members" in await read_ballot(hall, ballot)
        us.wait(2 * DAY)
        assert "too few of today’s members were asked. A vote has to ask" in await read_ballot(hall, ballot)


async def test_ballot_states_a_quorum_that_was_raised_after_it_opened(tmp_path):
    us = Street(build_setup_charter(), 5)
    ballot = open_election(us, "Cook", seats=1)
    async with open_pages(tmp_path, us.world) as hall:
        form = await read_ballot(hall, ballot)
        assert "a candidate can win although most voters reject them" in form
        assert "of us vote." not in form
        us.agree(change_charter(us, ballots={**us.council.charter.data()["ballots"], "quorum": ["at_least", 4, 5]}))
        assert "at least 4 of us vote." in await read_ballot(hall, ballot)


async def test_lot_among_few_warns_and_leads_to_a_confirming_motion(tmp_path):
    us = Street(build_setup_charter(), 4)
    ballot = open_election(us, "Fun & games", "sortition/1", 1)
    async with open_pages(tmp_path, us.world) as hall:
        assert "only get the role if we agree to it afterwards" in await read_ballot(hall, ballot)
        us.wait(2 * DAY)
        assert "This lot alone gives no one the role." in await read_ballot(hall, ballot)
        await read(hall, html.unescape(re.search(r'/tasks\?[^"]+', hall.data.decode())[0]))
        winner = us.id(us.people[us.record(ballot)["result"]["elected"][0]])
        assert re.findall(r'value="(\w+)"[^>]* checked', hall.data.decode()) == [format_operation_id(winner)]
        assert b'value="Fun &amp; games"' in hall.data
        us.agree({"kind": "office", "office": "Fun & games", "members": [winner]})
        assert "Those who were drawn have the role now." in await read_ballot(hall, ballot)


@pytest.mark.parametrize("rules", [NEWEST_RULES, "folkmoot/6"])
async def test_motion_names_the_class_that_it_lacks_or_is_marked(tmp_path, rules):
    us = Street(build_setup_charter(rules=[rules]), 4)
    workers = {"name": "workers", "members": [format_operation_id(us.id(us.people[3]))]}
    classes = {"by": "each", "of": [{"name": "users"}, workers]}
    us.agree(change_charter(us, ballots={**us.council.charter.data()["ballots"], "classes": classes}))
    text = us.world.proposal(us.people[0])
    motions = [
        us.world.move(us.people[0], {"kind": "adopt", "proposal": text, "version": text}, (text,)),
        us.world.move(us.people[0], change_charter(us, purpose="Bread")),
    ]
    for motion in motions:
        for person in us.people[1:3]:
            us.world.assent(person, motion)
    us.world.epoch()
    words = "It still needs a majority among: workers." if rules == NEWEST_RULES else "The newest rules would refuse it"
    async with open_pages(tmp_path, us.world) as hall:
        assert words in await read(hall, f"/m/{format_operation_id(motions[1])}")
        assert words in await read(hall, f"/p/{format_operation_id(text)}")


async def test_forming_council_lowers_its_minimum_with_the_form(tmp_path):
    us = Street(build_setup_charter(size={"min": 25, "max": 50}), 2)
    async with open_pages(tmp_path, us.world) as hall:
        assert "Start with fewer members" in await read(hall, "/rules")
        effect = read_proposed(await hall.page(us.people[0], "/rules/change?rule=size.min"))
        assert effect == read_proposed(await hall.page(us.people[0], "/rules?smallest=2"))
        assert effect["charter"]["size"]["min"] == 2
        us.agree(effect)
        assert not us.council.head.forming
        assert "Start with fewer members" not in await read(hall, "/rules")


@pytest.mark.parametrize("stays_group", [True, False])
async def test_founders_choices_are_listed_and_only_these_can_be_withdrawn_by_others(tmp_path, stays_group):
    us = Street(build_setup_charter(1, rules=[NEWEST_RULES, GROUP_RULES]))
    early = us.world.say(us.people[0], "council.choose", {"person": Person("Early").key})
    us.grow(2)
    late = us.world.say(us.people[0], "council.choose", {"person": Person("Late").key})
    if not stays_group:
        us.agree(change_charter(us, rules=[NEWEST_RULES]))
    async with open_pages(tmp_path, us.world) as hall:
        for person, choices in zip(us.people, ([early, late], [early]), strict=True):
            assert (await read(hall, "/us", person)).count("Chosen by the founder") == 1
            assert re.findall(r'data-invitation="(\w+)"', hall.data.decode()) == [*map(format_operation_id, choices)]


async def test_assent_to_what_a_ballot_has_decided_is_reported_as_not_counted(tmp_path):
    us = Street(build_setup_charter(), 4)
    effect = change_charter(us, purpose="Bread")
    motion = us.world.move(us.people[0], effect)
    timely = us.world.assent(us.people[1], motion)
    us.vote(ballot := us.open(us.people[0], PLAIN, effect=effect), us.people, "yes")
    us.wait(2 * DAY)
    spent = us.world.assent(us.people[2], motion)
    async with open_pages(tmp_path, us.world) as hall:
        service, council, _ = locate(hall, ballot)
        assert reason_without_effect(service, council, timely) is None
        assert "this agreement is not counted" in reason_without_effect(service, council, spent)


async def test_round_with_one_voter_lapses_in_the_minutes_and_the_proof_and_can_be_repeated(tmp_path):
    us = AssemblyCouncil()
    call = us.call(("The board", "schulze-winning/1", None, "board", False))
    us.reach(call)
    vote = us.open(call, 0, candidates=[CYD])
    async with open_pages(tmp_path, us.world) as hall:
        assert "at least 2 of us vote." in await read_ballot(hall, vote)
        path = re.search(r'href="/c/\w+([^"]+)">Go to the assembly', hall.data.decode())[1]
        cast_in_ballot(us.world, vote, ADA, [[0], [1]])
        us.wait(3 * MINUTE)
        sheet = await read(hall, f"{path}/sheet")
        assert "too few of today’s members took part" in sheet
        assert "Cyd is elected." not in sheet
        assert "The last vote had no effect. Try again." in await read(hall, path)
        again = us.open(call, 0, candidates=[CYD])
        for person in (ADA, BEN):
            cast_in_ballot(us.world, again, person, [[0], [1]])
        us.wait(3 * MINUTE)
        assert "Cyd is elected." in await read(hall, f"{path}/sheet")
    council, envelopes = us.world.council, {one.operation.id: one for one in us.world.said}
    file = build_assembly_file(council.assemblies[call], council.branch.links, envelopes.__getitem__, casts=True)
    (report,) = check_files(tmp_path, [file.encode()])
    assert "Too few of those who were members when it ended took part" in report
    assert report.count("Elected: “Cyd”.") == 1


async def test_upgrade_warns_while_a_former_teller_still_counts_a_ballot(tmp_path):
    us = Street(build_setup_charter(rules=["folkmoot/6"]), 3)
    us.open(us.people[0], PLAIN)
    path = f"/m/{format_operation_id(us.world.move(us.people[0], change_charter(us, rules=[NEWEST_RULES])))}"
    async with open_pages(tmp_path, us.world) as hall:
        assert "A former counting computer" not in await read(hall, path)
        us.agree(new_tellers(us.council, Teller("barn"), profile="1").data())
        assert "A former counting computer" in await read(hall, path)
