"""Secret ballots of 30, 100 and 500 voters and three tellers, two of whom open the votes.

This measures CPU time, bytes in the log, and waiting, with only the product's own code: members seal votes, tellers
take turns (each shuffles the votes and removes its layer of encryption), and a node that receives the ballot afterwards
checks every proof. The raw reference is the same ballot with open votes, in the same run. The clock jumps, so no one
waits. `silence_s` is the longest time that a real node took to answer a request over its API while it received the
whole ballot.
"""

import signal
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from secrets import randbelow
from tempfile import TemporaryDirectory
from time import perf_counter, process_time
from typing import Any, Final

from bench._village import seed
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.charter import NEWEST_RULES, SECRET_RULES, create_charter
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.signatures import pack_signatures, sign_epoch
from folkmoot_protocol.council.operations.kinds import enrolment_message, teller_message
from folkmoot_protocol.council.teller_tasks.next_action import TellerAction, TellerTasks
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, TELLER_DOMAIN, derive_public_key, sign
from folkmoot_protocol.log.operation import Content, Draft, Envelope
from folkmoot_protocol.secret_ballots.threshold_encryption import seal_vote
from folkmoot_protocol.tellers.secret_votes import encode_secret_choice, get_choice_format
from tests.support.councils.secret_ballots import MemoryKeys
from tests.support.nodes.node_processes import NodeProcess

__all__ = ["run", "table"]

TELLERS: Final = 3
BEGIN: Final = 1_790_000_000_000


def run(quick: bool) -> dict[str, Any]:
    """Return the seconds of one core, and the bytes, for secret and for open ballots, by the number of voters.

    quick: use fewer voters.
    """
    return {str(voters): _measure(voters) for voters in ((4,) if quick else (30, 100, 500))}


def table(result: dict[str, Any]) -> str:
    """Return the measurements from `run` as a readable text."""
    rows = ["voters  to seal a vote  tellers' work  a node checks  its longest silence  log     open: a node, log"]
    for voters, row in result.items():
        rows.append(
            f"{voters:>6}  {row['seal_ms']:8.1f} ms  {row['tellers_s']:10.2f} s  {row['node_s']:10.2f} s  "
            f"{row['silence_s']:17.2f} s  {row['log_mb']:.2f} MB  {row['open_node_s']:.2f} s, {row['open_log_mb']:.2f} MB"
        )
    return "\n".join(rows)


class _SimulatedCouncil:
    """A council with the given number of members, and a simulated clock."""

    def __init__(self, voters: int) -> None:
        self.now = BEGIN
        self.said: list[Envelope] = []
        nonce, size = seed("nonce"), {"min": 1, "max": 500, "reason": "a benchmark"}
        durations = {"notice": 0, "discussion": 0, "grace": 1}
        rules, thresholds = [NEWEST_RULES, SECRET_RULES], {"admission": ["at_least", 1, 500]}
        charter = create_charter(
            "working-group",
            "Street",
            "to measure",
            size=size,
            durations=durations,
            rules=rules,
            tellers="3-absence",
            thresholds=thresholds,
        )
        body = {"nonce": nonce, "charter": charter.data(), "tellers": [self._teller(nonce, n) for n in range(TELLERS)]}
        body |= {"person": derive_public_key(seed("person", 0)), "grant": self._enrolment(nonce, 0)["grant"]}
        founding = Draft(b"", derive_public_key(seed("device", 0)), 0, (), self.now, "council.found", body)
        envelope = founding.signed(seed("device", 0))
        council = Council.found(envelope)
        assert isinstance(council, Council), council
        self.council = council
        self.said.append(envelope)
        self._admit(voters)
        self.tellers = [
            TellerTasks(council, seed("teller", n), self, keys=MemoryKeys(randbelow)) for n in range(TELLERS)
        ]
        self.settle()

    def _enrolment(self, context: bytes, number: int) -> dict[str, bytes]:
        person, device = seed("person", number), seed("device", number)
        message = enrolment_message(context, derive_public_key(person), derive_public_key(device))
        return {
            "person": derive_public_key(person),
            "device": derive_public_key(device),
            "grant": sign(person, ENROLMENT_DOMAIN, message),
            "possession": sign(device, POSSESSION_DOMAIN, message),
        }

    def _teller(self, nonce: bytes, number: int) -> dict[str, bytes]:
        key, node = seed("teller", number), derive_public_key(seed("node", number))
        proof = sign(key, TELLER_DOMAIN, teller_message(nonce, derive_public_key(key), node))
        return {"key": derive_public_key(key), "node": node, "possession": proof}

    def _admit(self, voters: int) -> None:
        for begin in range(1, voters, 50):
            secret = seed("invitation", begin)
            invite = self.say(
                seed("device", 0), TellerAction("council.invite", {"key": derive_public_key(secret), "uses": 50})
            )
            for number in range(begin, min(begin + 50, voters)):
                body = self._enrolment(invite, number)
                depth = self.council.dag.depth[self.council.dag.rows[invite]] + 1
                draft = Draft(
                    self.council.id, derive_public_key(secret), depth, (invite,), self.now, "council.request", body
                )
                request = self._insert(draft.signed(secret))
                effect = {"kind": "admit", "request": request}
                self.say(seed("device", 0), TellerAction("motion.move", {"effect": effect}, (request,)))
            while (record := self.council.compose()) is not None:
                signed = sorted(
                    (derive_public_key(seed("teller", n)), sign_epoch(seed("teller", n), record.digest))
                    for n in range(2)
                )
                parts = (record.data, pack_signatures(0, signed))
                entry: dict[str, Any] = {"number": record.number, "record": 0, "signatures": 1}
                self.say(
                    seed("teller", 0), TellerAction("council.epoch", entry, tuple(record.basis), parts, alone=True)
                )

    def received(self, operation: bytes) -> int | None:
        """Return the time at which an operation arrived: the same early time for all of them."""
        return 1

    def in_contact(self) -> int:
        """Return the number of other tellers, since all are in contact."""
        return TELLERS - 1

    def has_words(self, operation: bytes, index: int) -> bool:
        """Return True, since everything arrives at once."""
        return True

    def say(self, author: bytes, deed: TellerAction) -> bytes:
        """Sign an operation, add it to the log, and return its id.

        deed: its content.
        """
        heads = self.council.draft(deed.needs)
        deps = deed.needs if deed.alone else heads.deps  # type: ignore[union-attr]  # no operation is missing
        depth = 1 + max(self.council.dag.depth[self.council.dag.rows[dep]] for dep in deps)
        title = (Content(seed("salt")[:16], b"Heat the hall?"),) if deed.kind == "ballot.open" else ()
        contents = title + tuple(Content(b"", part) for part in deed.parts)
        draft = Draft(
            self.council.id, derive_public_key(author), depth, tuple(deps), self.now, deed.kind, deed.body, contents
        )
        return self._insert(draft.signed(author))

    def _insert(self, envelope: Envelope) -> bytes:
        self.council.insert(envelope, verified=True)
        refusal = self.council.without_effect.get(envelope.operation.id)
        assert refusal is None, refusal
        self.said.append(envelope)
        return bytes(envelope.operation.id)

    def settle(self) -> None:
        """Let the tellers write operations for the ballot until none of them has anything to do at this time."""
        while actions := [(teller, action) for teller in self.tellers if (action := teller.poll(self.now)) is not None]:
            for teller, action in actions[:1]:
                self.say(teller.seed, action)


def _measure(voters: int) -> dict[str, Any]:
    street = _SimulatedCouncil(voters)
    offset = len(street.said)
    secret = _time_ballot(street, voters, secret=True)
    secret["silence_s"] = _time_slowest_response(
        format_operation_id(street.council.id), [envelope.encode() for envelope in street.said], offset
    )
    plain = _time_ballot(street, voters, secret=False)
    return {**secret, **{f"open_{name}": value for name, value in plain.items() if name in ("node_s", "log_mb")}}


def _time_ballot(street: _SimulatedCouncil, voters: int, *, secret: bool) -> dict[str, Any]:
    """Hold one ballot in which everyone votes, from its opening to the certificate. Return the measured CPU times and
    numbers of bytes, by name.

    street: the council.
    voters: how many members vote.
    secret: whether the votes are secret.
    """
    council, offset = street.council, len(street.said)
    deadline = street.now + 60_000
    body: dict[str, Any] = {"epoch": council.head.digest, "question": {"rule": "majority-simple/1"}}
    keys = council.ballot_box.keys.to_name([teller.key for teller in street.tellers]) if secret else []
    body |= {"title": 0, "deadline": deadline, **({"secret": keys} if secret else {})}
    id = street.say(seed("device", 0), TellerAction("ballot.open", body, tuple(keys)))
    street.settle()
    ballot = council.ballot_box.ballots[id]
    memberships, sealing = council.head.persons(), 0.0
    for number in range(voters):
        choice = "no" if number % 3 else "yes"
        cast: dict[str, Any] = {"ballot": id, "revision": 0, "choice": choice}
        parts: tuple[bytes, ...] = ()
        if ballot.votes is not None:
            start = process_time()
            voter = memberships[derive_public_key(seed("person", number))]
            vote = encode_secret_choice(*get_choice_format(ballot.body.question), choice)
            parts = (seal_vote(vote, ballot.votes.sums, id + voter, randbelow),)
            sealing += process_time() - start
            cast |= {"choice": None, "sealed": 0}
        street.say(seed("device", number), TellerAction("ballot.cast", cast, (id,), parts))
    start = process_time()
    street.now = deadline
    while not ballot.certified:
        street.settle()
        street.now += 250
    teller_seconds = process_time() - start
    return {
        "seal_ms": 1000 * sealing / voters,
        "tellers_s": teller_seconds,
        "node_s": _time_replay(street, offset),
        "log_mb": sum(len(envelope.encode()) for envelope in street.said[offset:]) / 1e6,
    }


def _time_replay(street: _SimulatedCouncil, offset: int) -> float:
    """Return the CPU seconds that a node needs to read the operations from `offset` on, which it receives after the
    ballot.

    street: the council.
    """
    node = Council.found(street.said[0])
    assert isinstance(node, Council)
    for envelope in street.said[1:offset]:
        node.insert(envelope, verified=True)
    start = process_time()
    for envelope in street.said[offset:]:
        node.insert(envelope, verified=True)
    return process_time() - start


def _time_slowest_response(council: str, encoded: list[bytes], offset: int) -> float:
    """Return the longest time, in seconds, that a node takes to answer a request while it receives the operations from
    `offset` on.

    council: its id.
    encoded: all operations in encoded form.
    """
    with TemporaryDirectory() as folder, ThreadPoolExecutor(1) as pool:
        node = NodeProcess(Path(folder) / "home", NodeKeys(seed("node", "member"), seed("no teller")))
        node.settle("/ip4/127.0.0.1/tcp/0")
        node.hold(encoded[:offset])
        node.begin()
        try:
            node.ready()
            path = f"/v1/councils/{council}/operations"
            upload = pool.submit(node.ask, "POST", path, encode(encoded[offset:]), "application/cbor")
            longest = 0.0
            while not upload.done():
                start = perf_counter()
                node.ask("GET", "/v1/node")
                longest = max(longest, perf_counter() - start)
            assert upload.result()["accepted"] == len(encoded) - offset
        finally:
            node.end(signal.SIGTERM)
    return longest
