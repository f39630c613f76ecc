"""Find the plan from which a proposal was made, and warn if their figures differ."""

from collections.abc import Iterator

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused
from folkmoot.features.plan.proposals_queries import has_totals, list_source_plans
from folkmoot.features.plan.queries import Plan, get_plan
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries import hooks
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id


def find_source_plan(service: CouncilSource, council: Council, proposal: bytes) -> Plan | None:
    """Return the plan from which a proposal was made, or None."""
    for source in list_source_plans(council, proposal):
        try:
            plan = get_plan(service, council, format_operation_id(source))
        except Refused:
            continue  # It was deleted.
        if plan.own and any(one.proposal == format_operation_id(proposal) for one in plan.own.texts):
            return plan
    return None


@hooks.list_text_warnings.implement
def list_text_warnings(service: CouncilSource, council: Council, names: PeopleNames, version: bytes) -> Iterator[str]:
    """Warn of a text that lacks the present totals of the plan from which it was made."""
    proposal = council.discussion.proposals[council.discussion.proposal_of[version]]
    if (plan := find_source_plan(service, council, proposal.id)) and plan.own:
        text = attachment_text(service, council, version, proposal.versions[version].body.text)
        if text is not None and not has_totals(text, plan.own.words, plan.own.totals):
            yield names.language.gettext(
                "The figures in this text may differ from the plan’s present totals. Compare them."
            )
