"""Find out why member councils are asked about the same decision again, and what they answered before."""

from msgspec.structs import replace

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation.endorsement_ballots import find_endorsement_ballot, list_same_questions
from folkmoot.views.queries.federation.endorsers import list_endorsers
from folkmoot.views.queries.federation.recorded_outcomes import Cause, find_void_cause
from folkmoot.views.schemas.endorsements import EndorserAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.teller_tasks.split_approvals import list_approvals_elsewhere
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id


def is_spare_endorsement(council: Council, ballot: Ballot) -> bool:
    """Return whether the councils answer this ballot's question in another one, as when two tellers ask at once."""
    if ballot.body.endorses is None:
        return False
    effect = read_effect(ballot.body.effect)
    asking = find_endorsement_ballot(council, ballot.body.endorses, 0, effect if isinstance(effect, Instruct) else None)
    return asking is not None and asking is not ballot


def list_answers(service: CouncilSource, council: Council, ballot: Ballot) -> tuple[Cause | None, list[EndorserAnswer]]:
    """Return why a ballot repeats an earlier one, if it does, and the councils with their answers in both."""

    def get_order(one: Ballot) -> tuple[int, int]:
        return one.epoch, council.time_of(one.id)

    endorsers = list_endorsers(service, council, ballot)
    same = list_same_questions(council, ballot)
    order = get_order(ballot)
    latest_first = sorted(same, key=get_order, reverse=True)
    previous = next((one for one in latest_first if get_order(one) < order and one.accepted()), None)
    cause = None if previous is None else find_void_cause(council, previous)
    earlier = dict[str, str]()
    if previous is not None and cause is not None:
        earlier = dict.fromkeys(_list_silent_approvers(council, previous), "yes")
        earlier_endorsers = list_endorsers(service, council, previous)
        earlier |= {one.council: one.state for one in earlier_endorsers if one.state in ("yes", "no", "abstain")}
    elif same and not ballot.certified and (approvers := _list_silent_approvers(council, ballot)):
        cause = "split"
        earlier = dict.fromkeys(approvers, "yes")
    return cause, [replace(one, earlier=earlier.get(one.council)) for one in endorsers]


def _list_silent_approvers(council: Council, ballot: Ballot) -> list[str]:
    """List the ids of the councils that approved in a duplicate, and have no answer in this ballot."""
    seats = list_approvals_elsewhere(council, ballot) - ballot.standpoints.list_answering_seats()
    return [format_operation_id(ballot.roll[seat].person) for seat in seats]
