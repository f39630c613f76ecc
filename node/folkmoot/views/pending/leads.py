"""Tell the members who have not answered a question from above that an answer is leading, so that they can object."""

from folkmoot.engine.councils.passed_questions import list_running_about
from folkmoot.engine.federation.lead_conditions import does_lead_count
from folkmoot.views.pending.feature import CouncilSnapshot, PendingItem
from folkmoot.views.queries.federation.leads import build_answer_standing
from folkmoot.views.schemas.leads import LeadNotice
from folkmoot_protocol.ids import format_operation_id


def add_lead(snapshot: CouncilSnapshot, item: PendingItem) -> PendingItem:
    """Return the item for a question from above with its recorded lead, if one counts. Other items stay as they are.

    It then asks every voter without an answer. That includes the delegate, whose vote the lead would replace.
    """
    home = snapshot.council
    # Members can answer with any parent's id, so several leads can name one question.
    keys = (key for key in home.head.leads if format_operation_id(key[1]) == item.id)
    notices = {key: notice for key in keys if (notice := _build_notice(snapshot, *key)) is not None}
    if not notices:
        return item
    key = min(notices)
    answered = frozenset[bytes]().union(*home.count_answers(*key).groups.values())
    *others, request = item.requests
    asked = (snapshot.voters - answered).union(request.members)
    return item._replace(
        requests=(*others, request._replace(members=asked)), answered=item.answered - asked, lead=notices[key]
    )


def _build_notice(snapshot: CouncilSnapshot, parent: bytes, question: bytes) -> LeadNotice | None:
    service = snapshot.service
    home = snapshot.council
    ballots = list_running_about(service.councils[parent], question) if parent in service.councils else []
    counting = next((one for one in ballots if does_lead_count(service, home, one)), None)
    standing = None if counting is None else build_answer_standing(service, home, counting)
    if standing is None or standing.lead is None or standing.lead.choice is None:
        return None
    return LeadNotice(standing.lead, standing.lead_sides)
