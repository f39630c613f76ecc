"""Build the vector of certificates under `folkmoot/7`, which a program can check without the appendix."""

from collections.abc import Iterator, Sequence
from random import Random
from typing import Any

import msgspec

from folkmoot_protocol.council.charter import SECRET_RULES
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.voting.certificate import Certificate, build_certificate, read_certificate
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import Content
from folkmoot_protocol.tellers.votes_hidden_until_close import compute_commitment, seal_boxes
from tests.attacks.councils import found_with_members, leave, membership
from tests.support.councils.secret_ballots import SecretCouncil
from tests.support.councils.small_councils import Person, Teller, World, default_rules, seed
from tests.support.federations.federation_ballots import SIMPLE, FederationBallot
from tests.vectors.certificates import list_invalid_files, show_certificate, show_refusal, sign_false_result
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, decide, open_ballot, run_tellers
from tests.vectors.door_cases import DOOR_RULES
from tests.vectors.false_certificates import list_false_certificates

__all__ = ["certify_ballot", "door_certificates_vector"]

_Cases = Iterator[tuple[str, Certificate]]
_TREES = ["Oak", "Elm", "Ash", "Yew"]
_ANSWERS = ["yes", "no", "yes", "abstain"]
_GRADES = [[5, 2, None, 0], [1, 4, 3, 0], [3, 4, 5, 1], [4, None, 3, 2]]
_RANKINGS = [[[0], [1], [2], [3]], [[0], [2], [1]], [[0], [1, 3]], [[2], [1], [0]], [[1, 2], [3]]]
_BUDGET = {"options": _TREES, "settings": {"budget": 100, "costs": [50, 30, 35, 15]}}
_PROJECTS = [[[0, 1], [1, 1]], [[0, 1], [2, 1]], [[0, 1], [1, 1]], [[2, 1], [3, 1]]]
_COUNTS: dict[str, tuple[dict[str, Any], Sequence[Any]]] = {
    "majority-absolute/1": ({}, _ANSWERS),
    "majority-qualified/1": ({"settings": {"threshold": ["at_least", 4, 6], "quorum": ["more_than", 1, 2]}}, _ANSWERS),
    "consent/1": ({}, ["agree", "agree", "abstain", "block"]),
    "approval/1": ({"options": _TREES, "seats": 2}, [[0, 2], [2], [0, 1, 2], []]),
    "score/1": ({"options": _TREES, "settings": {"best": 5}}, _GRADES),
    "majority-judgement/1": ({"options": _TREES, "settings": {"best": 5}}, _GRADES),
    "schulze-winning/1": ({"options": _TREES, "settings": {"status_quo": 1}}, _RANKINGS),
    "schulze-margins/1": ({"options": _TREES}, _RANKINGS),
    "irv/1": ({"options": _TREES}, _RANKINGS),
    "stv-scottish/1": ({"options": _TREES, "seats": 2}, _RANKINGS),
    "equal-shares-cost/1": (_BUDGET, _PROJECTS),
    "equal-shares-cost-add1-utilitarian/1": (_BUDGET, _PROJECTS),
    "sortition/1": ({"options": _TREES, "seats": 2}, []),
}
"""For each counting rule, the rest of a question, and the votes."""


@default_rules(DOOR_RULES)
def door_certificates_vector() -> dict[str, Any]:
    """Return valid and false certificates. The first one is the specification's worked example."""
    stories = (_count_by_each_rule, _divide_the_roll, _change_the_roll, _count_with_four, _ask_seats, _vote_in_secret)
    valid = {about: certificate for story in stories for about, certificate in story()}
    later_device, forged = list_false_certificates(DOOR_RULES)
    valid["a device that was enrolled later"] = read_certificate(later_device)
    damaged = list_invalid_files(valid["three of four tellers"], valid["a secret vote"], valid["a hidden vote"])
    return {
        "what": "Certificates (chapter 12) under `folkmoot/7`, with the fields of `certificates.json`. from: what each one shows.",
        "certificates": [show_certificate("", one) | {"from": about} for about, one in valid.items()],
        "refused": [show_refusal(why, data) for why, data in (*damaged, *forged.items(), *_miscount(valid))],
    }


def certify_ballot(world: World, id: bytes) -> Certificate:
    """Return the certificate of a finished ballot, with its title and all evidence."""
    ballot, by_id = world.council.ballot_box.ballots[id], {one.operation.id: one for one in world.said}
    (certified,) = ballot.certified.values()
    certificate = build_certificate(ballot, certified, by_id.__getitem__, casts=True)
    return msgspec.structs.replace(certificate, opening=by_id[id].encode())


class _Witness(PunctualWitness):
    """A teller's node that received the operations in `late` after every deadline."""

    def __init__(self) -> None:
        self.late: set[bytes] = set()

    def received(self, operation: bytes) -> int:
        return 2**62 if operation in self.late else 0


class _WithNewPhone(Person):
    def device_seed(self, n: int = 0) -> bytes:
        return super().device_seed(n + 1)


class _Voters:
    """A council of five people, and the tellers with these names."""

    def __init__(self, *names: str) -> None:
        halls = tuple(map(Teller, names))
        durations = {"discussion": 0, "notice": 0, "extension": 3600, "extensions": 1}
        self.world, self.people = found_with_members("Ben", "Cyd", "Dov", "Eva", halls=halls, durations=durations)
        self.witnesses = {hall.seed: _Witness() for hall in halls}
        self.tellers = [TellerTasks(self.world.council, *teller) for teller in self.witnesses.items()]

    def vote(self, question: dict[str, Any], choices: Sequence[Any], **more: Any) -> list[bytes]:
        """Open a ballot, let the first people cast `choices`, and return the ids of their casts."""
        self.ballot = open_ballot(self.world, self.tellers, question, **more)
        return [cast_in_ballot(self.world, self.ballot, *vote) for vote in zip(self.people, choices, strict=False)]

    def count(self, seconds: int = 900) -> Certificate:
        run_tellers(self.world, self.tellers, seconds)
        return certify_ballot(self.world, self.ballot)

    def hold(self, question: dict[str, Any], choices: Sequence[Any], **more: Any) -> Certificate:
        self.vote(question, choices, **more)
        return self.count()


def _count_by_each_rule() -> _Cases:
    council = _Voters("hall")
    casts = council.vote(SIMPLE, ["yes", "no", "no", "abstain"], title="Shall we buy a stove?")
    cast_in_ballot(council.world, council.ballot, Person("Ben"), "yes", revision=1, replaces=casts[1])
    yield "the worked example", council.count()
    for rule, (question, choices) in _COUNTS.items():
        yield rule, council.hold({"rule": rule, **question}, choices)
    yield "a tie", council.hold({"rule": "approval/1", "options": _TREES, "seats": 2}, [[0], [1], [3]])
    yield "no quorum", council.hold(SIMPLE, ["yes"])
    council.vote(SIMPLE, _ANSWERS)
    council.world.clock += 800_000
    yield "a ballot that was extended", council.count(5000)


def _divide_the_roll() -> _Cases:
    council = _Voters("hall")
    ada, ben, cyd, *_ = (membership(council.world, person) for person in council.people)
    yield "weights", council.hold(SIMPLE, _ANSWERS, weights=[[ben, 5, 2], [cyd, 0, 1]])
    users, workers = {"name": "users"}, {"name": "workers", "members": sorted(map(format_operation_id, (ada, ben)))}
    yield "classes that each decide", council.hold(SIMPLE, _ANSWERS, classes={"by": "each", "of": [users, workers]})
    shares = {"by": "shares", "of": [{**users, "share": [1, 3]}, {**workers, "share": [2, 3]}]}
    yield "classes with shares", council.hold(SIMPLE, _ANSWERS, classes=shares)
    roads = {"kind": "form", "committee": "Roads", "remit": "Repairs of the lane.", "members": [ada, ben, cyd]}
    decide(council.world, council.people, roads)
    run_tellers(council.world, council.tellers, 1)
    yield "a committee", council.hold(SIMPLE, _ANSWERS[:3], committee="Roads")


def _change_the_roll() -> _Cases:
    council = _Voters("hall")
    world, (ada, ben, cyd, dov, eva), fay = council.world, council.people, Person("Fay")
    council.ballot = open_ballot(world, [], SIMPLE)
    world.admit(fay, *council.people)
    run_tellers(world, council.tellers, 1)
    for person, choice in ((ada, "yes"), (ben, "no"), (eva, "no"), (fay, "yes")):
        cast_in_ballot(world, council.ballot, person, choice)
    leave(world, eva)
    yield "one member joined and one left", council.count()
    council.vote(SIMPLE, _ANSWERS)
    leave(world, ben)
    run_tellers(world, council.tellers, 1)
    world.admit(_WithNewPhone("Ben"), ada, cyd, dov, fay)
    cast_in_ballot(world, council.ballot, _WithNewPhone("Ben"), "yes")
    yield "a member who returned and voted again", council.count()


def _count_with_four() -> _Cases:
    council = _Voters("hall", "barn", "mill", "forge")
    world = council.world
    casts = council.vote(SIMPLE, [*_ANSWERS, "no"])
    for witness, late in zip(council.witnesses.values(), ([], casts[4:], casts[3:], casts[3:]), strict=True):
        witness.late.update(late)
    yield "one cast that two of four tellers list, and one that only one does", council.count()
    settings = {"classes": ["west", "east", "west", "east"], "shares": [["west", 1, 2], ["east", 1, 2]]}
    pool = {"rule": "sortition/1", "options": _TREES, "seats": 3, "settings": settings}
    yield "a lot with classes and four nonces", council.hold(pool, [])
    council.tellers.pop()
    yield "three of four tellers", council.hold(SIMPLE, _ANSWERS)
    council.vote(SIMPLE, [], hidden=True)
    for person, choice in zip(council.people, _ANSWERS, strict=False):
        salt = seed("salt", person.name)[:16]
        boxes = Content(b"", seal_boxes(tuple(teller.key for teller in world.tellers), salt, choice))
        body = {"ballot": council.ballot, "revision": 0, "commitment": compute_commitment(salt, choice), "boxes": 0}
        world.insert(world.draft(person.device_seed(), "ballot.cast", body, (council.ballot,), contents=(boxes,)))
    yield "a hidden vote", council.count()
    council.vote(SIMPLE, _ANSWERS)
    for delay in (800_000, 4_000_000):
        world.clock += delay
        run_tellers(world, council.tellers, 120)
    yield "tellers that missed both deadlines", council.count(30 * 86_400)


def _ask_seats() -> _Cases:
    split, free = FederationBallot(), FederationBallot()
    split.instruct(split=[[1, 2, "yes"], [1, 4, "no"]])
    free.instruct(allowed=["yes", "abstain"])
    free.says("yes")
    for about, federation in (("a seat with a split instruction", split), ("a delegate's allowed choice", free)):
        federation.answers()
        yield about, certify_ballot(federation.parent, federation.ballot)


def _vote_in_secret() -> _Cases:
    council = SecretCouncil("Ben", "Cyd", "Dov", rules=[DOOR_RULES, SECRET_RULES], chance=Random("door").randrange)
    for about, choices in (("a secret vote", _ANSWERS), ("too few secret votes to open them", _ANSWERS[:2])):
        ballot = council.open(SIMPLE)
        for person, choice in zip(council.people, choices, strict=False):
            council.vote(ballot, person, choice)
        council.run(900)
        yield about, certify_ballot(council.world, ballot.id)


def _miscount(valid: dict[str, Certificate]) -> Iterator[tuple[str, bytes]]:
    """Yield files in which the tellers signed a false count, so that only a program that counts refuses them."""

    def forge(about: str, **changed: Any) -> tuple[str, bytes]:
        false = msgspec.structs.replace(valid[about], **sign_false_result(valid[about], **changed))
        return f"{about}, with a false `{next(iter(changed))}` that the tellers signed", false.encode()

    for about in ("the worked example", *_COUNTS, "a tie", "weights", "a hidden vote"):
        result = valid[about].fields()["result"]
        yield forge(about, result={**result, "elected": result["elected"][1:] if result["elected"] else [0]})
    yield forge("classes with shares", equal=valid["classes with shares"].fields()["result"])
    yield forge("classes that each decide", classes=valid["classes that each decide"].fields()["classes"][:1])
    yield forge("one member joined and one left", people=6)
