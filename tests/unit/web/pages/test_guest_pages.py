"""Tests of the guest pages of a public council, which show what was decided but not who said what."""

import re
from pathlib import Path
from xml.etree import ElementTree

import pytest

from folkmoot.views.queries.tellers.seals import compute_council_seal
from folkmoot_protocol.council.voting.certificate import read_certificate, verify_certificate
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.council.voting.seal import compute_seal
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.attacks.councils import leave, membership, new_tellers
from tests.pages.counted_ballots import hold_vote
from tests.pages.halls import admit_member
from tests.support.councils.small_councils import Person, Teller, World, small_charter
from tests.support.pages.page_client import PageClient, open_pages

pytestmark = pytest.mark.trio

ADA, BEN = Person("Ada"), Person("Bernadette")
HOUR = 3_600_000
CLOSED = "This page is for members."


def create_council(visibility: str = "public") -> tuple[World, dict[str, str]]:
    """Return a council with a proposal, two votes and a meeting, and the paths of their pages."""
    world = World(charter=small_charter(visibility=visibility), named=True)
    admit_member(world, BEN, [ADA])
    text = world.proposal(BEN, "A bench", "It stands by the pond.")
    world.say(ADA, "comment.write", {"on": text, "text": 0}, (text,), texts=("Bernadette is wrong.",))
    lamp = hold_vote(world, "A lamp for the yard?", "majority-simple/1", (), [(ADA, "yes"), (BEN, "yes")])
    chair = hold_vote(world, "Who takes the chair?", "approval/1", ("Ada", "Nobody"), [(ADA, [0]), (BEN, [0])])
    meeting = world.say(ADA, "meet.call", {"title": 0, "at": world.clock + 5000}, texts=("At Bernadette’s, flat 2",))
    world.clock += 5000
    world.say(ADA, "meet.hold", {"on": meeting, "begun": world.clock}, (meeting,))
    note = world.say(BEN, "meet.note", {"on": meeting, "text": 0}, (meeting,), texts=("The pond is frozen.",))
    end = {"on": meeting, "begun": world.clock - 1000, "ended": world.clock, "people": [2, 0]}
    world.say(ADA, "meet.hold", end, (meeting, note))
    world.clock += HOUR
    pages = {"p": text, "b": lamp, "chair": chair, "meet": meeting}
    return world, {name: f"/{'b' if name == 'chair' else name}/{format_operation_id(id)}" for name, id in pages.items()}


async def read_as_guest(hall: PageClient, path: str) -> tuple[int, str]:
    status, html = await hall.asks(None, path)
    return status, " ".join(re.sub(r"<[^>]+>", " ", html.partition("<main")[2].partition("</main>")[0]).split())


async def test_guests_read_texts_results_and_minutes_without_names(tmp_path: Path) -> None:
    world, pages = create_council()
    async with open_pages(tmp_path / "home", world) as hall:
        for path, expected in {
            "": ("to test", "A bench", "A lamp for the yard?", "Approved, 2 to 0.", "Minutes of our meeting"),
            "/decided": ("A lamp for the yard?", "Minutes of our meeting"),
            pages["p"]: ("A bench", "It stands by the pond.", "0 of 2 agree."),
            pages["b"]: ("Approved, 2 to 0.", "2 of 2 voted.", "Check the signatures"),
            pages["meet"]: ("We met on", "2 of 2 members took part.", "The pond is frozen."),
            "//": ("A bench", "A lamp for the yard?"),
        }.items():
            status, text = await read_as_guest(hall, path)
            assert status == 200, path
            assert [one for one in expected if one not in text] == [], path
            assert [one for one in ("Ada", "Bernadette", "flat 2", "chair") if one in text] == [], path
            assert (await hall.page(BEN, path if path != "//" else "")).count('data-member="') == 1, (
                "members get theirs"
            )


async def test_guests_find_the_present_seal_and_that_of_an_earlier_vote(tmp_path: Path) -> None:
    world, pages = create_council()
    record = read_decision(world.council.ballot_box.ballots[parse_operation_id(pages["b"][3:])].final.record)
    earlier = compute_seal(record["council"], record["tellers"])
    world.assent(BEN, world.move(ADA, {"kind": "tellers", **new_tellers(world.council, Teller("inn")).data()}))
    world.epoch()
    async with open_pages(tmp_path / "home", world) as hall:
        present, _, rest = (await read_as_guest(hall, ""))[1].partition("Seals of our earlier counting computers")
        assert (earlier in present, earlier in rest) == (False, True)
        assert compute_council_seal(world.council) in present
        assert earlier in (await read_as_guest(hall, pages["b"]))[1]


async def test_other_pages_and_votes_about_people_stay_closed(tmp_path: Path) -> None:
    world, pages = create_council()
    async with open_pages(tmp_path / "home", world) as hall:
        closed = ["/us", "/me", "/rules", "/hours", "/guests", "/decided/none", "/p/none", f"{pages['p']}/change"]
        for path in (*closed, pages["chair"], f"{pages['chair']}/proof", pages["b"].replace("/b/", "/p/")):
            status, text = await read_as_guest(hall, path)
            assert (status in (403, 404), CLOSED in text) == (True, True), path
        _, feed = await hall.asks(None, f"//public/{format_operation_id(world.council.id)}.xml")
        assert "A lamp for the yard?" in feed
        assert "chair" not in feed
        own = ElementTree.fromstring(feed).find("{http://www.w3.org/2005/Atom}link[@rel='self']")
        assert own.get("href").endswith(f"/public/{format_operation_id(world.council.id)}.xml")


async def test_a_vote_about_a_member_stays_closed_once_her_name_is_erased(tmp_path: Path) -> None:
    world, pages = create_council()
    key = hold_vote(world, "Who loses her key?", "approval/1", ("Bernadette", "Nobody"), [(ADA, [0]), (BEN, [1])])
    gate = hold_vote(world, "A gate?", "approval/1", ("Yes", "No"), [(ADA, [0]), (BEN, [0])])
    request = membership(world, BEN)
    world.say(BEN, "talk.erase", {"operation": request, "attachments": [0]}, (request,))
    async with open_pages(tmp_path / "home", world) as hall:
        assert "Bernadette" not in await hall.page(ADA, "/us")
        for path in (f"/b/{format_operation_id(key)}", f"/b/{format_operation_id(key)}/proof"):
            assert CLOSED in (await read_as_guest(hall, path))[1]
        for path in ("", "/decided", f"//public/{format_operation_id(world.council.id)}.xml"):
            _, text = await hall.asks(None, path)
            assert ("Who loses" in text, "A lamp" in text) == (False, True), path
        for path in (pages["b"], f"/b/{format_operation_id(gate)}"):
            assert (await read_as_guest(hall, path))[0] == 200


async def test_a_vote_about_a_member_stays_closed_if_she_leaves_during_it(tmp_path: Path) -> None:
    world, _ = create_council()
    paths = []
    for options in (["Bernadette", "Nobody"], ["Oak", "Ash"]):
        question = {"rule": "approval/1", "options": options}
        terms = {"epoch": world.council.head.digest, "question": question, "deadline": world.clock + 48 * HOUR}
        ballot = world.say(ADA, "ballot.open", {"title": 0, **terms}, texts=("Which one?",))
        paths.append(f"/b/{format_operation_id(ballot)}")
    leave(world, BEN)
    world.epoch()
    async with open_pages(tmp_path / "home", world) as hall:
        assert [CLOSED in (await read_as_guest(hall, path))[1] for path in paths] == [True, False]


@pytest.mark.parametrize("visibility", ["members", "seats"])
async def test_guests_read_nothing_of_a_council_that_is_not_public(tmp_path: Path, visibility: str) -> None:
    world, pages = create_council(visibility)
    async with open_pages(tmp_path / "home", world) as hall:
        for path in ("", "/decided", "//", *pages.values(), f"{pages['b']}/proof"):
            status, text = await read_as_guest(hall, path)
            assert (status, CLOSED in text, "bench" in text) == (403, True, False), path
        assert (await hall.asks(BEN, "/guests"))[0] == 403


async def test_guests_get_a_proof_without_the_votes(tmp_path: Path) -> None:
    world, pages = create_council()
    async with open_pages(tmp_path / "home", world) as hall:
        assert (await hall.asks(None, f"{pages['b']}/proof"))[0] == 200
        certificate = read_certificate(hall.data)
        found = verify_certificate(certificate, frozenset([world.teller.key]))
        assert found.refusal is None
        assert certificate.casts is None
        assert certificate.roll is None


async def test_search_engines_list_the_pages_only_if_a_member_allows_it(tmp_path: Path) -> None:
    world, _ = create_council()
    async with open_pages(tmp_path / "home", world) as hall:
        assert "We ask search engines not to list these pages." in await hall.page(BEN, "/guests")
        await hall.page(None)
        assert hall.headers["x-robots-tag"] == "noindex"
        assert (await hall.press(BEN, "/guests", {"listed": True}))[0] == 200
        assert "Bernadette allowed it today." in re.sub("[\u2066-\u2069]", "", await hall.page(ADA, "/guests"))
        await hall.page(None)
        assert "x-robots-tag" not in hall.headers
        assert (await hall.press(ADA, "/guests", {"listed": False}))[0] == 200
        await hall.page(None)
        assert hall.headers["x-robots-tag"] == "noindex"
