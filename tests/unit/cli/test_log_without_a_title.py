"""Anyone can take a text out of a log. That must not hide a decision from someone who asks for it by its title."""

import io

from folkmoot.cli.actions.proofs.files import check_file
from folkmoot.engine.serialization.log_export import LogHead, pack_envelope, pack_head
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import found_with_members
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, open_ballot, run_tellers


def check_without(world, operation, title):
    """Return what is not proved, for a terminal and in JSON, by a log without the texts of one operation."""
    said = sorted(world.said, key=lambda one: (one.operation.depth, one.operation.id))
    said = [
        Envelope(one.operation, (None,) * len(one.contents)) if one.operation.id == operation else one for one in said
    ]
    data = pack_head(LogHead(world.council.id, len(said), b"")) + b"".join(map(pack_envelope, said))
    report = check_file(io.BytesIO(data), frozenset(), title, details=False)
    return set(report.unproved) - set(report.brief.routine)


def vote_twice(title, first, second):
    """Return a council that voted twice under one title, its second ballot, and a talk that decides nothing."""
    world, people = found_with_members("Ben", "Cyd", durations={"discussion": 0, "notice": 0})
    tellers = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]
    talk = world.say(people[1], "talk.open", {"title": 0}, texts=("Hello",))
    for choice in (first, second):
        ballot = open_ballot(world, tellers, {"rule": "majority-simple/1"}, title=title)
        for who in people:
            cast_in_ballot(world, ballot, who, choice)
        run_tellers(world, tellers, 900)
        world.epoch()
    return world, ballot, talk


def test_a_search_by_title_warns_of_a_rejection_without_its_title():
    world, rejection, talk = vote_twice("Sell the van", "yes", "no")
    assert not check_without(world, talk, "Sell the van")
    (warning,) = check_without(world, rejection, "Sell the van")
    assert "lacks the title of 1 decision (21 September 2026)" in warning
