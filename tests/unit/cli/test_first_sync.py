"""A command that starts the node waits for its first sync, or warns before it signs."""

import pytest

from folkmoot.cli.actions.first_sync import wait_for_first_sync
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.views.queries.councils import list_unsynced_councils
from folkmoot_protocol.ids import format_operation_id
from tests.life.stories import Start
from tests.support.councils.small_councils import seed, wire
from tests.support.nodes.homes import PASSPHRASE, PATIENCE, MemberPair, found_together, run_in_thread
from tests.support.pages.page_client import open_pages
from tests.walkthroughs.terminal import Step, Terminal

pytestmark = pytest.mark.xdist_group("stopped-node")


@pytest.mark.long
def test_a_started_node_catches_up_or_the_command_says_so(tmp_path, capsys, real_time_moot):
    with run_in_thread(tmp_path / "ana") as (ana, _, _):
        with run_in_thread(tmp_path / "ben") as (ben, _, _):
            ana.person("ana")
            ben.person("ben")
            found_together(MemberPair(ana, ben), "--min", "2")
            ben.sign("council", "found", "--name", "Shed")
        ana.sign("ballot", "open", "Ferry?", "--in", "30d", "--wait", "--seconds", PATIENCE)
        with run_in_thread(ben.path):
            wait_for_first_sync(ben.client(), None, float(PATIENCE))
            assert "not caught up" not in capsys.readouterr().err
            assert "Ferry?" in ben.moot("ballot", "list", "-c", "Mill").out

    terminal = Terminal(ben.path, {"ben": PASSPHRASE}, tmp_path, warm=real_time_moot)
    try:
        shown = terminal.run(Step("moot vote Ferry yes", ["Start it? [y/N]: y", "Sign this? [y/N]: n"]), 1)
        assert shown.index("Waiting up to") < shown.index("not caught up with Mill yet") < shown.index("Sign this?")
        assert ben.moot("node", "stop").code == 0
        shown = terminal.run(Step("moot invite -c Shed", ["Start it? [y/N]: y"]))
        assert "Folkmoot is running" in shown
        assert "Waiting up to" not in shown
    finally:
        terminal.close()


@pytest.mark.trio
async def test_a_commune_and_its_federation_wait_for_each_others_logs(tmp_path):
    c = Start(3, above=True).begin()
    ada = c.people["Ada"].person
    c.say(
        "Ada",
        "node.enrol",
        {"node": ada.node, "addresses": [], "possession": ada.listing(c.member("Ada"))["node_possession"]},
    )
    c.epoch()
    both = [c.council.id, c.valley.world.council.id]
    keys = NodeKeys(seed("node", c.world.teller.name), seed("teller", "elsewhere"))
    async with open_pages(tmp_path, c.world, keys=keys) as pages:
        await pages.node.service.submit([wire(one) for one in c.valley.world.said])
        for synced, unsynced in ((both[:1], both), (both[1:], both), (both, [])):
            pages.node.arrival_counts.synced_at = dict.fromkeys(synced, c.world.clock)
            assert list_unsynced_councils(pages.hall.local) == list(map(format_operation_id, unsynced))
