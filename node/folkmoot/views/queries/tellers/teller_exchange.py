"""Prepare a change of tellers that keeps those that work. Nothing changes until the members decide it.

Silence is judged from this node, so two nodes may prepare different changes.
"""

from collections.abc import Container, Iterable, Mapping
from typing import Final, Literal, NamedTuple

from folkmoot.engine.context import NodeContext
from folkmoot.engine.councils.lost_epochs import index_carried_epochs, walk_back
from folkmoot.engine.federation.teller_offers import (
    ENOUGH_SEATS,
    list_all_offers,
    list_doubled_tellers,
    list_member_offers,
    list_offers,
)
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages.federation.referrals import list_referrals
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import capitalize
from folkmoot.views.messages.tellers.key_checks import judge_key
from folkmoot.views.queries.cache import cached_by_epochs
from folkmoot.views.queries.federation.federation_warnings import describe_doubled_tellers
from folkmoot.views.queries.federation.unheard_seats import list_believable_epochs
from folkmoot.views.queries.node_key_proofs import build_key_proofs
from folkmoot.views.queries.tellers.teller_replacements import find_reappointment
from folkmoot.views.queries.tellers.teller_silence import SILENCE_MS, find_silence_start, get_last_seen
from folkmoot.views.queries.tellers.tellers import find_former_administrator
from folkmoot.views.schemas.teller_exchange import TellerExchangeAnswer
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.state import list_carriers
from folkmoot_protocol.council.epoch.teller_owners import is_founders_teller, list_disowned_tellers
from folkmoot_protocol.council.operations.kinds import TellerKeys, TellersChange
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.tellers.teller_profiles import TELLER_PROFILES
from folkmoot_protocol.time_units import DAY_MS

Reason = Literal["departed", "founder", "replaced", "contradicted", "silent", "doubled"]
_WEEK_MS: Final = 7 * DAY_MS
_SMALLER_PROFILES: Final = ("7", "4", "3-absence")
"""The profiles to fall back on, the largest first. A sole teller is never advised in place of several."""
_REASONS: Final = {
    "departed": gettext_noop("%(computer)s still counts, although those who run it have left."),
    "founder": gettext_noop("%(computer)s belongs to the founder, and not to a commune."),
    "replaced": gettext_noop("%(computer)s has been replaced in its own commune."),
    "contradicted": gettext_noop("%(computer)s reports another key than the one that we appointed."),
    "silent": gettext_noop("%(computer)s has not been reached from here for a long time."),
    "doubled": gettext_noop("%(computer)s is one of two from the same federation."),
}


class TellerExchange(NamedTuple):
    """The advice to change a council's tellers.

    leaving: the node of each teller that should go -> why.
    joining: the nodes that `change` adds.
    change: None if offers are missing.
    """

    leaving: Mapping[bytes, Reason]
    joining: list[bytes]
    change: TellersChange | None


def plan_teller_exchange(local: NodeContext, council: Council) -> TellerExchange | None:
    """Return the advice for a council that has lost a teller, or could have four.

    None if there is none, or while working tellers ask the member councils about a change. A council with one teller
    and no member councils has nothing to keep, so it is only advised to add three that its members offer.
    """
    head = council.head
    is_sole = len(head.tellers) == 1 and not head.seats
    if (is_sole and not list_member_offers(local.service, council)) or not council.entitled(local.service.node):
        return None
    is_asking = any(isinstance(one.effect, TellersChange) for one in head.pending.values())
    if is_asking and find_silence_start(local, council) is None:
        return None
    leaving = _find_leaving(local, council) or _find_doubled(local, council)
    if (leaving and is_sole) or (not leaving and len(head.tellers) >= TELLER_PROFILES["4"].n):
        return None
    profiles = ["4"] if len(head.tellers) < TELLER_PROFILES["4"].n else []
    if leaving:
        profiles.append(head.profile)
        # A rescued commune's offer is worth waiting for: the communes would otherwise be asked twice.
        if "replaced" not in leaving.values() and not any(list_believable_epochs(council, one) for one in head.seats):
            profiles += [name for name in _SMALLER_PROFILES if TELLER_PROFILES[name].n < len(head.tellers)]
    kept = _find_kept_keys(local, council, leaving)
    if kept is not None:
        available = [*kept, *_list_spares(local, council, kept), *_list_member_spares(local, council, kept)]
        for profile in profiles:
            if (size := TELLER_PROFILES[profile].n) <= len(available):
                joining = [keys.node for keys in available[len(kept) : size]]
                return TellerExchange(leaving, joining, _build_change(council, profile, available[:size]))
    return TellerExchange(leaving, [], None) if leaving else None


def plan_own_change(local: NodeContext, council: Council) -> TellersChange:
    """Return the change that makes this node a teller.

    It takes the place of one that should go, or else of the one that has been off longest, if enough can then be
    reached. Otherwise it counts alone.
    """
    head = council.head
    offline = {node: seen for node, seen in get_last_seen(local, council).items() if seen is not None}
    for node in (*_find_leaving(local, council), *sorted(offline, key=offline.__getitem__)):
        kept = _find_kept_keys(local, council, [node])
        if kept is not None and 1 + sum(keys.node not in offline for keys in kept) >= head.charter.profile().q:
            return _build_change(council, head.profile, [*kept, _build_own_keys(local, council)])
    return plan_sole_teller(local, council)


def plan_sole_teller(local: NodeContext, council: Council) -> TellersChange:
    """Return the change that makes this node the only teller."""
    return _build_change(council, "1", [_build_own_keys(local, council)])


def find_change_motion(council: Council, change: TellersChange) -> bytes | None:
    """Return the id of an open motion for the same change, whatever addresses it names, or None."""
    for motion in council.pending().motions.values():
        if isinstance(motion.effect, TellersChange) and get_terms(motion.effect) == get_terms(change):
            return motion.id
    return None


def get_terms(change: TellersChange) -> list[object]:
    """Return what identifies a change as plain data: all but addresses, proofs and order."""
    return [change.profile, change.replaces, sorted(keys.key + keys.node for keys in change.tellers)]


def is_settled(council: Council, change: TellersChange | None) -> bool:
    """Return whether a change needs no reminder: it has supporters, or the member councils have refused it."""
    if change is None:
        return False
    motion = find_change_motion(council, change)
    if motion is not None and council.count(council.pending().motions[motion]).yes:
        return True
    return any(one.state == "returned" and one.effect == change.data() for one in list_referrals(council))


def describe_exchange(council: Council, exchange: TellerExchange, names: PeopleNames) -> list[str]:
    """Return a sentence about each computer that would leave or join, and about each seat that would get a second."""
    lines = [(_REASONS[reason], node) for node, reason in exchange.leaving.items()]
    lines += [(gettext_noop("%(computer)s is ready to count."), node) for node in exchange.joining]
    language = names.language
    sentences = [
        capitalize(language.gettext(text, computer=names.name_computer_briefly(node)), language) for text, node in lines
    ]
    doubled = _list_newly_doubled(council, exchange)
    return sentences + [describe_doubled_tellers(language, names.council(id)).message for id in doubled]


def build_exchange_answer(local: NodeContext, council: Council) -> TellerExchangeAnswer:
    """Describe the result of `plan_teller_exchange` for the API."""
    exchange = plan_teller_exchange(local, council)
    if exchange is None:
        return TellerExchangeAnswer(reasons=[])
    by_signatures = find_silence_start(local, council) is not None
    return TellerExchangeAnswer(
        reasons=describe_exchange(council, exchange, PeopleNames(local.service, council)),
        effect=None if exchange.change is None else encode(exchange.change.data()),
        settled=not by_signatures and is_settled(council, exchange.change),
        by_signatures=by_signatures,
    )


def _list_newly_doubled(council: Council, exchange: TellerExchange) -> list[bytes]:
    """Return the ids of the member councils that an exchange gives a second teller."""
    nodes = {keys.node for keys in (exchange.change.tellers if exchange.change else ())}
    supplied = {link.council: nodes & {node for _, node in link.tellers} for link in council.head.seats.values()}
    return [id for id, own in sorted(supplied.items()) if len(own) > 1 and not own.isdisjoint(exchange.joining)]


def _find_leaving(local: NodeContext, council: Council) -> dict[bytes, Reason]:
    head = council.head
    leaving = dict[bytes, Reason]()
    patience = _WEEK_MS if find_silence_start(local, council) is None else SILENCE_MS
    disowned = list_disowned_tellers(head, council.branch.links)
    departed = disowned & list_carriers(head.gone)
    replaced = _find_replaced_nodes(council) | (disowned - departed)
    contradicted = {one.node for one in head.tellers if _is_contradicted(local, council, one.key, one.node)}
    for node, seen in get_last_seen(local, council).items():
        if node in replaced:
            leaving[node] = "replaced"
        elif node in departed or find_former_administrator(council, node) is not None:
            leaving[node] = "founder" if is_founders_teller(head, council.branch.links, node) else "departed"
        elif node in contradicted:
            leaving[node] = "contradicted"
        elif seen is not None and local.clock() - seen >= patience:
            leaving[node] = "silent"
    return leaving


def _is_contradicted(local: NodeContext, council: Council, key: bytes, node: bytes) -> bool:
    """Return whether a node denies this key. No one could agree to a prepared change that names the pair."""
    return judge_key(local.service, council, key, node) == "contradicted"


def _find_doubled(local: NodeContext, council: Council) -> dict[bytes, Reason]:
    """Return the seats' second tellers for which seats without a teller offer a computer."""
    if len(council.head.seats) < ENOUGH_SEATS:
        return {}
    seconds = [nodes[-1] for _, nodes in list_doubled_tellers(local.service, council)]
    kept = _find_kept_keys(local, council, ()) if seconds else None
    return {} if kept is None else dict.fromkeys(seconds[: len(_list_spares(local, council, kept))], "doubled")


@cached_by_epochs
def _find_replaced_nodes(council: Council) -> set[bytes]:
    """Return the nodes that member councils replaced by signatures. A seat only follows that once it is believed."""
    seats = council.head.seats.values()
    nodes = set[bytes]()
    for tip in seats:
        links = index_carried_epochs(council, tip.council)
        for link in walk_back(links, tip.digest):
            if link.by_members and link.previous in links:
                nodes.update(node for _, node in links[link.previous].tellers)
    return nodes - {node for tip in seats for _, node in tip.tellers}


def _find_kept_keys(local: NodeContext, council: Council, leaving: Container[bytes]) -> list[TellerKeys] | None:
    """Return the tellers that stay.

    None if one denies its key or lacks a proof. The proofs of the founding cannot be used again.
    """
    appointed = find_reappointment(local, council)
    known = [_build_own_keys(local, council), *(offer.teller for offer in list_all_offers(local.service, council))]
    known += list_member_offers(local.service, council)
    proofs = {(keys.key, keys.node): keys for keys in (*known, *(appointed.tellers if appointed else ()))}
    kept = [(teller.key, teller.node) for teller in council.head.tellers if teller.node not in leaving]
    if any(_is_contradicted(local, council, key, node) for key, node in kept):
        return None
    return [proofs[pair] for pair in kept] if all(pair in proofs for pair in kept) else None


def _list_spares(local: NodeContext, council: Council, kept: list[TellerKeys]) -> list[TellerKeys]:
    """List the offers of reachable computers, from member councils that have a vote and may supply a further one."""
    head = council.head
    kept_nodes = {keys.node for keys in kept}
    reachable = {local.service.node, *local.network.list_connected_peers()} - {one.node for one in head.tellers}
    taken = {one.key for one in head.tellers}
    spares = []
    supplied = {
        link.council: kept_nodes & list_carriers({seat: link})
        for seat, link in head.seats.items()
        if head.members[Membership(seat)].has_vote
    }
    offers = list_offers(local.service, council, {one.council for one in head.seats.values()}, reachable | kept_nodes)
    for offer in offers:
        keys = offer.teller
        if _is_contradicted(local, council, keys.key, keys.node):
            continue
        # A teller that stays without an offer was not compared with this one.
        compared = {one.teller.node for one in offers if one.council == offer.council}
        has_room = offer.council in supplied and supplied[offer.council] <= compared
        if has_room and offer.shares_with is None and keys.node in reachable and keys.key not in taken:
            taken.add(keys.key)
            spares.append(keys)
    return spares


def _list_member_spares(local: NodeContext, council: Council, kept: list[TellerKeys]) -> list[TellerKeys]:
    """List the offers of members' reachable computers. No one gets a second teller: two of four can stop the count."""
    head = council.head
    spares = list[TellerKeys]()
    reachable = {local.service.node, *local.network.list_connected_peers()} - {one.node for one in head.tellers}
    for keys in list_member_offers(local.service, council):
        siblings = {node for member in head.members.values() if keys.node in member.nodes for node in member.nodes}
        is_independent = all(one.node not in siblings and one.key != keys.key for one in (*kept, *spares))
        if keys.node in reachable and is_independent and not _is_contradicted(local, council, keys.key, keys.node):
            spares.append(keys)
    return spares


def _build_own_keys(local: NodeContext, council: Council) -> TellerKeys:
    proofs = build_key_proofs(local, council.id)
    key, node, possession = map(bytes.fromhex, (proofs.teller, proofs.node, proofs.teller_possession))
    return TellerKeys(key, node, possession, proofs.addresses or None)


def _build_change(council: Council, profile: str, tellers: Iterable[TellerKeys]) -> TellersChange:
    return TellersChange(profile, sorted(tellers, key=lambda keys: keys.key), council.head.tellers_digest())
