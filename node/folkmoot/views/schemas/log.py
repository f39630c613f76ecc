"""The API's requests and answers about the log: drafts, operations and their contents."""

from typing import Any, Literal

import msgspec

from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.fates import Fate
from folkmoot.views.schemas.people import PersonAnswer


class DraftAsked(Answer, frozen=True):
    """A request for the header fields of a new operation, such as `deps` and `depth` (see `DraftAnswer`).

    needs: the ids of operations that its body refers to.
    """

    needs: list[str] = msgspec.field(default_factory=list)


class DraftAnswer(Answer, frozen=True):
    """The header fields that place a new operation in a council's log, which a client needs before it signs.

    deps: the ids of the operations that it depends on.
    depth: one more than the greatest depth among them.
    epoch: the number of the council's latest signed state.
    """

    council: str
    deps: list[str]
    depth: int
    epoch: int
    epoch_digest: str
    """The digest of the council's latest signed state (`epoch`), which a ballot has to name."""
    now: int = 0
    """The node's time, for clients whose clock may be wrong by years."""


class Outcome(Answer, frozen=True):
    """The node's answer to a submitted operation: whether it was accepted, and if not, why.

    state: `accepted`; `known` if the node already had it; `waiting` if it needs earlier operations or a newer program;
        `refused`; or `aside` if it belongs to a conflicting history of the council.
    """

    id: str | None
    """The operation's id; null if the bytes were not an operation."""
    state: Literal["accepted", "known", "waiting", "refused", "aside"]
    rule: str | None
    """The name of the rule that the operation broke; null if it was not refused."""
    message: str | None
    without_effect: str | None
    """Why an accepted operation has no effect; null if it has one."""


class ContentAnswer(Answer, frozen=True):
    """An attachment or other content that an operation refers to by hash, with its size and, if short, its text.

    state: whether it is on this node (`here`), still to be fetched, or erased.
    """

    index: int
    sort: Literal["attachment", "part"]
    hash: str
    size: int
    state: Literal["here", "fetching", "erased"]
    text: str | None
    """The content as text; null if it is long, is not text, or is not on this node."""


class OperationAnswer(Answer, frozen=True):
    """A signed operation from a council's log, such as a comment or a vote, with its decoded fields."""

    id: str
    council: str
    kind: str
    author: PersonAnswer
    device: str
    depth: int
    deps: list[str]
    time: int
    epoch: int
    kept: bool
    """False if the operation is valid, but no current member refers to it, so that nodes do not exchange it."""
    without_effect: str | None
    """Why the operation has no effect; null if it has one."""
    body: dict[str, Any]
    """The operation's fields as they were signed: ids and keys in hex, attachments as indexes into `contents`."""
    contents: list[ContentAnswer]
    fields: dict[str, Any] = msgspec.field(default_factory=dict)
    """The same fields with ids as in `id` and `deps`, and with each attachment's `text` in place of its index."""
    cursor: str | None = None
    """The cursor after this operation; null unless it was listed with `cursor`."""


class Resolved(Answer, frozen=True):
    """A search result: an operation, such as a proposal or a ballot, that matches the id or title that a user typed."""

    id: str
    council: str
    kind: str
    title: str | None = None
    """The title of a proposal, a ballot or a talk. For a suggestion, that of its proposal."""
    author: str = ""
    """The name of the operation's author."""
    time: int = 0
    open: bool = False
    """True if this is a ballot that is not over, or a proposal that is neither decided nor withdrawn."""


class Accepted(Answer, frozen=True):
    """The answer to a request that was carried out and returns no data."""

    done: bool = True


class LastAssent(Answer, frozen=True):
    """A member's last answer to a motion, a text, a request to join or a common council's question.

    Tellers sign no receipts for these. So the fate `confirmed` means that the answer counts in this node's log.
    """

    motion: str
    """The id of the motion to which the member agreed, or from which they withdrew."""
    agrees: bool
    """True if the member agreed last; false after a withdrawal, and if the answers have crossed."""
    asked: bool
    """True if the member should answer once more, and can."""
    words: str
    """What has become of the answer, in sentences addressed to the member."""


class ProgressAnswer(Answer, frozen=True):
    """Whether an operation has done what it was signed for, as far as this node knows now."""

    state: Literal["done", "pending", "failed"]
    """Later operations can change it: a confirmed vote can still be replaced, for example."""
    rule: str | None
    """Why it has failed; null in the other states.

    One of `late`, `replaced`, `overridden`, `cancelled`, `rejected`, `not-endorsed`, `no-quorum`, `lapsed` and
    `without-effect`, or `kind` for an operation that has nothing to wait for, such as a comment.
    """
    words: str
    """What has happened, or what is missing, in English sentences."""
    fate: Fate | None = None
    """For an answer, such as a vote: what has become of its signer's last answer to that question. See `LastAnswer`.

    That may be another operation than this one. A vote can be `done` and also `crossed`. Null for other operations.
    """
    answer: LastAssent | None = None
    """More about `fate` for an assent or a withdrawal; otherwise null."""

    @classmethod
    def done(cls, words: str) -> "ProgressAnswer":
        """Return the answer for an operation that has reached its goal."""
        return cls("done", None, words)

    @classmethod
    def pending(cls, words: str) -> "ProgressAnswer":
        """Return the answer for an operation that can still reach its goal."""
        return cls("pending", None, words)

    @classmethod
    def failed(cls, rule: str, words: str) -> "ProgressAnswer":
        """Return the answer for an operation that has missed its goal."""
        return cls("failed", rule, words)
