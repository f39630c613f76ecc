"""Recognise hosted councils that are lost: the host's list says that they were founded, but their folder lacks them.

A lost council keeps its files and its backup, and opens no pages, until it is restored or deleted on purpose.
"""

from collections.abc import Collection
from typing import Final

from folkmoot.engine.home.hosted_room import hash_council

LOST_EXIT_CODE: Final = 3
"""The exit code with which the process of a hosted council reports that it is lost."""


def lacks_council(stored: Collection[bytes], listed: str) -> bool:
    """Return whether the councils in a data folder lack the one that was founded there. Its groups do not count.

    listed: the hash of its id. If it is empty, any council counts.
    """
    if listed:
        return listed not in map(hash_council, stored)
    return not stored
