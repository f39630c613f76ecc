"""Secret ballots on separate processes: up to thirty voters, every kind of counting rule, and a killed teller."""

from collections.abc import Iterator, Sequence
from pathlib import Path
from random import Random
from secrets import randbelow
from typing import Any

import msgspec
import pytest

from folkmoot.cli.terminal.formatting import now_ms
from folkmoot.engine.home.config import Config
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.views.schemas import DraftAnswer, DraftAsked, EpochAnswer, Outcome
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.maintenance import BundleTaken
from folkmoot.views.schemas.votes import CastAsked, CastDraft, SecrecyAnswer
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.operations.ballots import CloseBody
from folkmoot_protocol.council.operations.kinds import parse_body
from folkmoot_protocol.council.voting.certificate import read_certificate, verify_certificate
from folkmoot_protocol.counting.rules import COUNTING_RULES, CountingRule
from folkmoot_protocol.counting.ties import compute_lot_seed
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.log.operation import Content, Draft, decode_envelope
from folkmoot_protocol.secret_ballots.threshold_encryption import seal_vote
from folkmoot_protocol.tellers.ballot_question import BallotQuestion, check_question, tally_votes
from folkmoot_protocol.tellers.secret_votes import encode_secret_choice, get_choice_format, get_choice_type
from tests.network.test_ballots import FourTellerWorld, NodeCluster
from tests.support.councils.secret_ballots import RULES as ALLOWED
from tests.support.councils.small_councils import Person, Teller, seed, small_charter
from tests.support.harness.clocks import Clock
from tests.support.harness.repetitions import repetitions

TELLERS = tuple(Teller(name) for name in ("north", "east", "south"))
PEOPLE = tuple(Person(f"voter {number}") for number in range(30))
OPTIONS = ["Oak", "Elm", "Ash", "Yew", "Fir"]
OPEN_FOR = 300_000
"""The time in ms that people have to vote: enough for about 600 votes on any computer."""
COUNT_TIMEOUT = 1_200.0
"""The time in seconds after which the count of the ballots is considered stuck. Three nodes on one computer count
twenty ballots at once.
"""


def build_council(people: Sequence[Person]) -> FourTellerWorld:
    """Return a council of these people and three tellers, one of whom may be absent."""
    size = {"min": 1, "max": 50, "reason": "a test"}
    terms = {"notice": 0, "discussion": 0, "grace": 1, "extension": 2}
    charter = small_charter(tellers="3-absence", durations=terms, rules=ALLOWED, size=size)
    world = FourTellerWorld(people[0], charter, TELLERS)
    invitation = world.invite(people[0], uses=len(people) - 1)
    for person in people[1:]:
        request = world.request(invitation, person)
        world.move(people[0], {"kind": "admit", "request": request}, (request,))
    world.epoch()
    assert len(world.council.head.members) == len(people)
    return world


@pytest.fixture(params=repetitions([7, 30], quick=0, long=1))
def hall(request: pytest.FixtureRequest, tmp_path: Path, village_clock: Clock) -> Iterator[NodeCluster]:
    hall = NodeCluster(tmp_path, build_council(PEOPLE[: request.param]))
    try:
        for teller in TELLERS:
            hall.start(teller.name, NodeKeys(seed("node", teller.name), teller.seed))
        hall.start("member", NodeKeys(PEOPLE[1].node_seed, seed("no teller")))
        for home in hall.homes.values():
            home.wait_until_ready()
        founding, *envelopes = [envelope.encode() for envelope in hall.world.said]
        for home in hall.homes.values():
            home.client().send("/v1/operations", founding, Outcome)
            assert home.client().send(f"{hall.path}/operations", encode(envelopes), BundleTaken).accepted == len(
                envelopes
            )
        hall.introduce()
        yield hall
    finally:
        for home in hall.homes.values():
            home.stop()


def build_question(rule: CountingRule) -> BallotQuestion:
    """Return a question whose votes are counted by this rule."""
    settings: dict[str, Any] = {}
    if rule.answers:
        settings = {"threshold": ["at_least", 2, 3]} if "qualified" in rule.name else {}
        return BallotQuestion(rule.name, settings=settings)
    if get_choice_type(rule) == "grades":
        settings = {"best": 5}
    elif get_choice_type(rule) == "budget":
        settings = {"budget": 100, "costs": [30, 25, 40, 50, 60]}
    return BallotQuestion(rule.name, OPTIONS, settings=settings)


def pick_random_choice(question: BallotQuestion, chance: Random) -> Any:
    """Return a random valid vote for this question."""
    kind, answers, options = get_choice_format(question)
    picked = chance.sample(range(options), chance.randint(0, options)) if options else []
    if kind == "question":
        return chance.choice(answers)
    if kind == "approvals":
        return sorted(picked)
    if kind == "grades":
        return [chance.choice((None, *range(6))) for _ in range(options)]
    if kind == "budget":
        return [[option, chance.randint(1, 9)] for option in sorted(picked)]
    return [[option] for option in picked]


def cast_random_votes(hall: NodeCluster, ballot: str, question: BallotQuestion, chance: Random) -> list[Any]:
    """Cast a random vote for everyone, encrypted as their own programs do; return these votes in order.

    hall: the running nodes of the council.
    """
    client = hall.homes["north"].client()
    heads = client.post(f"{hall.path}/draft", DraftAsked(needs=[ballot]), DraftAnswer)
    chosen, envelopes, members = [], [], hall.world.council.head.persons()
    asked = CastAsked(membership=format_operation_id(members[PEOPLE[0].key]))
    draft = client.post(f"{hall.path}/ballots/{ballot}/draft", asked, CastDraft)
    assert draft.secret is not None
    keys = [bytes.fromhex(key) for key in draft.secret.keys]
    id = parse_operation_id(ballot)
    assert bytes.fromhex(draft.secret.context) == id + members[PEOPLE[0].key]
    for person in PEOPLE[: len(members)]:
        choice = pick_random_choice(question, chance)
        part = seal_vote(
            encode_secret_choice(*get_choice_format(question), choice), keys, id + members[person.key], randbelow
        )
        body = {"ballot": id, "revision": 0, "choice": None, "sealed": 0}
        deps = tuple(parse_operation_id(dep) for dep in heads.deps)
        operation = Draft(
            hall.world.council.id,
            person.device(),
            heads.depth,
            deps,
            now_ms(),
            "ballot.cast",
            body,
            (Content(b"", part),),
        )
        envelopes.append(operation.signed(person.device_seed()).encode())
        chosen.append(choice)
    for start in range(0, len(envelopes), 10):
        batch = envelopes[start : start + 10]
        outcome = client.send(f"{hall.path}/operations", encode(batch), BundleTaken)
        assert (outcome.accepted, outcome.in_vain) == (len(batch), [])
    return chosen


@pytest.mark.slow
@pytest.mark.long
def test_secret_ballots_under_every_rule_survive_a_killed_teller(hall: NodeCluster, village_clock: Clock) -> None:
    chance = Random("thirty voters")
    voters = len(hall.world.council.head.members)
    client = hall.homes["north"].client()
    hall.until("north", lambda: len(client.get(f"{hall.path}/secrecy", SecrecyAnswer).keys) == len(TELLERS))
    votes: dict[str, tuple[BallotQuestion, list[Any]]] = {}
    deadline = now_ms() + OPEN_FOR
    forms = {get_choice_type(rule): rule for rule in COUNTING_RULES.values()}
    for rule in (rule for form, rule in forms.items() if form is not None):
        question = build_question(rule)
        assert check_question(question, voters) is None, rule.name
        keys = client.get(f"{hall.path}/secrecy", SecrecyAnswer).keys
        opening = {"question": msgspec.to_builtins(question), "title": 0, "deadline": deadline}
        opening["secret"] = [parse_operation_id(key) for key in keys]
        ballot = hall.say("north", PEOPLE[0], "ballot.open", opening, keys, f"By {rule.name}?")
        votes[ballot] = (question, cast_random_votes(hall, ballot, question, chance))
    assert now_ms() < deadline, "the votes took longer than planned"
    hall.alike("north", "east", "south", "member")
    village_clock.reach(deadline - 60_000)  # The jump may break connections, which the last minute restores.

    # The tellers begin to close, and one disappears before any vote is opened: two of three are enough.
    last = next(reversed(votes))
    east = hall.homes["east"].client()
    with village_clock.hurrying():
        east.wait(hall.council, lambda: hall.ballot("east", last).instances[0].closes > 0 or None, COUNT_TIMEOUT)
    hall.homes["south"].kill()
    member = hall.homes["member"].client()

    def decided() -> bool | None:
        """Whether the tellers have signed the result of every ballot, so that it is final."""
        epochs = member.get(f"{hall.path}/epochs", list[EpochAnswer])
        return sum(effect.kind == "decision" for epoch in epochs for effect in epoch.effects) == len(votes) or None

    member.wait(hall.council, decided, COUNT_TIMEOUT)
    for ballot, (question, chosen) in votes.items():
        answer: BallotAnswer = hall.ballot("member", ballot)
        assert answer.result is not None
        proof = read_certificate(hall.certificate("member", ballot, "true"))
        assert verify_certificate(proof, frozenset(teller.key for teller in TELLERS)).refusal is None
        closes = [parse_body(decode_envelope(close).operation) for close in proof.closes or []]
        nonces = [close.nonce for close in closes if isinstance(close, CloseBody)]
        lots = compute_lot_seed(parse_operation_id(ballot), answer.result.instance, nonces)
        open_count = tally_votes(question, [(1, choice) for choice in chosen], voters, voters, lots)
        assert proof.fields()["result"] == open_count, question.rule
        assert sorted(map(encode, answer.result.votes or [])) == sorted(map(encode, chosen))
    hall.homes["south"].start()
    hall.homes["south"].wait_until_ready()
    hall.alike("north", "east", "south", "member")
    for name in ("north", "east"):
        assert not (Config(hall.homes[name].folder).home / "ballot-keys.json").read_text().count('"opened":{"')
