"""Build the test vectors of operations that arrive after something that is not in their past, and must ignore it."""

from random import Random
from typing import Any, Final

from folkmoot.features.assembly.queries import build_terms
from folkmoot_protocol.council.charter import ASSEMBLY_RULES, SECRET_RULES
from folkmoot_protocol.council.lapse_reasons import TOO_FEW_ASKED
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.tellers.ballot_close import compute_close_value
from tests.support.assemblies.assembly_evenings import RULES
from tests.support.councils.secret_ballots import SecretCouncil
from tests.support.councils.small_councils import Person, Teller, World, small_charter
from tests.support.federations.federations import build_mandate, submit_application
from tests.vectors.council_vectors import build_council_vector
from tests.vectors.door_cases import DOOR_RULES, SIX, DoorCases
from tests.vectors.rule_cases import ADA, BEN, CYD, FOUR_TELLERS, AgreementMessages

__all__ = ["endings_assembly_vector", "endings_secret_vector", "endings_vector"]

_HOUR: Final = 3_600_000


def _agree(cases: DoorCases, ballot: bytes, *after: AgreementMessages, **fields: Any) -> AgreementMessages:
    """Let a quorum agree on new closes without votes. after: the extensions that they name. fields: of the closes."""
    named = [id for extension in after for id in extension.precommits]
    closes = [
        cases.close(teller, ballot, deps=[cases.accept(teller, ballot), *named], **fields)
        for teller in cases.tellers[:3]
    ]
    return cases.agree(ballot, closes, fields.get("instance", 0))


def endings_vector() -> dict[str, Any]:
    """Return the vector of a sole teller that ends ballots twice, and of an early end beside a new seat."""
    cases = DoorCases.found(BEN)
    ballot = cases.open()
    counted = _agree(cases, ballot)
    later = _agree(cases, ballot, _agree(cases, ballot, attended=False), instance=1)
    cases.show("10.2, two endings: an extension after a count in the same round", later.closes[0])
    deps = [cases.accept(cases.teller, ballot), *counted.precommits]
    cases.close(cases.teller, ballot, deps=deps, instance=1, breaks="10.2, two endings: it names only the count")
    cases.certify(ballot, later.record, later.precommits, instance=1)
    cases.expect("10.2, two endings: the result after the extension", "decision")
    cases.certify(ballot, counted.record, counted.precommits)
    cases.expect("10.2, two endings: a second result is not recorded")
    _draw_twice(cases)
    _end_early_beside_seat(cases)
    return cases.describe("Ballots that a teller ends in two ways (10.2)")


def _draw_twice(cases: DoorCases) -> None:
    """Certify a lot with the newcomers, and then without them. The epoch takes the second, which is less deep."""
    parent = World(Person("Valley"))
    cases.enact({"kind": "join", "parent": parent.council.id})
    mandates = [build_mandate(cases, parent, who) for who in (ADA, BEN)]
    effect = {"kind": "elect-delegates", "parent": parent.council.id, "since": 0, "until": 1 << 42}
    effect["candidates"] = [mandate["delegates"][0] for mandate in mandates]
    lot = cases.ask(effect, {"rule": "sortition/1", "options": ["Ada", "Ben"]})
    for who in SIX[2:]:
        cases.enact(cases.apply(who))
    newcomers = sorted(map(cases.membership, SIX[2:]))
    wide = _agree(cases, lot, _agree(cases, lot, attended=False), instance=1, people=newcomers)
    cases.certify(lot, wide.record, wide.precommits, instance=1)
    narrow = _agree(cases, lot)
    cases.certify(lot, narrow.record, narrow.precommits)
    cases.expect("7.2, two endings: a lot asked those whom its own certificate names", TOO_FEW_ASKED)


def _end_early_beside_seat(cases: DoorCases) -> None:
    ballot, commune = cases.open(), World(Person("Oak"), small_charter("Oak", rules=[DOOR_RULES]), (Teller("Oak"),))
    commune.move(commune.founder, {"kind": "join", "parent": cases.council.id})
    commune.epoch()
    cases.enact({"kind": "seat", "application": submit_application(cases, ADA, commune)})
    request = cases.write(ADA, "ballot.early", {"ballot": ballot}, [ballot])
    cases.show("10.1: an early end, although a council got a seat after the opening", request)


def endings_assembly_vector() -> dict[str, Any]:
    """Return the vector of four tellers that extend an assembly's vote to two different deadlines."""
    cases = DoorCases.found(BEN, CYD, rules=[DOOR_RULES, ASSEMBLY_RULES], assembly=RULES)
    cases.replace_tellers("4", FOUR_TELLERS, ADA, BEN)
    council, rules = cases.council, cases.council.charter.assembly
    begins = cases.clock + 1000 * rules.notice + _HOUR
    body = {"epoch": council.head.digest, "begins": begins, "chairs": [council.id], "titles": [0]}
    call = cases.write(ADA, "assembly.convene", body | {"items": [{"how": "ordinary"}]}, texts=["A stove?"])
    noticed = sorted(cases.write(teller, "teller.noticed", {"call": call}, [call]) for teller in FOUR_TELLERS)
    body = {"epoch": council.head.digest, "title": 0, "call": call, "item": 0, "noticed": noticed}
    body |= {"deadline": begins + _HOUR, **build_terms(council, council.assemblies[call].agenda[0], [], 1, "")}
    ballot = cases.write(ADA, "assembly.open", body, [call, *noticed], texts=["A stove?"])
    early, late = (_agree(cases, ballot, attended=False, at=begins + hours * _HOUR) for hours in (3, 9))
    at = read_decision(late.record)["deadline"] + _HOUR // 2
    for shows, named, seconds in (
        ("closes are on time by the later extension, which they name", [late], rules.vote),
        ("closes that name both extensions are late", [early, late], council.charter.durations.extension),
    ):
        agreed = _agree(cases, ballot, *named, instance=1, attended=False, at=at)
        assert read_decision(agreed.record)["deadline"] == at + 1000 * seconds
        cases.show(f"18.5, two endings: {shows}", agreed.precommits[0])
    return cases.describe("An assembly's vote with two extensions (18.5)")


def endings_secret_vector() -> dict[str, Any]:
    """Return the vector of a teller that signs the count of a second value, with and without its proposal."""
    chance = Random("two endings").randrange
    council = SecretCouncil("Ben", "Cyd", profile="1", chance=chance, rules=[DOOR_RULES, SECRET_RULES])
    world, ballot = council.world, council.open({"rule": "majority-simple/1"})
    for who in council.people:
        council.vote(ballot, who, "yes")
    council.run(900, until="teller.unseal")
    turn = world.said[-1].operation.id

    def write(kind: str, body: dict[str, Any], *deps: bytes, **more: Any) -> bytes:
        world.insert(envelope := world.draft(world.teller.seed, kind, body, deps=tuple(sorted(deps)), **more))
        return envelope.operation.id

    first = next(one for one in world.said if one.operation.kind == "teller.close")
    close = write("teller.close", first.operation.body, *first.operation.deps, contents=first.contents)
    body = {"of": ballot.id, "instance": 0, "round": 0, "valid_round": -1, "closes": [close]}
    proposal = write("teller.propose", body, close)
    body = {"ballot": ballot.id, "value": compute_close_value([close]), "turn": turn, "signature": bytes(64)}
    broken = {write("teller.count", body, turn): "17.1, two endings: the value's proposal is not in its past"}
    shown = {write("teller.count", body, turn, proposal): "17.1, two endings: the value's proposal is in its past"}
    assert world.council.without_effect.keys() == broken.keys()
    what = "A secret ballot with two values (17.1), under `folkmoot/7`. `shows` names the rule on which a step depends."
    return build_council_vector(what, world.said[0], world.said[1:], broken, shown)
