"""Tests of former tellers: how long they continue with the ballots that they had agreed to count."""

from typing import Any

import pytest

from folkmoot_protocol.council.epoch.state import MAX_BALLOT_EPOCHS
from folkmoot_protocol.council.operation_outcomes import RefusedOperation
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from tests.attacks.councils import found_with_members
from tests.support.councils.small_councils import Teller, World
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, decide, open_ballot, run_tellers

HALL, BARN = Teller("hall"), Teller("barn")


class ReplacedTellerCouncil:
    """A council of Ada and Ben with two computers. The hall agreed to count a ballot, and then the barn replaced it as
    the teller.
    """

    def __init__(self) -> None:
        self.world, self.people = found_with_members("Ben", durations={"discussion": 0, "notice": 0})
        self.hall = [TellerTasks(self.world.council, HALL.seed, PunctualWitness())]
        self.ballot = open_ballot(self.world, self.hall, {"rule": "majority-simple/1"})
        self.opened = self.world.council.head.number
        for person in self.people:
            cast_in_ballot(self.world, self.ballot, person, "yes")
        keys: dict[str, Any] = BARN.keys(self.world.council.id)
        replaces = self.world.council.head.tellers_digest()
        decide(self.world, self.people, {"kind": "tellers", "profile": "1", "tellers": [keys], "replaces": replaces})
        run_tellers(self.world, self.hall, 0, "council.epoch")

    @property
    def former(self) -> list[bytes]:
        return [teller.key for teller in self.world.council.head.former]

    def go_on(self, epochs: int) -> None:
        """Let the new teller sign this many changes, in which Ben is absent and returns in turn. epochs: how many."""
        ben = self.people[1]
        for _ in range(epochs):
            away = next(m for m in self.world.council.head.members.values() if m.person == ben.key).absent
            self.world.say(ben, "member.return" if away else "member.absent", {})
            record = self.world.council.compose()
            assert record is not None
            self.world.insert(BARN.seal(self.world.council, record))


@pytest.fixture
def barn() -> ReplacedTellerCouncil:
    return ReplacedTellerCouncil()


def test_a_former_teller_finishes_the_ballot_and_is_released(barn: ReplacedTellerCouncil) -> None:
    assert barn.former == [HALL.key]
    run_tellers(barn.world, barn.hall, 700, "teller.certify")
    barn.go_on(1)
    assert barn.former == []
    assert barn.ballot in barn.world.council.head.decided


@pytest.mark.slow
def test_an_unfinished_ballot_does_not_keep_a_former_teller_for_ever(barn: ReplacedTellerCouncil) -> None:
    council = barn.world.council
    barn.go_on(barn.opened + MAX_BALLOT_EPOCHS - council.head.number)
    assert barn.former == [HALL.key]
    assert try_writing(barn.world, HALL.seed) is None
    barn.go_on(1)
    assert council.head.number == barn.opened + MAX_BALLOT_EPOCHS + 1
    assert barn.former == []
    assert HALL.node not in council.head.entitled()
    assert try_writing(barn.world, HALL.seed) == "standing"


def try_writing(world: World, author: bytes) -> str | None:
    """Write an operation with the seed `author`. Return the rule by which it is refused, or None if it is accepted."""
    outcome = world.insert(world.draft(author, "merge", {}))
    return outcome.refusal.rule if isinstance(outcome, RefusedOperation) else None
