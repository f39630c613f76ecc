"""Commands and programs add a substitute or a new key without using up a term. Scripts have to ask for that."""

from contextlib import ExitStack, closing

import pytest
import trio

from folkmoot import Person, Refused
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.home.keystore import Keystore
from folkmoot.engine.storage.store import Store
from folkmoot.runtime.run import read_clock
from folkmoot_protocol.ids import format_operation_id
from tests.support.federations.lost_phones import lose_phone
from tests.support.harness.typist import type_line
from tests.support.nodes.homes import CHEAP, PASSPHRASE, Home, run_in_thread
from tests.support.pages.signing_scenes import ADA, BEN, CLEO, Commune

pytestmark = pytest.mark.slow


class Mill:
    """A node with the keys of a commune whose delegate Ada has 10 of 90 days left, and has lost a phone.

    It is no teller, so motions stay open.
    """

    def __init__(self, home, rules, terms):
        limits = {"term": 90 * 86_400, "terms": terms, "petition": ["at_least", 1, 5], "notice": 0}
        world = Commune(rules=[rules], mandates=limits)
        mandate = world.decide(world.term(ADA, shift=-80))
        lose_phone(world, ADA)
        self.home = home
        self.term = (mandate["since"], mandate["until"])
        self.council = format_operation_id(world.council.id)
        self.parent = format_operation_id(world.parent.council.id)
        for who in (ADA, BEN, CLEO):
            seeds = iter([who.device_seed()])
            keys = Keystore(
                home.config.keys_dir, cost=CHEAP, entropy=lambda size, seeds=seeds: next(seeds, bytes(size))
            )
            keys.create(who.name.lower(), PASSPHRASE.encode(), who.seed)
        with closing(Store(home.config.database_path)) as store:
            trio.run(CouncilService(store, read_clock, bytes(32)).submit, [one.encode() for one in world.said])

    def type(self, who, words):
        return type_line(self.home, who, f"moot mandate give {words}", sign=True)

    def script(self, who, *words):
        return self.home.moot("--as", who, "mandate", "give", *words, "--json", passphrase=PASSPHRASE)

    def open(self, who):
        return Person(who, self.home.path, passphrase=PASSPHRASE)

    def stand(self, who):
        return self.open(who).stand(self.council, self.parent)

    def list_proposed(self):
        """List for each open motion whether it keeps the term, its number of people, and its agreements."""
        motions = self.home.moot("motion", "list", "--json").json["motions"]
        return sorted(
            ((one["effect"]["since"], one["effect"]["until"]) == self.term, len(one["effect"]["delegates"]), one["yes"])
            for one in motions
        )


@pytest.fixture
def found(tmp_path):
    with ExitStack() as stack:

        def found_mill(terms, rules="folkmoot/9"):
            mill = Mill(Home(tmp_path / "home"), rules, terms)
            stack.enter_context(run_in_thread(mill.home.path))
            return mill

        yield found_mill


def test_a_substitute_joins_a_last_term_by_naming_its_delegate(found):
    mill = found(1)
    assert "To be chosen again, they make a new offer" in mill.type("ben", "ada me --for 30d").screen
    assert "To be chosen again, they make a new offer" in mill.type("ben", "ada").screen
    assert "To be chosen again, they make a new offer" in mill.type("ben", "me ada").screen
    assert "name its delegate first: Ada" in mill.type("ben", "me --same-term").screen
    assert mill.type("ben", "ada me --same-term --for 30d").end == "usage"
    assert mill.list_proposed() == []
    typed = mill.type("ben", "ada me")
    assert (typed.end, typed.screen.count("This continues Ada's term")) == ("done", 1)
    assert mill.script("cleo", "ada", "ben").code == 0
    assert mill.list_proposed() == [(True, 2, 2)]


def test_a_new_key_continues_a_last_term_at_a_terminal_and_a_script_is_told_how(found):
    mill = found(1)
    refused = mill.script("ada", "me")
    assert (refused.code, "--same-term" in refused.err) == (1, True)
    assert mill.type("ada", "me").end == "done"
    assert mill.script("ben", mill.stand("ada")).code == 0, "a script agrees to the term that is proposed"
    assert mill.list_proposed() == [(True, 1, 2)]


def test_scripts_and_programs_get_a_new_term_for_other_people_unless_they_ask(found):
    mill = found(2)
    ada, ben, cleo = map(mill.stand, ("ada", "ben", "cleo"))
    program = mill.open("ben").at(mill.council)
    assert mill.script("ben", ada, ben).code == 0
    program.mandate(ada, cleo)
    assert mill.list_proposed() == [(False, 2, 1)] * 2
    assert mill.script("ben", ada, ben, cleo, "--same-term").code == 0
    program.mandate(ada, cleo, ben, same_term=True)
    program.mandate(ada)  # The same people, with a new key.
    assert mill.list_proposed()[2:] == [(True, 1, 1), (True, 3, 1), (True, 3, 1)]
    with pytest.raises(Refused, match="not both"):
        program.mandate(ada, term="30d", same_term=True)


def test_under_older_rules_the_command_says_what_a_substitute_costs_before_it_asks(found):
    mill = found(2, "folkmoot/8")
    assert "needs the rules folkmoot/9" in mill.type("ada", "me --same-term").screen
    typed = mill.type("ada", f"me {mill.stand('ben')}")
    assert "This begins another term for Ada, number 2 of at most 2." in typed.screen.split("[y/N]")[0]
    assert mill.list_proposed() == [(False, 2, 1)]


def test_a_delegate_gives_her_name_only_by_asking_for_that(found):
    mill = found(2)

    def run(*words):
        return mill.home.moot("--as", "ada", "mandate", "name", *words, "--json", passphrase=PASSPHRASE)

    assert mill.script("ada", "me").code == 0
    assert run().json["has_answered"] is False
    assert [run("Ada (chair)").code, run("Ada", "--withdraw").code, run("Ada", "--dry-run").code] == [1, 2, 0]
    assert run().json["name"] is None
    assert (
        "You have given the name “Ada L.”"
        in type_line(mill.home, "ada", "moot mandate name 'Ada L.'", sign=True).screen
    )
    program = mill.open("ada").at(mill.council)
    program.name_delegate("Ada", mill.parent)
    assert run().json["name"] == "Ada"
    with pytest.raises(Refused, match="up to 40 letters"):
        program.name_delegate("", mill.parent)
    assert run("--withdraw").json["name"] is None
