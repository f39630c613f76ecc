"""Requests to cancel a running ballot, as its page, an assembly's page and the home page show them."""

from typing import NamedTuple

from folkmoot.views.queries.ballots.ballots import build_ballot_line
from folkmoot.views.queries.ballots.withdrawals import WithdrawalCount, count_withdrawers
from folkmoot.views.queries.discussion.discussions import get_writer
from folkmoot.web.components.discussion.voices import Voice, find_last_message
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.voting.ballot import Ballot


class Cancellation(NamedTuple):
    """The requests to cancel one ballot.

    names: those who have asked, the opener first. Empty if no one has.
    by_opener: whether the member who opened the ballot is among them.
    voice: the opener's last message about the ballot, if they have asked.
    """

    ballot: str
    title: str | None
    counts: WithdrawalCount
    names: list[str]
    by_opener: bool
    voice: Voice | None


def build_cancellation(visit: Visit, ballot: Ballot) -> Cancellation | None:
    """Return the requests to cancel a ballot. None if it is not running, or if the reader has no say in that."""
    line = build_ballot_line(visit.service, visit.council, visit.names, ballot)
    counts = count_withdrawers(ballot, visit.me) if line.phase == "open" else None
    if counts is None:
        return None
    opener = get_writer(visit.council, ballot.id)
    members = sorted({request.who for request in ballot.withdrawals.values()}, key=lambda who: (who != opener, who))
    return Cancellation(
        line.ballot,
        line.title,
        counts,
        [visit.names.person(member).name for member in members],
        opener in members,
        find_last_message(visit, ballot.id, members[0]) if opener in members else None,
    )


def map_opener_cancellations(visit: Visit) -> dict[str, Cancellation]:
    """Return the running ballots that their own openers want cancelled, by id.

    Other members' requests stay on the ballot's page, so that no one can put a warning on every home page.
    """
    ballots = (one for one in visit.council.ballot_box.ballots.values() if one.withdrawals and not one.certified)
    found = (build_cancellation(visit, ballot) for ballot in ballots)
    return {one.ballot: one for one in found if one is not None and one.by_opener}
