"""Tests of texts about secret votes: who could read them, what stays visible, and whose programs are too old."""

import re
from math import comb
from pathlib import Path
from typing import Any

import pytest

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.store import Store
from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.ballots.ballot_status import describe_ballot_status, is_running
from folkmoot.views.messages.ballots.secret_ballots import (
    describe_opening_quorum,
    describe_vote_secrecy,
    find_sole_observer,
    format_secrecy_option,
    format_secret_label,
    list_main_secrecy_notes,
    list_secrecy_notes,
)
from folkmoot.views.messages.motions.motion_details import list_motion_consequences
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.queries.ballots.ballot_results import build_ballot_result, build_result_line
from folkmoot.views.queries.ballots.ballots import build_ballot_answer as shown
from folkmoot.views.queries.ballots.ballots import build_ballot_line
from folkmoot.views.queries.ballots.secret_ballots import build_secrecy_answer, find_server_role
from folkmoot.views.schemas import ListedNode
from folkmoot.views.schemas.ballots import QuestionAnswer
from folkmoot.web.components.ballots import secret_votes
from folkmoot.web.error_messages import REFUSAL_MESSAGES, describe_refusal
from folkmoot_protocol.council.operations.kinds import CharterChange
from folkmoot_protocol.council.voting.ballot_terms import SECRET_SEATS, SECRET_SIZE, SECRET_WEIGHTS
from folkmoot_protocol.ids import parse_operation_id
from folkmoot_protocol.tellers.secret_votes import MAX_QUORUMS
from tests.support.councils.secret_ballots import RULES, SecretCouncil
from tests.support.councils.small_councils import World, small_charter, wire
from tests.support.harness.table_tests import for_each_row

LANGUAGE = Language()


@for_each_row(
    ("openers", "needed", "words"),
    [
        (["Ana"], 1, "but Ana could find out: the counting computer is theirs."),
        ([""], 1, "but the administrator of the counting computer could find out."),
        (["Ana", "Ben", "Cleo"], 2, "unless 2 of Ana, Ben and Cleo work together, or one of them cheats while"),
        (["Ana", "Ben", "Cleo"], 3, "unless Ana, Ben and Cleo all work together."),
        (
            ["Ana", "Ben", "Cleo", "Dov"],
            3,
            "unless 3 of Ana, Ben, Cleo and Dov work together, or 2 of them cheat while",
        ),
        (["Ana", "Ben", "Ana"], 2, "but Ana could find out: the counting computers are theirs."),
        (["Ana", "Ben", "Ana", "Cleo"], 3, "unless 2 of Ana (2 computers), Ben and Cleo work together, or one of them"),
        (["Ana/Ben", "Ben", "Cleo"], 2, "but Ben could find out"),
        (["Ana/Ben", "Ben", "Cleo", "Dov"], 3, "unless 2 of Ana/Ben, Ben, Cleo and Dov work together, or one of them"),
        (["", "", "", ""], 3, "unless 3 of the administrators of 4 other computers"),
        (["Ana", "", "Cleo"], 2, "unless 2 of Ana, Cleo and the administrator of another computer work together"),
    ],
)
def test_the_people_who_could_read_votes_are_named(openers: list[str], needed: int, words: str) -> None:
    at_terminal = describe_vote_secrecy(openers, needed, LANGUAGE)
    assert words in at_terminal
    assert "server" not in at_terminal
    on_page = describe_vote_secrecy(openers, needed, LANGUAGE, "separate")
    assert "whoever runs the server could find out" in on_page
    assert re.findall(r"\b(?:[A-Z]\w+|\d|one of them)", on_page) == re.findall(
        r"\b(?:[A-Z]\w+|\d|one of them)", at_terminal
    )
    assert at_terminal.count(".") == on_page.count(".") == 1


@pytest.mark.parametrize(
    ("openers", "needed", "who", "label", "end"),
    [
        (["Tom"], 1, "Tom", "Only Tom, whose computer does the counting", None),
        ([""], 1, None, "Only the administrator of the counting computer", None),
        (
            ["Ana", "Ben", "Cleo"],
            2,
            None,
            "No one, unless 2 of the administrators",
            "At the end, 1 of these computers may be off.",
        ),
        (
            ["Ana", "Ben", "Cleo"],
            3,
            None,
            "No one, unless 3 of the administrators",
            "For secret votes, it is better to have three",
        ),
        (["Ana", "Ben", "Ana"], 2, "Ana", "Only Ana", "At the end, 1 of these"),
    ],
)
def test_the_secrecy_is_explained_before_a_vote_is_opened(
    openers: list[str], needed: int, who: str | None, label: str, end: str | None
) -> None:
    assert find_sole_observer(openers, needed) == who
    assert format_secrecy_option(openers, needed, LANGUAGE).startswith(label)
    text = describe_opening_quorum(openers, needed, LANGUAGE)
    assert text is end is None or str(text).startswith(str(end))


def test_the_cost_of_each_choice_of_tellers_is_explained() -> None:
    lost = "If one never comes back, no one will ever know the result."
    assert lost in " ".join(list_secrecy_notes(["Ana", "Ben", "Cleo"], 3, 20, LANGUAGE))
    assert lost not in " ".join(list_secrecy_notes(["Ana", "Ben", "Cleo"], 2, 20, LANGUAGE))
    assert "one could be off at the end" in " ".join(list_secrecy_notes(["Ana"], 1, 20, LANGUAGE))


def test_a_candidate_who_could_read_votes_is_named() -> None:
    asked = QuestionAnswer("approval/1", "", ["Kemal", "tom"], [], 1, {}, [], "")
    assert "Tom is also one of the people you can vote for." in list_main_secrecy_notes(["Tom"], 1, 20, LANGUAGE, asked)
    assert "Tom is also one of the people you can vote for." not in list_main_secrecy_notes(
        ["Tom", "Ana", "Ben"], 2, 20, LANGUAGE, asked
    )
    assert "Tom is also one of the people you can vote for." in list_main_secrecy_notes(
        ["Ida/Tom"], 1, 20, LANGUAGE, asked
    )


def make_question(rule: str, options: int = 0, **settings: Any) -> QuestionAnswer:
    """Return a question with this voting rule, as the API shows it.

    options: how many there are to choose from; without any, people vote yes or no.
    """
    labels = [f"Option {number}" for number in range(options)]
    answers = [] if options else ["yes", "no", "abstain"]
    return QuestionAnswer(rule, "", labels, answers, 1, settings, [], "")


def test_the_visible_parts_of_secret_votes_are_listed() -> None:
    alike, unusual = "If everyone votes the same way", "a very unusual one could reveal whose it is"
    few, many = (
        " ".join(list_secrecy_notes(["Ana"], 1, people, LANGUAGE, make_question("majority-simple/1")))
        for people in (9, 10)
    )
    assert alike in few
    assert alike not in many
    assert unusual not in few
    for asked, ways in (
        (make_question("approval/1", 4), 16),
        (make_question("irv/1", 4), 65),  # a ranking may omit options
        (make_question("score/1", 2, best=5), 49),
        (make_question("equal-shares-cost/1", 5), 32),
    ):
        assert unusual in list_secrecy_notes(["Ana"], 1, ways - 1, LANGUAGE, asked)[-1]
        assert unusual not in " ".join(list_secrecy_notes(["Ana"], 1, ways, LANGUAGE, asked))


def build_listed_node(name: str | None, rules: list[str] | None, *, teller: bool = True) -> ListedNode:
    return ListedNode(peer="12D3", addresses=[], teller=teller, name=name, rules=rules)


def test_members_with_outdated_programs_are_named() -> None:
    new, old, unseen = (
        build_listed_node("Ana", RULES),
        build_listed_node("Ben", RULES[:1]),
        build_listed_node("Cleo", None),
    )
    assert secret_votes._find_blocker([new, new, new], RULES, 2, LANGUAGE) is None
    assert secret_votes._find_blocker([new, new, unseen], RULES, 2, LANGUAGE) is None, "enough of them would go on"
    assert "Ben is too old for this, and nothing could be decided any more" in str(
        secret_votes._find_blocker([new, old], RULES, 1, LANGUAGE)
    )
    assert "used by Cleo may be too old for this: it has not been online for a while. Check again when it is." in str(
        secret_votes._find_blocker([new, unseen], RULES, 2, LANGUAGE)
    )
    assert secret_votes._list_outdated_nodes([new], RULES, LANGUAGE) == []
    first, second = secret_votes._list_outdated_nodes([new, old, unseen], RULES, LANGUAGE)
    assert "The version of Folkmoot used by Ben is too old for this" in first
    assert "used by Cleo may be too old for this: it has not been online for a while" in second


def test_a_motion_for_secret_votes_names_who_could_read_them(tmp_path: Path) -> None:
    world = World(named=True, charter=small_charter(rules=RULES[:1]))
    names = PeopleNames(CouncilService(Store(tmp_path / "db"), lambda: 0, bytes(32)), world.council)
    charter = world.council.charter
    asked = CharterChange(small_charter(rules=RULES).data(), charter.digest())
    assert list_motion_consequences(world.council, names, asked, LANGUAGE) == [
        "Who can see how we voted? Only the administrator of the counting computer. On phones, whoever runs the server could also find out."
    ]


def test_refusal_of_a_secret_vote_says_what_to_change() -> None:
    causes = (SECRET_WEIGHTS, SECRET_SEATS, SECRET_SIZE)
    messages = [describe_refusal(one.rule, LANGUAGE, one.message) for one in causes]
    for words, expected in zip(
        messages, ("count more than others", "on behalf of a council", "Remove some"), strict=True
    ):
        assert expected in words
    assert describe_refusal("ballot-secret", LANGUAGE) not in messages


def test_every_refusal_of_a_secret_ballot_has_a_message() -> None:
    assert {"secret-rules", "secret-keys", "ballot-keys", "ballot-secret", "cast-secret"} <= REFUSAL_MESSAGES.keys()


@pytest.mark.trio
async def test_eight_of_ten_tellers_open_secret_votes(tmp_path: Path) -> None:
    lane = SecretCouncil("Ben", "Cyd", profile="10")
    service = CouncilService(Store(tmp_path / "db"), lambda: 0, bytes(32))
    answer = build_secrecy_answer(service, lane.council)
    assert (answer.on, answer.ready, len(answer.keys)) == (True, True, 8)
    assert comb(8, 7) <= MAX_QUORUMS < comb(9, 7)
    assert lane.open({"rule": "majority-simple/1"}, [parse_operation_id(key) for key in answer.keys]).accepted()
    service.close()


@pytest.mark.trio
async def test_two_secret_votes_miss_the_quorum_under_any_charter(tmp_path: Path) -> None:
    lane = SecretCouncil("Ben", "Cyd", "Dov", ballots={"quorum": ["at_least", 1, 4]})
    ballot = lane.open({"rule": "majority-simple/1"})
    for who in lane.people[:2]:
        lane.vote(ballot, who, "yes")
    lane.run(900)
    service = CouncilService(Store(tmp_path / "db"), lambda: 0, bytes(32))
    await service.submit([wire(envelope) for envelope in lane.world.said])
    council = service.get_council(lane.council.id)
    stored = council.ballot_box.ballots[ballot.id]
    line, result = (
        build_result_line(council, PeopleNames(service, council), stored),
        build_ballot_result(service, council, stored),
    )
    assert line is not None
    assert result is not None
    assert (line.outcome, line.voted, line.needed) == ("no quorum", 2, 3)
    assert result.explanation == [
        "If there are fewer than 3 secret votes, they are never opened: one voter would know how the other voted."
    ]
    service.close()


@pytest.mark.trio
async def test_withdrawn_secret_vote_is_shown_as_withdrawn_at_once(tmp_path: Path) -> None:
    """Tellers do not decrypt the votes of a withdrawn ballot, so it may never get a certificate that reports this."""
    lane = SecretCouncil("Ben", "Cyd", "Dov")
    ballot = lane.open({"rule": "majority-simple/1"})
    for who in lane.people:
        lane.vote(ballot, who, "yes")
    for who in lane.people[1:]:
        lane.world.say(who, "ballot.withdraw", {"ballot": ballot.id}, (ballot.id,))
    service = CouncilService(Store(tmp_path / "db"), lambda: 0, bytes(32))
    await service.submit([wire(envelope) for envelope in lane.world.said])
    council = service.get_council(lane.council.id)
    stored = council.ballot_box.ballots[ballot.id]
    answer = shown(service, council, stored)
    assert not stored.certified
    assert answer.words == "withdrawn by the council"
    reader = Reader(0, None, LANGUAGE)
    assert str(describe_ballot_status(answer, reader)).startswith("This vote was cancelled, so it has no result.")
    listed = build_ballot_line(service, council, PeopleNames(service, council), stored)
    assert is_running(listed, listed.deadline)
    assert not is_running(listed, listed.deadline + 7 * 86_400_000)
    assert str(describe_ballot_status(listed, reader)).startswith("This vote was")
    service.close()


@for_each_row(
    ("openers", "server", "label", "words"),
    [
        (["Tom"], "counting", "Secret: only Tom could", "Tom could find out: they run the server"),
        ([""], "counting", "Secret: only the administrator", "whoever runs the server could find out: it is also"),
        (["Tom"], "separate", "Secret, but some people", "and so could Tom"),
        (["Tom", "Uma"], "separate", "Secret, but some people", "and so could Tom and Uma together"),
    ],
)
def test_a_page_names_one_person_only_if_she_also_runs_the_server(openers, server, label: str, words: str) -> None:
    assert format_secret_label(openers, len(openers), LANGUAGE, server).startswith(label)
    assert words in describe_vote_secrecy(openers, len(openers), LANGUAGE, server)


@pytest.mark.parametrize(("profile", "needed", "role"), [("1", 1, "counting"), ("4", 3, "separate")])
def test_a_server_counts_alone_only_as_the_sole_teller(tmp_path: Path, profile: str, needed: int, role: str) -> None:
    council = SecretCouncil("Ben", "Cyd", profile=profile).council
    service = CouncilService(Store(tmp_path / profile), lambda: 0, bytes(32))
    names = PeopleNames(service, council)
    epoch = council.branch.links[-1]
    openers = build_secrecy_answer(service, council).openers
    assert find_server_role(names, epoch, openers, needed, epoch.tellers[0].node) == role
    assert find_server_role(names, epoch, openers, needed, bytes(32)) == "separate"
    service.close()
