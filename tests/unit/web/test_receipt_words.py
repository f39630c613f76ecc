"""One press gets one receipt, with names and labels, which leaves out nothing that was signed."""

import shutil

import pytest

from folkmoot.engine.serialization.key_offers import CouncilAddress
from folkmoot_protocol.codec import encode
from folkmoot_protocol.ids import digest, format_operation_id
from tests.pages.halls import request_to_join
from tests.support.councils.small_councils import Person, wire
from tests.support.federations.endorsing_federations import found_federation, found_named_commune
from tests.support.federations.federations import build_mandate
from tests.support.pages.page_client import open_pages
from tests.support.pages.phone_words import read_presses

pytestmark = [
    pytest.mark.slow,
    pytest.mark.trio,
    pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed"),
]
RAE = Person("Rae")


def open_ballot(place, title, options=None, needs=(), **more):
    world = place.world
    question = {"rule": "approval/1", "options": options} if options else {"rule": "majority-simple/1"}
    terms = {"epoch": world.council.head.digest, "deadline": world.clock + 5 * 86_400_000, "question": question}
    return world.say(place.people[0], "ballot.open", {**terms, "title": 0, **more}, needs, texts=(title,))


def cast(place, ballot, choice):
    body = {"ballot": ballot, "revision": 0, "choice": choice}
    return place.world.say(place.people[0], "ballot.cast", body, (ballot,))


def instruct(valley, ballot, choice):
    return {"kind": "instruct", "parent": valley.id, "ballot": ballot, "split": [[1, 1, choice]]}


@pytest.fixture
def mill():
    mill = found_named_commune("Mill", 3)
    mill.world.admit(RAE, *mill.people, named=True)
    return mill


@pytest.fixture
def valley(mill):
    return found_federation(mill, found_named_commune("Barn", 2), name="Valley")


@pytest.fixture
def read(tmp_path, mill, valley):
    async def read_receipts(*presses):
        async with open_pages(tmp_path, mill.world) as pages:
            await pages.node.service.submit([wire(one) for one in valley.world.said])
            return [one.receipt for one in await read_presses(pages, mill.people[0], presses)]

    return read_receipts


async def test_answer_for_a_federation_is_one_line_unless_more_was_signed(mill, valley, read):
    ferry, colour = valley.ask(valley.adopt()[1]), open_ballot(valley, "Colour?", ["Red", "Blue"])
    no, blue, odd = (
        mill.world.move(mill.people[0], instruct(valley, *answer))
        for answer in ((ferry, "no"), (colour, [1]), (colour, [7]))
    )
    ours = open_ballot(mill, "Do we say yes?", effect=instruct(valley, ferry, "yes"))
    vote = cast(mill, ours, "yes")
    together, apart, unknown = await read([ours, vote, no], [ours, vote, blue], [odd])
    assert together == [
        "You agreed: Answer “No” to “Heat the hall” in Valley. "
        "You also started our vote on whether to say yes. In our vote, you voted “Yes”."
    ]
    assert [line.partition(":")[0] for line in apart] == ["You started a vote", "You voted “Yes”", "You agreed"]
    assert apart[2] == "You agreed: Answer “Blue” to “Colour?” in Valley"
    assert "an answer that cannot be read here" in unknown[0]


async def test_early_end_belongs_only_to_its_own_vote(mill, read):
    bench, pump = open_ballot(mill, "A bench?"), open_ballot(mill, "A pump?")
    early = mill.world.say(mill.people[0], "ballot.early", {"ballot": bench}, (bench,))
    assert await read([bench, early], [pump, early]) == [
        ["You started a vote: A bench? It ends once everyone has voted, or at its deadline."],
        ["You started a vote: A pump?", "You let this vote end once everyone has voted: A bench?"],
    ]


async def test_people_have_their_own_names_and_one_line_admits_them_all(mill, valley, read):
    world, effect = mill.world, build_mandate(mill.world, valley.world, RAE)
    effect |= {"kind": "elect-delegates", "candidates": [*effect.pop("delegates"), None]}
    vote = cast(mill, open_ballot(mill, "Who goes?", ["Ben", "No one"], effect=effect), [0])
    requests = [request_to_join(world, Person(name)) for name in ("Eve", "Eve ")]
    admissions = [world.move(RAE, {"kind": "admit", "request": id}, (id,)) for id in requests]
    (voted,), both = await read([vote], admissions)
    assert voted.startswith("You voted “Rae”: Who goes? This vote decides: Elect our delegate in Valley.")
    assert both == ["You agreed: Let Eve and Eve join"]


async def test_federation_is_named_before_joining_and_after_leaving(mill, valley, read):
    world, glen = mill.world, digest(b"glen")
    way = CouncilAddress(glen, "The Glen", ((bytes(32), ("/ip4/127.0.0.1/tcp/1",)),)).text()
    world.say(RAE, "comment.write", {"on": mill.id, "text": 0}, (mill.id,), texts=(way,))
    part = mill.decide({"kind": "part", "parent": valley.id})["reason"]
    valley.bring(0)
    (joined,), (left,) = await read([world.move(RAE, {"kind": "join", "parent": glen})], [part])
    assert joined.startswith("You agreed: Join The Glen.")
    assert left.startswith("You agreed: Leave Valley.")


async def test_joining_a_council_does_not_reveal_its_founding(tmp_path, mill):
    other = found_named_commune("Quay", 2)
    mill.decide({"kind": "join", "parent": other.id})
    async with open_pages(tmp_path, mill.world) as pages:
        await pages.node.service.submit([wire(one) for one in other.world.said])
        await pages.page(RAE, f"/foreign/{format_operation_id(other.id)}")
        assert pages.data == encode({})


async def test_withdrawal_is_named_by_the_agreement_that_replaces_it(mill, valley, read):
    world, ada = mill.world, mill.people[0]

    def agree(proposal, version):
        return world.move(
            ada, {"kind": "adopt", "proposal": proposal, "version": version, "replaces": None}, (version,)
        )

    def withdraw(assent):
        return world.say(ada, "motion.withdraw", {"assent": assent}, (assent,))

    bench, pump = world.proposal(ada, "A bench", "Of oak."), world.proposal(ada, "A pump", "Of iron.")
    withdrawn = withdraw(agree(bench, bench))
    body = {"proposal": bench, "replaces": bench, "text": 0}
    larch = agree(bench, world.say(ada, "proposal.amend", body, (bench,), texts=("Of larch.",)))
    ferry = valley.ask(valley.adopt()[1])
    not_no = withdraw(world.move(ada, instruct(valley, ferry, "no")))
    yes = world.move(ada, instruct(valley, ferry, "yes"))
    text, answer, *apart = await read(
        [withdrawn, larch], [not_no, yes], [withdrawn, agree(pump, pump)], [larch, withdraw(larch)]
    )
    (line,) = text
    assert line.startswith("You agreed: Approve “A bench”.")
    assert line.endswith("This replaces your earlier agreement.")
    assert answer == ["You agreed: Answer “Yes” to “Heat the hall” in Valley. This replaces your earlier agreement."]
    assert [len(lines) for lines in apart] == [2, 2]
