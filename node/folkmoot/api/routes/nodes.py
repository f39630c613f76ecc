"""API routes about the node: its status, its peers, proofs of its keys, and the names that its user gives people."""

import os

from litestar import delete, get, post, put
from litestar.params import FromPath, JSONBody

from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.engine.context import NodeContext, ReachInterface
from folkmoot.engine.councils.program_limits import limit_program
from folkmoot.engine.federation.teller_offers import get_stays_on, set_stays_on
from folkmoot.errors import Refused
from folkmoot.plugins.loading import load_plugins
from folkmoot.support.build import COMMIT, get_version
from folkmoot.support.peer_addresses import parse_address
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.councils import build_council_line, list_unsynced_councils
from folkmoot.views.queries.node_key_proofs import build_key_proofs
from folkmoot.views.queries.peers import build_peer_names, build_reach
from folkmoot.views.queries.tellers.paused_teller import describe_resuming
from folkmoot.views.queries.tellers.teller_silence import list_untried_nodes
from folkmoot.views.queries.ways import survey_ways
from folkmoot.views.schemas import (
    Accepted,
    AddPeer,
    AwayAsked,
    ContextAsked,
    FaultLine,
    NodeAnswer,
    OfferAnswer,
    PeerAnswer,
    PetnameAsked,
)
from folkmoot.views.schemas.nodes import (
    PluginLine,
    PortAsked,
    ProgramAnswer,
    ProgramAsked,
    ReachAnswer,
    StaysOnAnswer,
    StaysOnAsked,
)
from folkmoot.views.schemas.ways import WaysAnswer, WaysAsked
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_did_key, format_node_key, parse_did_key, parse_node_key
from folkmoot_protocol.keys import derive_public_key

PROTOCOL = 1


@get("/v1/node", sync_to_thread=False)
def about(local: NodeDependency) -> NodeAnswer:
    """Return the running node: its keys, addresses, councils and disk usage."""
    faults = local.arrival_counts.faults
    return NodeAnswer(
        version=get_version(),
        protocol=PROTOCOL,
        peer=format_node_key(derive_public_key(local.keys.host_seed)),
        teller=format_did_key(derive_public_key(local.keys.teller_seed)),
        addresses=list(local.network.list_own_addresses()),
        home=str(local.config.home),
        pid=os.getpid(),
        port=local.port,
        started=local.corrected_start,
        connected=len(local.network.list_connected_peers()),
        clock=local.teller.describe_clock_offset(),
        key_shared=local.is_key_shared(),
        warnings=_list_warnings(local),
        storage=local.service.disk_bytes(),
        councils=[build_council_line(local.service, council) for council in local.service.councils.values()],
        faults=[
            FaultLine(part=part, count=count, latest=faults.latest[part])
            for part, count in sorted(faults.counts.items())
        ],
        reach=build_reach(local),
        commit=COMMIT,
        plugins=_list_plugins(),
        unsynced=list_unsynced_councils(local),
    )


def _list_plugins() -> list[PluginLine]:
    loaded, failed = load_plugins()
    lines = [PluginLine(one.package, one.version, None, [], one.problem) for one in failed]
    for domain, one in loaded.items():
        kinds = [kind.name for kind in one.plugin.declarations.kinds.values()]
        lines.append(PluginLine(one.package, one.version, domain, kinds, None))
    return sorted(lines, key=lambda line: line.package)


@put("/v1/node/port")
async def set_port(local: NodeDependency, data: JSONBody[PortAsked]) -> ReachAnswer:
    """Allow or forbid asking the router for a port. This waits for the router, and for peers to try the port."""
    reach = _get_reach(local)
    await reach.answer_port_question(open_port=data.open)
    return ReachAnswer(**reach.report()._asdict())


@get("/v1/node/stays-on", sync_to_thread=False)
def show_stays_on(local: NodeDependency) -> StaysOnAnswer:
    """Return whether this computer offers to count the votes of parent councils."""
    return StaysOnAnswer(stays_on=get_stays_on(local.service))


@put("/v1/node/stays-on", sync_to_thread=False)
def answer_stays_on(local: NodeDependency, data: JSONBody[StaysOnAsked]) -> StaysOnAnswer:
    """Offer this computer as a teller to the parents of the councils whose votes it counts, or take that back.

    A teller that has been chosen already remains one until the parent council replaces it.
    """
    set_stays_on(local.service, data.stays_on)
    return StaysOnAnswer(stays_on=data.stays_on)


@post("/v1/node/reach", status_code=200)
async def check_reach(local: NodeDependency) -> ReachAnswer:
    """Ask other nodes to try connecting to this one, and wait for the result."""
    reach = _get_reach(local)
    await reach.check_now()
    return ReachAnswer(**reach.report()._asdict())


@post("/v1/councils/{council:str}/ways", status_code=200)
async def check_ways(local: NodeDependency, council: FromPath[str], data: JSONBody[WaysAsked]) -> WaysAnswer:
    """Test the gates and ports of a council's nodes by handshakes, and name its single points of failure."""
    found = local.get_council(council)
    return await survey_ways(local, found, PeopleNames(local.service, found), data)


def _get_reach(local: NodeContext) -> ReachInterface:
    if local.reach is None:
        raise Refused("no-router", "Other computers connect to this council through the server that hosts it.")
    return local.reach


def _list_warnings(local: NodeContext) -> list[str]:
    """Return a warning for each problem that stops this node from counting a council's votes, such as a wrong clock."""
    warnings = []
    for id, council in sorted(local.service.councils.items()):
        silence_reason = local.teller.find_silence_reason(id, PeopleNames(local.service, council).node)
        silence_reason = None if silence_reason is None else f"{silence_reason}. {describe_resuming(local, council)}"
        for problem in (silence_reason, local.teller.find_clock_problem(id)):
            if problem is not None:
                warnings.append(f"In {collapse_spaces(council.charter.name)}: {problem}.")
    return warnings


@get("/v1/peers", sync_to_thread=False)
def peers(local: NodeDependency) -> list[PeerAnswer]:
    """List all nodes that this one knows, connected ones first."""
    blocked = {block.peer: block for block in local.network.list_blocked_peers()}
    names = build_peer_names(local.service)
    untried = list_untried_nodes(local)
    return [
        PeerAnswer(
            peer=format_node_key(known.peer),
            addresses=list(known.addresses),
            source=known.source,
            connected=known.connected,
            seen=known.seen,
            trouble=known.problem,
            kept_away=known.peer in blocked,
            kept_away_until=blocked[known.peer].until if known.peer in blocked else None,
            kept_away_reason=blocked[known.peer].reason if known.peer in blocked else None,
            relay=None if known.relay is None else format_node_key(known.relay),
            needed=known.needed,
            name=names.get(known.peer),
            untried=known.peer in untried,
        )
        for known in local.network.list_known_peers()
    ]


@post("/v1/peers", status_code=200)
async def add_peer(local: NodeDependency, data: JSONBody[AddPeer]) -> Accepted:
    """Store the network address of another node, and connect to that node soon."""
    await local.network.add_peer(parse_address(data.address))
    return Accepted()


@delete("/v1/peers/{peer:str}", status_code=200, sync_to_thread=False)
def forget_peer(local: NodeDependency, peer: FromPath[str]) -> Accepted:
    """Forget the addresses that someone entered for a peer."""
    local.network.forget_peer(parse_node_key(peer))
    return Accepted()


@put("/v1/peers/{peer:str}/away")
async def keep_away(local: NodeDependency, peer: FromPath[str], data: JSONBody[AwayAsked]) -> Accepted:
    """Block a peer: disconnect, and neither dial nor answer it. Nothing is sent to it after this request returns."""
    key = parse_node_key(peer)
    local.network.block_peer(key, data.seconds, "by someone on this computer")
    await local.network.disconnect(key)
    return Accepted()


@delete("/v1/peers/{peer:str}/away", status_code=200, sync_to_thread=False)
def let_near(local: NodeDependency, peer: FromPath[str]) -> Accepted:
    """Unblock a peer, so that this node dials it and accepts its connections again."""
    local.network.unblock_peer(parse_node_key(peer))
    return Accepted()


@post("/v1/node/proofs", sync_to_thread=False)
def proofs(local: NodeDependency, data: JSONBody[ContextAsked]) -> OfferAnswer:
    """Sign the request's `context` with this node's key and with its teller's key, to prove that it holds them.

    An operation that adds the node to a council has to include such a proof.
    """
    context = _parse_context(data.context)
    return build_key_proofs(local, context)


def _parse_context(text: str) -> bytes:
    try:
        context = bytes.fromhex(text)
    except ValueError:
        context = b""
    if len(context) != 32:
        raise Malformed("context", "A context must have 64 hex digits.")
    return context


@put("/v1/petnames/{person:str}", sync_to_thread=False)
def petname(local: NodeDependency, person: FromPath[str], data: JSONBody[PetnameAsked]) -> Accepted:
    """Set or remove the petname of a person: the name that this computer's user gives them."""
    name = None if data.name is None else collapse_spaces(data.name)
    if name is not None and not 0 < len(name) <= 60:
        raise Refused("petname", "A petname must have 1 to 60 characters.")
    local.service.set_petname(parse_did_key(person), name)
    return Accepted()


@put("/v1/programs/{device:str}", sync_to_thread=False)
def limit(local: NodeDependency, device: FromPath[str], data: JSONBody[ProgramAsked]) -> ProgramAnswer:
    """Restrict the kinds of operations that this node accepts from a program that signs with the key `device`.

    The limit can be narrowed later, but not lifted. It is for councils whose rules have no keys for programs (before
    `folkmoot/5`).
    """
    return ProgramAnswer(device=device, kinds=limit_program(local.service, parse_did_key(device), data.kinds))


ROUTES = [
    about,
    add_peer,
    answer_stays_on,
    check_reach,
    check_ways,
    forget_peer,
    keep_away,
    let_near,
    limit,
    peers,
    petname,
    proofs,
    set_port,
    show_stays_on,
]
