"""Work out from signed operations whether tellers accepted a ballot during their term, without asking the product.

`said` has the operations of a story by their ids, and `links` are the epochs that one node follows.
"""

from collections.abc import Mapping, Sequence, Set
from typing import Any

from folkmoot_protocol.council.charter import TELLER_PROFILES
from folkmoot_protocol.log.operation import Envelope, Operation

__all__ = ["find_opening_epoch", "get_quorum", "get_team", "is_out_of_term", "list_answers", "list_past"]

Said = Mapping[bytes, Envelope]


def get_quorum(link: Any) -> int:
    """Return how many of an epoch's tellers have to agree."""
    return TELLER_PROFILES[link.profile].q


def get_team(link: Any) -> tuple[frozenset[bytes], int]:
    """Return the keys of an epoch's tellers, and their quorum."""
    return frozenset(teller.key for teller in link.tellers), get_quorum(link)


def find_opening_epoch(said: Said, links: Sequence[Any], ballot: bytes) -> Any:
    """Return the epoch that a ballot names, or None if it is on another branch."""
    digest = said[ballot].operation.body["epoch"]
    return next((link for link in links if link.digest == digest), None)


def list_answers(said: Said, kind: str, ballot: bytes) -> list[Operation]:
    """Return the operations of one kind that name a ballot, whether or not they have an effect."""
    operations = (envelope.operation for envelope in said.values())
    return [operation for operation in operations if operation.kind == kind and operation.body["ballot"] == ballot]


def list_past(said: Said, id: bytes) -> set[bytes]:
    """Return the ids of an operation and of all on which it builds."""
    past: set[bytes] = set()
    todo = [id]
    while todo:
        id = todo.pop()
        if id not in past and id in said:
            past.add(id)
            todo += said[id].operation.deps
    return past


def is_out_of_term(said: Said, links: Sequence[Any], ballot: bytes, ignored: Set[bytes] = frozenset()) -> bool:
    """Return whether a ballot has earlier tellers, of whom no quorum accepted it before the epoch
    that ended their term.

    ignored: the keys of tellers whose acceptances do not count.
    """
    team = get_team(find_opening_epoch(said, links, ballot))
    if team == get_team(links[-1]):
        return False
    last_in_term = max(link.number for link in links if get_team(link) == team)
    past = list_past(said, links[last_in_term + 1].operation)
    accepting = {accept.author for accept in list_answers(said, "teller.accept", ballot) if accept.id in past}
    keys, quorum = team
    return len((accepting & keys) - ignored) < quorum
