"""Say whether a member's answer counts above through a lead, as long as her council has not decided it."""

from node.engine.councils.history_index import list_entries
from node.engine.councils.visitor_view import CouncilSource
from node.views.queries.ballots.vote_progress import build_instruction_progress
from node.views.queries.federation.answer_delivery import find_delivery
from node.views.queries.federation.instructions import map_sent_leads
from node.views.schemas.log import ProgressAnswer
from protocol.codec import encode
from protocol.council.council import Council
from protocol.council.epoch.leading_answers import is_answer
from protocol.council.operations.seats import Instruct


def build_lead_progress(service: CouncilSource, council: Council, effect: object) -> ProgressAnswer | None:
    """Return whether the answer in a motion's `effect` has reached the parent as a lead, and counts there.

    None if it is no answer, has never led, has lost its lead, or if leads do not count in that ballot.
    """
    if not isinstance(effect, Instruct) or not is_answer(council.head, effect):
        return None
    question = effect.parent, effect.ballot
    choice = encode(effect.split[0][2])
    for epoch, entry in reversed(list_entries(council, "lead")):
        if entry["kind"] != "lead" or (entry["parent"], entry["ballot"]) != question:
            continue
        if "choice" not in entry or encode(entry["choice"]) != choice:
            continue
        delivery = find_delivery(service, council, epoch, entry)
        lead = map_sent_leads(council).get(question)
        is_leading = lead is not None and lead.number == epoch and encode(lead.choices[0]) == choice
        if delivery is None and effect.parent not in service.councils:
            return build_instruction_progress(service, council, epoch, entry) if is_leading else None
        if delivery is not None and (is_leading or delivery.state == "counted"):
            return build_instruction_progress(service, council, epoch, entry)
        return None
    return None
