"""The council of the simulated counts: five members, and tellers whose profile says how many may be absent or lie."""

from dataclasses import dataclass
from functools import cache
from random import Random
from typing import Final

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.charter import SECRET_RULES, TELLER_PROFILES, Charter, TellerProfile
from folkmoot_protocol.council.epoch.signatures import sign_epoch
from folkmoot_protocol.council.operations.kinds import enrolment_message
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, sign
from folkmoot_protocol.log.operation import Envelope
from folkmoot_protocol.secret_ballots.threshold_encryption import create_ballot_key
from folkmoot_protocol.tellers.agreement_steps import Timeouts
from tests.support.councils.small_councils import (
    Invitation,
    Person,
    Teller,
    World,
    build_epoch_operation,
    seed,
    small_charter,
)

__all__ = ["EXTENSION", "GRACE", "HOUR", "MINUTE", "PATIENCE", "SECOND", "CouncilSetup", "build_setup", "pack_casts"]

SECOND: Final = 1_000
MINUTE: Final = 60 * SECOND
HOUR: Final = 60 * MINUTE
GRACE: Final = 8 * SECOND
EXTENSION: Final = HOUR // 2
EXTENSIONS: Final = 3
PATIENCE: Final = Timeouts()
KEYS: Final = 5
"""The number of keys for secret ballots that each teller has published before a simulation begins: one for each
possible ballot.
"""
MEMBERS: Final = ("Ada", "Ben", "Cyd", "Dov", "Eve")


@dataclass(frozen=True)
class CouncilSetup:
    """A simulated council just before its first ballot. said: its log, with the founding operation first."""

    name: str
    profile: TellerProfile
    council: bytes
    said: tuple[Envelope, ...]
    tellers: tuple[Teller, ...]
    members: tuple[Person, ...]
    proposal: bytes
    begins: int
    """The time at which the simulation begins, in ms since 1970."""
    keys: dict[bytes, dict[bytes, int]]
    """Teller -> its public ballot keys with their secrets. Empty if votes are not secret."""


@cache
def build_setup(profile: str, version: str, *, secret: bool = False) -> CouncilSetup:
    """Return the council of the simulated counts.

    profile: the teller profile, such as `3-absence` for three tellers of which one may be absent.
    version: the version of the rules.
    secret: whether its votes are secret.
    """
    n = TELLER_PROFILES[profile].n
    tellers = tuple(Teller(f"t{index}") for index in range(n))
    durations = {"notice": 0, "discussion": 0, "grace": GRACE // SECOND}
    durations |= {"extension": EXTENSION // SECOND, "extensions": EXTENSIONS}
    charter = small_charter(
        rules=[version, SECRET_RULES] if secret else [version],
        tellers=profile,
        durations=durations,
        ballots={"supporters": 1, "quorum": ["at_least", 1, 10]},
    )
    world = World(charter=charter, tellers=tellers)
    people = tuple(Person(name) for name in MEMBERS)
    ada = people[0]
    invitation: Invitation = world.invite(ada, uses=len(people) - 1)
    for person in people[1:]:
        request = world.request(invitation, person)
        world.move(ada, {"kind": "admit", "request": request}, (request,))
    message = enrolment_message(world.council.id, ada.key, ada.device(1))
    grant, possession = sign(ada.seed, ENROLMENT_DOMAIN, message), sign(ada.device_seed(1), POSSESSION_DOMAIN, message)
    body = {"membership": world.council.id, "device": ada.device(1), "grant": grant, "possession": possession}
    world.say(ada, "device.enrol", body)
    record = world.council.compose()
    assert record is not None
    signed = [(teller.key, sign_epoch(teller.seed, record.digest)) for teller in tellers]
    world.insert(build_epoch_operation(world.council, record, signed, tellers[0].seed))
    assert len(world.council.head.members) == len(people)
    proposal = world.proposal(ada)
    keys: dict[bytes, dict[bytes, int]] = {}
    for teller in tellers if secret else ():
        for _ in range(KEYS):
            private_key, published = create_ballot_key(
                world.council.id + teller.key, Random(f"{teller.name} {len(world.said)}").randrange
            )
            body = {"key": published[:32], "proof": published[32:]}
            world.insert(world.draft(teller.seed, "teller.key", body))
            keys.setdefault(teller.key, {})[published[:32]] = private_key
    return CouncilSetup(
        profile,
        TELLER_PROFILES[profile],
        world.council.id,
        tuple(world.said),
        tellers,
        people,
        proposal,
        world.clock + HOUR,
        keys,
    )


def salt(*names: object) -> bytes:
    """Return the random value that hides a voter's vote until the ballot ends. It depends only on the names."""
    return seed("salt", *names)[:16]


def pack_casts(charter: Charter, casts: list[bytes]) -> bytes:
    """Return the attachment of a close that lists these casts, and no one who joined or left."""
    return encode([casts, []] if charter.behaviour.ballots_follow_roll else casts)
