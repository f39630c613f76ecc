"""Programs and pages open ballots with the node's checks, so that none that would be declined gets into the log."""

from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path

import pytest

from folkmoot import Person, Program, Refused
from tests.support.assemblies.small_assemblies import ADA, MINUTE, AssemblyCouncil
from tests.support.councils.small_councils import attachment, wire
from tests.support.nodes.preloaded_people import preloaded_people
from tests.support.pages.page_client import open_pages
from tests.warm_moot import PreloadedMoot

pytestmark = [pytest.mark.slow, pytest.mark.xdist_group("ballot-drafts")]
QUICK = {"notice": 0, "discussion": 0, "grace": 1}


@pytest.fixture(scope="module")
def three(real_time_moot: PreloadedMoot) -> Iterator[list[Person]]:
    with preloaded_people(real_time_moot, "ana", "ben", "cleo") as all_three:
        yield all_three


@pytest.fixture(scope="module")
def ana(three: list[Person]) -> Program:
    durations = {"notice": 86_400, "discussion": 86_400}
    return three[0].at(three[0].found("Mill", *three[1:], template="working-group", durations=durations))


def count_openings(program: Program) -> int:
    return sum(one["kind"] == "ballot.open" for one in program.get("/operations", cursor="start"))


def wait_for_tellers(program: Program, ballot: str) -> dict:
    def look() -> dict | None:
        answer = program.get(f"/ballots/{ballot}")
        return None if answer["state"] == "waiting" else answer

    return program.client.wait(program.council, look, 60)


@pytest.mark.parametrize(
    ("arguments", "reason"),
    [
        ({"lasts": "1h"}, "at least 1 day"),
        ({"lasts": timedelta(days=400)}, "within a year"),
        ({"lasts": 3}, "`lasts`"),
        ({"title": " \u200b"}, "visible"),
        ({"options": "Oak"}, "`options`"),
        ({"options": ["Oak"]}, "two options"),
        ({"options": ["Oak", "oak"]}, "same name"),
        ({"options": ["Oak", "Elm"], "rule": "score"}, "'best'"),
        ({"options": ["Oak", "Elm"], "seats": 0}, "`seats`"),
        ({"rule": "loudest"}, "no counting rule"),
        ({"adopts": "a bench"}, "id"),
    ],
)
def test_a_ballot_that_would_not_count_is_not_signed(ana: Program, arguments: dict, reason: str) -> None:
    before = count_openings(ana)
    with pytest.raises(Refused, match=reason) as refused:
        ana.open_ballot(**{"title": "A tree?", "lasts": "2d", **arguments})
    assert "--" not in refused.value.message
    assert count_openings(ana) == before


def test_only_a_discussed_text_is_put_to_a_vote(ana: Program) -> None:
    bench, before = ana.propose("A bench", "Of larch."), count_openings(ana)
    with pytest.raises(Refused, match="discussed for 1 day"):
        ana.open_ballot("A bench?", lasts="2d", adopts=bench)
    with pytest.raises(Refused, match="id of a proposal"):
        ana.open_ballot("A bench?", lasts="2d", adopts=ana.council)
    with pytest.raises(Refused, match="do not need endorsement"):
        ana.ask_councils(bench, lasts="2d")
    assert count_openings(ana) == before


def test_a_ballot_of_the_shortest_time_is_accepted_and_opened_once(ana: Program) -> None:
    before = count_openings(ana)
    terms = {"options": ["Oak", "Elm", "Ash"], "rule": "score", "seats": 2, "settings": {"best": 3}, "text": "Shade."}
    (ballot,) = {ana.open_ballot("Which trees?", lasts="1d", once="trees", **terms) for _ in range(2)}
    answer = wait_for_tellers(ana, ballot)
    assert (answer["state"], answer["text"], count_openings(ana)) == ("open", "Shade.", before + 1)
    assert [answer["question"][key] for key in ("rule", "seats", "settings")] == ["score/1", 2, {"best": 3}]


def test_the_node_adds_the_supporters(three: list[Person]) -> None:
    barn = three[0].found("Barn", *three[1:], template="working-group", durations=QUICK, ballots={"supporters": 2})
    ana, ben, _ = (person.at(barn) for person in three)
    roof = ana.propose("A roof", "Of tin.")
    with pytest.raises(Refused, match=r"So far, it has 1, including you\.$"):
        ana.open_ballot("A roof?", lasts="1h", adopts=roof)
    ben.sign("ballot.support", proposal=roof)
    assert wait_for_tellers(ana, ana.open_ballot("A roof?", lasts="1h", adopts=roof))["state"] == "open"


@pytest.mark.parametrize("notice", [0, 3600])
def test_member_councils_are_asked_in_one_ballot(three: list[Person], notice: int) -> None:
    ana, ben, cleo = three
    rules = {"endorsement": {"threshold": "at_least:2/3", "notice": notice}}
    valley = ana.found(f"Valley {notice}", template="federation", durations=QUICK, **rules)
    founder = ana.at(valley)
    farms = [ana.found(f"{name} {notice}", ben, cleo, template="working-group") for name in ("Hill", "Dale")]
    for farm, delegate in zip(farms, (ben, cleo), strict=True):
        offer = delegate.stand(farm, valley)
        for member in ben.at(farm), cleo.at(farm):
            member.federate(founder.invite_councils())
            member.mandate(offer)
    founder.wait_for(*founder.seat(*farms))
    asking = ben.at(valley)
    ferry = asking.propose("A ferry", "Free for all.")
    asking.assent(ferry)
    cleo.at(valley).assent(ferry)
    if not notice:
        for lasts, reason in (None, "Give `lasts`"), ("60d", "less than 31 days"):
            with pytest.raises(Refused, match=reason):
                asking.ask_councils(ferry, lasts=lasts)
    ballot = asking.ask_councils(ferry, lasts="2h", once="ferry")
    assert cleo.at(valley).ask_councils(ferry) == ballot
    assert (wait_for_tellers(asking, ballot)["state"], count_openings(asking)) == ("open", 1)
    if notice:
        check_planning(ben.at(farms[0]), asking)


def check_planning(member: Program, delegate: Program) -> None:
    """Pass a plan down and its totals up, in the federation that is at hand."""
    plan = delegate.start_plan("March", ["Meals"])
    member.pass_plan_down(plan)
    member.answer_plan(plan, {"Meals": (3, 4)})
    delegate.send_plan_totals(plan)
    assert delegate.get(f"/plans/{plan}")["totals"] == {"figures": [[300, 400]], "people": 1}


@pytest.mark.trio
async def test_pages_keep_a_ballot_that_would_be_declined_out_of_the_log(tmp_path: Path) -> None:
    world = AssemblyCouncil().world
    terms = {"epoch": world.council.head.digest, "title": 0, "question": {"rule": "majority-simple/1"}}
    late, timely = (
        world.draft(
            ADA.device_seed(), "ballot.open", terms | {"deadline": world.clock + lasts}, contents=(attachment("Tea?"),)
        )
        for lasts in (-MINUTE, 10 * MINUTE)
    )
    async with open_pages(tmp_path, world) as pages:
        assert "would have ended too soon" in (await pages.press(ADA, "//operations", wire(late)))[1]["message"]
        assert late.operation.id not in pages.node.service.councils[world.council.id]
        assert (await pages.press(ADA, "//operations", wire(timely)))[1]["state"] == "accepted"
        world.clock += 20 * MINUTE
        assert (await pages.press(ADA, "//operations", wire(timely)))[1]["state"] == "known"
