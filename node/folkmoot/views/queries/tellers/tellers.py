"""Describe a council's tellers for the API, and find those that no member runs any more."""

from collections.abc import Mapping, Set

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.tellers.key_checks import judge_key
from folkmoot.views.queries.cache import cached_by_epochs
from folkmoot.views.schemas import TellerAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.teller_owners import FormerOwner, find_former_owner, is_founders_teller
from folkmoot_protocol.council.membership.roll import Teller
from folkmoot_protocol.ids import format_did_key, format_node_key


def find_former_administrator(council: Council, node: bytes) -> FormerOwner | None:
    """Return the former administrator of a teller, if no current member runs it.

    None if a member still runs it or none ever did, or if it belongs to a member council, which is responsible for it.
    """
    return None if node in council.head.carriers() else find_former_owner(council.branch.links, node)


def list_tellers(
    service: CouncilSource,
    council: Council,
    names: PeopleNames,
    tellers: tuple[Teller, ...],
    connected: Set[bytes],
    silence_reason: str | None,
    clock_problems: Mapping[bytes, str | None],
) -> list[TellerAnswer]:
    """Describe each teller for the API: who runs it, if it is connected, and its problems.

    connected: the nodes that this node is connected to.
    silence_reason: why this node's teller is not signing; None if it is.
    clock_problems: a teller's key -> what is wrong with that teller's clock.
    """
    return [
        TellerAnswer(
            key=format_did_key(teller.key),
            peer=format_node_key(teller.node),
            name=names.administrator(teller.node),
            here=(teller.key, teller.node) == (service.teller, service.node),
            connected=teller.node == service.node or teller.node in connected,
            silent=silence_reason if teller.key == service.teller else None,
            astray=clock_problems.get(teller.key),
            computer=names.computer(teller.node),
            formerly=None
            if (former := find_former_administrator(council, teller.node)) is None
            else names.person(former.whose).name,
            founding=is_founders_teller(council.head, council.branch.links, teller.node),
            contradicted=judge_key(service, council, teller.key, teller.node) == "contradicted",
            empty=teller.node in service.peer_branches.list_refusing_peers(council.id),
        )
        for teller in tellers
    ]


@cached_by_epochs
def has_abandoned_teller(council: Council) -> bool:
    """Return whether one of the tellers runs on a computer that no one looks after any more."""
    return any(find_former_administrator(council, teller.node) is not None for teller in council.head.tellers)
