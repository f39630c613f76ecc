"""Tests of elections outside assemblies, in which voters tick candidates, on the pages and in the terminal."""

import json
from pathlib import Path

import pytest

from folkmoot.errors import Refused
from folkmoot.formats.documents.certificate_file import describe_certificate, read_certificate_file, to_json
from folkmoot.formats.parsing.choice import format_choice, parse_choice
from folkmoot.formats.parsing.elections import NO_ONE, TickedElection
from folkmoot.formats.parsing.opened_ballots import opens_election
from folkmoot_protocol.council.assembly.elections import build_election_terms
from folkmoot_protocol.council.voting.certificate import build_certificate
from folkmoot_protocol.ids import format_operation_id
from tests.support.assemblies.small_assemblies import ADA, BEN, CYD, DOV, MINUTE, AssemblyCouncil
from tests.support.pages.page_client import open_pages, plain_page_text
from tests.support.pages.proof_checker import check_files
from tests.vectors.council_histories import cast_in_ballot

QUESTION = TickedElection("schulze-winning/1", ["Ben", "Cyd", "Nona", NO_ONE], 2, {"status_quo": 3})


def open_election(us: AssemblyCouncil, last: str = NO_ONE) -> bytes:
    """Let Ada open an election between Ben and Cyd, in which she has swapped their names."""
    body = {
        "epoch": us.world.council.head.digest,
        "title": 0,
        "deadline": us.world.clock + 10 * MINUTE,
        **build_election_terms("treasurer", [("Cyd", us.member(BEN)), ("Ben", us.member(CYD))], 2, last),
    }
    ballot = us.world.say(ADA, "ballot.open", body, texts=("Who keeps the money?",))
    us.wait(1)
    return ballot


@pytest.mark.parametrize(
    ("typed", "choice", "shown"),
    [
        ("cyd, Ben", [[0, 1], [3], [2]], "Ben, Cyd"),
        ("1,2,3", [[0, 1, 2], [3]], "Ben, Cyd, Nona"),
        ("none", [[3], [0, 1, 2]], "No one"),
        ("No one", [[3], [0, 1, 2]], "No one"),
        ("abstain", [], "abstain"),
        ("Cyd > Ben", [[1], [0], [2, 3]], "Cyd > Ben > Nona = No one"),
    ],
)
def test_typed_names_are_a_yes_and_all_others_a_no(typed: str, choice: list[list[int]], shown: str) -> None:
    assert parse_choice(QUESTION, typed) == choice
    assert format_choice(QUESTION, choice) == shown


def test_candidate_and_no_one_cannot_both_be_typed() -> None:
    with pytest.raises(Refused, match="not both"):
        parse_choice(QUESTION, "Ben, No one")


def test_election_with_another_last_option_stays_a_ranking() -> None:
    us = AssemblyCouncil()
    ballots = [open_election(us), open_election(us, "Unchanged")]
    assert [opens_election(us.world.council.ballot_box.ballots[id].body) for id in ballots] == [True, False]


@pytest.mark.slow
@pytest.mark.trio
@pytest.mark.parametrize(
    ("ticks", "words", "is_elected"),
    [
        ([[0], [2], [1]], "Ben is elected. Ben: 2 yes, 1 no. Cyd: 1 yes, 2 no.", True),
        ([[2], [0, 1]], "No one is elected. Ben: 1 yes, 2 no. Cyd: 1 yes, 2 no.", False),
    ],
)
async def test_winner_gets_the_role_and_is_listed_with_figures(
    tmp_path: Path, ticks: list[list[int]], words: str, is_elected: bool
) -> None:
    us = AssemblyCouncil()
    ballot = open_election(us)
    path = f"/b/{format_operation_id(ballot)}"
    for who, choice in ((ADA, ticks), (BEN, [[0, 1], [2]]), (CYD, [[2], [0, 1]]), (DOV, [])):
        cast_in_ballot(us.world, ballot, who, choice)
    async with open_pages(tmp_path, us.world) as hall:
        form = await hall.page(BEN, f"{path}/again")
        assert 'value="0" checked> <span dir="auto">Ben' in form, "the name of the member who would get the role"
        assert "The winners get the role “treasurer”." in plain_page_text(form), "whatever the title says"
        assert 'value="abstain" checked' in await hall.page(DOV, f"{path}/again")
        us.wait(11 * MINUTE)
        await hall.hears()
        assert words in plain_page_text(await hall.page(ADA, "/decided"))
        assert ("Ben Treasurer" in plain_page_text(await hall.page(ADA, "/decided"))) is is_elected
        result = plain_page_text(await hall.page(ADA, path))
        assert "Cyd 1 of 3" in result
        assert "Cyd None of them Dov Abstain" in result


@pytest.mark.slow
def test_readable_proof_is_accepted_with_ticks_and_as_the_ranking_of_earlier_versions(tmp_path: Path) -> None:
    us = AssemblyCouncil()
    ballot = us.world.council.ballot_box.ballots[open_election(us)]
    for who in (ADA, BEN, CYD):
        cast_in_ballot(us.world, ballot.id, who, [[2], [0, 1]])
    us.wait(11 * MINUTE)
    assert ballot.final is not None
    envelopes = {one.operation.id: one for one in us.world.said}
    certificate = build_certificate(ballot, ballot.final, envelopes.__getitem__, casts=True)
    new = to_json(certificate)
    old = new | {"reads": describe_certificate(certificate, as_ranking=True)}
    assert [one["reads"]["words"] for one in (new, old)] == ["No one is elected.", "Chosen: No one."]
    forged = new | {"reads": new["reads"] | {"words": "Elected: Ben."}}
    files = [json.dumps(one).encode() for one in (new, old, forged)]
    assert [read_certificate_file(data) for data in files[:2]] == [certificate] * 2
    *reports, refusal = check_files(tmp_path, files)
    assert all("No one was elected. “Cyd”: 0 yes, 3 no." in report for report in reports)
    assert refusal == "edited"
