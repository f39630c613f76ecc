"""Voters see what a ballot really does, whatever labels, weights and settings its opener chose."""

import json
import re
from html import unescape

import pytest
from msgspec.structs import asdict

from folkmoot.formats.documents.certificate_file import read_certificate_file, to_json
from folkmoot.views.queries.ballots.ballot_results import is_decision_in_force
from folkmoot_protocol.council.voting.certificate import build_certificate
from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import admit_member
from tests.support.councils.real_charters import DAY, PLAIN, Street, build_setup_charter
from tests.support.councils.small_councils import Person
from tests.support.federations.federations import make_delegate
from tests.support.pages.page_client import open_pages
from tests.support.pages.proof_checker import check_files

pytestmark = pytest.mark.trio


@pytest.fixture
def street():
    street = Street(build_setup_charter())
    for person in map(Person, ("Ben", "Cyd", "None of them", "Mallory")):
        admit_member(street.world, person, street.people[: len(street.people) // 2 + 1])
        street.people.append(person)
    return street


async def load_page(hall, street, ballot):
    await hall.hears()
    page = await hall.page(street.people[0], f"/b/{format_operation_id(ballot)}")
    return page[page.index("<main") : page.index("</main>")]


def strip_tags(page):
    return " ".join(unescape(re.sub(r"<[^>]+>", " ", page)).split())


def list_labels(page):
    return [name for _, name in sorted(re.findall(r'name="choice" value="(\d)"> <span dir="auto">([^<]*)', page))]


def export_proof(street, id):
    ballot, envelopes = street.council.ballot_box.ballots[id], {one.operation.id: one for one in street.world.said}
    return build_certificate(ballot, ballot.final, envelopes.__getitem__, casts=True)


def describe_delegate(street, person):
    return asdict(make_delegate(person, street.council.id, bytes(32), 5))


async def test_election_names_the_member_who_gets_the_office(tmp_path, street):
    *_, pretender, mallory = street.people
    effect = {"kind": "elect", "office": "Treasurer", "candidates": [street.id(mallory), None, street.id(pretender)]}
    ballot = street.open(mallory, {"rule": "approval/1", "options": ["Ben", "Cyd", "No"], "seats": 2}, effect=effect)
    async with open_pages(tmp_path / "home", street.world) as hall:
        form = await load_page(hall, street, ballot)
        assert list_labels(form)[:2] == ["Mallory", "None of them"]
        assert list_labels(form)[2].startswith("None of them (z6")
        assert "listed “Mallory” as “Ben”" in form
        assert "Number of winners: 2. A winner only gets the role if" in form
        assert "your answer is for no candidate" in form
        street.vote(ballot, street.people[:3], [0])
        street.vote(ballot, street.people[3:4], [0, 1])
        street.wait(2 * DAY)
        assert street.holders("Treasurer") == [street.id(mallory)]
        assert ">Mallory is elected.<" in await load_page(hall, street, ballot)
    (report,) = check_files(tmp_path, [export_proof(street, ballot).encode()])
    assert f"“Ben” for the person with this id:\n{format_operation_id(street.id(mallory))}" in report


async def test_delegates_have_their_names_and_can_be_rejected(tmp_path, street):
    mallory, parent, now = street.people[4], bytes(32), street.world.clock
    street.agree({"kind": "join", "parent": parent})
    candidates = [describe_delegate(street, mallory), None]
    effect = {
        "kind": "elect-delegates",
        "parent": parent,
        "candidates": candidates,
        "since": now,
        "until": now + 9 * DAY,
    }
    question = {"rule": "schulze-winning/1", "options": ["Ben", "No one"], "settings": {"status_quo": 1}}
    ballot = street.open(mallory, question, effect=effect)
    async with open_pages(tmp_path / "home", street.world) as hall:
        form = await load_page(hall, street, ballot)
        assert list_labels(form) == ["Mallory"]
        assert "Elect our delegate" in form
        street.vote(ballot, street.people[:3], [[1], [0]])
        street.vote(ballot, [mallory], [[0], [1]])
        street.wait(2 * DAY)
        assert "No one is elected." in await load_page(hall, street, ballot)
    assert not street.council.head.mandates
    (report,) = check_files(tmp_path, [json.dumps(to_json(export_proof(street, ballot))).encode()])
    assert "No one was elected. “Ben”: 1 yes, 3 no." in report


@pytest.mark.slow
@pytest.mark.parametrize(
    ("question", "hers", "theirs", "equal", "earlier"),
    [
        (PLAIN, "yes", "no", "1 for, 4 against.", "Adopted."),
        ({"rule": "approval/1", "options": ["Oak", "Ash"]}, [0], [1], "Chosen: Ash.", "Chosen: Oak."),
    ],
)
async def test_weights_of_the_opener_decide_nothing_alone(tmp_path, street, question, hers, theirs, equal, earlier):
    *others, mallory = street.people
    ballot, agreed = (street.open(mallory, question, weights=[[street.id(mallory), 10, 1]]) for _ in range(2))
    async with open_pages(tmp_path / "home", street.world) as hall:
        assert "Mallory × 10" in await load_page(hall, street, ballot)
        assert "data-ballot=" not in await hall.page(others[0], ""), "no one votes without seeing the weights"
        street.vote(ballot, [mallory], hers)
        street.vote(ballot, others, theirs)
        street.vote(agreed, street.people, hers)
        street.wait(2 * DAY)
        page = await load_page(hall, street, ballot)
    assert all(words in page for words in ("Nothing was decided", "Mallory × 10", f"With one vote each: {equal}"))
    assert "Approved" not in page
    assert 'id="result-check"' in page
    ballots = street.council.ballot_box.ballots
    assert [is_decision_in_force(street.council, ballots[id]) for id in (ballot, agreed)] == [False, True]
    proof = export_proof(street, ballot)
    new = to_json(proof)
    assert new["reads"]["words"].startswith("Without effect")
    files = [json.dumps(one).encode() for one in (new, new | {"reads": new["reads"] | {"words": earlier}})]
    assert [read_certificate_file(data) for data in files] == [proof, proof]
    reports = check_files(tmp_path, [*files, export_proof(street, agreed).encode()])
    assert ["Nothing was decided" in report for report in reports] == [True, True, False]


@pytest.mark.slow
async def test_form_states_unusual_terms(tmp_path, street):
    mallory = street.people[4]
    own = {"name": "all", "members": [format_operation_id(street.id(mallory))]}
    shares = [own | {"share": [4, 5]}, {"name": "rest", "share": [1, 5]}]
    quotas = {"classes": ["a", "b", "b"], "shares": [["a", 9, 10], ["b", 1, 10]]}
    ranking = {"rule": "schulze-winning/1", "options": ["Mallory", "Ben"], "settings": {"status_quo": 1}}
    office = {"kind": "elect", "office": "Cook", "candidates": [street.id(mallory), None]}
    street.agree({"kind": "join", "parent": bytes(32)})
    instruction = {"kind": "instruct", "parent": bytes(32), "ballot": bytes(32), "split": [[1, 1, "no"]]}
    cases = {
        "At least 1/10 of those": (
            {"rule": "majority-qualified/1", "settings": {"threshold": ["at_least", 1, 10]}},
            {},
        ),
        "More than half of those asked have to vote yes": ({"rule": "majority-absolute/1"}, {}),
        "9/10 of those asked have to take part": (PLAIN | {"settings": {"quorum": ["at_least", 9, 10]}}, {}),
        "each have to agree: all (Mallory)": (PLAIN, {"classes": {"by": "each", "of": [own, {"name": "rest"}]}}),
        "a weight: Mallory × 4": (PLAIN, {"classes": {"by": "shares", "of": shares}}),
        "drawn among: A.": ({"rule": "sortition/1", "options": ["A", "B", "C"], "settings": quotas}, {}),
        "oak (#2)": ({"rule": "approval/1", "options": ["Oak", "oak"]}, {}),
        "No one is elected unless more than half prefer the same": (ranking, {"effect": office}),
        "your favourite first. Put “None of them” before anyone": (ranking, {"effect": office}),
        "“As it is” elects no one": (ranking | {"options": ["Mallory", "As it is"]}, {"effect": office}),
        "If this vote passes Answer “No”": (PLAIN, {"effect": instruction}),
    }
    ballots = {words: street.open(mallory, question, **terms) for words, (question, terms) in cases.items()}
    plain = street.open(mallory, PLAIN)
    assert not list(street.council.without_effect.values())
    async with open_pages(tmp_path / "home", street.world) as hall:
        for words, ballot in ballots.items():
            assert words in strip_tags(await load_page(hall, street, ballot))
        assert not re.search("Whoever started|have to vote yes", await load_page(hall, street, plain))
