"""The errors of Folkmoot, classified by who is at fault.

FolkmootError
├── Misuse       our own caller broke the contract (a fault in this program)
└── Malformed    bytes from elsewhere break the format (a peer, a file, a ticket)

An *expected* refusal is not an exception but a `Refusal`, a value that names the rule.
"""

from dataclasses import dataclass

from .text import replace_unprintable

__all__ = ["FolkmootError", "Malformed", "Misuse", "Refusal"]


class FolkmootError(Exception):
    """The base class of all errors that Folkmoot raises on purpose."""


class Misuse(FolkmootError, ValueError):
    """Raised if the caller, which is part of this program, asked for something impossible."""


class Malformed(FolkmootError):
    """Raised if data from elsewhere breaks the format.

    `rule` is a stable short name for machines, and `message` is one sentence for a person. It may quote the malformed
    data, which comes from someone else, so control characters for terminals are removed.
    """

    def __init__(self, rule: str, message: str) -> None:
        message = replace_unprintable(message, "\ufffd")
        super().__init__(rule, message)
        self.rule = rule
        self.message = message

    def __str__(self) -> str:
        return self.message


@dataclass(frozen=True, slots=True)
class Refusal:
    """The reason for an expected refusal, which is returned instead of raised.

    rule: the short name of the rule that was broken.
    message: an explanation for a person.
    """

    rule: str
    message: str

    def __str__(self) -> str:
        return self.message
