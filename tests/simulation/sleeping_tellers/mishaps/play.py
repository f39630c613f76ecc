"""Play a story, and keep a diary by the simulation's own clock. Times count from the ballot's opening."""

from collections import Counter
from collections.abc import Collection
from dataclasses import dataclass, field
from functools import partial
from types import SimpleNamespace
from typing import NamedTuple

from folkmoot.views.messages.ballots import ballot_status
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.queries.ballots.ballots import build_ballot_answer
from folkmoot.views.queries.ballots.vote_fate import BallotFacts
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.log.operation import decode_envelope
from tests.life.commune import MemoryService
from tests.support.assemblies.assembly_evenings import describe_result

from .liar import OmittingLiar
from .story import COMMUNE, DAY, FEDERAL_KINDS, HOUR, MINUTE, SECOND, Act, Outage, Story
from .valley import Valley
from .village import NAMES, Village

_MAX_REPETITIONS = 2
_FIRST_VISIT = 30 * SECOND
_LAST_REPETITION = 20 * HOUR
EARLY_CLOCK = 30 * SECOND
"""How far one honest teller's clock is ahead in a story with a liar."""


class Outcome(NamedTuple):
    """What members see in the end. told: a voter -> the fate of her vote, and the reason."""

    result: str
    counted: set[object]
    told: dict[str, tuple[str, str | None]]


class Absence(NamedTuple):
    """An outage as it happened.

    forgets_signatures: whether it ends with a backup that is over a minute older than a signature of that teller.
    """

    outage: Outage
    begin: int
    end: int
    forgets_signatures: bool


@dataclass
class Diary:
    """What happened in one run.

    deadlines: the first one, and those of the extensions, as members are shown them.
    closes: when a sole teller signed its close for each of these.
    counted, confirmed: the votes and communes' answers that count, and those for which a quorum signed receipts.
    reasons: what members were shown as the reason for each extension, and for a lapse.
    clock_reports: when a phone reported its clock to a teller, and whose it is.
    ended_at: when the first computer had a result, or knew that there would be none.
    repetitions: the result of each repetition of an assembly's vote that lapsed.
    """

    story: Story
    acts: dict[Act, int] = field(default_factory=dict)
    absences: list[Absence] = field(default_factory=list)
    deadlines: list[int] = field(default_factory=list)
    closes: list[int] = field(default_factory=list)
    counted: set[Act] = field(default_factory=set)
    confirmed: set[Act] = field(default_factory=set)
    has_failed: bool = False
    closed_early_at: int | None = None
    reasons: list[str] = field(default_factory=list)
    clock_reports: list[tuple[int, str]] = field(default_factory=list)
    ended_at: int | None = None
    repetitions: list[str] = field(default_factory=list)
    outcome: Outcome = field(init=False)

    @property
    def latest_end(self) -> int:
        return self.deadlines[-1] + self.story.overtime

    @property
    def end(self) -> int:
        """When voting ended: with a sole teller's last close, if that came in overtime."""
        close = self.closes[-1] if len(self.closes) == len(self.deadlines) else self.latest_end
        return max(self.deadlines[-1], min(close, self.latest_end))

    def is_settled_by(self, acts: Collection[Act]) -> bool:
        """Return whether the members without a vote among these acts could not change the outcome visibly."""
        choices = self.map_choices(acts)
        tally = Counter(choices.values())
        missing = len(set(NAMES) - choices.keys())
        if "secret" in self.story.kind:
            return not missing
        return tally["yes"] > tally["no"] + missing or tally["no"] >= tally["yes"] + missing

    def map_choices(self, acts: Collection[Act]) -> dict[str, str]:
        """Return the last choice of each voter among these acts."""
        return dict(act.arguments for act in self.acts if act in acts and act.method.startswith(("vote", "answer")))


def play(story: Story) -> Diary:
    scene = Valley if story.kind in FEDERAL_KINDS else partial(Village, days=story.days)
    with scene(story.kind, story.tellers) as net:
        return _Run(story, net).play()


class _Run:
    def __init__(self, story: Story, net: Village | Valley) -> None:
        self._story = story
        self._net = net
        self._diary = Diary(story)
        self._votes: dict[Act, bytes | None] = {}
        self._explained = 0

    @property
    def _now(self) -> int:
        return self._net.now - self._net.opens_at

    def _schedule(self, time: int, *call: object) -> None:
        self._net.schedule(self._net.opens_at + time, partial(*call))

    def play(self) -> Diary:
        net = self._net
        for time, act in self._story.acts:
            self._schedule(time, self._act, act)
        self._schedule_mishaps()
        net.open()
        net.run((self._story.length + 40 * DAY) / SECOND, self._is_over)
        self._note_end()
        net.run_until(max(net.now, net.opens_at + max(time for time, _ in self._story.acts)))
        self._read_outcome()
        if self._diary.has_failed and self._story.can_be_repeated:
            self._repeat()
        return self._diary

    def _repeat(self) -> None:
        """Let the chair repeat a vote in which people only voted, once the outages are over.

        All but the walkouts vote as before, and the laptop goes off each time.
        """
        story = self._story
        diary = self._diary
        net = self._net
        calm_at = max([self._now, *(absence.end for absence in diary.absences)]) + 5 * MINUTE
        if calm_at > _LAST_REPETITION or any(act.method not in ("vote", "vote_by_phone") for act in diary.acts):
            return
        net.switch_on_laptop()
        net.run_until(net.opens_at + calm_at)
        while len(diary.repetitions) < _MAX_REPETITIONS and set(diary.repetitions) <= {"lapsed"}:
            net.switch_on_laptop()
            net.run(HOUR / SECOND)
            net.open_again()
            for name, choice in diary.map_choices(diary.acts).items():
                if name not in story.walkouts:
                    net.vote(name, choice)
            if story.laptop_off_at is not None:
                self._schedule(story.laptop_off_at, net.switch_off_laptop)
            net.run(2 * DAY / SECOND, lambda: net.copies["hall"].final is not None)
            diary.repetitions.append(describe_result(net.council, net.id))

    def _is_over(self) -> bool:
        ballot = self._net.council.ballot_box.ballots[self._net.id]
        self._note_extension(ballot)
        if self._net.ballot.final is not None:
            self._note_end()
        return ballot.final is not None or bool(ballot.refused())

    def _note_end(self) -> None:
        if self._diary.ended_at is None:
            self._diary.ended_at = self._now

    def _note_extension(self, ballot: Ballot) -> None:
        """Read the reason for an extension, once the previous deadline has really passed."""
        now = self._net.now
        if ballot.final is not None or ballot.current.number <= self._explained or now < ballot.attempts[-2].deadline:
            return
        self._explained = ballot.current.number
        answer = self._read_ballot()
        if not answer.all_answered:
            self._diary.reasons.append(ballot_status.describe_extension(answer, Reader(now)))

    def _build_service(self) -> MemoryService:
        said = [decode_envelope(data) for data in self._net["hall"].log]
        return MemoryService(SimpleNamespace(council=self._net.council, said=said, clock=self._net.now))

    def _read_ballot(self) -> BallotAnswer:
        return build_ballot_answer(self._build_service(), self._net.council, self._net.copies["hall"])

    def _schedule_mishaps(self) -> None:
        story = self._story
        net = self._net
        net.phones_at = story.phones_at
        net.skew_clocks(story.skews)
        if story.has_steady_peer:
            net.add_steady_peer(is_in_house=story.is_peer_in_house)
        if story.is_hosted:
            net.host_tellers()
        if story.has_gate:
            self._schedule(story.gate_since, net.add_gate)
        if voters := [act.arguments[0] for act in story.list_acts() if act.method == "vote_by_phone"]:
            # A phone can only hold a vote if it has loaded the page.
            self._schedule(max(_FIRST_VISIT, story.gate_since + SECOND), net.visit, voters[0])
        if story.uses_hall and isinstance(net, Village):
            self._schedule(0, net.connect_hall)
        if story.laptop_off_at is not None:
            self._schedule(story.laptop_off_at, net.switch_off_laptop)
        if story.wrong_phone is not None:
            net.skew_phone(*story.wrong_phone)
        for time, names in story.visits:
            self._schedule(time, net.visit, *names)
        for time, team in story.changes:
            if story.has_spares:
                net.add_spares(*team)
            self._schedule(time, net.change_tellers, *team)
        for time in story.backups:
            self._schedule(time, net.back_up)
        for outage in story.outages:
            self._schedule(outage.begin, self._interrupt, outage)
            if outage.name == COMMUNE:
                self._schedule(story.settled_at, net.start_commune)
        if story.wrong_clock is not None:
            self._schedule(story.settled_at, net.skew_clocks, dict([story.wrong_clock]))
        if story.has_liar:
            self._schedule(story.settled_at, self._corrupt)

    def _act(self, act: Act) -> None:
        self._diary.acts[act] = self._now
        self._votes[act] = getattr(self._net, act.method)(*act.arguments)

    def _interrupt(self, outage: Outage) -> None:
        net = self._net
        deadline = self._story.length if self._now < 0 else net.copies["hall"].current.deadline - net.opens_at
        end = max(deadline + outage.end, self._now + SECOND)
        signed = [at for at, name, _ in net.trace if name == outage.name]
        forgets = outage.how == "restore" and any(at > net[outage.name].backed_up_at + MINUTE for at in signed)
        self._diary.absences.append(Absence(outage, self._now, end, forgets))
        net.interrupt(outage.name, outage.how, outage.step)
        for delay in outage.restarts:
            if self._now + delay < end:
                self._schedule(self._now + delay, net.restart, outage.name)
        self._schedule(end, net.resume, outage.name, outage.how, outage.sync_delay, outage.unset_for)
        for delay, act in outage.acts:
            if end + delay > self._story.length:
                self._schedule(end + delay, self._act, act)
        if outage.then is not None:
            self._schedule(end + outage.then.begin, self._interrupt, outage.then)

    def _corrupt(self) -> None:
        net = self._net
        liar, early, confirmer, _ = net.list_proposers()
        net.skew_clocks({early: EARLY_CLOCK})
        computer = net.take_over(liar)
        computer.duty = OmittingLiar(computer, net.id, net[confirmer].duty.key)
        if self._story.loses_confirmer:
            outage = Outage(confirmer, "sleep", self._story.length - 2 * SECOND, 2 * HOUR)
            self._schedule(outage.begin, self._interrupt, outage)

    def _read_outcome(self) -> None:
        net = self._net
        diary = self._diary
        ballot = net.copies["hall"]
        if isinstance(net, Village):
            for vote in net.waiting_votes:
                net.enter("hall", vote)
        for name in net.all:
            net.bring(name, "hall")
        facts = BallotFacts(self._build_service(), net.council, ballot)
        told = {name: (answer.fate, answer.why) for name, answer in net.build_answers(facts).items() if answer}
        diary.outcome = Outcome(describe_result(net.council, net.id), net.list_counted(), told)
        last = ballot.current
        early = [
            net.council.time_of(id) - net.opens_at for id, close in last.closes.items() if close.at < last.deadline
        ]
        diary.closed_early_at = min(early, default=None)
        diary.has_failed = facts.has_lapsed
        if diary.has_failed:
            diary.reasons.append(ballot_status.describe_ballot_status(self._read_ballot(), Reader(net.now)).words)
        diary.deadlines = [attempt.deadline - net.opens_at for attempt in ballot.instances]
        if self._story.has_sole_teller:
            signed = [min(map(net.signed_at.get, one.closes)) for one in ballot.instances if one.closes]
            diary.closes = [at - net.opens_at for at in signed]
        if isinstance(net, Village):
            diary.clock_reports = net.clock_reports
            diary.counted = {act for act, id in self._votes.items() if id in (facts.counted or ())}
            diary.confirmed = {act for act, id in self._votes.items() if len(ballot.seen.get(id, ())) >= facts.needed}
        else:
            diary.counted = {Act("answer", one) for one in net.list_counted()} & diary.acts.keys()
            diary.confirmed = {Act("answer", one) for one in net.list_confirmed()}
