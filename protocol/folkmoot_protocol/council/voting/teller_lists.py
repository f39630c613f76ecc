"""Parse the lists that tellers attach to their operations about a ballot.

These list votes, the revealed choices of hidden votes, and the people who joined or left during the ballot.
"""

from typing import Any

from ...codec import decode
from ...errors import Malformed
from ...log.operation import MAX_PARTS
from ...tellers.votes_hidden_until_close import SALT_SIZE

__all__ = ["unpack_ids", "unpack_lists", "unpack_openings"]


def unpack_ids(part: bytes) -> list[bytes]:
    """Parse the attachment (`part`) in which a teller lists the ids of the votes that it has received.

    Raises `Malformed` unless they are sorted and unique.
    """
    return _check_ids(decode(part, MAX_PARTS))


def _check_ids(value: Any) -> list[bytes]:
    if type(value) is not list or not all(type(item) is bytes and len(item) == 32 for item in value):
        raise Malformed("casts", "the part is not a list of ids.")
    if value != sorted(set(value)):
        raise Malformed("casts", "the ids are not sorted, or one occurs twice.")
    assert isinstance(value, list)
    return value


def unpack_lists(part: bytes, *, prompt: bool, proxies: bool = False) -> tuple[list[bytes], list[bytes], list[bytes]]:
    """Parse the attachment (`part`) with which a teller closes a ballot into `(votes, people, proxy appointments)`.

    Each is a list of ids: of the votes that were on time, of the members who joined or left during the ballot, and of
    the operations that appoint proxies. Raises `Malformed` unless all lists are sorted and unique.

    prompt: whether the rules `folkmoot/4` apply. If not, only votes are listed.
    proxies: whether the ballot belongs to an assembly. If not, the third list is empty.
    """
    if not prompt:
        return unpack_ids(part), [], []
    value = decode(part, MAX_PARTS)
    if type(value) is not list or len(value) != 2 + proxies:
        raise Malformed("casts", "the part does not consist of a list of votes and one of people.")
    casts, people, *rest = [_check_ids(ids) for ids in value]
    return casts, people, rest[0] if rest else []


def unpack_openings(part: bytes) -> list[tuple[bytes, bytes, Any]]:
    """Parse the list in which a teller reveals the choices of hidden votes when a ballot ends.

    Return `(id of the vote, salt, choice)` for each vote. Raises `Malformed` unless the list is sorted by vote and each
    vote is unique.

    part: the attachment of `teller.close` that contains the list.
    """
    value = decode(part, MAX_PARTS)
    openings: list[tuple[bytes, bytes, Any]] = []
    for item in value if type(value) is list else [value]:
        if type(item) is not list or len(item) != 3 or type(item[0]) is not bytes or type(item[1]) is not bytes:
            raise Malformed("openings", "an opening is not a cast, a salt and a choice.")
        if len(item[1]) != SALT_SIZE or (openings and item[0] <= openings[-1][0]):
            raise Malformed("openings", "the openings are not sorted, or a salt has the wrong length.")
        openings.append((item[0], item[1], item[2]))
    return openings
