"""A ballot accepts a rescue if too few can endorse it, and a commune is warned of one that is not its own."""

from pathlib import Path
from tempfile import mkdtemp

import pytest

from folkmoot.views.messages.federation.referrals import ballot_needs_endorsement
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.queries.federation.federation_warnings import build_federation_margins
from folkmoot.views.queries.federation.seats import build_seats
from folkmoot_protocol.council.epoch.signatures import sign_replacement
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.rules import NEWEST_RULES
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from tests.attacks.councils import new_tellers
from tests.attacks.valleys import DELEGATE, Valley
from tests.support.councils.real_charters import DAY, HOUR, PLAIN, EarlyWitness
from tests.support.councils.small_councils import Person, Teller, build_epoch_operation
from tests.support.federations.federations import deliver_epochs, roll_bytes
from tests.support.pages.page_client import open_pages
from tests.unit.web.pages.test_federation_margin import add_council, find_offers, read_page
from tests.vectors.council_histories import run_tellers

pytestmark = [pytest.mark.trio, pytest.mark.slow]

WARNING = "Valley is voting on unknown counting computers for us."
STOPS = "Any decision of ours stops this"
AFTER, DURING = "Even if all other communes agree", "asked during this vote, and not after it"


def start_vote(valley, effect, days=9):
    """Let all delegates vote yes in a new ballot."""
    world = valley.world
    people = [commune.founder for commune in valley.communes]
    body = {"title": 0, "epoch": valley.council.head.digest, "question": PLAIN, "effect": effect}
    body["deadline"] = world.clock + days * DAY
    ballot = world.say(people[0], "ballot.open", body, texts=("?",), device=DELEGATE)
    valley.wait()
    for who in people:
        world.say(who, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "yes"}, (ballot,), device=DELEGATE)


def sign_false_rescue(valley):
    """Return the effect that believes a rescue which Commune 0 never made, and a function that delivers its epoch."""
    commune = valley.communes[0]
    who = commune.founder
    record = commune.council.compose_replacement(new_tellers(commune.council, Teller("impostor")))
    signed = [(who.device(), sign_replacement(who.device_seed(), record.digest))]
    parts = build_epoch_operation(commune.council, record, signed, who.device_seed()).parts()
    epochs = [(*parts, roll_bytes(commune.council))]
    author = valley.communes[1].founder.device_seed(DELEGATE)
    effect = {"kind": "believe", "seat": valley.seats[0], "epoch": record.digest}
    return effect, lambda: deliver_epochs(valley.world, author, valley.seats[0], epochs)


async def list_items(folder: Path, valley, number=0):
    """Return what waits for the members of a commune."""
    commune = valley.communes[number]
    folder = Path(mkdtemp(dir=folder))
    commune.clock = valley.world.clock
    async with open_pages(folder, valley.world) as hall:
        await add_council(hall, commune)
        service = hall.node.service
        return list_inbox_items(service, service.councils[commune.council.id], None, each=True)


async def list_warnings(folder: Path, valley, number=0):
    return [item.words for item in await list_items(folder, valley, number) if item.title == WARNING]


@pytest.mark.parametrize(("size", "rescued", "by_ballot"), [(3, 1, False), (5, 2, False), (2, 2, True), (3, 2, True)])
async def test_the_ballot_is_offered_only_if_too_few_can_endorse(tmp_path, size, rescued, by_ballot):
    valley = Valley(size, NEWEST_RULES)
    beliefs = [valley.rescue(number) for number in range(rescued)]
    async with open_pages(tmp_path, valley.world) as hall:
        page = await read_page(hall, valley, "/unheard", size - 1)
        now = await read_page(hall, valley, "", size - 1)
        seats = build_seats(hall.node.service, hall.node.service.councils[valley.council.id]).seats
    assert "Do you accept them" in now
    assert "cannot decide any more" not in now
    assert list(find_offers(page)) == ["Put it to a vote" if by_ballot else "I agree"]
    assert (DURING in page) == (AFTER not in page) == ('data-days="9"' in page) == by_ballot
    assert {seat.vote_days for seat in seats if seat.replaced} == {9 if by_ballot else None}
    if by_ballot:
        for belief in beliefs:
            start_vote(valley, belief)
        valley.wait(10 * DAY)
        assert all(map(valley.is_heard, range(size)))


async def test_the_ballot_is_offered_while_a_motion_waits_in_vain(tmp_path):
    valley = Valley(3, NEWEST_RULES)
    first = valley.rescue(0)
    valley.move(first, (1, 2))
    start_vote(valley, valley.rescue(1))
    async with open_pages(tmp_path, valley.world) as hall:
        assert "Commune 0 has new counting computers" in await read_page(hall, valley, "", 2)
        assert find_offers(await read_page(hall, valley, "/unheard", 2)) == {
            "Put it to a vote": ("voteOnEffect", first)
        }


@pytest.mark.parametrize("rules", ["folkmoot/7", NEWEST_RULES])
async def test_communes_are_asked_during_the_ballot_unless_they_are_asked_after_it(tmp_path, rules):
    valley = Valley(3, rules)
    valley.communes[1].admit(Person("Neighbour"), valley.communes[1].founder)
    valley.carry(1)
    belief = valley.rescue(0)
    start_vote(valley, belief)
    is_promised = ballot_needs_endorsement(valley.council, read_effect(belief))
    is_asked = "instruct" in [item.kind for item in await list_items(tmp_path, valley, 1)]
    assert not await list_warnings(tmp_path, valley), "it really was rescued"
    valley.wait(10 * DAY)
    assert is_asked == (rules == NEWEST_RULES)
    assert is_promised == bool(valley.council.head.waiting()) == (not is_asked)


@pytest.mark.parametrize("arrives_first", [True, False])
async def test_a_commune_is_warned_until_one_member_has_stopped_the_impostor(tmp_path, arrives_first):
    valley = Valley(3, NEWEST_RULES)
    commune = valley.communes[0]
    effect, deliver = sign_false_rescue(valley)
    if arrives_first:
        deliver()
    assert not await list_warnings(tmp_path, valley)
    start_vote(valley, effect)
    assert not await list_warnings(tmp_path, valley, 1)
    async with open_pages(tmp_path, valley.world) as hall:
        below = await add_council(hall, commune)
        for path in ("", "/unheard"):
            page = await below.page(commune.founder, path)
            assert WARNING in page
            assert STOPS in page
    valley.wait(HOUR)
    commune.clock = valley.world.clock
    commune.say(commune.founder, "member.absent", {})
    run_tellers(commune, [TellerTasks(commune.council, commune.teller.seed, EarlyWitness())], 60)
    assert await list_warnings(tmp_path, valley), "the federation has not heard of it"
    valley.carry(0)
    assert not await list_warnings(tmp_path, valley)
    if not arrives_first:
        deliver()
    valley.wait(10 * DAY)
    assert valley.is_heard(0)


async def test_a_commune_that_is_not_heard_is_not_told_that_it_can_stop_an_impostor(tmp_path):
    valley = Valley(3, NEWEST_RULES)
    effect, deliver = sign_false_rescue(valley)
    deliver()
    valley.rescue(0)
    start_vote(valley, effect)
    (advice,) = await list_warnings(tmp_path, valley)
    assert "We cannot stop this ourselves" in advice


@pytest.mark.parametrize("rules", ["folkmoot/7", NEWEST_RULES])
async def test_a_second_rescue_is_only_advised_against_if_no_ballot_could_accept_it(tmp_path, rules):
    valley = Valley(3, rules)
    valley.rescue(0)
    async with open_pages(tmp_path, valley.world) as hall:
        await add_council(hall, valley.communes[1])
        (margin,) = build_federation_margins(hall.hall.local, hall.node.service.councils[valley.communes[1].council.id])
    assert (margin.if_replaced is None) == (rules == NEWEST_RULES)
