"""A commune whose members vote, appoint proxies, lose phones, join and are removed."""

from functools import cache, partial
from random import Random
from typing import Any

from folkmoot.views.queries.ballots.ballot_results import find_counted_votes
from folkmoot.views.queries.ballots.vote_fate import BallotFacts, build_last_answer, build_proxy_answer
from folkmoot.views.schemas.fates import LastAnswer
from folkmoot_protocol.council.charter import ASSEMBLY_RULES, SECRET_RULES
from folkmoot_protocol.council.operations.members import revocation_message
from folkmoot_protocol.keys import REVOCATION_DOMAIN, sign
from folkmoot_protocol.log.operation import Content, Envelope
from tests.attacks.councils import found_with_members
from tests.support.assemblies.assembly_evenings import RULES
from tests.support.councils.secret_ballots import encrypt_vote
from tests.support.councils.sleeping_councils import Vote
from tests.support.councils.small_councils import Person, Teller, World

from .scene import Scene
from .story import ASSEMBLY_START, MINUTE, SECOND, get_length

NAMES = ("Ada", "Ben", "Cyd", "Dov", "Eve", "Fay", "Gil", "Hal")
PHONE_RETRY = 30 * SECOND
_PHONE_TIMEOUT = 20 * SECOND


@cache
def _found(tellers: int, is_secret: bool) -> tuple[World, dict[str, bytes]]:
    """Return a council, which no story changes, and the memberships by name. Ivy has only asked to join."""
    world, (ada,) = found_with_members(
        halls=tuple(Teller(f"hall {number}") for number in range(tellers)),
        durations={"discussion": 0, "notice": 0},
        rules=["folkmoot/9", ASSEMBLY_RULES, *[SECRET_RULES] * is_secret],
        assembly={**RULES, "notice": 3600, "quorum": ["at_least", 1, 8]},
    )
    people = [ada]
    for name in NAMES[1:]:
        world.admit(Person(name), *people)
        people.append(Person(name))
    ids = {who.name: world.council.head.persons()[who.key] for who in people}
    ids["Ivy"] = world.request(world.invite(ada), Person("Ivy"))
    return world, ids


class Village(Scene, Vote):
    """The members in `NAMES`. A method that casts a vote returns its id."""

    def __init__(self, kind: str, tellers: int, days: int = 0) -> None:
        world, self._ids = _found(tellers, "secret" in kind)
        super().__init__(world, secret="secret" in kind)
        self.phones_at = "hall"
        self.waiting_votes: list[Envelope] = []
        self.phone_skews: dict[str, int] = {}
        self.clock_reports: list[tuple[int, str]] = []
        self._kind = kind
        self._length = get_length(kind, days)
        self._senders: dict[bytes, str] = {}
        self._revisions: dict[tuple[str, str], list[bytes]] = {}
        self._proxies: dict[str, tuple[str, bytes]] = {}
        self._labels: dict[bytes, str] = {}
        self.prepare()
        if "assembly" in kind:
            self._convene()

    def _list_signers(self) -> list[Person]:
        devices = {device for member in self.council.head.members.values() for device in member.devices}
        return [who for who in map(Person, self._ids) if who.device() in devices]

    def enact(self, effect: dict[str, Any]) -> None:
        self.agree("hall", self._list_signers(), effect)
        self.run(20)

    def _convene(self) -> None:
        body = {"epoch": self.council.head.digest, "begins": self.opens_at + ASSEMBLY_START, "titles": [0]}
        body |= {"chairs": [self._ids["Ada"]], "items": [{"how": "ordinary"}]}
        self._call = self.say("hall", Person("Ada"), "assembly.convene", body, texts=("A barn?",))
        self.run(5)
        self._noticed = sorted(self.council.assemblies[self._call].confirmed)

    def connect_hall(self) -> None:
        """Let the tellers see `hall` as a member's node from now on."""
        self["hall"].node = Person("Ben").node
        assert self["hall"].node in self.council.head.members[self._ids["Ben"]].nodes

    def cancel(self) -> None:
        self.say("hall", Person("Ada"), "ballot.withdraw", {"ballot": self._call}, self._call)

    def open(self) -> None:
        """Wait until `opens_at`, and open the ballot."""
        self.run_until(self.opens_at)
        head = self.council.head
        kind = "ballot.open"
        body = {"epoch": head.digest, "title": 0, "deadline": self.opens_at + self._length}
        body["question"] = {"rule": "majority-simple/1"}
        needs = []
        if self.secret:
            body["secret"] = self.council.ballot_box.keys.to_name([one.key for one in head.tellers])
            needs += body["secret"]
        if "assembly" in self._kind:
            kind = "assembly.open"
            body["question"] = {"rule": "majority-qualified/1", "settings": dict(RULES["majorities"])["ordinary"]}
            body |= {"call": self._call, "item": 0, "noticed": self._noticed}
            needs += [self._call, *self._noticed]
        self.id = self.say("hall", Person("Ada"), kind, body, *needs, texts=("A barn?",))
        self.run(20)

    def open_again(self) -> None:
        """Let the chair repeat an assembly's vote now."""
        self.opens_at = self.now
        self._revisions.clear()
        self.open()

    def _sign(
        self, name: str, owner: str, kind: str, body: dict[str, Any], *needs: bytes, alone: bool = False
    ) -> Envelope:
        """Sign the next revision of a vote or an appointment for `owner`. alone: as in `draft`."""
        earlier = self._revisions.setdefault((kind, owner), [])
        label = f"{kind} {len(earlier)} for {owner}"
        body["revision"] = len(earlier)
        if earlier:
            body["replaces"] = earlier[-1]
        contents = ()
        if self.secret and "choice" in body:
            sealed = encrypt_vote(self.copies["hall"], self._ids[owner], body.pop("choice"), Random(label).randrange)
            contents = (Content(b"", sealed),)
            body["sealed"] = 0
        envelope = self.draft("hall", Person(name).device_seed(), kind, body, (*needs, *earlier[-1:]), contents, alone)
        earlier.append(envelope.operation.id)
        self._labels[envelope.operation.id] = label
        return envelope

    def vote(self, name: str, choice: str) -> bytes:
        return self.enter("hall", self._sign(name, name, "ballot.cast", {"ballot": self.id, "choice": choice}, self.id))

    def vote_backdated(self, name: str, choice: str) -> bytes:
        """Vote with a device whose clock shows a time before the first deadline."""
        self["hall"].ahead = self.ballot.body.deadline - 5 * MINUTE - self.now
        vote = self.vote(name, choice)
        self["hall"].ahead = 0
        return vote

    def vote_by_phone(self, name: str, choice: str) -> bytes:
        """Vote with a phone that keeps trying to reach the computer `phones_at`. It signs with that computer's time."""
        if self._can_phones_send():
            self["hall"].ahead = self[self.phones_at].ahead
        vote = self._sign(name, name, "ballot.cast", {"ballot": self.id, "choice": choice}, self.id, alone=True)
        self["hall"].ahead = 0
        self._senders[vote.operation.id] = name
        self.waiting_votes.append(vote)
        self._try_to_send(vote)
        return vote.operation.id

    def skew_phone(self, name: str, ahead: int) -> None:
        """Put the clock of a member's phone ahead. No time server tells the tellers that she is wrong."""
        self.phone_skews[name] = ahead
        for computer in self.list_nodes():
            computer.has_time_server = False

    def visit(self, *names: str) -> None:
        """Let these members' phones report their clocks to the computer `phones_at`, if they reach it."""
        if self.phones_at == "hall" or not self._can_phones_send():
            return
        computer = self[self.phones_at]
        for name in names:
            self.clock_reports.append((self.now - self.opens_at, name))
            computer.duty.report_clock(self._ids[name], self.phone_skews.get(name, 0) - computer.ahead)

    def _can_phones_send(self) -> bool:
        if self.phones_at == "hall":
            return True
        computer = self[self.phones_at]
        is_stalled = computer.name in self.stalled | self.behind_stalled_host
        return computer.on and computer.reaches_gate and not computer.side and not is_stalled

    def _try_to_send(self, vote: Envelope) -> None:
        computer = self[self.phones_at]
        if not self._can_phones_send() or vote not in self.waiting_votes:
            return  # `resume` schedules the first try that can succeed.
        if self.id in computer.council:
            self.waiting_votes.remove(vote)
            self.visit(self._senders[vote.operation.id])
            self.enter(computer.name, vote)
        else:
            self.schedule(self.now + PHONE_RETRY, partial(self._try_to_send, vote))

    def resume(self, name: str, how: str, sync_delay: int = 0, unset_for: int = 0) -> None:
        super().resume(name, how, sync_delay, unset_for)
        for vote in self.waiting_votes:
            pause = (vote.operation.time - self.now) % PHONE_RETRY
            if how.endswith("stall") and self.now - vote.operation.time < _PHONE_TIMEOUT:
                pause = sync_delay  # Its first request is still open.
            self.schedule(self.now + pause, partial(self._try_to_send, vote))

    def appoint(self, owner: str, proxy: str | None) -> None:
        """Appoint a proxy, or withdraw the appointment."""
        body = {"call": self._call, "to": self._ids.get(proxy)}
        appointment = self.enter("hall", self._sign(owner, owner, "proxy.give", body, self._call))
        if proxy is not None:
            self._proxies[owner] = (proxy, appointment)

    def vote_for(self, owner: str, choice: str) -> bytes:
        proxy, appointment = self._proxies[owner]
        body = {"ballot": self.id, "choice": choice, "for": self._ids[owner]}
        return self.enter("hall", self._sign(proxy, owner, "proxy.cast", body, self.id, appointment))

    def revoke(self, name: str) -> None:
        who = Person(name)
        grant = sign(who.seed, REVOCATION_DOMAIN, revocation_message(self.council.id, self._ids[name], who.device()))
        body = {"membership": self._ids[name], "device": who.device(), "grant": grant}
        self.say("hall", Person("Ada"), "device.revoke", body)

    def revoke_afterwards(self, name: str) -> None:
        """Revoke a device after the first deadline, which must not affect its timely vote."""
        if Person(name) in self._list_signers():
            self.revoke(name)

    def admit(self, name: str) -> None:
        self.agree("hall", self._list_signers(), {"kind": "admit", "request": self._ids[name]}, self._ids[name])

    def move_removal(self, name: str) -> None:
        self._removal = self.agree("hall", self._list_signers()[:2], {"kind": "remove", "membership": self._ids[name]})

    def finish_removal(self) -> None:
        for who in self._list_signers()[2:]:
            self.say("hall", who, "motion.assent", {"motion": self._removal}, self._removal)

    def list_counted(self) -> set[str]:
        return {self._labels[id] for id in find_counted_votes(self.copies["hall"]) or ()}

    def build_answers(self, facts: BallotFacts) -> dict[str, LastAnswer | None]:
        """Return what each voter and proxy is shown."""
        answers = {name: build_last_answer(facts, id, facts.ballot.own(id)) for name, id in self._ids.items()}
        for owner, (proxy, _) in self._proxies.items():
            answers[f"{owner}'s proxy"] = build_proxy_answer(facts, self._ids[owner], self._ids[proxy])
        return answers
