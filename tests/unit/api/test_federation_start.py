"""The node stores a whole start or nothing, whatever the founder and the applicants sign."""

from itertools import permutations

import pytest

from folkmoot.client.federation_start import check_start_plan
from folkmoot.errors import Refused
from folkmoot.runtime.maintenance.council_doctor import examine_stray_tellers
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.councils import build_council_answer
from folkmoot.views.queries.federation.applicant_codes import find_own_code
from folkmoot.views.queries.federation.federation_start import can_start
from folkmoot.views.queries.federation.founder_decisions import list_lone_decisions
from folkmoot.views.queries.tellers.teller_exchange import build_exchange_answer
from folkmoot.web.components.tellers.tellers import list_teller_status
from tests.attacks.councils import new_tellers
from tests.support.councils.real_charters import build_adoption
from tests.support.councils.restored_councils import replace_teller
from tests.support.councils.small_councils import Teller, World
from tests.support.federations.federation_starts import (
    ADA,
    decide,
    found_commune,
    found_valley,
    join,
    run_founders_node,
)
from tests.support.federations.federations import build_mandate
from tests.support.pages.page_client import open_pages

pytestmark = [pytest.mark.trio, pytest.mark.slow]
NAMES = ("Alder", "Birch", "Cedar", "Dale")


def assert_whole_start(head, communes) -> None:
    """Assert that one epoch has made the communes, as they are now, the only members, and decided nothing for them."""
    assert head.number == 1
    assert {member.person for member in head.members.values()} == {one.council.id for one in communes}
    assert {link.digest for link in head.seats.values()} == {one.council.head.digest for one in communes}
    assert not any([head.adopted, head.offices, head.waiting(), head.forming])


async def get_refusal(node, batch) -> Refused:
    """Return why a batch is refused, and assert that none of it was stored."""
    before = len(node.council)
    with pytest.raises(Refused) as refused:
        await node.start(batch)
    assert len(node.council) == before
    return refused.value


@pytest.mark.parametrize("rescues", [(0, 0, 0, 0), (0, 0, 1, 1), (1, 1, 1, 1), (0,) * 25])
async def test_one_epoch_seats_all_and_only_beliefs_lower_the_minimum(tmp_path, rescues):
    valley = found_valley()
    communes = [join(found_commune(f"Farm {index:02}"), valley, count) for index, count in enumerate(rescues)]
    async with run_founders_node(tmp_path, valley) as node:
        for commune in communes:
            node.receive(commune)
        shown = node.plan()
        assert [one.code for one in shown.applicants] == [find_own_code(c.council, node.council.id) for c in communes]
        batch = node.sign(await node.prepare(*communes))
        assert node.plan().terms == shown.terms
        assert_whole_start(await node.start(batch), communes)
        assert node.council.charter.size.min == (1 if any(rescues) else 2)
        assert not list_lone_decisions(node.council)
        assert_whole_start(await node.start(batch), communes)
        with pytest.raises(Refused, match="cannot be started"):
            node.plan()


async def test_founder_cannot_drop_reorder_add_or_forge_a_step(tmp_path):
    valley = found_valley()
    communes = [join(found_commune("Alder"), valley), join(found_commune("Birch"), valley, 1)]
    extras = [
        build_adoption(valley.proposal(ADA)),
        new_tellers(valley.council, Teller("Ada's other computer")).data(),
        {"kind": "office", "office": "treasurer", "members": [valley.council.id]},
    ]
    async with run_founders_node(tmp_path, valley) as node:
        steps = await node.prepare(*communes)
        batch = node.sign(steps)
        for index in range(len(steps)):
            for extra in extras:
                await get_refusal(node, node.sign([*steps[:index], extra, *steps[index:]]))
            await get_refusal(node, node.sign(steps[:index] + steps[index + 1 :]))
            await get_refusal(node, batch[:index])
            await get_refusal(node, [*batch[:index], node.sign(steps)[index], *batch[index + 1 :]])
        for order in list(permutations(steps))[1::7]:
            await get_refusal(node, node.sign(order))
        assert_whole_start(await node.start(batch), communes)


@pytest.mark.parametrize("rescues", [0, 1])
async def test_trial_text_of_the_founder_is_never_adopted_with_the_start(tmp_path, rescues):
    valley = found_valley()
    communes = [join(found_commune(name), valley, rescues) for name in NAMES[:2]]
    motion = valley.move(ADA, build_adoption(text := valley.proposal(ADA)), (text,))
    async with run_founders_node(tmp_path, valley) as node:
        steps = await node.prepare(*communes)
        if rescues:  # The lower minimum would let her signature alone adopt it.
            refusal = await get_refusal(node, node.sign(steps))
            assert refusal.rule == "start-further"
            assert "Heat the hall" in refusal.message
            valley.say(ADA, "motion.withdraw", {"assent": motion}, (motion,))
            await node.pages.hears()
        assert_whole_start(await node.start(node.sign(steps)), communes)


@pytest.mark.parametrize("rules", ["folkmoot/3", "folkmoot/6"])
@pytest.mark.parametrize("rescues", [0, 1])
async def test_older_rules_start_whole_but_cannot_believe_first(tmp_path, rules, rescues):
    valley = found_valley(rules=[rules])
    communes = [join(found_commune(name), valley, rescues) for name in NAMES[:3]]
    async with run_founders_node(tmp_path, valley) as node:
        batch = node.sign(await node.prepare(*communes))
        if rescues:
            assert (await get_refusal(node, batch)).rule == "start-lapse"
        else:
            assert_whole_start(await node.start(batch), communes)


async def test_commune_that_was_rescued_twice_is_left_out_until_it_resumes(tmp_path):
    valley = found_valley()
    alder, birch = join(found_commune("Alder"), valley), join(found_commune("Birch"), valley, 2)
    async with run_founders_node(tmp_path, valley) as node:
        node.receive(alder)
        node.receive(birch)
        plan = node.plan()
        assert (plan.obstacle, [one.obstacle for one in plan.applicants]) == ("too-few", [None, "rescues"])
        with pytest.raises(Refused, match="moot seat resume --after") as refused:
            check_start_plan(plan, [plan.applicants[1].council], without_unreachable=False)
        assert (await get_refusal(node, node.sign(await node.prepare(alder)))).rule == "start-size"
        decide(birch, {"kind": "resume", "after": bytes.fromhex(refused.value.message.split()[-1])})
        assert_whole_start(await node.start(node.sign(await node.prepare(alder, birch))), [alder, birch])


@pytest.mark.parametrize("forger", ["founder", "former teller"])
async def test_forged_history_of_the_same_council_has_another_code(tmp_path, forger):
    """The forger names a delegate's key of her own, and ends with the real teller."""
    valley, real, forged = found_valley(), found_commune("Alder"), found_commune("Alder")
    for commune in real, forged:
        join(commune, valley)
    if forger == "founder":
        replace_teller(forged, [forged.founder], "forger")
    decide(forged, build_mandate(forged, valley, forged.founder, device=6))
    for commune in real, forged:
        decide(commune, new_tellers(commune.council, Teller("new")).data())
        commune.tellers = (Teller("new"),)
    async with run_founders_node(tmp_path, valley) as node:
        node.receive(real)
        shown = node.plan()
        decide(real, {"kind": "office", "office": "cook", "members": [real.council.id]})
        assert shown.applicants[0].code == find_own_code(real.council, valley.council.id)
        node.receive(forged)
        (applicant,) = node.plan().applicants
        assert applicant.council == shown.applicants[0].council
        assert applicant.code != shown.applicants[0].code
        assert node.plan().terms != shown.terms


async def test_unreachable_tellers_are_named_and_a_strangers_offer_is_ignored(tmp_path):
    valley = found_valley()
    communes = [join(found_commune(name), valley) for name in NAMES]

    class Stranger(Teller):
        node = communes[3].teller.node

    async with run_founders_node(tmp_path, valley) as node:
        for commune in communes:
            node.receive(commune, Stranger("stranger") if commune is communes[3] else commune.teller)
        assert (node.plan().profile, node.plan().unreachable) == ("1", list(NAMES[:3]))
        assert node.plan(*communes[1:]).unreachable == [], "Two offers would not be taken anyway."


async def test_only_the_tellers_node_can_start(tmp_path):
    valley = found_valley()
    async with open_pages(tmp_path, valley) as pages:
        assert not can_start(pages.node.service, valley.council)


async def test_oldest_rules_cannot_start_in_one_step(tmp_path):
    async with run_founders_node(tmp_path, found_valley(rules=["folkmoot/2"])) as node:
        with pytest.raises(Refused, match="folkmoot/3"):
            node.plan()


async def test_founders_computer_is_not_called_abandoned_after_the_start(tmp_path):
    valley = World(ADA, found_valley().charter, (Teller("Ada"),), named=True)
    communes = [join(found_commune(name), valley) for name in ("Alder", "Birch")]
    async with run_founders_node(tmp_path, valley) as node:
        await node.start(node.sign(await node.prepare(*communes)))
        answer = build_council_answer(node.pages.node.service, node.council, set(), None, {})
        (finding,) = examine_stray_tellers("Valley", answer)
        assert finding.message.startswith("Valley: Ada founded this federation")
        assert "moot node enrol" not in finding.advice
        assert node.pages.node.service.can_read_texts(node.council.id, valley.teller.node)
        (reason,) = build_exchange_answer(node.pages.hall.local, node.council).reasons
        assert "belongs to the founder" in reason
        names = PeopleNames(node.pages.node.service, node.council)
        (status,) = list_teller_status(node.pages.hall.local, node.council, names)
        assert (status.left, status.is_founders) == ("Ada", True)
