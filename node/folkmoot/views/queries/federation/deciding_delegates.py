"""Find out whether it is delegates who decide in a council. Every sentence that says who decided asks here."""

from collections.abc import Collection

from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.membership.roll import Member
from folkmoot_protocol.council.voting.ballot import Ballot


def name_deciding_federation(council: Council, settled: int | None = None) -> str | None:
    """Return a council's name if only delegates decide there. None if people are members too, such as its founder.

    settled: the number of the epoch that has the decision; None while it is open.
    """
    members = council.head.members if settled is None else council.branch.links[settled - 1].members
    return _name_if_all_sit(council, members.values())


def name_voting_federation(council: Council, ballot: Ballot) -> str | None:
    """Return a council's name if only delegates are asked in one of its ballots, otherwise None."""
    return _name_if_all_sit(council, ballot.roll.values())


def _name_if_all_sit(council: Council, members: Collection[Member]) -> str | None:
    if not members or any(member.seat is None for member in members):
        return None
    return collapse_spaces(council.charter.name)
