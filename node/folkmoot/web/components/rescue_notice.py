"""Tell members that their council was brought back from their phones, and which votes they have to repeat."""

from typing import Final, NamedTuple

from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.web.open_rescue import RESCUE_MS, find_past_rescue
from folkmoot.web.rescue_exchange import list_lapsing
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.time_units import DAY_MS

_NOTICE_MS: Final = RESCUE_MS + 14 * DAY_MS
"""For how long after the beginning of a rescue the notice is shown."""


class LostVote(NamedTuple):
    """A vote that a rescue has ended. Its title is None until a phone has sent it."""

    title: str | None
    address: str


def list_lost_votes(visit: Visit) -> list[LostVote] | None:
    """List the votes that a recent rescue has ended, and that no one has asked again. None without a recent rescue."""
    council = visit.council
    rescue = find_past_rescue(visit.hall.local.service, council.id)
    if rescue is None or visit.service.clock() - rescue[0] >= _NOTICE_MS:
        return None
    lapsed = (council.ballot_box.ballots[id] for id in list_lapsing(council, council.head.replaced - 1))
    return [
        LostVote(find_ballot_title(visit.service, council, ballot), visit.get_page_path(ballot.id))
        for ballot in lapsed
        if (ballot.body.effect is not None or not ballot.certified) and not is_asked_again(visit, ballot)
    ]


def is_asked_again(visit: Visit, ballot: Ballot) -> bool:
    """Return whether a ballot with the same title and effect was opened in a later epoch.

    Those from before the members last replaced the tellers do not count.
    """
    service = visit.service
    council = visit.council
    title = find_ballot_title(service, council, ballot)
    return any(
        other.epoch >= max(council.head.replaced, ballot.epoch + 1)
        and not find_standing(service, council, other).never_opened
        and other.body.effect == ballot.body.effect
        and find_ballot_title(service, council, other) == title
        for other in council.ballot_box.ballots.values()
    )
