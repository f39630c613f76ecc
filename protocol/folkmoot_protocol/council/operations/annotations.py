"""The bodies (fields) of annotations: signed remarks that members add to texts and decisions.

Examples are a summary of a proposal, a request to hide a comment, and who carries out a decision. Annotations decide
nothing, so they do not affect the state on which nodes have to agree.
"""

import re
from datetime import date
from typing import Annotated, Any, Final, Literal

import msgspec

from .base import Body, Bytes32, Index

__all__ = [
    "ANNOTATION_BODIES",
    "ANNOTATION_KINDS",
    "Classify",
    "Day",
    "EditComment",
    "Hide",
    "Like",
    "MarkDraft",
    "NameFiles",
    "SayInApp",
    "Suggest",
    "Summarise",
    "Touch",
    "Undertake",
    "is_portable_json",
    "is_valid_date",
    "parse_day",
]

Day = Annotated[str, msgspec.Meta(min_length=10, max_length=10, pattern=r"^[1-9][0-9]{3}-[0-9]{2}-[0-9]{2}$")]
"""A day, such as `2027-03-01`."""
_DAY_PATTERN = re.compile("[0-9]{4}-[0-9]{2}-[0-9]{2}")


def parse_day(text: str) -> date:
    """Return the day that is written exactly like `2027-03-01`. Raises `ValueError` if there is none."""
    if not _DAY_PATTERN.fullmatch(text):
        raise ValueError("a day is written like 2027-03-01")
    return date(int(text[:4]), int(text[5:7]), int(text[8:]))


def is_valid_date(text: str) -> bool:
    """Return whether a day such as `2027-03-01` exists."""
    try:
        parse_day(text)
    except ValueError:
        return False
    return True


class Touch(Body, frozen=True):
    """`talk.touch`: a member says that a proposal or a ballot strongly affects her, or no longer does.

    on: the id of the proposal or ballot.
    touched: whether it affects her.
    text: the index of the attachment with her explanation, if any.
    """

    on: Bytes32
    touched: bool
    text: Index | None = None


class Hide(Body, frozen=True):
    """`talk.hide`: a member asks for a text, such as a comment, to be hidden, or to be shown again.

    on: the id of the text's operation.
    reason: the index of the attachment with her reason, which is public.
    """

    on: Bytes32
    hidden: bool
    reason: Index | None = None


class Summarise(Body, frozen=True):
    """`talk.summary`: a member sums up the reasons for and against a proposal.

    on: the id of the proposal.
    text: the index of the attachment with the summary.
    replaces: the id of the earlier summary that this one revises, if any.
    """

    on: Bytes32
    text: Index
    replaces: Bytes32 | None = None


class Undertake(Body, frozen=True):
    """`talk.deed`: states who carries out a decision, by when, and how far the work has got.

    on: the id of the decision.
    does: whether the author takes on the work.
    by: the day by which it is to be done.
    again: the day on which to review the decision.
    stands: the progress: `going`, `stuck` or `done`.
    """

    on: Bytes32
    does: bool | None = None
    by: Day | None = None
    again: Day | None = None
    stands: Literal["going", "stuck", "done"] | None = None
    text: Index | None = None


class Classify(Body, frozen=True):
    """`talk.rule`: labels a proposal or a ballot as a rule or as something to do.

    on: the id of the proposal or ballot.
    rule: true for a rule, false for something to do, None for neither.
    """

    on: Bytes32
    rule: bool | None = None


class NameFiles(Body, frozen=True):
    """`talk.names`: the names of the files that are attached to one of the author's operations, one per line, in their
    order.
    """

    on: Bytes32
    names: Index


class EditComment(Body, frozen=True):
    """`talk.edit`: a new text for one of the author's own comments."""

    on: Bytes32
    text: Index


class Suggest(Body, frozen=True):
    """`proposal.suggest`: a member suggests a change to a proposal. Unlike a version, it cannot be decided.

    on: the id of the version on which it is based.
    text: the index of the attachment with the whole text, as its author would like it.
    title, note: the indexes of the attachments with another title, and with the reason.
    """

    on: Bytes32
    text: Index
    title: Index | None = None
    note: Index | None = None


class Like(Body, frozen=True):
    """`talk.like`: a member says whether she likes the comment or suggestion `on`. It is no agreement."""

    on: Bytes32
    likes: bool


class MarkDraft(Body, frozen=True):
    """`talk.draft`: the author of the proposal `on` says whether it is a draft, about which no one is asked yet."""

    on: Bytes32
    draft: bool


class SayInApp(Body, frozen=True):
    """`app.say`: data that a member enters in an app, which is an HTML file attached to a proposal.

    on: the id of the proposal.
    version: the version of the proposal to which the app's file belongs.
    word: the type of the entry, as the app names it.
    own: the app's data. In the log this field is called `data`, which would clash with the method `Body.data`.
    """

    on: Bytes32
    version: Bytes32
    word: Annotated[str, msgspec.Meta(min_length=1, max_length=40)]
    title: Index
    text: Index | None = None
    files: Annotated[list[Index], msgspec.Meta(max_length=16)] | None = None
    own: dict[str, Any] | None = msgspec.field(default=None, name="data")


ANNOTATION_KINDS: Final[dict[str, type[Body]]] = {
    "talk.touch": Touch,
    "talk.hide": Hide,
    "talk.summary": Summarise,
    "talk.deed": Undertake,
    "talk.rule": Classify,
    "talk.names": NameFiles,
    "talk.edit": EditComment,
    "app.say": SayInApp,
    "proposal.suggest": Suggest,
    "talk.like": Like,
    "talk.draft": MarkDraft,
}

ANNOTATION_BODIES: Final = (
    Touch,
    Hide,
    Summarise,
    Undertake,
    Classify,
    NameFiles,
    EditComment,
    SayInApp,
    Suggest,
    Like,
    MarkDraft,
)


def is_portable_json(data: Any) -> bool:
    """Return whether `data` can be written as JSON that programs in every language read alike.

    Floats, bytes and integers from 2^53 on are not allowed: JavaScript rounds such numbers, and JSON has no bytes.
    """
    if isinstance(data, dict | list):
        return all(map(is_portable_json, data.values() if isinstance(data, dict) else data))
    return data is None or isinstance(data, str) or (isinstance(data, int) and abs(data) < 1 << 53)
