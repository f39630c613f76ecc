"""The ballots by which a middle tier answers an ordinary vote of its parent.

A motion would wait for the member councils, but a ballot applies at once (docs/protocol.md, 15.6). A ballot's effect is
fixed, so each answer has one of its own. An answer is a yes in its ballot, and a no in the others.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from typing import Any, Final

from folkmoot.engine.councils.history_index import list_instructing_ballots
from folkmoot.engine.councils.passed_questions import shares_debate
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.parsing.opened_ballots import get_ballot_question
from folkmoot.formats.parsing.pledges import PledgeRound
from folkmoot.views.messages.failure_reasons import VOTE_ABOVE_ENDED
from folkmoot.views.messages.federation.answer_title import compute_answer_deadline, read_tier_instruction
from folkmoot.views.messages.federation.passed_words import find_passing_tier, read_passed_instruction
from folkmoot.views.queries.ballots.ballot_states import Standing, find_standing
from folkmoot.views.queries.federation.answer_tallies import (
    TierBallot,
    list_leading,
    list_tier_voters,
    map_tier_answers,
    map_tier_votes,
)
from folkmoot.views.queries.federation.councils_above import find_direct_ballot
from folkmoot.views.queries.federation.helper_ballots import is_helper_ballot
from folkmoot.views.queries.federation.instructions import list_proposed_instructions, own_instruction
from folkmoot.views.queries.federation.list_routes import find_tally_route
from folkmoot.views.queries.federation.passed_questions import is_left_to_tellers
from folkmoot.views.queries.federation.seats import find_seat
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.door import count_needed_signatures
from folkmoot_protocol.council.epoch.effect_subjects import is_only_part
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.light_client.instruction import Instruction
from folkmoot_protocol.tellers.ballot_question import check_choice
from folkmoot_protocol.time_units import DAY_MS

_DELIVERY_MS: Final = 300_000
"""The time in which a new ballot has to reach its tellers."""


@dataclass(frozen=True)
class InstructingBallot:
    """Any ballot that decides the middle tier's vote above. is_helper: whether it has the standard title and terms."""

    ballot: Ballot
    effect: Instruct
    votes: dict[bytes, Any]
    standing: Standing
    is_helper: bool

    @property
    def choices(self) -> tuple[Any, ...]:
        """All choices that its effect gives or allows."""
        return (*(choice for _, _, choice in self.effect.split), *self.effect.allowed)


@dataclass(frozen=True)
class TierQuestion:
    """The vote `above` of `origin`, which the delegates in `middle` answer. Times are in ms."""

    service: CouncilSource
    origin: Council
    above: Ballot
    middle: Council

    @cached_property
    def standing(self) -> Standing:
        """Where the vote above stands."""
        return find_standing(self.service, self.origin, self.above)

    @property
    def end(self) -> int:
        """When the middle tier's ballots end."""
        return compute_answer_deadline(self.above)

    @property
    def last_opening(self) -> int:
        """Until when a ballot on a new answer can be opened."""
        return self.end - self.middle.charter.durations.notice * 1000 - _DELIVERY_MS

    @property
    def deadline(self) -> int:
        """Until when the delegates can answer."""
        return min((one.standing.end for one in self.running), default=self.last_opening)

    @property
    def latest_end(self) -> int:
        """When the overtime after `deadline` is over."""
        return min((one.standing.latest_end for one in self.running), default=self.last_opening)

    @property
    def communes_deadline(self) -> int:
        """Until when members are asked, so that their delegate has time to follow them."""
        return min(self.deadline, self._last_third) if self.running else self.warning_time

    @property
    def warning_time(self) -> int:
        """When members hear that no delegate has started the vote. They then need time to get one to do so."""
        return min(self._step_back(self.last_opening), self._last_third)

    @property
    def reminder_time(self) -> int:
        """When all delegates are reminded to start it."""
        return self._step_back(self.warning_time)

    @property
    def _last_third(self) -> int:
        return self.end - max(0, self.end - self.origin.time_of(self.above.id)) // 3

    def _step_back(self, time: int) -> int:
        """Return the time a day earlier or, in a short vote, halfway back to its start."""
        return time - min(DAY_MS, max(0, time - self.origin.time_of(self.above.id)) // 2)

    @property
    def can_start(self) -> bool:
        """Whether a ballot on a new answer can be opened now. Below its minimum size, a council can open none."""
        can_open = not self.middle.head.forming and self.service.clock() < self.last_opening
        return can_open and self.standing.phase == "open"

    @property
    def is_open(self) -> bool:
        """Whether the delegates can answer now."""
        return self.can_start or (bool(self.running) and self.standing.phase == "open")

    @property
    def instruction(self) -> Instruction | None:
        """The middle tier's latest decision on its vote above."""
        return own_instruction(self.middle, self.origin.id, self.above.id)

    @property
    def can_bind(self) -> bool:
        """Whether members are offered to bind their delegate.

        Not in a choice among options: an instruction only says yes or no to an answer that a delegate has offered, so
        it could block her answer without giving theirs.
        """
        return not self.above.body.question.options

    @property
    def is_overdue(self) -> bool:
        """Whether all of the delegates' ballots end too late for the vote above."""
        opened = [one for one in self.opened if not one.standing.never_opened]
        is_late = (one.standing.end >= self.standing.end or one.standing.void == VOTE_ABOVE_ENDED for one in opened)
        return bool(opened) and all(is_late)

    @cached_property
    def instructing(self) -> list[InstructingBallot]:
        """All ballots that instruct on this question, the earliest end first."""
        service = self.service
        middle = self.middle
        found = []
        for one in list_instructing_ballots(middle, self.above.id):
            effect = read_effect(one.body.effect)
            if isinstance(effect, Instruct) and effect.parent == self.origin.id:
                votes = {} if one.body.hidden or one.secret else map_tier_votes(middle, one)
                standing = find_standing(service, middle, one)
                found.append(InstructingBallot(one, effect, votes, standing, is_helper_ballot(service, middle, one)))
        return sorted(found, key=lambda one: (one.standing.end, one.ballot.id))

    @cached_property
    def separate(self) -> list[InstructingBallot]:
        """Those with a title or terms of their own that take votes, and can end in time."""
        running = [one for one in self.instructing if one.standing.takes_votes and not one.is_helper]
        return [one for one in running if one.standing.end < self.standing.end or one.ballot.ends_early()]

    @cached_property
    def opened(self) -> list[TierBallot]:
        """All helper ballots, the best supported first."""
        helpers = (one for one in self.instructing if one.is_helper)
        floor = count_needed_signatures(self.middle.head, Instruct(self.origin.id, self.above.id, []))
        found = [TierBallot(one.ballot, one.choices[0], one.votes, one.standing, floor) for one in helpers]
        return sorted(found, key=lambda one: (-len(one.supporters), one.ballot.id))

    @cached_property
    def ballots(self) -> list[TierBallot]:
        """Those that have a result or can get one."""
        return [one for one in self.opened if one.ballot.certified or one.standing.phase != "failed"]

    @cached_property
    def running(self) -> list[TierBallot]:
        """Those that take votes, and end in time. An extension can outlast the vote above."""
        return [one for one in self.ballots if one.standing.takes_votes and one.standing.end < self.standing.end]

    @cached_property
    def leading(self) -> list[TierBallot]:
        """The best supported ballot on each answer. Delegates who answer at the same time open several."""
        return list_leading(self.ballots)

    def map_answers(self, until: int | None = None) -> dict[bytes, Any]:
        """Map the middle tier's members to their answers. until: as for `map_tier_answers`."""
        return map_tier_answers(self.leading, until)

    def list_answered(self) -> set[bytes]:
        """Return the members who have an answer, or have voted on all answers without supporting any."""
        return list_tier_voters(self.leading)

    def find_commune_answer(self, commune: Council) -> Any:
        """Return the one answer on which a member council has agreed, or None."""
        told = own_instruction(commune, self.middle.id, self.above.id)
        choice = told.split[0][1] if told is not None and len(told.split) == 1 else None
        return choice if check_choice(self.above.body.question, choice) is None else None

    def list_contrary(self, commune: Council) -> list[TierBallot]:
        """List the running ballots in which a commune's delegate votes against its answer, without being overruled.

        Once the members' time is over, her silence counts as against it too. Empty unless `can_bind`.
        """
        choice = self.find_commune_answer(commune) if self.can_bind else None
        seat = find_seat(self.middle, commune.id)
        if choice is None:
            return []
        is_late = self.service.clock() >= self.communes_deadline
        due = [one for one in self.running if seat in (one.ballot.roll if is_late else one.votes)]
        contrary = [one for one in due if (seat in one.supporters) != (choice == one.choice)]
        return [one for one in contrary if own_instruction(commune, self.middle.id, one.ballot.id) is None]

    def is_contradicted(self, commune: Council) -> bool:
        """Return whether a commune's present delegate has voted in one of those ballots, and is not just silent."""
        seat = find_seat(self.middle, commune.id)
        return any(seat in one.votes for one in self.list_contrary(commune))

    def list_reopened(self, commune: Council) -> list[TierBallot]:
        """List the running ballots on other answers that a commune missed when it bound its delegate."""
        choice = self.find_commune_answer(commune) if self.can_bind else None
        seat = find_seat(self.middle, commune.id)
        free = [one for one in self.running if own_instruction(commune, self.middle.id, one.ballot.id) is None]
        if choice is None or len(free) == len(self.running):
            return []
        return [one for one in free if one.choice != choice and seat in one.ballot.roll]

    def list_insisting(self, commune: Council) -> frozenset[bytes]:
        """Return the members who have said how to vote in each contrary or reopened ballot."""
        due = [*self.list_contrary(commune), *self.list_reopened(commune)]
        supporters = (list_supporters(commune, one.ballot.id) for one in due)
        return frozenset[bytes](commune.head.members).intersection(*supporters)


def list_supporters(council: Council, ballot: bytes) -> frozenset[bytes]:
    """Return the members whose answer to a ballot above, by a motion, needs nothing more from them."""
    proposed = (one for one in list_proposed_instructions(council, ballot) if not one.idle)
    return frozenset[bytes]().union(*(one.yes - one.unaware for one in proposed))


def instructs_by_ballot(council: Council) -> bool:
    """Return whether a council's motion to instruct its delegate would wait for its member councils."""
    return council.head.refers and council.charter.behaviour.delegates_only_propose


def list_tier_questions(service: CouncilSource, home: Council, only: bytes | None = None) -> Iterator[TierQuestion]:
    """Yield the uncounted votes that `home` answers as a middle tier, or as a commune directly below one.

    only: the id of the one vote to look for, which may have been counted.
    """

    def list_parents(child: Council) -> list[Council]:
        return [service.councils[id] for id in sorted(child.head.parents & service.councils.keys())]

    middles = [home] if home.head.refers else [one for one in list_parents(home) if find_seat(one, home.id)]
    for middle in filter(instructs_by_ballot, middles):
        for origin in list_parents(middle):
            for above in filter(
                None, [origin.ballot_box.ballots.get(only)] if only else origin.ballot_box.running.values()
            ):
                if above.endorsing or above.drawn or above.body.hidden or is_helper_ballot(service, origin, above):
                    continue
                if find_tally_route(service, middle, above) is not None:
                    continue  # The middle tier adds up its seats, without a ballot.
                if find_passing_tier(middle, above.id) is not None:
                    continue  # See passed_questions.py.
                if only is None and is_left_to_tellers(service, middle, above):
                    continue  # No one is prompted before the tellers have asked, but an early answer is not refused.
                # What one commune can give is no answer for the whole middle tier.
                is_for_communes = shares_debate(origin) and not isinstance(
                    get_ballot_question(above.body, above.charter), PledgeRound
                )
                has_vote = any(one.seat is not None and one.person == middle.id for one in above.roll.values())
                question = TierQuestion(service, origin, above, middle)
                if find_direct_ballot(service, home, above.id) and not question.is_open:
                    continue  # The commune can still instruct its own seat.
                if has_vote and (middle is home or is_for_communes):
                    yield question


def find_tier_question(service: CouncilSource, home: Council, id: bytes) -> TierQuestion | None:
    """Return the vote `id` if `home` answers it as a middle tier, or as a commune directly below one."""
    return next(list_tier_questions(service, home, id), None)


def needs_delegates_vote(service: CouncilSource, council: Council, effect: object) -> bool:
    """Return whether `effect` gives a list that no tally will take, in a middle tier whose motions cannot decide it."""
    if not isinstance(effect, Instruct) or not is_only_part(council.head, effect):
        return False
    return find_tier_question(service, council, effect.ballot) is not None


def find_original_question(service: CouncilSource, home: Council, ballot: Ballot) -> TierQuestion | None:
    """Return the question that the members of `home` answer in place of a middle tier's ballot, or None."""
    effect = read_tier_instruction(service, service.councils[ballot.council], ballot)
    found = None if effect is None else find_tier_question(service, home, effect.ballot)
    return found if found and effect and found.origin.id == effect.parent else None


def is_step_of_question(service: CouncilSource, council: Council, ballot: Ballot) -> bool:
    """Return whether a council's members answer a vote above in place of this ballot of their own."""
    if read_passed_instruction(council, ballot) is not None:
        return True
    return find_original_question(service, council, ballot) is not None
