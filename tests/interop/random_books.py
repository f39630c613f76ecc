"""Keep the accounts of a council at random, while its server is restored and phones sign lost entries again."""

from random import Random
from typing import Any

from folkmoot_protocol.log.operation import Draft, Operation
from tests.attacks.councils import membership
from tests.support.councils.account_entries import account_balances, confirm_entries, record_bill, record_settlement
from tests.support.councils.restored_accounts import (
    ADA,
    BEN,
    FLAT,
    FUND,
    OLDER_RULES,
    PEOPLE,
    TILL,
    TWIN_RULES,
    adopt,
    attach_closing,
    bring_back,
    found_council,
    lose_a_day,
    pass_days,
    record,
    write_merges,
)
from tests.support.councils.small_councils import World
from tests.vectors.accounts import describe_book
from tests.vectors.council_histories import charter_change, decide
from tests.vectors.council_vectors import build_council_vector

_SEEDS = {who.device(): who.device_seed() for who in PEOPLE}


class RandomBook:
    """A council, and the copies of it that have operations which its server lost."""

    def __init__(self, random: Random) -> None:
        self._random = random
        self._world = found_council(random.choice((TWIN_RULES, TWIN_RULES, OLDER_RULES)))
        self._lost = list[World]()
        self._copies = dict[bytes, bytes]()

    def play(self, steps: int) -> dict[str, Any]:
        """Take this many steps, bring back all that was lost, and return the council's vector."""
        anywhere = {self._record: 8, self._reverse: 4, self._answer: 4, self._share: 2, self._mark: 1, self._settle: 1}
        anywhere |= {self._wait: 2, write_merges: 1}
        at_server = {self._lose: 3, self._sign_again: 6, self._return: 1, self._close: 3, self._decide: 1}
        weights = anywhere | at_server
        for step in self._random.choices(list(weights), list(weights.values()), k=steps):
            if step in at_server:
                step()
            else:
                step(self._random.choice([self._world, *self._lost[-2:]]))
        while self._lost:
            self._return()
        founding, *envelopes = self._world.said
        return {**build_council_vector("at random", founding, envelopes), "book": describe_book(self._world.council)}

    def _pick(self, world: World, kind: str = "book.entry") -> list[Operation]:
        """Return one of the last operations of this kind, if there is any."""
        found = [one.operation for one in world.said if one.operation.kind == kind][-6:]
        return self._random.sample(found, min(1, len(found)))

    def _record(self, world: World) -> None:
        one, other = self._random.sample(PEOPLE, 2)
        pairs = [(one, other), (one, other), (FUND, FLAT), (FUND, FLAT), (TILL, other), (one, FUND), (FLAT, TILL)]
        up, down = self._random.choice(pairs)
        amount = self._random.randrange(1, 100)
        author = self._random.choice((ADA, BEN, one, other))
        marked = self._pick(world)
        fields = {"mark": marked[0].id} if marked and self._random.random() < 0.2 else {}
        time = world.clock
        for _ in range(self._random.choice((1, 1, 1, 2))):
            world.clock = time
            record(world, author, (up, amount), (down, -amount), **fields)

    def _reverse(self, world: World) -> None:
        for entry in self._pick(world):
            lines = [[sort, name, -amount] for sort, name, amount in entry.body["lines"]]
            body = {"day": "2027-03-02", "unit": "EUR", "lines": lines, "on": entry.id}
            world.say(self._random.choice((ADA, ADA, BEN)), "book.entry", body, (entry.id,))

    def _answer(self, world: World) -> None:
        for entry in self._pick(world):
            confirm_entries(world, self._random.choice(PEOPLE), entry.id, no=self._random.random() < 0.3)

    def _share(self, world: World) -> None:
        payer, other = self._random.sample(PEOPLE, 2)
        record(world, payer, (payer, 30), (other, -30), on=record_bill(world, payer, 60))

    def _mark(self, world: World) -> None:
        for entry in self._pick(world):
            body = {"marks": [[entry.id, self._random.randbytes(32)]]}
            world.say(self._random.choice((ADA, BEN)), "book.mark", body, (entry.id,))

    def _settle(self, world: World) -> None:
        balances = account_balances(world, *PEOPLE, unit="EUR")
        owed = [(who, balances[who.name]) for who in PEOPLE[1:] if balances.get(who.name)]
        if gives := [(ADA, who, amount) if amount > 0 else (who, ADA, -amount) for who, amount in owed]:
            record_settlement(world, self._random.choice(PEOPLE), *gives)

    def _wait(self, world: World) -> None:
        pass_days(world, self._random.randint(1, 3))

    def _lose(self) -> None:
        self._lost.append(lose_a_day(self._world))

    def _sign_again(self) -> None:
        world = self._world
        for envelope in self._random.choice(self._lost).said if self._lost else ():
            old = envelope.operation
            if old.id in world.council or old.kind not in ("book.entry", "book.bill") or self._random.random() < 0.2:
                continue
            body = old.body | {
                name: self._copies.get(old.body[name], old.body[name]) for name in ("on", "mark") if name in old.body
            }
            needs = (body["on"],) if "on" in body else ()
            if (old.id not in self._copies or self._random.random() < 0.1) and all(id in world.council for id in needs):
                heads = world.council.draft(needs)
                draft = Draft(old.council, old.author, heads.depth, heads.deps, old.time, old.kind, body, ())
                copy = draft.signed(_SEEDS[old.author])
                world.insert(copy)
                self._copies[old.id] = copy.operation.id

    def _return(self) -> None:
        if self._lost:
            bring_back(self._world, self._lost.pop(self._random.randrange(len(self._lost))))

    def _close(self) -> None:
        world = self._world
        version = world.proposal(ADA)
        waiting = [entry.id for entry in world.council.book.waiting() if self._random.random() < 0.1]
        attach_closing(world, self._random.choice((ADA, ADA, ADA, BEN)), version, *waiting)
        if self._random.random() < 0.3:
            self._return()
        adopt(world, version)

    def _decide(self) -> None:
        world = self._world
        if TWIN_RULES in world.council.charter.rules:
            holders = self._random.choice(((ADA,), (BEN,), (ADA, BEN)))
            members = sorted(membership(world, who) for who in holders)
            decide(world, PEOPLE, {"kind": "office", "office": "treasurer", "members": members})
        else:
            decide(world, PEOPLE, charter_change(world, rules=[TWIN_RULES]))
        world.epoch()
