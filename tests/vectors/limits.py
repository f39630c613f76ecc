"""Build the vectors of limits that take hundreds of operations to reach.

They cover the capacity of an epoch, the age of a promised ballot, and the ballots of a large council.
"""

from typing import Any

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.epoch.decision_sequence import MAX_EFFECTS
from tests.support.councils.small_councils import Person, Teller, small_charter
from tests.vectors.rule_cases import ADA, BEN, RuleCases, office_effect
from tests.vectors.secret_ballot_rules import prove_ballot_key

__all__ = ["full_epoch_v1_vector", "full_epoch_v3_vector", "large_council_vector", "uncounted_ballot_vector"]

_ANYONE = ["at_least", 1, 1000]
"""A threshold that the mover meets alone."""


def _grow(cases: RuleCases, size: int) -> None:
    """Let the founder admit people until the council has this size. They are called `Member 1` and so on."""
    while (first := len(cases.council.head.members)) < size:
        invitation = cases.invite(ADA, uses=48)
        for number in range(first, min(size, first + 48)):
            body = Person(f"Member {number}").enrolment(invitation.id)
            request = cases.draft(invitation.seed, "council.request", body, deps=(invitation.id,))
            cases.insert(request)
            cases.decide({"kind": "admit", "request": request.operation.id}, ADA)
        cases.epoch()


def large_council_vector() -> dict[str, Any]:
    """Return the test vector of a council that grows to 261 members, and opens the largest ballots on the way."""
    size = {"min": 1, "max": 500, "reason": "a test"}
    rules = ["folkmoot/1", "folkmoot/secret/1"]
    cases = RuleCases(charter=small_charter(rules=rules, size=size, thresholds={"admission": _ANYONE}))
    published = prove_ballot_key(5, 7, cases.council.id + cases.teller.key)
    key = cases.write(cases.teller, "teller.key", {"key": published[:32], "proof": published[32:]})

    def open_secret(options: int, breaks: str = "") -> bytes:
        question = {"rule": "approval/1", "options": [str(number) for number in range(options)]}
        return cases.open(question, [key], breaks, secret=[key])

    _grow(cases, 255)
    cases.show("17.1: a turn for 255 votes of four points fits", open_secret(88))
    _grow(cases, 256)
    open_secret(88, "17.1: a turn for 256 votes of four points does not fit")
    cases.show("17.1: a turn for 256 votes of three points fits", open_secret(87))
    _grow(cases, 260)
    hidden = cases.show("10.1: the voters' share in a hidden ballot of 260 is 1", cases.open(hidden=True))
    vote: dict[str, Any] = {"boxes": 0, "commitment": bytes(32), "parts": [encode([])]}
    first = cases.cast(ADA, hidden, None, **vote)
    cases.cast(ADA, hidden, None, revision=1, replaces=first, breaks="10.1: revision 1 where the share is 1", **vote)
    _grow(cases, 261)
    cases.open(hidden=True, breaks="10.1: the voters' share in a hidden ballot of 261 is 0")
    ballot = cases.open()
    last = cases.cast(ADA, ballot, "yes")
    for revision in range(1, 14):
        breaks = "10.1: revision 13 where the share is 13" if revision == 13 else ""
        last = cases.cast(ADA, ballot, "yes", revision=revision, replaces=last, breaks=breaks)
    return cases.vector("A council of 261 members: the voters' share (10.2), and the size of a turn (17.1).")


def uncounted_ballot_vector() -> dict[str, Any]:
    """Return the test vector of a council whose former teller has a ballot that is never counted."""
    cases = RuleCases(charter=small_charter(rules=["folkmoot/1"]))
    former = cases.teller
    cases.accept(former, cases.open())
    cases.replace_tellers("1", (Teller("barn"),), ADA)

    def advance_to(number: int) -> None:
        while cases.council.head.number < number:
            cases.say(ADA, "member.absent" if cases.council.head.number % 2 else "member.return", {})
            cases.epoch()

    advance_to(256)
    cases.show("7.5: a ballot is promised 256 epochs after its own", cases.write(former, "merge", {}))
    advance_to(257)
    cases.refuse("7.5: a former teller 257 epochs after the ballot's own", cases.draft(former.seed, "merge", {}))
    return cases.vector("A former teller keeps its standing for 256 epochs (7.5).")


def full_epoch_v1_vector() -> dict[str, Any]:
    """Return the test vector of a council under `folkmoot/1` that decides one more than an epoch has room for."""
    size = {"min": 1, "max": 100, "reason": "a test"}
    thresholds = {"admission": _ANYONE, "adoption": _ANYONE}
    cases = RuleCases(charter=small_charter(rules=["folkmoot/1"], size=size, thresholds=thresholds))
    for _ in range(33):
        cases.count(cases.open(deps=cases.council.heads()), [])
    cases.expect("7.2: an epoch has room for 32 ballots", *["decision"] * 32)
    cases.expect("7.2: the ballot for which there was no room follows", "decision")
    for _ in range(49):
        cases.move(ADA, office_effect("Cook"))
    cases.expect("7.2: an epoch has room for 48 motions", *["office"] * 48)
    cases.expect("7.2: the motion for which there was no room follows", "office")
    cases.decide(cases.amend(durations={"motion_epochs": 1}), ADA)
    cases.epoch()
    for _ in range(201):
        cases.move(ADA, {"kind": "remove", "membership": cases.council.id})
    _grow(cases, 2)
    cases.enrol_node(ADA)
    cases.expect("7.2: an epoch has room for 200 motions that are too old", "enrol-node", *["too old"] * 200)
    _grow(cases, 33)
    people = [ADA, *(Person(f"Member {number}") for number in range(1, 33))]
    for assents in (*[33] * 45, 15, 1):
        cases.decide(office_effect("Cook"), *people[:assents])
    cases.expect("7.2: an epoch has room for 1,500 assents", *["office"] * 46)
    return cases.vector("The room in an epoch under `folkmoot/1` (7.2). `shows` names the limit that an epoch reaches.")


def full_epoch_v3_vector() -> dict[str, Any]:
    """Return the test vector of a council under `folkmoot/3` that decides more than an epoch has room for."""
    cases = RuleCases(charter=small_charter(rules=["folkmoot/3"]))
    for _ in range(97):
        cases.move(ADA, {"kind": "dissolve", "committee": "Garden"})
    cases.expect(
        "7.6: an epoch has room for 96 motions, including those that lapse",
        *["there is no such committee any more"] * 96,
    )
    cases.expect("7.6: the motion for which there was no room follows", "there is no such committee any more")

    def measure() -> int:
        record = cases.council.compose()
        return sum(len(encode(effect)) for effect in record.effects) if record else 0

    for missing, shows, effects in ((1, "goes on at 65,535 bytes", ["office"]), (0, "stops at 65,536 bytes", [])):
        count = 0
        while (left := MAX_EFFECTS - missing - measure()) > 0:
            cases.move(ADA, _pad_tellers(cases, left))
            count += 1
        assert left == 0
        cases.move(ADA, office_effect("Cook"))
        cases.expect(f"7.6: an epoch {shows}", *["tellers"] * count, *effects)
    cases.expect("7.6: the motion for which the record was too long follows", "office")
    cases.admit(BEN, ADA)
    cases.decide(cases.amend(size={"min": 2}, thresholds={"adoption": _ANYONE}), ADA, BEN)
    cases.leave(BEN)
    cases.epoch()
    for _ in range(96):
        cases.move(ADA, {"kind": "dissolve", "committee": "Garden"})
    cases.decide({"kind": "admit", "request": cases.request(cases.invite(ADA), Person("Cyd"))}, ADA)
    shows = "7.6: when the council stops forming, open motions are checked until the epoch is full"
    cases.expect(shows, "admit", *["there is no such committee any more"] * 95)
    return cases.vector("The room in an epoch under `folkmoot/3` (7.6). `shows` names the limit that an epoch reaches.")


def _pad_tellers(cases: RuleCases, size: int) -> dict[str, Any]:
    """Return an effect that reappoints the teller, padded with addresses to `size` bytes (at most 12,000)."""

    def build(padding: int) -> dict[str, Any]:
        # Each address has at least 256 bytes, so that its CBOR head has a fixed length.
        sizes = [256 + padding // 16 + (number < padding % 16) for number in range(16)]
        addresses = ["🌳" * (length // 4) + "." * (length % 4) for length in sizes]
        return {**cases.appoint("1"), "tellers": [{**cases.teller.keys(cases.council.id), "addresses": addresses}]}

    shortest = len(encode({**build(0), "reason": bytes(32), "assents": [bytes(32)]}))
    return build(min(size, 12_000) - shortest)
