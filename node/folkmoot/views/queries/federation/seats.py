"""The links of a council to others, as the API shows them: member councils, applicants and parent councils."""

from collections.abc import Iterable, Iterator, Sequence

from folkmoot.engine.context import Network
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation.parent_councils import list_parent_addresses
from folkmoot.engine.p2p.peer_connections import KnownPeer
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.messages.federation.admission_terms import list_admission_terms
from folkmoot.views.messages.federation.application_status import describe_application
from folkmoot.views.messages.federation.referrals import find_waiting
from folkmoot.views.messages.federation.rival_histories import index_rival_warnings
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.federation.applicant_codes import find_own_code
from folkmoot.views.queries.federation.federation_margin import (
    assess_federation,
    suggest_ballot_days,
    takes_rescue_ballot,
)
from folkmoot.views.queries.federation.mandates import get_delegate_name, has_had_seat
from folkmoot.views.queries.federation.rescue_ballots import list_belief_ballots
from folkmoot.views.queries.federation.unheard_seats import (
    find_dead_end,
    find_split_parents,
    is_reported,
    is_split,
    list_believable_epochs,
    list_unbelieving_parents,
)
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot.views.schemas.seats import (
    ApplicationAnswer,
    ArrivedAnswer,
    BranchLine,
    CarriageRefused,
    ParentAnswer,
    SeatAnswer,
    SeatRival,
    SeatsAnswer,
)
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.federation.carried_epochs import CarriedEpochPool
from folkmoot_protocol.council.federation.epochs_to_carry import count_missing_epochs
from folkmoot_protocol.council.federation.seats import find_applicant
from folkmoot_protocol.council.membership.roll import SeatStatus
from folkmoot_protocol.council.operations.seats import Apply, Believe, SeatChild
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id
from folkmoot_protocol.light_client.epoch_link import EpochLink
from folkmoot_protocol.light_client.roll import MAX_PEOPLE


def build_seats(service: CouncilSource, council: Council, network: Network | None = None) -> SeatsAnswer:
    """Build the API's answer about a council's member councils, the councils that apply to join it, and its parents.

    network: used to find out which versions of the protocol's rules the applicants' nodes lack; None to skip that.
    """
    names = PeopleNames(service, council)
    head = council.head
    warnings = index_rival_warnings(council, names)
    applications = list_applications(service, council, names, network)
    arrived = service.seat_applications.list_waiting(council)
    return SeatsAnswer(
        council=format_operation_id(council.id),
        seats=sorted(
            [_build_seat(service, council, names, seat, warnings.get(seat)) for seat in head.seats],
            key=lambda answer: (answer.since, answer.name.casefold(), answer.seat),
        ),
        applications=applications,
        parents=list_parents(service, council, names),
        people=sum(1 for member in head.members.values() if member.seat is None),
        arrived=[
            ArrivedAnswer(
                council=format_operation_id(application.link.council),
                name=application.name,
                people=application.link.people,
                time=application.time,
                lacks=None if network is None else list_missing_rules(service, council, application.link, network),
            )
            for application in arrived
        ],
        admission_terms=list_admission_terms(council, names) if applications or arrived else [],
    )


def _build_seat(
    service: CouncilSource, council: Council, names: PeopleNames, seat: bytes, history_warning: str | None
) -> SeatAnswer:
    link = council.head.seats[seat]
    member = council.head.members[Membership(seat)]
    assert member.seat is not None
    child = service.councils.get(link.council)
    beliefs = [Believe(seat, epoch) for epoch in list_believable_epochs(council, seat)]
    margin = assess_federation(service, council) if beliefs else None
    days = (suggest_ballot_days(council, one) for one in beliefs if takes_rescue_ballot(council, margin, one))
    votes = (ballot.id for ballot, effect in list_belief_ballots(service, council, seat) if effect in beliefs)
    return SeatAnswer(
        seat=format_operation_id(seat),
        council=format_operation_id(link.council),
        name=names.member(member).name,
        people=link.people,
        epoch=link.number,
        since=member.since,
        suspended=member.seat.suspended,
        reviews=is_reviewer(council, link.council),
        delegates=_list_delegate_names(service, council, names, seat),
        until=member.seat.until,
        speaks=bool(member.devices) and member.seat.speaks(service.clock()),
        sole=link.sole,
        here=child is not None and service.may_read(child, service.node),
        behind=None if child is None else count_missing_epochs(council, child, seat),
        rivals=[
            SeatRival(number=links[0].number, digests=[rival.digest.hex() for rival in links])
            for links in council.fold.seats.rivals(seat)
        ],
        refused=_list_rejected_epoch_copies(service, council, names, seat),
        replaced=[one.epoch.hex() for one in beliefs],
        split=is_split(service, council, seat),
        history_warning=history_warning,
        vote_days=next(days, None),
        vote=next(map(format_operation_id, votes), None),
    )


def _list_replacing_epochs(pool: CarriedEpochPool, accepted: bytes | None, end: bytes | None) -> list[str]:
    """Return the hex digests of the epochs in which another council's members replaced its tellers.

    pool: the epochs of that council that were copied into this council's log and have not been applied yet.
    accepted: the digest of the epoch that this council has already accepted, which is left out.
    end: the digest of an epoch at which the application is stuck. Only those that resume it can then help.
    """
    useful = (digest for digest, (link, _) in pool.links.items() if end is None or end in link.resumes)
    return [digest.hex() for digest in sorted(useful) if pool.replaces(digest) and digest != accepted]


def _list_rejected_epoch_copies(
    service: CouncilSource, council: Council, names: PeopleNames, seat: bytes
) -> list[CarriageRefused]:
    """List the rejected attempts to copy a member council's signed states (epochs) into this log, the latest first.

    seat: that council's membership in this one.
    """
    rejections = []
    for id, target in council.fold.seats.vain.items():
        envelope = service.find_envelope(council.id, id) if target == seat else None
        refusal = council.without_effect.get(id)
        if envelope is not None and refusal is not None:
            rejections.append(
                CarriageRefused(
                    operation=format_operation_id(id),
                    by=names.person(council.membership_of(id), envelope.operation.author),
                    time=envelope.operation.time,
                    rule=refusal.rule,
                    why=refusal.message,
                )
            )
    return sorted(rejections, key=lambda row: (-row.time, row.operation))


def _list_delegate_names(service: CouncilSource, parent: Council, names: PeopleNames, seat: bytes) -> list[str]:
    """Return the names of a member council's delegates in `parent`. Empty if they can no longer vote.

    The names are those used in the member council itself, if its log is on this node.

    names: those of `parent`.
    seat: the member council's membership there.
    """
    link = parent.head.seats[seat]
    mandate = link.mandates.get(parent.id)
    has_no_key = not parent.head.members[Membership(seat)].devices
    delegates = () if mandate is None or has_no_key or service.clock() > mandate.until else mandate.delegates
    return [get_delegate_name(service, parent, link.council, person, names) for person, _ in delegates]


def is_common_council(council: Council) -> bool:
    """Return whether a council has, or is meant to have, councils as members. It then invites councils, not people."""
    return bool(council.head.seats) or council.charter.template == "federation"


def list_missing_rules(service: CouncilSource, council: Council, link: EpochLink, network: Network) -> list[str] | None:
    """Return the rule versions in this council's charter that another council's nodes do not support.

    If these nodes run different versions, the most capable one counts. None if this node has never been connected to
    any of them.

    link: an epoch of the other council, which lists its nodes.
    """
    return _find_missing_rules(service, link, network.list_known_peers(), council.charter.rules)


def list_outdated_seats(
    service: CouncilSource, council: Council, network: Network, rules: Sequence[str]
) -> list[bytes]:
    """List the ids of the member councils that are not known to have a node which supports these rule versions."""
    peers = network.list_known_peers()
    links = council.head.seats.values()
    return [link.council for link in links if _find_missing_rules(service, link, peers, rules) != []]


def _find_missing_rules(
    service: CouncilSource, link: EpochLink, peers: Iterable[KnownPeer], rules: Sequence[str]
) -> list[str] | None:
    nodes = {*link.nodes, *(node for _, node in link.tellers)}
    if service.node in nodes:
        return []
    peer_rules = [set(peer.rules) for peer in peers if peer.peer in nodes and peer.rules is not None]
    return min((sorted(set(rules) - supported) for supported in peer_rules), key=len, default=None)


def list_applications(
    service: CouncilSource, council: Council, names: PeopleNames, network: Network | None = None
) -> list[ApplicationAnswer]:
    """List the councils that apply to become members and could be admitted, the earliest first."""
    pending = council.pending()
    seated = {link.council for link in council.head.seats.values()}
    groups = group_twins(council)
    motion_ids = dict[bytes, list[str]]()
    support = dict[str, int]()
    for motion in sorted(groups.pending, key=lambda motion: motion.id):
        if isinstance(motion.effect, SeatChild):
            motion_ids.setdefault(motion.effect.application, []).append(format_operation_id(motion.id))
            support[format_operation_id(motion.id)] = len(council.count(motion).yes)
    warnings = index_rival_warnings(council, names) if pending.carried else {}
    answers = []
    for id in sorted(pending.carried):
        link = find_applicant(pending, id)
        if link is None or link.council in seated:
            continue
        envelope = service.find_envelope(council.id, id)
        assert envelope is not None  # Pending applications are always in the log.
        body = Apply(**{"letter": None, **envelope.operation.body})
        waiting = find_waiting(council, SeatChild(id))
        end = find_dead_end(council, pending.carried[id], link)
        answers.append(
            ApplicationAnswer(
                application=format_operation_id(id),
                council=format_operation_id(link.council),
                name=names.council(link.council),
                people=link.people,
                epoch=link.number,
                belongs=council.id in link.parents and end is None,
                letter=attachment_text(service, council, id, body.letter),
                by=names.person(council.membership_of(id)),
                time=envelope.operation.time,
                motions=motion_ids.get(id, []),
                waits=None if waiting is None else waiting.subject.hex(),
                replaced=_list_replacing_epochs(pending.carried[id], pending.believed.get(id), end),
                had_seat=link.council in pending.gone,
                ended_at=None if end is None else end.hex(),
                history_warning=warnings.get(id),
                lacks=None if network is None else list_missing_rules(service, council, link, network),
            )
        )
    answers.sort(key=lambda answer: (answer.time, answer.application))
    # Members who are apart each enter the same council's application. Everyone is led to the best supported one.
    by_support = sorted(answers, key=lambda answer: -max((support[id] for id in answer.motions), default=0))
    best = {
        answer.council: answer
        for answer in reversed(by_support)
        if answer.belongs and any(not groups.is_variant(parse_operation_id(motion)) for motion in answer.motions)
    }
    believed = (answer for answer in answers if parse_operation_id(answer.application) in pending.believed)
    best |= {answer.council: answer for answer in believed if answer.belongs}
    best |= {answer.council: answer for answer in answers if answer.waits is not None}
    for answer in answers:
        if answer.belongs:
            best.setdefault(answer.council, answer)
    for answer in reversed(answers):
        if answer.ended_at is not None:
            best.setdefault(answer.council, answer)
    # A replayed application must not hide that the council's own is stuck.
    stuck = [one for one in {answer.council: answer for answer in answers}.values() if one.ended_at is not None]
    return [one for one in answers if best.get(one.council, one) is one or one.replaced or one in stuck]


def list_parents(service: CouncilSource, council: Council, names: PeopleNames) -> list[ParentAnswer]:
    """List the councils of which `council` is a member, each with its name and the state of that membership."""
    addresses = list_parent_addresses(service, council) if council.head.parents else {}
    unbelieving = list_unbelieving_parents(service, council)
    split = find_split_parents(service, council)
    answers = []
    for id in sorted(council.head.parents):
        parent = service.councils.get(id)
        seat = None if parent is None else find_seat(parent, council.id)
        member = None if parent is None or seat is None else parent.head.members[Membership(seat)]
        reported = service.seat_applications.find_report(service.councils, id, council.id)
        answers.append(
            ParentAnswer(
                council=format_operation_id(id),
                name=names.council(id),
                here=parent is not None and service.may_read(parent, service.node),
                way=id in addresses,
                seat=None if seat is None else format_operation_id(seat),
                behind=None if parent is None or seat is None else count_missing_epochs(parent, council, seat),
                lost=parent is not None and seat is None and has_had_seat(parent, council.id),
                unbelieved=id in unbelieving,
                split=id in split,
                codes=unbelieving.get(id),
                unreported=id in unbelieving and not is_reported(service, council, id),
                code=find_own_code(council, id) if seat is None else None,
                is_admitted=seat is not None or (reported is not None and reported.report.stage == "admitted"),
                application=describe_application(names, council.id, id) if seat is None else None,
                suspended=member is not None and member.seat is not None and member.seat.suspended,
                reviews=is_reviewer(parent, council.id),
            )
        )
    return answers


def find_seat(parent: Council, child: bytes) -> bytes | None:
    """Return the membership of the council `child` in the council `parent`. None if it has none."""
    return next((seat for seat, link in parent.head.seats.items() if link.council == child), None)


def list_council_tree(service: CouncilSource) -> list[BranchLine]:
    """List all councils that this node knows, as trees of councils and their member councils."""
    children = {link.council for council in service.councils.values() for link in council.head.seats.values()}
    roots = [council for id, council in service.councils.items() if id not in children]
    # Councils with seats in each other form a cycle that has no root. The loop below still shows each of them once.
    shown: set[bytes] = set()
    trees = [_build_branch(service, council, None, None, shown) for council in sorted(roots, key=_get_sort_key)]
    for council in sorted(service.councils.values(), key=_get_sort_key):
        if council.id not in shown:
            trees.append(_build_branch(service, council, None, None, shown))
    return trees


def _get_sort_key(council: Council) -> tuple[str, bytes]:
    return council.charter.name.casefold(), council.id


def _build_branch(
    service: CouncilSource, council: Council, parent: Council | None, seat: bytes | None, shown: set[bytes]
) -> BranchLine:
    """Build the tree of a council and its member councils. The council's log has to be on this node.

    seat: the council's membership in `parent`.
    shown: the ids of the councils already in the tree, whose member councils are not listed again.
    """
    is_new = council.id not in shown
    shown.add(council.id)
    members = council.head.members.values()
    persons = sum(member.seat is None for member in members)
    seats = list(_list_child_branches(service, council, shown)) if is_new else []
    if is_new:  # A council's log can be ahead of what its parent has recorded, and the total has to match the rows.
        below = sum(line.people or 0 for line in seats if not line.suspended)
    else:
        below = sum(_count_people(member.seat) for member in members if member.seat is not None)
    return BranchLine(
        council=format_operation_id(council.id),
        name=PeopleNames(service, council).council(council.id),
        people=min(MAX_PEOPLE, persons + below),
        epoch=council.head.number,
        here=service.may_read(council, service.node),
        suspended=parent is not None and seat is not None and is_suspended(parent, seat),
        reviews=is_reviewer(parent, council.id),
        delegates=[]
        if parent is None or seat is None
        else _list_delegate_names(service, parent, PeopleNames(service, parent), seat),
        members=persons,
        seats=seats,
        recorded=None if parent is None or seat is None else parent.head.seats[seat].people,
    )


def _count_people(seat: SeatStatus) -> int:
    """Return how many people a member council represents here, as it reports itself. 0 while it is suspended."""
    return 0 if seat.suspended else seat.people or 0


def _list_child_branches(service: CouncilSource, council: Council, shown: set[bytes]) -> Iterator[BranchLine]:
    names = PeopleNames(service, council)
    for seat, link in sorted(
        council.head.seats.items(), key=lambda pair: (names.council(pair[1].council).casefold(), pair[0])
    ):
        child = service.councils.get(link.council)
        if child is not None:
            yield _build_branch(service, child, council, seat, shown)
            continue
        yield BranchLine(
            council=format_operation_id(link.council),
            name=names.council(link.council),
            people=link.people,
            epoch=link.number,
            here=False,
            suspended=is_suspended(council, seat),
            reviews=is_reviewer(council, link.council),
            delegates=_list_delegate_names(service, council, names, seat),
            members=0,
            seats=[],
            recorded=link.people,
        )


def is_suspended(parent: Council, seat: bytes) -> bool:
    """Return whether the member council with this membership in `parent` is suspended."""
    member = parent.head.members[Membership(seat)]
    return member.seat is not None and member.seat.suspended


def is_reviewer(parent: Council | None, child: bytes) -> bool:
    """Return whether the charter of `parent` appoints the council `child` to review the texts that `parent` adopts."""
    return parent is not None and parent.charter.check is not None and parent.charter.check.id == child
