"""Tell a commune's members why a vote above them was extended."""

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.ballots.ballot_status import describe_extension
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.ballots.ballots import build_ballot_line
from folkmoot.views.queries.federation.answer_windows import find_answer_window
from folkmoot.views.queries.federation.councils_above import find_item_above
from folkmoot.views.queries.federation.passed_questions import find_passed_question
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot


def describe_extension_above(service: CouncilSource, home: Council, id: bytes) -> str | None:
    """Say why the ballot `id` above `home`, or one that passes it down, is still open after a deadline.

    The sentence names the members' own deadline while they can answer.
    """
    for ballot, end in _list_ballots(service, home, id):
        council = service.councils[ballot.council]
        standing = find_standing(service, council, ballot)
        if standing.takes_votes and (ballot.current.number or standing.is_overtime):
            names = PeopleNames(service, council)
            line = build_ballot_line(service, council, names, ballot)
            if words := describe_extension(line, Reader(service.clock(), None, names.language), end):
                return names.language.gettext("%(name)s: %(words)s", name=names.council(council.id), words=words)
    return None


def _list_ballots(service: CouncilSource, home: Council, id: bytes) -> list[tuple[Ballot, int | None]]:
    """List the ballots that members may read, the nearest first, each with their deadline in it if they have one."""
    found: list[tuple[Ballot, int | None]] = []
    if (passed := find_passed_question(service, home, id)) is not None:
        found += [(one.ballot, passed.deadline) for one in passed.running]
    item = find_item_above(service, home, id)
    if item is not None and (ballot := item.council.ballot_box.running.get(id)) is not None:
        window = find_answer_window(service, home, ballot)
        found.append((ballot, None if window is None else window.end))
    return found
