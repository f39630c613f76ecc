"""Tests of what members read about decisions of their delegates that wait for them."""

from typing import get_args

import pytest

from folkmoot.engine.tellers.relayed_questions import check_relay
from folkmoot.formats.i18n.languages import Language
from folkmoot.formats.parsing.effect_sheet import format_sheet, read_sheet
from folkmoot.views.messages.federation.waiting_details import describe_asked_effect, word_question
from folkmoot.views.messages.federation.waiting_effects import AskedEffect, build_sheet, format_effect_title
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_results import build_ballot_result
from folkmoot.views.queries.federation.endorsements import get_endorsement
from folkmoot.views.queries.impersonal_items import is_impersonal_item
from folkmoot.views.queries.motions.motions import build_motion_answer
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.federation.waiting_effects import has_to_wait
from folkmoot_protocol.council.operations.kinds import Effect
from folkmoot_protocol.ids import digest, format_operation_id
from tests.pages.halls import request_to_join
from tests.support.councils.small_councils import Person, attachment, wire
from tests.support.federations.endorsing_federations import MORE_THAN_HALF, found_federation, found_named_commune
from tests.support.federations.federations import build_mandate
from tests.support.nodes.homes import open_service
from tests.support.pages.page_client import open_pages
from tests.vectors.council_histories import cast_in_ballot, open_ballot

ID = bytes(32)


@pytest.fixture
def valley():
    return found_federation(
        *(found_named_commune(name, 2) for name in ("Mill", "Barn", "Quay")),
        name="Valley",
        thresholds=dict.fromkeys(("admission", "adoption", "charter"), MORE_THAN_HALF["threshold"]),
    )


def change_charter(top, **changes):
    charter = top.world.council.charter
    data = {key: value for key, value in {**charter.data(), **changes}.items() if value is not None}
    return {"kind": "charter", "charter": data, "replaces": charter.digest()}


def suspend(top, place=2):
    return {"kind": "suspend", "seat": top.seats[place], "suspended": True}


def describe(service, top, effect):
    sheet = build_sheet(service, service.councils[top.id], effect)
    assert read_sheet(format_sheet(sheet), digest(encode(effect.get("charter", effect)))) == sheet
    return f"{format_effect_title(sheet, Language())}\n{describe_asked_effect(AskedEffect(sheet), Language())}"


def get_motion(service, top, entry):
    council = service.councils[top.id]
    return build_motion_answer(service, council, PeopleNames(service, council), council.motions[entry["reason"]])


def test_every_kind_of_effect_that_can_wait_has_words(valley, tmp_path):
    _, version = valley.adopt()
    valley.endorse(version)
    quay, head, lake = valley.seats[2], valley.world.council.head, found_named_commune("Lake", 2)
    keys = {"person": ID, "device": ID, "grant": 2 * ID, "possession": 2 * ID, "replaces": ID}
    tellers = valley.world.said[0].operation.body["tellers"]
    examples = {
        "votes there like a delegate": {"kind": "admit", "request": ID},
        "Remove Quay from Valley": {"kind": "remove", "membership": quay},
        "Give Quay new recovery words": {"kind": "rekey", "membership": quay, **keys},
        "Before: Our name is “Valley”.\n\nAfter: Our name is “Dale”.": change_charter(valley, name="Dale"),
        "One computer counts": {"kind": "tellers", "profile": head.profile, "tellers": tellers, "replaces": ID},
        "In Valley: Delete what someone wrote in": {"kind": "erase", "operation": version, "attachment": 1},
        "Quay: 7": {"kind": "shares", "shares": [[quay, 7]]},
        "Let Quay join Valley": {"kind": "seat", "application": quay},
        "Suspend the right of Quay": suspend(valley),
        "Restore the right of Quay": {**suspend(valley), "suspended": False},
        "new counting computers of Quay": {"kind": "believe", "seat": quay, "epoch": ID},
        "In Valley: Join Lake": {"kind": "join", "parent": lake.id},
        "In Valley: Go on without our lost decisions": {"kind": "resume", "after": ID},
        "In Valley: Leave Lake": {"kind": "part", "parent": lake.id},
        "our delegate in Lake": build_mandate(valley.world, lake.world, valley.people[0]),
        "In Valley: Answer “No”": {"kind": "instruct", "parent": lake.id, "ballot": ID, "split": [[1, 1, "no"]]},
        "Let Lake decide “roads”": {"kind": "hand-up", "parent": lake.id, "matter": "roads", "handed": True},
        "Take “roads” back from Lake": {"kind": "hand-up", "parent": lake.id, "matter": "roads", "handed": False},
    }
    covered = {effect["kind"] for effect in examples.values()}
    for kind in get_args(Effect):
        if kind.__struct_config__.tag not in covered:
            assert not has_to_wait(head, kind(**dict.fromkeys(kind.__struct_fields__, ID)), by_ballot=False), kind
    with open_service(tmp_path, valley.world, lake.world) as service:
        for words, effect in examples.items():
            assert words in describe(service, valley, effect)


def test_a_charter_shows_what_the_communes_would_lose(valley, tmp_path):
    charter = valley.world.council.charter.data()
    examples = {
        "The communes lose the last word": {"endorsement": None},
        "The delegates decide everything else": {"rules": ["folkmoot/6"]},
        "After: Texts, rules and seats need three quarters": {
            "endorsement": {"threshold": ["at_least", 3, 4], "notice": 0}
        },
        "wait 1 minute and 17 seconds": {"durations": {**charter["durations"], "grace": 77}},
        "These rules are invalid": {"size": "large", "check": {"council": "?"}},
        "need a newer version": {"rules": ["folkmoot/99"]},
    }
    with open_service(tmp_path, valley.world) as service:
        for words, changes in examples.items():
            assert words in describe(service, valley, change_charter(valley, **changes))


@pytest.mark.slow
@pytest.mark.trio
@pytest.mark.parametrize(
    ("answer", "state", "above", "below"),
    [
        ("yes", "effective", "This took effect", "This took effect"),
        ("no", "lapsed", "did not go ahead", "nothing changes"),
    ],
)
async def test_both_councils_follow_an_effect_whatever_its_ballot_is_called(
    valley, tmp_path, answer, state, above, below
):
    entry, mill = valley.decide(suspend(valley)), valley.below[0]
    ballot = valley.ask(entry["subject"])
    top, id, motion = (
        f"//c/{format_operation_id(valley.id)}",
        format_operation_id(ballot),
        format_operation_id(entry["reason"]),
    )
    delegate, member = valley.people[0], mill.people[0]
    async with open_pages(tmp_path, mill.world) as hall:
        service = hall.node.service
        await service.submit([wire(one) for one in valley.world.said])
        for who, path in (
            *((member, path) for path in ("", f"/question/{id}", f"/federation/{format_operation_id(valley.id)}")),
            *((delegate, top + path) for path in ("", f"/question/{id}", f"/question/{motion}", "/decided")),
        ):
            page = await hall.page(who, path)
            assert "Suspend the right of Quay to vote" in page, path
            assert "Do you endorse it?" not in page, path
        assert "This is about Quay, so the other councils decide." in await hall.page(member, f"/question/{id}")
        assert "once enough of our communes agree" in await hall.page(delegate, f"{top}/m/{motion}")
        waiting = get_motion(service, valley, entry)
        assert (waiting.state, waiting.done, waiting.endorses) == ("waiting", None, entry["subject"].hex())
        assert get_endorsement(service, service.councils[valley.id], ballot).needed == 2

        valley.hear(ballot, {0: "yes", 1: answer})
        await service.submit([wire(one) for one in (*mill.world.said, *valley.world.said)])
        assert get_motion(service, valley, entry).state == state
        assert above in await hall.page(delegate, f"{top}/question/{motion}")
        for path in (f"/question/{id}", "/decided"):
            assert below in await hall.page(member, path)
        for path, words in (
            (f"/m/{motion}", "Decided: Suspend the right of Quay"),
            ("/decided", ">Suspend the right of Quay to vote<"),
        ):
            assert (words in await hall.page(delegate, top + path)) == (answer == "yes")


def test_each_motion_keeps_its_own_outcome(valley, tmp_path):
    refused = valley.decide(suspend(valley))
    valley.endorse(refused["subject"], {})
    repeated = valley.decide(suspend(valley))
    impossible = valley.decide({"kind": "part", "parent": ID})
    lapse = valley.endorse(impossible["subject"])
    replaced, renamed = (valley.decide(change_charter(valley, name=name)) for name in ("Dale", "Glen"))
    valley.endorse(renamed["charter"], {})
    valley.endorse(renamed["charter"])
    with open_service(tmp_path, valley.world) as service:
        for entry, expected in (
            (refused, ("lapsed", "too few of our communes agreed", "returned", True)),
            (repeated, ("waiting", None, "waits", False)),
            (impossible, ("lapsed", lapse["why"], "lapsed", True)),
            (replaced, ("lapsed", "we have since decided otherwise", "lapsed", True)),
            (renamed, ("effective", None, "in force", True)),
        ):
            motion, asked = (
                get_motion(service, valley, entry),
                get_endorsement(service, service.councils[valley.id], entry["reason"]),
            )
            assert (motion.state, motion.why, asked.state, asked.closed) == expected
            assert motion.gone is None


@pytest.mark.slow
def test_a_relay_has_to_carry_the_effect_that_it_asks_about(valley, tmp_path_factory):
    region, world = found_federation(found_named_commune("Coast", 2), valley, name="Region"), valley.world
    subject = region.decide(suspend(region, 0))["subject"]
    question = region.ask(subject, deadline=world.clock + 86_400_000)
    with open_service(tmp_path_factory.mktemp("teller"), region.world) as service:
        top = service.councils[region.id]
        _, honest = word_question(service, top, subject, top.ballot_box.ballots[question])
        other = format_sheet(build_sheet(service, top, suspend(region, 1)))
    bare = valley.ask(subject, effect={"kind": "instruct", "parent": region.id, "ballot": question})
    body, relays = {**world.council.ballot_box.ballots[bare].body.data(), "text": 1}, []
    for text in (honest, other, honest[:-9]):
        envelope = world.draft(world.teller.seed, "ballot.open", body, contents=(attachment("Tea?"), attachment(text)))
        world.insert(envelope)
        relays.append(envelope.operation.id)
    with open_service(tmp_path_factory.mktemp("tellers"), world, region.world) as service:
        ballots = service.councils[valley.id].ballot_box.ballots
        assert [check_relay(service, ballots[id]) for id in (*relays, bare)] == [True, False, False, False]
    with open_service(tmp_path_factory.mktemp("commune"), world) as service:
        first, *forged = (get_endorsement(service, service.councils[valley.id], id) for id in relays)
        assert first.title == "'Stop Coast from voting in Region for now'"
        assert "cannot compare it with the original" in first.text
        assert all(one.kind != "suspend" for one in forged)


@pytest.mark.trio
async def test_an_admission_by_ballot_is_not_shown_as_done_or_asked_again_while_it_waits(valley, tmp_path):
    world, delegate = valley.world, valley.people[0]
    request = request_to_join(world, Person("Zoe"))
    async with open_pages(tmp_path, world) as hall:
        service = hall.node.service
        council = service.councils[valley.id]
        assert "Zoe wants to join" in await hall.page(delegate)
        effect = {"kind": "admit", "request": request}
        ballot = open_ballot(world, valley.tellers, {"rule": "majority-simple/1"}, effect=effect)
        for person in valley.people:
            cast_in_ballot(world, ballot, person, "yes")
        valley.count(ballot)
        await hall.hears()
        assert "Zoe wants to join" not in await hall.page(delegate)
        assert "once enough of our communes agree" in await hall.page(delegate, "/us")
        result = build_ballot_result(service, council, council.ballot_box.ballots[ballot])
        assert result.words.startswith("Not in force yet")

        question = valley.ask(bytes.fromhex(result.endorses))
        await hall.hears()
        assert not is_impersonal_item(council, PeopleNames(service, council), question), "her name stays out of chats"
        valley.hear(question)
        await hall.hears()
        result = build_ballot_result(service, council, council.ballot_box.ballots[ballot])
        assert result.endorses is None
        assert result.words.startswith("Adopted")
        assert result.effect.startswith("Zoe ")
