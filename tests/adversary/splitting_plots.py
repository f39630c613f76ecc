"""Plots that try to make nodes disagree. All tellers take part, since nodes have to agree even then.

They come last in a story, because the other laws assume that a quorum of several tellers is honest.
"""

from collections.abc import Iterator

from folkmoot_protocol.council.voting.ballot import Ballot

from .communes import apply_for_seat
from .events import agree, join
from .logs import Log
from .plots import open_ballot, plot_assembly, plot_ballot, plot_election
from .scene import DAY, HOUR, TELLERS, Scene
from .wishes import PARENT, build_delegate


def plot_split(scene: Scene) -> Iterator[str]:
    """Play one of the plots, and yield a fault if a ballot then shows something else than an epoch had recorded."""
    log, scene.liars = scene.log, list(TELLERS)
    if not scene.list_actors(log):
        return
    weights = {plot_ballot: 4, plot_election: 1, _draw_before_growth: 2, _end_early_beside_seat: 1}
    weights[plot_assembly] = 8 * bool(log.council.charter.assembly)
    known = set(log.council.ballot_box.ballots)
    scene.random.choices([*weights], weights.values())[0](scene, log)
    for ballot in [one for id, one in log.council.ballot_box.running.items() if id not in known and one.accepted()]:
        length = len(log.said)
        first, second = _end_in_copy(scene, ballot), _end_in_copy(scene, ballot)
        _sign_foreign_counts(scene, first, second.council.ballot_box.ballots[ballot.id])
        log.clock = max(first.clock, second.clock)
        scene.hand_in(first.said[length:])
        if ballot.final and scene.chance(0.7):
            scene.run_tellers(log)
        recorded = _read_result(ballot) if ballot.id in log.council.head.decided else None
        scene.hand_in(second.said[length:])
        if recorded and recorded != _read_result(ballot):
            yield "a recorded result stays"


def _read_result(ballot: Ballot) -> tuple[bytes, int]:
    return ballot.final.record, ballot.current.number


def _end_in_copy(scene: Scene, ballot: Ballot) -> Log:
    """Return a copy in which the tellers miss up to two deadlines, and may stop before the certificate."""
    copy, random = scene.log.rewind(len(scene.log.said)), scene.random
    own, delays = copy.council.ballot_box.ballots[ballot.id], random.choices([HOUR // 2, 2 * HOUR, 9 * HOUR], k=2)
    del delays[random.choice([0, 0, 1, 2]) :]
    for delay in delays:
        copy.clock, copy.tasks = max(copy.clock, own.current.deadline + delay), {}
        scene.run_tellers(copy, HOUR, until="teller.precommit")
    last = random.choice(["teller.precommit", *["teller.certify"] * 3])
    scene.tell("one of two endings", f"late by {delays} ms, up to {last}")
    copy.clock = max(copy.clock, own.current.deadline) + random.randrange(1000)
    scene.run_tellers(copy, DAY, until=last)
    return copy


def _sign_foreign_counts(scene: Scene, log: Log, other: Ballot) -> None:
    """In a secret ballot, sign the count of values that were only proposed in another copy."""
    for turn in list(log.council.ballot_box.ballots[other.id].votes.turns)[:1] if other.secret else ():
        for value in other.current.values:
            scene.tell("count of a foreign value")
            body = {"ballot": other.id, "value": value, "turn": turn, "signature": bytes(64)}
            log.write(next(one.seed for one in TELLERS if one.key in other.counting), "teller.count", body)


def _draw_before_growth(scene: Scene, log: Log) -> None:
    """Draw delegates while people join, so that two certificates can disagree on who was asked."""
    actors = scene.list_actors(log)[:2]
    effect = {"kind": "elect-delegates", "parent": PARENT, "since": 0, "until": 1 << 42}
    effect["candidates"] = [build_delegate(log, actor) for actor in actors]
    question = {"rule": "sortition/1", "options": [actor.person.name for actor in actors]}
    scene.tell("lot before growth")
    open_ballot(scene, log, actors[0], openly=True, question=question, effect=effect)
    join(scene, 4)
    scene.run_tellers(log)


def _end_early_beside_seat(scene: Scene, log: Log) -> None:
    """Ask for an early end in a copy, while the council gives a seat to a commune."""
    length, opener = len(log.said), scene.list_actors(log)[0]
    copy = log.rewind(length)
    scene.tell("early end beside a new seat")
    scene.liars = []  # Until tellers accept a ballot, newcomers join its roll.
    if ballot := open_ballot(scene, copy, opener, openly=True):
        copy.write(opener.key, "ballot.early", {"ballot": ballot})
    agree(scene, {"kind": "seat", "application": apply_for_seat(scene, log, "Latecomer")})
    scene.run_tellers(log)
    scene.hand_in(copy.said[length:])
