"""The API's type for an attached file."""

from typing import Literal

from folkmoot.views.schemas.base import Answer


class FileAnswer(Answer, frozen=True):
    """An attached file. `GET .../operations/{id}/contents/{index}` returns its bytes."""

    index: int
    """The position of the file among the operation's attachments."""
    size: int
    """The size in bytes."""
    state: Literal["here", "fetching", "erased"]
    """Whether the file is on this node, has yet to arrive, or was erased."""
    name: str | None = None
    """The name that the author gave the file, if known."""
