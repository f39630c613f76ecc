"""Build the test vectors of `folkmoot/8`: answers to a question from above, and rescues (15.6)."""

from typing import Any, Final

from folkmoot_protocol.council.lapse_reasons import DECIDED_OTHERWISE, TOO_FEW_AGREED
from tests.support.councils.restored_councils import carry_all, replace_teller
from tests.support.councils.small_councils import Person, seed
from tests.support.federations.federations import decide, submit_application
from tests.vectors.door_cases import DOOR_RULES, HALF
from tests.vectors.rule_cases import ADA, MAJORITY, office_effect
from tests.vectors.waiting_cases import WaitingCases, build_upward, found_commune

__all__ = [
    "ANSWER_RULES",
    "answers_age_vector",
    "answers_older_vector",
    "answers_tellers_vector",
    "answers_vector",
    "rescues_charter_vector",
    "rescues_vector",
]

ANSWER_RULES: Final = "folkmoot/8"
_ABSOLUTE: Final = {"rule": "majority-absolute/1"}
_COMMUNES: Final = ("mill", "barn", "weir", "well")
_MOST: Final = _COMMUNES[:3]


def _found_middle_tier(rules: str = ANSWER_RULES, **changes: Any) -> WaitingCases:
    """Return a federation of Ada and four communes that has joined a parent."""
    cases = WaitingCases.federate(*_COMMUNES, rules=[rules], **changes)
    cases.answer(cases.refer(build_upward("join")), **dict.fromkeys(_MOST, "yes"))
    cases.epoch()
    return cases


def _build_answer(question: str, choice: Any = "yes", **fields: Any) -> dict[str, Any]:
    return build_upward("instruct", **{"ballot": seed(question), "split": [[1, 1, choice]], **fields})


def _instruct(cases: WaitingCases, ballot: bytes, names: tuple[str, ...], **fields: Any) -> None:
    for name in names:
        cases.bring(name, "instruct", ballot=ballot, **fields)
    cases.epoch()


def _count_seats(cases: WaitingCases, ballot: bytes, names: tuple[str, ...] = _MOST) -> None:
    cases.count(ballot, [cases.tell(ballot, name) for name in names])


def _cast_yes(cases: WaitingCases, ballot: bytes, names: tuple[str, ...]) -> list[bytes]:
    return [cases.cast(Person(name), ballot, "yes") for name in names]


def _open_as_teller(cases: WaitingCases, breaks: str = "", **fields: Any) -> bytes:
    body = {"epoch": cases.council.head.digest, "question": _ABSOLUTE, "title": 0, "deadline": cases.clock + 1000}
    body |= {"effect": _build_answer("ferry"), **fields}
    return cases.write(cases.teller, "ballot.open", body, texts=["Yes?", "A ferry."], breaks=breaks)


def _describe(cases: WaitingCases, what: str) -> dict[str, Any]:
    return cases.vector(f"{what}, under `{ANSWER_RULES}`. `shows` names the rule on which a step depends.")


def answers_vector() -> dict[str, Any]:
    """Return the vector of answers, and of other instructions, in ballots on their question."""
    cases = _found_middle_tier()
    _instruct(cases, seed("ferry"), _MOST, split=[[2, 2, "no"]])
    for shows, effect, question, outcome in (
        ("it is a yes to the same choice", _build_answer("ferry", "no"), _ABSOLUTE, "instruct"),
        ("it is a no to another choice", _build_answer("ferry"), MAJORITY, "decision"),
        ("it is a no to reasons", _build_answer("ferry", "no", why="Too dear."), MAJORITY, "decision"),
        ("it is a no to a share of 2/2", _build_answer("ferry", split=[[2, 2, "no"]]), MAJORITY, "decision"),
        ("it is a no to a free choice", _build_answer("ferry", split=[], allowed=["no"]), MAJORITY, "decision"),
        ("it is no vote under consent", _build_answer("ferry", "no"), {"rule": "consent/1"}, "decision"),
        ("it is no vote on another question", _build_answer("bridge", "no"), MAJORITY, "decision"),
    ):
        _count_seats(cases, cases.ask(effect, question))
        cases.expect(f"15.6, answers: {shows}", outcome)

    ballot = cases.ask(_build_answer("ferry"))
    _instruct(cases, ballot, _MOST, split=[[1, 1, "yes"]])
    cases.count(ballot, [*(cases.tell(ballot, name) for name in _MOST), *_cast_yes(cases, ballot, _COMMUNES)])
    cases.expect("15.6, answers: it comes before the delegate, and an instruction for the ballot", "decision")

    cases.bring("mill", "instruct", ballot=seed("roof"), split=[[1, 2, "no"]])
    cases.bring("barn", "instruct", ballot=seed("roof"), allowed=["no"])
    _instruct(cases, seed("roof"), ("weir",), split=[[1, 1, [0]]])
    ballot = cases.ask(_build_answer("roof"))
    cases.count(ballot, [*(cases.tell(ballot, name) for name in _MOST), *_cast_yes(cases, ballot, _MOST)])
    cases.expect("15.6, answers: a part, a free choice and an option are advice", "instruct")

    cases.bring("mill", "instruct", ballot=seed("well"), split=[[1, 1, "yes"]])
    _instruct(cases, seed("well"), ("barn",), split=[[1, 1, "no"]])
    ballot = cases.ask(_build_answer("well"))
    cases.count(ballot, [cases.tell(ballot, "mill"), cases.tell(ballot, "barn"), *_cast_yes(cases, ballot, ("well",))])
    cases.expect("7.2, instruct: two of five signed", TOO_FEW_AGREED)
    return _describe(cases, "Answers to a question from above (15.6)")


def answers_age_vector() -> dict[str, Any]:
    """Return the vector of the councils' own answer, beside an open motion and a rival decision."""
    cases = _found_middle_tier(durations={"motion_epochs": 2})
    by_councils = cases.ask(_build_answer("ferry"))
    by_delegates = cases.ask(_build_answer("ferry"))
    rival = cases.ask(_build_answer("ferry", "no"))
    cases.count(rival, _cast_yes(cases, rival, _COMMUNES))
    cases.epoch()
    cases.count(by_delegates, _cast_yes(cases, by_delegates, _MOST))
    cases.expect("15.6, own answer: that of delegates is overridden", DECIDED_OTHERWISE)
    _instruct(cases, seed("ferry"), _MOST, split=[[1, 1, "yes"]])
    _count_seats(cases, by_councils)
    cases.expect("15.6, own answer: it is not overridden", "instruct")

    motion = cases.decide(build_upward("part"), ADA)
    for _ in range(2):
        _count_seats(cases, cases.ask(_build_answer("ferry")))
        cases.epoch()
    for name in _COMMUNES[:2]:
        cases.assent(Person(name), motion)
    cases.expect("15.6, own answer: the motion has not aged", "referred")
    return _describe(cases, "The councils' own answer (15.6), rival decisions (7.11) and the age of motions (7.7)")


def answers_tellers_vector() -> dict[str, Any]:
    """Return the vector of the ballots that a teller can open, and cannot."""
    cases = WaitingCases.federate(rules=[ANSWER_RULES], ballots={"openers": "chair", "supporters": 2})
    cases.enact(office_effect("chair", cases.council.id))
    _open_as_teller(cases, "15.6, answer ballots: no seat has a vote")
    cases.enact(cases.apply_for_seat("mill"))
    cases.show("15.6, answer ballots: it needs no office and no supporters", _open_as_teller(cases))
    cases.show("15.6, answer ballots: it can have a text", _open_as_teller(cases, text=1))
    for breaks, fields in {
        "another rule": {"question": MAJORITY},
        "a question with settings": {"question": {**_ABSOLUTE, "settings": {"quorum": ["at_least", 1, 2]}}},
        "an effect that is no instruction": {"effect": office_effect("chair")},
        "an effect with reasons": {"effect": _build_answer("ferry", why="Cheap.")},
        "an effect with a share of 2/2": {"effect": _build_answer("ferry", split=[[2, 2, "yes"]])},
        "an effect that also allows choices": {"effect": _build_answer("ferry", allowed=["no"])},
        "a further field": {"weights": [[cases.seats["mill"], 2, 1]]},
        "another epoch": {"epoch": cases.council.id},
    }.items():
        _open_as_teller(cases, f"15.6, answer ballots: {breaks}", **fields)
    return _describe(cases, "Answer ballots that a teller opens (15.6)")


def answers_older_vector() -> dict[str, Any]:
    """Return the vector of a middle tier that moves from `folkmoot/7` to `folkmoot/8` while ballots run."""
    cases = _found_middle_tier(DOOR_RULES)
    _open_as_teller(cases, "A.7: a teller opens an answer ballot")
    _instruct(cases, seed("ferry"), _MOST, split=[[1, 1, "yes"]])
    _count_seats(cases, cases.ask(_build_answer("ferry")))
    cases.expect("A.7: an answer does not count", "decision")
    cases.vote(cases.ask(_build_answer("roof")), "yes")
    cases.expect("A.7: one vote gives an instruction", "instruct")
    rescue = cases.ask(cases.lose_teller("well"))
    cases.count(rescue, _cast_yes(cases, rescue, _COMMUNES))
    cases.expect("A.7: a rescue waits", "referred")

    earlier = cases.ask(_build_answer("ferry"))
    thin = cases.ask(_build_answer("bridge"))
    short = cases.ask(cases.lose_teller("barn"))
    outdated = cases.ask(_build_answer("ferry", "no"))
    cases.answer(cases.refer(cases.amend(rules=[ANSWER_RULES])), **dict.fromkeys(_MOST, "yes"))
    cases.vote(thin, "yes")
    cases.expect("A.7: an epoch decides nothing after the charter that begins `folkmoot/8`", "charter")
    cases.expect("A.7: the door judges a ballot from before the change", TOO_FEW_AGREED)
    _count_seats(cases, earlier)
    cases.expect("A.7: no answer counts in a ballot from before the change", "decision")
    answer = _open_as_teller(cases)
    cases.count(answer, [*(cases.tell(answer, name) for name in _MOST), *_cast_yes(cases, answer, ("well",))])
    cases.expect("A.7: an answer from before the change counts in a later ballot", "instruct")
    _instruct(cases, outdated, ("mill",), split=[[1, 1, "yes"]])
    cases.count(outdated, [cases.tell(outdated, "mill"), *_cast_yes(cases, outdated, ("barn", "well"))])
    cases.expect("A.7: a ballot from before the change is not the councils' own answer", DECIDED_OTHERWISE)
    cases.count(short, _cast_yes(cases, short, _COMMUNES))
    cases.expect("A.7: a ballot from before the change accepts no rescue", "referred")
    return cases.vector("Answers and rescues under `folkmoot/7`, and after the change to `folkmoot/8` (15.6, A.7).")


def _pass_ballot(cases: WaitingCases, ballot: bytes) -> None:
    heads = cases.council.heads()
    cases.count(ballot, [cases.cast(who, ballot, "yes", heads) for who in cases.list_speakers().values()])


def _seat_council_below(cases: WaitingCases, name: str) -> None:
    """Let a commune give a seat to a council, and let the federation absorb that."""
    commune = cases.communes[name]
    people = [commune.founder, Person("neighbour")]
    commune.admit(people[1], commune.founder)
    below = found_commune(f"below {name}")
    decide(below, [below.founder], {"kind": "join", "parent": commune.council.id})
    seat = submit_application(commune, commune.founder, below)
    decide(commune, people, {"kind": "seat", "application": seat}, seat)
    decide(commune, people, {**_build_answer("ferry"), "parent": cases.council.id})
    carry_all(cases, commune, cases.seats[name])
    cases.epoch()
    assert cases.council.head.seats[cases.seats[name]].digest == commune.council.head.digest


def rescues_vector() -> dict[str, Any]:
    """Return the vector of the ways to believe a commune whose members have replaced its tellers."""
    cases = WaitingCases.federate(*_COMMUNES, rules=[ANSWER_RULES])
    effect = cases.lose_teller("mill")
    cases.carry(effect)
    cases.expect("15.6, rescues: a motion waits", "referred")
    _pass_ballot(cases, cases.ask(effect))
    cases.expect("15.6, rescues: a ballot does not wait", "believe")
    cases.epoch()

    _pass_ballot(cases, cases.ask({**effect, "seat": seed("no seat")}))
    cases.expect("15.6, rescues: there is no such seat", "referred")
    _pass_ballot(cases, cases.ask({**effect, "seat": cases.seats["barn"]}))
    cases.expect("15.6, rescues: the epoch was not carried", "referred")

    ballot = cases.ask(cases.lose_teller("barn"))
    cases.bring("barn", "instruct", ballot=ballot, split=[[1, 1, "no"]])
    cases.epoch()
    _pass_ballot(cases, ballot)
    cases.expect("15.6, rescues: a true epoch was absorbed meanwhile", "referred")

    weir = cases.communes["weir"]
    replace_teller(weir, [weir.founder], "second weir")
    replace_teller(weir, [weir.founder], "third weir")
    carry_all(cases, weir, cases.seats["weir"])
    _pass_ballot(cases, cases.ask({"kind": "believe", "seat": cases.seats["weir"], "epoch": weir.council.head.digest}))
    cases.expect("15.6, rescues: the epoch does not follow the absorbed one", "referred")

    _seat_council_below(cases, "well")
    well = cases.communes["well"]
    replace_teller(well, [well.founder, Person("neighbour")], "second well")
    carry_all(cases, well, cases.seats["well"])
    _pass_ballot(cases, cases.ask({"kind": "believe", "seat": cases.seats["well"], "epoch": well.council.head.digest}))
    cases.expect("15.6, rescues: a council is on the roll", "referred")

    grant = cases.apply_for_seat("yard")
    yard = cases.communes["yard"]
    replace_teller(yard, [yard.founder], "second yard")
    early = cases.ask({"kind": "believe", "seat": cases.seats["yard"], "epoch": yard.council.head.digest})
    cases.enact(grant)
    carry_all(cases, yard, cases.seats["yard"])
    _pass_ballot(cases, early)
    cases.expect("15.6, rescues: the seat was granted after the opening", "referred")
    return _describe(cases, "Rescues (15.6)")


def rescues_charter_vector() -> dict[str, Any]:
    """Return the vector of ballots on rescues during which the charter gets an endorsement, or a longer notice."""
    cases = WaitingCases.federate(*_COMMUNES, rules=[ANSWER_RULES], endorsement=None)
    unwarned = cases.ask(cases.lose_teller("well"))
    cases.carry(cases.amend(endorsement={"threshold": HALF, "notice": 0}))
    cases.epoch()
    _pass_ballot(cases, unwarned)
    cases.expect("15.6, rescues: the ballot's charter has no endorsement", "referred")

    warned = cases.ask(cases.lose_teller("weir"))
    cases.answer(cases.refer(cases.amend(endorsement={"notice": 600})), mill="yes", barn="yes", well="yes")
    cases.epoch()
    assert cases.council.charter.endorsement.notice == 600
    _pass_ballot(cases, warned)
    cases.expect("15.6, rescues: the ballot keeps its notice", "believe")
    return _describe(cases, "Rescues while the charter changes (15.6)")
