"""The charter's sentences, and the forms that start a vote, say where a vote needs fewer people than a motion."""

import pytest

from folkmoot.formats.i18n.languages import TERMINAL_LANGUAGE
from folkmoot.views.messages.ballots.ballot_outcomes import describe_result
from folkmoot.views.messages.motions.charter_sentences import word_charter
from folkmoot.views.messages.motions.vote_shares import describe_effect_shares
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_results import build_result_line
from folkmoot_protocol.ids import format_operation_id
from tests.life.commune import MemoryService
from tests.support.councils.real_charters import DAY, PLAIN, Street, build_adoption, build_setup_charter
from tests.support.councils.small_councils import Person
from tests.support.pages.page_client import open_pages
from tests.unit.web.pages.test_door import read
from tests.vectors.council_histories import charter_change

BOTH = "Without a vote, this takes two thirds. In a vote, a majority of those who take part can be enough."


def found(*matters):
    street = Street(build_setup_charter(), 7)
    if matters:
        thresholds = street.council.charter.data()["thresholds"] | {one: ["at_least", 2, 3] for one in matters}
        street.agree(charter_change(street.world, thresholds=thresholds))
    return street


def vote_four_to_three(street, effect, *needs):
    ballot = street.open(street.people[0], PLAIN, *needs, effect=effect)
    street.vote(ballot, street.people[:4], "yes")
    street.vote(ballot, street.people[4:], "no")
    street.wait(2 * DAY)


def mentions_votes(street, matter):
    return "vote" in word_charter(street.council.charter, TERMINAL_LANGUAGE)[f"thresholds.{matter}", ""]


def test_a_majority_approves_and_deletes_a_text_as_the_sentences_say():
    street = found("adoption", "erasure")
    wanted = street.world.proposal(street.people[0])
    unwanted = street.world.proposal(street.people[6])
    street.world.clock += 4 * DAY
    vote_four_to_three(street, build_adoption(wanted), wanted)
    vote_four_to_three(street, {"kind": "erase", "operation": unwanted, "attachment": 1}, unwanted)
    assert wanted in street.council.head.adopted
    assert street.council.erased(unwanted)
    assert mentions_votes(street, "adoption")
    assert mentions_votes(street, "erasure")
    assert not mentions_votes(street, "removal")


@pytest.mark.parametrize("has_four_tellers", [False, True])
def test_the_sentence_on_admissions_mentions_votes_exactly_if_a_majority_admits(has_four_tellers):
    street = found("admission")
    if has_four_tellers:
        street.choose_four_tellers()
    request = street.world.request(street.world.invite(street.people[0]), Person("Newcomer"))
    effect = {"kind": "admit", "request": request}
    vote_four_to_three(street, effect, request)
    assert (request in street.council.head.members) is has_four_tellers
    assert mentions_votes(street, "admission") is has_four_tellers
    assert bool(describe_effect_shares(street.council.charter, effect, TERMINAL_LANGUAGE)) is has_four_tellers


def test_all_that_needs_the_share_for_proposals_gets_both_shares():
    charter = found("adoption").council.charter
    for kind in ("adopt", "office", "mandate", "recall", "instruct", "form", "dissolve"):
        assert describe_effect_shares(charter, {"kind": kind}, TERMINAL_LANGUAGE) == BOTH
    assert describe_effect_shares(charter, {"kind": "hand-up", "handed": False}, TERMINAL_LANGUAGE) == BOTH
    for kind in ("remove", "charter", "hand-up", "elect"):
        assert not describe_effect_shares(charter, {"kind": kind}, TERMINAL_LANGUAGE)


@pytest.mark.trio
@pytest.mark.parametrize("matters", [(), ("adoption",)])
async def test_the_form_shows_both_shares_if_they_differ(tmp_path, matters):
    street = found(*matters)
    text = street.world.proposal(street.people[0])
    street.world.clock += 4 * DAY
    async with open_pages(tmp_path, street.world) as hall:
        page = await read(hall, f"/new?about={format_operation_id(text)}")
    assert "more say yes than no" in page
    assert (BOTH in page) is bool(matters)


def test_a_quorum_that_is_missed_by_weight_is_no_rejection():
    street = found()
    members = street.council.head.persons()
    weights = sorted([members[one.key], 20 if one is street.people[6] else 1, 1] for one in street.people)
    question = {**PLAIN, "settings": {"quorum": ["at_least", 1, 2]}}
    ballot = street.open(street.people[0], question, weights=weights)
    street.vote(ballot, street.people[:6], "yes")
    street.wait(2 * DAY)
    names = PeopleNames(MemoryService(street.world), street.council)
    line = build_result_line(street.council, names, street.council.ballot_box.ballots[ballot])
    assert "too little weight" in describe_result(line, TERMINAL_LANGUAGE).words
