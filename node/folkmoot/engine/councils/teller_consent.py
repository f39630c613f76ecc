"""Decide whether this node agreed to count for a new council that a peer sends.

A teller's consent is a signature on 32 bytes, and does not say what they mean. Logs show consents, and the pages hand
them to members. So a consent counts only if this node knows no other use of its bytes. This needs no list of offers,
which a backup or an older program would lack.
"""

import secrets
from collections.abc import Collection, Container
from typing import Final

from folkmoot_protocol.council.council import Council
from folkmoot_protocol.time_units import DAY_MS

RESTORED_FACT: Final = "teller-restored"
"""The name under which the database stores when the node last noticed a restore (ms since 1970, as digits)."""
GROUP_NONCE_PREFIX: Final = "group-nonce:"
"""Followed by a nonce in hex, the name under which the database stores that the pages drafted a group with it."""
_LOCAL_PREFIX: Final = b"on pages"
_RETURN_MS: Final = 30 * DAY_MS
_MAX_COUNCILS_AFTER_RESTORE: Final = 100


def create_local_nonce() -> bytes:
    """Return a nonce for a founding that has to be handed in on this node's pages, where their limits apply."""
    return _LOCAL_PREFIX + secrets.token_bytes(32 - len(_LOCAL_PREFIX))


def is_open_offer(nonce: bytes, councils: Collection[Council], awaited: Container[bytes]) -> bool:
    """Return whether this node's consent for `nonce` is neither used up, nor known to be for something else.

    councils: those on this node. If there are none, it may have lost the one that was founded on its pages.
    awaited: the ids of the councils that it is trying to fetch.
    """
    if nonce in awaited or (councils and nonce.startswith(_LOCAL_PREFIX)):
        return False
    return not _is_used(nonce, councils)


def _is_used(nonce: bytes, councils: Collection[Council]) -> bool:
    # Councils, memberships and invitations are all identified by operations.
    return any(
        nonce == council.founded.nonce or nonce in council or nonce in council.head.parents for council in councils
    )


def may_be_lost_in_restore(author: bytes, nonce: bytes, councils: Collection[Council], since_restore_ms: int) -> bool:
    """Return whether to believe that the device `author` founded a council here after the backup was made.

    The node cannot know, so for a limited time and number of councils it believes every device that was ever on one
    of its rolls, and unused drafts of its pages. Founders replace their phones, and councils return in any order.
    """
    if since_restore_ms > _RETURN_MS or len(councils) >= _MAX_COUNCILS_AFTER_RESTORE:
        return False
    if nonce.startswith(_LOCAL_PREFIX) and not _is_used(nonce, councils):
        return True
    return any(author in council.head.devices_ever for council in councils)
