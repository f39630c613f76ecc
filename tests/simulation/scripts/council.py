"""A seeded council on a real node, and what its members have signed, as read from its log."""

import json
import os
import subprocess
from contextlib import ExitStack, closing, contextmanager
from random import Random
from unittest.mock import patch

from folkmoot import Person
from tests.support.harness.clocks import use_clock
from tests.support.nodes.homes import PASSPHRASE, PATIENCE, run_in_thread

from .look_alikes import MEMBERS

QUICK = {"notice": 0, "discussion": 0, "grace": 1}
_MEMBERS_KINDS = ("ballot.cast", "ballot.open", "comment.", "motion.", "proposal.")


class Council:
    """The council Mill, whose member Ben runs scripts. His agreement alone decides nothing."""

    def __init__(self, home, clock, seed, stack):
        self.home = home
        self.clock = clock
        self._client = home.client()
        self._cursors = {}
        self._operations = {}
        self.chance = Random(seed)
        self.member_names = self.chance.choice(MEMBERS)
        self.people = {}
        for name in ("ben", *self.chance.sample(self.member_names, 2)):
            home.person(name)
            self.people[name] = stack.enter_context(closing(Person(name, home.path, passphrase=PASSPHRASE)))
        ben, *others = self.people.values()
        self.id = ben.found("Mill", *others, template="working-group", durations=QUICK)
        self.script, self.author, self.rival = (person.at(self.id) for person in self.people.values())

    def decide(self, act):
        """Let the other two members sign the same motion, and wait until it is in force."""
        act(self.author)
        self.rival.wait_for(act(self.rival), timeout=float(PATIENCE))

    def open_ballot(self, title, opener=None, **terms):
        """Open a vote, and return its id once members can answer."""
        opener = opener or self.author
        ballot = opener.open_ballot(title, **{"lasts": "9d", **terms})
        self.wait_until(lambda: opener.get(f"/ballots/{ballot}")["state"] == "open")
        return ballot

    def wait_until(self, condition):
        self._client.wait(None, lambda: condition() or None, float(PATIENCE))

    def run(self, line):
        """Run a command line for Ben, after a real shell has split it into words."""
        assert line.startswith("moot ")
        shell = subprocess.run(["sh", "-c", f"printf '%s\\0' {line}"], capture_output=True, check=True)
        return self.home.moot(*shell.stdout.decode().split("\0")[1:-1])

    def list_signed(self):
        """Map the id of each operation that a member has signed in any council to its meaning."""
        for line in self._client.get("/v1/councils", list):
            council = line["council"]
            path = f"/v1/councils/{council}/operations"
            while page := self._client.get(path, list, cursor=self._cursors.get(council, "start")):
                self._operations.update((one["id"], one) for one in page)
                self._cursors[council] = page[-1]["cursor"]
        return {
            id: _describe_operation(one["kind"], one["fields"], self._operations)
            for id, one in self._operations.items()
            if one["kind"].startswith(_MEMBERS_KINDS)
        }


def describe_vote(ballot, choice):
    return "vote", ballot, json.dumps(choice)


def _describe_operation(kind, fields, operations):
    """Return what an operation says, in the form in which a `Request` states what it means."""
    if kind == "ballot.cast":
        return describe_vote(fields["ballot"], fields["choice"])
    if kind == "ballot.open":
        return "open", fields["deadline"]
    if kind == "comment.write":
        return "comment", fields["on"]
    if kind == "motion.assent":
        return _describe_effect(operations[fields["motion"]]["fields"]["effect"])
    return _describe_effect(fields["effect"]) if "effect" in fields else (kind,)


def _describe_effect(effect):
    kind = effect["kind"]
    if kind == "instruct":
        return kind, effect["ballot"], json.dumps(effect["split"][0][2])
    return kind, next((effect[key] for key in ("version", "membership", "committee") if key in effect), None)


@contextmanager
def found_council(folder, seed):
    """Found the council of this seed on a node of its own."""
    with use_clock() as clock, run_in_thread(folder / "home", clock) as node, ExitStack() as stack:
        passphrase = folder / "passphrase"
        passphrase.touch(0o600)
        passphrase.write_text(PASSPHRASE)
        stack.enter_context(patch.dict(os.environ, MOOT_PASSPHRASE_FILE=str(passphrase)))
        yield Council(node.home, clock, seed, stack)
