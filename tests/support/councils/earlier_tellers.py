"""Ballots whose tellers are no longer those of the council, because of when or on which epoch they were opened."""

from folkmoot_protocol.council.charter import SECRET_RULES
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.tellers.teller_profiles import TELLER_PROFILES
from tests.attacks.councils import new_tellers
from tests.support.councils.former_tellers import copy_world
from tests.support.councils.real_charters import DAY, PLAIN
from tests.support.councils.secret_ballots import MemoryKeys, SecretCouncil
from tests.support.councils.small_councils import Teller
from tests.vectors.council_histories import PunctualWitness, decide


class ChangingCouncil(SecretCouncil):
    """A council of four. Its first member, Ada, keeps `old`, a copy of the log from before any change of tellers."""

    def __init__(self, profile, rules="folkmoot/7"):
        super().__init__("Ben", "Cyd", "Dov", profile=profile, rules=[rules, SECRET_RULES])
        self.old = copy_world(self.world)
        self.first_tellers = self.world.tellers

    def change_tellers(self, kept, profile, name="barn"):
        """Let the members agree on tellers with this profile, of which `kept` have served before."""
        newcomers = [Teller(f"{name} {number}") for number in range(TELLER_PROFILES[profile].n - kept)]
        tellers = (*self.world.tellers[:kept], *newcomers)
        decide(self.world, self.people, new_tellers(self.council, *tellers, profile=profile).data())
        self.world.epoch()
        self.world.tellers = tellers
        self.tellers += [TellerTasks(self.council, one.seed, PunctualWitness(), keys=MemoryKeys()) for one in newcomers]

    def open_in_old_copy(self, kind="secret", accepting=0):
        """Open a `secret`, `hidden` or `plain` ballot in the old copy, and return its id.

        accepting: how many of the first tellers accept it there.
        """
        old = self.old
        old.clock = self.world.clock
        keys = old.council.ballot_box.keys.to_name([one.key for one in self.first_tellers]) if kind == "secret" else []
        terms = {"secret": {"secret": keys}, "hidden": {"hidden": True}, "plain": {}}[kind]
        body = {"title": 0, "epoch": old.council.head.digest, "question": PLAIN, "deadline": old.clock + DAY, **terms}
        id = old.say(self.people[0], "ballot.open", body, tuple(keys), texts=("Shall we?",))
        for teller in self.first_tellers[:accepting]:
            old.insert(old.draft(teller.seed, "teller.accept", {"ballot": id, "commitment": bytes(32)}, (id,)))
        return id

    def publish_old_copy(self, id):
        """Add the operations of the old copy to the council's log, and return the ballot with this id."""
        for envelope in self.old.said:
            if envelope.operation.id not in self.council:
                self.world.insert(envelope)
        return self.council.ballot_box.ballots[id]
