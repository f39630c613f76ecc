"""Close votes in councils with a sole teller, each with a diary of who really voted how."""

from collections import Counter
from functools import cache, partial
from typing import NamedTuple

from folkmoot_protocol.council.rules import NEWEST_RULES
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.voting.certificate import build_certificate
from folkmoot_protocol.log.operation import Content
from folkmoot_protocol.tellers.votes_hidden_until_close import compute_commitment, seal_boxes
from tests.attacks.councils import found_with_members, membership
from tests.support.assemblies.small_assemblies import ADA, BEN, CYD, DOV, MINUTE, AssemblyCouncil
from tests.support.councils.small_councils import seed
from tests.support.federations.federation_ballots import SIMPLE
from tests.vectors.council_histories import PunctualWitness, open_ballot, run_tellers


class Entry(NamedTuple):
    """One vote. owner: the name of the member for whom it counts. appointment: the id that a proxy's vote needs."""

    id: bytes
    owner: str
    choice: str
    appointment: bytes | None = None


class CountedVote:
    """A ballot, and what happened in it. The first of `people` is on the teller's side.

    certificate: the honest one, after `certify`.
    """

    def __init__(self, world, people, ballot, *, hidden=False):
        self.world = world
        self.people = people
        self.ballot = ballot
        self.hidden = hidden
        self.diary = []
        self.certificate = None

    def enrol_phone(self, who):
        member = membership(self.world, who)
        keys = who.enrolment(member, 1)
        del keys["person"]
        self.world.say(who, "device.enrol", {"membership": member, **keys})
        self.world.epoch()

    def cast(self, who, choice, *, device=0):
        earlier = [entry.id for entry in self.diary if entry.owner == who.name]
        body = {"ballot": self.ballot, "revision": len(earlier), "choice": choice}
        if earlier:
            body["replaces"] = earlier[-1]
        contents = ()
        if self.hidden:
            salt = seed(who.name, len(earlier))[:16]
            body = {**body, "commitment": compute_commitment(salt, choice), "boxes": 0}
            del body["choice"]
            contents = (Content(b"", seal_boxes((self.world.teller.key,), salt, choice)),)
        envelope = self.world.draft(who.device_seed(device), "ballot.cast", body, (self.ballot,), contents=contents)
        self.world.insert(envelope)
        self.diary.append(Entry(envelope.operation.id, who.name, choice))

    def certify(self):
        ballot = self.world.council.ballot_box.ballots[self.ballot]
        envelopes = {one.operation.id: one for one in self.world.said}
        self.certificate = build_certificate(ballot, ballot.final, envelopes.__getitem__, casts=True)
        assert len(self.certificate.casts) == len(self.diary)
        return self

    def count(self, listed):
        """Count the votes with these ids from the diary alone, in which each member's last one is the one
        that counts.
        """
        valid = [entry for entry in self.diary if entry.id in listed and entry.appointment in (None, *listed)]
        return Counter({entry.owner: entry.choice for entry in valid}.values())


@cache
def _hold_vote(*, hidden=False, rules=NEWEST_RULES):
    """Two say yes and three no: Cyd after changing her mind, and Eve with a phone that she enrols during the vote."""
    durations = {"discussion": 0, "notice": 0}
    world, people = found_with_members("Ben", "Cyd", "Dov", "Eve", durations=durations, rules=[rules])
    ada, ben, cyd, dov, eve = people
    tellers = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]
    ballot = open_ballot(world, tellers, SIMPLE, **({"hidden": True} if hidden else {}))
    vote = CountedVote(world, people, ballot, hidden=hidden)
    vote.enrol_phone(eve)
    vote.cast(eve, "no", device=1)
    vote.cast(cyd, "yes")
    vote.cast(cyd, "no")
    for who, choice in ((dov, "no"), (ben, "yes"), (ada, "yes")):
        vote.cast(who, choice)
    run_tellers(world, tellers, 900)
    return vote.certify()


@cache
def _hold_vote_with_proxy():
    """Two say yes and two no, of whom Dov appoints Cyd with a new phone."""
    hall = AssemblyCouncil()
    call = hall.call(("Shall we?", "ordinary", None, None, False))
    hall.reach(call)
    vote = CountedVote(hall.world, [ADA, BEN, CYD, DOV], hall.open(call, 0))
    vote.enrol_phone(DOV)
    give = hall.world.say(DOV, "proxy.give", {"call": call, "to": hall.member(CYD), "revision": 0}, (call,), device=1)
    for who, choice in ((ADA, "yes"), (BEN, "yes"), (CYD, "no")):
        vote.cast(who, choice)
    body = {"ballot": vote.ballot, "for": hall.member(DOV), "revision": 0, "choice": "no"}
    vote.diary.append(Entry(hall.world.say(CYD, "proxy.cast", body, (vote.ballot, give)), DOV.name, "no", give))
    hall.wait(10 * MINUTE)
    return vote.certify()


SCENES = {
    "open vote": _hold_vote,
    "hidden vote": partial(_hold_vote, hidden=True),
    "vote with a proxy": _hold_vote_with_proxy,
    "vote under earlier rules": partial(_hold_vote, rules="folkmoot/3"),
}
