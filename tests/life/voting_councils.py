"""The councils in which the law `last answer` plays its stories. Each has one open ballot."""

import pickle
from dataclasses import dataclass, field
from functools import cache

from folkmoot_protocol.council.charter import NEWEST_RULES, SECRET_RULES
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import Membership
from tests.attacks.councils import found_with_members
from tests.life.assemblies import allow_assemblies, begin_evening, gather, name_proxy, open_item
from tests.life.ballots import open_vote
from tests.life.commune import Actor, Commune, ParentFederation
from tests.life.life_events import second_phone
from tests.life.quick_questions import wonder
from tests.support.councils.real_charters import TimedWitness
from tests.support.councils.secret_ballots import MemoryKeys
from tests.support.councils.small_councils import Teller

SETTINGS = ("plain", "four", "secret", "delegate", "assembly", "hidden")
DELEGATE_DEVICE = 5


@dataclass
class VotingCouncil(Commune):
    """A council whose tellers can open secret votes, and of which the first `asleep` are off.

    federation: if this is a common council, where Ben is the delegate of the only commune.
    """

    asleep: int = 0
    keys: dict[str, MemoryKeys] = field(default_factory=dict)
    federation: ParentFederation | None = None

    def member(self, name: str) -> Membership | None:
        return self.federation.seats[0] if self.federation and name == "Ben" else super().member(name)

    def _list_tellers(self, *, is_connected: bool = True) -> list[TellerTasks]:
        awake, witness = self.computers[self.asleep :], TimedWitness(self.world)
        return [TellerTasks(self.council, one.seed, witness, keys=self.keys.get(one.name)) for one in awake]


def begin_voting(setting: str) -> tuple[VotingCouncil, dict[str, bytes]]:
    """Return a new council, and the id of the question for each kind of press.

    The kinds are `vote`, and `reply` to a quick question. At the assembly, Ben also votes `for` Dov, and Cyd can `give`
    a proxy.
    """
    return pickle.loads(_pickle_council(setting))


@cache
def _pickle_council(setting: str) -> bytes:
    c = _found_council(setting)
    for name in () if c.federation else ("Ben", "Cyd"):
        second_phone(c, name, b"", 0)
    c.epoch()
    if setting == "assembly":
        questions = _open_assembly(c)
    else:
        keys = c.council.ballot_box.keys.to_name([one.key for one in c.computers]) if c.keys else []
        more = {"secret": keys} if keys else {"hidden": True} if setting == "hidden" else {}
        questions = {"vote": open_vote(c, "Ada", {"rule": "majority-simple/1"}, "A pump?", *keys, **more)}
    if not c.federation:
        questions["reply"] = wonder(c, "Ada", b"", 0)
    c.epoch()
    assert c.council.ballot_box.ballots[questions["vote"]].accepted()
    return pickle.dumps((c, questions))


def _found_council(setting: str) -> VotingCouncil:
    if setting == "delegate":
        below = Commune.of(3, above=True)
        world = below.valley.world
        people = {"Ada": Actor(world.founder), "Ben": Actor(below.people["Ben"].person, DELEGATE_DEVICE)}
        return VotingCouncil(world, people, computers=[world.teller], federation=below.valley)
    if setting in ("plain", "assembly", "hidden"):
        return VotingCouncil(**vars(Commune.of(4)))
    tellers = tuple(Teller(f"hall {number}") for number in range(4 if setting == "four" else 1))
    keys = {one.name: MemoryKeys() for one in tellers if setting == "secret"}
    terms = {"durations": {"discussion": 0, "notice": 0}, "rules": [NEWEST_RULES, *([SECRET_RULES] if keys else [])]}
    world, people = found_with_members("Ben", "Cyd", "Dov", halls=tellers, **terms)
    return VotingCouncil(world, {one.name: Actor(one) for one in people}, computers=list(tellers), keys=keys)


def _open_assembly(c: VotingCouncil) -> dict[str, bytes]:
    motion = allow_assemblies(c, "Ada", b"", 0)
    for name in ("Ben", "Cyd"):
        c.agree(name, motion)
    c.epoch()
    call = gather(c, "Ada", b"", 0)
    name_proxy(c, "Dov", call, 1)
    c.epoch()
    begin_evening(c, "Ada", call, 0)
    ballot = open_item(c, "Ada", call, 0, minutes=120)
    return {"vote": ballot, "for": ballot, "give": call}
