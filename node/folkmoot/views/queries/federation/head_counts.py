"""Say how many member councils and people stand behind a federation's result, from that federation's log."""

import dataclasses
from collections.abc import Sequence
from typing import Any, Final, Literal

from msgspec.structs import replace

from folkmoot.engine.councils.history_index import list_instructing_ballots
from folkmoot.engine.councils.passed_questions import read_instruction, shares_debate
from folkmoot.engine.councils.visitor_view import CouncilSource, VisitorView
from folkmoot.engine.federation.head_counts import (
    HeadCount,
    count_seat_people,
    find_answer_entry,
    find_deciding_ballot,
    find_standpoint,
    list_counted_casts,
    read_head_count,
)
from folkmoot.engine.federation.inner_seats import has_seats
from folkmoot.formats.documents.tally_size import measure_tally
from folkmoot.formats.i18n.languages import Language
from folkmoot.formats.parsing.ballot_question import get_rule
from folkmoot.views.messages.audience_language import audience_language
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.ballots.vote_counts import format_choice
from folkmoot.views.messages.federation.shared_votes import describe_sharing
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.federation.answer_shortfall import has_too_few_answers
from folkmoot.views.queries.federation.helper_ballots import describe_vote_above, format_helper_choice
from folkmoot.views.queries.federation.shared_votes import build_shared_vote
from folkmoot.views.queries.federation.tier_parts import TierPart, list_tier_parts
from folkmoot.views.schemas.head_counts import HeadCounts, HeadLine, HeadRow
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.federation.seat_votes import SplitChoice, Standpoint
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.decision_record import is_decision_adopted, read_decision
from folkmoot_protocol.ids import Membership, format_operation_id
from folkmoot_protocol.light_client.instruction import Instruction
from folkmoot_protocol.tellers.ballot_close import CastVote
from folkmoot_protocol.tellers.ballot_question import BallotQuestion, check_choice

_Side = Literal["yes", "no"]
AnswerSource = Literal["decision", "lead", "shared", "delegate"]
_SIDES: Final[dict[_Side, tuple[str, ...]]] = {"yes": ("yes", "agree"), "no": ("no", "disagree", "block")}
_OPPOSITES: Final[dict[_Side, _Side]] = {"yes": "no", "no": "yes"}


def build_head_counts(service: CouncilSource, council: Council, ballot: Ballot) -> HeadCounts | None:
    """Return the total and a row for each member council. None as for `build_head_line`."""
    total = build_head_line(service, council, ballot)
    if total is None:
        return None
    question = build_shown_question(PeopleNames(service, council), ballot)
    return HeadCounts(total, _RowBuilder(service, council, ballot.id, question, total.offered).list_rows(ballot))


def build_tier_counts(service: CouncilSource, middle: Council, above: bytes, *, is_consent: bool) -> HeadCounts | None:
    """Return how a middle tier's councils answered the yes-or-no vote `above`, which need not be here.

    The total is about the best supported answer. None until a ballot that offers a yes or a no is counted.
    """
    question = BallotQuestion("consent/1" if is_consent else "majority-simple/1")
    builder = _RowBuilder(service, middle, above, question)
    offers = builder.list_offers(middle)
    totals = [
        (replace(_add_up(service, middle, ballot, "yes"), answer=side), ballot)
        for ballot, choice in offers
        for side, choices in _SIDES.items()
        if choice in choices
    ]
    if not totals:
        return None
    total, best = max(totals, key=lambda one: one[0].councils)
    # A no to the offer of one answer is not the opposite answer, which has its own ballot.
    total = replace(total, opposed=max((one.councils for one, _ in totals if one.answer != total.answer), default=0))
    return HeadCounts(total, builder.list_rows(best, offers))


def list_running_parts(service: CouncilSource, middle: Council, ballot: Ballot) -> list[HeadRow]:
    """List the member councils that have given a middle tier their part of its vote in a ballot above."""
    question = build_shown_question(PeopleNames(service, service.councils[ballot.council]), ballot)
    rows = _RowBuilder(service, middle, ballot.id, question).list_parts(middle, None, ballot)
    return [row for row in rows if row.source != "none"]


def build_head_line(service: CouncilSource, council: Council, ballot: Ballot) -> HeadLine | None:
    """Add up who is behind a result. None until votes are counted, and unless only member councils were asked."""
    if not _is_counted_among_councils(ballot):
        return None
    above = describe_vote_above(service, council, ballot)
    effect = read_instruction(ballot)
    if above is None or effect is None:
        return _add_up(service, council, ballot, _choose_answer(ballot))
    # A yes in a helper ballot stands for the answer that it offers, which may be a no.
    side = next((side for side, choices in _SIDES.items() if above.answer and effect.split[0][2] in choices), None)
    return replace(_add_up(service, council, ballot, "yes"), answer=side, opposed=0, offered=above.answer or "…")


def _add_up(service: CouncilSource, council: Council, ballot: Ballot, answer: _Side | None) -> HeadLine:
    casts = list_counted_casts(ballot)
    choices = _list_choices(ballot)

    def is_meant(choice: Any) -> bool:
        return answer is None or choice in _SIDES[answer]

    meant = [] if ballot.secret else [cast for cast in casts if is_meant(cast.choice)]
    counts = {cast.voter: _read_heads(service, council, ballot, cast) for cast in meant}
    sources = [_find_source(find_standpoint(ballot, cast), counts[cast.voter]) for cast in meant]
    for cast, source in zip(meant, sources, strict=True):
        # A middle tier's tally does not say how many people gave its answers, and no figure is sent beside it.
        if source == "delegate" or (source == "shared" and counts[cast.voter] is None):
            del counts[cast.voter]
    reported = [one for one in counts.values() if one is not None and _has_figure(one)]
    unknown = [count_seat_people(ballot, seat) if one is None else one.unknown for seat, one in counts.items()]
    return HeadLine(
        answer=answer,
        councils=sum(map(is_meant, choices)),
        asked=len(ballot.roll),
        by_delegates=sources.count("delegate"),
        behind=sum(one.behind for one in reported) if reported else None,
        people=sum(count_seat_people(ballot, seat) for seat in ballot.roll),
        unknown=sum(unknown),
        split=0 if answer is None else sum(isinstance(choice, SplitChoice) for choice in choices),
        opposed=0 if answer is None else sum(choice in _SIDES[_OPPOSITES[answer]] for choice in choices),
        of_federations=all(has_seats(service, council, seat) for seat in ballot.roll),
        shared=sources.count("shared"),
    )


def _read_heads(service: CouncilSource, council: Council, ballot: Ballot, cast: CastVote) -> HeadCount | None:
    """Return the people behind a seat's counted vote. A commune's tally has that number itself."""
    point = find_standpoint(ballot, cast)
    if point is None or point.instruction is None or not point.is_tally:
        return read_head_count(service, council, ballot, cast.voter)
    size = measure_tally(point.instruction)
    return None if size.of_councils else HeadCount(min(size.number, count_seat_people(ballot, cast.voter)), 0)


def is_weighted_by_council(ballot: Ballot) -> bool:
    """Return whether member councils vote in a ballot, and the figures of its count are weights."""
    is_weighted = any(weight != 1 for weight in ballot.weights.values())
    return is_weighted and any(member.seat is not None for member in ballot.roll.values())


def _is_counted_among_councils(ballot: Ballot) -> bool:
    if (
        ballot.final is None
        or ballot.drawn
        or not ballot.roll
        or any(member.seat is None for member in ballot.roll.values())
    ):
        return False
    return "result" in read_decision(ballot.final.record)


def _list_choices(ballot: Ballot) -> list[Any]:
    assert ballot.final is not None
    if ballot.secret:
        return ballot.choices(ballot.final) or []
    return [cast.choice for cast in list_counted_casts(ballot)]


def _choose_answer(ballot: Ballot) -> _Side | None:
    assert ballot.final is not None
    if not get_rule(ballot.body.question).answers:
        return None
    is_refused = not is_decision_adopted(read_decision(ballot.final.record))
    return "no" if is_refused and any(choice in _SIDES["no"] for choice in _list_choices(ballot)) else "yes"


def _has_figure(count: HeadCount) -> bool:
    """Return False for the report of a middle tier that has no figure from below."""
    return bool(count.behind or not count.unknown)


def find_answer_source(service: CouncilSource, council: Council, ballot: Ballot, cast: CastVote) -> AnswerSource:
    """Return whose answer a member council's counted vote was, as in `HeadRow.source`."""
    return _find_source(find_standpoint(ballot, cast), read_head_count(service, council, ballot, cast.voter))


def _find_source(point: Standpoint | None, count: HeadCount | None) -> AnswerSource:
    if point is None or point.instruction is None:
        return "delegate"
    if point.is_tally:
        return "shared"
    # Only its report shows whether any commune was behind the decision of a middle tier's own vote.
    if point.instruction.alone and count == HeadCount(0, 0):
        return "delegate"
    return "lead" if point.is_lead else "decision"


def _is_shared_with_reader(service: CouncilSource, middle: Council) -> bool:
    """Return whether a middle tier shares its debate with a view's readers. A server also has other people's logs."""
    if not isinstance(service, VisitorView) or middle.charter.visibility == "public":
        return shares_debate(middle)
    is_below = any(link.council == service.home for link in middle.head.seats.values())
    return service.home == middle.id or (is_below and shares_debate(middle))


class _RowBuilder:
    """Builds the rows for one ballot, and for the ballots by which middle tiers found their answers to it.

    top, question: that ballot's id and question.
    offered: as in `HeadLine`.
    """

    def __init__(
        self, service: CouncilSource, council: Council, top: bytes, question: BallotQuestion, offered: str | None = None
    ) -> None:
        self._offered = offered
        self._service = service
        self._top = top
        self._language = audience_language(service)
        self._question = question
        self._visited: set[bytes] = {council.id}  # Seats can form a circle.

    def list_rows(self, ballot: Ballot, offers: Sequence[tuple[Ballot, Any]] = ()) -> list[HeadRow]:
        """List a ballot's councils by name.

        offers: a middle tier's ballots that each offer one answer, with that choice. A yes in one stands for it.
        """
        names = PeopleNames(self._service, self._service.councils[ballot.council])
        votes = {} if offers else {cast.voter: (ballot, cast) for cast in list_counted_casts(ballot)}
        for offer, choice in offers:
            for cast in list_counted_casts(offer):
                if cast.choice in _SIDES["yes"] and cast.voter in ballot.roll:
                    votes[cast.voter] = offer, dataclasses.replace(cast, choice=choice)
        rows = [self._build_row(names, seat, *votes.get(seat, (ballot, None))) for seat in ballot.roll]
        return sorted(rows, key=lambda row: (row.name.casefold(), row.council))

    def _build_row(self, names: PeopleNames, seat: Membership, ballot: Ballot, cast: CastVote | None) -> HeadRow:
        service = self._service
        council = service.councils[ballot.council]
        child = ballot.roll[seat].person
        row = HeadRow(
            council=format_operation_id(child),
            name=names.council(child),
            answer=None,
            source="none" if cast is None else "secret",
            behind=None,
            people=count_seat_people(ballot, seat),
            is_federation=has_seats(service, council, seat),
        )
        if cast is None:
            return replace(row, too_few_answered=has_too_few_answers(service, ballot, seat))
        if ballot.secret:
            return row
        point = find_standpoint(ballot, cast)
        if point is not None and point.instruction is not None and point.is_tally:
            return self._add_tally(row, child, ballot, point.instruction)
        count = read_head_count(service, council, ballot, seat)
        row = replace(
            row,
            answer=self._format_answer(cast),
            source=_find_source(point, count),
            councils=[] if point is None else self._list_rows_below(ballot, point),
        )
        if count is None or row.source == "delegate":
            return row
        return replace(row, behind=count.behind if _has_figure(count) else None, unknown=count.unknown)

    def _add_tally(self, row: HeadRow, council: bytes, ballot: Ballot, tally: Instruction) -> HeadRow:
        """Return the row of a council whose tally counted in `ballot`, with those that a middle tier added up."""
        shared = build_shared_vote(ballot, self._question, tally)
        assert shared is not None
        row = replace(row, answer=describe_sharing(shared, self._language), source="shared", shared=shared)
        if not shared.of_councils:
            return replace(row, behind=min(shared.number, row.people))
        middle = self._find_readable_middle(council)
        if middle is None or tally.number > middle.head.number:
            return row
        return replace(row, councils=self.list_parts(middle, tally.number, ballot))

    def list_parts(self, middle: Council, number: int | None, ballot: Ballot) -> list[HeadRow]:
        """List by name what each member council gives to a middle tier's tally. number: as for `list_tier_parts`."""
        names = PeopleNames(self._service, middle)
        parts = list_tier_parts(self._service, middle, ballot, number)
        rows = [self._build_part_row(names, middle, ballot, part) for part in parts]
        return sorted(rows, key=lambda row: (row.name.casefold(), row.council))

    def _build_part_row(self, names: PeopleNames, middle: Council, ballot: Ballot, part: TierPart) -> HeadRow:
        assert part.member.seat is not None
        row = HeadRow(
            council=format_operation_id(part.link.council),
            name=names.council(part.link.council),
            answer=None,
            source="none",
            behind=None,
            people=part.member.seat.people or 1,
            is_federation=has_seats(self._service, middle, part.member.membership),
        )
        if not (shares := part.list_shares(ballot)):
            return row
        source: AnswerSource = "delegate"
        if part.given is not None and part.given.is_tally:
            return self._add_tally(row, part.link.council, ballot, part.given)
        if part.given is not None and not part.is_delegates:
            source = "lead" if part.given.is_lead else "decision"
        vote = shares[0][1] if shares[0][0] == 1 else SplitChoice(tuple(shares))
        return replace(row, answer=_format_vote(self._question, vote, self._language), source=source)

    def _find_readable_middle(self, id: bytes) -> Council | None:
        """Return a middle tier whose rows the reader may see, but only once."""
        middle = self._service.councils.get(id)
        if middle is None or not middle.head.seats or id in self._visited:
            return None
        if not _is_shared_with_reader(self._service, middle):
            return None
        self._visited.add(id)
        return middle

    def _format_answer(self, cast: CastVote) -> str:
        if self._offered is not None and (words := format_helper_choice(self._offered, cast.choice, self._language)):
            return words
        return _format_vote(self._question, cast.choice, self._language)

    def _list_rows_below(self, ballot: Ballot, point: Standpoint) -> list[HeadRow]:
        """List the rows of the vote by which a middle tier answered. Empty unless the reader may see them."""
        middle = self._find_readable_middle(ballot.roll[point.seat].person)
        if middle is None:
            return []
        entry = find_answer_entry(middle, ballot, point)
        own = None if entry is None else find_deciding_ballot(middle, entry)
        if own is None or own.secret or not _is_counted_among_councils(own):
            return []
        if own.endorsing:
            return self.list_rows(own) if ballot.endorsing else []
        # If a delegate supported several answers, the one that won comes last, and stays.
        offers = sorted(self.list_offers(middle), key=lambda offer: offer[0] is own)
        return self.list_rows(own, offers) if offers and offers[-1][0] is own else []

    def list_offers(self, middle: Council) -> list[tuple[Ballot, Any]]:
        """List a middle tier's counted ballots that each offer one answer, with that choice."""
        ballots = filter(_is_counted_among_councils, list_instructing_ballots(middle, self._top))
        return list(filter(None, map(self._read_offer, ballots)))

    def _read_offer(self, ballot: Ballot) -> tuple[Ballot, Any] | None:
        """Return a middle tier's ballot with the whole answer that it offers, or None if it offers none."""
        effect = read_instruction(ballot)
        if effect is None or ballot.secret or len(effect.split) != 1:
            return None
        part, whole, choice = effect.split[0]
        return (ballot, choice) if part == whole and check_choice(self._question, choice) is None else None


def _format_vote(question: BallotQuestion, vote: Any, language: Language) -> str:
    if not isinstance(vote, SplitChoice):
        return format_choice(question, vote, language)
    parts = (f"{share} {format_choice(question, choice, language)}" for share, choice in vote.parts)
    return language.join_parts(parts)
