"""How member councils vote in their parent council's ballots: by an instruction that they decide on, or through their
delegates.
"""

from bisect import insort
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from fractions import Fraction
from itertools import groupby
from typing import Any, Literal

from ...codec import decode
from ...ids import Digest, Membership
from ...light_client.epoch_link import EpochLink
from ...light_client.instruction import AnswerBallot, Instruction, compute_standpoint_id
from ...light_client.tally import Tally
from ...tellers.ballot_close import CastVote, choose_casts
from ...tellers.ballot_question import BallotQuestion, check_choice
from ...tellers.choice_spelling import is_same_choice

__all__ = ["InstructionCompliance", "SplitChoice", "Standpoint", "Standpoints", "list_weighted_votes"]


@dataclass(frozen=True, slots=True)
class SplitChoice:
    """A member council's vote in its parent's ballot, split into `(fraction of its weight, choice)` pairs."""

    parts: tuple[tuple[Fraction, Any], ...]


def list_weighted_votes(cast: CastVote, weight: Fraction | int) -> list[tuple[Fraction | int, Any]]:
    """Return a vote as `(weight, choice)`, or as several such pairs if a seat's vote is split among choices."""
    if isinstance(cast.choice, SplitChoice):
        return [(weight * share, choice) for share, choice in cast.choice.parts]
    return [(weight, cast.choice)]


@dataclass(frozen=True, slots=True)
class Standpoint:
    """A member council's position in one ballot of its parent: its instruction on how to vote, and its delegate.

    seat: the council's membership in the parent.
    number: the number of the member council's epoch from which the position was read.
    device: the key of the delegate's device, or None if no delegate may vote in this ballot.
    instruction: None if the council has given none.
    rank: an epoch of the parent in which the seat had this position. It orders a seat's positions, which `number` does
        not after a `resume`. A seat never returns to an epoch, so it does not matter which report gave the rank.
    question: the ballot further up, if `instruction` follows from the council's answer to that.
    """

    id: Digest
    seat: Membership
    number: int
    device: bytes | None
    instruction: Instruction | None
    rank: int = field(default=0, compare=False)
    question: bytes = b""

    @property
    def says_yes(self) -> bool:
        """Whether the council has instructed its whole vote to be yes."""
        return self.instruction is not None and self.instruction.split == ((Fraction(1), "yes"),)

    @property
    def abstains(self) -> bool:
        """Whether the council has instructed its whole vote to be an abstention."""
        return self.instruction is not None and self.instruction.split == ((Fraction(1), "abstain"),)

    @property
    def is_lead(self) -> bool:
        """Whether `instruction` is the lead or the tally of the council's members, and not its decision."""
        return self.instruction is not None and self.instruction.is_lead

    @property
    def is_tally(self) -> bool:
        """Whether `instruction` is the tally of the lists that the council's members gave."""
        return self.instruction is not None and self.instruction.is_tally

    def is_read_from(self, link: EpochLink) -> bool:
        """Return whether this is the position in that epoch of the member council."""
        return self.id == _compute_id(self.seat, link, self.question, self.instruction)

    def cast(self, casts: Iterable[CastVote], question: BallotQuestion) -> CastVote | None:
        """Return the vote of a member council in its parent's ballot, or None if it abstains.

        If the council has decided how it votes (an instruction), that overrides its delegate's choice. If the
        instruction does not fit the voting rule, the council abstains, so that a mistake does not give the delegate a
        free choice.

        casts: the votes that the devices of its delegates cast on time.
        question: the ballot's question.
        """
        delegate_votes = [cast for cast in casts if cast.device == self.device]
        instruction = self.instruction
        unchecked = () if instruction is None or instruction.is_tally else instruction.choices
        if any(check_choice(question, choice) is not None for choice in unchecked):
            return None
        if instruction is not None and instruction.split:
            is_undivided = len(instruction.split) == 1 and instruction.split[0][0] == 1
            choice = instruction.split[0][1] if is_undivided else SplitChoice(instruction.split)
            return CastVote(self.id, self.seat, b"", self.number, 0, choice)
        if instruction is not None:
            delegate_votes = [cast for cast in delegate_votes if cast.choice in instruction.allowed]
        return next(iter(choose_casts(delegate_votes)), None)


@dataclass(frozen=True, slots=True)
class InstructionCompliance:
    """A comparison of a delegate's vote with the member council's instruction on how to vote, as known so far.

    point: the council's instruction and its present delegate.
    last_votes: the last vote from each device that voted for the council.
    against: the `last_votes` that have no effect, because the council decided otherwise or recalled the delegate.
    verdict: `silent` if the delegate did not vote, `free` if there was no instruction, `as told` if the vote
        followed the instruction, otherwise `differs`. Everyone can see the verdict.
    counted: the vote that follows from `point` and `last_votes`, or None if the council abstains.
    """

    point: Standpoint
    last_votes: tuple[CastVote, ...]
    against: tuple[CastVote, ...]
    verdict: Literal["free", "silent", "as told", "differs"]
    counted: CastVote | None = None


class Standpoints:
    """The positions of the member councils in one ballot, as far as `seat.tell` operations have reported them.

    A position is a council's decision on how it votes (its instruction), together with its delegate.

    endorsing: whether the ballot asks the councils to agree to a text. A council then counts only if it instructed its
        whole vote to go to one choice. Its delegate's vote never counts.
    answering: what the ballot would answer further up, if the councils' own answers to that count in it.
    """

    def __init__(
        self,
        council: bytes,
        ballot: bytes,
        deadline: int,
        *,
        endorsing: bool = False,
        answering: AnswerBallot | None = None,
    ) -> None:
        self._endorsing = endorsing
        self._lead_question: BallotQuestion | None = None
        self.counts_tallies = False
        """Whether a member council's tally can be its vote."""
        self._accepted: dict[bytes, bool] = {}  # Caches whether the rule accepts each encoded list.
        self._answering = answering
        self._council = council
        self._ballot = ballot
        self._deadline = deadline
        self.told: dict[bytes, bytes] = {}
        """An operation that reported a council's instruction or delegate, if it is kept -> the id of that `Standpoint`.
        """
        # This includes positions that the log has dropped, since a teller's close may still refer to them.
        self._standpoints: dict[bytes, Standpoint] = {}
        self._standpoint_by_operation: dict[bytes, bytes] = {}
        self._reports: dict[bytes, list[bytes]] = {}  # Sorted, by standpoint.

    def allow_leads(self, question: BallotQuestion, *, with_tallies: bool = False) -> None:
        """Let the member councils' leads count, if they fit the ballot's `question`. Call this before `add`."""
        self._lead_question = question
        self.counts_tallies = with_tallies

    @property
    def counts_leads(self) -> bool:
        """Whether a member council's lead can be its vote. A lead on a question further up has to be a word."""
        is_readable = self._answering is None or any(isinstance(choice, str) for _, _, choice in self._answering.split)
        return self._lead_question is not None and is_readable

    def add(
        self,
        operation: bytes,
        seat: Membership,
        link: EpochLink,
        epoch: int | None = None,
        devices: frozenset[bytes] | None = None,
    ) -> None:
        """Record that an operation reported a member council's position (its instruction and delegate) to this ballot.

        link: the epoch of that council from which the position is read.
        epoch: the parent's epoch on which the operation builds. Without it, the number of `link` gives the order.
        devices: the seat's devices in that epoch, under rules that accept no other as its delegate.
        """
        point = self._build_standpoint(seat, link, devices, link.number if epoch is None else epoch)
        self._standpoints[point.id] = point
        self.told[operation] = self._standpoint_by_operation[operation] = point.id
        insort(self._reports.setdefault(point.id, []), operation)

    def select_lowest(self, is_usable: Callable[[bytes], bool]) -> list[bytes]:
        """Return the lowest id among the kept and usable reports of each standpoint that has any."""
        lowest = (next((id for id in ids if id in self.told and is_usable(id)), None) for ids in self._reports.values())
        return [id for id in lowest if id is not None]

    def _build_standpoint(
        self, seat: Membership, link: EpochLink, devices: frozenset[bytes] | None, rank: int = 0
    ) -> Standpoint:
        mandate = link.mandates.get(self._council)
        device = None if mandate is None or self._deadline > mandate.until else mandate.delegates[0][1]
        if devices is not None and device not in devices:
            device = None  # A backup can revive the mandate of a recalled delegate.
        instruction = link.instructions.get((self._council, self._ballot))
        if self._endorsing:
            device = None
            instruction = _get_undivided_instruction(instruction)
        question = b""
        if self._answering is not None:
            # The answer comes first: a middle tier's delegates could otherwise instruct on the ballot itself.
            answer = self._answering.convert(link.instructions.get((self._council, self._answering.question)))
            if answer is not None:
                instruction = answer
                question = self._answering.question
        if instruction is None and (lead := self.read_lead(link.leads)) is not None:
            instruction = lead
            question = b"" if self._answering is None else self._answering.question
        if (shared := self.read_tally(link.tallies.get((self._council, self._ballot)))) is not None:
            instruction = shared
            question = b""
        id = _compute_id(seat, link, question, instruction)
        return Standpoint(id, seat, link.number, device, instruction, rank, question)

    def read_tally(self, tally: Tally | None) -> Instruction | None:
        """Return a tally as a vote in this ballot, or None if none of its lists counts."""
        if tally is None or not self.counts_tallies:
            return None
        instruction = tally.build_instruction(self._is_accepted)
        return instruction if instruction.split else None

    def _is_accepted(self, encoded: bytes) -> bool:
        assert self._lead_question is not None
        if encoded not in self._accepted:
            self._accepted[encoded] = check_choice(self._lead_question, decode(encoded, len(encoded))) is None
        return self._accepted[encoded]

    def read_lead(self, leads: Mapping[tuple[bytes, bytes], Instruction]) -> Instruction | None:
        """Return one of a member council's `leads` as a vote in this ballot, or None if it has none that counts.

        Its rules do not know what is asked here, so a few members could otherwise void its vote by a `yes` to a budget.
        """
        if self._lead_question is None or not self.counts_leads:
            return None
        if self._answering is None:
            lead = leads.get((self._council, self._ballot))
        else:
            lead = self._answering.convert(leads.get((self._council, self._answering.question)))
        is_valid = lead is not None and check_choice(self._lead_question, lead.choices[0]) is None
        return lead if is_valid else None

    def lack(
        self,
        seat: Membership,
        link: EpochLink,
        voices: frozenset[bytes],
        devices: frozenset[bytes] | None = None,
        is_usable: Callable[[bytes], bool] = lambda report: True,
    ) -> bool:
        """Return whether this ballot still needs a report of a member council's new voting instruction or delegate.

        seat: that council's membership in the council that holds the ballot.
        link: that council's latest epoch.
        voices: the devices that could vote for it at some time since the ballot was opened.
        devices: as in `add`.
        is_usable: selects the reports to consider, by their ids.
        """
        current = self._build_standpoint(seat, link, devices)
        reported = [
            point
            for report, id in self.told.items()
            if (point := self._standpoints[id]).seat == seat and is_usable(report)
        ]
        if not reported:
            return current.instruction is not None or (not self._endorsing and bool(voices - {current.device}))
        last = max(reported, key=lambda point: point.rank)
        return (current.device, current.instruction) != (last.device, last.instruction)

    def can_be_outdated(self, seat: Membership, history: Iterable[tuple[EpochLink, frozenset[bytes] | None]]) -> bool:
        """Return whether a seat has had another position than its present one, later than any that was reported.

        Anyone could still report that position, and it would count unless the present one is reported too.

        history: the seat's epoch and devices, as in `add`, at each of the parent's epochs since the ballot was opened,
            the latest first.
        """
        reported = set(self.told.values())
        positions = []
        for (link, devices), _ in groupby(history):  # Most of the parent's epochs leave a seat as it was.
            point = self._build_standpoint(seat, link, devices)
            if point.id in reported:
                return False
            positions.append((point.device, point.instruction))
            if positions[-1] != positions[0]:
                return True
        return False

    def point(self, id: bytes) -> Standpoint:
        """Return a member council's position (instruction and delegate) by its id.

        If it is counted as a vote, that vote has the same id.
        """
        return self._standpoints[id]

    def is_lead(self, vote: bytes) -> bool:
        """Return whether the counted vote with this id is a member council's lead."""
        return vote in self._standpoints and self._standpoints[vote].is_lead

    def of(self, operation: bytes) -> Standpoint | None:
        """Return the member council's position (instruction and delegate) that an operation reported, or None.

        It does not matter whether the log still keeps the operation.
        """
        id = self._standpoint_by_operation.get(operation)
        return None if id is None else self._standpoints[id]

    def named(self, listed: Iterable[bytes]) -> frozenset[bytes]:
        """Return the ids in `listed`, with each id of a report (`seat.tell`) replaced by the id of what it reports.

        A report states a member council's voting instruction and delegate (a `Standpoint`). Several reports can state
        the same, and after this replacement it does not matter which of them a teller listed.

        listed: the ids of the votes and reports that reached a teller on time.
        """
        return frozenset(self._standpoint_by_operation.get(id, id) for id in listed)

    def telling(self, seat: Membership, number: int) -> list[bytes]:
        """Return the ids of the operations that reported a member council's voting instruction and delegate.

        seat: that council's membership in the council that holds the ballot.
        number: reports that are based on an earlier epoch of that council are left out.
        """
        points = {id: self._standpoints[id] for id in self.told.values()}
        return [op for op, id in self.told.items() if points[id].seat == seat and points[id].number >= number]

    def list_standing_yeses(self, *, only_decided: bool = False) -> dict[Membership, list[bytes]]:
        """Map each seat whose latest standpoint is yes to the reports of that answer since it last gave another.

        only_decided: whether a lead is treated as another answer.
        """
        return self._list_standing(lambda point: point.says_yes and not (only_decided and point.is_lead))

    def list_standing_abstentions(self) -> dict[Membership, list[bytes]]:
        """Do as `list_standing_yeses`, for the seats that have decided to abstain."""
        return self._list_standing(lambda point: point.abstains and not point.is_lead)

    def list_standing_refusals(self) -> dict[Membership, list[bytes]]:
        """Do as `list_standing_yeses`, for the seats that have decided on another answer, such as an abstention."""
        return self._list_standing(lambda one: one.instruction is not None and not (one.says_yes or one.is_lead))

    def list_answering_seats(self) -> set[Membership]:
        """Return the seats for which an answer has been reported."""
        points = (self._standpoints[id] for id in self.told.values())
        return {point.seat for point in points if point.instruction is not None}

    def has_instructions(self) -> bool:
        """Return whether an answer of any member council has been reported."""
        return any(self._standpoints[id].instruction is not None for id in self.told.values())

    def _list_standing(self, gives_answer: Callable[[Standpoint], bool]) -> dict[Membership, list[bytes]]:
        reports: dict[Membership, list[bytes]] = {}
        for operation, id in sorted(self.told.items(), key=lambda report: self._standpoints[report[1]].rank):
            point = self._standpoints[id]
            if gives_answer(point):
                reports.setdefault(point.seat, []).append(operation)
            else:
                reports.pop(point.seat, None)
        return reports

    def obedience(
        self, casts: Iterable[CastVote], question: BallotQuestion, listed: frozenset[bytes] | None = None
    ) -> dict[Membership, InstructionCompliance]:
        """Return, for each member council whose position was reported, whether its delegate voted as instructed.

        The verdict is the first of these that applies: `silent` if the delegate did not vote, `differs` if the vote
        does not count as it was cast, `free` if there is no instruction, and otherwise `as told`. An instruction counts
        as the council's vote, whatever the delegate does.

        casts: the votes.
        listed: the ids of the votes and reports that were on time, once that is known.
        """
        if not self.told:
            return {}
        latest_standpoints: dict[Membership, Standpoint] = {}
        for id in sorted(self.told.values()):
            point = self._standpoints[id]
            if listed is not None and id not in listed:
                continue
            if point.seat not in latest_standpoints or point.rank > latest_standpoints[point.seat].rank:
                latest_standpoints[point.seat] = point
        by_device: dict[tuple[bytes, bytes], list[CastVote]] = {}
        for cast in casts:
            by_device.setdefault((cast.voter, cast.device), []).append(cast)
        last_votes: dict[bytes, list[CastVote]] = {}
        for (voter, _), votes in sorted(by_device.items()):
            last_votes.setdefault(voter, []).extend(choose_casts(votes))
        return {
            seat: _compare_with_instruction(point, last_votes.get(seat, []), question)
            for seat, point in sorted(latest_standpoints.items())
        }

    def chosen(
        self, counted: Iterable[bytes], every: Mapping[bytes, CastVote], question: BallotQuestion
    ) -> list[CastVote]:
        """Return the vote that counts for each voter, sorted by voter.

        For a person, it is the latest revision of their vote. For a member council, its latest reported instruction on
        how to vote overrides its delegate's choice.

        counted: the ids of the votes, and of the member councils' positions (`Standpoint`), that were on time according
            to enough tellers.
        every: all votes, by id.
        """
        casts = [every[id] for id in counted if id in every]
        if not self._standpoints:
            return choose_casts(casts)
        latest_standpoints: dict[bytes, Standpoint] = {}
        for id in counted:
            point = self._standpoints.get(id)
            if point is not None and (
                point.seat not in latest_standpoints or point.rank > latest_standpoints[point.seat].rank
            ):
                latest_standpoints[point.seat] = point
        votes = choose_casts(cast for cast in casts if cast.voter not in latest_standpoints)
        by_voter: dict[bytes, list[CastVote]] = {}
        for vote in casts:
            by_voter.setdefault(vote.voter, []).append(vote)
        for seat, point in latest_standpoints.items():
            cast = point.cast(by_voter.get(seat, ()), question)
            if cast is not None:
                votes.append(cast)
        return sorted(votes, key=lambda cast: cast.voter)


def _compute_id(seat: Membership, link: EpochLink, question: bytes, instruction: Instruction | None) -> Digest:
    is_lead = instruction is not None and instruction.is_lead
    is_tally = instruction is not None and instruction.is_tally
    return compute_standpoint_id(seat, link.digest, question, is_lead=is_lead, is_tally=is_tally)


def _get_undivided_instruction(instruction: Instruction | None) -> Instruction | None:
    """Return a council's decision on how it votes in its parent's ballot if it is undivided, otherwise None.

    Undivided means that the whole vote goes to one choice. A council that has member councils of its own must also have
    asked them how to vote.
    """
    is_undivided = (
        instruction is not None
        and not instruction.alone
        and len(instruction.split) == 1
        and instruction.split[0][0] == 1
    )
    return instruction if is_undivided else None


def _compare_with_instruction(
    point: Standpoint, casts: list[CastVote], question: BallotQuestion
) -> InstructionCompliance:
    counted = point.cast(casts, question)
    against = tuple(
        cast
        for cast in casts
        if cast.device != point.device or counted is None or not is_same_choice(question, cast.choice, counted.choice)
    )
    delegate_votes = [cast for cast in casts if cast.device == point.device]
    verdict: Literal["free", "silent", "as told", "differs"] = "as told"
    if not delegate_votes:
        verdict = "silent"
    elif delegate_votes[0] in against:
        verdict = "differs"
    elif point.instruction is None:
        verdict = "free"
    return InstructionCompliance(point, tuple(casts), against, verdict, counted)
