"""Build the test vectors of effects, texts and charters that wait for the member councils (15.6)."""

from typing import Any, Final

import msgspec

from folkmoot_protocol.council import lapse_reasons as reasons
from folkmoot_protocol.council.charter import GROUP_RULES
from tests.support.councils.small_councils import Teller, seed
from tests.support.federations.federations import make_delegate
from tests.vectors.chosen_people import choose, sign_acceptance
from tests.vectors.door_cases import DOOR_RULES
from tests.vectors.rule_cases import ADA, BEN, CYD, MAJORITY, adoption_effect, office_effect
from tests.vectors.share_rules import build_rekey
from tests.vectors.waiting_cases import PARENT, WaitingCases, build_upward

__all__ = ["waiting_limits_vector", "waiting_texts_vector", "waiting_vector"]

_ROADS: Final = build_upward("hand-up", matter="Roads", handed=True)
_INSTRUCTION: Final = build_upward("instruct", ballot=PARENT, allowed=["no"])


def _build_mandate(cases: WaitingCases, until: int = 1000) -> dict[str, Any]:
    delegate = msgspec.structs.asdict(make_delegate(ADA, cases.council.id, PARENT))
    return build_upward("mandate", delegates=[delegate], since=0, until=until)


def waiting_vector() -> dict[str, Any]:
    """Return the vector of a federation with one commune, which endorses and refuses effects."""
    cases = WaitingCases.federate(rules=[DOOR_RULES, GROUP_RULES])
    choice = choose(cases, ADA, CYD)
    cases.enact(cases.apply_for_seat("mill"))
    cases.insert(sign_acceptance(cases, choice, CYD))
    cases.expect("15.6, referred: a founder's choice admits no one once there are seats")
    for add_cases in (_add_joining, _add_exemptions, _add_answers, _add_rivals, _add_final_state):
        add_cases(cases)
    return cases.describe("Effects that wait for the member councils (15.6)")


def _add_joining(cases: WaitingCases) -> None:
    joining, roads = cases.refer(build_upward("join")), cases.refer(_ROADS)
    cases.answer(roads, mill="yes")
    cases.expect("15.6, join: an endorsed `hand-up` waits for it", "endorsed")
    cases.answer(joining, mill="no")
    cases.expect("15.6, join: it is refused, and what waited for it lapses", "returned", reasons.NOT_A_PARENT)
    joining, mandate = cases.refer(build_upward("join")), cases.refer(_build_mandate(cases))
    ballot = cases.answer(mandate, mill="yes")
    cases.expect("15.6, join: an endorsed `mandate` waits for it", "endorsed")
    cases.answer(mandate)
    cases.expect("15.6, join: a second answer changes nothing", reasons.SAME_DECIDED)
    cases.answer(joining, mill="yes")
    cases.expect("15.6, join: the mandate follows it, and names its own endorsement", "join", "mandate")
    assert (cases.entry["ballot"], cases.entry["endorsed"]) == (ballot, mandate)


def _add_exemptions(cases: WaitingCases) -> None:
    review = {"subject": PARENT, "text": "Why?"}
    effects = [
        office_effect("Cook"),
        {"kind": "form", "committee": "Yard", "remit": "the yard", "members": [cases.council.id]},
        {"kind": "reform", "committee": "Yard", "remit": "the garden"},
        {"kind": "dissolve", "committee": "Yard"},
        build_upward("ask", **review),
        build_upward("stay", **review),
        {"kind": "erase", "operation": cases.proposal(ADA), "attachment": 0},
    ]
    for effect in effects:
        cases.carry(effect)
    cases.expect("15.6, exempt: offices, committees, reviews and other erasures", *(one["kind"] for one in effects))
    cases.carry({"kind": "overrule", "ballot": PARENT})
    cases.carry({"kind": "answer", "question": PARENT, **review})
    cases.expect("15.6, exempt: `overrule` and `answer`", reasons.NOTHING_TO_OVERRULE, reasons.NO_OPEN_QUESTION)
    cases.vote(cases.ask(_INSTRUCTION), "yes")
    cases.expect("15.6, exempt: `instruct` by ballot", "instruct")


def _add_answers(cases: WaitingCases) -> None:
    subject = cases.refer({**_INSTRUCTION, "why": "", "split": []})
    assert cases.entry["effect"] == _INSTRUCTION
    cases.show("15.6, referred: `instruct` by motion, without the fields that have their defaults", cases.base)
    cases.carry(_INSTRUCTION)
    cases.expect("15.6, referred: an effect that waits already", reasons.SAME_DECIDED)
    cases.ask_councils(subject, breaks="15.6: an endorsement with another question", question=MAJORITY)
    cases.ask_councils(
        subject, breaks="15.6: an endorsement with a further field", weights=[[cases.seats["mill"], 2, 1]]
    )
    second, third = cases.ask_councils(subject), cases.ask_councils(subject)
    cases.answer(subject)
    cases.expect("15.6, refused: silence is a no", "returned")
    cases.count(second, [])
    cases.expect("15.6, refused: the effect waits no more", reasons.OTHER_VERSION_ADOPTED)
    cases.ask_councils(subject, breaks="15.6: the effect waits no more")
    cases.refer(_INSTRUCTION)
    cases.count(third, [])
    cases.expect("15.6, refused: a ballot from before the effect was referred again", reasons.TEXT_ADOPTED_AGAIN)
    cases.answer(subject, mill="yes")
    cases.expect("15.6, endorsed: the entry is the effect's own", "instruct")
    assert (cases.entry["ballot"], cases.entry["endorsed"]) == (PARENT, subject)
    cases.answer(cases.refer({"kind": "remove", "membership": PARENT}), mill="yes")
    cases.expect("15.6, endorsed: only then is the effect examined", reasons.MEMBERSHIP_ENDED)
    invitation = cases.invite(ADA)
    subject = cases.refer({"kind": "admit", "request": cases.request(invitation, BEN)})
    cases.say(ADA, "council.uninvite", {"invitation": invitation.id}, (invitation.id,))
    cases.answer(subject, mill="yes")
    cases.expect("15.6, endorsed: an invitation that was withdrawn after the delegates decided", "admit")


def _add_rivals(cases: WaitingCases) -> None:
    first, second = cases.refer(_build_mandate(cases, 2000)), cases.refer(_build_mandate(cases, 3000))
    assert cases.entry["supersedes"] == [first]
    cases.show("15.6, rivals: a referred effect supersedes one that waits", cases.base)
    cases.carry(build_upward("recall", person=ADA.key))
    cases.expect("15.6, rivals: `recall` is exempt, and supersedes a mandate", "recall")
    assert cases.entry["supersedes"] == [second]


def _add_final_state(cases: WaitingCases) -> None:
    other = {"parent": seed("another parent")}
    for effect in (
        build_rekey(cases, BEN),
        cases.appoint("1", Teller("barn")),
        build_upward("part"),
        build_upward("join", **other),
    ):
        cases.carry(effect)
    cases.expect("15.6, referred: `rekey`, `tellers`, `part` and `join`", *["referred"] * 4)
    cases.answer(cases.refer(_ROADS | other), mill="yes")
    cases.expect("9: `pending` has effects that are endorsed, and others", "endorsed")
    assert sorted(row[2] for row in cases.council.data()["pending"]) == [False] * 4 + [True]


def waiting_limits_vector() -> dict[str, Any]:
    """Return the vector of effects that are too deep or too many to wait."""
    cases = WaitingCases.federate("mill")
    deep = [[[[[[["no"]]]]]]]
    cases.carry({**_INSTRUCTION, "allowed": deep})
    cases.carry({**_INSTRUCTION, "allowed": [deep]})
    cases.expect("15.6, limits: eight levels, and nine", "referred", reasons.NESTED_TOO_DEEPLY)
    for number in range(64):
        cases.move(ADA, build_upward("hand-up", matter=str(number), handed=False))
    cases.expect("15.6, limits: 64 effects wait", *["referred"] * 63, reasons.TOO_MANY_WAITING)
    cases.carry(_INSTRUCTION)
    cases.expect("15.6, limits: a superseded effect makes room", "referred")
    cases.bring("mill", "part")
    cases.expect("15.6, unasked: the last seat has left", "carried", *["returned"] * 64)
    return cases.describe("The limits of waiting effects (15.6)")


def waiting_texts_vector() -> dict[str, Any]:
    """Return the vector of texts and charters in a federation that moves to `folkmoot/7`, and back."""
    cases = WaitingCases.federate("mill", rules=["folkmoot/6"])
    for matter in ("Roads", "Wells"):
        cases.bring("mill", "hand-up", matter=matter, handed=True)
    _add_texts(cases)
    _add_charters(cases)
    _add_older_suspension(cases)
    return cases.describe("Texts and charters that wait for the member councils (15.6)")


def _add_texts(cases: WaitingCases) -> None:
    text = cases.proposal(ADA)
    cases.answer(cases.refer(adoption_effect(text, matter="Roads")), mill="yes")
    narrowed = adoption_effect(text, matter="Wells", replaces=text)
    cases.refer(narrowed)
    cases.answer(cases.refer(cases.amend(rules=[DOOR_RULES])), mill="yes")
    cases.expect("A.6: the councils endorse the move to `folkmoot/7`", "charter")
    cases.answer(text, mill="yes")
    cases.expect("15.6, matters: a version with another one, from before the move", reasons.MATTER_CHANGED)
    body = {"proposal": text, "replaces": text, "text": 0}
    version = cases.write(ADA, "proposal.amend", body, [text], texts=["Two."])
    cases.carry(narrowed | {"version": version})
    cases.expect("15.6, matters: a new version cannot have another one", reasons.MATTER_CHANGED)
    cases.carry(narrowed | {"version": version, "matter": "Roads"})
    cases.expect("15.6, matters: a new version keeps it", "adopt")
    ballot = cases.ask_councils(version)
    cases.bring("mill", "hand-up", matter="Roads", handed=False)
    cases.count(ballot, cases.hear(ballot, mill="yes"))
    cases.expect("7.2, endorsements: the text would bind no council today", reasons.TOO_FEW_ASKED)
    cases.answer(cases.refer(adoption_effect(text, version=version, replaces=version)), mill="yes")
    cases.expect("15.6, matters: a new version drops it", "in-force")
    cases.carry({"kind": "erase", "operation": version, "attachment": 0})
    cases.expect("15.6, referred: `erase` of a text in force", "referred")


def _add_charters(cases: WaitingCases) -> None:
    cases.carry(cases.amend(purpose="to be late") | {"replaces": PARENT})
    cases.expect("15.6, charters: `replaces` is checked at once", reasons.CHARTER_CHANGED)
    cases.carry(cases.amend(rules=None))
    cases.expect("15.6, charters: `rules` must be an array", f"{reasons.CHARTER_INVALID}: charter")
    cases.answer(cases.refer(cases.amend(rules=["no such rules"])), mill="no")
    cases.expect("15.6, charters: one with unknown rules waits, and is refused unread", "returned")
    cases.answer(cases.refer(cases.amend(name=" ")), mill="yes")
    cases.expect("15.6, charters: one is read once it is endorsed", f"{reasons.CHARTER_INVALID}: charter-name")
    cases.answer(cases.refer(cases.amend(rules=["folkmoot/6"])), mill="yes")
    cases.expect("15.6, unasked: the council returns to older rules", "charter", "returned")
    assert cases.entry["why"] == reasons.COUNCILS_NOT_ASKED


def _add_older_suspension(cases: WaitingCases) -> None:
    cases.enact(cases.apply(BEN))
    ballot = cases.open()
    cases.decide({"kind": "suspend", "seat": cases.seats["mill"], "suspended": True}, ADA, BEN)
    cases.expect("A.6: under older rules, a suspension does not wait", "suspend")
    cases.tell(ballot, "mill", "A.6: the seat was suspended after the opening")
