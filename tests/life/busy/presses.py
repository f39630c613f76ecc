"""What people try. The first of them looks for the button, and the engine decides.

Everyone who takes part says yes.
"""

from base64 import b64decode
from collections.abc import Callable, Sequence
from operator import attrgetter
from typing import Any, Final

import cbor2

from folkmoot.views.queries.federation.instructions import own_instruction
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.operations.kinds import Remove
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.life.busy.councils import BusyCommune, BusyCouncil, BusyFederation
from tests.life.busy.phones import Phones, list_forms, list_links, open_planned_ballot, sign, sign_motion, vote
from tests.life.page_elements import Element
from tests.support.councils.real_charters import DAY, PLAIN, build_adoption
from tests.support.councils.small_councils import Person
from tests.support.federations.federations import build_mandate

__all__ = [
    "EVERYONE",
    "change_rules",
    "decide_federal_text",
    "decide_text",
    "fill_mandates",
    "finish_removals",
    "force_repairs",
    "recall",
    "repair_seats",
    "tidy",
]

Turnout = Callable[[BusyCommune], Sequence[Person]]
"""Returns those of a commune who take part this time."""
EVERYONE: Final[Turnout] = attrgetter("remaining")


async def decide_text(phones: Phones, council: BusyCouncil, people: Sequence[Person]) -> bytes | None:
    """Propose a text, and put it to a vote if too few agree. Return its id, or None if no one takes part."""
    if not people:
        return None
    words = (f"Text {len(council.world.said)}", "We share a trailer.")
    text = sign(council, people[0], "proposal.open", {"title": 0, "text": 1}, texts=words)
    motion = sign_motion(council, people, build_adoption(text), text)
    phones.wait()
    if motion not in council.council.settled:
        phones.wait(1000 * council.council.charter.durations.discussion + DAY)
        page = await phones.read(council, people[0], f"/p/{format_operation_id(text)}")
        if any("/new?about=" in link for link in list_links(page)):
            _hold_vote(phones, council, people, 5, text, effect=build_adoption(text), proposal=text, pins=[text])
            if council.council.head.is_version_in_force(text):
                phones.note(council, "adopts a text by a vote")
    return text


def _hold_vote(
    phones: Phones, council: BusyCouncil, people: Sequence[Person], days: int, *needs: bytes, **terms: Any
) -> None:
    body = {"title": 0, "question": PLAIN, "deadline": phones.now + days * DAY, **terms}
    plan = {"needs": map(format_operation_id, needs), "texts": ["Shall we?"]}
    vote(council, people, open_planned_ballot(council, people[0], body, plan))
    phones.wait((days + 1) * DAY)


async def change_rules(phones: Phones, commune: BusyCommune) -> int | None:
    """Collect signatures for a new rule, one by one.

    Return how many of the remaining members were not needed, or None if it fails.
    """
    first, before = commune.remaining[0], commune.council.charter
    page = await phones.read(commune, first, "/rules/change?rule=durations.notice&value=5&unit=86400")
    for effect in filter(None, (one.attributes.get("data-effect") for one in page.select("div"))):
        motion = sign_motion(commune, [first], decode(bytes.fromhex(effect), len(effect)))
        for signed, who in enumerate(commune.remaining, 1):
            if who != first:
                sign(commune, who, "motion.assent", {"motion": motion}, motion)
            phones.wait()
            if commune.council.charter != before:
                return len(commune.remaining) - signed
    return None


async def tidy(phones: Phones, commune: BusyCommune, people: Sequence[Person]) -> int:
    """Call the quiet, and ask to remove those who have gone, down to the minimum size. Return how many were ticked."""
    if not people or not (gone := commune.list_gone()):
        return 0
    forms = list_forms(await phones.read(commune, people[0], "/margin"), "tidyRoll")
    boxes = [box.attributes for form in forms for box in form.select("input") if box.attributes["name"] == "left"]
    room = len(commune.council.head.members) - commune.council.charter.size.min
    ticked = [box for box in boxes if parse_operation_id(box["value"]) in gone][:room]
    for box in ticked:
        member = parse_operation_id(box["value"])
        if "data-motion" in box:
            motion = parse_operation_id(box["data-motion"])
            for who in people:
                sign(commune, who, "motion.assent", {"motion": motion}, motion)
        else:
            sign_motion(commune, people, {"kind": "remove", "membership": member}, member)
    phones.wait()
    if commune.list_gone() != gone:
        phones.note(commune, "tidies its roll")
    return len(ticked)


async def finish_removals(phones: Phones, commune: BusyCommune) -> None:
    """Let all who remain agree to the open removals. These may have assents of people who have gone since."""
    council, gone = commune.council, commune.list_gone()
    for link in list_links(await phones.read(commune, commune.remaining[0], "/margin")):
        motion = council.pending().motions.get(parse_operation_id(link.rpartition("/")[2])) if "/m/" in link else None
        if motion is not None and isinstance(motion.effect, Remove):
            signed, members = council.count(motion).yes, council.head.persons()
            others = [who for who in commune.remaining if members[who.key] not in signed]
            if others and list_forms(await phones.read(commune, others[0], link), "agree"):
                for who in others:
                    sign(commune, who, "motion.assent", {"motion": motion.id}, motion.id)
    phones.wait()
    if commune.list_gone() != gone:
        phones.note(commune, "finishes an old removal")


async def decide_federal_text(phones: Phones, valley: BusyFederation, turnout: Turnout) -> bool:
    """Let the delegates put a text to the communes, and return whether it comes into force."""
    text = await decide_text(phones, valley, valley.list_delegates())
    await _endorse(phones, valley, turnout)
    has_passed = text is not None and valley.council.head.is_version_in_force(text)
    phones.note(valley, "a federal text passes" if has_passed else "a federal text fails")
    return has_passed


async def _endorse(phones: Phones, valley: BusyFederation, turnout: Turnout) -> None:
    for subject in valley.list_unasked():
        ballot = valley.ask_communes(subject)
        for commune in valley.list_awake():
            await _answer(phones, commune, turnout(commune), format_operation_id(ballot))
        phones.wait()
        key = (valley.council.id, ballot)
        undecided = [one for one in valley.communes if not own_instruction(one.council, *key)]
        phones.wait(6 * DAY)
        for commune in undecided:
            if own_instruction(commune.council, *key):
                phones.note(commune, "answers by the votes of a few")
            elif commune.seat in valley.council.ballot_box.ballots[ballot].obedience():
                phones.note(commune, "answers by a lead")
        phones.wait(2 * DAY)


async def _answer(phones: Phones, commune: BusyCommune, people: Sequence[Person], question: str) -> None:
    """Let each of these people press *Yes* once. The third and later ones sign the second one's plan."""
    forms = list_forms(await phones.read(commune, people[0], f"/question/{question}"), "tell") if people else []
    for group in filter(None, (people[:1], people[1:]) if forms else ()):
        who = group[0]
        plan = await phones.plan(commune, who, f"/asked/{question}", choice="yes")
        if "data-votes" in forms[0].attributes:
            votes = await phones.plan(commune, who, f"/asked/{question}/votes", answer="yes")
            if opening := votes["opening"]:
                vote(
                    commune, group, open_planned_ballot(commune, who, cbor2.loads(b64decode(opening["body"])), opening)
                )
            for ballot in votes["ballots"]:
                vote(commune, group, parse_operation_id(ballot))
        if effect := plan["effect"]:
            sign_motion(commune, group, effect | {name: bytes.fromhex(effect[name]) for name in ("parent", "ballot")})
        for motion in map(parse_operation_id, plan["assent"]):
            for who in group:
                sign(commune, who, "motion.assent", {"motion": motion}, motion)


async def fill_mandates(phones: Phones, valley: BusyFederation, turnout: Turnout) -> None:
    """Let delegates put a further term to a vote, and someone stand wherever there is no delegate."""
    renewals = []
    for commune in valley.list_awake():
        delegate, before = valley.find_delegate(commune), commune.council.head.mandates.get(valley.council.id)
        if delegate and before.until > phones.now + 14 * DAY:
            continue
        who = delegate or commune.remaining[0]
        people = [who, *(other for other in turnout(commune) if other != who)]
        page = await phones.read(commune, who, f"/federation/{valley.id}/delegate")
        if _offers_vote(page, "renewMandate"):
            assert delegate is None or _offers_vote(page, "recall"), "a vote can renew a mandate, but not end it"
            await _put_to_vote(phones, commune, people, f"/renewal/{valley.id}")
            renewals.append((commune, before))
        elif forms := [form for form in list_forms(page, "candidate") if "data-after" not in form.attributes]:
            device, until = len(commune.world.said), int(forms[0].attributes["data-until"])
            sign_motion(
                commune,
                people,
                build_mandate(commune.world, valley.world, who, device=device, since=phones.now, until=until),
            )
            commune.run_teller()
            if commune.council.head.mandates.get(valley.council.id) != before:
                valley.devices[who.key] = device
                phones.note(commune, "chooses a delegate")
    phones.wait(6 * DAY)
    for commune, before in renewals:
        is_renewed = commune.council.head.mandates[valley.council.id].until > before.until
        phones.note(commune, "renews a mandate by a vote" if is_renewed else "lets a mandate expire")


async def recall(phones: Phones, valley: BusyFederation, commune: BusyCommune, people: Sequence[Person]) -> None:
    """Put the recall of a commune's delegate to a vote."""
    if not people or valley.find_delegate(commune) is None:
        return
    page = await phones.read(commune, people[0], f"/federation/{valley.id}/delegate")
    assert _offers_vote(page, "recall"), "a recall cannot be put to a vote"
    person = list_forms(page, "recall")[0].attributes["data-person"]
    await _put_to_vote(phones, commune, people, f"/recall/{valley.id}/{person}")
    phones.wait(6 * DAY)
    if valley.find_delegate(commune) is None:
        phones.note(commune, "recalls its delegate by a vote")


def _offers_vote(page: Element, action: str) -> bool:
    return any(
        one.attributes.get("value") == "vote" for form in list_forms(page, action) for one in form.select("button")
    )


async def _put_to_vote(phones: Phones, commune: BusyCommune, people: Sequence[Person], path: str) -> None:
    plan = await phones.plan(commune, people[0], f"{path}/vote")
    vote(commune, people, open_planned_ballot(commune, people[0], cbor2.loads(bytes.fromhex(plan["body"])), plan))


async def repair_seats(phones: Phones, valley: BusyFederation) -> int:
    """Let everyone try to accept new tellers, and to suspend communes that cannot answer.

    Return how many tries failed.
    """
    failures = 0
    for kind, path, is_needed, event in (
        ("believe", "/unheard", valley.is_unheard, "is believed"),
        ("suspend", f"/federation/{valley.id}/margin", valley.needs_suspension, "is suspended"),
    ):
        for commune in filter(is_needed, valley.communes):
            if await _propose_about_seat(phones, valley, commune, kind, path):
                await _endorse(phones, valley, EVERYONE)
                failures += is_needed(commune)
                phones.note(commune, f"the try to {kind} it fails" if is_needed(commune) else event)
    return failures


async def force_repairs(phones: Phones, valley: BusyFederation) -> bool:
    """Put each repair to a vote without a button, as a terminal can. Return whether one of them passes."""
    for commune in valley.communes:
        for is_needed, effect in (
            (valley.is_unheard, {"kind": "believe", "epoch": commune.rescued}),
            (valley.needs_suspension, {"kind": "suspend", "suspended": True}),
        ):
            if is_needed(commune) and valley.list_delegates():
                _hold_vote(phones, valley, valley.list_delegates(), 8, effect={**effect, "seat": commune.seat})
                await _endorse(phones, valley, EVERYONE)
                if not is_needed(commune):
                    return True
    return False


async def _propose_about_seat(
    phones: Phones, valley: BusyFederation, commune: BusyCommune, kind: str, path: str
) -> bool:
    """Let the delegates back an effect on a commune's seat, and return whether the page offered any of them a way."""
    delegates = valley.list_delegates()
    for who in [one for one in delegates if one not in commune.remaining][:1]:
        page, people = await phones.read(valley, who, path), [who, *(one for one in delegates if one != who)]
        for form in list_forms(page, "allow", "voteOnEffect"):
            effect = cbor2.loads(bytes.fromhex(form.attributes["data-effect"]))
            if (effect["kind"], effect.get("seat")) == (kind, commune.seat):
                if "data-days" in form.attributes:
                    _hold_vote(phones, valley, people, int(form.attributes["data-days"]), effect=effect)
                else:
                    sign_motion(valley, people, effect)
                    phones.wait()
                return True
        for motion in (parse_operation_id(link.rpartition("/")[2]) for link in list_links(page) if "/m/" in link):
            effect = valley.council.motions[motion].body.effect.data()
            if (effect["kind"], effect.get("seat")) == (kind, commune.seat):
                for delegate in people:
                    sign(valley, delegate, "motion.assent", {"motion": motion}, motion)
                phones.wait()
                return True
    return False
