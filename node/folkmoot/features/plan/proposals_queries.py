"""Find the texts that were made from a plan, and what became of them.

Such a proposal builds directly on both the plan and one of its answers. That never happens by chance, since a plan with
an answer is not an end of the log.
"""

from collections.abc import Iterator

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.plan.amounts import read_written_amounts
from folkmoot.features.plan.postings_queries import PlanThread, PlanWords, index_plans
from folkmoot.features.plan.schemas import PlanText, PlanTotals
from folkmoot.views.messages.discussion.attachments import attachment_text, proposal_title
from folkmoot.views.messages.discussion.current_text import find_base_version
from folkmoot.views.messages.effects import find_unendorsed_subject
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.cache import cache_value
from folkmoot.views.queries.discussion.proposal_status import ProposalStatuses
from folkmoot.views.queries.motions.decision_status import find_end_reason
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.proposals import Proposal
from folkmoot_protocol.council.operations.plans import PlanState
from folkmoot_protocol.ids import format_operation_id


def _map_proposals(council: Council) -> dict[bytes, list[bytes]]:
    dag = council.dag
    plans = index_plans(council).by_id
    by_plan = dict[bytes, list[bytes]]()
    for id in sorted(council.discussion.proposals) if plans else ():
        deps = {dag.ids[row] for row in dag.deps(dag.rows[id])}
        for plan in deps & plans.keys():
            if any(one.id in deps for answers in plans[plan].answers.values() for one in answers):
                by_plan.setdefault(plan, []).append(id)
    return by_plan


_get_proposals = cache_value(_map_proposals, lambda council: (council.discussion.changes,))


def list_source_plans(council: Council, proposal: bytes) -> list[bytes]:
    """List the plans on which a proposal builds."""
    if proposal not in council.discussion.proposals:
        return []
    dag = council.dag
    plans = index_plans(council).by_id
    return [id for row in dag.deps(dag.rows[proposal]) if (id := dag.ids[row]) in plans]


def list_plan_texts(
    service: CouncilSource, council: Council, thread: PlanThread, words: PlanWords, totals: PlanTotals
) -> Iterator[PlanText]:
    """Yield the proposals made from a plan, except withdrawn ones."""
    for id in _get_proposals(council).get(thread.id, ()):
        proposal = council.discussion.proposals[id]
        if council.withdrawn(id):
            continue
        versions = proposal.versions[id], find_base_version(council, proposal)
        first, text = (attachment_text(service, council, one.id, one.body.text) or "" for one in versions)
        title = proposal_title(service, council, proposal)
        # No one sees what a proposal builds on, so an unrelated text must not close the plan.
        if title == words.title or any(f"{item}:" in first for item in words.items):
            matches = has_totals(text, words, totals)
            state = _find_state(service, council, proposal)
            yield PlanText(proposal=format_operation_id(id), title=title, state=state, matches=matches)


def has_totals(text: str, words: PlanWords, totals: PlanTotals) -> bool:
    """Return whether a text has one line for each item, with just its totals and any shortfall."""
    expected = [[(need, offer, need - offer) if need > offer else (need, offer)] for need, offer in totals.figures]
    return [_list_written_figures(text, item) for item in words.items] == expected


def _list_written_figures(text: str, item: str) -> list[tuple[int, ...]]:
    start = f"- {item}: "
    return [tuple(read_written_amounts(line[len(start) :])) for line in text.split("\n") if line.startswith(start)]


def _find_state(service: CouncilSource, council: Council, proposal: Proposal) -> PlanState:
    names = PeopleNames(service, council)
    adopted = council.head.adopted.get(proposal.id)
    if adopted is None:
        statuses = ProposalStatuses(service, council, names)
        return "rejected" if statuses.is_rejected(proposal, statuses.arrange(proposal).text) else "proposed"
    effects = council.branch.links[adopted.epoch].effects
    entry = next(one for one in effects if one["kind"] == "adopt" and one["version"] == adopted.version)
    if find_end_reason(council, names, adopted.epoch, entry) is not None:
        return "rejected"
    return "in force" if find_unendorsed_subject(council, entry) is None else "waiting"
