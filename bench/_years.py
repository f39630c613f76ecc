"""The council of a lively commune of 45 people after some years, for benchmarks. It is made of real operations that
follow from a seed. Its clock ends now.

Each year has 300 proposals, 10,000 comments, 150 votes (10 secret), 3,000 accounting entries, 500 photographs, 400
shifts, 6 orders, 50 quick questions, 24 meetings, 500 entries in an app, and 12 people who join and 12 who leave. It
ends with a report that closes the year's accounts. In the last year, the commune also revises its house rules. The node
under test is the commune's only teller. It confirms each vote with a receipt of its own, which is the most that it can.
"""

import time
from hashlib import sha256
from pathlib import Path
from random import Random
from secrets import randbelow
from typing import Any, Final

from bench._house_rules import change_rules, write_rules
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.decoding import decode_incoming
from folkmoot.engine.councils.submission_result import Accepted
from folkmoot.engine.home.config import load_config
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.engine.storage.store import Store, StoreBatch
from folkmoot.features.accounts.common_fund import TILL, make_entry_lines
from folkmoot.loopback_nodes import give_keys
from folkmoot_protocol.council.accounting.accounts import COMMON_ACCOUNT, MEMBER_ACCOUNT, PLACE_ACCOUNT
from folkmoot_protocol.council.accounting.closed_periods import compute_balances_digest
from folkmoot_protocol.council.charter import NEWEST_RULES, SECRET_RULES, create_charter
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.household.meetings import compute_minutes_digest
from folkmoot_protocol.council.operations.kinds import enrolment_message, node_message, teller_message
from folkmoot_protocol.council.operations.members import leave_message
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.units import MINUTES
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.ids import OperationId
from folkmoot_protocol.keys import (
    ENROLMENT_DOMAIN,
    LEAVE_DOMAIN,
    NODE_DOMAIN,
    POSSESSION_DOMAIN,
    TELLER_DOMAIN,
    derive_public_key,
    sign,
)
from folkmoot_protocol.log.operation import Content, Draft, Envelope, select_inline_contents
from folkmoot_protocol.secret_ballots.threshold_encryption import seal_vote
from folkmoot_protocol.tellers.secret_votes import encode_secret_choice, get_choice_format
from folkmoot_protocol.time_units import DAY_MS, HOUR_MS

__all__ = ["HALL", "Commune", "device_seed", "store_commune"]

_COMMENT_TEXT: Final = "Larch lasts as long as oak if we oil it once a year, and I can do that on a Saturday. "
_TITLE: Final = "House rules"
_APP: Final = b"<!doctype html><title>Cakes</title><p>Who bakes?</p>"
_WEEKS: Final = 52
_BATCH_SIZE: Final = 400
_TASKS: Final = ("cook", "clean")
_SWAPS: Final = 3
"""The number of shifts in each shift list that another member takes over."""


def _seed(*names: object) -> bytes:
    return sha256(repr(names).encode()).digest()


HALL: Final = NodeKeys(_seed("node", "hall"), _seed("teller", "hall"))


def device_seed(number: int) -> bytes:
    """Return the seed from which the key of a person's device is derived.

    number: the person's number.
    """
    return _seed("device", number)


class _MemoryKeys:
    """A teller's keys for opening secret ballots, kept in memory."""

    def __init__(self) -> None:
        self._secrets: dict[bytes, int] = {}
        self._pledged: dict[bytes, bytes] = {}
        self.chance = randbelow

    def keep(self, key: bytes, secret: int) -> None:
        self._secrets[key] = secret

    def secret(self, key: bytes) -> int | None:
        return self._secrets.get(key)

    def forget(self, key: bytes, _: Any) -> None:
        self._secrets.pop(key, None)

    def pledge(self, ballot: bytes, value: bytes) -> bool:
        return self._pledged.setdefault(ballot, value) == value

    def among_others(self) -> bool:
        return True


class Commune:
    """A commune after some years. `said` has all operations of its council.

    part: the share of a year's events to create. Each kind of event happens at least once.
    """

    def __init__(self, years: int, part: float = 1.0, members: int = 45) -> None:
        self._part, self._rng = part, Random("Mill Lane")
        self._now = time.time_ns() // 1_000_000 - years * 365 * DAY_MS
        self._public_keys: dict[bytes, bytes] = {}
        nonce = _seed("nonce")
        charter = create_charter(
            "commune",
            "Mill Lane",
            "to live together",
            rules=[NEWEST_RULES, SECRET_RULES],
            size={"min": 1, "max": 50, "reason": "a measurement"},
            durations={"notice": 0, "discussion": 0, "grace": 1},
            thresholds={"admission": ["at_least", 1, 500]},
            ballots={"supporters": 1, "quorum": ["at_least", 1, 5]},
        )
        key, node = self._public(HALL.teller_seed), self._public(HALL.host_seed)
        possession = sign(HALL.teller_seed, TELLER_DOMAIN, teller_message(nonce, key, node))
        founder = self._enrolment(nonce, 0)
        body = {
            "nonce": nonce,
            "charter": charter.data(),
            "tellers": [{"key": key, "node": node, "possession": possession}],
            "person": founder["person"],
            "grant": founder["grant"],
            "name": 0,
        }
        founding = Draft(b"", founder["device"], 0, (), self._now, "council.found", body, (_text("Ada"),))
        self.said = [founding.signed(device_seed(0))]
        council = Council.found(self.said[0])
        assert isinstance(council, Council), council
        self.council = council
        self._teller = TellerTasks(council, HALL.teller_seed, self, keys=_MemoryKeys())  # type: ignore[arg-type]  # a partial environment
        self._memberships: dict[int, bytes] = {0: bytes(council.id)}  # number of a person -> membership
        self._next = 1
        self._bought, self._bill, self._payer, self._app = b"", b"", 0, b""
        self._step = self._entries = 0
        self._admit(members - 1)
        for task in _TASKS:
            self._say(device_seed(0), "rota.task", {"task": task, "days": list(range(7))})
        for year in range(1, years + 1):
            self._simulate_year()
            if year == years:
                self._revise_rules()
            self._close()

    def _public(self, secret: bytes) -> bytes:
        return self._public_keys.get(secret) or self._public_keys.setdefault(secret, derive_public_key(secret))

    def _enrolment(self, context: bytes, n: int) -> dict[str, bytes]:
        person, key = _seed("person", n), self._public(device_seed(n))
        message = enrolment_message(context, self._public(person), key)
        return {
            "person": self._public(person),
            "device": key,
            "grant": sign(person, ENROLMENT_DOMAIN, message),
            "possession": sign(device_seed(n), POSSESSION_DOMAIN, message),
        }

    # The teller's environment (`TellerEnvironment`)

    def received(self, _: bytes) -> int | None:
        """Return a time before every deadline, so that each operation counts as on time."""
        return 1

    def in_contact(self) -> int:
        """Return 0, since there is no other teller."""
        return 0

    # --- operations -------------------------------------------------------------------------------

    def _insert(self, envelope: Envelope) -> bytes:
        id = bytes(envelope.operation.id)
        self.council.insert(envelope, verified=True)
        refusal = self.council.without_effect.get(id)
        assert refusal is None, (envelope.operation.kind, refusal)
        self.said.append(envelope)
        return id

    def _say(
        self,
        author: bytes,
        kind: str,
        body: dict[str, Any],
        needs: tuple[bytes, ...] = (),
        *texts: str,
        contents: tuple[Content, ...] = (),
        alone: bool = False,
    ) -> bytes:
        heads = self.council.draft(needs)
        assert not isinstance(heads, Refusal), heads
        deps, depth = heads.deps, heads.depth
        if alone:
            rows = self.council.dag.rows
            deps, depth = tuple(map(OperationId, needs)), 1 + max(self.council.dag.depth[rows[dep]] for dep in needs)
        self._now += 1
        attachments = (*map(_text, texts), *contents)
        draft = Draft(self.council.id, self._public(author), depth, deps, self._now, kind, body, attachments)
        return self._insert(draft.signed(author))

    def _settle(self) -> None:
        while (action := self._teller.poll(self._now)) is not None:
            parts = tuple(Content(b"", part) for part in action.parts)
            self._say(
                HALL.teller_seed, action.kind, action.body, tuple(action.needs), contents=parts, alone=action.alone
            )

    # --- people -----------------------------------------------------------------------------------

    def _admit(self, count: int) -> None:
        secret = _seed("invitation", self._next)
        invite = self._say(device_seed(0), "council.invite", {"key": self._public(secret), "uses": count})
        depth = self.council.dag.depth[self.council.dag.rows[invite]] + 1
        for _ in range(count):
            n, self._next = self._next, self._next + 1
            node = _seed("node", n)
            key = self._public(node)
            listing = {"node": key, "node_possession": sign(node, NODE_DOMAIN, node_message(invite, key))}
            body = {**self._enrolment(invite, n), **listing, "name": 0}
            draft = Draft(
                self.council.id,
                self._public(secret),
                depth,
                (invite,),
                self._now,
                "council.request",
                body,
                (_text(f"Person {n}"),),
            )
            request = self._insert(draft.signed(secret))
            motion = self._say(
                device_seed(0), "motion.move", {"effect": {"kind": "admit", "request": request}}, (request,)
            )
            for other in [n for n in self._memberships if n] if count == 1 else []:  # the first members need no assents
                if self.council.count(self.council.pending().motions[motion]).met:
                    break
                self._say(device_seed(other), "motion.assent", {"motion": motion}, (motion,))
            self._memberships[n] = request
        self._settle()

    def _leave(self) -> None:
        n = self._rng.choice([n for n in self._memberships if n])
        message = leave_message(self.council.id, self._memberships.pop(n))
        self._say(device_seed(n), "member.leave", {"grant": sign(_seed("person", n), LEAVE_DOMAIN, message)})
        self._settle()

    # --- activities -------------------------------------------------------------------------------

    def _propose(self, photographs: int = 0, app: bytes = b"") -> bytes:
        self._step += 1
        files = tuple(Content(self._rng.randbytes(16), self._rng.randbytes(40_000)) for _ in range(photographs))
        files += (Content(self._rng.randbytes(16), app),) if app else ()
        body: dict[str, Any] = {"title": 0, "text": 1}
        if files:
            body["files"] = list(range(2, 2 + len(files)))
        texts = f"Bench number {self._step}", f"{self._step}: {_COMMENT_TEXT * 5}"
        return self._say(device_seed(self._pick_member()), "proposal.open", body, (), *texts, contents=files)

    def _pick_member(self) -> int:
        return self._rng.choice(list(self._memberships))

    def _comment(self, on: bytes, quotation: str = "") -> bytes:
        self._step += 1
        author = device_seed(self._pick_member())
        text = f"{quotation}{self._step}: {_COMMENT_TEXT}"
        return self._say(author, "comment.write", {"on": on, "text": 0}, (on,), text)

    def _revise_rules(self) -> None:
        """Discuss house rules of 40 paragraphs without deciding them: 20 versions, 50 suggestions and 200 comments.

        The second member proposes them, and other members write six of the versions.
        Four members agree to each version.
        The founder is one of them in the middle, so her page shows what has changed since. Begin a talk too.
        """
        rng, (founder, proposer, *others) = self._rng, self._memberships
        paragraphs = write_rules(rng)
        body: dict[str, Any] = {"title": 0, "text": 1}
        proposal = text = self._say(device_seed(proposer), "proposal.open", body, (), _TITLE, "\n\n".join(paragraphs))
        suggestions: list[bytes] = []
        suggested = paragraphs
        for number in range(20):
            version, author = text, rng.choice(others) if number % 3 == 2 else proposer
            if number:
                changed = change_rules(rng, suggested if author == proposer else paragraphs)
                body = {"proposal": proposal, "replaces": text, "title": 0, "text": 1}
                needs = tuple({proposal: 0, text: 0})
                version = self._say(device_seed(author), "proposal.amend", body, needs, _TITLE, "\n\n".join(changed))
                if author == proposer:
                    text, paragraphs = version, changed
            effect = {"kind": "adopt", "proposal": proposal, "version": version, "replaces": None}
            motion = self._say(device_seed(author), "motion.move", {"effect": effect}, tuple({proposal: 0, version: 0}))
            supporters = rng.sample([n for n in others if n != author], 3)
            for n in [founder, *supporters[1:]] if number == 10 else supporters:
                self._say(device_seed(n), "motion.assent", {"motion": motion}, (motion,))
            for _ in range(2 + number % 2):
                suggested = change_rules(rng, paragraphs)
                body, texts = {"on": text, "text": 0, "note": 1}, ("\n\n".join(suggested), "That is easier to keep.")
                suggestions.append(
                    self._say(device_seed(rng.choice(others)), "proposal.suggest", body, (text,), *texts)
                )
                for n in rng.sample(others, len(suggestions) % 4):
                    self._say(device_seed(n), "talk.like", {"on": suggestions[-1], "likes": True}, (suggestions[-1],))
            comment = text
            for n in range(10):
                on = {7: comment, 8: comment, 9: suggestions[-1]}.get(n, text)
                comment = self._comment(on, f"> {rng.choice(paragraphs)[:200]}\n" if n < 3 else "")
        self._comment(self._say(device_seed(founder), "talk.open", {"title": 0}, (), "How is the new oven?"))

    def _vote(self, proposal: bytes | None, *, secret: bool = False, adopt: bool = False, voters: int = 30) -> None:
        self._step += 1
        council, deadline = self.council, self._now + HOUR_MS
        question = {"rule": "majority-simple/1"}
        body: dict[str, Any] = {"epoch": council.head.digest, "question": question, "title": 0, "deadline": deadline}
        needs: list[bytes] = []
        if secret:
            needs += council.ballot_box.keys.to_name([teller.key for teller in council.head.tellers])
            body["secret"] = list(needs)
        if proposal is not None:
            body |= {"proposal": proposal, "pins": [proposal]}
            needs.append(proposal)
            if adopt:
                body["effect"] = {"kind": "adopt", "proposal": proposal, "version": proposal, "replaces": None}
        title = f"Shall we, number {self._step}?"
        ballot = council.ballot_box.ballots[
            self._say(device_seed(self._pick_member()), "ballot.open", body, tuple(needs), title)
        ]
        self._settle()
        for n in self._rng.sample(list(self._memberships), min(voters, len(self._memberships))):
            choice = "no" if self._rng.random() < 0.2 else "yes"
            cast: dict[str, Any] = {"ballot": ballot.id, "revision": 0, "choice": choice}
            parts: tuple[Content, ...] = ()
            if ballot.votes is not None:
                vote = encode_secret_choice(*get_choice_format(ballot.body.question), choice)
                parts = (Content(b"", seal_vote(vote, ballot.votes.sums, ballot.id + self._memberships[n], randbelow)),)
                cast |= {"choice": None, "sealed": 0}
            self._say(device_seed(n), "ballot.cast", cast, (ballot.id,), contents=parts)
            self._settle()
        self._now = deadline
        while not ballot.certified:
            self._settle()
            self._now += 250
        self._settle()

    def _plan_shifts(self) -> None:
        proposal, numbers, people = self._propose(), list(self._memberships), list(self._memberships.values())
        day, count = _format_day(self._now + 4 * DAY_MS), 33
        body: dict[str, Any] = {
            "on": proposal,
            "day": day,
            "days": 31,
            "tasks": [[task, "plain"] for task in _TASKS],
            "people": [[membership, 4] for membership in people],
            "shifts": [[n * 31 // count, n % 2, self._rng.randrange(len(people))] for n in range(count)],
        }
        author = next(
            n for n, membership in self._memberships.items() if membership == self.council.membership_of(proposal)
        )
        shift_list = self._say(device_seed(author), "rota.list", body, (proposal,))
        self._vote(proposal, adopt=True)
        for shift in range(_SWAPS):
            holder = body["shifts"][shift][2]
            swap = self._say(
                device_seed(numbers[holder]), "rota.swap", {"list": shift_list, "shift": shift}, (shift_list,)
            )
            self._say(device_seed(numbers[holder - 1]), "rota.take", {"swap": swap}, (swap,))

    def _close(self) -> None:
        """Adopt the report that closes a year's accounts. The entries of that year cannot change any more."""
        proposal, book = self._propose(), self.council.book
        author = next(
            n for n, membership in self._memberships.items() if membership == self.council.membership_of(proposal)
        )
        body: dict[str, Any] = {"on": proposal, "balances": compute_balances_digest(book.closing(()).balances)}
        last = [period.close for period in book.periods()[-1:] if period.close is not None]
        if last:
            body["after"] = last[0]
        self._say(device_seed(author), "book.close", body, (proposal, *last))
        self._vote(proposal, adopt=True)

    def _order(self) -> None:
        opener = device_seed(self._pick_member())
        articles = [[f"Article {n}", "kg", 500 + n, 5, 5] for n in range(12)]
        body: dict[str, Any] = {"title": 0, "until": self._now + 3 * DAY_MS, "money": "EUR", "articles": articles}
        order = self._say(opener, "order.open", body, (), "Flour")
        wants = [{"order": order, "wants": [[n % 12, 2, 4]]} for n in range(20)]
        buyers = list(self._memberships)[:20]
        wishes = [self._say(device_seed(n), "order.say", want, (order,)) for n, want in zip(buyers, wants, strict=True)]
        self._now += 3 * DAY_MS
        self._say(opener, "order.sent", {"order": order, "says": sorted(wishes), "besides": 0}, (order, *wishes))

    def _ask(self) -> None:
        """Ask a quick question, which twelve people answer, and end it."""
        asker = device_seed(self._pick_member())
        ask = self._say(asker, "quick.ask", {"title": 0, "until": self._now + DAY_MS}, (), "Who eats with us today?")
        for n in self._rng.sample(list(self._memberships), 12):
            self._say(device_seed(n), "quick.say", {"ask": ask, "says": [[0, "yes"]]}, (ask,))
        self._say(asker, "quick.end", {"ask": ask}, (ask,))

    def _add_app_entry(self) -> None:
        """Add an entry to an app that the council adopted."""
        if not self._app:
            self._app = self._propose(app=_APP)
            self._vote(self._app, adopt=True)
        entry = {
            "on": self._app,
            "version": self._app,
            "word": "cake",
            "title": 0,
            "data": {"day": _format_day(self._now)},
        }
        self._say(device_seed(self._pick_member()), "app.say", entry, (self._app,), "A cake with plums")

    def _hold_meeting(self) -> None:
        """Hold a meeting, with notes by several people, and three who confirm the minutes."""
        caller, start = device_seed(self._pick_member()), self._now + DAY_MS
        call = self._say(caller, "meet.call", {"at": start, "title": 0}, (), "In the hall")
        self._now = start
        for number in range(6):
            note = {"on": call, "text": 0}
            self._say(
                device_seed(self._pick_member()),
                "meet.note",
                note,
                (call,),
                f"We talked about larch for the {number}. time.",
            )
        hold = {"on": call, "begun": start, "ended": start + 2 * HOUR_MS, "people": [20, 0]}
        held = self._say(caller, "meet.hold", hold, (call,))
        minutes_digest = compute_minutes_digest(self.council.meetings.meeting(call).notes)
        for n in self._rng.sample(list(self._memberships), 3):
            self._say(device_seed(n), "meet.attest", {"on": call, "held": held, "saw": minutes_digest}, (call, held))

    def _add_book_entry(self) -> None:
        """Add one accounting entry.

        Half of all entries are hours, a third are shares of a bill that one person paid for five, and the others are
        money from the common fund.
        """
        self._entries += 1
        number, people = self._entries, list(self._memberships)
        index = number % len(people)
        giver, receiver = people[index], people[(number * 7 + 1 + number // len(people)) % len(people)]
        if receiver == giver:
            receiver = people[(index + 1) % len(people)]
        amount, phase = 15 * (1 + number % 12), number % 12
        source, target = (MEMBER_ACCOUNT, self._memberships[giver]), (MEMBER_ACCOUNT, self._memberships[receiver])
        if phase < 6:
            entry = self._write(giver if phase % 2 else receiver, source, target, MINUTES, amount)
            if phase % 2:
                self._confirm(receiver, entry)
        elif phase < 10:
            if phase == 6 or self._payer not in self._memberships:
                self._payer = giver
                bill = {
                    "day": _format_day(self._now),
                    "unit": "EUR",
                    "paid": 5 * amount,
                    "by": self._memberships[giver],
                    "text": 0,
                }
                self._bill = self._say(device_seed(giver), "book.bill", bill, (), f"supper {number}")
            other = next(n for n in (receiver, giver, *people) if n != self._payer)
            paid, ate = (MEMBER_ACCOUNT, self._memberships[self._payer]), (MEMBER_ACCOUNT, self._memberships[other])
            self._confirm(other, self._write(self._payer, paid, ate, "EUR", amount, self._bill))
        elif phase == 10:
            self._payer, self._bought = giver, self._write(giver, source, (COMMON_ACCOUNT, b"kitchen"), "EUR", amount)
            self._confirm(0 if giver else people[1], self._bought)
        elif self._payer in self._memberships and self._payer:
            refund = (MEMBER_ACCOUNT, self._memberships[self._payer])
            self._confirm(self._payer, self._write(0, (PLACE_ACCOUNT, TILL), refund, "EUR", amount, self._bought))

    def _write(
        self, by: int, up: tuple[str, bytes], down: tuple[str, bytes], unit: str, amount: int, on: bytes = b""
    ) -> bytes:
        body: dict[str, Any] = {
            "day": _format_day(self._now),
            "unit": unit,
            "lines": [list(x) for x in make_entry_lines(up, down, amount)],
        }
        if on:
            return self._say(device_seed(by), "book.entry", {**body, "on": on}, (on,))
        return self._say(device_seed(by), "book.entry", {**body, "text": 0}, (), f"shelves {self._entries}")

    def _confirm(self, by: int, entry: bytes) -> None:
        self._say(device_seed(by), "book.sign", {"entries": [entry]}, (entry,))

    def _simulate_year(self) -> None:
        """Create the events of a year, week by week."""
        begin = self._now
        for week in range(_WEEKS):
            self._now = max(self._now, begin + week * 7 * DAY_MS)

            def times(per_year: int, week: int = week) -> range:
                part = max(1, per_year * self._part) / _WEEKS
                return range(int(part * (week + 1)) - int(part * week))

            opened = [self._propose(10 if n == 0 else 0) for n in times(300)]
            for n in times(10_000) if opened else ():
                self._comment(opened[0 if n % 3 == 0 else n % len(opened)])
            for _ in times(3_000):
                self._add_book_entry()
            for n in times(128):
                self._vote(opened[n % len(opened)] if opened else None, adopt=n == 0 and week % 2 == 0)
            for _ in times(10):
                self._vote(None, secret=True, voters=12)
            for _ in times(12):
                self._leave()
                self._admit(1)
                self._plan_shifts()
            for _ in times(6):
                self._order()
            for _ in times(50):
                self._ask()
            for _ in times(24):
                self._hold_meeting()
            for _ in times(500):
                self._add_app_entry()


def _text(text: str) -> Content:
    return Content(_seed("salt", text)[:16], text.encode())


def _format_day(now: int) -> str:
    return time.strftime("%Y-%m-%d", time.gmtime(now / 1000))


def store_commune(home: Path, commune: Commune) -> None:
    """Write the commune's operations to the database of a new data folder, with a teller's arrival times."""
    home.mkdir(parents=True, mode=0o700)
    config = load_config(home)
    give_keys(config, HALL)
    (home / "settings.toml").write_text(
        'listen = ["/ip4/127.0.0.1/tcp/0"]\nmdns = false\napi_port = 0\nhall_port = 0\n'
    )
    store = Store(config.database_path)
    service = CouncilService(store, lambda: 0, derive_public_key(HALL.host_seed), derive_public_key(HALL.teller_seed))
    times = {bytes(envelope.operation.id): envelope.operation.time for envelope in commune.said}
    service.set_receipt_timer(lambda _, operations: [(id, times[id]) for id in operations])
    for start in range(0, len(commune.said), _BATCH_SIZE):
        envelopes = commune.said[start : start + _BATCH_SIZE]
        raws = [
            Envelope(envelope.operation, select_inline_contents(envelope.contents)).encode() for envelope in envelopes
        ]
        outcomes = service._insert_and_save(
            [(envelope, raw, True) for envelope, raw in zip(decode_incoming(raws), raws, strict=True)],
            None,
            settled=False,
        )
        assert all(isinstance(envelope, Accepted) for envelope in outcomes), outcomes
        batch, stored = StoreBatch(), service._stored[commune.council.id]
        for envelope in envelopes:
            for index, (inline, content) in enumerate(
                zip(select_inline_contents(envelope.contents), envelope.contents, strict=True)
            ):
                if inline is None and content is not None:
                    assert stored.add_attachment(envelope.operation.id, index, content, batch) is None
        service.disk.save(batch, wait_for_disk=False)
    service.disk.flush()
    store.close()
