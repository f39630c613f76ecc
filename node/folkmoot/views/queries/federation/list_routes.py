"""Find the way by which a council's lists reach a ballot above that takes tallies (docs/protocol.md, 7.14).

A *list* is an answer to a question with options, such as ticks, grades or a ranking.
"""

from typing import NamedTuple

from folkmoot.engine.councils.passed_questions import shares_debate
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation.questions_above import list_receiving_parents, sends_tallies
from folkmoot.views.queries.federation.instructions import own_instruction
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.teller_tasks.recounts import compute_closing_time
from folkmoot_protocol.council.voting.ballot import Ballot


class ListRoute(NamedTuple):
    """How the lists of `home` reach `ballot` of `origin`.

    parents: the direct parents that take them, `origin` first if it is one. Each needs an answer of its own.
    """

    home: Council
    origin: Council
    ballot: Ballot
    parents: tuple[Council, ...]

    @property
    def key(self) -> tuple[bytes, bytes]:
        """The ids that an answer for the first parent names."""
        return self.parents[0].id, self.ballot.id

    @property
    def is_direct(self) -> bool:
        """Whether `home` has a seat of its own in the ballot."""
        return self.parents[0] is self.origin

    @property
    def is_tallied(self) -> bool:
        """Whether `home` sends a tally. Otherwise its decision, its lead or its delegate answers."""
        return sends_tallies(self.home) or self.key in self.home.head.tallies  # It outlasts a loss of members.

    @property
    def closing(self) -> int:
        """The members' deadline, ms."""
        return compute_closing_time(self.origin, self.ballot)


def find_list_route(service: CouncilSource, home: Council, ballot: Ballot) -> ListRoute | None:
    """Return the way to a ballot above, which may have ended. None unless it takes tallies, and they can get there.

    The members only answer beyond their parent if they may read the question.
    """
    origin = service.councils.get(ballot.council)
    if origin is None:
        return None
    parents = [service.councils[id] for id in list_receiving_parents(service.councils, home, ballot)]
    direct = [one for one in parents if one is origin]
    middles = [one for one in parents if one is not origin and shares_debate(origin)]
    passing = [one for one in middles if not has_overruled(one, ballot)]
    if not direct and not passing:  # Members can still read what they have sent.
        passing = [one for one in middles if not home.head.seats and (one.id, ballot.id) in home.head.tallies]
    return ListRoute(home, origin, ballot, (*direct, *passing)) if direct or passing else None


def find_tally_route(service: CouncilSource, home: Council, ballot: Ballot) -> ListRoute | None:
    """Do as `find_list_route`, but return None unless `home` sends a tally."""
    route = find_list_route(service, home, ballot) if sends_tallies(home) or home.head.tallies else None
    return route if route is not None and route.is_tallied else None


def list_tally_steps(service: CouncilSource, route: ListRoute) -> list[ListRoute]:
    """List a route, and then that of each middle tier which passes its lists on."""
    steps = [route]
    while not steps[-1].is_direct:
        onward = find_tally_route(service, steps[-1].parents[0], route.ballot)
        if onward is None or any(one.home is onward.home for one in steps):
            break
        steps.append(onward)
    return steps


def find_question_route(service: CouncilSource, home: Council, question: bytes) -> ListRoute | None:
    """Do as `find_list_route` for the id of a ballot."""
    ballots = (one.ballot_box.ballots.get(question) for one in list_councils_above(service, home))
    return next((find_list_route(service, home, one) for one in ballots if one is not None), None)


def find_answer_route(service: CouncilSource, home: Council, effect: object) -> ListRoute | None:
    """Return the route of the question that `effect` answers with one choice, through the parent that it names."""
    if not isinstance(effect, Instruct) or [part == whole for part, whole, _ in effect.split] != [True]:
        return None
    route = find_question_route(service, home, effect.ballot)
    named = () if route is None else tuple(one for one in route.parents if one.id == effect.parent)
    return route._replace(parents=named) if route is not None and named else None


def list_running_routes(service: CouncilSource, home: Council) -> list[ListRoute]:
    """List the ways to all uncounted ballots above that the members of `home` answer with lists."""
    ballots = (one for council in list_councils_above(service, home) for one in council.ballot_box.running.values())
    return [route for one in ballots if (route := find_list_route(service, home, one)) is not None]


def list_councils_above(service: CouncilSource, home: Council) -> list[Council]:
    """List the councils in all tiers above `home` whose logs are here, the nearest first."""
    found = [home]
    for child in found:  # The list grows meanwhile.
        parents = (service.councils[id] for id in sorted(child.head.parents & service.councils.keys()))
        found += [one for one in parents if one not in found]
    return found[1:]


def has_overruled(middle: Council, ballot: Ballot) -> bool:
    """Return whether a middle tier's delegates have decided its vote, and its members cannot overrule them."""
    return not middle.head.refers and any(own_instruction(middle, id, ballot.id) for id in middle.head.parents)
