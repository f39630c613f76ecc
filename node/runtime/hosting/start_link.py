"""The link with which people start a council on a server that hosts councils.

Only people who know the link can do so; otherwise strangers could use up the server's capacity.
"""

import secrets
from hmac import compare_digest
from typing import Final

from node.engine.storage.metadata import NodeMetadata

_FACT: Final = "start link"
_LETTERS: Final = "abcdefghjkmnpqrstuvwxyz23456789"
"""The characters of the secret part of the link, without those that look alike."""
_LENGTH: Final = 16


class StartLink:
    """The link with which people start a council on this server. Its secret part keeps strangers out.

    It is stored in the database, so that a restored server has the same link.
    """

    def __init__(self, metadata: NodeMetadata) -> None:
        self._metadata = metadata
        self._secret = (metadata.load_fact(_FACT) or b"").decode() or self.replace()

    @property
    def path(self) -> str:
        """The path of the page on which people start a council."""
        return f"/start/{self._secret}"

    def matches(self, text: str) -> bool:
        """Return whether `text` is the secret in the link for starting a council on this server, `/start/<secret>`."""
        return compare_digest(text.encode(), self._secret.encode())

    def replace(self) -> str:
        """Make a new link, and return its secret part. The old link stops working."""
        self._secret = "".join(secrets.choice(_LETTERS) for _ in range(_LENGTH))
        self._metadata.save_fact(_FACT, self._secret.encode())
        return self._secret
