"""Give a federation's decision one row: once the communes have answered, their answer replaces the delegates' step."""

from msgspec.structs import replace

from node.engine.councils.history_index import get_version, list_endorsements_about
from node.engine.councils.visitor_view import CouncilSource
from node.views.messages.discussion.attachments import format_version_title
from node.views.messages.federation.referrals import find_entry_referral, is_referred
from node.views.messages.people import PeopleNames
from node.views.queries.ballots.ballot_results import find_epoch_effect
from node.views.queries.federation.endorsement_subjects import find_epoch_in_force
from node.views.queries.motions.assignments import build_assignment_answer
from node.views.queries.motions.ballot_decisions import ENDORSEMENT_EFFECTS
from node.views.queries.motions.rules_and_tasks import is_rule
from node.views.schemas.news import DecidedAnswer
from protocol.council.council import Council
from protocol.council.epoch_entry import EpochEntry
from protocol.ids import format_operation_id, parse_operation_id


def is_answered(council: Council, epoch: int, entry: EpochEntry) -> bool:
    """Return whether the member councils have since accepted or refused what an entry of this epoch put to them."""
    if not is_referred(entry):
        return False
    if (referral := find_entry_referral(council, entry)) is not None:
        return referral.state in ("in force", "returned")
    version = get_version(entry)
    asked = (find_epoch_effect(council, one) for one in list_endorsements_about(council, version))
    has_result = any(number > epoch and result["kind"] in ENDORSEMENT_EFFECTS for number, result in filter(None, asked))
    return has_result or find_epoch_in_force(council, version) is not None


def add_endorsed_text(
    service: CouncilSource, council: Council, names: PeopleNames, row: DecidedAnswer
) -> DecidedAnswer:
    """Add its version, assignment and kind to the row of a text that came into force. Other rows stay as they are."""
    if row.kind != "in-force" or row.sort != "proposal" or row.epoch is None or row.is_from_above:
        return row
    proposal = parse_operation_id(row.id)
    versions = (get_version(one) for one in council.branch.links[row.epoch].effects if one["kind"] == "in-force")
    version = next(one for one in versions if council.talk.proposal_of.get(one) == proposal)
    is_current = council.head.is_version_in_force(version)
    return replace(
        row,
        title=format_version_title(service, council, version),
        on=format_operation_id(version),
        deed=build_assignment_answer(service, council, names, version),
        rule=is_rule(council, proposal),
        ended=None if is_current else names.language.gettext("another text has replaced it"),
    )
