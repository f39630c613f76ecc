"""A federation to which a question is passed down from the tier above every week."""

from typing import NamedTuple

import trio
import trio.testing

from folkmoot_protocol.log.operation import Envelope
from tests.support.councils.real_charters import DAY
from tests.support.councils.small_councils import Person
from tests.support.federations.answering_tiers import build_instruction, found_tiers, run_tower, seat_tiers

_SIZE = {"min": 1, "max": 60, "reason": "a test"}
_ANSWERS = ("yes", "yes", "no", "yes", "yes", "yes", "yes", "no", "yes", "yes")


class PassedHistory(NamedTuple):
    """The logs of the first commune and of both tiers above it at the time `clock`, while `question` is open.

    reader: that commune's delegate.
    """

    logs: list[list[Envelope]]
    clock: int
    question: bytes
    reader: Person


def play_passed_questions(folder, communes, ages, members=1):
    """Return a `PassedHistory` for each of these rising numbers of past questions.

    members: the size of the first commune. Ten of them answer, so that in a large one an answer only leads.
        Each other commune has one member, who decides.
    """
    folder.mkdir(parents=True)
    return trio.run(_play, folder, communes, ages, members, clock=trio.testing.MockClock())


async def _play(folder, communes, ages, members):
    valley, top = seat_tiers(found_tiers({"size": _SIZE}, {}), communes=communes, commune_terms={"size": _SIZE})
    home = valley.communes[0]
    people = _admit(home, members)
    histories = []
    async with run_tower(folder, [valley, top]) as tower:
        for age in range(ages[-1] + 1):
            await tower.wait(7 * DAY)
            question = tower.ask(6 * DAY)
            await tower.wait()
            for commune in valley.communes:
                commune.clock = tower.now
                for person, answer in zip(people if commune is home else [commune.founder], _ANSWERS, strict=False):
                    commune.move(person, build_instruction(valley, question, answer))
                    commune.epoch()
            await tower.wait()
            if age in ages:
                logs = [list(world.said) for world in (home, valley.world, top.world)]
                histories.append(PassedHistory(logs, tower.now, question, home.founder))
    return histories


def _admit(world, members):
    """Fill a commune of one up to this size, and return its people."""
    newcomers = [Person(f"Member {number}") for number in range(1, members)]
    invitation = world.invite(world.founder, members)
    for person in newcomers:
        request = world.request(invitation, person)
        world.move(world.founder, {"kind": "admit", "request": request}, (request,))
    world.epoch()
    assert len(world.council.head.members) == members
    return [world.founder, *newcomers]
