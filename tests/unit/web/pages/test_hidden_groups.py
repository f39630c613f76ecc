"""The other members of a council do not see a group, or even its name (guides/smaller-groups.md)."""

from functools import partial

import pytest

from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.engine.serialization.phone_code import format_phone_code
from folkmoot.formats.i18n.english import Language
from folkmoot.views.queries.cache import share_among_visitors
from folkmoot_protocol.ids import format_did_key
from tests.support.pages.group_scenes import ADA, BEN, CYD, DOV, EVE, open_street, path, text

pytestmark = pytest.mark.trio


async def test_a_motion_that_names_a_group_does_not_reveal_its_name(tmp_path):
    async with open_street(tmp_path) as scene:
        group = await scene.start_group("Complaints about Eve", ADA, BEN)
        motion = await scene.say(EVE, scene.street, "motion.move", {"effect": {"kind": "join", "parent": group.id}})
        for page in ("", f"/m/{text(motion)}", f"/together/{text(group.id)}"):
            assert "Complaints about" not in (await scene.pages.asks(EVE, page))[1]


async def test_an_instruction_does_not_reveal_a_vote_of_a_group(tmp_path):
    async with open_street(tmp_path) as scene:
        group = await scene.start_group("Mediation", ADA, BEN, CYD)
        ballot = await scene.ask(ADA, group, "Shall we report Eve?")
        own = await scene.start_group("Chess", EVE, DOV)
        await scene.decide(own, {"kind": "join", "parent": group.id}, EVE, DOV)
        await scene.decide(
            own, {"kind": "instruct", "parent": group.id, "ballot": ballot, "split": [[1, 1, "no"]]}, EVE, DOV
        )
        assert "report Eve" not in await scene.pages.page(EVE, f"{path(own)}/decided")


async def test_a_paired_phone_does_not_tell_others_the_ids_of_its_groups(tmp_path):
    """The key of the phone is in the council's log, so every member knows it."""
    async with open_street(tmp_path) as scene:
        group = await scene.start_group("Complaints about Eve", ADA, BEN)
        phone = {"device": format_did_key(BEN.device(1))}
        await scene.pages.press(None, "//waiting", phone)
        claim = await scene.prove(BEN.seed)
        claim |= {"person": claim.pop("key"), "digits": format_phone_code(BEN.device(1))}
        assert (await scene.pages.press(None, "//waiting/claim", claim))[0] == 200
        member = scene.street.head.persons()[BEN.key]
        keys = BEN.enrolment(member, 1)
        del keys["person"]
        await scene.pages.press(None, "//waiting/proofs", phone | {"proofs": {text(member): keys["possession"].hex()}})
        scene.world.say(BEN, "device.enrol", {"membership": member, **keys})
        scene.world.epoch()
        await scene.pages.hears()
        assert text(group.id).encode() not in (await scene.pages.post(None, "//waiting", phone))[1]


async def test_only_members_and_invited_people_see_a_group(tmp_path):
    async with open_street(tmp_path) as scene:
        group = await scene.start_group("Mediation", ADA, BEN, absent=(CYD,))
        views = [VisitorView(scene.service, home=scene.street.id, reader=who.key) for who in (BEN, CYD, EVE)]
        assert [group.id in view.councils for view in views] == [True, True, False]
        assert [len(view.councils) for view in views] == [2, 2, 1]
        assert group.id not in views[0].with_home(scene.street.id).councils, "all members share what this view reads"


async def test_visitors_share_a_value_only_if_they_see_the_same_groups(tmp_path):
    async with open_street(tmp_path) as scene:
        await scene.start_group("Mediation", ADA, BEN)
        language = Language()
        shared = []
        for who in ADA, EVE, BEN, DOV:
            view = VisitorView(scene.service, language, home=scene.street.id, reader=who.key)
            shared.append(share_among_visitors(view, "first reader", partial(str, who.name)))
        assert shared == [ADA.name, EVE.name, ADA.name, EVE.name]
