"""Tests: a delegate's name reaches a federation only by her own act, and ends there when she wants or leaves."""

import json
from contextlib import closing
from random import Random

import pytest
import trio
import trio.testing

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.engine.federation.argument_delivery import ArgumentCarrier
from folkmoot.engine.federation.delegate_names import compute_name_subject
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused
from folkmoot.formats.i18n.english import Language
from folkmoot.formats.parsing.delegate_names import parse_delegate_name
from folkmoot.support.isolated_tasks import FaultCounter
from folkmoot.views.messages.federation.waiting_effects import _list_names
from folkmoot.views.messages.motions.charter_notes import list_warnings
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.federation.delegate_names import build_name_answer, plan_delegate_name
from folkmoot.views.queries.federation.mandates import get_delegate_name, list_child_delegates
from folkmoot_protocol.council.charter import parse_charter
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.members import leave_message
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.keys import LEAVE_DOMAIN, sign
from folkmoot_protocol.time_units import HOUR_MS
from tests.life.commune import MemoryService
from tests.support.councils.small_councils import Person, seed, wire
from tests.support.federations.delegate_federations import DELEGATE_DEVICE, DelegateFederation, read_part
from tests.support.federations.endorsing_federations import found_federation
from tests.support.federations.federations import build_mandate
from tests.support.federations.passed_arguments import argue, repeat
from tests.support.pages.page_client import open_pages

pytestmark = pytest.mark.trio
LABEL = "Oak's delegate"


class Valley(DelegateFederation):
    """A federation of Oak and Yew. Dan is Oak's delegate, and Eva his substitute."""

    def __init__(self, folder, **charter):
        super().__init__("Oak", "Yew", named=True, **charter)
        self.folder = folder
        self.oak, self.yew = self.below
        self.dan, self.eva = self.oak.people
        self.cy = Person("Cy")
        self.oak.world.admit(self.cy, self.dan, self.eva, named=True)
        self.oak.people = [self.dan, self.eva, self.cy]
        self.late = 0

    def give(self, who, name, home=None, parent=None, device=0):
        """Sign what the shared plan says."""
        world, parent = (home or self.oak).world, parent or self
        plan = plan_delegate_name(MemoryService(world, parent.world), world.council, parent.id, who.key, name)
        about = {"council": parent.id, "on": parse_operation_id(plan.on)}
        for id in map(parse_operation_id, plan.erase):
            world.say(who, "talk.erase", {"operation": id, "attachments": [0]}, (id,), device=device)
        anchor = parse_operation_id(plan.anchor) if plan.anchor else world.say(who, "talk.about", about, device=device)
        if plan.name:
            body = {"on": anchor, "text": 0}
            id = world.say(who, "comment.write", body, (anchor,), texts=(plan.comment,), device=device)
            world.say(who, "talk.pass", {**about, "source": id, "text": 0}, (id,), texts=(plan.name,), device=device)

    async def carry(self, home=None, parent=None):
        """Run the task of a council's teller. Return the texts that it keeps of its passes in the parent's log."""
        below, above = (home or self.oak).world, (parent or self).world
        teller, faults = below.teller, FaultCounter()
        store = Store(self.folder / f"{teller.name}.db")
        now = max(below.clock, above.clock) + self.late
        with closing(CouncilService(store, lambda: now, teller.node, teller.key)) as service:
            await service.submit([wire(one) for world in (below, above) for one in world.said])
            task = ArgumentCarrier(service, seed("node", teller.name), teller.seed, lambda *_: "Oak", 0.0, faults)
            async with trio.open_nursery() as nursery:
                nursery.start_soon(task.run)
                await trio.testing.wait_all_tasks_blocked()
                nursery.cancel_scope.cancel()
            assert not faults.latest
            stored = service.councils[above.council.id]
            for id in stored.dag.ids:
                if id not in above.council:
                    above.insert(service.find_envelope(stored.id, id))
            envelopes = [service.find_envelope(stored.id, id) for id in stored.passes.operations]
            return [content.data.decode() for one in envelopes for content in one.contents if content]

    def show(self, who=None):
        """Return how a node without Oak's log names one of its delegates."""
        return get_delegate_name(MemoryService(self.world), self.world.council, self.oak.id, (who or self.dan).key)

    def about(self, who):
        return {"council": self.id, "on": compute_name_subject(self.id, who.key).on}

    def claim(self, place, text, source="one"):
        """Let the teller of `below[place]` write a name for Dan."""
        body = {**self.about(self.dan), "seat": self.seats[place], "source": seed(source)}
        repeat(self.world, self.below[place].world.teller.name, body, text)

    def read_state(self):
        return build_name_answer(
            MemoryService(self.oak.world, self.world), self.oak.world.council, self.id, self.dan.key
        )


@pytest.fixture
def valley(tmp_path):
    return Valley(tmp_path)


async def test_name_is_given_corrected_withdrawn_and_given_again(valley):
    valley.give(valley.dan, " Dna ")
    assert (await valley.carry(), valley.show()) == (["Dna"], f"Dna ({LABEL})")
    valley.give(valley.dan, "Dan")
    assert not valley.read_state().has_arrived
    valley.late += HOUR_MS
    assert (await valley.carry(), valley.show()) == (["Dan"], f"Dan ({LABEL})")
    assert valley.read_state().has_arrived
    written = len(valley.oak.world.said)
    valley.give(valley.dan, "Dan")
    assert len(valley.oak.world.said) == written
    assert list_child_delegates(MemoryService(valley.world), valley.world.council)[0].name == LABEL, "commands"
    valley.give(valley.dan, None)
    assert (await valley.carry(), valley.show()) == ([], LABEL)
    home = valley.oak.world.council
    assert all(home.erased(id) for id in (*home.passes.operations, *home.discussion.remarks))
    valley.late += HOUR_MS
    valley.give(valley.dan, "Daniel")
    assert (await valley.carry(), valley.show()) == (["Daniel"], f"Daniel ({LABEL})")


async def test_nothing_is_sent_without_the_press_of_a_chosen_delegate(valley):
    assert not valley.read_state().has_answered
    valley.give(valley.dan, None)
    assert valley.read_state().has_answered
    argue(valley.oak.world, valley.eva, valley.about(valley.dan), "Dan")
    argue(valley.oak.world, valley.eva, valley.about(valley.eva), "Eva (Yew's delegate)")
    valley.give(valley.cy, "Cy")
    assert await valley.carry() == []
    valley.oak.decide(build_mandate(valley.oak.world, valley.world, valley.cy, device=7))
    valley.bring(0)
    assert (await valley.carry(), valley.show(valley.cy)) == (["Cy"], f"Cy ({LABEL})")


async def test_name_outlasts_a_recall_and_ends_when_she_leaves(valley):
    valley.give(valley.dan, "Dan")
    await valley.carry()
    valley.recall(0)
    valley.bring(0)
    assert (await valley.carry(), valley.show()) == (["Dan"], "Dan (Oak's former delegate)")
    home = valley.oak.world.council
    membership = home.head.persons()[valley.dan.key]
    grant = sign(valley.dan.seed, LEAVE_DOMAIN, leave_message(home.id, membership))
    valley.oak.world.say(valley.dan, "member.leave", {"grant": grant})
    valley.oak.world.epoch()
    assert (await valley.carry(), valley.show()) == ([], "Oak's former delegate")


async def test_commune_can_name_only_its_own_delegate_and_only_once(valley):
    valley.claim(1, "Mallory")
    assert valley.show() == LABEL
    valley.claim(0, "Dan")
    assert valley.show() == f"Dan ({LABEL})"
    valley.claim(0, "Don", "two")
    assert valley.show() == LABEL


@pytest.mark.parametrize(
    ("text", "shown"), [("Eva (Yew's delegate), Dan", LABEL), ("Y\u0435w and Dan", f"“Y\u0435w and Dan” ({LABEL})")]
)
async def test_name_cannot_pose_as_another_commune(valley, text, shown):
    valley.claim(0, text)
    assert valley.show() == shown


async def test_only_plain_names_are_valid():
    for name in ("Dan", "Anne-Marie O\u2019Neil Jr.", "सीता", "علی\u200cرضا", "佐々木", "oak3"):
        assert parse_delegate_name(f" {name}\n") == name
    for name in ("", "12", "-", "\u3164", "a" * 41, "Dan\u202e", "<b>", "=A1", "Dan, Eva", "z6Mk...x", "“Dan”"):
        assert parse_delegate_name(name) is None
    random = Random(1)
    for _ in range(2000):
        name = parse_delegate_name("".join(random.choices('aé .()\n\u200d\u202e\u0301,"\ud800', k=4)))
        assert name is None or (parse_delegate_name(name) == name and not set(name) & set('(),"\n\u202e'))


async def test_tier_further_up_gets_a_name_only_when_she_gives_it_again(valley):
    region = found_federation(name="The region")
    region.below = [valley]
    region.seats = [region.seat(valley)]
    valley.give(valley.dan, "Dan")
    await valley.carry()
    mandate = build_mandate(valley.world, region.world, valley.dan, device=8)
    memory, council = MemoryService(valley.world), valley.world.council
    assert _list_names(memory, council, PeopleNames(memory, council), read_effect(mandate)) == [LABEL], "sheets"
    assert valley.enact(mandate)["kind"] == "mandate"
    region.bring(0)
    assert await valley.carry(valley, region) == []
    valley.give(valley.dan, "Daniel", valley, region, DELEGATE_DEVICE)
    assert await valley.carry(valley, region) == ["Daniel"]
    shown = get_delegate_name(MemoryService(region.world), region.world.council, valley.id, valley.dan.key)
    assert shown == "Daniel (The valley's delegate)"
    valley.recall(0)
    valley.bring(0)
    # Eva now signs for the same seat.
    about = {"council": region.id, "on": compute_name_subject(region.id, valley.dan.key).on}
    id = valley.world.say(
        valley.eva, "comment.write", {"on": valley.id, "text": 0}, (valley.id,), texts=("x",), device=DELEGATE_DEVICE
    )
    valley.world.say(
        valley.eva, "talk.pass", {**about, "source": id, "text": 0}, (id,), texts=("Fool",), device=DELEGATE_DEVICE
    )
    valley.late += HOUR_MS
    assert await valley.carry(valley, region) == []


async def test_charter_that_makes_a_federation_public_warns_of_the_names(valley):
    council = valley.world.council
    public = parse_charter(council.charter.data() | {"visibility": "public"})
    assert any("names that delegates" in one for one in list_warnings(council, council.charter, public, Language()))
    assert not any("names that delegates" in one for one in list_warnings(council, public, public, Language()))


async def test_invalid_name_is_refused(valley):
    with pytest.raises(Refused, match="up to 40 letters"):
        valley.give(valley.dan, "Dan (chair)")


@pytest.mark.parametrize("visibility", ["seats", "public"])
async def test_pages_ask_once_and_keep_the_name_out_of_the_discussion(tmp_path, visibility):
    valley = Valley(tmp_path, visibility=visibility)
    parent = format_operation_id(valley.id)
    async with open_pages(tmp_path / "oak", valley.oak.world) as hall:
        await hall.node.service.submit([wire(one) for one in valley.world.said])
        offer = await hall.page(valley.cy, f"/federation/{parent}/delegate")
        assert ('name="gives-name" checked' in offer) == (visibility != "public")
        assert ("is public, so anyone" in offer) == (visibility == "public")
        assert "show your name?" in await hall.page(valley.dan)
        paths = ("", "/proposals", "/search?q=Zebedee")
        before = [read_part(await hall.page(valley.cy, path)) for path in paths]
        assert "show your name?" not in before[0]
        status, plan = await hall.press(valley.dan, f"/delegate-name/{parent}", {"name": "Zebedee"})
        assert (status, plan["name"]) == (200, "Zebedee"), json.dumps(plan)
        valley.give(valley.dan, "Zebedee")
        await hall.hears()
        assert "show your name?" not in await hall.page(valley.dan)
        assert [read_part(await hall.page(valley.cy, path)) for path in paths] == before
        assert "Withdraw my name" in await hall.page(valley.dan, f"/federation/{parent}/delegate")


async def test_other_communes_see_only_a_given_name_even_on_a_shared_server(valley, tmp_path):
    reader = valley.yew.people[0]
    async with open_pages(tmp_path / "yew", valley.yew.world) as hall:

        async def read():
            await hall.node.service.submit([wire(one) for tier in (valley.oak, valley) for one in tier.world.said])
            federation = await hall.page(reader, f"/federation/{format_operation_id(valley.id)}")
            view = VisitorView(hall.node.service, home=valley.yew.id)
            return read_part(federation), get_delegate_name(
                view, view.councils[valley.id], valley.oak.id, valley.dan.key
            )

        assert not any("Oak 1" in page for page in await read())
        valley.give(valley.dan, "Dan")
        await valley.carry()
        for page in await read():
            assert f"Dan ({LABEL})" in page
