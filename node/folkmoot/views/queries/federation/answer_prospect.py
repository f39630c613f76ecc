"""Work out whether a commune's answer will count in a vote two tiers up. Pages, commands and notes all ask here.

The middle tier's last instruction wins, so every ballot with that effect matters, whatever its title or terms.
A *rival* is one that stands apart from the question, and would give another answer than the commune's.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from fractions import Fraction
from typing import Any, Final

from folkmoot.engine.councils.history_index import list_instructing_ballots
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.federation.answer_prospect import (
    AnswerProspect,
    OtherVote,
    ProspectState,
    describe_prospect,
)
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_results import build_result_line
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.federation.answer_totals import build_answer_totals
from folkmoot.views.queries.federation.answer_windows import find_voting_seat
from folkmoot.views.queries.federation.councils_above import list_tiers_above
from folkmoot.views.queries.federation.delegate_votes import list_delegate_votes
from folkmoot.views.queries.federation.instructions import own_instruction
from folkmoot.views.queries.federation.member_answers import map_member_answers
from folkmoot.views.queries.federation.tier_ballots import InstructingBallot, TierQuestion, find_tier_question
from folkmoot.views.queries.motions.assent_history import group_instructions
from folkmoot.views.queries.news_times import get_notice_start
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.tellers.question_fields import BallotQuestion
from folkmoot_protocol.time_units import HOUR_MS

_COUNTING_MS: Final = HOUR_MS
_MAJORITIES: Final = (BallotQuestion("majority-simple/1"), BallotQuestion("majority-absolute/1"))
_SUPPORT: Final = ("yes", "agree")
_Finding = tuple[ProspectState, list[InstructingBallot]]


def find_prospect(tier: TierQuestion, commune: Council, choice: Any = None) -> AnswerProspect:
    """Return what stands in the way of a commune's agreed answer, or else of its members' advice.

    choice: an answer that a member is about to sign, to judge instead.
    """
    service = tier.service
    if choice is None:
        choice = tier.find_commune_answer(commune)
    if choice is None and (totals := build_answer_totals(service, commune, tier.above)):
        choice = totals.choice
    is_given = choice is not None or bool(map_member_answers(service, commune, tier.above, tier.standing.end))
    answer = _Answer(tier, commune, choice, is_given)
    state, ballots = answer.judge()
    names = PeopleNames(service, commune)
    untitled = names.language.gettext("A vote")
    votes = [
        OtherVote(format_operation_id(one.ballot.id), find_ballot_title(service, tier.middle, one.ballot) or untitled)
        for one in ballots
    ]
    middle = names.council(tier.middle.id)
    return AnswerProspect(state, middle, names.council(tier.origin.id), tier.last_opening, votes, answer.is_dropped())


def describe_obstacle(tier: TierQuestion, home: Council) -> tuple[str, list[OtherVote]]:
    """Return a commune's prospect in words, and the ballots that cause it. Both are empty for the middle tier."""
    if tier.middle is home:
        return "", []
    prospect = find_prospect(tier, home)
    return describe_prospect(prospect, PeopleNames(tier.service, home).language, tier.service.clock()), prospect.votes


def describe_rival(service: CouncilSource, home: Council, ballot: Ballot) -> str:
    """Say which answer of `home` a ballot of its parent could reverse. Empty unless it is a rival."""
    effect = read_effect(ballot.body.effect)
    tier = find_tier_question(service, home, effect.ballot) if isinstance(effect, Instruct) else None
    if tier is None or tier.middle is home:
        return ""
    prospect = find_prospect(tier, home)
    if prospect.state != "rival" or all(one.id != format_operation_id(ballot.id) for one in prospect.votes):
        return ""
    language = PeopleNames(service, home).language
    title = find_ballot_title(service, tier.origin, tier.above) or language.gettext("A vote")
    return language.gettext("This could reverse our answer to “%(title)s”.", title=title)


def list_answered_questions(service: CouncilSource, commune: Council, since: int = 0) -> Iterator[TierQuestion]:
    """Yield the votes two tiers up to which a member has proposed an answer, unless the count came before `since`."""
    for origin, middle in list_tiers_above(service, commune):
        if middle is commune:
            continue
        moved = group_instructions(commune)
        for id, ballot in origin.ballot_box.ballots.items():
            if ballot.final is not None and get_notice_start(service, origin, ballot.final.operation) < since:
                continue
            is_answered = (middle.id, id) in moved or list_instructing_ballots(commune, id)
            tier = find_tier_question(service, commune, id) if is_answered else None
            if tier is not None and tier.middle is middle:
                yield tier


@dataclass(frozen=True)
class _Answer:
    """A commune's answer. choice: None if there is none, or a tie. is_given: whether any member has answered."""

    tier: TierQuestion
    commune: Council
    choice: Any
    is_given: bool

    def judge(self) -> _Finding:
        """Return the most urgent obstacle, with the ballots that cause it."""
        rivals = [one for one in self.tier.separate if not self._is_ours(one)]
        if rivals and self.choice is None:
            return "other vote", rivals
        if unopposed := [one for one in rivals if self._can_oppose(one.ballot)]:
            return "rival", unopposed
        finding: _Finding = self._judge_course() if self.is_given else ("no obstacle", [])
        if rivals and finding[0] == "no obstacle":
            return "rival opposed", rivals
        return finding

    def is_dropped(self) -> bool:
        """Return whether the time is over, and the commune has no vote or motion on this in the middle tier."""
        tier = self.tier
        if not self.is_given or tier.is_open or tier.separate:
            return False
        moved = map_member_answers(tier.service, tier.middle, tier.above, tier.standing.end)
        answered = set[bytes](moved).union(*(one.votes for one in tier.instructing))
        return answered.isdisjoint(tier.middle.branch.seats_of(self.commune.id))

    def _judge_course(self) -> _Finding:
        tier = self.tier
        if tier.list_reopened(self.commune):
            return "reopened", []
        if self._is_offered() or self._is_followed():
            return "no obstacle", []
        ours = [one for one in tier.separate if self._is_ours(one)]
        plain = [one for one in ours if self._is_plain(one)]
        if ours and not plain and tier.can_start:
            return "other terms", ours
        if unsupported := [one for one in plain or ours if self._can_support(one.ballot)]:
            return "separate", unsupported
        if plain:
            return "no obstacle", []
        if tier.can_start:
            return "not started", []
        return self._judge_end()

    def _judge_end(self) -> _Finding:
        """Judge an answer on which no vote runs, or can be started."""
        tier = self.tier
        passed = [one for one in tier.instructing if self._has_passed(one.ballot)]
        if (told := tier.instruction) is not None:
            deciding = [one for one in passed if one.choices == told.choices]
            is_outvoted = all(one.is_helper for one in deciding) and not any(map(self._is_ours, passed))
            if is_outvoted or not deciding or self.choice is None:
                return "no obstacle", []
            return "reversed", deciding
        if tier.standing.phase != "open":
            return ("dropped" if self.is_dropped() else "no obstacle"), []
        if passed or any(one.standing.phase == "counting" for one in tier.instructing):
            return "no obstacle", []  # The next epoch may bring an instruction.
        (vote,) = list_delegate_votes(tier.origin, tier.above, find_voting_seat(tier.middle, tier.above))
        return ("too late" if vote.has_delegate else "no vote"), []

    def _is_ours(self, ballot: InstructingBallot) -> bool:
        return [(part == whole, choice) for part, whole, choice in ballot.effect.split] == [(True, self.choice)]

    def _is_plain(self, ballot: InstructingBallot) -> bool:
        """Return whether a majority of bound delegates is enough, and leaves time to deliver the result."""
        body = ballot.ballot.body
        if body.hidden or body.secret or body.weights or body.classes or body.committee:
            return False
        return body.question in _MAJORITIES and ballot.standing.end + _COUNTING_MS <= self.tier.standing.end

    def _is_offered(self) -> bool:
        """Return whether the delegates are voting on it. Mere advice needs no ballot of its own."""
        tier = self.tier
        if tier.can_bind and self.choice is not None and self.choice == tier.find_commune_answer(self.commune):
            return any(one.choice == self.choice for one in tier.running)
        return bool(tier.running)

    def _is_followed(self) -> bool:
        told = self.tier.instruction
        return told is not None and told.split == ((Fraction(1), self.choice),)

    def _can_answer(self, ballot: Ballot) -> bool:
        has_vote = find_voting_seat(self.commune, ballot) is not None
        return has_vote and own_instruction(self.commune, ballot.council, ballot.id) is None

    def _can_support(self, ballot: Ballot) -> bool:
        """Return whether the commune has yet to answer a ballot on its own answer, or has not said yes to it."""
        told = own_instruction(self.commune, ballot.council, ballot.id)
        return self._can_answer(ballot) if told is None else any(one not in _SUPPORT for one in told.choices)

    def _can_oppose(self, ballot: Ballot) -> bool:
        """Return whether the commune has yet to answer a rival, or supports it, perhaps misled by its title."""
        told = own_instruction(self.commune, ballot.council, ballot.id)
        return self._can_answer(ballot) if told is None else any(one in _SUPPORT for one in told.choices)

    def _has_passed(self, ballot: Ballot) -> bool:
        middle = self.tier.middle
        result = build_result_line(middle, PeopleNames(self.tier.service, middle), ballot)
        return result is not None and bool(result.adopted)
