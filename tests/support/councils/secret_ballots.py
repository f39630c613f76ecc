"""A council with secret ballots, for tests: its tellers with their ballot keys, encrypted votes, and the results."""

from random import Random
from typing import Any, Final

from folkmoot_protocol.council.charter import NEWEST_RULES, SECRET_RULES, TELLER_PROFILES
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.log.operation import Content
from folkmoot_protocol.secret_ballots.threshold_encryption import seal_vote
from folkmoot_protocol.tellers.secret_votes import encode_secret_choice, get_choice_format
from tests.attacks.councils import QuorumWorld, membership
from tests.support.councils.small_councils import Person, Teller, World, small_charter
from tests.vectors.council_histories import PunctualWitness

__all__ = ["CHANCE", "RULES", "MemoryKeys", "SecretCouncil", "encrypt_vote"]

RULES: Final = [NEWEST_RULES, SECRET_RULES]
CHANCE: Final = Random("secret ballots").randrange
DAY: Final = 86_400


class MemoryKeys:
    """A teller's keys for secret ballots, kept in memory instead of the node's database."""

    def __init__(self, chance: Any = CHANCE) -> None:
        self.kept: dict[bytes, int] = {}
        self.pledged: dict[bytes, bytes] = {}
        self.chance = chance
        self.alone = False

    def keep(self, key: bytes, secret: int) -> None:
        self.kept[key] = secret

    def secret(self, key: bytes) -> int | None:
        return self.kept.get(key)

    def forget(self, key: bytes, ballots: Any) -> None:
        self.kept.pop(key, None)
        for ballot in ballots:
            self.pledged.pop(ballot, None)

    def pledge(self, ballot: bytes, value: bytes) -> bool:
        return self.pledged.setdefault(ballot, value) == value

    def among_others(self) -> bool:
        return not self.alone


def encrypt_vote(ballot: Ballot, voter: bytes, choice: Any, chance: Any = CHANCE) -> bytes:
    """Return an encrypted vote, as a voter's program creates it. voter: her membership.

    chance: the source of randomness.
    """
    assert ballot.votes is not None
    return seal_vote(
        encode_secret_choice(*get_choice_format(ballot.body.question), choice),
        ballot.votes.sums,
        ballot.id + voter,
        chance,
    )


class SecretCouncil:
    """A council of Ada and others whose charter allows secret ballots."""

    def __init__(
        self, *others: str, profile: str = "3-absence", rules: list[str] = RULES, chance: Any = CHANCE, **charter: Any
    ) -> None:
        self.chance = chance
        halls = tuple(Teller(f"hall {number}") for number in range(TELLER_PROFILES[profile].n))
        terms = {"durations": {"discussion": 0, "notice": 0}, "tellers": profile, "rules": rules, **charter}
        self.world: World = QuorumWorld(charter=small_charter(**terms), tellers=halls)
        self.people = [self.world.founder, *map(Person, others)]
        if others:
            invitation = self.world.invite(self.people[0], uses=len(others))
            for person in self.people[1:]:
                request = self.world.request(invitation, person)
                self.world.move(self.people[0], {"kind": "admit", "request": request}, (request,))
            self.world.epoch()
        assert len(self.council.head.members) == len(self.people)
        self.keys = [MemoryKeys(chance) for _ in halls]
        self.tellers = [self.start(number) for number in range(len(halls))]
        self.run(0)

    @property
    def council(self) -> Any:
        return self.world.council

    def start(self, number: int) -> TellerTasks:
        """Return the tasks of the teller with this number, as if its node had just started."""
        return TellerTasks(self.council, self.world.tellers[number].seed, PunctualWitness(), keys=self.keys[number])

    def restore(self, *numbers: int) -> None:
        """Start the tellers with these numbers again from backups, which have no ballot keys."""
        for number in numbers:
            self.keys[number] = MemoryKeys(self.chance)
            self.tellers[number] = self.start(number)

    def run(self, seconds: int, *tellers: int, until: str = "") -> None:
        """Let the tellers with these numbers, or all of them, do their tasks for this many seconds.

        until: stop earlier, after an operation of this kind.
        """
        world = self.world
        now, end = world.clock, world.clock + 1000 * seconds
        running = [self.tellers[number] for number in tellers or range(len(self.tellers))]
        while now <= end:
            actions = [(teller, teller.poll(now)) for teller in running]
            for teller, action in actions:
                if action is None:
                    continue
                contents = tuple(Content(b"", part) for part in action.parts)
                deps = action.needs if action.alone else None
                world.insert(
                    world.draft(teller.seed, action.kind, action.body, action.needs, contents=contents, deps=deps)
                )
                if action.kind == until:
                    world.clock = max(world.clock, now)
                    return
            if not any(action for _, action in actions):
                wakes = [teller.wake for teller in running if teller.wake is not None and teller.wake > now]
                now = min(wakes, default=end + 1)
        world.clock = max(world.clock, end)

    def open(self, question: dict[str, Any], keys: list[bytes] | None = None, **more: Any) -> Ballot:
        """Open a secret ballot of ten minutes as Ada, and wait until the tellers have agreed to count it.

        keys: the tellers' ballot keys to use, by default the latest. more: other fields of the ballot.
        """
        key_ids = (
            self.council.ballot_box.keys.to_name([t.key for t in self.council.head.tellers]) if keys is None else keys
        )
        terms = {"epoch": self.council.head.digest, "question": question, "deadline": self.world.clock + 600_000}
        body = {"title": 0, **terms, "secret": key_ids, **more}
        needs = tuple(dict.fromkeys([*key_ids, *more.get("pins", ())]))
        ballot = self.world.say(self.people[0], "ballot.open", body, needs, texts=("Shall we?",))
        refusal = self.council.without_effect.get(ballot)
        assert refusal is None, refusal
        self.run(0)
        opened: Ballot = self.council.ballot_box.ballots[ballot]
        return opened

    def vote(self, ballot: Ballot, who: Person, choice: Any, **more: Any) -> bytes:
        """Encrypt a vote and cast it as `who`; return the operation's id. more: other fields of the vote."""
        part = encrypt_vote(ballot, membership(self.world, who), choice, self.chance)
        return self.hand_in(ballot, who, part, **more)

    def hand_in(self, ballot: Ballot, who: Person, part: bytes, device: int = 0, **more: Any) -> bytes:
        """Cast an already encrypted vote as `who`; return the operation's id. more: other fields of the vote."""
        needs = (ballot.id, *([more["replaces"]] if "replaces" in more else []))
        body = {"ballot": ballot.id, "revision": 0, "choice": None, "sealed": 0, **more}
        envelope = self.world.draft(who.device_seed(device), "ballot.cast", body, needs, contents=(Content(b"", part),))
        self.world.insert(envelope)
        return envelope.operation.id

    def result(self, ballot: Ballot) -> dict[str, Any]:
        """Return the certified result of a ballot as data."""
        (certified, *_) = ballot.certified.values()
        return read_decision(certified.record)
