"""Find who holds a federation's posts: the winners of each post's last decided election."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from typing import NamedTuple
from weakref import WeakKeyDictionary

from folkmoot.engine.councils.history_index import list_entries
from folkmoot.engine.councils.passed_questions import shares_debate
from folkmoot.engine.councils.post_elections import read_post_election
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.parsing.elections import count_ticks
from folkmoot.formats.parsing.post_marks import PostCandidate
from folkmoot.support.name_matching import normalized_name
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_results import find_epoch_effect
from folkmoot.views.queries.federation.councils_above import find_ballot_above, has_current_log
from folkmoot.views.queries.federation.departures import date_epoch, list_followed_tiers
from folkmoot.views.queries.outcomes.setbacks import find_vote_setback
from folkmoot.views.schemas.posts import PostAnswer, PostHolder, PostResult
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.ids import format_operation_id


class _Term(NamedTuple):
    """A decided election. Of two that overlap, the one that sorts later stands. Times are in ms.

    epoch: the number of the one that recorded the result.
    time: when the result was signed.
    """

    epoch: int
    deadline: int
    ballot: bytes
    time: int
    post: str
    winners: list[PostCandidate]


@dataclass(slots=True)
class _Index:
    """A council's decided elections by the normalized name of their post, in order.

    entries_read: how many of the council's `decision` entries they cover.
    """

    entries_read: int = 0
    terms: dict[str, list[_Term]] = field(default_factory=dict)


_INDEXES = WeakKeyDictionary[Council, _Index]()


def list_posts(service: CouncilSource, home: Council, end: int | None = None) -> list[PostAnswer]:
    """List the filled posts of a council, and then those of the federations above that its members may know.

    end: a time in ms, to get the holders just before it; None for the present ones.
    """
    above = {
        tier.council.id: tier.council
        for tier in list_followed_tiers(service, home)
        if has_current_log(service, tier.council.id) and (tier.until is None or (end is not None and end <= tier.until))
    }
    return [post for council in (home, *above.values()) for post in list_posts_in(service, council, home, end)]


def list_posts_in(service: CouncilSource, council: Council, home: Council, end: int | None = None) -> list[PostAnswer]:
    """List by name the filled posts of one federation that the members of `home` may know.

    end: as in `list_posts`.
    """
    terms = [one for one in _list_last_terms(service, council, end) if one.winners and _may_read(home, council, one)]
    if not terms:
        return []
    names = PeopleNames(service, council)
    seated = _list_seated(council, end)
    return [
        PostAnswer(
            post=term.post,
            council=format_operation_id(council.id),
            council_name=collapse_spaces(council.charter.name),
            holders=_build_holders(names, term.winners, seated),
            ballot=format_operation_id(term.ballot),
            time=term.time,
        )
        for term in terms
    ]


def find_post(service: CouncilSource, council: Council, name: str) -> PostAnswer | None:
    """Return a federation's own post of this name, or None if no one holds it."""
    posts = list_posts_in(service, council, council)
    return next((one for one in posts if normalized_name(one.post) == normalized_name(name)), None)


def build_post_result(service: CouncilSource, council: Council, ballot: Ballot) -> PostResult | None:
    """Return what an election did to its post. None for other ballots, and until an epoch has recorded the result."""
    election = None if find_epoch_effect(council, ballot) is None else read_post_election(service, ballot)
    if election is None:
        return None
    terms = _index_terms(service, council).get(normalized_name(election.post), [])
    term = next((one for one in reversed(terms) if one.ballot == ballot.id), None)
    if term is None:
        return PostResult(election.post, "unchanged", [])
    winners = _build_holders(PeopleNames(service, council), term.winners, _list_seated(council, None))
    return PostResult(election.post, "current" if term is terms[-1] else "replaced", winners)


def find_post_result(service: CouncilSource, home: Council, id: bytes) -> PostResult | None:
    """Return `build_post_result` for a ballot in `home` or above it. None if its members may not read that ballot."""
    ballot = home.ballot_box.ballots.get(id) or find_ballot_above(service, home, id)
    return None if ballot is None else build_post_result(service, service.councils[ballot.council], ballot)


def _list_last_terms(service: CouncilSource, council: Council, end: int | None) -> Iterator[_Term]:
    for _, terms in sorted(_index_terms(service, council).items()):
        if term := next((one for one in reversed(terms) if end is None or one.time < end), None):
            yield term


def _may_read(home: Council, council: Council, term: _Term) -> bool:
    if council is home or shares_debate(council):
        return True
    return any(member.person == home.id for member in council.ballot_box.ballots[term.ballot].roll.values())


def _list_seated(council: Council, end: int | None) -> set[bytes]:
    """Return the ids of the councils that had a seat just before `end`, or that have one now if that is None."""
    number = council.head.number
    while end is not None and number > 0 and date_epoch(council, number) >= end:
        number -= 1
    return {seat.council for seat in council.branch.links[number].seats.values()}


def _build_holders(names: PeopleNames, winners: Iterable[PostCandidate], seated: set[bytes]) -> list[PostHolder]:
    return [
        PostHolder(one.name, format_operation_id(one.commune), names.council(one.commune), one.commune not in seated)
        for one in winners
    ]


def _index_terms(service: CouncilSource, council: Council) -> dict[str, list[_Term]]:
    """Return `_Index.terms`. A recorded result never changes, so each is read only once."""
    index = _INDEXES.setdefault(council, _Index())
    for epoch, entry in list_entries(council, "decision")[index.entries_read :]:
        ballot = council.ballot_box.ballots.get(entry.get("ballot", b""))
        if ballot is not None and (term := _read_term(service, council, ballot, epoch)):
            terms = index.terms.setdefault(normalized_name(term.post), [])
            terms.append(term)
            terms.sort()
        index.entries_read += 1
    return index.terms


def _read_term(service: CouncilSource, council: Council, ballot: Ballot, epoch: int) -> _Term | None:
    """Return None unless a recorded ballot is an election to a post, and decided something."""
    election = read_post_election(service, ballot)
    if election is None or ballot.final is None or find_vote_setback(service, council, ballot) is not None:
        return None
    result = read_decision(ballot.final.record)["result"]
    winners = election.list_winners(result["elected"])
    votes = count_ticks(result)
    # The count gives a tie to the option for no one, but it takes a majority to empty a post.
    is_emptied = bool(votes) and all(one.no > one.yes for one in votes)
    if not winners and not is_emptied:
        return None
    return _Term(epoch, ballot.body.deadline, ballot.id, ballot.final.time, election.post, winners)
