"""A result shows a tally as a shared vote: its size and totals above, and at home whether it was counted."""

from contextlib import closing
from itertools import combinations

import pytest

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.store import Store
from folkmoot.formats.documents.certificate_file import describe_certificate
from folkmoot.views.messages.effects import build_effects
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_results import build_ballot_result
from folkmoot.views.queries.federation.list_routes import list_running_routes
from folkmoot.views.queries.federation.outcomes_above import OutcomesAbove
from folkmoot.views.queries.federation.reported_lists import build_answer_route
from folkmoot.views.queries.federation.seat_votes import build_seat_vote
from folkmoot.views.queries.federation.shared_votes import build_shared_vote
from folkmoot.views.schemas.tallies import OurShare, SharedVote
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.voting.certificate import build_certificate
from folkmoot_protocol.light_client.tally import Tally
from tests.support.federations.tallies import Tree, found_commune, found_federation
from tests.support.harness.step_counter import count_instructions

OPTIONS = ["Adler", "Birk", "Cato"]
TICKS = {"rule": "approval/1", "options": OPTIONS}


class Scene:
    """Three of Mill's seven members answer a vote of Valley, and Barn's delegate gives the first of their lists."""

    def __init__(self, store, question, lists, *, has_district=False):
        self.valley = found_federation("Valley")
        self.parent = found_federation("District", self.valley) if has_district else self.valley
        self.mill = found_commune("Mill", self.parent, 7)
        barn = found_commune("Barn", self.valley, 3)
        self.tree = Tree(self.valley)
        self.ballot = self.tree.ask(question)
        self.tree.cast(barn, lists[0])
        for place, choice in enumerate(lists, 1):
            self.mill.answer(place, self.ballot, choice)
        teller = self.mill.world.teller
        self.service = CouncilService(store, lambda: self.tree.now, teller.node, teller.key)

    def read(self, tier):
        for one in self.tree.tiers:
            self.service.submit_at_once(one.world.said)
        return self.service.councils[tier.id]

    def build_vote(self):
        valley = self.read(self.valley)
        return build_seat_vote(self.service, valley, valley.ballot_box.ballots[self.ballot], self.mill.seat)

    def find_share(self):
        return OutcomesAbove(self.service, self.read(self.mill)).find(self.ballot).our_share


@pytest.fixture
def store(tmp_path):
    with closing(Store(tmp_path / "log.db")) as opened:
        yield opened


@pytest.mark.parametrize(
    ("rule", "measure", "totals"),
    [
        ("score/1", "points", [("Birk", 10), ("Adler", 6), ("Cato", 1)]),
        ("majority-judgement/1", "median", [("Birk", 4), ("Adler", 1), ("Cato", 0)]),
    ],
)
def test_grades_are_added_up_as_their_rule_does(store, rule, measure, totals):
    scene = Scene(store, {"rule": rule, "options": OPTIONS, "settings": {"best": 5}}, [[5, 4, 0], [1, 5, 0], [0, 1, 1]])
    scene.tree.close()
    vote = scene.build_vote()
    assert (vote.shared.measure, [(one.name, one.total) for one in vote.shared.options]) == (measure, totals)
    assert (vote.told, vote.is_lead, vote.asked, vote.wishes) == (None, False, False, [])


def test_an_election_hides_a_list_that_all_gave(store):
    question = {"rule": "schulze-winning/1", "options": [*OPTIONS, "None of them"], "settings": {"status_quo": 3}}
    scene = Scene(store, question, [[[1], [0]]] * 3)
    scene.tree.count()
    vote = scene.build_vote()
    assert vote.shared == SharedVote(3, of_councils=False)
    assert "Birk" not in repr(vote)


@pytest.mark.parametrize("has_district", [False, True])
def test_a_tally_that_never_arrived_is_not_called_counted(store, has_district):
    scene = Scene(store, TICKS, [[0], [1], [0, 2]], has_district=has_district)
    scene.mill.is_off = True
    scene.mill.recount(scene.ballot)
    scene.mill.world.epoch()
    if not has_district:
        assert scene.build_vote().later_shared.number == 3
    scene.tree.count()
    assert scene.find_share() == OurShare(3, of_councils=False, is_counted=False)


def test_a_district_does_not_show_the_lists_in_its_own_records(store):
    scene = Scene(store, TICKS, [[0], [1], [0, 2]], has_district=True)
    scene.tree.count()
    assert scene.find_share() == OurShare(3, of_councils=False, is_counted=True)
    for tier, has_lists in ((scene.mill, True), (scene.parent, False)):
        council = scene.read(tier)
        names = PeopleNames(scene.service, council)
        (effect,) = build_effects(scene.service, council, names, tuple(tier.list_entries()))
        assert ("parts" in effect.details) == ("parts" in effect.fields) == has_lists


def test_a_result_and_its_certificate_have_the_same_unscaled_stages(store):
    scene = Scene(store, {"rule": "stv-scottish/1", "options": OPTIONS}, [[[0]], [[1], [0]], [[2], [1]]])
    scene.tree.count()
    valley = scene.read(scene.valley)
    ballot = valley.ballot_box.ballots[scene.ballot]
    certificate = build_certificate(
        ballot, ballot.final, lambda id: scene.service.find_envelope(valley.id, id), casts=True
    )
    first = build_ballot_result(scene.service, valley, ballot).explanation[0]
    assert "Adler 1.33333, Birk 0.33333, Cato 0.33333. The quota is 1.00100." in first
    assert describe_certificate(certificate)["explanation"][0] == first


def test_adding_up_a_tally_takes_less_work_than_adding_its_shares(store):
    lists = [list(ticks) for ticks in combinations(range(8), 5)]
    ballot = Scene(store, {**TICKS, "options": list("ABCDEFGH")}, lists[:1]).tree.ballot
    tally = Tally(1, {encode(one): 1 for one in lists}, len(lists)).build_instruction()
    with count_instructions() as shares:
        sum(share * tally.units for share, choice in tally.split for _ in choice)
    with count_instructions() as units:
        build_shared_vote(ballot, ballot.body.question, tally)
    assert units.steps < shares.steps


def test_the_way_to_answer_a_vote_is_described_without_its_result(store):
    scene = Scene(store, TICKS, [[0], [1], [2]])
    (route,) = list_running_routes(scene.service, scene.read(scene.mill))
    scene.tree.count()
    valley = scene.read(scene.valley)
    with count_instructions() as result:
        assert build_ballot_result(scene.service, valley, route.ballot) is not None
    with count_instructions() as way:
        assert build_answer_route(scene.service, route).question.options == OPTIONS
    assert way.steps < result.steps / 2
