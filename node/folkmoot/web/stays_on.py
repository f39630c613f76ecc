"""Ask this computer's owner whether it stays on, and so may count votes (`stays_on.html`, `offer_computer.html`)."""

from typing import NamedTuple

from litestar import post
from litestar.params import JSONBody

from folkmoot.engine.federation.teller_offers import (
    get_stays_on,
    list_counted_communes,
    list_member_nodes,
    set_stays_on,
)
from folkmoot.views.queries.federation.seats import is_common_council
from folkmoot.views.schemas import Accepted
from folkmoot.views.schemas.nodes import StaysOnAsked
from folkmoot.web.auth.local_users import find_request_user, is_administrator
from folkmoot.web.visits import AccessDenied, Visit, VisitDependency


class StaysOnQuestion(NamedTuple):
    """The question as one member sees it. `answer` is None until the owner has given one."""

    answer: bool | None
    is_owner: bool
    is_hosted: bool


def find_stays_on_question(visit: Visit, *, only_if_due: bool = False) -> StaysOnQuestion | None:
    """Return the question, or None if this computer is no teller and so has nothing to offer.

    only_if_due: also return None unless a federation waits for the answer, and the reader is the owner or a delegate.
    """
    service = visit.service
    head = visit.council.head
    communes = list_counted_communes(service)
    if not communes and (only_if_due or all(teller.node != service.node for teller in head.tellers)):
        return None
    answer = get_stays_on(service)
    is_hosted = visit.hall.room is not None
    if only_if_due and (is_hosted or answer is not None or all(one.id != visit.council.id for one in communes)):
        return None
    is_owner = _is_owner(visit)
    # After a rescue no member has listed the computer, so a delegate has to tell its owner.
    is_delegate = any(person == visit.person for one in head.mandates.values() for person, *_ in one.delegates)
    return StaysOnQuestion(answer, is_owner, is_hosted) if is_owner or is_delegate or not only_if_due else None


def can_offer_computer(visit: Visit) -> bool:
    """Return whether the reader can offer this computer to count the votes of their own council."""
    if any(visit.hall.local.network.is_resting(teller.node) for teller in visit.council.head.tellers):
        return False  # A hosted council takes no offers.
    return visit.service.node in list_member_nodes(visit.council) and _is_owner(visit)


def is_at_added_computer(visit: Visit) -> bool:
    """Return whether the reader sits at a computer of their own, other than the one on which the council began."""
    council = visit.council
    node = visit.service.node
    is_first = any(teller.node == node for teller in council.branch.links[0].tellers)
    return not visit.hall.address.secure and node in council.head.members[visit.me].nodes and not is_first


def _is_owner(visit: Visit) -> bool:
    """Return whether the reader administers this computer, or has listed it as their own in a commune.

    Other councils do not count, since any member can found a group or a federation here, and change its charter.
    """
    hall = visit.hall
    if hall.room is not None:
        return False
    for council, me in hall.list_device_memberships(visit.device):
        first = council.charters[0]
        is_commune = not (first.chooses or first.template == "federation" or is_common_council(council))
        if is_commune and visit.service.node in council.head.members[me].nodes:
            return True
    user = None if hall.address.secure else find_request_user(visit.browser.scope)
    return is_administrator(user, hall.local.config.hall_path)


@post("/c/{council:str}/stays-on", status_code=200, sync_to_thread=False)
def answer_stays_on(visit: VisitDependency, data: JSONBody[StaysOnAsked]) -> Accepted:
    """Save the owner's answer. Raises `AccessDenied` for other members."""
    if not _is_owner(visit):
        raise AccessDenied
    set_stays_on(visit.hall.local.service, data.stays_on)
    return Accepted()


ROUTES = [answer_stays_on]
