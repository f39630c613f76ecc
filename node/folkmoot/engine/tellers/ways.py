"""Determine the ways by which a ballot's votes reach its teller, and whose presence shows that each is open.

    gate        The phones' gateway, if a member's page has come through it.
    connection  Anyone outside the local network, if a member's node has come from there, and if someone's absence
                would mean something: that of a gateway, or of a node that stays on.
    successors  A quorum of the present tellers, for a former sole teller. They record removals and answers.

So members' devices can end a wait, but only one that stays on can start it. The first two ways apply if they were in
use during the ballot, or for as long before it as it lasts. Times are in ms since 1970.
"""

from collections.abc import Callable, Set
from typing import Final, NamedTuple

from folkmoot.engine.councils.count_wait import WaitReason
from folkmoot.engine.tellers.presence import Presences
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.teller_tasks.proposed_closes import is_last_chance
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.time_units import HOUR_MS

CALLERS: Final = b"callers"
"""The key under which members' pages are a witness, if they call from outside without a gateway."""
_SHORT_VOTE_MS: Final = HOUR_MS
"""The length up to which an assembly can repeat a vote while people are there."""


class Way(NamedTuple):
    """A way by which votes arrive. It is open while `needed` of its witnesses are there.

    is_awaited: False if the teller does not wait for it. If it is broken, the teller then gives up.
    """

    name: WaitReason
    witnesses: Set[bytes]
    needed: int = 1
    is_awaited: bool = True

    def passes(self, test: Callable[[bytes], bool]) -> bool:
        """Return whether enough of the witnesses pass a test."""
        return sum(map(test, self.witnesses)) >= self.needed


class Surroundings(NamedTuple):
    """What a node knows about its network.

    node: its own key.
    gates: the gateways and meeting points in its settings.
    phone_gates: those of them through which phones send their votes.
    local_peers: the peers that are connected from the local network.
    phone_at: when a member's page last came through a gateway.
    is_resting: returns whether a peer exits when idle. It is no witness, since a question would start it.
    """

    node: bytes
    gates: Set[bytes]
    phone_gates: Set[bytes]
    local_peers: Set[bytes]
    phone_at: int
    is_resting: Callable[[bytes], bool]


def list_nodes(council: Council) -> set[bytes]:
    """Return the nodes that can send a council's votes: those of its members, tellers and member councils."""
    return council.head.listed() | council.head.carriers()


def get_accepted_time(council: Council, ballot: Ballot) -> int:
    """Return when the first teller accepted a ballot."""
    return min(map(council.time_of, ballot.accepts))


def get_start_of_use(council: Council, ballot: Ballot) -> int:
    """Return from when the use of a way makes it apply to a ballot."""
    opened = get_accepted_time(council, ballot)
    return opened - (ballot.body.deadline - opened)


def list_ways(
    council: Council, ballot: Ballot, around: Surroundings, presences: Presences, earlier: Set[WaitReason]
) -> list[Way]:
    """Return the ways of a ballot that its tellers have accepted.

    earlier: the ways that have applied to it before. One that no longer does is not awaited, so removing a gateway from
        the settings ends a wait like giving up.
    """
    since = get_start_of_use(council, ballot)
    gate, connection = _find_members_ways(council, since, around, presences)
    candidates = [gate._replace(is_awaited=gate.is_awaited and not ballot.endorsing), connection]
    has_gate = _has_gate(since, around, presences)
    is_long = ballot.body.deadline - get_accepted_time(council, ballot) > _SHORT_VOTE_MS
    if is_last_chance(ballot, ballot.current) and is_long and not has_gate:
        # Giving up would void a vote that is too long to repeat, and one member's computer must not cause that.
        candidates = [way for way in candidates if way.name != "connection"]
    ways = [way for way in candidates if way.is_awaited or way.name in earlier]
    successors = {teller.node for teller in council.head.tellers}
    if ballot.profile.n == 1 and around.node not in successors:
        ways.append(_leave_out_resting(Way("successors", successors, council.head.charter.profile().q), around))
    return ways


def list_answer_ways(
    council: Council, parent: Council, since: int, around: Surroundings, presences: Presences
) -> list[Way]:
    """Return the ways by which a commune's answers to a ballot above reach its teller.

    since: that ballot's `get_start_of_use`.
    """
    gate, connection = _find_members_ways(council, since, around, presences)
    # These send no answers, but they show that it is a member's computer that is off, and not this one's connection.
    above = {teller.node for teller in parent.head.tellers if not around.is_resting(teller.node)}
    connection = connection._replace(witnesses=connection.witnesses | (above - around.local_peers - {around.node}))
    return [way for way in (gate, connection) if way.is_awaited]


def _find_members_ways(council: Council, since: int, around: Surroundings, presences: Presences) -> tuple[Way, Way]:
    """Return the ways `gate` and `connection`. Each is awaited if it has been in use since that time."""
    nodes = {node for node in list_nodes(council) - {around.node} if not around.is_resting(node)}
    has_phones = bool(around.phone_gates) and around.phone_at >= since
    has_remote_nodes = any(presences.get(node).outside_at >= since for node in nodes)
    has_lasting_node = any(presences.get(node).lasting_at >= since for node in nodes)
    has_evidence = has_lasting_node or _has_gate(since, around, presences)
    outsiders = {*nodes, *around.gates, CALLERS} - around.local_peers
    gate = Way("gate", around.phone_gates, is_awaited=has_phones)
    return gate, Way("connection", outsiders, is_awaited=has_remote_nodes and has_evidence)


def _has_gate(since: int, around: Surroundings, presences: Presences) -> bool:
    return any(presences.get(gate).outside_at >= since for gate in around.gates)


def find_way_to_tellers(council: Council, needed: int, around: Surroundings) -> Way:
    """Return the way to so many of a council's present tellers. This node counts if it is one of them."""
    nodes = {teller.node for teller in council.head.tellers}
    others = nodes - {around.node}
    return _leave_out_resting(Way("connection", others, min(needed, len(nodes)) - len(nodes - others)), around)


def find_fellows(council: Council, ballot: Ballot, around: Surroundings) -> Way:
    """Return the way to the other tellers of a ballot, of which more than f have to be there."""
    fellows = set(council.head.map_teller_nodes(ballot.tellers).values()) - {around.node}
    return _leave_out_resting(Way("connection", fellows, min(ballot.profile.f + 1, len(fellows))), around)


def _leave_out_resting(way: Way, around: Surroundings) -> Way:
    """Return a way in which the hosted tellers count as present."""
    resting = set(filter(around.is_resting, way.witnesses))
    return way._replace(witnesses=way.witnesses - resting, needed=way.needed - len(resting))


def is_due_above(council: Council, ballot: Ballot) -> bool:
    """Return whether a parent council waits for a ballot's result, so that the ballot cannot wait for witnesses.

    That is so if it instructs a seat, which includes a relay, or endorses such an instruction.
    """
    referred = council.head.pending.get(ballot.body.endorses or b"")
    if referred is not None and isinstance(referred.effect, Instruct):
        return True
    return (ballot.body.effect or {}).get("kind") == "instruct"
