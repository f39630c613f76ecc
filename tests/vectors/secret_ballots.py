"""Build a council's history with secret ballots: votes with and without effect, and false results."""

from random import Random
from typing import Any

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.epoch.signatures import pack_signatures
from folkmoot_protocol.council.voting.decision_record import decision_message
from folkmoot_protocol.keys import DECISION_DOMAIN, sign
from folkmoot_protocol.log.operation import Content, Envelope
from tests.attacks.councils import membership
from tests.support.councils.secret_ballots import SecretCouncil

__all__ = ["secret_ballots_history"]


def secret_ballots_history() -> tuple[Envelope, list[Envelope]]:
    """Return the history of a council with two secret ballots, and many operations about them that have no effect.

    In the first one, a teller stops answering after it has helped to decrypt the votes. The second one has too few
    votes.
    """
    council = SecretCouncil(
        "Ben", "Cyd", "Dov", "Eve", rules=["folkmoot/1", "folkmoot/secret/1"], chance=Random("council-secret").randrange
    )
    world, (ada, ben, cyd, dov, eve) = council.world, council.people

    def say(seed: bytes, kind: str, body: dict[str, Any], needs: tuple[bytes, ...] = (), *parts: bytes) -> bytes:
        envelope = world.draft(seed, kind, body, needs, contents=tuple(Content(b"", part) for part in parts))
        world.insert(envelope)
        return envelope.operation.id

    key = next(iter(council.council.ballot_box.keys.all))
    say(ada.device_seed(), "teller.key", {"key": bytes(32), "proof": bytes(64)})
    say(world.tellers[0].seed, "teller.key", {"key": council.council.ballot_box.keys.all[key][1], "proof": bytes(64)})
    terms = {"epoch": council.council.head.digest, "question": {"rule": "majority-simple/1"}, "title": 0}
    title = (Content(bytes(16), b"Who?"),)
    for wrong in ([key], [], None):
        body = {**terms, "deadline": world.clock + 600_000, "secret": wrong}
        world.insert(world.draft(ada.device_seed(), "ballot.open", body, (key,), contents=title))

    removal = {"kind": "remove", "membership": membership(world, eve)}
    ballot = council.open({"rule": "majority-simple/1"}, effect=removal)
    assert ballot.votes is not None
    first = council.vote(ballot, ada, "no")
    council.vote(ballot, ada, "yes", revision=1, replaces=first)
    of_ben = council.vote(ballot, ben, "yes")
    stolen = ballot.votes.sealed[of_ben][1]
    of_cyd = council.vote(ballot, cyd, "yes")
    council.hand_in(ballot, cyd, stolen, revision=1, replaces=of_cyd)  # only valid for Ben, so her earlier vote counts
    council.vote(ballot, dov, "yes")
    council.vote(ballot, eve, "no")
    cast = {"ballot": ballot.id, "revision": 0}
    say(eve.device_seed(), "ballot.cast", {**cast, "choice": "no"}, (ballot.id,))
    say(eve.device_seed(), "ballot.cast", {**cast, "choice": None, "sealed": 0}, (ballot.id,), stolen[:-32])
    council.run(900, until="teller.unseal")
    (turn,) = ballot.votes.turns.values()
    seeds = {teller.key: teller.seed for teller in world.tellers}
    _, silent = ballot.votes.quorums[turn.quorum]
    # All tellers sign another result, from a turn that does not complete the opening.
    record = ballot.record(ballot.current, turn.value)
    false_record = encode(
        {**decode(record, len(record)), "outcome": "decided", "votes": bytes(32), "result": {"elected": [0]}}
    )
    signed = [
        (key, sign(seed, DECISION_DOMAIN, decision_message(false_record, 0))) for key, seed in sorted(seeds.items())
    ]
    proof = {"ballot": ballot.id, "instance": 0, "round": 0, "record": 0, "signatures": 1, "turn": turn.id}
    say(seeds[silent], "teller.certify", proof, (turn.id,), false_record, pack_signatures(0, signed))
    again = {"ballot": ballot.id, "value": turn.value, "quorum": turn.quorum, "rows": 0, "proof": 1}
    say(seeds[silent], "teller.unseal", {**again, "after": turn.id}, (turn.id,), turn.parts[0], turn.parts[1][:-32])
    council.run(300, *(number for number, teller in enumerate(world.tellers) if teller.key != silent))
    assert ballot.certified
    world.epoch()
    assert membership(world, ada) in council.council.head.members
    assert removal["membership"] not in council.council.head.members

    few = council.open({"rule": "approval/1", "options": ["Oak", "Elm"]})
    for who in (ada, ben):
        council.vote(few, who, [0])
    council.run(900)
    world.epoch()
    assert few.id in council.council.head.decided
    return world.said[0], world.said[1:]
