"""What a commune and its delegates did about a question that has its outcome."""

from collections import Counter
from collections.abc import Iterator
from typing import Any, Literal

from msgspec.structs import replace

from folkmoot.engine.councils.history_index import list_instructing_ballots
from folkmoot.engine.councils.representation import list_seat_delegates
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation.head_counts import list_counted_casts
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.ballots.vote_counts import ANSWER_LABELS, format_choice
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_results import read_choice
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.ballots.votes import find_vote_reason
from folkmoot.views.queries.federation.answer_totals import build_answer_totals
from folkmoot.views.queries.federation.delegate_votes import asks_member_councils, list_delegate_votes
from folkmoot.views.queries.federation.federation_questions import FederationQuestion
from folkmoot.views.queries.federation.head_counts import AnswerSource, find_answer_source
from folkmoot.views.queries.federation.helper_ballots import describe_vote_above, format_helper_choice
from folkmoot.views.queries.federation.mandates import get_delegate_name
from folkmoot.views.queries.federation.member_answers import find_epoch_at, map_answers_to
from folkmoot.views.queries.federation.seat_votes import build_seat_vote
from folkmoot.views.queries.motions.ballot_decisions import build_ballot_decision
from folkmoot.views.schemas.leads import SupportedAnswer
from folkmoot.views.schemas.period_report import DelegateStep, OwnPart
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.federation.seat_votes import SplitChoice
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.tellers.ballot_question import check_choice


def build_own_part(service: CouncilSource, home: Council, id: bytes, ballot: Ballot | None, time: int) -> OwnPart:
    """Return how `home` answered the ballot `id` above it.

    ballot: None if its log is not here.
    time: that of the outcome, in ms.
    """
    names = PeopleNames(service, home)
    end = time if ballot is None else min(time, find_standing(service, service.councils[ballot.council], ballot).end)
    parents = () if ballot is None else (ballot.council,)
    given = Counter(map(encode, map_answers_to(service, home, id, end, *parents).values()))
    choices = [(decode(data, len(data)), count) for data, count in given.most_common()]
    answer, source = (None, None) if ballot is None else _find_counted_answer(service, home, ballot)
    totals = None
    if given and ballot is not None and ballot.body.question.options:
        totals = build_answer_totals(service, home, ballot)
    return OwnPart(
        answer=answer,
        source=source,
        votes=[
            build_ballot_decision(service, home, names, one)
            for one in list_instructing_ballots(home, id)
            if one.final is not None
        ],
        answers=[
            SupportedAnswer(choice, _format_answer(service, names, ballot, choice), count) for choice, count in choices
        ],
        people=sum(member.has_vote for member in find_epoch_at(home, end).members.values()),
        measure=None if totals is None else totals.measure,
        options=[] if totals is None else totals.options,
    )


def _find_counted_answer(
    service: CouncilSource, home: Council, ballot: Ballot
) -> tuple[str | None, AnswerSource | Literal["none"] | None]:
    """Return the answer that a ballot counted for `home`, and whose it was. Unlike head counts, it needs no quorum."""
    seat = next((seat for seat, member in ballot.roll.items() if member.seat and member.person == home.id), None)
    if seat is None or ballot.final is None or ballot.secret or ballot.drawn:
        return None, None
    cast = next((one for one in list_counted_casts(ballot) if one.voter == seat), None)
    if cast is None:
        return None, "none"
    source = find_answer_source(service, service.councils[ballot.council], ballot, cast)
    if source == "shared":
        return None, source
    return _format_answer(service, PeopleNames(service, home), ballot, read_choice(ballot, cast)), source


def _format_answer(service: CouncilSource, names: PeopleNames, ballot: Ballot | None, choice: Any) -> str:
    language = names.language
    if isinstance(choice, SplitChoice):
        return language.gettext("a split vote")
    if ballot is None and isinstance(choice, str) and choice in ANSWER_LABELS:
        return language.gettext(ANSWER_LABELS[choice])
    if ballot is None or check_choice(ballot.body.question, choice) is not None:
        return language.gettext("an answer that is not on the list")
    council = service.councils[ballot.council]
    above = describe_vote_above(service, council, ballot)
    if above is not None and (words := format_helper_choice(above.answer or "…", choice, language)):
        return words
    return format_choice(build_shown_question(PeopleNames(service, council), ballot), choice, language)


def list_delegate_steps(
    service: CouncilSource,
    federation: Council,
    home: Council | None,
    question: FederationQuestion | None,
    ballot: Ballot | None,
) -> list[DelegateStep]:
    """List the delegates' agreements to a question and their votes on it, the oldest first.

    home: the commune whose delegates to list; None for all.
    ballot: the one that gave the question its outcome.
    """
    seats = {
        seat
        for seat, member in federation.branch.people.items()
        if member.seat is not None and (home is None or member.person == home.id)
    }
    steps: list[DelegateStep] = []
    vote = question.vote if question is not None and (ballot is None or ballot.endorsing) else ballot
    if vote is not None and not vote.endorsing and asks_member_councils(vote):
        steps += _list_votes(service, federation, vote, seats, names_commune=home is None)
    for seat, assent in () if question is None else question.assents.items():
        if seat in seats and (envelope := service.find_envelope(federation.id, assent)):
            key = envelope.operation.author
            name, commune = _name_delegate(service, federation, Membership(seat), key)
            steps.append(DelegateStep(name, commune if home is None else None, federation.time_of(assent)))
    return sorted(steps, key=lambda step: step.time)


def _list_votes(
    service: CouncilSource, federation: Council, ballot: Ballot, seats: set[Membership], *, names_commune: bool
) -> Iterator[DelegateStep]:
    names = PeopleNames(service, federation)
    only = next(iter(seats)) if len(seats) == 1 else None
    for vote in list_delegate_votes(federation, ballot, only):
        is_shared = vote.instruction is not None and vote.instruction.is_tally
        for cast in filter(None, (vote.former, vote.own)) if vote.seat in seats else ():
            if (choice := read_choice(ballot, cast)) is None:
                continue
            name, commune = _name_delegate(service, federation, vote.seat, cast.device)
            step = DelegateStep(
                name=name,
                commune=commune if names_commune else None,
                time=federation.time_of(cast.id),
                choice=_format_answer(service, names, ballot, choice),
                reason=find_vote_reason(service, federation, cast.id),
                differs=is_shared or vote.counted is None or read_choice(ballot, vote.counted) != choice,
            )
            if step.differs and cast is vote.own and not names_commune:
                seat_vote = build_seat_vote(service, federation, ballot, vote.seat)
                if seat_vote.voted_first and not seat_vote.is_lead:
                    step = replace(step, voted_first=True, decided_later=seat_vote.decided_later)
            yield step


def _name_delegate(service: CouncilSource, federation: Council, seat: Membership, key: bytes) -> tuple[str, str]:
    """Return the names of the delegate who signed with `key`, and of their commune."""
    names = PeopleNames(service, federation)
    commune = federation.branch.people[seat].person
    delegate = list_seat_delegates(federation, seat).get(key)
    if delegate is None:
        return names.language.gettext("someone"), names.council(commune)
    return get_delegate_name(service, federation, commune, delegate[0], names), names.council(commune)
