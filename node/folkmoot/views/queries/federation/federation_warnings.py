"""Say what stops a federation's decisions, or could, in the same words for the pages, *Now* and `moot doctor`."""

from collections.abc import Callable, Iterable, Iterator

from folkmoot.engine.context import NodeContext
from folkmoot.engine.councils.lost_epochs import find_lost_epochs
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation.teller_offers import list_doubled_tellers
from folkmoot.formats.i18n.languages import Language
from folkmoot.formats.parsing.answer_days import ANSWER_DAYS, suggest_answer_days
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.federation.federation_margin import FederationMargin, Seats, assess_federation
from folkmoot.views.queries.federation.federation_verdict import Verdict, judge_federation
from folkmoot.views.queries.federation.passed_progress import describe_weak_way
from folkmoot.views.queries.federation.seats import find_seat
from folkmoot.views.queries.federation.tier_count import count_tiers
from folkmoot.views.schemas.federation_margin import FederationMarginAnswer, FederationObstacle, FederationWarning
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.tellers.teller_profiles import TELLER_PROFILES
from folkmoot_protocol.time_units import DAY_SECONDS


def list_federations(service: CouncilSource, council: Council) -> Iterator[tuple[Council, FederationMargin]]:
    """Yield a council if it has seats, then the parents in which it has a seat and whose logs are here."""
    parents = (service.councils[id] for id in sorted(council.head.parents & service.councils.keys()))
    for one in (council, *(parent for parent in parents if find_seat(parent, council.id) is not None)):
        if (margin := assess_federation(service, one)) is not None:
            yield one, margin


def format_seats(names: PeopleNames, margin: FederationMargin, seats: Iterable[bytes]) -> str:
    """Return the names of these seats' councils as a phrase."""
    return names.language.format_list(sorted(names.council(margin.state.seats[seat].council) for seat in seats))


def describe_shortage(names: PeopleNames, margin: FederationMargin) -> FederationWarning | None:
    """Return a warning if a federation is locked, or if silent seats have used up its margin."""
    language = names.language
    name = names.council(margin.state.council)
    lock = margin.lock
    if lock == "unheard":
        message = language.gettext("%(name)s cannot decide any more.", name=name)
        advice = language.gettext(
            "The new counting computers of %(names)s have to be accepted. That takes answers which only count afterwards.",
            names=format_seats(names, margin, margin.unheard),
        )
    elif lock == "quiet":
        message = language.gettext("%(name)s cannot decide unless more communes answer.", name=name)
        advice = language.gettext(
            "Call people in %(names)s. The others are too few even to pause their vote.",
            names=format_seats(names, margin, margin.quiet),
        )
    elif margin.missing and not margin.observed.decides:
        message = language.gettext("%(name)s cannot decide unless more communes answer.", name=name)
        advice = language.gettext(
            "Ask people in %(names)s whether they voted no, or whether too few took part. More time may help.",
            names=format_seats(names, margin, margin.observed.quiet),
        )
        return FederationWarning(kind="answers", message=message, advice=advice)
    elif margin.quiet and margin.observed.spare <= 0:
        message = language.gettext("%(name)s has no commune to spare.", name=name)
        advice = language.gettext(
            "Call people in %(names)s. If they are taking a break, pause their vote while that is still possible.",
            names=format_seats(names, margin, margin.quiet),
        )
    else:
        return None
    return FederationWarning(kind="locked" if lock else "margin", message=message, advice=advice)


def describe_obstacle(names: PeopleNames, verdict: Verdict) -> FederationObstacle | None:
    """Say why a federation cannot decide although enough seats may answer, or return None."""
    language = names.language
    name = names.council(verdict.margin.state.council)
    if verdict.margin.missing_members and verdict.obstacle != "tellers":
        return _describe_missing_members(language, name, verdict.margin)
    if verdict.obstacle is None:
        return None
    seats = format_seats(names, verdict.margin, verdict.seats) if verdict.seats else ""
    if verdict.obstacle == "tellers":
        message = language.gettext("Too few counting computers answer.")
        advice = language.gettext("Ask those who run them. Decisions wait until enough are back.")
    elif verdict.obstacle == "checking":
        message = language.gettext("Contacting the counting computers.")
        if verdict.is_first_contact:
            advice = language.gettext("Some have not been reached from here yet. Check again in a minute.")
        else:
            advice = language.gettext("They answered last time.")
    elif verdict.obstacle == "seats":
        message = language.gettext("%(name)s depends on %(names)s.", name=name, names=seats)
        advice = language.gettext("As seen from here, nothing can be decided there at the moment. Ask people there.")
    else:
        message = language.gettext("%(name)s depends on %(names)s.", name=name, names=seats)
        advice = language.gettext("We cannot see from here whether decisions are possible there. Ask people there.")
    return FederationObstacle(kind=verdict.obstacle, message=message, advice=advice)


def _describe_missing_members(language: Language, name: str, margin: FederationMargin) -> FederationObstacle:
    message = language.gettext("%(name)s has too few members to decide.", name=name)
    advice = language.gettext(
        "Its rules require at least %(number)s. Its delegates can invite more communes.",
        number=margin.state.charter.size.min,
    )
    if margin.state.parents and margin.state.refers:
        note = language.gettext("Our answers to a decision from further up are still passed on.")
        advice = f"{advice} {note}"
    return FederationObstacle(kind="seats", message=message, advice=advice, missing_members=margin.missing_members)


def describe_doubled_tellers(language: Language, name: str) -> FederationWarning:
    """Warn that the member federation `name` supplies more tellers than may fail."""
    message = language.gettext("%(name)s’s computers together can stop or falsify a count.", name=name)
    advice = language.gettext("That ends once four members each supply one counting computer.")
    return FederationWarning(kind="host", message=message, advice=advice)


def list_host_risks(
    local: NodeContext, language: Language, margin: FederationMargin, name_council: Callable[[bytes], str]
) -> Iterator[FederationWarning]:
    """Yield a warning for each computer whose loss would end a federation."""
    state = margin.state
    for seats, host in _group_by_host(local, margin).items():
        # Phones keep no copy of a federation's log, so it is lost with a server that has all of it.
        has_all = seats == margin.voting and all(host in local.network.list_hosts(one) for one in state.listed())
        if not (has_all or margin.is_locked_by_rescue(seats)):
            continue
        names = language.format_list(sorted(name_council(state.seats[seat].council) for seat in seats))
        message = language.gettext("One lost computer could stop %(name)s for good.", name=name_council(state.council))
        if host:
            advice = language.gettext(
                "%(names)s seem to use the same server, %(host)s. Ask its owners about backups, or move some of them elsewhere.",
                names=names,
                host=host,
            )
        else:
            advice = language.gettext(
                "%(names)s seem to count their votes on the same one. Keep backups of it, and move some of them to other computers.",
                names=names,
            )
        yield FederationWarning(kind="host", message=message, advice=advice)


def list_risks(local: NodeContext, names: PeopleNames, margin: FederationMargin) -> Iterator[FederationWarning]:
    """Yield warnings about computers on which too much depends, and about too little time for all tiers."""
    language = names.language
    state = margin.state
    councils = local.service.councils
    name = names.council(state.council)
    rule = state.charter.endorsement
    yield from list_host_risks(local, language, margin, names.council)
    for seat, nodes in list_doubled_tellers(local.service, councils[state.council]):
        if len(nodes) > TELLER_PROFILES[state.profile].f:
            yield describe_doubled_tellers(language, names.council(state.seats[seat].council))
    days = suggest_answer_days(count_tiers(local.service, councils[state.council]))
    if days > ANSWER_DAYS[0] and rule is not None and rule.notice < days * DAY_SECONDS:
        message = language.gettext("%(name)s leaves little time for answers.", name=name)
        advice = language.gettext("Allow %(number)s days, since questions pass through other federations.", number=days)
        yield FederationWarning(kind="time", message=message, advice=advice)


def _group_by_host(local: NodeContext, margin: FederationMargin) -> dict[Seats, str]:
    """Map each group of several seats that have all their tellers on one computer to its domain name, or to ""."""
    by_host: dict[bytes | str, set[bytes]] = {}
    for seat in margin.answering:
        nodes = [node for _, node in margin.state.seats[seat].tellers]
        for host in set.intersection(*(set[bytes | str]([node, *local.network.list_hosts(node)]) for node in nodes)):
            by_host.setdefault(host, set()).add(seat)
    groups = {frozenset(seats) for seats in by_host.values() if len(seats) > 1}
    # An IP address tells members nothing, and may be that of someone's home.
    domains = sorted(host for host in by_host if isinstance(host, str) and ":" not in host and not host[-1].isdigit())
    largest = [seats for seats in sorted(groups, key=sorted) if not any(seats < other for other in groups)]
    return {seats: next((domain for domain in domains if by_host[domain] == seats), "") for seats in largest}


def describe_replacement_risk(local: NodeContext, names: PeopleNames, margin: FederationMargin, child: bytes) -> str:
    """Return a warning if a member council's replacement of tellers by signatures could lock the federation, or "".

    The councils that share its host are expected to replace theirs too.
    """
    own = frozenset(seat for seat, link in margin.state.seats.items() if link.council == child)
    replacing = own.union(*(one for one in _group_by_host(local, margin) if one & own))
    councils = local.service.councils
    by_ballot = own if _would_ballot_accept(councils[margin.state.council], councils[child]) else frozenset()
    if not margin.is_locked_by_rescue(replacing, by_ballot):
        return ""
    return names.language.gettext(
        "This could stop %(name)s for good: too few communes may be left to accept our new counting computers. If the old one or a backup of it exists, let it hand over instead.",
        name=names.council(margin.state.council),
    )


def _would_ballot_accept(parent: Council, child: Council) -> bool:
    """Return whether a parent's ballot could accept new tellers for which a member council's members sign now."""
    if not parent.charter.behaviour.ballots_accept_rescues or child.head.seats:
        return False
    return find_lost_epochs(parent, child) is None


def build_federation_margins(local: NodeContext, council: Council) -> list[FederationMarginAnswer]:
    """Build the API's answer for each of `list_federations`."""
    return [
        FederationMarginAnswer(
            council=format_operation_id(parent.id),
            name=names.council(parent.id),
            voting=len(margin.voting),
            answering=len(margin.observed.answering),
            needed=margin.needed,
            spare=margin.observed.spare,
            lock=margin.lock,
            tiers=count_tiers(local.service, parent),
            warnings=list(filter(None, [describe_shortage(names, margin), *list_risks(local, names, margin)])),
            if_replaced=describe_replacement_risk(local, names, margin, council.id) or None,
            obstacle=describe_obstacle(names, judge_federation(local, margin, local.service.councils.keys())),
            advice_only=describe_weak_way(local.service, council, parent),
        )
        for parent, margin in list_federations(local.service, council)
        for names in [PeopleNames(local.service, parent)]
    ]
