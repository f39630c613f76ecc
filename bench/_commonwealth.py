"""Councils in tiers, for the benchmark `federation`. Each council is created from its place in the tree, and deleted
once the council above it has counted its result.

Keys, signatures, and the operations of tellers and members are created in a simplified way. The project's own code
checks them: every vote and every operation that opens a ballot is decoded, its signature is verified, and it is checked
and added to the ballot. The ballot is counted, and the tellers' signatures under the result are verified. The council
above follows the lower council's signed state that reports the result, as any light client does, and counts the
decision in it as that council's vote. Left out are the log around all that (which operation builds on which, who may
write, and the disk), and the messages by which tellers agree.
"""

from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from hashlib import sha256
from itertools import islice
from time import perf_counter, process_time
from typing import Any, Final, NamedTuple

from nacl.bindings import crypto_sign, crypto_sign_open, crypto_sign_seed_keypair

from bench._libraries import CpuTimes, read_alone, split_into_batches
from bench._village import seed
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.charter import NEWEST_RULES, create_charter
from folkmoot_protocol.council.membership.roll import Member, NodeListing, SeatStatus, Teller, compute_roll_digest
from folkmoot_protocol.council.operations.ballots import CastBody, OpenBallot
from folkmoot_protocol.council.operations.kinds import enrolment_message, parse_body, teller_message
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.decision_record import decision_message, find_due_effect, read_decision
from folkmoot_protocol.ids import Digest, Membership, digest
from folkmoot_protocol.keys import (
    DECISION_DOMAIN,
    ENROLMENT_DOMAIN,
    EPOCH_DOMAIN,
    OPERATION_DOMAIN,
    TELLER_DOMAIN,
    verify,
)
from folkmoot_protocol.light_client.epoch_link import EpochLink, follow_epoch
from folkmoot_protocol.light_client.trace_leg import TracedBallot, TraceLeg
from folkmoot_protocol.log.batch_decoding import decode_envelopes
from folkmoot_protocol.log.operation import Content, Envelope, Operation, decode_envelope, verify_signatures
from folkmoot_protocol.tellers.ballot_close import TellerClose, compute_close_value
from folkmoot_protocol.tellers.signatures import epoch_message, pack_signatures

__all__ = ["CouncilTree", "ParentBallot", "Place", "ReportedResult", "WorkTotals"]

Place = tuple[int, ...]
"""The place of a council in the tree of councils: the number of its seat in each council above it, from the
top down.
"""

CHARTER: Final = create_charter(
    "commune", "A council of 25", "to measure", tellers="4", visibility="seats", rules=[NEWEST_RULES]
)
_DIGEST: Final = CHARTER.digest()
_QUORUM: Final = CHARTER.profile().q
_TIME: Final = 1_790_000_000_000
_ANSWERS: Final = ["yes"] * 17 + ["no"] * 5 + ["abstain"] * 3
_SAMPLE_EVERY: Final = 32  # For one in this many councils, PyNaCl alone verifies the signatures again.


class _Key(NamedTuple):
    public: bytes
    secret: bytes

    def sign(self, domain: bytes, message: bytes) -> bytes:
        """Sign like `folkmoot_protocol.keys.sign`, but without deriving the key again."""
        return crypto_sign(domain + message, self.secret)[:64]


def _key(*names: object) -> _Key:
    return _Key(*crypto_sign_seed_keypair(seed(*names)))


@dataclass
class WorkTotals:
    """Counts and timings, summed over all councils.

    seconds, cpu: the time for checking votes and results; raw_seconds, raw_cpu: the time in which PyNaCl alone verified
        `raw` signatures.

    libraries: the CPU seconds that the libraries alone took to read `read` votes.
    """

    councils: int = 0
    casts: int = 0
    signatures: int = 0
    seconds: float = 0.0
    cpu: float = 0.0
    raw: int = 0
    raw_seconds: float = 0.0
    raw_cpu: float = 0.0
    read: int = 0
    libraries: float = 0.0

    def add(self, other: "WorkTotals") -> None:
        """Add the numbers that another process measured to these."""
        for name, value in vars(other).items():
            setattr(self, name, getattr(self, name) + value)

    @contextmanager
    def checking(self) -> Iterator[None]:
        """Add the time that this block takes to `seconds` and `cpu`, the time for checking votes and results."""
        start, cpu = perf_counter(), process_time()
        yield
        self.seconds += perf_counter() - start
        self.cpu += process_time() - cpu

    def compare(self, signed: list[tuple[bytes, bytes]]) -> None:
        """Verify the signatures once more with only PyNaCl.

        signed: (signature and message, key).
        """
        start, cpu = perf_counter(), process_time()
        for message, key in signed:
            crypto_sign_open(message, key)
        self.raw += len(signed)
        self.raw_seconds += perf_counter() - start
        self.raw_cpu += process_time() - cpu

    def read_alone(self, casts: list[bytes]) -> None:
        """Read these votes (casts) once more with only the libraries, to know how much of the time they take."""
        laps = CpuTimes()
        read_alone(casts, laps)
        self.read += len(casts)
        self.libraries += sum(laps.values())


class ParentBallot(NamedTuple):
    """The ids of a parent council and of its ballot, on which a lower council votes."""

    council: bytes
    ballot: bytes


@dataclass(frozen=True, slots=True)
class FoundedCouncil:
    """A council that was just created, with the keys of its tellers. It is a member of the council above it."""

    place: Place
    founding: bytes
    opener: _Key
    tellers: tuple[_Key, ...]
    link: EpochLink
    joined: bytes = b""
    """The record of this council's epoch (its numbered, signed state) in which it joined the council above."""

    def seal(self, record: bytes) -> tuple[bytes, list[tuple[bytes, bytes]]]:
        """Return the message that tellers sign for an epoch's record, and the signatures of as many tellers as are
        needed. An epoch is a numbered, signed state of a council.
        """
        message = epoch_message(digest(record), 0)
        return message, [(teller.public, teller.sign(EPOCH_DOMAIN, message)) for teller in self.tellers[:_QUORUM]]


@dataclass(frozen=True, slots=True)
class ReportedResult:
    """The result of a council's vote, as the council above sees it.

    link: the council's latest epoch (a numbered, signed state).
    said: the record and the signatures of that epoch if it decides how the council votes above, otherwise None.
    legs: the parts of a trace (a file that proves how a decision follows from votes), from this council down to `own`,
        a person's vote. They are only kept for the first place in each tier.
    """

    link: EpochLink
    said: tuple[bytes, bytes] | None
    legs: tuple[TraceLeg, ...] = ()
    own: bytes | None = None


@dataclass(slots=True)
class VotingCouncil:
    """A council with an open ballot, in which its members or the councils below it are asked."""

    founded: FoundedCouncil
    opening: bytes
    ballot: Ballot
    head: EpochLink
    record: bytes
    """The record of `head`, the epoch (a numbered, signed state of the council) on which the ballot was opened."""
    devices: list[_Key]


class CouncilTree:
    """A tree of councils in tiers.

    widths: the number of seats of each council, from the top down, and of people in each council of the lowest tier.
    """

    def __init__(self, widths: tuple[int, ...]) -> None:
        self.widths = widths
        self.work = WorkTotals()

    # --- creation --------------------------------------------------------------------------------

    def found(self, place: Place, above: bytes | None) -> FoundedCouncil:
        """Create the council at this place, and return it.

        above: the id of the council above, which has admitted it, or None at the top.
        """
        nonce, person, device = seed("nonce", place), _key("person", place), _key("device", place, 0)
        tellers = tuple(sorted(_key("teller", place, number) for number in range(4)))
        nodes = [seed("node", place, number) for number in range(4)]
        body = {
            "nonce": nonce,
            "charter": CHARTER.data(),
            "person": person.public,
            "grant": person.sign(ENROLMENT_DOMAIN, enrolment_message(nonce, person.public, device.public)),
            "tellers": [
                {
                    "key": teller.public,
                    "node": node,
                    "possession": teller.sign(TELLER_DOMAIN, teller_message(nonce, teller.public, node)),
                }
                for teller, node in zip(tellers, nodes, strict=True)
            ],
        }
        id, founding = _sign_operation(device, "council.found", body)
        keys = tuple(zip([teller.public for teller in tellers], nodes, strict=True))
        link = EpochLink(id, 0, Digest(id), b"", bytes(32), _DIGEST, "4", keys)
        if above is None:
            return FoundedCouncil(place, founding, device, tellers, link)
        record = _encode_next_record(link, [{"kind": "join", "parent": above}])
        link = replace(link, number=1, digest=digest(record), previous=id, parents=frozenset({above}))
        return FoundedCouncil(place, founding, device, tellers, link, record)

    def seats(self, founded: FoundedCouncil) -> list[FoundedCouncil]:
        """Create the councils that have a seat in this one, and return them."""
        width = self.widths[len(founded.place)]
        return [self.found((*founded.place, number), founded.link.council) for number in range(width)]

    def ask(self, founded: FoundedCouncil, seats: list[FoundedCouncil], above: ParentBallot | None) -> VotingCouncil:
        """Open a ballot in a council, among the councils that have a seat in it (`seats`) or, if there are none, among
        people.

        above: the ballot of the council above that this one is about, or None at the top.
        """
        link = founded.link
        devices = [] if seats else [founded.opener]
        devices += [_key("device", founded.place, number) for number in range(1, self.widths[-1])] if devices else []
        if seats:
            people = self._count_people(len(founded.place) + 1)
            rows = [_make_seat(seat.link, people) for seat in seats]
        else:
            rows = [_make_person(link.council, number, key.public) for number, key in enumerate(devices)]
        roll = {row.membership: row for row in sorted(rows, key=lambda row: row.membership)}
        record = _encode_next_record(replace(link, roll=compute_roll_digest(roll)), [])
        head = replace(
            link, number=link.number + 1, digest=digest(record), previous=link.digest, roll=compute_roll_digest(roll)
        )
        body: dict[str, Any] = {
            "epoch": head.digest,
            "question": {"rule": "majority-simple/1"},
            "title": 0,
            "deadline": _TIME,
        }
        if above is not None:
            split = [[1, 1, "yes"]]
            body["effect"] = {"kind": "instruct", "parent": above.council, "ballot": above.ballot, "split": split}
        title = Content(seed("salt")[:16], b"Shall the river run free?")
        id, opening = _sign_operation(founded.opener, "ballot.open", body, link, title)
        tellers = tuple(Teller(key, node) for key, node in link.tellers)
        with self.work.checking():
            operation = decode_envelope(opening).operation
            assert operation.signed()
            parsed = parse_body(operation)
            assert isinstance(parsed, OpenBallot)
            ballot = Ballot(id, link.council, next(iter(roll)), parsed, head.number, CHARTER, roll, tellers)
        self._record_signatures([(operation.signature + OPERATION_DOMAIN + operation.header, operation.author)])
        return VotingCouncil(founded, opening, ballot, head, record, devices)

    def _count_people(self, tier: int) -> int:
        """Return the number of people whom a council in this tier represents."""
        people = 1
        for width in self.widths[tier:]:
            people *= width
        return people

    def _record_signatures(self, signed: list[tuple[bytes, bytes]]) -> None:
        self.work.signatures += len(signed)
        if self.work.councils % _SAMPLE_EVERY == 0:
            self.work.compare(signed)

    # --- votes -----------------------------------------------------------------------------------

    def vote(self, every: list[VotingCouncil]) -> list[bytes]:
        """Cast the votes of everyone in these councils, verify them and add them to the ballots. Return the signed
        operation with the first vote in each council.
        """
        batches = [self._sign_votes(asked) for asked in every]
        with self.work.checking():
            # Like a node, decode and verify operations in batches, which may span several councils.
            operations = [
                operation
                for job in split_into_batches([data for casts in batches for data in casts])
                for operation in _decode_and_verify(job)
            ]
            remaining = iter(operations)
            for asked, casts in zip(every, batches, strict=True):
                self._add_votes(asked.ballot, islice(remaining, len(casts)))
        self.work.casts += len(operations)
        signed = [(op.signature + OPERATION_DOMAIN + op.header, op.author) for op in operations]
        for index, casts in enumerate(batches):
            self._record_signatures(signed[index * len(casts) : (index + 1) * len(casts)])
        if self.work.councils % _SAMPLE_EVERY == 0:
            self.work.read_alone([data for casts in batches for data in casts])
        return [casts[0] for casts in batches]

    @staticmethod
    def _sign_votes(asked: VotingCouncil) -> list[bytes]:
        casts = []
        for number, device in enumerate(asked.devices):
            answer = _ANSWERS[(number * 7 + sum(asked.founded.place)) % len(_ANSWERS)] if number else "yes"
            body = {"ballot": asked.ballot.id, "revision": 0, "choice": answer}
            casts.append(_sign_operation(device, "ballot.cast", body, asked.head)[1])
        return casts

    @staticmethod
    def _add_votes(ballot: Ballot, casts: Iterable[Operation]) -> None:
        voters = {next(iter(member.devices)): membership for membership, member in ballot.roll.items()}
        for operation in casts:
            cast = parse_body(operation)
            assert isinstance(cast, CastBody)
            voter = voters[operation.author]
            assert ballot.judge_cast(cast, voter, operation.deps) is None
            ballot.add_cast(operation.id, cast, voter, operation.author, operation.time)

    def gather(self, asked: VotingCouncil, results: list[ReportedResult]) -> ReportedResult:
        """Count the ballot of a council after the councils below it have decided how they vote.

        results: the results of these councils.
        """
        with self.work.checking():
            for result in results:
                asked.ballot.standpoints.add(
                    digest(result.link.digest), _derive_membership(result.link.council), result.link
                )
        return self.count([asked], results[0].legs, results[0].own)[0]

    # --- the count -------------------------------------------------------------------------------

    def count(
        self, every: list[VotingCouncil], below: tuple[TraceLeg, ...] = (), own: bytes | None = None
    ) -> list[ReportedResult]:
        """Count and certify the ballots of these councils, and return the results as the council above sees them.

        below, own: the rest of a trace (a file that proves how a decision follows from votes) from the first council:
        the parts of the councils below it, and a person's vote.
        """
        with self.work.checking():
            closed = [self._close(asked.ballot) for asked in every]
        messages = [decision_message(record, 0) for _, record in closed]
        seals = [
            [(teller.public, teller.sign(DECISION_DOMAIN, message)) for teller in asked.founded.tellers[:_QUORUM]]
            for asked, message in zip(every, messages, strict=True)
        ]
        effects = []
        with self.work.checking():
            for asked, (value, record), message, signatures in zip(every, closed, messages, seals, strict=True):
                assert sum(verify(key, DECISION_DOMAIN, message, seal) for key, seal in signatures) == _QUORUM
                counted = asked.ballot.counted(asked.ballot.instances[0], value)
                effects.append((find_due_effect(asked.ballot, read_decision(record), counted), counted))
        results = self._report_results(every, [effect for effect, _ in effects], closed)
        for message, signatures in zip(messages, seals, strict=True):
            self._record_signatures([(seal + DECISION_DOMAIN + message, key) for key, seal in signatures])
            self.work.councils += 1
        for asked in every:
            asked.ballot.instances.clear()  # This breaks the reference cycle, so that the ballot can be freed.
        first = every[0]
        if any(first.founded.place):
            return results
        rows = [(bytes(cast.id), bytes(cast.voter), cast.revision) for cast in effects[0][1]]
        traced = TracedBallot(closed[0][1], pack_signatures(0, seals[0]), rows, first.opening)
        epoch = results[0].said
        leg = TraceLeg(first.founded.founding, [] if epoch is None else [(*epoch, None)], None, traced)
        return [replace(results[0], legs=(leg, *below), own=own), *results[1:]]

    @staticmethod
    def _close(ballot: Ballot) -> tuple[bytes, bytes]:
        """Close a ballot with all four tellers listing every vote.

        Return the hash that stands for these lists, and the record of the result.
        """
        instance = ballot.instances[0]
        listed = ballot.standpoints.named(frozenset([*ballot.casts, *ballot.standpoints.told]))
        for teller in ballot.tellers:
            id = sha256(teller + ballot.id).digest()
            instance.closes[id] = TellerClose(id, teller, listed, id, _TIME, True)
        value = compute_close_value(instance.closes)
        instance.values[value] = tuple(sorted(instance.closes))
        return value, ballot.record(instance, value)

    def _report_results(
        self, councils: list[VotingCouncil], effects: list[Any], closed: list[tuple[bytes, bytes]]
    ) -> list[ReportedResult]:
        """Create the councils' epochs (numbered, signed states) with the effects of the ballots, and check them as the
        council above does. Return the results.

        closed: what `_close` returned for each ballot.
        councils: the councils.
        effects: what their ballots decided.
        """
        epochs = []
        for asked, effect, (value, record) in zip(councils, effects, closed, strict=True):
            if isinstance(effect, Instruct):
                due = {"kind": "instruct", **effect.data(), "record": digest(record), "reason": value}
                new_record = _encode_next_record(asked.head, [due])
                message, signatures = asked.founded.seal(new_record)
                epochs.append(((new_record, pack_signatures(0, signatures)), message, signatures))
        if not epochs:
            return [ReportedResult(asked.head, None) for asked in councils]
        with self.work.checking():
            links = [follow_epoch(asked.head, *epoch) for asked, (epoch, _, _) in zip(councils, epochs, strict=True)]
        for _, message, signatures in epochs:
            self._record_signatures([(seal + EPOCH_DOMAIN + message, key) for key, seal in signatures])
        results = []
        for link, (epoch, _, _) in zip(links, epochs, strict=True):
            assert isinstance(link, EpochLink), link
            results.append(ReportedResult(link, epoch))
        return results

    def decide(self, founded: FoundedCouncil, above: ParentBallot | None) -> ReportedResult:
        """Let the council and everyone below it vote, and return its result.

        Councils that have seats in the same council vote together.

        above: the ballot of the council above about which they vote, or None at the top.
        """
        if len(founded.place) == len(self.widths) - 1:
            return self._primary([founded], above)[0]
        seats = self.seats(founded)
        asked = self.ask(founded, seats, above)
        parent = ParentBallot(founded.link.council, asked.ballot.id)
        if len(founded.place) == len(self.widths) - 2:
            return self.gather(asked, self._primary(seats, parent))
        return self.gather(asked, [self.decide(seat, parent) for seat in seats])

    def _primary(self, councils: list[FoundedCouncil], above: ParentBallot | None) -> list[ReportedResult]:
        """Hold the ballots of councils whose members are people, and return the results.

        above: the ballot of the council above about which they vote.
        """
        opened = [self.ask(founded, [], above) for founded in councils]
        own = self.vote(opened)[0]
        return self.count(opened, own=own)


def _decode_and_verify(job: Sequence[bytes]) -> list[Operation]:
    """Return the operations in encoded form (`job`), after verifying their signatures."""
    operations = [envelope.operation for envelope in decode_envelopes(job) if isinstance(envelope, Envelope)]
    assert len(operations) == len(job)
    assert all(verify_signatures(operations))
    return operations


def _sign_operation(
    author: _Key, kind: str, body: dict[str, Any], link: EpochLink | None = None, *contents: Content
) -> tuple[bytes, bytes]:
    """Return the id and the encoded form of a new operation, signed by `author`.

    kind, body: its type and its fields.
    contents: its attachments.
    link: the epoch (a numbered, signed state of the council) on which it builds, or None for a founding operation.
    """
    refs = [[ref.sort, ref.hash, ref.size] for ref in [content.reference() for content in contents]]
    depth, deps = (0, []) if link is None else (link.number + 1, [link.digest])
    council = b"" if link is None else link.council
    header = encode([1, council, author.public, depth, deps, _TIME, kind, body, refs])
    attachments = [[content.salt, content.data] for content in contents]
    return sha256(header).digest(), encode([header, author.sign(OPERATION_DOMAIN, header), attachments])


def _encode_next_record(link: EpochLink, effects: list[dict[str, Any]]) -> bytes:
    """Return the record of the epoch (a numbered, signed state of the council) after `link`, with these effects."""
    return encode(
        {
            "version": 1,
            "council": link.council,
            "number": link.number + 1,
            "previous": link.digest,
            "basis": [link.digest],
            "effects": effects,
            "roll": link.roll,
            "charter": link.charter,
            "tellers": digest(encode([link.profile, [list(pair) for pair in link.tellers]])),
        }
    )


def _derive_membership(*names: object) -> Membership:
    return Membership(seed("membership", *names))


def _make_person(council: bytes, number: int, device: bytes) -> Member:
    member = _derive_membership(council, number)
    return Member(member, seed("person", member), 1, frozenset({device}), {})


def _make_seat(link: EpochLink, people: int) -> Member:
    nodes = {node: NodeListing(node, ()) for _, node in link.tellers}
    status = SeatStatus(link.number, link.digest, people)
    return Member(_derive_membership(link.council), link.council, 1, frozenset(), nodes, False, status)
