"""Random councils and federations from `folkmoot/7` on, whose ballots are counted long after they were opened."""

from random import Random
from typing import Any, Final

from folkmoot_protocol.council.voting.ballot import Ballot
from tests.support.councils.small_councils import Person
from tests.vectors.answer_rules import ANSWER_RULES
from tests.vectors.door_cases import SIX, DoorCases
from tests.vectors.rule_cases import ADA, adoption_effect, office_effect
from tests.vectors.waiting_cases import PARENT, WaitingCases, build_upward

__all__ = ["play_council", "play_federation", "play_middle_tier"]

_OFFICES: Final = ("Cook", "cook ", "Jury", "Treasurer")
_GRADING_RULES: Final = ("score/1", "majority-judgement/1")
_RULES: Final = (*_GRADING_RULES, "approval/1", "schulze-winning/1", "stv-scottish/1", "sortition/1")


def play_council(rng: Random, steps: int) -> DoorCases:
    """Return a council whose members come and go while they vote and elect."""
    cases = DoorCases.found(*SIX[1:3], ballots={"quorum": ["at_least", 1, 3]})
    people, running = list(SIX[:3]), []
    for step in range(steps):
        action = rng.choice(("admit", "leave", "ask", "elect", "elect", "count", "count", "count"))
        present = [who for who in people if who.key in cases.council.head.persons()]
        if action == "admit":
            people.append(Person(f"newcomer {step}"))
            cases.decide(cases.apply(people[-1]), *present)
        elif action == "leave" and present[2:]:
            cases.leave(rng.choice(present[1:]))
        elif action == "count" and running:
            ballot, casts = running.pop(rng.randrange(len(running)))
            cases.count_accepted(ballot, casts, [cases.accept(cases.teller, ballot)])
        else:
            change = cases.amend(ballots={"quorum": ["at_least", 1, rng.randint(1, 4)]})
            ballot = cases.ask(change) if action == "ask" else _open_election(cases, rng)
            voters = [who for who in present if rng.random() < 0.8 and not cases.ballot(ballot).drawn]
            running.append((ballot, [cases.cast(who, ballot, _choose(cases.ballot(ballot), rng)) for who in voters]))
            cases.say(ADA, "merge", {})  # This keeps the votes of those who leave.
        if rng.random() < 0.7:
            cases.epoch()
    return cases


def _open_election(cases: DoorCases, rng: Random) -> bytes:
    members, rule = sorted(cases.council.head.members), rng.choice(_RULES)
    candidates: list[bytes | None] = [*rng.sample(members, rng.randint(1, len(members)))]
    candidates += [None] * rng.randint(len(candidates) == 1, 2)
    options = [str(number) for number in range(len(candidates))]
    question = {"rule": rule, "options": options, "seats": rng.randrange(1, len(options))}
    settings = {"settings": {"best": 2}} if rule in _GRADING_RULES else {}
    return cases.ask({"kind": "elect", "office": rng.choice(_OFFICES), "candidates": candidates}, question | settings)


def _choose(ballot: Ballot, rng: Random) -> Any:
    rule, options = ballot.body.question.rule, range(len(ballot.body.question.options))
    if not options:
        return rng.choice(("yes", "yes", "yes", "no"))
    if rule in _GRADING_RULES:
        return [rng.choice((None, 0, 1, 2)) for _ in options]
    some = rng.sample(options, rng.randint(0, len(options)))
    return sorted(some) if rule == "approval/1" else [[option] for option in some]


def play_federation(rng: Random, steps: int) -> WaitingCases:
    """Return a federation whose delegates propose all sorts of effects, and whose communes answer in any order."""
    cases = WaitingCases.federate("mill", "barn", "weir")
    text, running = cases.proposal(ADA), []
    for _ in range(steps):
        action, head = rng.choice(("move", "move", "ask", "ask", "count", "count", "bring")), cases.council.head
        seated = [name for name, seat in cases.seats.items() if seat in head.seats]
        voting = [head.seats[seat] for seat in head.list_voters() if seat in head.seats]
        matters = {matter for link in voting for _, matter in link.matters}
        subjects = sorted(id for id, matter in head.waiting().items() if voting and matter in {"", *matters})
        if action == "ask" and subjects:
            running.append(_ask_communes(cases, rng, rng.choice(subjects)))
        elif action == "count" and running:
            cases.count(*running.pop(rng.randrange(len(running))))
        elif action == "bring" and seated:
            handing = {"kind": "hand-up", "matter": "Roads", "handed": rng.random() < 0.7}
            cases.bring(rng.choice(seated), **(handing if rng.random() < 0.85 else {"kind": "part"}))
            cases.epoch()
        else:
            cases.carry(_pick_effect(cases, rng, text))
        if rng.random() < 0.7:
            cases.epoch()
    return cases


def _ask_communes(cases: WaitingCases, rng: Random, subject: bytes) -> tuple[bytes, list[bytes]]:
    ballot = cases.ask_councils(subject)
    asked = [name for name, seat in cases.seats.items() if seat in cases.ballot(ballot).roll]
    for name in asked:
        cases.bring(name, "instruct", ballot=ballot, split=[[1, 1, "yes" if rng.random() < 0.8 else "no"]])
    cases.epoch()
    return ballot, [cases.tell(ballot, name) for name in asked if cases.seats[name] in cases.council.head.seats]


def _pick_effect(cases: WaitingCases, rng: Random, text: bytes) -> dict[str, Any]:
    if rng.random() < 0.1:
        return cases.apply_for_seat(f"commune {len(cases.seats)}")
    seat, replaces = rng.choice([*cases.seats.values()]), text if text in cases.council.head.adopted else None
    effects = [
        build_upward("join"),
        build_upward(rng.choice(("join", "part"))),
        build_upward("hand-up", matter="Roads", handed=rng.random() < 0.7),
        build_upward("instruct", ballot=PARENT, allowed=[rng.choice(("yes", "no"))]),
        {"kind": "suspend", "seat": seat, "suspended": rng.random() < 0.7},
        {"kind": "remove", "membership": seat},
        {"kind": "erase", "operation": text, "attachment": 0} if replaces else office_effect("Cook"),
        adoption_effect(text, matter=rng.choice(("", "Roads")), replaces=replaces),
        cases.amend(endorsement={"threshold": ["at_least", rng.randint(1, 3), 3]}),
    ]
    return rng.choice(effects)


def play_middle_tier(rng: Random, steps: int) -> WaitingCases:
    """Return a federation under `folkmoot/8` that votes on answering one question, while its communes answer it."""
    names = ("mill", "barn", "weir")
    cases = WaitingCases.federate(*names, rules=[ANSWER_RULES], durations={"motion_epochs": 3})
    cases.answer(cases.refer(build_upward("join")), mill="yes", barn="yes")
    cases.epoch()
    running: list[bytes] = []
    for _ in range(steps):
        action = rng.choice(("ask", "ask", "answer", "answer", "answer", "count", "count", "move"))
        if action == "answer":
            ballot = rng.choice(running) if running and rng.random() < 0.3 else PARENT
            cases.bring(rng.choice(names), "instruct", ballot=ballot, **_pick_instruction(rng))
        elif action == "move":
            cases.decide(build_upward("instruct", ballot=PARENT, **_pick_instruction(rng)), ADA)
        elif action == "count" and running:
            ballot = running.pop(rng.randrange(len(running)))
            casts = [cases.cast(who, ballot, "yes") for who in cases.list_speakers().values() if rng.random() < 0.8]
            cases.count(ballot, [*casts, *(cases.tell(ballot, name) for name in names if rng.random() < 0.7)])
        else:
            running.append(cases.ask(build_upward("instruct", ballot=PARENT, **_pick_instruction(rng))))
        cases.epoch()
    return cases


def _pick_instruction(rng: Random) -> dict[str, Any]:
    choice = rng.choice(("yes", "yes", "no"))
    whole = {"split": [[1, 1, choice]]}
    others = [{"split": [[rng.randint(1, 2), 2, choice]]}, {"allowed": [choice]}, {**whole, "why": "Cheap."}]
    return whole if rng.random() < 0.7 else rng.choice(others)
