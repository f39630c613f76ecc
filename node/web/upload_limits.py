"""Allow each member only one file upload at a time, since the node holds the whole file in memory."""

import contextlib
from collections.abc import Iterator

from node.errors import Refused
from protocol.ids import Membership


class UploadSlots:
    """Allows each member one upload at a time, since the node holds the whole file in memory."""

    def __init__(self) -> None:
        self._uploading: set[Membership] = set()

    @contextlib.contextmanager
    def reserve(self, me: Membership) -> Iterator[None]:
        """Mark the member `me` as uploading a file during the `with` block, so that they cannot start a second upload.

        Raises `Refused` if another upload of theirs is running.
        """
        if me in self._uploading:
            raise Refused("upload", "You are still uploading another file. Wait until it has finished.")
        self._uploading.add(me)
        try:
            yield
        finally:
            self._uploading.remove(me)
