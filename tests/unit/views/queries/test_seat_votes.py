"""Tests of delegates and their votes as the API shows them, for councils that are members of one another."""

import contextlib
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.views.messages.effects import describe_effect
from folkmoot.views.messages.motions.motions import describe_motion
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.federation.mandates import list_child_delegates, list_mandates
from folkmoot.views.queries.federation.seat_status import list_seat_standings
from folkmoot.views.queries.federation.seat_votes import build_seat_vote, list_replaceable_votes
from folkmoot.views.queries.federation.seats import build_seats
from folkmoot.views.schemas.ballots import SeatVote
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import Membership, format_did_key
from tests.support.federations.delegate_federations import DelegateFederation
from tests.support.federations.federation_ballots import YES, FederationBallot
from tests.support.federations.federations import build_mandate, decide
from tests.support.nodes.homes import open_service
from tests.vectors.council_histories import PunctualWitness


@contextlib.contextmanager
def run_node_with_logs(path: Path, sitting: FederationBallot, *, child: bool = True) -> Iterator[CouncilService]:
    """Run a new node that has the log of the federation and, unless `child` is False, of its member council."""
    folder = path / str(len(list(path.iterdir())))
    folder.mkdir()
    with open_service(folder, sitting.parent, *([sitting.child] if child else [])) as service:
        yield service


def get_seat_vote(service: CouncilService, sitting: FederationBallot) -> SeatVote:
    parent = service.councils[sitting.parent.council.id]
    return build_seat_vote(service, parent, parent.ballot_box.ballots[sitting.ballot], Membership(sitting.seat))


def test_an_instruction_in_transit_is_not_yet_the_vote(tmp_path: Path) -> None:
    sitting = FederationBallot()
    sitting.says("no")
    effect = {"kind": "instruct", "parent": sitting.parent.council.id, "ballot": sitting.ballot, "split": YES}
    decide(sitting.child, sitting.people, effect)
    with run_node_with_logs(tmp_path, sitting) as service:
        shown = get_seat_vote(service, sitting)
        assert (shown.told, shown.later, shown.late, shown.vote) == (None, "yes", False, "no")
        assert shown.words[1] == "instructed to vote yes, which has not arrived there yet"
        (stand,) = list_seat_standings(service, service.councils[sitting.child.council.id])
        assert stand.seat == shown
    with run_node_with_logs(tmp_path, sitting, child=False) as service:
        # Without the commune's log, the node knows only what has reached the federation.
        assert get_seat_vote(service, sitting).later is None


def test_a_late_instruction_is_shown_as_late(tmp_path: Path) -> None:
    sitting = FederationBallot()
    sitting.answers()
    sitting.instruct(split=[[1, 3, "yes"]])
    with run_node_with_logs(tmp_path, sitting) as service:
        shown = get_seat_vote(service, sitting)
        assert (shown.late, shown.later, shown.vote) == (True, "1/3 yes", None)
        assert shown.words[1] == "instructed to vote 1/3 yes, which did not arrive there before the vote ended"


class LateReceiver(PunctualWitness):
    """A simulated teller that received one operation too late, and all others in time."""

    def __init__(self, missed: bytes) -> None:
        self.missed = missed

    def received(self, operation: bytes) -> int | None:
        return 1 << 60 if operation == self.missed else 0


def test_instruction_that_a_teller_received_late_is_shown_as_not_counted(tmp_path: Path) -> None:
    sitting = FederationBallot()
    instruction = sitting.instruct(split=YES)
    sitting.tellers = [TellerTasks(sitting.parent.council, sitting.parent.teller.seed, LateReceiver(instruction))]
    assert sitting.answers() == {"voted": 4, "no": 4}
    for child in (True, False):
        with run_node_with_logs(tmp_path, sitting, child=child) as service:
            shown = get_seat_vote(service, sitting)
            assert (shown.late, shown.later, shown.vote) == (True, "yes", None)
            assert shown.words[-1] == "instructed to vote yes, which the tellers did not count"


def test_a_delegates_vote_that_came_too_late_is_shown_as_not_counted(tmp_path: Path) -> None:
    sitting = FederationBallot()
    vote = sitting.says("yes")
    sitting.tellers = [TellerTasks(sitting.parent.council, sitting.parent.teller.seed, LateReceiver(vote))]
    assert sitting.answers() == {"voted": 4, "no": 4}
    with run_node_with_logs(tmp_path, sitting) as service:
        assert get_seat_vote(service, sitting).words[0].endswith(" voted yes, but this was not counted")


def test_missing_delegates_and_invalid_answers_are_shown(tmp_path: Path) -> None:
    sitting = FederationBallot()
    for who in (sitting.ben, sitting.cyd):
        decide(
            sitting.child, sitting.people, {"kind": "recall", "parent": sitting.parent.council.id, "person": who.key}
        )
    sitting.bring()
    with run_node_with_logs(tmp_path, sitting) as service:
        assert get_seat_vote(service, sitting).words == ["no one represents it in this ballot"]
    sitting.instruct(split=[[1, 1, "perhaps"]])
    with run_node_with_logs(tmp_path, sitting) as service:
        shown = get_seat_vote(service, sitting)
        assert (shown.told, shown.vote) == ("an invalid answer", None)


def get_delegate_states(service: CouncilService, sitting: FederationBallot) -> dict[str, str]:
    parent = service.councils[sitting.parent.council.id]
    return {one.person: one.state for one in list_child_delegates(service, parent)}


@pytest.mark.slow
def test_current_alternate_and_former_delegates_are_listed(tmp_path: Path) -> None:
    sitting = FederationBallot()
    ada, ben, cyd = (format_did_key(person.key) for person in sitting.people)
    with run_node_with_logs(tmp_path, sitting) as service:
        assert get_delegate_states(service, sitting) == {ben: "speaks", cyd: "steps in"}
    decide(
        sitting.child,
        sitting.people,
        build_mandate(sitting.child, sitting.parent, sitting.people[0], device=6, until=1),
    )
    sitting.bring()
    with run_node_with_logs(tmp_path, sitting) as service:
        service.clock = lambda: 2
        assert get_delegate_states(service, sitting) == {ada: "over", ben: "ended", cyd: "ended"}
        (answer,) = list_mandates(service, service.councils[sitting.child.council.id])
        assert (answer.state, answer.heard, answer.limits, len(answer.spent)) == ("over", True, None, 2)
    # A mandate with a key that was used before is void.
    decide(sitting.child, sitting.people, build_mandate(sitting.child, sitting.parent, sitting.ben))
    sitting.bring()
    with run_node_with_logs(tmp_path, sitting) as service:
        assert get_delegate_states(service, sitting)[ben] == "void"
        (answer,) = list_mandates(service, service.councils[sitting.child.council.id])
        assert answer.void
        assert answer.delegates[0].device in answer.spent
        assert build_seats(service, service.councils[sitting.parent.council.id]).seats[0].delegates == []


def test_a_delegate_without_a_known_name_is_called_by_her_role(tmp_path: Path) -> None:
    sitting = FederationBallot()
    mill = "Mill Lane"
    with run_node_with_logs(tmp_path, sitting, child=False) as service:
        parent = service.councils[sitting.parent.council.id]
        assert build_seats(service, parent).seats[0].delegates == [f"{mill}'s delegate", f"{mill}'s alternate"]
    recall = {"kind": "recall", "parent": sitting.parent.council.id, "person": sitting.ben.key}
    decide(sitting.child, sitting.people, recall)
    sitting.bring()
    with run_node_with_logs(tmp_path, sitting, child=False) as service:
        parent = service.councils[sitting.parent.council.id]
        assert [one.name for one in list_child_delegates(service, parent)] == [
            f"{mill}'s delegate",
            f"{mill}'s former delegate",
        ]
        names = PeopleNames(service, parent)
        assert names.key_holder(sitting.cyd.key) == names.key_holder(sitting.cyd.key, sitting.child.council.id)
        assert names.key_holder(sitting.cyd.key, parent.id).startswith("z6Mk")
        service.set_petname(sitting.cyd.key, "Cyd")
        assert names.key_holder(sitting.ben.key) == f"{mill}'s former delegate"
        assert PeopleNames(service, parent).key_holder(sitting.cyd.key) == "Cyd"


def test_instruction_is_described_in_words(tmp_path: Path) -> None:
    sitting = FederationBallot()
    parent_id, ballot = sitting.parent.council.id, sitting.ballot
    cases: list[tuple[dict[str, Any], str, str]] = [
        (
            {"split": YES},
            "answer 'Shall we?' in The valley with: yes",
            "our answer to 'Shall we?' in The valley is: yes",
        ),
        (
            {"allowed": ["yes", "no"]},
            "let our delegate in The valley choose on 'Shall we?': yes or no",
            "our delegate in The valley chooses on 'Shall we?': yes or no",
        ),
    ]
    with run_node_with_logs(tmp_path, sitting) as service:
        council = service.councils[sitting.child.council.id]
        names = PeopleNames(service, council)
        for fields, motion_text, effect_text in cases:
            effect = Instruct(parent_id, ballot, fields.get("split", []), fields.get("allowed", []))
            assert describe_motion(service, council, names, effect) == motion_text
            assert describe_effect(service, council, names, {"kind": "instruct", **effect.data()}) == effect_text
        elsewhere = Instruct(bytes(32), ballot, [(1, 1, "yes")], [])
        assert describe_motion(service, council, names, elsewhere).startswith("decide our vote in ")


@pytest.mark.parametrize(("used", "continued"), [(1, [0]), (64, [])])
def test_a_new_delegate_starts_again_if_her_predecessor_used_up_the_revisions(used, continued):
    valley = DelegateFederation("mill")
    id = valley.open_vote()
    for _ in range(used):
        valley.vote(0, id, "no")
    ballot, seat = valley.world.council.ballot_box.ballots[id], valley.seats[0]
    assert len(list_replaceable_votes(ballot, seat)) == used
    valley.recall(0)
    valley.deliver(0, id)
    assert [cast.revision for cast in list_replaceable_votes(ballot, seat)] == continued


def test_stands_since_a_time_leave_out_only_counted_ballots_that_ended_before(tmp_path: Path) -> None:
    sitting = FederationBallot()
    deadline = sitting.parent.council.ballot_box.ballots[sitting.ballot].body.deadline

    def count_stands() -> list[int]:
        with run_node_with_logs(tmp_path, sitting) as service:
            child = service.councils[sitting.child.council.id]
            return [len(list_seat_standings(service, child, since=since)) for since in (deadline, deadline + 1)]

    assert count_stands() == [1, 1]
    sitting.answers()
    assert count_stands() == [1, 0]
