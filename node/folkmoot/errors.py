"""The errors that any part of the node may raise: a refusal, for the person who made a request, and a failed disk."""

from folkmoot_protocol.errors import FolkmootError, Refusal


class Refused(FolkmootError):
    """The request cannot be carried out.

    `rule` is a stable short name for programs, `message` one sentence that tells a person what to do. The command
    prints the message and ends with exit code 1.
    """

    def __init__(self, rule: str, message: str) -> None:
        super().__init__(rule, message)
        self.rule = rule
        self.message = message

    def __str__(self) -> str:
        return self.message

    @property
    def refusal(self) -> Refusal:
        """This error as a `Refusal`, for callers that return it instead of raising it."""
        return Refusal(self.rule, self.message)


class NeedsWriting(Refused):
    """The database is open for reading only, but has to be changed before it can be used."""


class NeedsUpdate(Refused):
    """The stored data can only be used by a newer version of the program. It is not damaged."""


class StoreFailed(FolkmootError):
    """Necessary data could not be read from the disk or written to it.

    The node stops, since it cannot continue without that.
    """
