"""Tests that an assembly's minutes, the page "Decided" and both checks of its proof say what really happened."""

import re
from datetime import UTC, datetime
from pathlib import Path
from typing import NamedTuple

import pytest

from folkmoot.features.meeting.current_pending import build_current_point
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.queries.motions.decisions import list_decisions
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import leave
from tests.pages.halls import admit_member
from tests.support.assemblies.assembly_pages import ROOF, build_assembly_path
from tests.support.assemblies.small_assemblies import ADA, BEN, CYD, DAY, DOV, MINUTE, AssemblyCouncil
from tests.support.councils.small_councils import Person
from tests.support.federations.federations import decide
from tests.support.nodes.homes import Home
from tests.support.pages.page_client import PageClient, open_pages
from tests.support.pages.proof_checker import check_files
from tests.unit.features.test_assembly_rounds import EVERYONE, call_election, elect, read
from tests.vectors.council_histories import build_listening_teller, cast_in_ballot

pytestmark = pytest.mark.trio


class Papers(NamedTuple):
    """What the printed minutes, the page `/check` and `moot certificate verify` say about one assembly."""

    sheet: str
    page: str
    command: str


async def read_papers(hall: PageClient, folder: Path, call: bytes) -> Papers:
    sheet = await read(hall, ADA, f"{build_assembly_path(call)}/sheet")
    await hall.page(ADA, f"{build_assembly_path(call)}/proof")
    (folder / "proof").write_bytes(hall.data)
    shown = Home(folder / "clerk").moot("certificate", "verify", str(folder / "proof"))
    assert shown.code == 0, shown.err
    return Papers(sheet, check_files(folder, [hall.data])[0], shown.out)


def find_numbers(pattern: str, text: str) -> list[int]:
    return [int(number) for number in re.findall(pattern, text)]


@pytest.mark.slow
async def test_all_papers_give_the_minimum_that_applied_and_no_winner_without_effect(tmp_path: Path) -> None:
    us, call = call_election(secret=True)
    elect(us, call, [CYD, DOV], 2, [0], [0], [0], [])
    thin = format_operation_id(elect(us, call, [BEN], 1, [0], [0]))
    vote = us.open(call, 0, candidates=[DOV])
    for who in (ADA, BEN, CYD):
        cast_in_ballot(us.world, vote, who, [[0], [1]])
    leave(us.world, DOV)
    us.wait(3 * MINUTE)
    secret = us.open(call, 1, secret=us.list_ballot_keys())
    us.cast_secretly(secret, CYD, "yes")
    us.wait(3 * MINUTE)
    withdrawn = us.open(call, 1)
    us.world.say(ADA, "ballot.withdraw", {"ballot": withdrawn}, (withdrawn,))
    us.wait(3 * MINUTE)
    async with open_pages(tmp_path / "hall", us.world) as hall:
        papers, decided = await read_papers(hall, tmp_path, call), await read(hall, ADA, "/decided")
        service, council = hall.node.service, hall.node.service.councils[us.world.council.id]
        point = build_current_point(
            service, council, thin, [], list_decisions(service, council), Reader(us.world.clock)
        )
    assert not point.decided
    assert re.search(r"Decided: Give the role “board” to [^:]*Cyd[^:]* Before: [^:]+ After: [^:]*Cyd", papers.sheet)
    assert papers.sheet.count("Decided:") == 1
    assert find_numbers(r"took part\. Needed: (\d+)", papers.sheet) == [2, 3, 3, 3]
    assert find_numbers(r"took part\. Needed: (\d+)", papers.page) == [2, 3, 3, 3, 2]
    assert find_numbers(r"had to take part: (\d+)", papers.command) == [2, 3, 3, 3, 2]
    for text in (*papers, decided):
        assert set(re.findall(r"(?:Elected: “?(\w+)|(\w+) is elected)", text)) <= {
            ("Cyd", ""),
            ("", "Cyd"),
            ("", "one"),
        }
        assert re.search("Dov had left by then|does not give the role to: “?Dov", text)
        assert ("was withdrawn" if text is papers.command else "was cancelled") in text
    for text in papers:
        assert re.findall(r"[Rr]ound (\d)", text) == ["1", "2"]


@pytest.mark.slow
async def test_all_papers_give_the_shares_that_a_further_round_needed(tmp_path: Path) -> None:
    us = AssemblyCouncil("owners-de", "shares", of="shares", quorum=["at_least", 1, 4])
    decide(
        us.world,
        EVERYONE,
        {"kind": "shares", "shares": [[us.member(who), 700 if who is DOV else 100] for who in EVERYONE]},
    )
    text = us.world.proposal(BEN, "Dues", "Everyone pays 50 euros.")
    call = us.call(("Dues", "ordinary", text, None, True), ROOF, after=23 * DAY)
    change = us.world.say(
        CYD, "proposal.amend", {"proposal": text, "replaces": text, "text": 0}, (text,), texts=("Dov pays.",)
    )
    us.reach(call)
    for item, version, voters in ((0, text, EVERYONE), (0, change, EVERYONE[:3]), (1, None, EVERYONE[:2])):
        vote = us.open(call, item, version=version)
        for who in voters:
            cast_in_ballot(us.world, vote, who, "no" if who is DOV else "yes")
        us.wait(3 * MINUTE)
    async with open_pages(tmp_path / "hall", us.world) as hall:
        papers, decided = await read_papers(hall, tmp_path, call), await read(hall, ADA, "/decided")
    assert find_numbers(r"shares took part\. Needed: (\d+)", papers.sheet) == [250, 750, 250]
    for report in (papers.page, papers.command):
        assert find_numbers(r"Shares that had to take part: (\d+) of 1000", report) == [250, 750, 250]
        assert not re.search(r"Approved\.|Adopted\.", report)
    assert "Those who voted hold 200 of 1,000 shares, but at least 250 were needed." in decided
    assert re.search(
        r"did not approve the following text.*50 euros.*did not approve the following text.*Dov pays", papers.sheet
    )
    assert "Dov (shares: 700)" in papers.sheet


async def test_minutes_have_times_choices_and_an_election_without_a_winner(tmp_path: Path) -> None:
    us, other = AssemblyCouncil(), Person("Cyd", 1)
    admit_member(us.world, other, list(EVERYONE))
    decide(us.world, EVERYONE, {"kind": "office", "office": "board", "members": [us.member(BEN)]})
    election = ("The board", "schulze-winning/1", None, "board", False, {"ends": [us.member(BEN)]})
    call = us.call(election, ("Colour", "approval/1", None, None, False))
    us.reach(call)
    question = {"rule": "schulze-winning/1", "options": ["A", "B", "None"], "settings": {"status_quo": 2}}
    vote = us.open(call, 0, candidates=[CYD, other], question=question)
    for who in (ADA, BEN):
        cast_in_ballot(us.world, vote, who, [[2], [0, 1]])
    us.wait(DAY - 5 * MINUTE)
    vote = us.open(call, 1, question={"rule": "approval/1", "options": ["Red", "Blue"]})
    for who in (ADA, BEN):
        cast_in_ballot(us.world, vote, who, [0])
    us.wait(3 * MINUTE)
    leave(us.world, other)
    us.wait(5000)
    async with open_pages(tmp_path, us.world) as hall:
        sheet = await read(hall, ADA, f"{build_assembly_path(call)}/sheet")
        assert "No one is elected." in await read(hall, ADA, "/decided")
    assert len(set(re.findall(r"(Cyd[^:.]*): 0 yes", sheet))) == 2, "namesakes are told apart"
    assert "Nothing changed. In this role after the election: Ben." in sheet
    assert re.search(r"Chosen: Red\..*That was after the day of the assembly\.", sheet)
    days = re.search(r"Voting began on (\w+) .*? The last vote ended on (\w+) ", sheet)
    assert days is not None
    assert days[1] != days[2]


async def test_minutes_say_why_an_assembly_decided_nothing(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    cancelled, late, coming = us.call(ROOF), us.call(ROOF, after=DAY), us.call(ROOF, ROOF)
    us.world.say(ADA, "ballot.withdraw", {"ballot": cancelled}, (cancelled,))
    us.wait(3 * DAY)
    async with open_pages(tmp_path, us.world) as hall:
        for call, reason in ((cancelled, "was cancelled"), (late, "not confirmed in time"), (coming, "not begun")):
            sheet = await read(hall, ADA, f"{build_assembly_path(call)}/sheet")
            assert (reason in sheet, "In the chair" in sheet) == (True, False)


@pytest.mark.slow
async def test_papers_say_that_no_one_chose_the_winner_of_a_secret_vote(tmp_path: Path) -> None:
    us = AssemblyCouncil(secret=True)
    call = us.call(("Colour", "approval/1", None, None, False))
    us.reach(call)
    vote = us.open(call, 0, question={"rule": "approval/1", "options": ["Red", "Blue"]}, secret=us.list_ballot_keys())
    for who in (ADA, BEN, CYD, DOV):
        us.cast_secretly(vote, who, [])
    us.wait(3 * MINUTE)
    async with open_pages(tmp_path, us.world) as hall:
        papers = await read_papers(hall, tmp_path, call)
    for words in papers:
        assert "No one chose" in words
        assert "Chosen:" not in words


async def test_all_papers_end_a_late_vote_after_a_quarter_of_an_hour(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    call = us.call(ROOF)
    us.reach(call)
    vote = us.open(call, 0)
    for who in EVERYONE:
        cast_in_ballot(us.world, vote, who, "yes")
    deadline = us.world.council.ballot_box.ballots[vote].body.deadline
    us.tellers[:] = [build_listening_teller(us.world)]
    us.world.clock = deadline + 40 * MINUTE
    us.wait(MINUTE)
    async with open_pages(tmp_path / "hall", us.world) as hall:
        papers = await read_papers(hall, tmp_path, call)
    end = datetime.fromtimestamp((deadline + 15 * MINUTE) / 1000, UTC)
    for paper in papers:
        assert re.search(rf"may have stayed open until [^.]*{end:%M}\b", " ".join(paper.split())), paper
