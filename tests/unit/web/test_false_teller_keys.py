"""What members read, and can sign, when a computer is proposed with a teller key that may not be its own."""

import contextlib
import re

import pytest
import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.engine.storage.store import Store
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.life.predictions.terminal import read_commands
from tests.support.councils.small_councils import seed
from tests.support.federations.delegate_federations import read_part
from tests.support.federations.endorsing_federations import TieredWorld
from tests.support.federations.federations import VALLEY, submit_application
from tests.support.nodes.homes import Home, run_in_thread
from tests.support.pages.page_client import open_pages
from tests.support.pages.signing_scenes import BEN, DAY, type_command
from tests.support.pages.teller_proposals import FiveComputers

pytestmark = pytest.mark.slow
FOUR = "Ada Ben Dan Eva"
PATHS = {"motion": "/m/{}", "ballot": "/b/{}", "signatures": "/computers"}
WARNINGS = {"false": "You cannot say yes", "changed": "changes the key of", "unconfirmed": "not been confirmed by"}


def list_warnings(text):
    return [name for name, words in WARNINGS.items() for _ in range(text.count(words))]


async def read(pages, path):
    """Return the warnings that Ben reads on a page, and whether it offers him a yes."""
    page = await pages.page(BEN, path)
    has_yes = re.search(r'data-act="agree|Add my signature|value="yes"', page)
    return list_warnings(read_part(page)), bool(has_yes)


async def press_yes(pages, way, id):
    """Return whether the node gives Ben's phone something to sign."""
    requests = {
        "motion": (f"/agree/{id}", {"seen": ""}),
        "ballot": (f"/b/{id}/draft", {"choice": "yes"}),
        "signatures": ("/computers/replace", {"what": id}),
    }
    status, reply = await pages.press(BEN, *requests[way])
    assert status == 200 or "reports another key" in str(reply)
    return status == 200


@pytest.mark.parametrize("way", PATHS)
@pytest.mark.trio
async def test_other_keys_get_warnings_and_no_yes_once_their_computers_have_answered(tmp_path, way):
    us = FiveComputers().appoint(FOUR)
    id = us.propose("Ada! Ben! Dan! Cleo", way)
    async with open_pages(tmp_path, us) as pages:
        assert await read(pages, PATHS[way].format(id)) == (["changed", "unconfirmed"], True)
        assert await press_yes(pages, way, id)
        us.report_keys(pages.node.service)
        assert await read(pages, PATHS[way].format(id)) == (["false"], False)
        assert not await press_yes(pages, way, id)


@pytest.mark.trio
async def test_the_step_from_one_teller_to_four_gets_no_yes_with_false_keys(tmp_path):
    us = FiveComputers().appoint("Ada")
    id = us.propose("Ada Ben! Dan! Eva!")
    async with open_pages(tmp_path, us) as pages:
        assert await read(pages, PATHS["motion"].format(id)) == (["unconfirmed"], True)
        us.report_keys(pages.node.service)
        assert await read(pages, PATHS["motion"].format(id)) == (["false"], False)
        assert not await press_yes(pages, "motion", id)


@pytest.mark.trio
async def test_the_computers_own_offers_decide_over_false_keys_in_the_log(tmp_path):
    us = FiveComputers().appoint("Ada Ben! Dan! Eva!")
    repair = us.propose(FOUR)
    kept = us.propose("Cleo Ben! Dan! Eva!")
    async with open_pages(tmp_path, us) as pages:
        for keys in us.build_change(FOUR).tellers:
            pages.node.service.seat_applications.note_offer(us.council.id, keys.node, keys)
        assert await read(pages, f"/m/{repair}") == ([], True)
        assert await read(pages, f"/m/{kept}") == (["false"], False)


@pytest.mark.trio
async def test_a_computer_knows_its_own_key_and_an_earlier_yes_can_be_withdrawn(tmp_path):
    us = FiveComputers()
    honest = us.propose("Ben")
    false = us.propose("Ben!")
    bens = us.computers["Ben"]
    async with open_pages(tmp_path, us, keys=NodeKeys(seed("node", bens.name), bens.seed)) as pages:
        assert await read(pages, f"/m/{honest}") == ([], True)
        assert await read(pages, f"/m/{false}") == (["false"], False)
        assert (await pages.press(BEN, f"/agree/{honest}", {"seen": ""}))[1]["assent"] == [honest]
        motion = parse_operation_id(false)
        assent = us.say(BEN, "motion.assent", {"motion": motion}, (motion,))
        await pages.hears()
        _, plan = await pages.press(BEN, f"/agree/{false}", {"seen": ""})
        assert plan["given"] == [format_operation_id(assent)]


def ask_communes(us, names):
    """Let the federation above ask for the endorsement of new tellers, and return the ballot's id."""
    us.parent.clock = us.clock
    valley = TieredWorld(us.parent, VALLEY)
    application = submit_application(us.parent, us.parent.founder, us)
    valley.decide({"kind": "seat", "application": application}, application)
    entry = valley.decide(us.build_change(names, us.parent.council).data())
    return format_operation_id(valley.ask(entry["subject"], deadline=us.clock + 7 * DAY))


@pytest.mark.trio
async def test_a_commune_can_only_reject_a_false_key_of_its_federation(tmp_path):
    us = FiveComputers()
    id = ask_communes(us, "Ben!")
    async with open_pages(tmp_path, us) as pages:
        await pages.node.service.submit([one.encode() for one in us.parent.said])
        assert await read(pages, f"/question/{id}") == (["unconfirmed"], True)
        assert await read(pages, "") == ([], False), "The card on Now only leads to the warning."
        us.report_keys(pages.node.service)
        assert await read(pages, f"/question/{id}") == (["false"], False)
        for choice in ("yes", "no"):
            for path in (f"/asked/{id}", f"/asked/{id}/votes"):
                status, reply = await pages.press(BEN, path, {"choice": choice, "answer": choice})
                assert (status == 200) == (choice == "no"), reply


@pytest.mark.parametrize("has_answers", [False, True])
@pytest.mark.parametrize("way", ["motion", "hidden", "signatures", "endorsement"])
def test_a_terminal_warns_of_an_unconfirmed_key_and_refuses_a_false_one(tmp_path, way, has_answers):
    us = FiveComputers()
    id = ask_communes(us, "Ben!") if way == "endorsement" else us.propose("Ben!", way)
    if has_answers:
        path = Home(tmp_path / "home").config.database_path
        path.parent.mkdir(parents=True, exist_ok=True)
        with contextlib.closing(Store(path)) as store:
            us.report_keys(CouncilService(store, lambda: us.clock, bytes(32)))
    before = len(us.said)
    words = ("council", "tellers", "sign", id) if way == "signatures" else ("vote", id, "yes")
    shown, _ = type_command(tmp_path, us, *words, others=[us.parent])
    assert set(list_warnings(shown)) == {"false" if has_answers else "unconfirmed"}, shown
    assert (len(us.said) == before) == has_answers, shown


def test_a_piped_motion_has_its_warning_on_stderr(tmp_path):
    us = FiveComputers()
    id = us.propose("Ben!")
    home = Home(tmp_path)
    home.config.database_path.parent.mkdir(parents=True, exist_ok=True)
    with contextlib.closing(Store(home.config.database_path)) as store:
        service = CouncilService(store, lambda: us.clock, bytes(32))
        trio.run(service.submit, [one.encode() for one in us.said])
        us.report_keys(service)
    with run_in_thread(home.path):
        for command in (("motion", "show"), ("show",)):
            shown = home.moot(*command, id)
            assert (list_warnings(shown.out), list_warnings(shown.err)) == ([], ["false"]), shown


@pytest.mark.parametrize("way", ["motion", "endorsement"])
@pytest.mark.trio
async def test_a_terminal_stops_suggesting_a_yes_once_a_key_is_false(tmp_path, way):
    us = FiveComputers()
    id = ask_communes(us, "Ben!") if way == "endorsement" else us.propose("Ben!")
    council = ["-c", format_operation_id(us.council.id)]
    commands = [["show", id, *council]]
    if way == "motion":
        commands += [[], ["remind", *council], ["council", "show", *council]]

    async def list_offers(pages):
        outputs = [await read_commands(pages, BEN, "", [command]) for command in commands]
        texts = [" ".join(claim.words for claim in claims) for claims in outputs]
        return [bool(re.search(r"moot assent|To answer yes", text)) for text in texts]

    async with open_pages(tmp_path, us) as pages:
        await pages.node.service.submit([one.encode() for one in us.parent.said])
        assert all(await list_offers(pages))
        us.report_keys(pages.node.service)
        assert not any(await list_offers(pages))
