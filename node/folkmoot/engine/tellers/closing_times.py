"""Read from a parent's log how soon a council's lead has to arrive there."""

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.history_index import list_instructing_ballots
from folkmoot.engine.councils.passed_questions import can_count, list_running_about
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.teller_tasks.early_close import has_every_answer, may_end_early
from folkmoot_protocol.council.voting.ballot import Ballot


def find_closing_time(service: CouncilService, parent_id: bytes, question: bytes) -> int | None:
    """Return from when on a parent's ballot that counts a lead on `question` can close (ms), as `FindClosingTime`."""
    parent = service.councils.get(parent_id)
    if parent is None or not parent.entitled(service.node):
        return 0
    if question not in parent.ballot_box.ballots and not list_instructing_ballots(parent, question):
        return 0  # This copy of the log may be behind.
    running = (one for one in list_running_about(parent, question) if can_count(parent, one))
    return min((_find_earliest_close(parent, one) for one in running), default=None)


def _find_earliest_close(parent: Council, ballot: Ballot) -> int:
    """Return a ballot's first deadline, which an extension does not move, or 0 if it is about to end early."""
    if may_end_early(ballot) and has_every_answer(parent, ballot, frozenset()):
        return 0
    return ballot.body.deadline
