"""Find out whether tellers accepted a ballot in their term (7.5, 10.2).

A ballot's opener chooses its epoch, and with it the tellers for whom its votes are sealed. With an old epoch, she could
choose a former sole teller that is now one of four.
"""

from ..core import CoreCouncil
from ..epoch.branch import BranchEpoch
from ..epoch.door import is_accepted_in_term
from ..voting.ballot import Ballot

__all__ = ["is_out_of_term", "lacks_acceptance_in_term", "list_acceptances"]


def is_out_of_term(council: CoreCouncil, ballot: Ballot) -> bool:
    """Return whether a ballot takes no votes, because it has earlier tellers who did not accept it in term.

    `Ballot.is_past_term` says to which ballots this applies. Phones check the same in `ballot_term.js`.
    """
    if not ballot.is_past_term():
        return False
    if not council.charter.behaviour.one_door:
        return lacks_acceptance_in_term(council, ballot)
    if ballot.id in council.head.decided:  # The state has dropped its acceptances.
        return _count_acceptances_in_term(council, ballot) < ballot.profile.q
    return not is_accepted_in_term(council.head, ballot.id)


def lacks_acceptance_in_term(council: CoreCouncil, ballot: Ballot) -> bool:
    """Return whether the rules have no door, and no quorum of a ballot's tellers accepted it in their term.

    False for a ballot that was opened before the members last appointed tellers by their signatures.
    """
    if council.charter.behaviour.one_door or ballot.epoch < council.head.replaced:
        return False
    return _count_acceptances_in_term(council, ballot) < ballot.profile.q


def _count_acceptances_in_term(council: CoreCouncil, ballot: Ballot) -> int:
    tellers = set(ballot.tellers)
    acceptances = list_acceptances(council, ballot)
    return len({author for author, link in acceptances if {teller.key for teller in link.tellers} == tellers})


def list_acceptances(council: CoreCouncil, ballot: Ballot) -> list[tuple[bytes, BranchEpoch]]:
    """List the author of each acceptance, with the epoch before the one that absorbed it, or will."""
    dag = council.dag
    links = council.branch.links
    return [
        (author, links[min(dag.absorbed[dag.rows[id]], len(links)) - 1]) for id, (author, _) in ballot.accepts.items()
    ]
