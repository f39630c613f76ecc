"""Find the ballots in which a federation elects named people to its posts."""

from collections.abc import Iterator

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.parsing.post_marks import PostElection, can_fill_post, parse_post_mark
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot


def read_post_election(service: CouncilSource, ballot: Ballot) -> PostElection | None:
    """Return the post that a ballot fills, and its candidates. None for any other ballot.

    Each candidate's commune had a seat when the ballot was opened.
    """
    envelope = service.find_envelope(ballot.council, ballot.id) if can_fill_post(ballot.body) else None
    election = None if envelope is None else parse_post_mark(ballot.body, envelope.parts())
    if election is None:
        return None
    communes = {member.person for member in ballot.whole.values() if member.seat is not None}
    return election if all(one.commune in communes for one in election.candidates) else None


def list_post_elections(service: CouncilSource, council: Council) -> Iterator[tuple[Ballot, PostElection]]:
    """Yield a council's elections to posts, whether they are running, decided or void."""
    for ballot in council.ballot_box.ballots.values():
        if (election := read_post_election(service, ballot)) is not None:
            yield ballot, election
