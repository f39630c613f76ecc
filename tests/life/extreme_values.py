"""Sign valid operations with the most extreme values that their types allow, for tests."""

from itertools import count
from random import Random
from typing import Any, Final

from msgspec import inspect

from folkmoot.support.calendar_time import LAST_CALENDAR_TIME
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.operations.base import LATEST
from folkmoot_protocol.council.operations.kinds import OPERATION_KINDS
from folkmoot_protocol.log.operation import MAX_CONTENTS, Content
from tests.life.commune import Commune, ImpossibleAction
from tests.support.councils.small_councils import attachment

__all__ = ["SIGNING_TIMES", "Author", "list_stray_questions"]

TEXTS: Final = (
    "", " ", "x" * 3000, "%% {0}", "<b>&amp;</b>", "\u202e\u0000\ud7ff", "1e999", "✗", "9" * 400, "a\n" * 900,
    "http://[::1", "=1+1", "٣", "e\u0301" * 50, "👩‍👩‍👧",
)  # fmt: skip
NAMED: Final = {
    "app": "proposal.open", "archive": "archive.open", "ballot": "ballot.open proposal.open", "book": "book.entry", "comment": "ballot.open comment.write proposal.open proposal.suggest talk.open", "list": "list.add", "meet": "meet.call meet.hold", "motion": "motion.move",
    "order": "order.open", "proposal": "proposal.open proposal.amend", "quick": "quick.ask", "rota": "proposal.open rota.list rota.swap", "survey": "survey.ask", "talk": "proposal.open proposal.suggest comment.write talk.open",
    "plan": "plan.open", "signup": "signup.offer", "topic": "topic.ask topic.idea",
}  # fmt: skip
"""Group of operations, the first part of their kind -> the kinds of operation that they usually refer to."""
SIGNING_TIMES: Final = (0, (LAST_CALENDAR_TIME // 1000) * 1000, LATEST - 10**6)
"""The most extreme times that a signer's clock can show, in ms.

These are 1970, the last day that calendars can show, and almost the latest time that the format allows.
"""
TRIES: Final = 40
"""How many random contents of one kind of operation to try until the council accepts one."""
_STRAY_SETTINGS: Final = ("best", "budget", "costs", "classes", "shares")
"""Settings that every ballot can have. They are only validated if its counting rule reads them."""
_STRAY_VALUES: Final[tuple[Any, ...]] = ([9000, 9000], [], 2**53 - 1, "x", [["x", 1, 0]])


def list_stray_questions(question: dict[str, Any]) -> list[dict[str, Any]]:
    """Return copies of a ballot's question with arbitrary values in the settings that its rule ignores."""
    own = question.get("settings", {})
    return [question | {"settings": dict.fromkeys(_STRAY_SETTINGS, value) | own} for value in _STRAY_VALUES]


class Author:
    """Signs operations whose fields have the most extreme values that
    `protocol/folkmoot_protocol/council/operations/` allows.
    """

    def __init__(self, c: Commune, chance: Random) -> None:
        self.c, self.chance = c, chance
        self.subject, self.needs, self.contents = "", set[bytes](), list[Content]()

    def say(self, who: str, kind: str) -> bool:
        """Sign an operation of this kind as `who`, in up to `TRIES` attempts; return whether one was accepted."""
        (person, device), exact = self.c.people[who], dict[str, Any]()
        if kind == "ballot.open":
            exact = {"epoch": self.c.council.head.digest, "question": {"rule": "majority-simple/1"}}
        for _ in range(TRIES):
            if kind == "book.entry":
                ours, theirs, amount = (*self.chance.sample(list(self.c.council.head.members), 2), LATEST >> 10)
                exact = {"lines": sorted([["member", ours, amount], ["member", theirs, -amount]])}
            try:
                self.sign(person.device_seed(device), kind, **exact)
            except ImpossibleAction:
                continue
            return True
        return False

    def say_at(self, time: int, who: str, kind: str) -> bool:
        """Sign an operation as `say` does, with a clock that shows `time` (ms); return whether it was accepted."""
        world = self.c.world
        before, world.clock = world.clock, time
        try:
            return self.say(who, kind)
        finally:
            world.clock = before + 1000

    def sign(self, seed: bytes, kind: str, *needs: bytes, alone: bool = False, **exact: Any) -> bytes:
        """Sign one operation with the seed of a key, and return its id.

        Raise `ImpossibleAction` if it is refused or has no effect.

        needs: the operations on which it builds.
        alone: whether it builds on no other operations.
        exact: fields with fixed values. Pass an attachment as its `Content`, and None to leave a field out.
        """
        self.subject, self.needs = kind.partition(".")[0], set(needs)
        self.contents = [value for value in exact.values() if isinstance(value, Content)]
        given = {name: value for name, value in exact.items() if value is not None}
        body = {
            name: self.contents.index(value) if isinstance(value, Content) else value for name, value in given.items()
        }
        body |= self.make(inspect.type_info(OPERATION_KINDS[kind]), *exact)
        deps, world = tuple(self.needs), self.c.world
        envelope = world.draft(seed, kind, body, deps, contents=tuple(self.contents), deps=deps if alone else None)
        outcome, id = world.insert(envelope), envelope.operation.id
        if not isinstance(outcome, InsertedOperation) or id in world.council.without_effect:
            raise ImpossibleAction(f"{kind}: {world.council.without_effect.get(id, outcome)}")
        return id

    def make(self, type_info: Any, *without: str) -> Any:
        """Return an extreme value of the type `type_info`, for a field of an operation.

        without: names of fields to leave out, if it is the whole body of an operation.
        """
        chance = self.chance
        match type_info:
            case inspect.Metadata():
                return self.make(type_info.type)
            case inspect.UnionType():
                return self.make(chance.choice(type_info.types))
            case inspect.NoneType():
                return None
            case inspect.BoolType():
                return chance.random() < 0.5
            case inspect.LiteralType():
                return chance.choice(type_info.values)
            case inspect.IntType():
                return self._make_number(type_info)
            case inspect.StrType():
                return self._make_text(type_info)
            case inspect.BytesType():
                return self._make_id() if type_info.min_length == 32 else b"x"
            case inspect.ListType() | inspect.VarTupleType() | inspect.CollectionType():
                min_length = type_info.min_length or 0
                return [self.make(type_info.item_type) for _ in range(chance.randint(min_length, max(min_length, 3)))]
            case inspect.TupleType():
                return [self.make(item_type) for item_type in type_info.item_types]
            case inspect.DictType():
                return {}
            case inspect.StructType():
                candidates = [field for field in type_info.fields if field.name not in ("files", *without)]
                fields = [field for field in candidates if field.required or chance.random() < 0.6]
                body = {field.encode_name: self.make(field.type) for field in fields}
                return body if type_info.tag is None else body | {str(type_info.tag_field): type_info.tag}
        return chance.choice((1, "x", True, {}, []))

    def make_name(self, max_length: int) -> str:
        """Return a name of at most `max_length` characters that does not consist of spaces only."""
        return next(filter(str.strip, (self.make(inspect.StrType(max_length=max_length)) for _ in count())))

    def _make_number(self, type_info: inspect.IntType) -> int:
        if type_info.lt == MAX_CONTENTS:  # the index of an attachment
            self.contents.append(attachment(self.chance.choice(TEXTS)))
            return len(self.contents) - 1
        low = type_info.ge if type_info.ge is not None else type_info.gt + 1 if type_info.gt is not None else 1 - 2**53
        high = type_info.le if type_info.le is not None else type_info.lt - 1 if type_info.lt is not None else 2**53 - 1
        usual = (self.c.world.clock + 86_400_000, LAST_CALENDAR_TIME + 86_400_000 * 366) if high == LATEST else (1, 7)
        return min(high, max(low, self.chance.choice((low, high, *usual))))

    def _make_text(self, type_info: inspect.StrType) -> str:
        pattern = type_info.pattern or ""
        if "0-9" in pattern:
            return self.chance.choice(("1000-01-01", "9999-12-31", "2026-09-22", "2028-02-29"))
        if "A-Z" in pattern:
            return self.chance.choice(("EUR", "ZZZ", "JPY", "BHD"))
        return (self.chance.choice((*TEXTS[1:], "EUR", "min", "till", "member")) * 9)[: type_info.max_length or 99]

    def _make_id(self) -> bytes:
        if self.chance.random() < 0.25:
            return self.chance.choice(list(self.c.council.head.members))
        operations = [one.operation for one in self.c.world.said]
        related = [one for one in operations if one.kind in NAMED.get(self.subject, "").split()]
        id = self.chance.choice(related if related and self.chance.random() < 0.8 else operations).id
        self.needs.add(id)
        return id
