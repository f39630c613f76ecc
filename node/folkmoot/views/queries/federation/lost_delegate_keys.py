"""Find out whether a delegate's key for a parent council was on a phone that she has removed at home."""

from itertools import pairwise

from folkmoot.engine.councils.history_index import fold_epochs
from folkmoot.engine.councils.representation import list_roles
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.queries.cache import cached_by_epochs
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.branch import BranchEpoch


def is_delegate_key_lost(service: CouncilSource, council: Council, parent: bytes) -> bool:
    """Return whether the key of a council's delegate may be on a lost phone, which can then still sign in `parent`.

    Only her own commune records the loss, so this is false on a node without that log.
    """
    if (mandate := council.head.mandates.get(parent)) is None:
        return False
    person, device = mandate.delegates[0]
    for home in service.councils.values():
        loss = _map_latest_losses(home).get(person)
        if loss is None or (named := _map_first_mentions(council).get((parent, device))) is None:
            continue
        if home is council:
            if loss > named:
                return True
        # Only the tellers' clocks put the epochs of two councils in order.
        elif home.time_of(home.branch.links[loss].operation) > council.time_of(council.branch.links[named].operation):
            roles = list_roles(service.councils, home, home.head.persons()[person], service.clock())
            if any(above is council for _, above, _ in roles):
                return True
    return False


@cached_by_epochs
def _map_latest_losses(council: Council) -> dict[bytes, int]:
    """Map each delegate who is a member in person to the latest epoch that removed a device of hers, if one did."""
    delegates = {mandate.delegates[0][0] for mandate in council.head.mandates.values()}
    losses: dict[bytes, int] = {}
    for person, me in council.head.persons().items():
        if person not in delegates:
            continue
        for before, link in pairwise(council.branch.links):
            if me in before.members and me in link.members and before.members[me].devices - link.members[me].devices:
                losses[person] = link.number
    return losses


def _add_mentions(mentions: dict[tuple[bytes, bytes], int], _: Council, link: BranchEpoch) -> None:
    for entry in link.effects:
        if entry["kind"] not in ("referred", "mandate"):
            continue
        # The key is already on her phone while the mandate waits for the communes.
        effect = entry["effect"] if entry["kind"] == "referred" else entry
        for delegate in effect["delegates"] if effect["kind"] == "mandate" else ():
            mentions.setdefault((effect["parent"], delegate["device"]), link.number)


_map_first_mentions = fold_epochs(dict[tuple[bytes, bytes], int], _add_mentions)
"""Maps a parent's id and a delegate's key there to the first epoch that names the key."""
