"""The link with which people start a council on a server that hosts councils.

Only people who know the link can do so; otherwise strangers could use up the server's capacity.
"""

import secrets
import time
from hmac import compare_digest
from typing import Final

from folkmoot.engine.storage.metadata import NodeMetadata

LINK_FACT: Final = "start link"
LINK_REPLACED_FACT: Final = "start link replaced"
"""When the link was last replaced (s since 1970), so that a restore can keep the later one."""
_LETTERS: Final = "abcdefghjkmnpqrstuvwxyz23456789"
"""The characters of the secret part of the link, without those that look alike."""
_LENGTH: Final = 16


class StartLink:
    """The link with which people start a council on this server. Its secret part keeps strangers out.

    It is stored in the database, so that a restored server has the same link.
    """

    def __init__(self, metadata: NodeMetadata) -> None:
        self._metadata = metadata
        self._secret = (metadata.load_fact(LINK_FACT) or b"").decode() or self._create()

    @property
    def path(self) -> str:
        """The path of the page on which people start a council."""
        return f"/start/{self._secret}"

    def matches(self, text: str) -> bool:
        """Return whether `text` is the secret in the link for starting a council on this server, `/start/<secret>`."""
        return compare_digest(text.encode(), self._secret.encode())

    def replace(self) -> str:
        """Make a new link, and return its secret part. The old link stops working."""
        previous = int(self._metadata.load_fact(LINK_REPLACED_FACT) or b"0")
        self._metadata.save_fact(LINK_REPLACED_FACT, b"%d" % max(previous + 1, int(time.time())))
        return self._create()

    def _create(self) -> str:
        self._secret = "".join(secrets.choice(_LETTERS) for _ in range(_LENGTH))
        self._metadata.save_fact(LINK_FACT, self._secret.encode())
        return self._secret
