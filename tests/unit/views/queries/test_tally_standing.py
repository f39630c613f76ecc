"""A member reads what her list will do, when it is due, and whether it is in the tally."""

from contextlib import closing

import pytest

from node.engine.councils.council_service import CouncilService
from node.engine.storage.store import Store
from node.views.queries.federation.answer_windows import find_answer_window
from node.views.queries.federation.question_standing import find_question_standing
from tests.support.federations.tallies import Tree, found_commune, found_federation

ROOFERS = {"rule": "approval/1", "options": ["Adler", "Birk", "Cato", "Dorn"]}


class Scene:
    """Mill in District in Region, which asks for a roofer, and a node that has all their logs."""

    def __init__(self, store, *, region=None, district=None, **mill):
        self.region = found_federation("Region", **(region or {}))
        self.district = found_federation("District", self.region, **(district or {}))
        self.mill = found_commune("Mill", self.district, 7, **mill)
        self.barn = found_commune("Barn", self.region, 5)
        self.tree = Tree(self.region)
        self.ballot = self.tree.ask(ROOFERS)
        teller = self.mill.world.teller
        self.service = CouncilService(store, lambda: self.tree.now, teller.node, teller.key)

    def read(self, tier):
        """Give the node all that was said, and return its copy of a council."""
        for one in self.tree.tiers:
            self.service.submit_at_once(one.world.said)
        return self.service.councils[tier.id]

    def find_member(self, tier, place):
        return tier.council.head.persons()[tier.people[place].key]

    def find_tally(self, tier, place=1):
        home = self.read(tier)
        return find_question_standing(self.service, home, self.ballot, self.find_member(tier, place)).tally

    def find_window(self, tier):
        return find_answer_window(self.service, self.read(tier), self.read(self.region).box.ballots[self.ballot])

    def answer(self, tier, *places):
        for place in places:
            tier.answer(place, self.ballot, [place % 4])


@pytest.fixture
def store(tmp_path):
    with closing(Store(tmp_path / "node.db")) as store:
        yield store


def test_a_tally_is_told_truly_from_the_question_to_its_record(store):
    scene = Scene(store)
    mill = scene.mill
    scene.answer(mill, 1, 2)
    tally = scene.find_tally(mill)
    assert (tally.state, tally.lists, tally.minimum, tally.own) == ("open", 2, 3, "given")
    assert tally.deadline == scene.find_window(mill).end == scene.tree.closing
    assert tally.terms.startswith("If at least 3 of us answer by ")
    assert ", our vote in District is shared equally among our answers. Otherwise " in tally.terms
    assert tally.terms.endswith(
        " decides. District gets all our answers together, without names. If all of us leave out an option, it can tell."
        " If more than half of us give the same answer, it gets our whole vote."
        " District passes the answers on to Region, if more than half of its members have any."
    )

    scene.tree.close()
    tally = scene.find_tally(mill)
    assert tally.state == "short"
    assert scene.tree.closing < tally.deadline == scene.find_window(mill).end
    scene.answer(mill, 3)
    assert scene.find_tally(mill).state == "due"

    scene.tree.work()
    scene.answer(mill, 4)
    mill.answer(2, scene.ballot, [3])
    assert [scene.find_tally(mill, place).own for place in (1, 2, 4, 5)] == ["counted", "earlier", "left out", "none"]
    tally = scene.find_tally(mill)
    assert (tally.state, tally.lists, tally.deadline, tally.terms) == ("recorded", 3, None, "")
    assert scene.find_window(mill) is None

    scene.tree.count()
    assert scene.find_tally(mill).summary == "3 answers were recorded to share our vote."
    assert scene.find_tally(scene.barn).state == "none"


def test_a_tally_from_before_the_closing_time_ends_no_answering(store):
    scene = Scene(store, region={"visibility": "public"})
    scene.answer(scene.barn, 1, 2, 3)
    scene.barn.recount(scene.ballot)
    scene.barn.world.epoch()
    tally = scene.find_tally(scene.barn)
    assert tally.state == "open"
    assert "Anyone can read them, because Region is public." in tally.terms
