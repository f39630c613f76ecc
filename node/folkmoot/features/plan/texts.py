"""The texts of plans, for the search and the saved pages."""

from typing import Final

from folkmoot.features.plan.postings_queries import index_plans
from folkmoot.web import operation_hooks
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.household.postings import Posting
from folkmoot_protocol.council.operations.plans import PlanOpen, PlanPass


def _find_record(council: Council, id: bytes) -> Posting[PlanOpen] | Posting[PlanPass] | None:
    thread = index_plans(council).by_id.get(id)
    return (thread.opening or thread.passes[0]) if thread and thread.id == id else None


def _is_shown(council: Council, id: bytes) -> bool:
    return not index_plans(council).by_id[id].is_withdrawn


# Results lead to the list, since a posting with invalid words has no page.
TEXTS: Final = operation_hooks.member_texts.provide(
    operation_hooks.MemberTexts(_find_record, lambda _council, _id: "plans", _is_shown)
)
