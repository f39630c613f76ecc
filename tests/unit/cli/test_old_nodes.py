"""After new keys, a member's new computer removes the node of her stolen one."""

from contextlib import closing

import pytest
import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.home.keystore import Keystore, NodeKeys
from folkmoot.engine.storage.store import Store
from folkmoot.runtime.run import read_clock
from folkmoot_protocol.council.operations.kinds import node_message
from folkmoot_protocol.ids import format_did_key, format_operation_id
from folkmoot_protocol.keys import NODE_DOMAIN, derive_public_key, sign
from tests.support.nodes.homes import CHEAP, PASSPHRASE, PATIENCE, Home, run_in_thread, two_members, wait_until_listed
from tests.support.pages.group_scenes import ADA, BEN, open_street

pytestmark = pytest.mark.slow

WAIT = ("--wait", "--seconds", PATIENCE)
ANA = ("--as", "ana")
NOTE = "your old computers are removed"


@pytest.fixture
def mill(tmp_path):
    """The computers of Ana and Cleo, and of Ben, and a new one."""
    with two_members(tmp_path, "--people", "3") as (hall, old), run_in_thread(tmp_path / "new") as new:
        hall.person("cleo")
        hall.sign("--as", "cleo", "join", hall.sign(*ANA, "invite", "--json").json["ticket"], "--no-node")
        wait_until_listed(old, "cleo", "admit", "requests")
        hall.sign(*ANA, "admit", "cleo")
        old.sign("admit", "cleo", *WAIT)
        yield hall, old, new.home


def show_ben(home):
    return home.moot(*ANA, "device", "list", "ben", "--json").json


def get_peer(home):
    return home.client().get("/v1/node", dict)["peer"]


def issue_pass(hall, new):
    """Give Ben new keys on the computer `new`, and return the pass for it."""
    new.person("ben")
    offer = new.sign("device", "offer", show_ben(hall)["membership"], "--json").json["offer"]
    hall.sign(*ANA, "motion", "rekey", offer)
    hall.sign("--as", "cleo", "assent", "last", *WAIT)
    return hall.moot(*ANA, "device", "pass", offer, "--json").json["pass"]


def wait_for_nodes(hall, *homes):
    peers = {get_peer(home) for home in homes}
    hall.client().wait(None, lambda: set(show_ben(hall)["nodes"]) == peers or None, float(PATIENCE))


def test_joining_with_new_keys_removes_the_old_node_once(mill):
    hall, _, new = mill
    device_pass = issue_pass(hall, new)
    assert NOTE in new.sign("join", device_pass, *WAIT).err
    assert NOTE not in new.sign("join", device_pass, *WAIT).err
    wait_for_nodes(hall, new)


def test_a_kept_node_stays_when_she_signs_later(mill):
    hall, old, new = mill
    new.sign("join", issue_pass(hall, new), "--keep-node", *WAIT)
    new.sign("node", "enrol", *WAIT)
    new.sign("node", "enrol", *WAIT)  # This builds on whatever the first one has signed.
    assert set(show_ben(hall)["nodes"]) == {get_peer(old), get_peer(new)}


def test_keys_that_take_effect_later_remove_other_nodes_at_their_first_signature(mill):
    hall, old, new = mill
    new.sign("join", issue_pass(hall, new), "--keep-node", *WAIT)
    new.person("fresh")
    moved = new.moot("--as", "ben", "motion", "rekey", "--to", "fresh", passphrase=f"{PASSPHRASE}\n{PASSPHRASE}")
    assert (moved.code, "--keep-node" in moved.err) == (0, True)
    hall.client().wait(None, lambda: "no open" not in hall.moot(*ANA, "motion", "list").out or None, float(PATIENCE))
    hall.sign(*ANA, "assent", "last")
    hall.sign("--as", "cleo", "assent", "last", *WAIT)
    new.client().wait(None, lambda: "no open motions" in new.moot("motion", "list").out or None, float(PATIENCE))
    proposed = new.sign("--as", "fresh", "propose", "A bench", "--text", "Of larch.")
    assert get_peer(old) in proposed.err
    wait_for_nodes(hall, new)


async def record_groups(folder, home):
    """Give `home` a council in which Ben has two devices, and two groups, of which one lists this laptop."""
    async with open_street(folder) as scene:
        member = scene.street.head.persons()[BEN.key]
        keys = BEN.enrolment(member, 1)
        del keys["person"]
        scene.world.say(BEN, "device.enrol", {"membership": member, **keys})
        scene.world.epoch()
        await scene.pages.hears()
        choir = await scene.start_group("Choir", ADA, BEN)
        group = await scene.start_group("Mediation", ADA, BEN)
        seed = NodeKeys.load_or_create(home.config.node_key_path).host_seed
        node = derive_public_key(seed)
        proof = sign(seed, NODE_DOMAIN, node_message(group.head.persons()[BEN.key], node))
        listing = await scene.say(BEN, group, "node.enrol", {"node": node, "possession": proof, "addresses": []})
        await scene.until(lambda: listing in group.settled)
        log = [one for council in (scene.street, choir, group) for one in scene.service.list_envelopes(council.id)]
    with closing(Store(home.config.database_path)) as store:
        await CouncilService(store, read_clock, bytes(32)).submit([one.encode() for one in log])
    return format_operation_id(scene.street.id)


def test_commands_name_the_groups_that_will_lock_out_a_laptop(tmp_path):
    home = Home(tmp_path / "home")
    seeds = iter([BEN.device_seed()])
    keys = Keystore(home.config.keys_dir, cost=CHEAP, entropy=lambda size: next(seeds, bytes(size)))
    keys.create("ben", PASSPHRASE.encode(), BEN.seed)
    council = trio.run(record_groups, tmp_path / "server", home)
    with run_in_thread(home.path):
        home.person("fresh")
        member = home.moot("--as", "ben", "device", "list", "-c", council, "--json").json["membership"]
        offer = home.sign("--as", "fresh", "device", "offer", member, "--json").json["offer"]
        for words in (
            ("device", "revoke", format_did_key(BEN.device(1))),
            ("motion", "rekey", "--to", "fresh"),
            ("motion", "rekey", offer),
        ):
            done = home.moot("--as", "ben", *words, "-c", council, "--dry-run")
            assert "gets no more updates of these groups: Mediation. To keep" in done.err
