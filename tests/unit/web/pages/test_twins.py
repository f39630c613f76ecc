"""Tests of how the pages and the API show equal motions, motions that lack shares, and several applicants."""

from pathlib import Path

import pytest

from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.views.messages.json_data import is_same_effect
from folkmoot.views.messages.motions.effect_wording import word_effect
from folkmoot.views.messages.motions.motion_status import SHARES_NOTE
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.pending.registry import list_pending_items
from folkmoot.views.queries.federation.instructions import list_proposed_instructions
from folkmoot.views.queries.motions.assent_operations import build_assent_plan
from folkmoot.views.queries.motions.motions import list_motions
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import Person, seed
from tests.support.federations.delegate_federations import read_part
from tests.support.federations.federations import decide, found_test_commune, submit_application
from tests.support.pages.meeting_gestures import press_gesture
from tests.support.pages.page_client import open_pages
from tests.vectors.council_histories import PunctualWitness, run_tellers
from tests.vectors.rule_cases import ADA, BEN, CYD, DAN, EVA, adoption_effect, office_effect
from tests.vectors.share_rules import build_rekey, found_owners
from tests.vectors.twin_rules import found_five, move_apart

pytestmark = pytest.mark.trio
TOGETHER = "asked for the same thing, and are counted together."


async def test_twins_are_shown_and_withdrawn_as_one_motion(tmp_path: Path) -> None:
    cases = found_five()
    effect, ben = office_effect("Cook", cases.membership(ADA)), cases.membership(BEN)
    first = cases.move(BEN, effect)
    second = cases.say(CYD, "motion.move", {"effect": effect, "reason": 0}, texts=("Her soup is good.",))
    cases.assent(BEN, second)
    cases.say(EVA, "comment.write", {"on": second, "text": 0}, (second,), texts=("And her bread.",))
    async with open_pages(tmp_path / "home", cases) as hall:
        service = hall.hall.service
        council = service.councils[cases.council.id]
        for id in (first, second):
            page = read_part(await hall.page(DAN, f"/m/{format_operation_id(id)}"))
            assert all(text in page for text in (TOGETHER, "2 agree.", "Her soup is good.", "And her bread."))
            assert len(build_assent_plan(service, council, id, cases.membership(DAN)).assent) == 1
        (listed,) = [motion for motion in list_motions(service, council) if motion.state == "open"]
        assert (listed.yes, len(listed.twins), [assent.counts for assent in listed.assents]) == (2, 1, [True, True])
        items = [item for item in list_pending_items(service, council, None) if item.needed]
        assert [(item.id, item.agree) for item in items] == [(listed.motion, 2)]

        plan = build_assent_plan(service, council, first, ben)
        assert (plan.assent, len(plan.given)) == ([], 1)
        cases.say(BEN, "motion.withdraw", {"assent": first}, (first,))
        await hall.hears()
        page = read_part(await hall.page(BEN, f"/m/{format_operation_id(first)}"))
        assert ("1 agrees." in page, TOGETHER in page, "I agree" in page) == (True, False, True)

        cases.assent(DAN, second)
        cases.move(EVA, effect)
        cases.epoch()
        await hall.hears()
        page = read_part(await hall.page(CYD, f"/m/{format_operation_id(second)}"))
        assert all(text in page for text in (TOGETHER, "3 of us agreed.", "And her bread."))
        assert [item for item in list_pending_items(service, council, None) if item.needed] == []
        assert [motion.state for motion in list_motions(service, council) if motion.kind == "office"] == [
            "effective",
            "lapsed",
        ]


async def test_a_motion_that_cannot_be_shown_leaves_the_others_listed(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    cases = found_five()
    faulty, sound = (cases.move(BEN, office_effect(name, cases.membership(ADA))) for name in ("Cook", "Gardener"))

    def word_or_fail(*args):
        if args[-1] == faulty:
            raise ValueError("no words")
        return word_effect(*args)

    async with open_pages(tmp_path, cases) as hall:
        service = hall.hall.service
        monkeypatch.setattr("folkmoot.views.queries.motions.motions.word_effect", word_or_fail)
        listed = list_motions(service, service.councils[cases.council.id])
        assert [one.motion for one in listed if one.state == "open"] == [format_operation_id(sound)]
        assert service.faults.counts.pop("features") == 1
    assert "a motion: ValueError: no words" in caplog.text


async def test_backdated_twins_hide_no_reason(tmp_path: Path) -> None:
    cases = found_five()
    effect = {"kind": "remove", "membership": cases.membership(EVA)}
    own = [cases.say(EVA, "motion.move", {"effect": effect, "reason": 0}, texts=(f"A joke {n}.",)) for n in (1, 2)]
    real = cases.say(BEN, "motion.move", {"effect": effect, "reason": 0}, texts=("She took the till.",))
    other = cases.say(CYD, "motion.move", {"effect": effect, "reason": 0}, texts=("She never cooks.",))
    async with open_pages(tmp_path / "home", cases) as hall:
        service = hall.hall.service
        council = service.councils[cases.council.id]
        ben, cyd, eva = (PeopleNames(service, council).person(cases.membership(who)).name for who in (BEN, CYD, EVA))
        supporters = sorted(
            [f"{ben} gives this reason She took the till.", f"{cyd} gives this reason She never cooks."],
            key=str.casefold,
        )
        expected = [*supporters, f"{eva} gives this reason A joke 1.", f"{eva} gives this reason A joke 2."]
        page = read_part(await hall.page(DAN, f"/m/{format_operation_id(own[0])}"))
        assert eva not in page.partition(TOGETHER)[0].partition("?")[2]
        assert sorted(expected, key=page.index) == expected
        (item,) = [item for item in list_pending_items(service, council, None) if item.needed]
        assert (item.id, item.requests[0].by) == (format_operation_id(real), cases.membership(BEN))

        cases.assent(DAN, real)
        cases.assent(ADA, real)
        cases.epoch()
        cases.assent(DAN, other)  # This opens the twin again.
        await hall.hears()
        page = read_part(await hall.page(DAN, f"/m/{format_operation_id(real)}"))
        assert ("We decided this" in page, all(text.replace("gives", "gave") in page for text in expected)) == (
            True,
            True,
        ), page


@pytest.mark.parametrize("rules", ["folkmoot/5", "folkmoot/6"])
async def test_members_are_led_to_one_spelling(tmp_path: Path, rules: str) -> None:
    cases = found_five(rules)
    ada, dan = cases.membership(ADA), cases.membership(DAN)
    best = cases.decide(office_effect("Cook", ada), BEN, CYD)
    other = cases.say(DAN, "motion.move", {"effect": office_effect("cook", ada), "reason": 0}, texts=("Good soup.",))
    async with open_pages(tmp_path / "home", cases) as hall:
        service, path = hall.hall.service, f"/m/{format_operation_id(best)}"
        council = service.councils[cases.council.id]
        for who in (dan, cases.membership(EVA)):
            assert build_assent_plan(service, council, other, who).assent == [format_operation_id(best)]
        assert build_assent_plan(service, council, best, dan).given == [format_operation_id(other)]
        asking = [item.id for item in list_pending_items(service, council, None) if item.needed and item.requests]
        assert asking == [format_operation_id(best)]
        await hall.page(DAN, f"/m/{format_operation_id(other)}")
        assert hall.headers["location"].endswith(path)
        page = read_part(await hall.page(DAN, path))
        assert all(text in page for text in ("Good soup.", "counted separately", "Withdraw my agreement")), page

        cases.assent(DAN, best)
        cases.epoch()
        await hall.hears()
        assert sorted(one.state for one in list_motions(service, council) if one.kind == "office") == [
            "effective",
            "lapsed",
        ]


async def test_another_spelling_does_not_keep_a_holder_in_office(tmp_path: Path) -> None:
    cases = found_five()
    ada, dan = cases.membership(ADA), cases.membership(DAN)
    cases.decide(office_effect("Cook", cases.membership(EVA)), ADA, BEN, CYD)
    cases.decide(office_effect("Treasurer", ada), ADA, BEN, CYD)
    cases.epoch()
    real, of_fund = (cases.move(BEN, office_effect(name, ada)) for name in ("Cook", "treasurer"))
    decoy = cases.decide(office_effect("Cook\u200b", ada), EVA, CYD)
    async with open_pages(tmp_path / "home", cases) as hall:
        service = hall.hall.service
        council = service.councils[cases.council.id]
        assert build_assent_plan(service, council, real, dan).assent == [format_operation_id(real)]
        assert "I agree" in await hall.page(DAN, f"/m/{format_operation_id(real)}")
        assert "I agree" in await hall.page(DAN, f"/m/{format_operation_id(of_fund)}")
        assert "in another spelling" in await hall.page(DAN, f"/m/{format_operation_id(decoy)}")


async def test_another_spelling_does_not_stop_members_from_taking_a_subject_back() -> None:
    cases, parent = found_five(), bytes(32)
    handed = {"kind": "hand-up", "parent": parent, "matter": "water", "handed": True}
    for effect in ({"kind": "join", "parent": parent}, handed):
        cases.decide(effect, ADA, BEN, CYD, DAN)
        cases.epoch()
    real = cases.move(BEN, {**handed, "handed": False})
    cases.decide({**handed, "matter": "Water", "handed": False}, EVA, CYD)
    assert not group_twins(cases.council).is_variant(real)


async def test_members_are_led_to_one_application_of_a_council(tmp_path: Path) -> None:
    cases, (child, people) = found_five(), found_test_commune("Mill")
    decide(child, people, {"kind": "join", "parent": cases.council.id})
    applications = [submit_application(cases, who, child) for who in (BEN, CYD)]
    other, best = (
        cases.move(who, {"kind": "seat", "application": id}, (id,))
        for who, id in zip((BEN, CYD), applications, strict=True)
    )
    cases.assent(DAN, best)
    async with open_pages(tmp_path / "home", cases) as hall:
        service = hall.hall.service
        council = service.councils[cases.council.id]
        _, draft = await hall.press(BEN, f"/communes/{format_operation_id(child.council.id)}", {})
        assert (
            draft["motions"]
            == build_assent_plan(service, council, other, cases.membership(BEN)).assent
            == [format_operation_id(best)]
        )
        _, again = await hall.press(DAN, f"/communes/{format_operation_id(child.council.id)}", {})
        assert (again["motions"], again["moves"]) == ([], False)
        assert (await hall.page(BEN, "/communes")).count("Take a look") == 1
        cases.assent(BEN, best)
        cases.epoch()
        await hall.hears()
        assert [one for one in list_motions(service, council) if one.state == "open"] == []


async def test_equal_instructions_keep_all_reasons() -> None:
    cases, parent = found_five(), bytes(32)
    cases.decide({"kind": "join", "parent": parent}, ADA, BEN, CYD, DAN)
    cases.epoch()
    for who, why in ((BEN, "It is cheap."), (CYD, "It is near."), (DAN, "")):
        cases.move(who, {"kind": "instruct", "parent": parent, "ballot": parent, "split": [[1, 1, "yes"]], "why": why})
    (choice,) = list_proposed_instructions(cases.council, parent)
    assert (sorted(choice.reasons), len(choice.apart)) == (["It is cheap.", "It is near."], 2)


async def test_terms_that_end_on_the_same_date_are_the_same() -> None:
    def build(days: float) -> dict[str, object]:
        return {"kind": "mandate", "parent": "", "delegates": [], "since": 0, "until": int(days * 86_400_000)}

    assert [is_same_effect(build(a), build(b)) for a, b in ((30, 30.4), (30, 31), (1, 1.4))] == [True, False, False]


async def test_groups_are_computed_once_for_each_change() -> None:
    cases = found_five()
    effect = office_effect("Cook", cases.membership(ADA))
    first, second = move_apart(cases, effect, BEN, CYD)
    groups = group_twins(cases.council)
    assert (group_twins(cases.council) is groups, groups.get_lead(second)) == (True, first)
    cases.say(BEN, "motion.withdraw", {"assent": first}, (first,))
    assert group_twins(cases.council).get_lead(first) == second


async def test_newer_rules_are_offered_with_warnings(tmp_path: Path) -> None:
    cases = found_five("folkmoot/5")
    cases.enrol_node(BEN)
    child, people = found_test_commune("Mill")
    decide(child, people, {"kind": "join", "parent": cases.council.id})
    cases.decide({"kind": "seat", "application": submit_application(cases, ADA, child)}, ADA, BEN, CYD)
    cases.epoch()
    warnings = ("may be too old for this", "could no longer take part here")
    async with open_pages(tmp_path / "away", cases) as hall:
        offer = read_part(await hall.page(DAN, "/rules/change?rule=rules"))
        assert ("Check again when it is." in offer, "Propose and agree" in offer) == (True, False)
    teller = cases.teller
    async with open_pages(tmp_path / "home", cases, keys=NodeKeys(seed("node", teller.name), teller.seed)) as hall:
        offer = read_part(await hall.page(DAN, "/rules/change?rule=rules"))
        assert all(text in offer for text in (*warnings, "Propose and agree")), offer
        motion = cases.move(DAN, cases.amend(rules=["folkmoot/6"]))
        await hall.hears()
        page = read_part(await hall.page(EVA, f"/m/{format_operation_id(motion)}"))
        assert all(text in page for text in warnings), page


async def test_older_rules_ask_for_each_equal_motion(tmp_path: Path) -> None:
    cases = found_five("folkmoot/5")
    motions = move_apart(cases, office_effect("Cook", cases.membership(ADA)), BEN, CYD, DAN)
    async with open_pages(tmp_path / "home", cases) as hall:
        service, ben = hall.hall.service, cases.membership(BEN)
        council = service.councils[cases.council.id]
        asking = [item.id for item in list_pending_items(service, council, None) for one in item.requests if ben in one.members]  # fmt: skip
        assert sorted(asking) == sorted(map(format_operation_id, motions[1:]))
        assert "I agree" in await hall.page(BEN, f"/m/{asking[0]}")
        assert sorted(build_assent_plan(service, council, motions[0], ben).assent) == sorted(asking)


async def test_one_assent_covers_twins_for_a_text_or_an_applicant(tmp_path: Path) -> None:
    cases = found_five()
    text, request = cases.proposal(ADA), cases.request(cases.invite(ADA), Person("Fay"))
    move_apart(cases, adoption_effect(text), BEN, CYD)
    move_apart(cases, {"kind": "admit", "request": request}, BEN, CYD)
    async with open_pages(tmp_path / "home", cases) as hall:
        service = hall.hall.service
        council = service.councils[cases.council.id]
        for id in (text, request):
            plans = [build_assent_plan(service, council, id, cases.membership(who)) for who in (CYD, DAN)]
            assert [(len(plan.assent), len(plan.given)) for plan in plans] == [(0, 1), (1, 0)]
        assert "Agreed so far: 2 of 3 needed." in await hall.page(DAN, "/us")


async def test_several_applicants_are_answered_together(tmp_path: Path) -> None:
    cases = found_five()
    invitation = cases.invite(ADA, uses=3)
    first, *others = (cases.request(invitation, Person(name)) for name in ("Fay", "Gil", "Hal"))
    cases.move(BEN, {"kind": "admit", "request": first}, (first,))
    async with open_pages(tmp_path / "home", cases) as hall:
        offered = (await hall.page(BEN, "/us")).partition('data-act="gather" data-requests="')[2].partition('"')[0]
        assert sorted(offered.split()) == sorted(map(format_operation_id, others))


async def test_pages_say_when_shares_are_missing(tmp_path: Path) -> None:
    cases = found_owners()
    rekey = cases.decide(build_rekey(cases, ADA), BEN, CYD, DAN, EVA)
    change = cases.amend(purpose="to sell the roof")
    motion = cases.decide(change, BEN, CYD, DAN, EVA)
    started = cases.decide({"kind": "remove", "membership": cases.membership(ADA)}, BEN, CYD)
    cases.decide({"kind": "admit", "request": cases.request(cases.invite(BEN), Person("Fay"))}, BEN, CYD, DAN)
    ballot = cases.ask(change)
    cases.count(ballot, [cases.cast(who, ballot, "yes") for who in (BEN, CYD, DAN, EVA)])
    cases.epoch()
    async with open_pages(tmp_path / "home", cases) as hall:
        page = read_part(await hall.page(BEN, f"/m/{format_operation_id(rekey)}"))
        assert all(text in page for text in ("This needs more shares, or a vote.", "400 of 1000", "Put it to a vote"))
        page = read_part(await hall.page(ADA, f"/m/{format_operation_id(motion)}"))
        assert ("this needs more shares." in page, "I agree" in page, "Put it to a vote" in page) == (True, True, False)  # fmt: skip
        for path in ("/proposals", "/us"):
            page = read_part(await hall.page(EVA, path))
            assert ("this needs more shares." in page, "more needed" in page, "of 4 needed" in page) == (
                True,
                False,
                False,
            )
        page = read_part(await hall.page(DAN, f"/m/{format_operation_id(started)}"))
        assert ("and need more than half" in page, "If you agree, it is decided" in page) == (True, False)
        assert (b"is counted too" in hall.data, b"always enough" in hall.data) == (True, False)
        assert "Everyone has answered, but this needs more shares" in await hall.page(BEN)
        for path in ("/rules?notice=3", "/assembly/shares", f"/us/{format_operation_id(cases.membership(DAN))}"):
            assert SHARES_NOTE in await hall.page(BEN, path), path
        assert "but it needs more shares." in await hall.page(BEN, f"/b/{format_operation_id(ballot)}")


async def test_a_member_without_shares_is_not_asked_to_agree(tmp_path: Path) -> None:
    cases = found_owners()
    cases.decide({"kind": "shares", "shares": [[cases.membership(EVA), 0]]}, ADA, BEN, CYD, DAN)
    cases.epoch()
    motion = cases.move(BEN, office_effect("Cook", cases.membership(BEN)))
    text = cases.say(BEN, "proposal.open", {"title": 0, "text": 1}, texts=("A roof", "We mend it."))
    terms = {"question": {"rule": "majority-simple/1"}, "title": 0, "deadline": cases.clock + 86_400_000}
    ballot = cases.say(BEN, "ballot.open", {"epoch": cases.council.head.digest, **terms}, texts=("A stove?",))
    run_tellers(cases, [TellerTasks(cases.council, cases.teller.seed, PunctualWitness())], 1)
    called = cases.say(BEN, "meet.call", {"at": cases.clock})
    cases.say(BEN, "meet.hold", {"on": called, "begun": cases.clock}, (called,))
    meeting = f"/meet/{format_operation_id(called)}"
    async with open_pages(tmp_path / "home", cases) as hall:
        for gesture in ({"does": "lead"}, {"does": "point", "what": format_operation_id(motion)}):
            assert (await press_gesture(hall, BEN, f"{meeting}/live", gesture))[0] == 200
        for who in (DAN, EVA):
            await press_gesture(hall, who, f"{meeting}/live", {"does": "come", "what": "room"})
        for path in (f"/b/{format_operation_id(ballot)}", "/new?what=proposal", meeting):
            assert ["You have no shares" in await hall.page(who, path) for who in (DAN, EVA)] == [False, True]
        assert "1 of 4 agree." in await hall.page(DAN, "/proposals")
        for path in (f"/m/{format_operation_id(motion)}", f"/p/{format_operation_id(text)}"):
            pages = [read_part(await hall.page(who, path)) for who in (DAN, EVA)]
            assert [("I agree" in page, "You have no shares" in page) for page in pages] == [
                (True, False),
                (False, True),
            ]
        assert [format_operation_id(motion) in await hall.page(who) for who in (DAN, EVA)] == [True, False]
