"""Small councils that hold general assemblies, for tests of their pages."""

from collections.abc import Sequence
from typing import Any

from folkmoot.features.assembly import queries
from folkmoot.features.assembly.charter_messages import SUGGESTED_RULES, build_assembly_rules
from folkmoot_protocol.council.assembly.charter_rules import Counted
from folkmoot_protocol.council.charter import ASSEMBLY_RULES, NEWEST_RULES, SECRET_RULES, SHARES_RULES
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.log.operation import Content
from tests.attacks.councils import membership
from tests.pages.halls import admit_member
from tests.support.councils.secret_ballots import MemoryKeys, encrypt_vote
from tests.support.councils.small_councils import Person, World, small_charter
from tests.vectors.council_histories import PunctualWitness, run_tellers

__all__ = ["ADA", "BEN", "CYD", "DAY", "DOV", "MINUTE", "AssemblyCouncil", "build_item"]

ADA, BEN, CYD, DOV = Person("Ada"), Person("Ben"), Person("Cyd"), Person("Dov")
MINUTE, DAY = 60_000, 86_400_000


def build_item(how: str, version: bytes | None, office: str | None, is_open: bool, more: Any = None) -> dict[str, Any]:
    """Return an item of an `assembly.convene`. An election has one seat, unless the fields in `more` say otherwise."""
    fields = {"how": how, "version": version, "office": office, "open": is_open, "seats": office and 1, **(more or {})}
    return {name: value for name, value in fields.items() if value}


class AssemblyCouncil:
    """A council of four with an assembly. Its clock stands just before the beginning."""

    def __init__(
        self,
        kind: str = "coop-de",
        counts: Counted = "heads",
        version: str = NEWEST_RULES,
        *,
        name: str = "Mill House",
        secret: bool = False,
        clock: int = World.clock,
        **changed: Any,
    ) -> None:
        rules = {**build_assembly_rules(SUGGESTED_RULES[kind]._replace(counts=counts)), **changed}
        shares: dict[str, Any] = {} if counts == "heads" else {"shares": 1}
        known = [version, ASSEMBLY_RULES, *([SHARES_RULES] if shares else []), *([SECRET_RULES] if secret else [])]
        durations = {"notice": 0, "discussion": 0, "extension": 3600, "extensions": 1, "grace": 1}
        charter = small_charter(name, durations=durations, rules=known, assembly=rules, **shares)
        self.world = World(ADA, charter, named=True, clock=clock)
        for who in (BEN, CYD, DOV):
            admit_member(self.world, who, [ADA, BEN][: len(self.world.council.head.members)])
        self.keys = keys = MemoryKeys() if secret else None
        self.tellers = [TellerTasks(self.world.council, self.world.teller.seed, PunctualWitness(), keys=keys)]

    def member(self, who: Person) -> Membership:
        return Membership(membership(self.world, who))

    def call(self, *items: tuple[Any, ...], after: int = 15 * DAY + 60 * MINUTE) -> bytes:
        """Call an assembly as Ada, with Ada and Ben in the chair, and return its id.

        items: for each agenda item, its title, how it is decided, a version, an office, and whether it can change.
            A map with further fields of `assembly.convene` may follow.
        after: the time until it begins, in ms.
        """
        world = self.world
        convenes = world.council.charter.behaviour.assemblies_convened
        body = {
            "epoch": world.council.head.digest,
            "begins": world.clock + after,
            "chairs": [self.member(ADA), self.member(BEN)],
            "titles": [*range(len(items))],
            "items": [build_item(*item[1:]) if convenes else list(item[1:]) for item in items],
            "where": len(items),
        }
        call_id = world.say(
            ADA,
            "assembly.convene" if convenes else "assembly.call",
            body,
            texts=(*(item[0] for item in items), "In the hall"),
        )
        self.wait(1)
        return call_id

    def wait(self, span: int) -> None:
        """Let some ms pass, in which the teller does what is due."""
        run_tellers(self.world, self.tellers, -(-span // 1000))

    def reach(self, call: bytes) -> None:
        """Move the clock to the beginning of an assembly."""
        self.wait(max(0, self.world.council.assemblies[call].body.begins - self.world.clock))

    def open(
        self,
        call: bytes,
        item: int,
        who: Person = ADA,
        minutes: int = 2,
        again: bytes | None = None,
        version: bytes | None = None,
        candidates: Sequence[Person] = (BEN,),
        seats: int = 1,
        **fields: Any,
    ) -> bytes:
        """Open the vote on an item, as the chair's phone does.

        version: the one that the chair chose.
        fields: replace those of the operation.
        """
        world, council = self.world, self.world.council
        assembly = council.assemblies[call]
        notice = queries.build_notice(council, assembly)
        terms = queries.build_terms(
            council,
            assembly.agenda[item],
            [(one.name, self.member(one)) for one in candidates],
            seats,
            "None of them",
            version,
        )
        title = next(operation for operation in world.said if operation.operation.id == call).contents[
            assembly.body.titles[item]
        ]
        assert title is not None
        more = {} if again is None else {"again": again}
        body = {
            **terms,
            **fields,
            "epoch": council.head.digest,
            "title": 0,
            "deadline": world.clock + minutes * MINUTE,
            "call": call,
            "item": item,
            "noticed": [*notice.ids],
            **more,
        }
        needs = (call, *notice.ids, *more.values(), *queries.list_texts(terms), *fields.get("secret", ()))
        envelope = world.draft(who.device_seed(), "assembly.open", body, needs, contents=(title,))
        world.insert(envelope)
        refused = council.without_effect.get(envelope.operation.id)
        assert refused is None, refused
        self.wait(1)
        return envelope.operation.id

    def list_ballot_keys(self) -> list[bytes]:
        """Return the field `secret` of an opening."""
        keys = self.world.council.ballot_box.keys.to_name([self.world.teller.key])
        assert keys is not None
        return keys

    def cast_secretly(self, ballot: bytes, who: Person, choice: Any) -> None:
        part = encrypt_vote(self.world.council.ballot_box.ballots[ballot], self.member(who), choice)
        body = {"ballot": ballot, "revision": 0, "choice": None, "sealed": 0}
        self.world.insert(
            self.world.draft(who.device_seed(), "ballot.cast", body, (ballot,), contents=(Content(b"", part),))
        )
