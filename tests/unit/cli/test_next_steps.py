"""At a terminal, a suggested command takes its reader a step further, and a report says where something happened."""

import re
from collections.abc import Iterator

import pytest

from folkmoot import Person
from tests.support.nodes.example_programs import QUICK
from tests.support.nodes.homes import PASSPHRASE, PATIENCE
from tests.support.nodes.preloaded_people import preloaded_people
from tests.walkthroughs.terminal import Step, Terminal

pytestmark = pytest.mark.slow


@pytest.fixture
def hall(real_time_moot) -> Iterator[tuple[Person, Person, Terminal]]:
    """Ana, Ben, and a terminal of the computer that they share."""
    with preloaded_people(real_time_moot, "keeper") as (keeper,):
        ana = Person.create("ana", keeper.home, passphrase=PASSPHRASE, patience=60)
        ben = Person.create("ben", keeper.home, passphrase=PASSPHRASE, patience=60)
        yield ana, ben, Terminal(keeper.home, {"ana": PASSPHRASE, "ben": PASSPHRASE}, warm=real_time_moot)


def test_hints_lead_from_a_founding_to_the_federations_first_proposal(hall) -> None:
    ana, ben, terminal = hall
    wait = f"--wait --seconds {PATIENCE}"
    mill = ana.found("Mill", ben)
    assert "You proposed 'A bench'.\n" in terminal.run(Step("moot --as ben propose 'A bench' --text Oak."))
    valley = ana.found("Valley", template="federation", **QUICK)
    ben.at(mill).federate(ana.at(valley).invite_councils())
    assert "moot federation join Valley -c Mill --delegate me\n" in terminal.run(Step("moot --as ana"))
    ben.at(mill).mandate(ben.stand(mill, valley))

    join = Step(f"moot --as ana federation join Valley -c Mill {wait}")
    assert "add: --delegate ben\n" in terminal.run(join)
    assert "Mill has already decided to join Valley." in terminal.run(join)
    (hint,) = re.findall("moot (federation join .*)", terminal.run(Step("moot --as ana")))
    assert "we chose ben" in terminal.run(Step(f"moot --as ana {hint} {wait}"))
    # Ana is a member of both councils, and is not asked which one she means.
    assert "Valley has started" in terminal.run(Step(f"moot --as ana federation start Mill {wait}"))
    assert "Mill already belongs to Valley." in terminal.run(join)
    assert "Mill got a seat in Valley.\n" in terminal.run(Step("moot --as ben"))

    assert "--up" not in terminal.run(Step("moot --as ana propose 'A well' --text Deep."))
    proposed = terminal.run(Step("moot --as ben propose 'A ferry' --text Wide."))
    assert "You proposed 'A ferry' in Mill." in proposed
    (hint,) = re.findall("If it is meant for Valley: moot (.*)", proposed)
    assert "You took 'A ferry' up to Valley" in terminal.run(Step(f"moot --as ben {hint}"))

    assert "moot trace 'A ferry'" in terminal.run(Step("moot verify 'A ferry'"), 1)
    assert "cannot be read" in terminal.run(Step("moot verify ferry.proof"), 1)


def test_an_invitation_stays_on_screen_and_is_not_advised_for_those_who_have_asked(hall) -> None:
    ana, ben, terminal = hall
    ana.found("Mill", size={"min": 3, "reason": "a test"})
    assert "moot invite --uses 2\n" in terminal.run(Step("moot --as ana"))
    screen = terminal.run(Step("moot --as ana invite --uses 2"))
    assert sum(len(line) // 80 + 1 for line in screen.splitlines()) <= 24
    (ticket,) = re.findall(r"moot1\w+", screen)
    ben.join(ticket)
    assert "moot invite --uses 1\n" in terminal.run(Step("moot --as ana"))
    Person.create("cleo", ana.home, passphrase=PASSPHRASE).join(ticket)
    overview = terminal.run(Step("moot --as ana"))
    assert "Enough people have asked to join: moot admit" in overview
    assert "moot invite" not in overview
