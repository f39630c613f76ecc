"""A federation whose four communes instruct or recall their delegates, or answer an endorsement."""

from typing import Any

from folkmoot.views.queries.ballots.vote_fate import BallotFacts, build_last_answer
from folkmoot.views.schemas.fates import LastAnswer
from folkmoot_protocol.council.federation.epochs_to_carry import list_unreported_standpoints
from folkmoot_protocol.council.federation.seat_votes import Standpoint
from folkmoot_protocol.log.operation import decode_envelope
from tests.support.councils.sleeping_councils import ValleyVote
from tests.support.councils.small_councils import attachment, seed
from tests.support.federations.delegate_federations import DELEGATE_DEVICE
from tests.support.federations.federations import VALLEY

from .scene import Scene
from .story import COMMUNE, DAY, MINUTE, SECOND, get_length

COMMUNE_PLACE = 2
_COMMUNE_CHECKS = (SECOND, 6 * SECOND, 26 * SECOND, 10 * MINUTE + SECOND)
"""When to look for new epochs of a commune's own teller, after a decision or its return."""


class Valley(Scene, ValleyVote):
    """`hall` is a commune's node, which reports the standpoints of all."""

    def __init__(self, kind: str, tellers: int) -> None:
        super().__init__(tellers)
        self._kind = kind
        self._commune: Scene | None = None
        self._reported_size = 0
        self.prepare()

    def __exit__(self, *error: object) -> None:
        super().__exit__(*error)
        if self._commune is not None:
            self._commune.__exit__(*error)

    def open(self) -> None:
        """Wait until `opens_at`, and open the ballot."""
        self.run_until(self.opens_at)
        if self._kind == "delegates":
            self.ask_delegates("hall", get_length(self._kind) // SECOND - self.council.charter.durations.notice)
            return
        text = self.say("hall", VALLEY[0], "proposal.open", {"title": 0, "text": 1}, texts=("A ferry", "Buy one."))
        self._pass_motion({"kind": "adopt", "proposal": text, "version": text}, text)
        self.id = self._ask_communes(text, self.opens_at + get_length(self._kind))

    def _pass_motion(self, effect: dict[str, Any], *needs: bytes) -> dict[str, Any]:
        motion = self.agree("hall", VALLEY, effect, *needs)
        for who in self.delegates:
            self.say("hall", who, "motion.assent", {"motion": motion}, motion, device=DELEGATE_DEVICE)
        self.run(20)
        return self.council.settled[motion][1]

    def _ask_communes(self, subject: bytes, deadline: int) -> bytes:
        head = self.council.head
        question = {"rule": "majority-qualified/1", "settings": dict(self.valley.question().settings)}
        body = {"title": 0, "epoch": head.digest, "question": question, "deadline": deadline, "endorses": subject}
        name = next(name for name, one in self.tellers.items() if one.key == head.tellers[0].key)
        id = self.enter(name, self.draft(name, self[name].seed, "ballot.open", body, (), (attachment("Agreed?"),)))
        self.run(5)
        return id

    def enact(self, effect: dict[str, Any]) -> None:
        ballot = self._ask_communes(self._pass_motion(effect)["subject"], self.now + 8 * DAY)
        for place in range(4):
            self.decide(place, "yes", "hall", ballot)
        self.run(700)

    def answer(self, place: int, answer: str) -> None:
        """Let a commune decide how it votes, or `recall` its delegate."""
        if self._commune is None or place != COMMUNE_PLACE:
            self.decide(place, answer, "hall")
            return
        self._advance_commune()
        self._commune.agree("hall", self.valley.below[place].people, self.build_decision(place, answer, self.id))
        self._watch_commune()

    def switch_off_laptop(self) -> None:
        self.unreachable.add(self.valley.below[-1].world.teller.node)

    def start_commune(self) -> None:
        """Give one commune a teller's node of its own, which is named `COMMUNE`."""
        self._commune = Scene(self.valley.below[COMMUNE_PLACE].world)
        self._commune.prepare()

    def _watch_commune(self) -> None:
        for delay in _COMMUNE_CHECKS:
            self.schedule(self.now + delay, self._advance_commune)

    def _advance_commune(self) -> None:
        self._commune.run_until(self.now)
        world = self._commune.world
        carried = world.council.head.number
        for data in self._commune["hall"].log[len(world.said) :]:
            world.insert(decode_envelope(data))
        if world.council.head.number > carried:
            self.carry(COMMUNE_PLACE, "hall")

    def interrupt(self, name: str, how: str, step: int = 0) -> None:
        if name != COMMUNE:
            super().interrupt(name, how, step)
            return
        self._advance_commune()
        self._commune.interrupt("t0", how, step)
        if not self._commune["t0"].on:
            self.unreachable.add(self._commune["t0"].node)

    def resume(self, name: str, how: str, sync_delay: int = 0, unset_for: int = 0) -> None:
        if name != COMMUNE:
            super().resume(name, how, sync_delay, unset_for)
            return
        self._advance_commune()
        self._commune.resume("t0", how, sync_delay, unset_for)
        self.unreachable.discard(self._commune["t0"].node)
        self._watch_commune()

    def _poll(self, name: str) -> bool:
        if name == "hall" and self._reported_size != len(self.council):
            self._reported_size = len(self.council)
            author = seed("node", self.valley.below[0].world.teller.name)
            for ballot, seat in list(list_unreported_standpoints(self.council, self.now)):
                self.tell(name, author, "seat.tell", {"ballot": ballot, "seat": seat}, ballot)
        has_worked = super()._poll(name)
        if has_worked:
            self._report_as_teller(name)
        return has_worked

    def _report_as_teller(self, name: str) -> None:
        """Let a teller's node report what `hall` no longer does, if the ballot is still open by its own clock."""
        computer = self[name]
        council = computer.council
        if computer.ahead >= 0 or all(teller.node != computer.node for teller in council.head.tellers):
            return
        due = set(list_unreported_standpoints(council, self.now + computer.ahead))
        for ballot, seat in sorted(due.difference(list_unreported_standpoints(council, self.now))):
            self.tell(name, computer.seed, "seat.tell", {"ballot": ballot, "seat": seat}, ballot)

    def _describe(self, point: Standpoint) -> tuple[int, str]:
        place = self.valley.seats.index(point.seat)
        if point.instruction:
            return place, point.instruction.split[0][1]
        return place, "free" if point.device else "recall"

    def list_counted(self) -> set[tuple[int, str]]:
        """Return the standpoints that count, as arguments of `answer`."""
        return {self._describe(one.point) for one in self.copies["hall"].obedience().values()}

    def list_confirmed(self) -> set[tuple[int, str]]:
        ballot = self.copies["hall"]
        reports = [id for id in ballot.standpoints.told if len(ballot.seen.get(id, ())) >= ballot.profile.q]
        return {self._describe(ballot.standpoints.of(id)) for id in reports}

    def build_answers(self, facts: BallotFacts) -> dict[str, LastAnswer | None]:
        """Return what each delegate is shown."""
        seats = enumerate(self.valley.seats)
        return {f"delegate {place}": build_last_answer(facts, id, facts.ballot.own(id)) for place, id in seats}
