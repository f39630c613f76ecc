"""Find requests that others get after a simulated member leaves, and that her page for leaving did not announce."""

from functools import partial

from folkmoot.views.pending.feature import CouncilSnapshot
from folkmoot.views.pending.registry import list_pending_items, load_features
from tests.life.commune import DAY, Commune, dry_run
from tests.life.life_events import leave

__all__ = ["find_omitted_requests"]

_ACCOUNTING_MODULES = frozenset({"folkmoot.features.accounts.entries_pending", "folkmoot.views.pending.motions"})
"""The modules that warn a leaving member of unconfirmed entries in any account, and of her office as treasurer."""


def find_omitted_requests(c: Commune, name: str) -> list[str]:
    """Return the kinds of request that others get because `name` leaves, and that her page for leaving omits.

    Only the features in `node/folkmoot/features/` are checked: for votes and texts, the page names each agreement that
    is lost.
    """
    snapshot, me = CouncilSnapshot(c.shelf, c.council), c.member(name)
    announced = {
        module
        for module, feature in load_features().items()
        if any(duty.who == me for duty in feature.list_responsibilities(snapshot))
    }
    announced |= {
        module
        for module, feature in load_features().items()
        if any(me in (debt.who, debt.whom) for debt in feature.list_debts(snapshot))
    }
    unannounced = set[str]()
    for module, feature in load_features().items():
        if (
            module.startswith("folkmoot.features.")
            and module not in announced
            and not (_ACCOUNTING_MODULES & announced and "book.entry" in feature.undo_operations)
        ):
            unannounced |= feature.item_kinds.keys()
    duties = (duty for feature in load_features().values() for duty in feature.list_responsibilities(snapshot))
    if any(duty.who == me and duty.page.startswith("committee?") for duty in duties):
        unannounced.discard("assess")  # A service's assessors are a committee, and the page names her seat there.
    return sorted(unannounced & dry_run(partial(_list_requests_after_leaving, c, name))) if unannounced else []


def _list_requests(c: Commune, moment: int) -> set[tuple[str, str]]:
    """Return the requests to members that are open at `moment` (ms), each as (item id, kind of request)."""
    with c.at(moment):
        return {
            (item.id, request.kind)
            for item in list_pending_items(c.shelf, c.council)
            for request in item.requests
            if request.members
        }


def _list_requests_after_leaving(c: Commune, name: str) -> set[str]:
    c.off, c.apart = False, {}
    moment = c.world.clock + DAY // 24
    before, results = _list_requests(c, moment), c.council.ballot_box.results
    leave(c, name, b"", 0)
    c.epoch()
    if c.council.ballot_box.results > results:
        return set()  # A vote waited only for her. What follows from its result would have come anyway.
    return {kind for _, kind in _list_requests(c, moment) - before}
