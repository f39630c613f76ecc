"""The query for a yes-or-no vote that tellers pass down, from `folkmoot/8` on. Pages, commands and lists all ask here.

Members see the vote itself, however many tiers up it is, and never the ballots on its answers. Times are in ms.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from typing import Any, Final

from folkmoot.engine.councils.history_index import list_instructing_ballots
from folkmoot.engine.councils.passed_questions import (
    ANSWER_MARGIN_MS,
    compute_last_opening,
    list_whole_answers,
    passes_questions,
    read_instruction,
    read_tellers_answer,
    shares_debate,
)
from folkmoot.engine.councils.question_words import CHOICES_IN_FAVOUR, QuestionWords
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused
from folkmoot.formats.parsing.effect_sheet import parse_sheet
from folkmoot.views.messages.federation.passed_words import (
    PassingTier,
    WayUp,
    find_passing_tier,
    follow_question,
    read_passed_words,
    read_whole_answer,
)
from folkmoot.views.messages.federation.waiting_effects import AskedEffect, build_asked_effect
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.tellers.key_checks import KeyCheck, check_ballot_keys
from folkmoot.views.queries.ballots.ballot_states import find_standing, takes_votes
from folkmoot.views.queries.federation.answer_tallies import TierBallot, list_leading, map_tier_answers, map_tier_votes
from folkmoot.views.queries.federation.councils_above import find_direct_ballot, list_paths
from folkmoot.views.queries.federation.instructions import latest_instruction, own_instruction
from folkmoot.views.queries.federation.leads import find_lead_standing
from folkmoot.views.schemas.leads import AnswerStanding
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.door import count_needed_signatures
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.ballot_terms import is_standard_answer
from folkmoot_protocol.light_client.instruction import Instruction

_FOLLOWED_TIERS: Final = 2
"""How far up members see a tier's answer ballots, as with its other ballots."""


@dataclass(frozen=True)
class PassedQuestion:
    """The vote `id` as the members of `home` see it.

    way: it begins with the nearest tier that passes the vote on. That is `home` itself if its members are delegates.
    stops_at: the parent of `home`, if the vote has only come as far as the tier above that.
    """

    service: CouncilSource
    home: Council
    id: bytes
    way: WayUp
    stops_at: Council | None = None

    @property
    def middle(self) -> Council:
        """The tier whose ballots count the answers."""
        return self.way.tiers[0].council

    @property
    def is_by_vote(self) -> bool:
        """Whether the members of `home` are delegates, who vote in its ballots instead of signing an instruction."""
        return self.middle is self.home

    @property
    def parent(self) -> bytes:
        """The id of the council that an instruction of `home` names."""
        if self.is_by_vote:
            return self.way.tiers[0].parent
        return (self.stops_at or self.middle).id

    @property
    def original(self) -> Ballot | None:
        """The vote itself, if it is here and readable."""
        origin = self.way.origin
        return None if origin is None else origin.ballot_box.ballots[self.id]

    @cached_property
    def words(self) -> QuestionWords | None:
        """What it asks. None if that was erased, or has not arrived."""
        return read_passed_words(self.service, self.way, self.id)

    @property
    def title(self) -> str | None:
        """Its title, if that is known."""
        return None if self.words is None else self.words.title

    @property
    def asker(self) -> str:
        """The name of the council that asks. Without the words, that of the highest one that is known."""
        if self.way.origin is None and self.words is not None:
            return self.words.origin
        highest = self.way.tiers[-1]
        return PeopleNames(self.service, highest.council).council(highest.parent)

    @cached_property
    def effect(self) -> AskedEffect | None:
        """What a yes would do, besides answering the question."""
        origin = self.way.origin
        if origin is not None:
            data = origin.ballot_box.ballots[self.id].body.effect
            return None if data is None else build_asked_effect(self.service, origin, data)
        sheet = None if self.words is None else parse_sheet(self.words.sheet)
        return None if sheet is None else AskedEffect(sheet)

    @property
    def key_check(self) -> KeyCheck:
        """The warnings about teller keys that a yes would appoint. There are none for a copy."""
        origin = self.way.origin
        return (
            KeyCheck()
            if origin is None
            else check_ballot_keys(self.service, origin, origin.ballot_box.ballots[self.id])
        )

    @cached_property
    def ballots(self) -> list[TierBallot]:
        """The ballots of the middle tier's tellers, the best supported first."""
        return tally_tier(self.service, self.way.tiers[0])

    @cached_property
    def leading(self) -> list[TierBallot]:
        """The best supported ballot on each answer."""
        return list_leading(self.ballots)

    @property
    def is_running(self) -> bool:
        """Whether any ballot takes votes. This needs no tally, which reads every seat."""
        return any(takes_votes(self.service, self.middle, one) for one in self.way.tiers[0].ballots)

    @cached_property
    def running(self) -> list[TierBallot]:
        """The ballots that take votes."""
        return [one for one in self.ballots if one.standing.takes_votes] if self.is_running else []

    @cached_property
    def early_ballots(self) -> list[TierBallot]:
        """The running ballots with the same terms that delegates opened, such as before the tellers had."""
        middle = self.middle
        opened = list_instructing_ballots(middle, self.id)
        own = [one for one in opened if one.opener is not None and is_standard_answer(one.body)]
        tallies = tally_tier(self.service, PassingTier(middle, self.way.tiers[0].parent, own))
        return [one for one in tallies if one.standing.phase == "open" and one.ballot.body.text is None]

    @property
    def choices(self) -> list[str]:
        """The answers that have a ballot, the one in favour first."""
        offered = {one.choice for one in self.running or self.ballots}
        order = (*CHOICES_IN_FAVOUR, "no", "disagree", "block", "abstain")
        return [one for one in order if one in offered]

    @property
    def end(self) -> int:
        """When the middle tier stops taking answers."""
        return min(one.standing.end for one in self.running or self.ballots)

    @property
    def latest_end(self) -> int:
        """When the overtime after `end` is over."""
        return min(one.standing.latest_end for one in self.running or self.ballots)

    @property
    def deadline(self) -> int:
        """The one deadline that members see."""
        early = None if self.standing is None else self.standing.deadline
        return min(self.end, early or self.end)

    @cached_property
    def standing(self) -> AnswerStanding | None:
        """How the answers in `home` stand. None unless a lead counts."""
        if self.is_by_vote or not self.has_vote:
            return None
        return find_lead_standing(self.service, self.home, (self.running or self.ballots)[0].ballot)

    @property
    def time(self) -> int:
        """When the middle tier began to ask."""
        return min(self.service.clock(), *(self.middle.time_of(one.ballot.id) for one in self.ballots))

    @cached_property
    def seat(self) -> bytes | None:
        """The membership with which `home` votes in the middle tier's ballots, or None."""
        seats = {self._find_seat(one) for one in self.way.tiers[0].ballots}
        # Only if the rolls differ does it take a tally, to find the best supported ballot.
        return seats.pop() if len(seats) == 1 else self._find_seat(self.ballots[0].ballot)

    def _find_seat(self, ballot: Ballot) -> bytes | None:
        return next(
            (id for id, one in ballot.roll.items() if one.seat is not None and one.person == self.home.id), None
        )

    @property
    def has_vote(self) -> bool:
        """Whether the answers of `home` count, or did while the ballots ran."""
        return self.is_by_vote or (self.stops_at is None and self.seat is not None)

    @cached_property
    def voters(self) -> frozenset[bytes]:
        """The members of `home` whose answers count now, whether or not they have given one."""
        members = self.home.head.members
        if not (self.is_running and self.has_vote):
            return frozenset()
        if self.is_by_vote:
            on_roll = frozenset[bytes](self.running[0].ballot.roll).intersection(members)
            return frozenset(who for who in on_roll if not self.is_bound(who))
        if self.seat not in self.middle.head.members:
            return frozenset()
        return frozenset(id for id, member in members.items() if member.has_vote)

    @property
    def is_open(self) -> bool:
        """Whether anyone in `home` can answer now."""
        return bool(self.voters)

    @property
    def instruction(self) -> Instruction | None:
        """The latest decision of `home` on its answer."""
        return own_instruction(self.home, self.parent, self.id)

    def is_bound(self, seat: bytes) -> bool:
        """Return whether a seat in the middle tier has its council's answer, so that its delegate has no say."""
        link = next((one for id, one in self.middle.head.seats.items() if id == seat), None)
        told = None if link is None else latest_instruction(self.service, self.middle, link.council, self.id)
        return read_whole_answer(told) is not None

    def map_answers(self, until: int | None = None) -> dict[bytes, Any]:
        """Map the middle tier's members to their answers. until: as for `map_tier_answers`."""
        return map_tier_answers(self.leading, until)

    def check_answer(self, choice: object) -> None:
        """Raise `Refused` unless `home` can give this answer now."""
        name = PeopleNames(self.service, self.home).council(self.middle.id)
        if not self.running:
            raise Refused("ballot-closed", f"{name} takes no more answers to this question.")
        if not self.has_vote:
            raise Refused("ballot-roll", f"Your council has no vote on this question in {name}.")
        if choice not in self.choices:
            raise Refused("choice", f"That is no answer to this question. Choose one of: {', '.join(self.choices)}.")


def tally_tier(service: CouncilSource, tier: PassingTier) -> list[TierBallot]:
    """Return the votes in a tier's ballots, the best supported first."""
    found = []
    for ballot in tier.ballots:
        effect = read_instruction(ballot)
        assert effect is not None
        votes = map_tier_votes(tier.council, ballot)
        standing = find_standing(service, tier.council, ballot)
        floor = count_needed_signatures(tier.council.head, effect)
        found.append(TierBallot(ballot, effect.split[0][2], votes, standing, floor))
    return sorted(found, key=lambda one: (-len(one.supporters), one.ballot.id))


def _list_middles(service: CouncilSource, home: Council) -> Iterator[tuple[Council, Council | None]]:
    """Yield each tier whose answer ballots the members of `home` see, with any tier in between. Nearest first."""
    if passes_questions(home):
        yield home, None
    elif home.head.refers:
        return  # Its delegates could only answer by a motion, which would wait for the communes.
    for path in list_paths(service, home) if home.head.parents else ():
        if len(path) == 1 and not home.head.refers:
            yield path[0], None
        elif len(path) <= (1 if home.head.refers else _FOLLOWED_TIERS) and shares_debate(path[-1]):
            yield path[-1], home if len(path) == 1 else path[0]


def find_passed_question(service: CouncilSource, home: Council, id: bytes) -> PassedQuestion | None:
    """Return the vote `id` if tellers have passed it towards `home`. It may have ended."""
    for middle, between in _list_middles(service, home):
        way = follow_question(service.councils, middle, id)
        question = PassedQuestion(service, home, id, way, between)
        if way.tiers and find_direct_ballot(service, home, id) and not question.is_open:
            continue  # The commune can still instruct its own seat.
        if way.tiers and (shares_debate(middle) or question.has_vote):
            return question
    return None


def find_question_behind(service: CouncilSource, home: Council, id: bytes) -> PassedQuestion | None:
    """Do as `find_passed_question`, also for the id of any middle tier's ballot on an answer to that vote."""
    for middle, _ in _list_middles(service, home):
        ballot = middle.ballot_box.ballots.get(id)
        effect = None if ballot is None else read_instruction(ballot)
        if effect is not None and find_passing_tier(middle, effect.ballot) is not None:
            return find_passed_question(service, home, effect.ballot)
    return find_passed_question(service, home, id)


def list_passed_questions(service: CouncilSource, home: Council, *, ended: bool = False) -> list[PassedQuestion]:
    """List the votes that tellers are passing towards `home`, each once. ended: include those counted since."""
    ids = dict[bytes, None]()
    for middle, _ in _list_middles(service, home):
        if middle.charter.behaviour.tellers_start_answers:
            ballots = middle.ballot_box.ballots if ended else middle.ballot_box.running
            ids |= {effect.ballot: None for effect in filter(None, map(read_tellers_answer, ballots.values()))}
    return list(filter(None, (find_passed_question(service, home, id) for id in ids)))


def is_left_to_tellers(service: CouncilSource, middle: Council, above: Ballot) -> bool:
    """Return whether a tier's tellers have passed a vote of its parent on, or still can. No delegate has to then."""
    if find_passing_tier(middle, above.id) is not None:
        return True
    if not (passes_questions(middle) and list_whole_answers(above) and shares_debate(service.councils[above.council])):
        return False
    return service.clock() < compute_last_opening(middle, above.body.deadline - ANSWER_MARGIN_MS)
