"""Tests: whatever members, tellers and other councils can sign, the council's pages open for everyone else."""

import re
from contextlib import suppress
from pathlib import Path
from random import Random
from typing import Any, Final

import pytest

from folkmoot.support.calendar_time import LAST_CALENDAR_TIME
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.charter import SECRET_RULES
from folkmoot_protocol.council.epoch.record import ComposedEpoch
from folkmoot_protocol.council.epoch.signatures import sign_replacement
from folkmoot_protocol.council.operations.assemblies import ASSEMBLY_KINDS
from folkmoot_protocol.council.operations.base import LATEST, PostingBody
from folkmoot_protocol.council.operations.kinds import OPERATION_KINDS, REQUEST_KINDS
from folkmoot_protocol.council.teller_tasks.base import TellerAction
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import Content
from tests.attacks.councils import found_with_members, leave, membership, new_tellers, revoke
from tests.life.commune import DAY, Actor, Commune, ImpossibleAction
from tests.life.extreme_values import SIGNING_TIMES, Author, list_stray_questions
from tests.life.page_links import find_broken_pages, serve_pages
from tests.life.stories import commune_after
from tests.support.assemblies.small_assemblies import ADA, BEN, CYD, DOV, AssemblyCouncil
from tests.support.councils.account_entries import write_entry
from tests.support.councils.program_keys import enrol
from tests.support.councils.secret_ballots import MemoryKeys, encrypt_vote
from tests.support.councils.small_councils import Person, Teller, attachment
from tests.support.councils.small_councils import seed as derive_seed
from tests.support.federations.federations import build_application, build_mandate, epochs_from, pack_epochs
from tests.support.harness.repetitions import repetitions
from tests.support.pages.page_client import plain_page_text
from tests.vectors.chosen_people import choose, found_group, sign_acceptance
from tests.vectors.council_histories import (
    PunctualWitness,
    cast_in_ballot,
    charter_change,
    decide,
    open_ballot,
    run_tellers,
)

pytestmark = [pytest.mark.trio, pytest.mark.slow]

BEGUN: Final = (
    "Ada propose; Ada pay; Ada offer; Ada call_us; Ada task; Ada ask; Ada help_ Cyd; Cyd remark 1; Cyd bring_up",
    "Ada propose; Ben agree 1; Cyd agree 1; Ada offer; Cyd join 4; Ada send 4; Ada task; Ada list_; Cyd agree 8; Dov agree 8; Ada call_us; Ada a_day - 4; Cyd begin 11; Ada ask",
)
KINDS: Final = [
    kind
    for kind in OPERATION_KINDS
    if kind.split(".")[0]
    in [
        "app",
        "archive",
        "ballot",
        "book",
        "comment",
        "list",
        "meet",
        "motion",
        "order",
        "proposal",
        "quick",
        "rota",
        "signup",
        "survey",
        "talk",
        "topic",
    ]
    or kind in ["council.invite", "council.uninvite", "member.absent", "member.return", "merge", "node.revoke"]
    or issubclass(OPERATION_KINDS[kind], PostingBody)
]
"""The kinds of operation that contain no signature other than that of the operation itself."""
BETWEEN_COUNCILS: Final = {"seat.apply", "seat.carry", "seat.tell", "teller.recount", "trace.bring"}
IN_GROUPS: Final = {"council.choose", "council.accept"}


class Liar(TellerTasks):
    """A dishonest teller that claims to have closed every ballot at the latest time that the format allows."""

    missed = b""
    """The id of the ballot at whose end the dishonest teller claims to have been off."""

    def poll(self, now: int) -> TellerAction | None:
        """Return the teller's next action, with the false time if it closes a ballot."""
        action = super().poll(now)
        if action is not None and action.kind == "teller.close":
            action.body.update(at=LATEST, attended=action.body["ballot"] != self.missed)
        return action


@pytest.mark.parametrize("seed", repetitions(range(1, 41), quick=1, long=0))
async def test_pages_open_whatever_a_member_signs(seed: int, tmp_path: Path) -> None:
    c = commune_after(BEGUN[seed % len(BEGUN)])
    author = Author(c, Random(seed))
    accepted = {kind for kind in KINDS if author.say("Ben", kind)}
    assert len(accepted) > 0.7 * len(KINDS)
    async with serve_pages(tmp_path, c) as hall:
        assert not await find_broken_pages(hall, c, "Cyd", "en", 60)
        assert not hall.node.arrival_counts.faults.latest


@pytest.mark.parametrize("seed", repetitions(range(1, 41), quick=1, long=0))
async def test_council_keeps_working_after_a_member_signs_at_extreme_times(seed: int, tmp_path: Path) -> None:
    c = commune_after(BEGUN[seed % len(BEGUN)])
    author = Author(c, Random(seed))
    for time in SIGNING_TIMES:
        accepted = {kind for kind in KINDS if author.say_at(time, "Ben", kind)}
        assert len(accepted) > 0.6 * len(KINDS)
    ballot = c.say("Ada", "ballot.open", {"epoch": c.council.head.digest, "question": {"rule": "majority-simple/1"}, "title": 0, "deadline": c.world.clock + DAY}, texts=("Soup?",))  # fmt: skip
    for motion in c.council.pending().motions:
        for who in ("Ada", "Cyd", "Dov"):
            with suppress(ImpossibleAction):
                c.say(who, "motion.assent", {"motion": motion}, motion)
    before = c.council.head.number
    c.pass_by(2 * DAY)
    c.pass_by(5 * DAY)
    assert c.council.head.number > before
    assert c.council.ballot_box.ballots[ballot].certified
    async with serve_pages(tmp_path, c) as hall:
        assert not await find_broken_pages(hall, c, c.here()[-1], "en", 60)
        assert not hall.node.arrival_counts.faults.latest


@pytest.mark.parametrize("seed", repetitions(range(1, 21), quick=1, long=0))
async def test_pages_open_whatever_is_signed_with_other_keys(seed: int, tmp_path: Path) -> None:
    """The signed operations register devices, nodes, members and tellers, or are those of tellers about ballots."""
    c, chance = commune_after(BEGUN[seed % len(BEGUN)]), Random(seed)
    author, world, council, hall = Author(c, chance), c.world, c.council, c.world.teller.seed
    people = ada, ben, _, dov = [c.people[name].person for name in ("Ada", "Ben", "Cyd", "Dov")]
    member = membership(world, ben)

    phone = {name: value for name, value in ben.enrolment(member, 1).items() if name != "person"}
    author.sign(ada.device_seed(), "device.enrol", membership=member, **phone)
    enrol(world, ben)
    author.sign(ben.device_seed(), "node.enrol", node=ben.node, possession=ben.listing(member)["node_possession"])
    invitation, eve = world.invite(ada), Person("Eve")
    proofs = eve.enrolment(invitation.id) | eve.listing(invitation.id)
    request = author.sign(invitation.seed, "council.request", invitation.id, alone=True, **proofs)
    office, committee, remit, name, purpose = (author.make_name(limit) for limit in (80, 80, 1000, 80, 2000))
    decide(world, people, {"kind": "admit", "request": request}, (request,))
    decide(world, people, {"kind": "office", "office": office, "members": [member]})
    decide(world, people, {"kind": "form", "committee": committee, "remit": remit, "members": [member]})
    rules = sorted([*council.charter.rules, SECRET_RULES])
    decide(world, people, charter_change(world, name=name, purpose=purpose, rules=rules))
    teller = Liar(council, hall, PunctualWitness(), keys=MemoryKeys(chance.randrange))
    run_tellers(world, [teller], 0)
    assert request in council.head.members
    assert (council.charter.name, *council.head.offices, *council.head.committees) == (name, office, committee)
    revoke(world, ben, 1)

    composed = council.compose_replacement(new_tellers(council, Teller("barn")))
    assert isinstance(composed, ComposedEpoch)
    offer = author.sign(ada.device_seed(), "replacement.offer", record=Content(b"", composed.data))
    signature = sign_replacement(ada.device_seed(), composed.digest)
    author.sign(ada.device_seed(), "replacement.sign", offer, offer=offer, signature=signature)

    terms = {"epoch": council.head.digest, "question": {"rule": "majority-simple/1"}, "deadline": world.clock + 600_000}
    keys = council.ballot_box.keys.to_name([world.teller.key])
    secret, missed, declined = (
        world.say(ada, "ballot.open", {"title": 0, **terms, **more}, tuple(keys), texts=("Shall we?",))
        for more in ({"secret": keys}, {}, {})
    )
    author.sign(hall, "teller.decline", declined, ballot=declined)
    world.say(ada, "ballot.early", {"ballot": missed}, (missed,))
    run_tellers(world, [teller], 0)
    for person in people:
        vote = encrypt_vote(council.ballot_box.ballots[secret], membership(world, person), "yes", chance.randrange)
        body = {"ballot": secret, "revision": 0, "choice": None, "sealed": 0}
        contents = (Content(b"", vote),)
        world.insert(world.draft(person.device_seed(), "ballot.cast", body, (secret,), contents=contents))
    cast = cast_in_ballot(world, missed, ada, "yes")
    author.sign(hall, "teller.seen", missed, cast, ballot=missed, casts=Content(b"", encode([cast])))
    teller.missed = missed
    run_tellers(world, [teller], 2000)
    assert council.ballot_box.ballots[secret].certified
    assert council.ballot_box.ballots[missed].current.deadline > LATEST
    helped = write_entry(world, ada, (ada, 60), (ben, -60))
    author.sign(hall, "teller.entries", helped, entries=[helped], at=LATEST)
    trip = world.say(ada, "signup.offer", {"title": 0, "day": "2999-12-31", "places": [0]}, texts=("A trip",))
    author.sign(hall, "teller.signups", trip, on=trip, seen=[trip])
    leave(world, dov)
    run_tellers(world, [teller], 0)

    kinds = {one.operation.kind for one in world.said}
    assert OPERATION_KINDS.keys() - KINDS - kinds == BETWEEN_COUNCILS | IN_GROUPS | ASSEMBLY_KINDS.keys()
    async with serve_pages(tmp_path, c) as pages:
        assert not await find_broken_pages(pages, c, "Cyd", "en", 100)
        assert not pages.node.arrival_counts.faults.latest


@pytest.mark.parametrize("seed", repetitions(range(1, 21), quick=1, long=0))
async def test_pages_open_whatever_councils_send_each_other(seed: int, tmp_path: Path) -> None:
    """The signed operations are about membership in a federation, delegates, and how a commune votes there."""
    c, chance = commune_after("Ada asks", above=True), Random(seed)
    assert c.valley is not None
    world, valley, (seat,), people = c.world, c.valley.world, c.valley.seats, [who.person for who in c.people.values()]
    above, node = Commune(valley, {"Ada": Actor(valley.founder)}), derive_seed("node", world.teller.name)
    commune_author, valley_author = Author(c, chance), Author(above, chance)
    (ballot,), parent = valley.council.ballot_box.running, {"parent": valley.council.id}

    effects = [
        charter_change(world, name=commune_author.make_name(80), purpose=commune_author.make_name(2000)),
        {
            "kind": "instruct",
            "ballot": ballot,
            "split": [[1, 1, "yes"]],
            "why": commune_author.make_name(280),
            **parent,
        },
        {"kind": "hand-up", "matter": commune_author.make_name(80), "handed": True, **parent},
        build_mandate(world, valley, people[2], since=0, until=LATEST),
    ]
    for effect in effects:
        decide(world, people, effect)
    run_tellers(world, [TellerTasks(world.council, world.teller.seed, PunctualWitness())], 0)
    news = epochs_from(world, valley.council.head.seats[seat].number + 1)
    valley_author.sign(node, "seat.carry", seat=seat, epochs=Content(b"", pack_epochs(news)), after=None)
    valley.epoch()
    assert valley.council.head.seats[seat].number == world.council.head.number
    valley_author.sign(node, "seat.tell", ballot, ballot=ballot, seat=seat)

    other, others = found_with_members("Gul", founder=Person("Finn"), name=valley_author.make_name(80))
    decide(other, others, {"kind": "join", **parent})
    other.epoch()
    founding, epochs = build_application(other)["contents"]
    valley_author.sign(valley.founder.device_seed(), "seat.apply", founding=founding, epochs=epochs)
    commune_author.sign(world.teller.seed, "teller.recount", ballot=ballot, tally=True, **parent)
    commune_author.sign(world.teller.seed, "trace.bring", ballot=ballot, trace=Content(b"", b"no trace"))
    async with serve_pages(tmp_path, c) as pages:
        assert not await find_broken_pages(pages, c, "Cyd", "en", 100)
        assert not await find_broken_pages(pages, above, "Ada", "en", 100)
        assert not pages.node.arrival_counts.faults.latest


@pytest.mark.parametrize("seed", repetitions(range(1, 4), quick=1, long=0))
async def test_pages_open_whatever_is_signed_for_an_assembly(seed: int, tmp_path: Path) -> None:
    house = AssemblyCouncil()
    world, council = house.world, house.world.council
    c = Commune(world, {who.name: Actor(who) for who in (ADA, BEN, CYD, DOV)})
    author, ben, dov = Author(c, Random(seed)), house.member(BEN), house.member(DOV)
    majority = council.charter.assembly.majorities[0].name
    item = (author.make_name(200), majority, None, None, False)
    terms = {
        "epoch": council.head.digest,
        "chairs": [ben],
        "titles": [0],
        "items": [{"how": majority, "barred": [dov]}],
    }
    for begins in (LATEST, LAST_CALENDAR_TIME, LAST_CALENDAR_TIME + 1):
        author.sign(BEN.device_seed(), "assembly.convene", begins=begins, where=attachment(item[0]), **terms)
    call = house.call(item)
    proxy = author.sign(DOV.device_seed(), "proxy.give", call, call=call, to=ben, revision=0, replaces=None)
    house.reach(call)
    vote = house.open(call, 0)
    body = {"ballot": vote, "for": dov, "revision": 0, "choice": "yes"}
    assert world.say(BEN, "proxy.cast", body, (vote, proxy)) not in council.without_effect
    house.wait(DAY // 24)
    assert council.ballot_box.ballots[vote].certified
    assert ASSEMBLY_KINDS.keys() - {"assembly.call"} <= {one.operation.kind for one in world.said}
    async with serve_pages(tmp_path, c) as pages:
        assert not await find_broken_pages(pages, c, "Cyd", "en", 100)
        assert not pages.node.arrival_counts.faults.latest


async def test_pages_of_a_group_open_with_any_chosen_person(tmp_path: Path) -> None:
    world = found_group()
    c = Commune(world, {"Ada": Actor(ADA)})
    author = Author(c, Random(1))
    assert author.say_at(LATEST - 10**6, "Ada", "council.choose")
    author.sign(ADA.device_seed(), "council.choose", person=bytes(32))
    for who in (BEN, Person(author.make_name(80))):
        world.insert(sign_acceptance(world, choose(world, ADA, who), who))
        world.epoch()
    assert {one.operation.kind for one in world.said} >= IN_GROUPS
    async with serve_pages(tmp_path, c) as pages:
        assert not await find_broken_pages(pages, c, "Ada", "en", 60)
        assert not pages.node.arrival_counts.faults.latest


async def test_a_malformed_operation_breaks_no_page_of_its_author_or_of_comments_on_it(tmp_path: Path) -> None:
    c = commune_after("Ada ask")
    ada, ben = c.people["Ada"].person, c.people["Ben"].person
    comments = list[bytes]()
    for kind in sorted(OPERATION_KINDS.keys() - {"council.found", "council.epoch", *REQUEST_KINDS}):
        malformed = c.world.say(ben, kind, {"ballot": [1], "motion": [1], "on": [1], "effect": {"proposal": [1]}})
        assert malformed in c.council.without_effect
        comments.append(c.say("Cyd", "comment.write", {"on": malformed, "text": 0}, malformed, texts=(kind,)))
    async with serve_pages(tmp_path, c) as pages:
        for comment in comments:
            own = f"/w/{format_operation_id(comment)}"
            (back,) = re.findall(r'class="icon turned" href="([^"#]+)', await pages.page(ada, own))
            assert back.endswith(own) or (await pages.asks(ada, f"/{back}"))[0] == 200
        for path in ("/me", "/me?show=activity", f"/us/{format_operation_id(membership(c.world, ben))}"):
            assert (await pages.asks(ben, path))[0] == 200


@pytest.mark.parametrize(
    ("question", "choice"),
    [
        ({"rule": "majority-simple/1"}, "yes"),
        ({"rule": "approval/1", "options": ["Oak", "Elm"]}, [0]),
        ({"rule": "score/1", "options": ["Oak", "Elm"], "settings": {"best": 5}}, [5, 0]),
        ({"rule": "equal-shares-cost/1", "options": ["Oak"], "settings": {"budget": 8, "costs": [8]}}, [[0, 1]]),
    ],
    ids=["majority", "approval", "score", "budget"],
)
async def test_settings_that_a_rule_ignores_break_no_result_and_change_no_sum(
    question: dict[str, Any], choice: Any, tmp_path: Path
) -> None:
    c = commune_after("Ada ask")
    world = c.world
    lines = [["ours", b"", 500], ["place", b"till", -500]]
    c.say("Ada", "book.entry", {"day": "2026-09-21", "unit": "EUR", "lines": lines})
    tellers = [TellerTasks(c.council, world.teller.seed, PunctualWitness())]
    ballots = [open_ballot(world, tellers, one) for one in (question, *list_stray_questions(question))]
    for ballot in ballots:
        for who in c.people.values():
            cast_in_ballot(world, ballot, who.person, choice)
    run_tellers(world, tellers, 2000)
    assert all(c.council.ballot_box.ballots[ballot].certified for ballot in ballots)
    reader = c.people["Cyd"].person
    sums = []
    async with serve_pages(tmp_path, c) as pages:
        for id in map(format_operation_id, ballots):
            shown = [await pages.page(reader, path) for path in (f"/b/{id}", f"/till/decision/{id}")]
            sums.append([re.findall(r"€[\d,.]+", plain_page_text(page)) for page in shown])
        for path in ("", "/decided", "/till", "/month"):
            await pages.page(reader, path)
        assert not pages.node.arrival_counts.faults.latest
    assert sums == [sums[0]] * len(ballots)
