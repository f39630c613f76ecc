"""Tests: only an assembly's vote lapses at a sole teller, and no way of asking again gets round its votes."""

import pytest

from folkmoot_protocol.council.assembly.assembly_file import verify_assembly
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from tests.attacks.councils import found_with_members, membership
from tests.support.assemblies.assembly_evenings import count_in_another_order, describe_result
from tests.support.assemblies.assembly_evidence import build_file
from tests.support.assemblies.lapsed_evenings import ALL_SIX, CHANGE, TWO_STOPS, LapsingEvening, play_repetition
from tests.support.councils.real_charters import TimedWitness
from tests.vectors.council_histories import cast_in_ballot, open_ballot, run_tellers

WAYS = {
    "the same": {},
    "in secret": {"again": "secret"},
    "a changed text": {"between": CHANGE},
    "secret twice": {"first": "secret", "again": "secret"},
    "open after secret": {"first": "secret"},
}
LATER_STOPS = ("0 20:36 T1 sleeps", "0 20:42 T1 wakes", "0 20:45 T1 sleeps", "0 20:57 T1 wakes")


def list_results(evening, item="house"):
    return [describe_result(evening.council, id) for id in evening.votes[item]]


@pytest.mark.parametrize("way", WAYS)
def test_the_three_who_lost_cannot_win_alone(way):
    assert list_results(play_repetition("Ana,Ben,Cleo", **WAYS[way])) == ["lapsed", "lapsed"]


@pytest.mark.parametrize("way", list(WAYS)[:4])
def test_the_same_six_can_decide_again_and_other_nodes_and_the_proof_accept_that(way):
    evening = play_repetition(ALL_SIX, **WAYS[way])
    assert list_results(evening) == ["lapsed", "adopted 6:0"]
    other = count_in_another_order(evening, 1)
    assert [describe_result(other, id) for id in evening.votes["house"]] == ["lapsed", "adopted 6:0"]
    assert not any(verify_assembly(build_file(evening, casts=casts)).problems for casts in (False, True))


def test_a_minority_cannot_block_a_secret_repetition_by_leaving():
    assert list_results(play_repetition("Ana,Ben,Cleo,Dov", **WAYS["secret twice"])) == ["lapsed", "adopted 4:0"]


@pytest.mark.parametrize(
    ("second", "result"),
    [
        pytest.param(["0 20:33 Finn,Gil vote house no"], "lapsed", id="four have said no, two each time"),
        pytest.param(
            ["0 20:33 Dov votes house yes", "0 20:33 Finn,Gil vote house no", *LATER_STOPS],
            "adopted 3:0",
            id="one of the four has changed his mind",
        ),
    ],
)
def test_the_latest_votes_from_all_lapses_count_together(second, result):
    story = [
        "-21 18:00 Ana calls house=ordinary",
        "0 20:05 Ana opens house 5",
        "0 20:06 Ana,Ben,Cleo vote house yes",
        "0 20:06 Dov,Eve vote house no",
        *TWO_STOPS,
        "0 20:32 Ana opens house 5",
        "0 20:33 Ana,Ben,Cleo vote house yes",
        *second,
        "0 21:10 Ana opens house 5",
        "0 21:11 Ana,Ben,Cleo vote house yes",
    ]
    assert list_results(LapsingEvening(story, quorum=["at_least", 1, 4])) == ["lapsed", "lapsed", result]


def test_a_vote_that_a_proxy_had_cast_is_not_undone():
    votes = ["0 19:00 Finn gives Eve", "0 20:06 Ana,Ben,Cleo vote house yes", "0 20:06 Dov,Eve vote house no"]
    evening = play_repetition("Ana,Ben,Cleo", votes=[*votes, "0 20:07 Eve votes house no for Finn"])
    assert list_results(evening) == ["lapsed", "lapsed"]


@pytest.mark.parametrize(
    ("ticks", "counts"),
    [
        pytest.param("Dov", False, id="the loser would win"),
        pytest.param("Dov+Eve", False, id="a lot would decide"),
        pytest.param("Eve", True, id="the winner wins again"),
    ],
)
def test_an_election_is_not_overturned(ticks, counts):
    story = [
        "-21 18:00 Ana calls board=election",
        "0 20:05 Ana opens board 5 Dov/Eve/nobody",
        "0 20:06 Ana,Ben vote board Dov",
        "0 20:06 Cleo,Eve,Finn,Gil vote board Eve",
        *TWO_STOPS,
        "0 20:40 Ana opens board 5 Dov/Eve/nobody",
        f"0 20:41 Ana,Ben vote board {ticks}",
    ]
    first, second = list_results(LapsingEvening(story, quorum=["at_least", 1, 4]), "board")
    assert (first, second != "lapsed") == ("lapsed", counts), second


@pytest.mark.parametrize(
    ("voters", "result"),
    [
        pytest.param("Ana,Ben,Cleo,Dov", "lapsed", id="most shares are missing"),
        pytest.param("Ana,Eve", "lapsed", id="most people are missing"),
        pytest.param("Ana,Ben,Cleo,Eve", "adopted 4:0 403:0", id="a small holder is missing"),
    ],
)
def test_a_changed_text_needs_the_earlier_shares_as_well_as_the_people(voters, result):
    story = [
        "-30 10:00 Eve writes rules",
        "-22 10:00 council sets Eve=400 Olga=400",
        "-21 18:00 Ana calls house=stakes:rules+",
        "0 20:05 Ana opens house 5",
        "0 20:06 Ana,Ben,Cleo,Dov vote house yes",
        "0 20:06 Eve votes house no",
        *TWO_STOPS,
        *CHANGE,
        "0 20:40 Ana opens house 5",
        f"0 20:41 {voters} vote house yes",
    ]
    assert list_results(LapsingEvening(story, quorum=["at_least", 1, 4], shares=1)) == ["lapsed", result]


def test_a_withdrawn_repetition_does_not_lapse():
    story = [
        "-21 18:00 Ana calls house=ordinary",
        "0 20:05 Ana opens house 5",
        "0 20:06 Ana,Ben vote house yes",
        *TWO_STOPS,
        "0 20:40 Ana opens house 5",
        "0 20:41 Ana withdraws house",
    ]
    evening = LapsingEvening(story, quorum=["at_least", 1, 4])
    repetition = evening.council.ballot_box.ballots[evening.votes["house"][1]]
    assert (repetition.listed(), repetition.current.number) == (frozenset(), 0)


@pytest.mark.parametrize(
    "withdrawal",
    [
        pytest.param(["0 20:17 Ana withdraws house"], id="the teller is on"),
        pytest.param(["0 20:17 Ana withdraws house", "0 20:17 T1 sleeps", "0 20:30 T1 wakes"], id="it misses the end"),
    ],
)
def test_a_vote_that_is_withdrawn_in_its_extension_does_not_lapse(withdrawal):
    story = ["-21 18:00 Ana calls house=ordinary", "0 20:05 Ana opens house 5", *TWO_STOPS[:2], *withdrawal]
    evening = LapsingEvening(story, quorum=["at_least", 1, 4])
    ballot = evening.council.ballot_box.ballots[evening.votes["house"][0]]
    assert (ballot.listed(), ballot.current.number) == (frozenset(), 1)


def test_a_lapse_without_votes_holds_up_no_repetition():
    evening = play_repetition("Ana,Ben,Cleo", votes=[], first="secret")
    assert list_results(evening) == ["lapsed", "adopted 3:0"]


class AbsentTeller:
    """A sole teller that lists every vote, but claims at each deadline that it was cut off."""

    def __init__(self, tasks):
        self._tasks = tasks

    def __getattr__(self, name):
        return getattr(self._tasks, name)

    def poll(self, now):
        action = self._tasks.poll(now)
        if action is not None and action.kind == "teller.close":
            action.body["attended"] = False
        return action


def test_a_sole_teller_cannot_void_a_removal_by_claiming_an_outage():
    durations = {"notice": 0, "discussion": 0}
    world, people = found_with_members("Ben", "Cyd", "Dov", "Eve", durations=durations, rules=["folkmoot/9"])
    tellers = [AbsentTeller(TellerTasks(world.council, world.teller.seed, TimedWitness(world)))]
    eve = membership(world, people[4])
    ballot = open_ballot(world, tellers, {"rule": "majority-simple/1"}, effect={"kind": "remove", "membership": eve})
    for person in people:
        cast_in_ballot(world, ballot, person, "no" if person is people[4] else "yes")
    run_tellers(world, tellers, 5 * 86_400)
    assert describe_result(world.council, ballot) == "adopted 4:1"
    assert eve not in world.council.head.members
