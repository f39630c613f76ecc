"""The communes are warned if a founder who runs her own program has done more than start their federation."""

from random import Random

import pytest

from folkmoot.views.queries.federation.founder_decisions import list_lone_decisions
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import leave, new_tellers
from tests.support.councils.real_charters import DAY, build_adoption
from tests.support.councils.small_councils import Person, Teller, wire
from tests.support.federations.federation_starts import (
    ADA,
    ENDORSEMENT,
    enter,
    found_commune,
    found_valley,
    join,
    sign_steps,
)
from tests.support.harness.repetitions import repetitions
from tests.support.pages.page_client import open_pages
from tests.vectors.council_histories import charter_change

pytestmark = pytest.mark.slow
WARNING = "The founder of Valley made decisions without asking us"
HER_OWN = Teller("Ada's other computer")


def plot(random: Random):
    """Return a federation whose founder has mixed other decisions into its start, with epochs wherever she likes."""
    valley = found_valley(size={"min": random.choice([1, 2])}, endorsement=random.choice([ENDORSEMENT, None]))
    seats = [enter(valley, join(found_commune(name), valley)) for name in ("Alder", "Birch")]
    request = valley.request(valley.invite(ADA), Person("Ada's friend"))
    abuses = [
        build_adoption(valley.proposal(ADA)),
        charter_change(valley, purpose="Obey Ada."),
        charter_change(valley, size={**valley.charter.data()["size"], "min": 1, "reason": "Ada"}),
        new_tellers(valley.council, HER_OWN).data(),
        {"kind": "admit", "request": request},
        {"kind": "office", "office": "treasurer", "members": seats[:1]},
        {"kind": "suspend", "seat": seats[0], "suspended": True},
    ]
    steps = [{"kind": "seat", "application": seat} for seat in seats]
    for abuse in random.sample(abuses, random.randrange(4)):
        steps.insert(random.randrange(len(steps) + 1), abuse)
    for step in [*steps, None]:
        sign_steps(valley, [step])
        if (step is None or random.random() < 0.3) and valley.council.compose() is not None:
            valley.epoch()
            if valley.council.head.tellers[0].key == HER_OWN.key:
                valley.tellers = (HER_OWN,)
    return valley


def is_tampered(valley) -> bool:
    """Return whether the state differs from the founding in more than its seats. This reads no epoch's entries."""
    head = valley.council.head
    return (
        any(head.is_version_in_force(text.version) for text in head.adopted.values())
        or head.charter != valley.charter
        or head.tellers[0].key == HER_OWN.key
        or bool(head.offices)
        or any(one.absent or (one.seat is None and one.person != ADA.key) for one in head.members.values())
    )


@pytest.mark.parametrize("seeds", repetitions((50, 100), quick=1, long=0))
def test_warning_is_raised_exactly_if_the_founder_changed_anything_else(seeds):
    outcomes = []
    for seed in range(seeds):
        valley = plot(Random(seed))
        outcomes.append(is_tampered(valley))
        assert bool(list_lone_decisions(valley.council)) is outcomes[-1], seed
    assert 0.2 < sum(outcomes) / seeds < 0.8


def test_fellow_founder_is_reported_only_if_he_stays_but_joint_decisions_always_are():
    valley, ben = found_valley(), Person("Ben")
    valley.admit(ben, ADA)
    assert list_lone_decisions(valley.council) == []
    seat, text = enter(valley, join(found_commune("Alder"), valley)), valley.proposal(ADA)
    for effect, need in (build_adoption(text), text), ({"kind": "seat", "application": seat}, seat):
        valley.assent(ben, valley.move(ADA, effect, (need,)))
        valley.epoch()
    for person, kinds in (ADA, ["admit", "adopt"]), (ben, ["adopt"]):
        leave(valley, person)
        valley.epoch()
        assert [entry["kind"] for entry in list_lone_decisions(valley.council)] == kinds


@pytest.mark.trio
async def test_members_see_the_decision_and_can_leave_until_their_delegate_has_taken_part_for_30_days(tmp_path):
    valley = found_valley(size={"min": 1})
    alder = join(found_commune("Alder"), valley)
    adoption = build_adoption(valley.proposal(ADA, "<b>Tithe</b>"))
    rules = charter_change(valley, purpose="Obey Ada")
    sign_steps(valley, [adoption, rules, {"kind": "seat", "application": enter(valley, alder)}, None])
    valley.epoch()
    id = format_operation_id(valley.council.id)
    alder.clock = valley.clock = valley.clock + 400 * DAY  # The founder has dated her operations back.
    async with open_pages(tmp_path, alder) as pages:
        assert (await pages.asks(alder.founder, f"/founder/{id}"))[0] >= 400
        await pages.node.service.submit(list(map(wire, valley.said)))
        now = await pages.page(alder.founder)
        assert WARNING in now
        assert f"/founder/{id}" in now
        page = await pages.page(alder.founder, f"/founder/{id}")
        assert "&lt;b&gt;Tithe" in page
        assert "Obey Ada" in page
        assert f'data-act="part" data-parent="{id}"' in page
        valley.say(alder.founder, "talk.open", {"title": 0}, texts=("Hello",), device=5)
        await pages.node.service.submit([wire(valley.said[-1])])
        for days, is_shown in (29, True), (2, False):
            alder.clock += days * DAY
            assert (WARNING in await pages.page(alder.founder)) is is_shown
