"""Play a general assembly as a short story: its lines become signed operations in a council whose tellers are real.

Each event is a day (0 is the assembly, which begins at 20:00), an hour, who, and what they do:

    -21 18:00 Ana calls accounts=ordinary board=choice
                    items with the majority `ordinary` (half) or `statutes` (3 of 4), or `choice` between options;
                    `house=statutes:rules` adopts the text "rules", `house=statutes:rules+` any version of it;
                    `treasurer=election` elects someone; at the end `chaired by Ana,Ben`, otherwise everyone who opens a
    vote 0 20:05 Ana opens accounts 5             for 5 minutes; more words: secret, again (a second call), A/B/C
    (options) 0 20:06 Ana,Ben vote accounts yes        yes, no or abstain; with options A>B>C, or just A
    0 20:06 Ben votes accounts no for Olga
    0 20:06 Ana withdraws accounts           the vote that is open; or: comments accounts
    -2 10:00 Olga gives Ben                  lets him vote for her; or: gives nobody
    -2 10:00 Omar joins | leaves | belongs   `belongs` is without a vote
    -2 10:00 Olga loses old                  the phone with which she did what `Olga@old` did
    -30 10:00 Eve writes rules | changes rules | withdraws rules | erases rules
    -20 18:00 Ben supports                   the call
    -2 10:00 Ana cancels                     the assembly
    -22 10:00 Gil hides words | shows words  what is written from now on can be read, or only its hashes are there
    -22 10:00 council sets Ana=400 Tom=0     their shares
    -22 10:00 council chooses Ana            for the board: then no one else opens ordinary ballots
    1 10:00 council adopts rules             by a motion, without an assembly
    0 20:00 T2 sleeps | wakes | lies         a teller
    -2 10:00 council replaces T3             a new teller, T3+, takes its place
    -2 10:00 T1 slips -90                    from now on its clock is 90 minutes behind
    -2 10:00 Olga travels | returns          she is away; or she had left, and is admitted again
    -2 10:00 council removes Ben | renews Olga       `renews` gives her new keys, and ends her old phone
    -2 10:00 council amends proxies=1        the charter's rules for assemblies; `amends purpose` changes something else
    -2 10:00 Gil ignores news | reads news   in between, he signs as if nothing had happened since

If there are several calls, each item belongs to the last one that names it, and everything else to the last call.

At the end of an event, `~20:06` says when it reaches the tellers, on the same day, and `~-3/20:06` on another. If that
is earlier, the actor's clock is wrong. `~T1` says that only this teller receives it before the vote ends.
"""

import random
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any, Final

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.assembly.item_ballot import ItemBallot
from folkmoot_protocol.council.charter import ASSEMBLY_RULES, SECRET_RULES, SHARES_RULES
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operation_outcomes import RefusedOperation
from folkmoot_protocol.council.operations.members import leave_message, revocation_message
from folkmoot_protocol.council.teller_tasks.base import TellerAction
from folkmoot_protocol.council.voting.decision_record import is_decision_adopted, read_decision
from folkmoot_protocol.keys import LEAVE_DOMAIN, REVOCATION_DOMAIN, sign
from folkmoot_protocol.log.operation import Content, Draft, Envelope, decode_envelope
from tests.attacks.councils import QuorumWorld
from tests.support.councils.council_replicas import Computer, Computers, Program
from tests.support.councils.secret_ballots import encrypt_vote
from tests.support.councils.small_councils import Person, Teller, attachment, public_key, small_charter

__all__ = ["PROFILES", "RULES", "AssemblyEvening", "Event", "count_in_another_order", "describe_result"]

MINUTE: Final = 60_000
DAY: Final = 1440 * MINUTE
MIDNIGHT: Final = 20_833 * DAY
"""The beginning of day 0, ms."""
BEGINS: Final = MIDNIGHT + 20 * 60 * MINUTE
PROFILES: Final = {"1": 1, "3-absence": 3, "3-liar": 3, "4": 4}
"""How many tellers each profile has."""
PEOPLE: Final = "Ana,Ben,Cleo,Dov,Eve,Finn,Gil,Olga"
RULES: Final[dict[str, Any]] = {
    "notice": 14 * 86_400,
    "vote": 300,
    "quorum": ["at_least", 1, 2],
    "second": {"after": 1800, "quorum": ["at_least", 1, 1_000_000]},
    "majorities": [
        ["ordinary", {"base": "decided", "threshold": ["more_than", 1, 2]}],
        ["statutes", {"base": "decided", "threshold": ["at_least", 3, 4]}],
    ],
    "proxies": 2,
}
"""What the charter says about assemblies, unless a story changes it."""
SHARED_RULES: Final[dict[str, Any]] = {
    **RULES,
    "of": "heads",
    "second": {**RULES["second"], "of": "heads"},
    "majorities": [
        ["both", {"base": "cast", "threshold": ["more_than", 1, 2], "of": "both"}],
        ["ordinary", {"base": "decided", "threshold": ["more_than", 1, 2], "of": "heads"}],
        ["owners", {"base": "roll", "threshold": ["more_than", 1, 2], "of": "shares"}],
    ],
}
"""The charter's rules for assemblies if members have different shares."""
REFUSALS: Final = {
    "item-notice": "not called in time",
    "item-agenda": "not on the list",
    "item-question": "not on the agenda",
    "item-effect": "not on the agenda",
    "item-title": "not on the agenda",
    "item-terms": "not on the agenda",
    "item-decided": "decided already",
    "item-early": "the second call is too early",
    "item-again": "no second call",
    "item-deadline": "not that evening",
    "item-chair": "not in the chair",
    "item-charter": "the charter changed",
}


@dataclass(order=True)
class Event:
    """An event of a story. It happens at the time `at`, when the actor's clock shows `clock`, both in ms."""

    at: int
    place: int
    clock: int = field(compare=False)
    arrives: int = field(compare=False)
    only: str = field(compare=False)
    who: str = field(compare=False)
    words: list[str] = field(compare=False)


def _read_time(day: str, hour: str) -> int:
    hours, minutes = hour.split(":")
    return MIDNIGHT + int(day) * DAY + (int(hours) * 60 + int(minutes)) * MINUTE


def _read_event(line: str, index: int) -> Event:
    day, hour, who, *words = line.split()
    clock, only = _read_time(day, hour), ""
    arrives = clock
    if words[-1].startswith("~"):
        late = words.pop()[1:]
        only = AssemblyEvening.locate(late) if late.startswith("T") else ""
        if not only:
            arrives = _read_time(*late.split("/")) if "/" in late else _read_time(day, late)
    return Event(min(clock, arrives), index, clock, arrives, only, who, words)


@dataclass
class _ReturnedPerson(Person):
    """Someone who joins again, with the same person key and a new phone."""

    def device_seed(self, n: int = 0) -> bytes:
        return super().device_seed(n + 100)


class _TwiceReturnedPerson(_ReturnedPerson):
    """Someone who joins for the third time."""

    def device_seed(self, n: int = 0) -> bytes:
        return super().device_seed(n + 100)


class AssemblyEvening(Computers):
    """A simulated general assembly, with the events before and after it, under the rules `folkmoot/5`.

    events: the lines of the story; see the module's docstring.
    profile: the profile of the tellers, who are called T1, T2 and so on.
    seed: the seed for keys, and for the random claims of a lying teller.
    ends: whether to let three days pass after the assembly.
    rules: changes to `RULES`.
    """

    version, call_kind = "folkmoot/5", "assembly.call"

    def __init__(
        self, events: Iterable[str], profile: str = "1", seed: int = 0, *, ends: bool = True, **rules: Any
    ) -> None:
        self.random, self.lying = random.Random(seed), set[str]()
        story = sorted(_read_event(line, index) for index, line in enumerate(events))
        secret = any("secret" in event.words for event in story)
        self.names = {name for event in story for name in event.who.split(",")}
        tellers = tuple(Teller(f"T{n + 1} of {seed}") for n in range(PROFILES[profile]))
        shares = rules.pop("shares", None)
        self.rules = (RULES if shares is None else SHARED_RULES) | rules
        names = [self.version, ASSEMBLY_RULES, *([SECRET_RULES] if secret else [])]
        names += [] if shares is None else [SHARES_RULES]
        durations = {"discussion": 0, "notice": 0, "grace": 1}
        assembly = {name: value for name, value in self.rules.items() if value is not None}
        size = {"min": 1, "max": 500, "reason": "a test"}
        charter = small_charter(
            rules=names,
            tellers=profile,
            durations=durations,
            size=size,
            assembly=assembly,
            ballots={"openers": "Board"},
            shares=shares,
        )
        founded_at = MIDNIGHT - 900 * DAY
        joined = [event for event in story if event.at <= founded_at + DAY and event.words[0] == "joins"]
        first = ",".join(event.who for event in joined) or PEOPLE
        self.people = {name: Person(name, seed) for name in first.split(",")}
        self.founder, *others = self.people.values()
        world = QuorumWorld(founder=self.founder, charter=charter, tellers=tellers, clock=founded_at)
        for batch in [others[index : index + 50] for index in range(0, len(others), 50)]:
            invitation = world.invite(self.founder, uses=len(batch))
            for person in batch:
                request = world.request(invitation, person)
                world.move(self.founder, {"kind": "admit", "request": request}, (request,))
            world.epoch()
        self.member = {name: world.council.head.persons()[person.key] for name, person in self.people.items()}
        self.devices: dict[str, int] = {}
        for name in sorted(name for name in self.names if "@" in name):
            owner = name.partition("@")[0]
            self.devices[name] = 1 + sum(other.startswith(f"{owner}@") for other in self.devices)
            keys = self.people[owner].enrolment(self.member[owner], self.devices[name])
            body = {"membership": self.member[owner], **{key: keys[key] for key in ("device", "grant", "possession")}}
            world.say(self.people[owner], "device.enrol", body)
            world.epoch()
        super().__init__(world, "street", secret=secret)
        self.call = b""
        self.agenda: list[tuple[str, str]] = []
        self.calls: dict[str, tuple[bytes, list[tuple[str, str]]]] = {}
        """The call of each item, with its whole agenda."""
        self.texts: dict[str, list[bytes]] = {}
        self.votes: dict[str, list[bytes]] = {}
        """The openings of each item, in order."""
        self.said: dict[tuple[str, ...], bytes] = {}
        """The last vote, or choice of a proxy, of each person about something."""
        self.left: dict[str, tuple[bytes, ...]] = {}
        """What people who have left still know: the heads of the log."""
        self.ignoring: dict[str, tuple[bytes, ...]] = {}
        """The old heads of the log on which members build while they ignore newer operations."""
        self.unread = set[bytes]()
        self.hiding = False
        self.chairs = list(dict.fromkeys(event.who.partition("@")[0] for event in story if event.words[0] == "opens"))
        for event in story:
            if event not in joined:
                self.wait_until(event.at)
                self.play(event)
        if ends:
            self.wait_until(MIDNIGHT + 3 * DAY)

    @staticmethod
    def locate(name: str) -> str:
        """Return the computer of a teller: `t0` for T1, and so on."""
        return f"t{int(name[1:].rstrip('+')) - 1}{'+' if name.endswith('+') else ''}"

    @property
    def council(self) -> Council:
        """The copy of the council that the members see, as opposed to the tellers' copies."""
        found: Council = self["street"].council
        return found

    def add(self, name: str, teller: Teller | None = None, like: str = "", program: Program | None = None) -> Computer:
        """Add a computer that lacks the attachments that people hide or erase."""
        computer = super().add(name, teller, like, program)
        computer.has_words = lambda id, index: id not in self.unread and index not in computer.council.erased(id)  # type: ignore[method-assign]  # a stub
        return computer

    def wait_until(self, time: int) -> None:
        """Run the simulation until `time`, in ms."""
        self.run(max(0, time - self.now) / 1000)

    # --- events -----------------------------------------------------------------------------------

    def play(self, event: Event) -> None:
        """Carry out one event of the story."""
        verb, *rest = event.words
        if event.who[1:2].isdecimal():
            for name in event.who.split(","):
                self._tell_teller(self.locate(name), verb, *rest)
            return
        verb = {"vote": "votes", "join": "joins", "leave": "leaves"}.get(verb, verb)
        for who in event.who.split(","):
            if verb != "belongs" and (who.partition("@")[0] in (*self.people, "council") or verb == "joins"):
                getattr(self, f"_{verb}")(event, who, *rest)

    def happen(self, *lines: str) -> None:
        """Carry out further lines of the story, in order of time."""
        for event in sorted(_read_event(line, index) for index, line in enumerate(lines)):
            self.wait_until(event.at)
            self.play(event)

    def attempt(self, who: str, kind: str, body: dict[str, Any], *needs: bytes, **more: Any) -> str | None:
        """Let someone sign an operation now. Return the rule by which it has no effect, or None."""
        event = Event(self.now, 0, self.now, self.now, "", who, [])
        refusal = self.council.without_effect.get(self.sign(event, who, kind, body, *needs, **more))
        return None if refusal is None else refusal.rule

    def _tell_teller(self, name: str, verb: str, minutes: str = "0") -> None:
        if verb == "slips":
            self[name].ahead = int(minutes) * MINUTE
        elif verb == "sleeps":
            self[name].on = False
        elif verb == "wakes":
            self.wake(name)
        else:
            assert verb == "lies", verb
            self.lying.add(name)

    def sign(
        self, event: Event, who: str, kind: str, body: dict[str, Any], *needs: bytes, texts: tuple[str, ...] = (), parts: tuple[bytes, ...] = ()
    ) -> bytes:  # fmt: skip
        """Let someone sign an operation, which reaches the tellers when the event says so. Return its id."""
        self.now += 1
        name, council = who.partition("@")[0], self.council
        key = self.people[name].device_seed(self.devices.get(who, 0))
        deps = self.left.get(name) or self.ignoring.get(who) or council.draft(needs).deps  # type: ignore[union-attr]  # nothing is missing
        deps = tuple(sorted({*deps, *needs}))
        depth = 1 + max(council.dag.depth[council.dag.rows[dep]] for dep in deps)
        contents = (*map(attachment, texts), *(Content(b"", part) for part in parts))
        clock = event.clock + self.now % MINUTE
        envelope = Draft(council.id, public_key(key), depth, deps, clock, kind, body, contents).signed(key)
        if self.hiding:
            self.unread.add(envelope.operation.id)
        if event.arrives > event.at:
            self._flying.append((event.arrives, "street", "street", (envelope.operation.id, envelope.encode())))
            self._flying += [
                (event.arrives, "street", name, (envelope.operation.id, envelope.encode())) for name in self.all
            ]
        else:
            self._hand_in(envelope, event.only)
        return bytes(envelope.operation.id)

    def _hand_in(self, envelope: Envelope, only: str) -> None:
        if isinstance(self.council.foresee(envelope), RefusedOperation):
            return  # The author has left the council.
        data = (envelope.operation.id, envelope.encode())
        if not only:
            self["street"].take([data], self.now)
        for name in self.all:
            late = 2 * DAY if only and name not in (only, "street") else self.lag
            self._flying.append((self.now + late, "street", name, data))

    def _joins(self, event: Event, who: str) -> None:
        self.people[who] = Person(who, self.random.randrange(1 << 30))
        self._admit(event, who, bytes([len(self.people)]) * 32)

    def _returns(self, event: Event, who: str) -> None:
        returned = _TwiceReturnedPerson if isinstance(self.people[who], _ReturnedPerson) else _ReturnedPerson
        self.people[who] = returned(who, self.people[who].number)
        self._admit(event, who, self.random.randbytes(32))
        del self.left[who]
        self.said = {about: id for about, id in self.said.items() if who not in about}

    def _admit(self, event: Event, who: str, secret: bytes) -> None:
        """Let the members admit someone.

        secret: the seed of the invitation's key.
        """
        person, members = self.people[who], self.present()
        invitation = self.sign(event, next(iter(self.member)), "council.invite", {"key": public_key(secret), "uses": 1})
        depth = self.council.dag.depth[self.council.dag.rows[invitation]] + 1
        draft = Draft(
            self.council.id,
            public_key(secret),
            depth,
            (invitation,),
            self.now,
            "council.request",
            person.enrolment(invitation),
        )
        request = self.enter("street", draft.signed(secret))
        self.agree("street", members, {"kind": "admit", "request": request}, request)
        self.member[who] = self.council.membership_of(request)  # type: ignore[assignment]  # it is a request
        self.run(10)

    def _leaves(self, event: Event, who: str) -> None:
        grant = sign(self.people[who].seed, LEAVE_DOMAIN, leave_message(self.council.id, self.member[who]))
        heads = tuple(self.council.heads())
        self.sign(event, who, "member.leave", {"grant": grant})
        self.left[who] = heads
        self.run(10)

    def _removes(self, event: Event, who: str, name: str) -> None:
        self.left[name] = tuple(self.council.heads())
        self.agree("street", self.present(), {"kind": "remove", "membership": self.member[name]})
        self.run(10)

    def _renews(self, event: Event, who: str, name: str) -> None:
        old, member = self.people[name], self.member[name]
        fresh = Person(name, self.random.randrange(1 << 30))
        effect = {"kind": "rekey", "membership": member, "replaces": old.key, **fresh.enrolment(member)}
        self.agree("street", [one for one in self.present() if one is not old], effect)
        self.people[name] = fresh
        self.run(10)

    def _travels(self, event: Event, who: str) -> None:
        self.sign(event, who, "member.absent", {})

    def _ignores(self, event: Event, who: str, news: str) -> None:
        self.ignoring[who] = tuple(self.council.heads())

    def _reads(self, event: Event, who: str, news: str) -> None:
        del self.ignoring[who]

    def _amends(self, event: Event, who: str, change: str) -> None:
        charter, (name, _, number) = self.council.charter.data(), change.partition("=")
        changed = {"assembly": {**charter["assembly"], name: int(number)}} if number else {name: "Something else."}
        effect = {"kind": "charter", "charter": {**charter, **changed}, "replaces": self.council.charter.digest()}
        self.agree("street", self.present(), effect)
        self.run(10)

    def _loses(self, event: Event, who: str, device: str) -> None:
        member, key = self.member[who], self.people[who].device(self.devices[f"{who}@{device}"])
        grant = sign(self.people[who].seed, REVOCATION_DOMAIN, revocation_message(self.council.id, member, key))
        self.sign(event, who, "device.revoke", {"membership": member, "device": key, "grant": grant})
        self.run(10)

    def _replaces(self, event: Event, who: str, name: str) -> None:
        fresh, old = Teller(f"{name}+ {self.random.random()}"), self[self.locate(name)].seed
        keys = [Teller(one.name) for one in self.world.tellers if one.seed != old] + [fresh]
        replaced = {
            "kind": "tellers",
            "profile": self.council.charter.tellers,
            "replaces": self.council.head.tellers_digest(),
        }
        effect = {**replaced, "tellers": [teller.keys(self.council.id) for teller in keys]}
        self.add(f"{self.locate(name)}+", fresh, like="street")
        self.agree("street", self.present(), effect)
        self.run(60)

    # --- texts ------------------------------------------------------------------------------------

    def _writes(self, event: Event, who: str, text: str) -> None:
        self.texts[text] = [
            self.sign(event, who, "proposal.open", {"title": 0, "text": 1}, texts=(text, f"The {text}."))
        ]

    def _changes(self, event: Event, who: str, text: str) -> None:
        first, last = self.texts[text][0], self.texts[text][-1]
        body = {"proposal": first, "replaces": last, "text": 0}
        texts = (f"The {text}, changed {len(self.texts[text])} times.",)
        self.texts[text].append(self.sign(event, who, "proposal.amend", body, last, texts=texts))

    def _comments(self, event: Event, who: str, name: str) -> None:
        ballot = self.votes[name][-1]
        self.sign(event, who, "comment.write", {"on": ballot, "text": 0}, ballot, texts=("Let us vote.",))

    def _erases(self, event: Event, who: str, text: str) -> None:
        self.sign(
            event, who, "talk.erase", {"operation": self.texts[text][0], "attachments": [0, 1]}, self.texts[text][0]
        )

    def _withdraws(self, event: Event, who: str, name: str) -> None:
        if name in self.texts:
            self.sign(event, who, "proposal.withdraw", {"proposal": self.texts[name][0]}, self.texts[name][0])
        else:
            ballot = self.votes[name][-1]
            self.sign(event, who, "ballot.withdraw", {"ballot": ballot}, ballot)

    # --- the assembly -----------------------------------------------------------------------------

    def _calls(self, event: Event, who: str, *items: str) -> None:
        if items[-3:-1] == ("chaired", "by"):
            self.chairs, items = items[-1].split(","), items[:-3]
        self.agenda = [(name, how) for name, _, how in (item.partition("=") for item in items)]
        entries = [self.build_item(how) for _, how in self.agenda]
        chairs = [self.member[name] for name in self.chairs or [who]][:5]
        body = {"epoch": self.get_epoch(who), "begins": BEGINS, "chairs": chairs, "items": entries}
        body |= {"titles": list(range(len(entries)))}
        self.call = self.sign(event, who, self.call_kind, body, texts=tuple(name for name, _ in self.agenda))
        self.calls |= {name: (self.call, self.agenda) for name, _ in self.agenda}

    def build_item(self, how: str) -> Any:
        """Return the item of an `assembly.call` for the words after `=`."""
        majority, _, text = how.partition(":")
        version = self.texts[text.rstrip("+")][-1] if text else None
        rule = "schulze-winning/1" if majority in ("choice", "election") else majority
        return [rule, version, "Treasurer" if majority == "election" else None, text.endswith("+")]

    def _hides(self, event: Event, who: str, words: str) -> None:
        self.hiding = True

    def _shows(self, event: Event, who: str, words: str) -> None:
        self.hiding = False
        self.unread.clear()

    def _sets(self, event: Event, who: str, *shares: str) -> None:
        pairs = [share.split("=") for share in shares]
        effect = {"kind": "shares", "shares": [[self.member[name], int(number)] for name, number in pairs]}
        self.agree("street", self.present(), effect)
        self.run(10)

    def _chooses(self, event: Event, who: str, *names: str) -> None:
        effect = {"kind": "office", "office": "Board", "members": [self.member[name] for name in names]}
        self.agree("street", self.present(), effect)
        self.run(10)

    def _adopts(self, event: Event, who: str, text: str) -> None:
        first, last = self.texts[text][0], self.texts[text][-1]
        adopted = self.council.adopted(first)
        replaces = {} if adopted is None else {"replaces": adopted.version}
        effect = {"kind": "adopt", "proposal": first, "version": last, **replaces}
        self.agree("street", self.present(), effect, last)
        self.run(10)

    def present(self) -> list[Person]:
        """Return everyone who is a member now."""
        return [self.people[name] for name in self.member if name not in self.left]

    def _supports(self, event: Event, who: str) -> None:
        self.sign(event, who, "ballot.support", {"proposal": self.call}, self.call)

    def _cancels(self, event: Event, who: str) -> None:
        self.sign(event, who, "ballot.withdraw", {"ballot": self.call}, self.call)

    def _opens(self, event: Event, who: str, name: str, minutes: str, *more: str) -> None:
        body, needs = self.prepare_opening(event.clock, name, minutes, *more, who=who)
        ballot = self.sign(event, who, "assembly.open", body, *needs, texts=(name,))
        self.votes.setdefault(name, []).append(ballot)

    def get_epoch(self, who: str) -> bytes:
        """Return the digest of the latest epoch known to `who`, who may have left or be ignoring new operations."""
        rows, epochs = self.council.dag.rows, self.council.dag.epoch
        known = [epochs[rows[one]] for one in self.left.get(who) or self.ignoring.get(who) or self.council.heads()]
        return self.council.branch.links[max(known)].digest

    def prepare_opening(
        self, now: int, name: str, minutes: str, *more: str, who: str = ""
    ) -> tuple[dict[str, Any], list[bytes]]:
        """Return the body of an `assembly.open`, and the operations that it names."""
        call, agenda = self.calls.get(name, (self.call, self.agenda))
        index = next((index for index, (item, _) in enumerate(agenda) if item == name), len(agenda))
        how = agenda[index][1] if index < len(agenda) else "ordinary"
        majority, _, text = how.partition(":")
        options = next((word.split("/") for word in more if "/" in word), None)
        question: dict[str, Any] = {"rule": "schulze-winning/1", "options": options}
        of = "heads"
        if options is None:
            settings = dict(dict(self.rules["majorities"])[majority])
            of = settings.pop("of", "heads")
            question = {"rule": "majority-qualified/1", "settings": settings}
        confirmed = self.council.assemblies[call].confirmed
        latest = {teller: id for id, (teller, _) in sorted(confirmed.items())}
        serving = {teller.key for teller in self.council.head.tellers}
        noticed = sorted(id for teller, id in latest.items() if teller in serving) or sorted(latest.values()) or [call]
        deadline = now + int(minutes) * MINUTE
        body = {"epoch": self.get_epoch(who), "question": question, "title": 0, "deadline": deadline}
        body |= {"call": call, "item": index, "noticed": noticed}
        body |= {} if of == "heads" else {"of": of}
        needs = [call, *noticed]
        if text:
            versions = self.texts[text.rstrip("+")]
            agreed = self.council.assemblies[call].agenda[index].version
            version = versions[-1] if text.endswith("+") else agreed
            adopted = self.council.adopted(versions[0])
            replaces = {} if adopted is None else {"replaces": adopted.version}
            body["effect"] = {"kind": "adopt", "proposal": versions[0], "version": version, **replaces}
            needs.append(version)
        elif majority == "election" and options is not None:
            people = [self.member.get(option) for option in options]
            body["effect"] = {"kind": "elect", "office": "Treasurer", "candidates": people}
        if "secret" in more:
            body["secret"] = self.council.ballot_box.keys.to_name([teller.key for teller in self.council.head.tellers])
            needs += body["secret"]
        if "again" in more:
            body["again"] = next(iter(self.get_ballot(name).certificates))
            needs.append(body["again"])
        return body, needs

    def get_ballot(self, name: str) -> ItemBallot:
        """Return the last vote on an item."""
        ballot = self.council.ballot_box.ballots[self.votes[name][-1]]
        assert isinstance(ballot, ItemBallot)
        return ballot

    def _revise(self, *about: str) -> tuple[dict[str, Any], tuple[bytes, ...]]:
        """Return the fields and the dependencies with which an operation replaces the last vote or proxy
        for `about`.
        """
        last = self.said.get(about)
        if last is None or last not in self.council or last in self.council.without_effect:
            return {"revision": 0}, ()
        return {"revision": decode_envelope(self._find(last)).operation.body["revision"] + 1, "replaces": last}, (last,)

    def _find(self, operation: bytes) -> bytes:
        street = self["street"]
        return street.log[list(street.times).index(operation)]

    def _gives(self, event: Event, who: str, to: str) -> None:
        name = who.partition("@")[0]
        fields, needs = self._revise("gives", name, self.call.hex())
        body = {"call": self.call, "to": self.member.get(to), **fields}
        self.said["gives", name, self.call.hex()] = self.sign(event, who, "proxy.give", body, self.call, *needs)

    def _votes(self, event: Event, who: str, item: str, choice: str, *owner: str) -> None:
        """Vote on an item. If two votes on it are open, one press answers both."""
        known = [
            self.council.ballot_box.ballots[one] for one in self.votes[item] if one in self.council.ballot_box.ballots
        ]
        for ballot in [one for one in known if self.now < one.body.deadline] or known[-1:]:
            assert isinstance(ballot, ItemBallot)
            self._vote(event, who, ballot, choice, *owner)

    def _vote(self, event: Event, who: str, ballot: ItemBallot, choice: str, *owner: str) -> None:
        ballot_id, name = ballot.id, who.partition("@")[0]
        fields, needs = self._revise(*owner, name, ballot_id.hex())
        answer = self.read_choice(ballot, choice)
        body = {"ballot": ballot_id, **fields, "choice": answer}
        parts: tuple[bytes, ...] = ()
        kind = "ballot.cast"
        if owner:
            kind, body["for"] = "proxy.cast", self.member[owner[1]]
            grants = [
                id
                for id, give in ballot.proxies.kept.items()
                if (ballot.place(give.voter), ballot.find_holder(give))
                == (ballot.place(body["for"]), ballot.place(self.member[name]))
            ]
            needs = (*needs, *grants[:1])
        if ballot.votes is not None:
            parts = (encrypt_vote(ballot, body.get("for", self.member[name]), answer, self.random.randrange),)
            body |= {"choice": None, "sealed": 0}
        self.said[(*owner, name, ballot_id.hex())] = self.sign(event, who, kind, body, ballot_id, *needs, parts=parts)

    def read_choice(self, ballot: ItemBallot, choice: str) -> Any:
        """Return the choice for the words of a vote, such as `yes` or `A>B`."""
        return _read_choice(ballot.body.question.options, choice)

    # --- tellers that lie ---------------------------------------------------------------------------

    def _poll(self, name: str) -> bool:
        computer = self[name]
        if name in self.lying and computer.duty is not None and not hasattr(computer.duty, "lies"):
            computer.duty = _Liar(computer.duty, self)
        return super()._poll(name)

    def falsify(self, council: Council, action: TellerAction) -> TellerAction:
        """Return a teller's close with a random part of all votes, in time or not."""
        ballot = council.ballot_box.ballots[action.body["ballot"]]
        assert isinstance(ballot, ItemBallot)
        _, people, _ = decode(action.parts[0], 1 << 20)
        votes, gives = (
            sorted(id for id in ids if self.random.random() < 0.5)
            for ids in (sorted(ballot.list_votes()), sorted(ballot.proxies.kept))
        )
        return TellerAction(
            action.kind, {**action.body, "attended": True}, action.needs, (encode([votes, people, gives]),)
        )

    # --- results ----------------------------------------------------------------------------------

    def describe(self, name: str, council: Council | None = None) -> str:
        """Return what became of an item in a few words, such as `adopted 3:1` or `no quorum`."""
        return describe_result(self.council if council is None else council, self.votes[name][-1])


@dataclass
class _Liar:
    """A teller that lies about the votes."""

    duty: Any
    evening: AssemblyEvening
    lies: bool = True

    def poll(self, now: int) -> TellerAction | None:
        action: TellerAction | None = self.duty.poll(now)
        return (
            self.evening.falsify(self.duty.council, action)
            if action is not None and action.kind == "teller.close"
            else action
        )

    @property
    def wake(self) -> int | None:
        found: int | None = self.duty.wake
        return found


def _read_choice(options: list[str], choice: str) -> Any:
    if not options:
        return choice
    if choice == "abstain":
        return []
    ranked = [options.index(option) for option in choice.split(">")]
    others = [index for index in range(len(options)) if index not in ranked]
    return [*([index] for index in ranked), *([others] if others else [])]


def describe_result(council: Council, ballot: bytes) -> str:
    """Return the result of a vote in a few words."""
    refusal = council.without_effect.get(ballot)
    if refusal is not None:
        return REFUSALS.get(refusal.rule, refusal.rule)
    state = council.ballot_box.ballots[ballot]
    if state.final is None:
        return "declined" if state.refused() else "open"
    effect = council.settled.get(state.final.operation, (0, {}))[1]
    record: Mapping[str, Any] = read_decision(state.final.record)
    if effect.get("kind") == "lapse" and record["outcome"] != "no quorum":
        return str(effect["why"])
    if record["outcome"] != "decided":
        return str(record["outcome"])
    result = record["result"]
    if state.body.question.options:
        return ", ".join(state.body.question.options[option] for option in result["elected"])
    results = [record["equal"], result] if "equal" in record else [result]
    counts = [dict(one["rounds"][0]["answers"]) for one in results]
    tallies = " ".join(f"{answers['yes']}:{answers['no']}" for answers in counts)
    return f"{'adopted' if is_decision_adopted(dict(record)) else 'rejected'} {tallies}"


def count_in_another_order(evening: AssemblyEvening, seed: int) -> Council:
    """Return a council that received the same operations in another order."""
    from tests.support.councils.operation_delivery import build_replica

    first, *others = map(decode_envelope, evening["street"].log)
    random.Random(seed).shuffle(others)
    return build_replica(first, others)
