"""Complete the row of a text that came into force, since it takes the place of the delegates' step."""

from msgspec.structs import replace

from folkmoot.engine.councils.history_index import get_version
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.discussion.attachments import format_version_title
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.motions.assignments import build_assignment_answer
from folkmoot.views.queries.motions.rules_and_tasks import is_rule
from folkmoot.views.schemas.news import DecidedAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id, parse_operation_id


def add_endorsed_text(
    service: CouncilSource, council: Council, names: PeopleNames, row: DecidedAnswer
) -> DecidedAnswer:
    """Add its version, assignment and kind to the row of a text that came into force. Other rows stay as they are."""
    if row.kind != "in-force" or row.sort != "proposal" or row.epoch is None or row.is_from_above:
        return row
    proposal = parse_operation_id(row.id)
    versions = (get_version(one) for one in council.branch.links[row.epoch].effects if one["kind"] == "in-force")
    version = next(one for one in versions if council.discussion.proposal_of.get(one) == proposal)
    is_current = council.head.is_version_in_force(version)
    return replace(
        row,
        title=format_version_title(service, council, version),
        on=format_operation_id(version),
        deed=build_assignment_answer(service, council, names, version),
        rule=is_rule(council, proposal),
        ended=None if is_current else names.language.gettext("another text has replaced it"),
    )
