"""A member's node in the scenes of leads.py, for commands and programs."""

from contextlib import closing, contextmanager

import trio

from folkmoot.client.person import Person as KeyHolder
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.home.keystore import Keystore, NodeKeys
from folkmoot.engine.storage.store import Store
from folkmoot.runtime.run import read_clock
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.real_charters import PLAIN
from tests.support.councils.small_councils import seed, wire
from tests.support.federations.leads import Cedar
from tests.support.nodes.homes import CHEAP, PASSPHRASE, Home, run_in_thread
from tests.support.nodes.node_processes import NodeProcess

BUDGET = {"rule": "equal-shares-points/1", "options": ["Roof", "Well"], "settings": {"budget": 10, "costs": [5, 5]}}


def ask(**terms):
    return Cedar(12, start=read_clock() - 3_600_000, **terms)


class Laptop:
    """A running node with the logs of Cedar and Valley, and the key of one member, Ben. It counts nothing."""

    def __init__(self, home, cedar):
        self.home = home
        self.council = format_operation_id(cedar.home.id)
        self.valley = format_operation_id(cedar.valley.id)
        self.question = format_operation_id(cedar.question)
        self.holder = KeyHolder("ben", home.path, passphrase=PASSPHRASE)
        self.program = self.holder.at(self.council)

    def read(self, *words):
        result = self.home.moot(*words)
        assert result.code == 0, result.err
        return result.out

    def follow(self, id):
        return self.program.get(f"/operations/{format_operation_id(id)}/progress")

    def count_answers(self):
        return {one["words"]: one["count"] for one in self.program.get(f"/standing/{self.question}")["answers"]}


@contextmanager
def open_laptop(folder, cedar, place):
    member = cedar.people[place]
    folder = folder / "laptop"
    NodeProcess(folder, NodeKeys(seed("node", cedar.world.teller.name), seed("teller", "elsewhere")))
    home = Home(folder)
    seeds = iter([member.device_seed()])
    keystore = Keystore(home.config.keys_dir, cost=CHEAP, entropy=lambda size: next(seeds, bytes(size)))
    keystore.create("ben", PASSPHRASE.encode(), member.seed)
    with closing(Store(home.config.database_path)) as store:
        envelopes = [wire(one) for world in (cedar.world, cedar.top) for one in world.said]
        trio.run(CouncilService(store, read_clock, bytes(32)).submit, envelopes)
    with run_in_thread(folder):
        yield Laptop(home, cedar)


def open_own_ballot(cedar, choice):
    """Let Cedar begin to vote on whether to give this answer, and return the ballot's id as text."""
    body = {"title": 0, "epoch": cedar.council.head.digest, "question": PLAIN}
    body |= {"effect": cedar.build_answer(choice), "deadline": cedar.start + 100 * 3_600_000}
    ballot = cedar.world.say(cedar.people[0], "ballot.open", body, texts=("Our answer?",))
    cedar.run_until(0.2)
    return format_operation_id(ballot)
