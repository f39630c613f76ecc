"""The laws that are checked at the end of a story: a majority can still decide, and nodes agree."""

from collections.abc import Iterator

from tests.life.commune import MemoryService
from tests.support.councils.arrival_orders import check_arrival_orders
from tests.support.councils.honest_voters import draft_vote

from .councils import endorse_all
from .events import lose_phone
from .laws import count_needed
from .plots import cast, move, open_ballot
from .scene import HOUR, Scene, list_names
from .wishes import build_admissions


def check_majority(scene: Scene) -> Iterator[str]:
    """Let the smallest sufficient majority decide, with honest tellers. The others vote no, and change phones."""
    log, head, scene.liars = scene.log, scene.log.council.head, []
    voters = {who: one.shares for who, one in head.members.items() if one.has_vote}
    actors = [actor for actor in scene.list_actors(log)[::-1] if actor.member in voters]
    if len(actors) < len(voters) or not actors:
        return  # A seat has no delegate.
    size = len(actors) if head.charter.ballots.classes else len(actors) // 2 + 1
    while 2 * sum(voters[actor.member] for actor in actors[:size]) <= sum(voters.values()):
        size += 1
    way = scene.random.choices(["motion", "ballot", "election"], [12, 8 if head.charter.secret else 1, 1])[0]
    if head.offices.get("Chair") or len(actors) < 3:
        way = "motion"
    if way != "motion":
        size = max(size, count_needed(head.charter.data()["ballots"]["quorum"], len(actors)))
        if head.charter.secret:
            size = max(size, 3)  # Fewer secret votes are never opened.
    yes, no = actors[:size], actors[size:]
    is_heard = not scene.seen["event: commune loses its teller"]
    admits = way != "election" and (not head.seats or (is_heard and scene.chance(0.15)))
    effect = {"kind": "office", "office": "Host", "members": [yes[0].member]}
    if admits:
        (effect,) = build_admissions(scene, log, yes[0])
    scene.tell(f"honest {way}", f"{effect['kind']}, by {list_names(yes)}")
    scene.asked |= set(head.waiting())
    lasts = 1000 * head.charter.durations.notice + 2 * HOUR
    if way == "motion":
        move(log, yes, effect)
    else:
        fields, choices = {"effect": effect}, ("no", "yes")
        if way == "election":
            fields["effect"], choices = {"kind": "elect", "office": "Host", "candidates": effect["members"]}, ([], [0])
            fields["question"] = {"rule": "approval/1", "options": ["Ours"], "seats": 1}
        if ballot := open_ballot(scene, log, yes[0], openly=bool(head.seats), **fields):  # Seats never vote in secret.
            if not head.seats and scene.chance(0.5):
                lose_phone(scene, no)
                scene.run_tellers(log)
                no = [actor._replace(device=actor.device + 1) for actor in no]
            for actor in yes + no:
                if draft_vote(
                    MemoryService(log), log.council, log.council.ballot_box.ballots[ballot], actor.member, None
                ):
                    cast(scene, log, ballot, actor, choices[actor in yes])
            if not head.seats:
                scene.run_tellers(log, scene.random.choice([0, lasts, lasts]), until="teller.close")
                lose_phone(scene, no)
    scene.run_tellers(log, lasts)
    endorse_all(scene)
    if not (effect["request"] in log.council.head.members if admits else "Host" in log.council.head.offices):
        yield f"a majority decides: {effect['kind']} by {way}"


def check_any_order(scene: Scene) -> Iterator[str]:
    """Give other nodes each of the story's operations as early and as late as it can arrive."""
    log = scene.log
    yield from (f"any order: {what}" for what in sorted(check_arrival_orders(log.said, log.council, log.saved)))
