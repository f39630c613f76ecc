"""Find certificates that former tellers signed out of term, and the epochs that honest tellers therefore withhold.

Rules without a door give such a certificate its effect, until the members appoint tellers by their own
signatures (7.3). Withholding an epoch stops all other decisions too, so it is kept for attempts to take over.
"""

from dataclasses import replace

from ..charter import UnknownRules
from ..core import CoreCouncil
from ..epoch.branch import BranchEpoch
from ..epoch.consent import BallotStart
from ..epoch.door import changes_who_decides, ends_first_day, has_enough_signatures, has_share_majority
from ..epoch.record import ComposedEpoch
from ..voting.ballot import Ballot
from ..voting.ballot_consent import read_consent
from .earlier_tellers import lacks_acceptance_in_term, list_acceptances

__all__ = ["is_next_epoch_withheld", "is_withheld", "list_ballots_out_of_term"]


def is_withheld(council: CoreCouncil, record: ComposedEpoch) -> bool:
    """Return whether honest tellers refuse to propose, vote for or sign `record` as the council's next epoch."""
    ballots = council.ballot_box.ballots
    return any(
        _is_takeover(council, ballots[effect["ballot"]], effect["reason"])
        for effect in record.effects
        if "record" in effect
        and effect["kind"] not in ("lapse", "instruct", "lead")  # The last two name a ballot above.
    )


def is_next_epoch_withheld(council: CoreCouncil) -> bool:
    """Return whether honest tellers that have this log sign no further epoch until the members appoint tellers."""
    try:
        record = council.compose(council.heads())
    except UnknownRules:  # The forged charter itself may name rules that do not exist.
        ballots = (ballot for ballot in list_ballots_out_of_term(council) if ballot.id not in council.head.decided)
        return any(_is_takeover(council, ballot, id) for ballot in ballots for id in ballot.certificates)
    return record is not None and is_withheld(council, record)


def list_ballots_out_of_term(council: CoreCouncil) -> list[Ballot]:
    """List the certified ballots, applied or not, that their tellers did not accept in term, sorted by id.

    There are none under rules with a door, where they lapse. Those that were opened before the members last appointed
    tellers by their signatures are left out.
    """
    certified = (ballot for ballot in council.ballot_box.ballots.values() if ballot.certificates)
    return sorted(
        (ballot for ballot in certified if lacks_acceptance_in_term(council, ballot)), key=lambda ballot: ballot.id
    )


def _is_takeover(council: CoreCouncil, ballot: Ballot, certificate: bytes) -> bool:
    head = council.head
    if not lacks_acceptance_in_term(council, ballot):
        return False
    _, certified = ballot.certificates[certificate]
    effect = ballot.effect(certified)
    if not changes_who_decides(effect) or ends_first_day(head.charter, effect):
        return False
    begun = _find_beginning(council, ballot)
    consent = replace(read_consent(ballot, certified, begun), begun=BallotStart(begun.members, head.devices_ever))
    return not (has_enough_signatures(head, effect, consent) and has_share_majority(head, effect, consent))


def _find_beginning(council: CoreCouncil, ballot: Ballot) -> BranchEpoch:
    """Return the epoch before the one that absorbed the acceptance which completed a certified ballot's quorum."""
    first: dict[bytes, BranchEpoch] = {}
    for author, link in sorted(list_acceptances(council, ballot), key=lambda pair: pair[1].number):
        first.setdefault(author, link)
    return list(first.values())[ballot.profile.q - 1]
