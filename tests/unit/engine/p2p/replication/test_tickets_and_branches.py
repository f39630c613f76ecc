"""A ticket must not move an honest node to a false history."""

import trio

from folkmoot_protocol.council.epoch.signatures import sign_replacement
from tests.attacks.councils import new_tellers
from tests.support.councils.small_councils import Teller, World, build_epoch_operation, wire
from tests.support.replication.log_writing import ADA, BEN, CLEO, DAN, EVE, add_epochs, council_of, decide
from tests.support.replication.memory_network import MINUTE, play
from tests.vectors.council_histories import charter_change

TRUE_PURPOSE = "to test"


def forge_history(world: World) -> World:
    """Let the founder start again from the day on which she was alone, with a teller key of her own."""
    teller = Teller(DAN.name)
    false = World(founder=ADA, charter=world.charter)
    record = false.council.compose_replacement(new_tellers(false.council, teller))
    signatures = [(ADA.device(), sign_replacement(ADA.device_seed(), record.digest))]
    false.insert(build_epoch_operation(false.council, record, signatures, ADA.device_seed()))
    false.tellers = (teller,)
    decide(false, charter_change(false, purpose="to obey the founder"), ADA)
    return false


def ask(world: World, inviter, guest) -> tuple[bytes, bytes]:
    """Return the id and the envelope of a request."""
    id = world.request(world.invite(inviter), guest)
    return id, wire(world.said[-1])


def admit(world: World, request: bytes) -> None:
    motion = world.move(BEN, {"kind": "admit", "request": request}, (request,))
    for member in (CLEO, ADA):
        world.assent(member, motion)
    world.epoch()


def ask_with_lost_invitation(guest, **charter) -> bytes:
    """Return a request whose invitation no log has, because its author's node was restored from a backup."""
    return ask(council_of(ADA, BEN, CLEO, **charter), CLEO, guest)[1]


def test_a_true_ticket_does_not_lead_from_the_true_history_to_a_false_one(tmp_path):
    """The council is public. The inviter's laptop was closed before it had passed on the invitation."""
    world = council_of(ADA, BEN, CLEO, visibility="public")
    false = forge_history(world)
    known = list(world.said)
    _, request = ask(world, CLEO, DAN)

    async def story(network):
        ben, ada = await network.start(BEN, known), await network.start(ADA, false.said)
        dan = await network.start(DAN)
        await dan.service.request_join(request, [(CLEO.node, ()), (ben.key, ()), (ada.key, ())])
        dan.host.connect(ben.host)
        await trio.sleep(MINUTE)
        dan.host.connect(ada.host)
        await trio.sleep(5 * MINUTE)
        return dan.service.councils[world.council.id].charter.purpose

    assert play(tmp_path, story, budget=500) == TRUE_PURPOSE  # A loop between the histories exceeds this budget.


def test_an_honest_split_makes_no_newcomer_switch_back_and_forth(tmp_path):
    """No one lies. A restored teller has signed two histories, and the invitation has reached neither node."""
    one, other = (council_of(ADA, BEN, CLEO, visibility="public") for _ in range(2))
    add_epochs(one, BEN, 2)
    add_epochs(other, ADA, 2)
    known = list(one.said)
    _, request = ask(one, CLEO, DAN)

    async def story(network):
        ben, ada = await network.start(BEN, known), await network.start(ADA, other.said)
        dan = await network.start(DAN)
        await dan.service.request_join(request, [(CLEO.node, ()), (ben.key, ()), (ada.key, ())])
        dan.host.connect(ben.host)
        await trio.sleep(MINUTE)
        dan.host.connect(ada.host)
        await trio.sleep(10 * MINUTE)
        return dan.service.councils[one.council.id].head.digest

    assert play(tmp_path, story, budget=1000) == one.council.head.digest


def test_a_false_ticket_does_not_move_a_member_whose_first_invitation_was_lost(tmp_path):
    world = council_of(ADA, BEN, CLEO, visibility="public")
    false = forge_history(world)
    lost = ask_with_lost_invitation(DAN, visibility="public")
    known = list(world.said)
    id, second = ask(world, BEN, DAN)
    admit(world, id)
    _, planted = ask(false, ADA, EVE)

    async def story(network):
        ben, ada = await network.start(BEN, known), await network.start(ADA, false.said)
        dan = await network.start(DAN)
        await dan.service.request_join(lost, [(ben.key, ())])
        dan.host.connect(ben.host)
        await trio.sleep(MINUTE)
        await dan.service.request_join(second, [(ben.key, ())])
        await ben.submit(world.said)
        await trio.sleep(20 * MINUTE)
        assert DAN.key in dan.service.councils[world.council.id].head.persons()
        # Later, Eve uses Dan's computer with a ticket from the founder.
        await dan.service.request_join(planted, [(ada.key, ())])
        dan.host.connect(ada.host)
        await trio.sleep(10 * MINUTE)
        return dan.service.councils[world.council.id].charter.purpose

    assert play(tmp_path, story) == TRUE_PURPOSE


def test_a_second_ticket_does_not_undo_an_admission_by_the_first(tmp_path):
    """The council is private. Eve enters the founder's ticket on Dan's computer while he waits to be admitted."""
    world = council_of(ADA, BEN, CLEO)
    false = forge_history(world)
    id, request = ask(world, BEN, DAN)
    admit(world, id)
    _, planted = ask(false, ADA, EVE)

    async def story(network):
        ben, ada = await network.start(BEN, world.said), await network.start(ADA, false.said)
        dan = await network.start(DAN)
        await dan.service.request_join(request, [(ben.key, ())])
        await dan.service.request_join(planted, [(ada.key, ())])
        dan.host.connect(ben.host)
        await trio.sleep(10 * MINUTE)
        assert DAN.key in dan.service.councils[world.council.id].head.persons()
        dan.host.connect(ada.host)
        await trio.sleep(10 * MINUTE)
        return dan.service.councils[world.council.id].charter.purpose

    assert play(tmp_path, story) == TRUE_PURPOSE


def test_a_withdrawn_request_leaves_nothing_that_a_later_ticket_can_use(tmp_path):
    world = council_of(ADA, BEN, CLEO, visibility="public")
    false = forge_history(world)
    lost = ask_with_lost_invitation(DAN, visibility="public")
    _, planted = ask(false, ADA, EVE)

    async def story(network):
        ben, ada = await network.start(BEN, world.said), await network.start(ADA, false.said)
        dan = await network.start(DAN)
        dan.service.withdraw_join((await dan.service.request_join(lost, [(ben.key, ())])).request)
        await dan.service.fetch_council(world.council.id, [(ben.key, ())])
        dan.host.connect(ben.host)
        await trio.sleep(10 * MINUTE)
        await dan.service.request_join(planted, [(ada.key, ())])
        dan.host.connect(ada.host)
        await trio.sleep(10 * MINUTE)
        return dan.service.councils[world.council.id].charter.purpose

    assert play(tmp_path, story) == TRUE_PURPOSE
