"""Councils as the API shows them: their states, their rules, invitations, and requests to join."""

from collections.abc import Mapping, Set

from msgspec.structs import replace

from folkmoot.engine.context import Network, NodeContext
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.home.config import Config
from folkmoot.engine.serialization.invitation_ticket import MAX_NODES, select_addresses
from folkmoot.formats.i18n.languages import TERMINAL_LANGUAGE
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.discussion.attachments import signed_at
from folkmoot.views.messages.effects import build_effects
from folkmoot.views.messages.federation.referrals import find_waiting
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.readers import describe_other_readers
from folkmoot.views.queries.federation.deciding_delegates import name_deciding_federation
from folkmoot.views.queries.federation.post_holders import list_posts
from folkmoot.views.queries.federation.vote_time import suggest_vote_days
from folkmoot.views.queries.members.repeated_requests import find_shown_request, group_open_requests
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot.views.queries.readers import find_readers
from folkmoot.views.queries.tellers.paused_teller import describe_resuming
from folkmoot.views.queries.tellers.seals import compute_council_seal
from folkmoot.views.queries.tellers.teller_alarm import are_epochs_withheld, list_alarming_ballots
from folkmoot.views.queries.tellers.teller_silence import list_untried_nodes
from folkmoot.views.queries.tellers.tellers import has_abandoned_teller, list_tellers
from folkmoot.views.schemas import (
    CharterAnswer,
    CouncilAnswer,
    CouncilLine,
    EpochAnswer,
    InvitationAnswer,
    ListedNode,
    MemberAnswer,
    OfficeAnswer,
    RequestAnswer,
    RivalAnswer,
)
from folkmoot_protocol.council.charter import KNOWN_RULES, TELLER_PROFILES
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.branch import BranchEpoch, read_epoch_claim
from folkmoot_protocol.council.epoch.state import EpochState
from folkmoot_protocol.council.operations.kinds import Admit
from folkmoot_protocol.ids import format_did_key, format_node_key, format_operation_id, parse_node_key
from folkmoot_protocol.log.operation import decode_envelope


def format_put_away_key(council: bytes) -> str:
    """Return the database key of the flag that hides a council from this node's list of councils.

    Hiding a council changes nothing in the council itself.
    """
    return f"put-away:{council.hex()}"


def build_council_line(service: CouncilSource, council: Council) -> CouncilLine:
    """Summarize a council for the API's lists: its id, name, purpose, size, and whether this node may still read it."""
    head = council.head
    return CouncilLine(
        council=format_operation_id(council.id),
        name=collapse_spaces(head.charter.name),
        purpose=head.charter.purpose,
        epoch=head.number,
        members=len(head.members),
        forming=head.forming,
        operations=len(council),
        current=service.may_read(council, service.node),
        reads=_is_only_reader(service, council),
        put_away=council.charter.chooses or service.load_fact(format_put_away_key(council.id)) is not None,
        stray=has_abandoned_teller(council),
        alarm=bool(list_alarming_ballots(council)),
        federation=name_deciding_federation(council),
    )


def list_unsynced_councils(local: NodeContext) -> list[str]:
    """Return the ids for `NodeAnswer.unsynced`."""
    councils = local.service.councils
    node = local.service.node
    behind = {
        id
        for id, council in councils.items()
        if id not in local.arrival_counts.synced_at
        and local.service.may_read(council, node)
        and council.head.entitled() - {node}
    }
    # Questions come from a parent's log, and instructions and recalls from a member council's.
    above = {parent for id in behind for parent in councils[id].head.parents}
    return [
        format_operation_id(id)
        for id, council in councils.items()
        if id in behind or id in above or not behind.isdisjoint(council.head.parents)
    ]


def _is_only_reader(service: CouncilSource, council: Council) -> bool:
    """Return whether this node may read `council`'s log only as a node of one of its member councils.

    False if the node is also a teller of `council`, or belongs to a person who is a direct member of it.
    """
    people = [member for member in council.head.members.values() if member.seat is None]
    own_nodes = {teller.node for teller in council.head.tellers}.union(*(member.nodes for member in people))
    is_below = service.node in council.head.carriers() or council.id in service.own_passes.list_borrowed()
    return service.node not in own_nodes and is_below


def build_council_answer(
    service: CouncilSource,
    council: Council,
    connected: Set[bytes],
    silence_reason: str | None,
    clock_problems: Mapping[bytes, str | None],
    waiting: int = 0,
    *,
    digest: bool = False,
) -> CouncilAnswer:
    """Return a council's overview for the API: its name, size, offices, tellers, and any problems with its log.

    connected: the nodes that this node is connected to.
    silence_reason: why this node's teller, which counts votes, is not signing; None if it is.
    clock_problems: a teller's key -> what is wrong with that teller's clock.
    waiting: how many received operations are still missing their dependencies.
    digest: whether to include the digest of the council's state.
    """
    head = council.head
    names = PeopleNames(service, council)
    suspended = [member for member in head.members.values() if member.seat is not None and member.seat.suspended]
    teller_nodes = {teller.node for teller in head.tellers}
    former = tuple(teller for teller in head.former if teller.node not in teller_nodes)
    return CouncilAnswer(
        seal=compute_council_seal(council),
        council=format_operation_id(council.id),
        name=collapse_spaces(head.charter.name),
        purpose=head.charter.purpose,
        template=head.charter.template,
        visibility=head.charter.visibility,
        epoch=head.number,
        epoch_digest=head.digest.hex(),
        members=len(head.members),
        smallest=head.charter.size.min,
        can_lower_minimum=head.forming and head.charter.behaviour.one_door,
        largest=head.charter.size.max,
        forming=head.forming,
        absent=sum(member.absent for member in head.members.values()) - len(suspended),
        suspended=len(suspended),
        operations=len(council),
        heads=len(council.heads()),
        state_digest=council.digest().hex() if digest else "",
        profile=head.profile,
        tellers=list_tellers(service, council, names, head.tellers, connected, silence_reason, clock_problems),
        tellers_digest=council.coming().tellers_digest().hex(),
        offices=list_offices(service, council),
        posts=list_posts(service, council),
        rivals=service.count_new_rivals(council.id),
        baseless=_describe_baseless_epoch(service, council),
        outdated=_describe_unknown_rules(service, council),
        waiting=waiting,
        lacking=len(service.list_missing_attachments(council.id)),
        quorum=TELLER_PROFILES[head.profile].q,
        former=list_tellers(service, council, names, former, connected, silence_reason, clock_problems),
        out_of_term=[format_operation_id(ballot.id) for ballot in list_alarming_ballots(council)],
        withheld=are_epochs_withheld(council),
    )


def build_council_for_node(local: NodeContext, council: Council, *, digest: bool = False) -> CouncilAnswer:
    """Return a council's overview for the API: its name, size, offices and tellers.

    The running node `local` adds which tellers are connected, whose clocks are wrong, and why its own is not signing.

    digest: whether to include the digest of the council's state.
    """
    silence_reason = local.teller.find_silence_reason(council.id, PeopleNames(local.service, council).node)
    waiting = local.arrival_counts.count_waiting(council)
    clock_problems = {
        teller.key: local.teller.find_clock_problem(council.id)
        if teller.key == local.service.teller
        else local.teller.clocks.describe_peer_offset(teller.node)
        for teller in council.head.tellers
    }
    answer = build_council_answer(
        local.service,
        council,
        local.network.list_connected_peers(),
        silence_reason,
        clock_problems,
        waiting,
        digest=digest,
    )
    tellers = [replace(one, advice=describe_resuming(local, council)) if one.silent else one for one in answer.tellers]
    untried = set(map(format_node_key, list_untried_nodes(local)))
    return replace(
        answer,
        tellers=[replace(one, untried=one.peer in untried) for one in tellers],
        former=[replace(one, untried=one.peer in untried) for one in answer.former],
    )


def _describe_baseless_epoch(service: CouncilSource, council: Council) -> str | None:
    number = service.find_baseless_epoch(council.id)
    if number is None:
        return None
    return (
        f"its tellers signed an epoch {number} that does not follow from the log here, so this node does not accept it: "
        "they are dishonest, or use another version of Folkmoot"
    )


def _describe_unknown_rules(service: CouncilSource, council: Council) -> str | None:
    rules = service.find_unknown_rules(council.id)
    if rules is None:
        return None
    return f"its members chose rules that this node does not support ({rules}), so decisions made under them are missing here"


def list_offices(service: CouncilSource, council: Council, state: EpochState | None = None) -> list[OfficeAnswer]:
    """List the offices by name, with their holders.

    state: the state to read; None for the current one.
    """
    names = PeopleNames(service, council)
    return [
        OfficeAnswer(collapse_spaces(office), [names.person(holder) for holder in holders])
        for office, holders in sorted((state or council.head).offices.items())
    ]


def list_members(service: CouncilSource, council: Council) -> list[MemberAnswer]:
    """List the members by the time at which they joined, then by name."""
    names = PeopleNames(service, council)
    members = [names.member(member) for member in council.head.members.values()]
    return sorted(members, key=lambda member: (member.since, member.name.casefold(), member.membership))


def count_voters(council: Council) -> int:
    """Return how many members have a vote.

    People without shares have none, and neither do member councils that are suspended or only review texts.
    """
    return sum(member.has_vote for member in council.head.members.values())


def list_nodes(service: CouncilSource, council: Council, network: Network) -> list[ListedNode]:
    """List the nodes that hold the log, tellers first.

    Their addresses are those in the list of members, and those that this node knows. Invitations pass them on, so one
    that only its own node has named is left out until it has worked, unless that node is a teller.
    """
    peers = network.list_known_peers()
    rules = {neighbour.peer: neighbour.rules for neighbour in peers} | {service.node: tuple(sorted(KNOWN_RULES))}
    head = council.head
    names = PeopleNames(service, council)
    owners = {node: membership for membership, member in head.members.items() for node in member.nodes}
    tellers = {teller.node for teller in head.tellers}
    known_addresses = {
        known.peer: [text for text in known.addresses if known.peer in tellers or text not in known.unconfirmed]
        for known in peers
    }
    listed: dict[bytes, tuple[str, ...]] = {teller.node: teller.addresses for teller in head.tellers}
    for _, member in sorted(head.members.items()):
        for key, listing in sorted(member.nodes.items()):
            listed[key] = (*listed.get(key, ()), *listing.addresses)
    others = [key for key in listed if key not in tellers]
    return [
        ListedNode(
            peer=format_node_key(key),
            addresses=list(dict.fromkeys([*listed.get(key, ()), *known_addresses.get(key, ())])),
            teller=key in tellers,
            name=names.person(owners[key]).name if key in owners else None,
            rules=None if (supported := rules.get(key)) is None else list(supported),
        )
        for key in [*sorted(tellers), *others]
    ]


def list_invitation_addresses(
    service: CouncilSource, council: Council, network: Network
) -> tuple[tuple[bytes, tuple[str, ...]], ...]:
    """Return the nodes that an invitation names, each as its key and its addresses.

    This node comes first, then the tellers, then others.
    """
    by_node = {service.node: select_addresses(service.node, network.list_own_addresses())}
    for node in list_nodes(service, council, network):
        by_node.setdefault(key := parse_node_key(node.peer), select_addresses(key, node.addresses))
    return tuple((key, addresses) for key, addresses in by_node.items() if addresses)[:MAX_NODES]


def build_charter_answer(service: CouncilSource, council: Council, config: Config | None = None) -> CharterAnswer:
    """Return a council's rules (charter) for the API: their data, their digest, and each required majority in words.

    If a new charter is about to take effect, that is included too.
    """
    charter = council.charter
    coming = council.coming().charter
    return CharterAnswer(
        council=format_operation_id(council.id),
        digest=charter.digest().hex(),
        charter=charter.data(),
        words={matter: threshold.words() for matter, threshold in sorted(charter.thresholds.items())},
        reviewer=None if charter.check is None else PeopleNames(service, council).council(charter.check.id),
        coming=None if coming == charter else coming.data(),
        other_readers=describe_other_readers(find_readers(service, council, config), TERMINAL_LANGUAGE),
        vote_days=suggest_vote_days(service, council),
    )


def list_epochs(service: CouncilSource, council: Council, since: int = -1) -> list[EpochAnswer]:
    """List the epochs after the number `since`, the earliest first."""
    names = PeopleNames(service, council)
    return [_build_epoch(service, council, names, link) for link in council.branch.links[max(0, since + 1) :]]


def _build_epoch(service: CouncilSource, council: Council, names: PeopleNames, link: BranchEpoch) -> EpochAnswer:
    return EpochAnswer(
        number=link.number,
        digest=link.digest.hex(),
        operation=format_operation_id(link.operation) if link.number else None,
        time=signed_at(service, council, link.operation),
        effects=build_effects(service, council, names, link.effects),
    )


def list_invitations(service: CouncilSource, council: Council) -> list[InvitationAnswer]:
    """List the invitations to join a council by id, each with its author, its expiry, and how many it has admitted."""
    names = PeopleNames(service, council)
    return [
        InvitationAnswer(
            invitation=format_operation_id(id),
            inviter=names.person(invitation.inviter),
            uses=invitation.uses,
            used=invitation.used,
            expires=invitation.expires,
            withdrawn=invitation.withdrawn,
        )
        for id, invitation in sorted(council.pending().invitations.items())
    ]


def list_join_requests(service: CouncilSource, council: Council) -> list[RequestAnswer]:
    """List the requests to join that can be accepted, one for each applicant, the earliest first by their clocks."""
    names = PeopleNames(service, council)
    pending = council.pending()
    motions: dict[bytes, list[str]] = {}
    for motion in sorted(group_twins(council).pending, key=lambda motion: motion.id):
        if isinstance(motion.effect, Admit):
            motions.setdefault(motion.effect.request, []).append(format_operation_id(motion.id))
    answers = []
    for id in group_open_requests(council):
        if find_shown_request(council, id) != id:
            continue
        invitation, time, body = pending.requests[id]
        letter = None if body.letter is None else service.find_attachment(council.id, id, body.letter)
        waiting = find_waiting(council, Admit(id))
        answers.append(
            RequestAnswer(
                request=format_operation_id(id),
                invitation=format_operation_id(invitation),
                person=format_did_key(body.person),
                name=names.applicant(id, body.person),
                letter=None if letter is None else letter.data.decode("utf-8", "replace"),
                time=time,
                motions=motions.get(id, []),
                waits=None if waiting is None else waiting.subject.hex(),
            )
        )
    return answers


def list_rival_epochs(service: CouncilSource, council: Council) -> list[RivalAnswer]:
    """List signed states of a council that contradict the history on this node, which keeps them as evidence."""
    rivals = []
    for id, raw in service.list_rivals(council.id):
        envelope = decode_envelope(raw)
        if envelope.operation.kind == "council.epoch":
            claim = read_epoch_claim(int(envelope.operation.body["number"]), envelope.get_content("record"), 0, [])
            rivals.append(
                RivalAnswer(operation=format_operation_id(id), number=claim.number, digest=claim.digest.hex())
            )
    return sorted(rivals, key=lambda rival: (rival.number, rival.digest))
