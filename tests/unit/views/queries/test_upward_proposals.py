"""A member proposes a text to the federation: only the delegate is asked, and only the same words count as taken up."""

import pytest

from folkmoot.errors import Refused
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.queries.federation.upward_proposals import build_upward_plan, list_upward_proposals
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import wire
from tests.support.federations.delegate_federations import DELEGATE_DEVICE, DelegateFederation, read_part
from tests.support.pages.page_client import open_pages

pytestmark = [pytest.mark.trio, pytest.mark.slow]

WORDS = ("Seeds", "We share seeds.")


class Scene:
    """A member of Mill has proposed a draft to the valley."""

    def __init__(self):
        self.valley = DelegateFederation("mill", "barn")
        self.mill = self.valley.below[0].world
        self.delegate, self.member = self.valley.below[0].people
        self.draft = self.mill.proposal(self.member, *WORDS)
        self.mill.say(self.member, "talk.draft", {"on": self.draft, "draft": True}, (self.draft,))
        self.ask(self.member, self.draft)

    def ask(self, who, version):
        self.mill.say(who, "talk.about", {"council": self.valley.id, "on": version}, (version,))

    def say_above(self, kind, body, *needs, texts=()):
        return self.valley.world.say(self.delegate, kind, body, needs, texts=texts, device=DELEGATE_DEVICE)

    def take_up(self, texts=WORDS, **more):
        copy = self.say_above("proposal.open", {"title": 0, "text": 1, **more}, texts=texts)
        effect = {"kind": "adopt", "proposal": copy, "version": copy}
        return copy, self.say_above("motion.move", {"effect": effect}, copy)

    async def read(self):
        await self.pages.hears()
        await self.service.submit([wire(one) for one in self.valley.world.said])
        return list_upward_proposals(self.service, self.home)

    async def show(self, who):
        await self.read()
        return read_part(await self.pages.page(who, f"/p/{format_operation_id(self.draft)}"))

    def list_requests(self, who):
        items = list_inbox_items(self.service, self.home, self.home.head.persons()[who.key])
        return [one.kind for one in items if one.title == "Seeds"]


@pytest.fixture
async def scene(tmp_path):
    scene = Scene()
    async with open_pages(tmp_path, scene.mill) as scene.pages:
        scene.service = scene.pages.node.service
        scene.home = scene.service.get_council(scene.mill.council.id)
        yield scene


async def test_only_the_delegate_is_asked_until_she_takes_it_up(scene):
    assert [one.state for one in list_upward_proposals(scene.service, scene.home)] == ["unknown"]
    page = await scene.show(scene.member)
    assert ("Not yet taken up" in page, "Take it up" in page) == (True, False)
    assert "Take it up" in await scene.show(scene.delegate)
    assert (scene.list_requests(scene.delegate), scene.list_requests(scene.member)) == (["take-up"], [])
    copy, _ = scene.take_up()
    assert "Taken up to" in await scene.show(scene.member)
    assert "Only members of" not in await scene.pages.page(scene.member, f"/p/{format_operation_id(scene.draft)}")
    for path in ("", "/proposals", f"/p/{format_operation_id(scene.draft)}"):
        assert ">Draft<" not in await scene.pages.page(scene.member, path)
    assert scene.list_requests(scene.delegate) == []
    assert "Put it to the communes" in await scene.pages.page(scene.valley.people[0], scene.valley.path("/p/", copy))


async def test_the_delegate_has_to_choose_a_subject_and_can_correct_it(scene):
    assert "Which subject" not in await scene.show(scene.delegate)
    scene.valley.hand_up(1, "Roads")
    assert "Choose a subject No subject: for all communes Roads (1 commune)" in await scene.show(scene.delegate)
    above = scene.service.get_council(scene.valley.id)
    asked = scene.service, above, scene.valley.seats[0], scene.draft, None
    assert build_upward_plan(*asked, " roads").matter == "Roads"
    with pytest.raises(Refused, match="They have handed up: Roads"):
        build_upward_plan(*asked, "water")
    with pytest.raises(Refused, match="by the delegate"):
        build_upward_plan(scene.service, scene.home, scene.home.id, scene.draft, None, "Roads")
    copy, motion = scene.take_up()
    scene.say_above("motion.withdraw", {"assent": motion}, motion)
    scene.say_above(
        "motion.move", {"effect": {"kind": "adopt", "proposal": copy, "version": copy, "matter": "Roads"}}, copy
    )
    await scene.read()
    assert "Subject: “Roads”" in await scene.pages.page(scene.valley.people[0], scene.valley.path("/p/", copy))


async def test_no_form_proposes_a_new_text_or_a_draft_under_a_default_subject(scene):
    scene.valley.hand_up(1, "Roads")
    world, who = scene.valley.world, scene.valley.people[0]
    draft = world.proposal(who)
    world.say(who, "talk.draft", {"on": draft, "draft": True}, (draft,))
    await scene.read()
    page = scene.valley.path("/p/", draft)
    for path in (
        page,
        f"{page}/change",
        scene.valley.path("/new?about=", draft),
        f"{page.partition('/p/')[0]}/new?what=proposal",
    ):
        html = await scene.pages.page(who, path)
        assert '<option value="" selected disabled>' in html, path
        assert 'data-act="agree"' not in html


async def test_another_title_text_or_file_is_not_taken_up(scene):
    scene.take_up(("Seeds", "We share seeds!"))
    scene.take_up(("No seeds", WORDS[1]))
    scene.take_up((*WORDS, "Small print."), files=[2])
    assert [(one.state, one.copy) for one in await scene.read()] == [("waiting", None)]


@pytest.mark.parametrize("kind", ["proposal.amend", "proposal.withdraw", "motion.withdraw"])
async def test_members_see_if_the_delegate_buries_the_copy(scene, kind):
    copy, motion = scene.take_up()
    if kind == "proposal.amend":
        scene.say_above(kind, {"proposal": copy, "replaces": copy, "text": 0}, copy, texts=("We sell seeds.",))
    else:
        scene.say_above(kind, {"assent": motion} if kind == "motion.withdraw" else {"proposal": copy}, copy, motion)
    page = await scene.show(scene.member)
    heading = {"proposal.amend": ", and changed there", "proposal.withdraw": ", and withdrawn there"}
    assert heading.get(kind, "Not yet taken up") in page
    assert "word for word" not in page
    assert scene.list_requests(scene.delegate) == (["take-up"] if kind == "motion.withdraw" else [])
    assert scene.list_requests(scene.member) == (["copy-withdrawn"] if kind == "proposal.withdraw" else [])


async def test_a_withdrawn_copy_is_no_answer_to_a_later_request(scene):
    copy, motion = scene.take_up()
    scene.say_above("proposal.withdraw", {"proposal": copy}, copy, motion)
    scene.mill.clock = scene.valley.world.clock + 1000
    scene.ask(scene.member, scene.mill.proposal(scene.member, *WORDS))
    await scene.read()
    assert scene.list_requests(scene.delegate).count("take-up") == 1


async def test_an_author_is_warned_that_the_copy_goes_on_and_her_delegate_is_told(scene):
    warning = "Withdrawing it here does not withdraw the copy there."
    path = f"/p/{format_operation_id(scene.draft)}"
    await scene.read()
    assert warning not in await scene.pages.page(scene.member, path)
    copy, motion = scene.take_up()
    await scene.read()
    assert warning in await scene.pages.page(scene.member, path)
    scene.mill.say(scene.member, "proposal.withdraw", {"proposal": scene.draft}, (scene.draft,))
    assert "It was withdrawn here, but its copy was not." in await scene.show(scene.member)
    assert scene.list_requests(scene.delegate) == ["original-withdrawn"]
    scene.say_above("proposal.withdraw", {"proposal": copy}, copy, motion)
    assert "Take it up" not in await scene.show(scene.delegate)
    assert scene.list_requests(scene.delegate) == scene.list_requests(scene.member) == []


async def test_an_adopted_copy_stays_taken_up_after_a_later_amendment(scene):
    copy, _ = scene.take_up()
    scene.valley.decide({"kind": "adopt", "proposal": copy, "version": copy}, copy)
    scene.valley.adopt(copy)
    assert [(one.state, bool(one.last_copy.amended_in)) for one in await scene.read()] == [("taken up", True)]


async def test_a_request_is_replaced_only_by_its_author_and_ends_with_the_proposal(scene):
    draft = scene.draft
    body = {"proposal": draft, "replaces": draft, "text": 0}
    other = scene.mill.say(scene.delegate, "proposal.amend", body, (draft,), texts=("We sell seeds.",))
    scene.ask(scene.delegate, other)
    assert len(await scene.read()) == 2
    scene.ask(scene.member, other)
    assert [one.version for one in await scene.read()] == [format_operation_id(other)]
    with pytest.raises(Refused, match="no such federation"):
        build_upward_plan(scene.service, scene.home, scene.home.id, draft, bytes(32))
    scene.mill.say(scene.member, "proposal.withdraw", {"proposal": draft}, (draft,))
    assert await scene.read() == []
    with pytest.raises(Refused, match="withdrawn"):
        build_upward_plan(scene.service, scene.home, scene.home.id, draft, None)
