"""An open vote in a council of any size, for measuring what its pages cost."""

from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import Person, World, attachment, small_charter
from tests.vectors.council_histories import PunctualWitness, run_tellers


class LargeVote:
    """A council of `size` members, of whom all but `missing` have voted. `views` has each page's reader and path."""

    def __init__(self, size: int, missing: int) -> None:
        charter = small_charter(
            thresholds={"admission": ["at_least", 1, 500]},
            size={"min": 1, "max": 500, "reason": "a test"},
            durations={"notice": 0, "discussion": 0, "grace": 1},
        )
        self.world = world = World(charter=charter)
        people = [world.founder, *(Person(f"P{number}") for number in range(1, size))]
        for person in people[1:]:
            invitation = world.invite(world.founder)
            body = {**person.enrolment(invitation.id), **person.listing(invitation.id), "name": 0}
            name = attachment(person.name)
            envelope = world.draft(invitation.seed, "council.request", body, contents=(name,), deps=(invitation.id,))
            world.insert(envelope)
            request = envelope.operation.id
            world.move(world.founder, {"kind": "admit", "request": request}, (request,))
        while len(world.council.head.members) < size:
            assert world.epoch()
        body = {"epoch": world.council.head.digest, "question": {"rule": "majority-simple/1"}, "title": 0}
        body["deadline"] = world.clock + 86_400_000
        self.ballot = world.say(world.founder, "ballot.open", body, texts=("Shall we?",))
        run_tellers(world, [TellerTasks(world.council, world.teller.seed, PunctualWitness())], 1)
        path = f"/b/{format_operation_id(self.ballot)}"
        self.views = {"Now": (people[-1], ""), "vote": (people[-1], path), "vote with all answers": (people[1], path)}
        self._voters = iter(people)
        for _ in range(size - missing):
            self.cast_next()

    def cast_next(self) -> None:
        """Let one more member vote."""
        body = {"ballot": self.ballot, "revision": 0, "choice": "yes"}
        self.world.say(next(self._voters), "ballot.cast", body, (self.ballot,))
