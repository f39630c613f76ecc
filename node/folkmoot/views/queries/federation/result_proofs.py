"""Which results of a federation a commune's members can get the proof of, and what such a proof allows."""

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_results import find_certificate
from folkmoot.views.queries.federation.councils_above import find_ballot_above
from folkmoot.views.queries.tellers.seals import compute_ballot_seal
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id


class ResultProof(NamedTuple):
    """A ballot that has a proof, with the name of its council and the seal of that proof."""

    ballot: str
    council_name: str
    seal: str
    is_endorsement: bool
    can_recount: bool


def can_recount(ballot: Ballot) -> bool:
    """Return whether a ballot's proof can have its votes. Those of communes are only proved by their own logs."""
    return all(member.seat is None for member in ballot.whole.values())


def list_result_proofs(service: CouncilSource, home: Council, ids: Iterable[bytes]) -> Iterator[ResultProof]:
    """Yield the proofs of those of these ballots, in `home` or above it, that have one for the members of `home`."""
    names = PeopleNames(service, home)
    for id in dict.fromkeys(ids):
        ballot = home.ballot_box.ballots.get(id) or find_ballot_above(service, home, id)
        if ballot is not None and find_certificate(ballot) is not None:
            seal = compute_ballot_seal(service.councils[ballot.council], ballot)
            has_votes = ballot.council == home.id and can_recount(ballot)
            yield ResultProof(format_operation_id(id), names.council(ballot.council), seal, ballot.endorsing, has_votes)
