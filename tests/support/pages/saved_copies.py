"""Saved copies of councils, and what the scripts of the page `/check` say about them, in Node.js."""

from collections import defaultdict

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from tests.life.commune import DAY
from tests.pages.halls import ADA, BEN, CLEO, admit_member
from tests.support.councils.real_charters import EarlyWitness
from tests.support.councils.small_councils import World
from tests.vectors.council_histories import run_tellers


def pack_copy(envelopes):
    """Return the file that a phone would save with these envelopes, of which the first is the founding."""
    head = {"format": "folkmoot log", "version": 1, "council": envelopes[0].operation.id, "state_digest": b""}
    return b"".join(map(encode, [encode({**head, "operations": len(envelopes)}), *(one.encode() for one in envelopes)]))


def read_copy(phone, data, seal=""):
    """Return the lines of the report by the title of their fold (without its number), and also by their style."""
    report = defaultdict(list)
    for fold, style, text in phone.call("readSaved", data.hex(), seal):
        report[fold.partition(" (")[0]].append(text)
        if not fold:
            report[style].append(text)
    return report


def move_text(world, title):
    proposal = world.proposal(ADA, title)
    return world.move(ADA, {"kind": "adopt", "proposal": proposal, "version": proposal, "replaces": None}, (proposal,))


def build_council():
    """Return a council of three that has adopted "A bench", and approved "A pump?" against Ada's vote."""
    world = World(ADA, named=True)
    admit_member(world, BEN, [ADA])
    admit_member(world, CLEO, [ADA, BEN])
    world.assent(BEN, move_text(world, "A bench"))
    assert world.epoch()
    teller = [TellerTasks(world.council, world.teller.seed, EarlyWitness())]
    terms = {"epoch": world.council.head.digest, "question": {"rule": "majority-simple/1"}}
    ballot = world.say(ADA, "ballot.open", {"title": 0, "deadline": world.clock + 7 * DAY, **terms}, texts=("A pump?",))
    run_tellers(world, teller, 0)
    for who, choice in ((ADA, "no"), (BEN, "yes"), (CLEO, "yes")):
        world.say(who, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": choice}, (ballot,))
    run_tellers(world, teller, 0)
    world.clock = world.council.ballot_box.ballots[ballot].current.deadline - 1000
    run_tellers(world, teller, 300)
    return world
