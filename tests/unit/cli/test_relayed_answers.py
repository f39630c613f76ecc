"""At a terminal, a member reads a question from far above, and a founder is offered enough days for all tiers."""

from contextlib import closing

import pytest
import trio

from folkmoot import Person
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.home.keystore import Keystore
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused
from folkmoot.runtime.run import read_clock
from folkmoot_protocol.ids import format_operation_id
from tests.support.federations.relaying_towers import OLD_TITLE, TEXT, TITLE, AskingTower
from tests.support.nodes.homes import CHEAP, PASSPHRASE, Home, run_in_thread
from tests.walkthroughs.terminal import Step, Terminal

pytestmark = pytest.mark.long


def build_laptop(folder, *words):
    """Return the home of a member whose district passed on these words, and the id of that relay."""
    tower = AskingTower(folder, height=4, now=read_clock())
    tower.forge(2, TITLE, TEXT)
    relay, member = tower.forge(1, *words), tower.tiers[0].people[1]
    home, seeds = Home(folder), iter([member.device_seed()])
    keystore = Keystore(home.config.keys_dir, cost=CHEAP, entropy=lambda size: next(seeds, bytes(size)))
    keystore.create("ben", PASSPHRASE.encode(), member.seed)
    with closing(Store(home.config.database_path)) as store:
        trio.run(tower.send_logs, CouncilService(store, read_clock, bytes(32)), 0, 1)
    return home, format_operation_id(relay.id)


def test_origin_and_copied_words_come_before_the_signature(tmp_path, real_time_moot):
    build_laptop(tmp_path, TITLE, TEXT)
    terminal = Terminal(tmp_path, {"ben": PASSPHRASE}, warm=real_time_moot)
    with run_in_thread(tmp_path):
        terminal.run(Step("moot vote Heat yes"))
    shown = terminal.screen.partition("Sign this?")[0]
    assert all(
        one in shown for one in ("Union asks for an answer", TEXT, "cannot compare it", "our delegate has no say")
    ), shown


def test_no_one_can_say_yes_without_the_wording(tmp_path, real_time_moot):
    home, relay = build_laptop(tmp_path, OLD_TITLE)
    terminal = Terminal(tmp_path, {"ben": PASSPHRASE}, warm=real_time_moot)
    with run_in_thread(tmp_path):
        (mill,) = (one["council"] for one in home.client().get("/v1/councils", list) if "Mill" in one["name"])
        program = Person("ben", home.path, passphrase=PASSPHRASE).at(mill)
        (asked,) = program.get("/endorsements")["asked"]
        effect = {
            "kind": "instruct",
            "parent": asked["endorsement"]["council"],
            "ballot": relay,
            "split": [[1, 1, "yes"]],
        }
        motion = program.sign("motion.move", effect=effect)
        program.sign("motion.withdraw", assent=motion)
        for command in (f"endorse {relay} yes --in 1d", f"mandate instruct {relay} yes", f"assent {motion}"):
            refused = home.moot(*command.split(), passphrase=PASSPHRASE)
            assert (refused.code, "because District passed this on" in refused.err) == (1, True), refused.err
        for act in (lambda: program.endorse(relay, "yes"), lambda: program.assent(motion)):
            with pytest.raises(Refused, match="because District passed this on"):
                act()
        for command in (f"vote {relay} yes", f"mandate instruct {relay} yes", f"assent {motion}"):
            assert "because District passed this on" in terminal.run(Step(f"moot {command}"), 1)
        assert "new rules" not in terminal.run(Step(f"moot endorse {relay} no"))


def test_founder_above_a_district_is_offered_14_days_and_a_script_gets_7(tmp_path, real_time_moot):
    home, _ = build_laptop(tmp_path, TITLE, TEXT)
    found = "council found --template federation --endorsement at_least:2/3 --name"
    with run_in_thread(tmp_path):
        step = Step(f"moot {found} Coast", ["Days for the communes to answer [14]: "])
        Terminal(tmp_path, {"ben": PASSPHRASE}, warm=real_time_moot).run(step)
        home.sign(*found.split(), "Plain")
        charters = [home.moot("council", "charter", "-c", name, "--json").json for name in ("Coast", "Plain")]
    assert [one["charter"]["endorsement"]["notice"] // 86_400 for one in charters] == [14, 7]
