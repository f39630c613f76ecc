"""Typed candidates for a post, and the mark that names them in the log."""

import random

import pytest
from msgspec.structs import replace

from folkmoot.errors import Refused
from folkmoot.formats.parsing.office_elections import build_ranked_question, build_ticked_question
from folkmoot.formats.parsing.post_candidates import has_post_candidate, parse_post_candidate
from folkmoot.formats.parsing.post_marks import PostCandidate, PostElection, encode_post_mark, parse_post_mark
from folkmoot_protocol.council.operations.ballots import OpenBallot
from folkmoot_protocol.ids import format_operation_id

OAK, NORTH, YEW, OTHER_YEW = (bytes([number]) * 32 for number in range(4))
COMMUNES = {OAK: ["Oak"], NORTH: ["Oak (North)"], YEW: ["Yew"], OTHER_YEW: ["yew"]}
ANA = PostCandidate("Ana", OAK)
ELECTION = PostElection("Chair", (ANA, PostCandidate("Ana", YEW)))
OPTIONS = ["Ana (Oak)", "Ana (Yew)"]
BODY = OpenBallot(bytes(32), build_ticked_question(OPTIONS, 1, 3), 0, 0)


@pytest.mark.parametrize(
    ("typed", "name", "commune"),
    [
        ("Ana (Oak)", "Ana", OAK),
        ("  ana   Lee( OAK ) ", "ana Lee", OAK),
        ("Ana\uff08Oak\uff09", "Ana", OAK),
        ("Ana (Jr.) (oak(north))", "Ana (Jr.)", NORTH),
        (f"Ana ({format_operation_id(YEW)})", "Ana", YEW),
    ],
)
def test_a_candidate_is_read_as_people_type_her(typed, name, commune):
    assert parse_post_candidate(typed, COMMUNES) == PostCandidate(name, commune)


@pytest.mark.parametrize(
    ("typed", "rule"),
    [
        ("Ana (Oa)", "member-unknown"),
        ("Ana ()", "member-unknown"),
        ("Ana (Yew)", "ambiguous"),
        ("Oak", "ballot-election"),
        ("(Oak)", "ballot-election"),
        ("Oak (North)", "ballot-election"),
    ],
)
def test_a_commune_is_never_guessed(typed, rule):
    with pytest.raises(Refused) as refusal:
        parse_post_candidate(typed, COMMUNES)
    assert refusal.value.rule == rule


def test_a_commune_with_brackets_in_its_name_is_no_person():
    assert not has_post_candidate(["oak (north)", "Yew"], ["Oak (North)", "Yew"])
    assert has_post_candidate(["Yew", "Ana (Oak (North))"], ["Oak (North)", "Yew"])


def test_any_name_survives_typing_and_the_mark():
    chance = random.Random(1)
    for _ in range(200):
        name = "".join(chance.choices("aÜ()=>,.", k=chance.randint(1, 12)))
        option = f"{name} (Oak (North))"
        election = PostElection("Chair", (parse_post_candidate(option, COMMUNES),))
        assert election.candidates == (PostCandidate(name, NORTH),)
        body = replace(BODY, question=chance.choice([build_ticked_question, build_ranked_question])([option], 1, 3))
        assert parse_post_mark(body, (encode_post_mark(election),)) == election


@pytest.mark.parametrize(
    ("body", "election"),
    [
        (replace(BODY, committee="Few"), ELECTION),
        (replace(BODY, weights=[(OAK, 9, 1)]), ELECTION),
        (replace(BODY, question=replace(BODY.question, settings={"status_quo": 0})), ELECTION),
        (BODY, PostElection(" ", ELECTION.candidates)),
        (BODY, PostElection("x" * 81, ELECTION.candidates)),
        (BODY, PostElection("Chair", (ANA,))),
        (BODY, PostElection("Chair", (ANA, ANA))),
        (BODY, PostElection("Chair", (ANA, PostCandidate("Eve", YEW)))),
    ],
)
def test_a_slanted_vote_or_a_false_mark_fills_no_post(body, election):
    assert parse_post_mark(BODY, (encode_post_mark(ELECTION),)) == ELECTION
    assert parse_post_mark(body, (encode_post_mark(election),)) is None
