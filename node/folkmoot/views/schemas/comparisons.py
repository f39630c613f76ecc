"""What a checked file claims about its councils, and how that compares with this node's copies of them."""

from typing import Annotated, Final, Literal

import msgspec

from folkmoot.views.schemas.base import Answer

Verdict = Literal["yours", "other", "changed", "unconfirmed", "contradicts", "followed", "unknown"]
EpochNumber = Annotated[int, msgspec.Meta(ge=0)]
OLDER_THAN_COPY: Final = "The file is older than your copy, and lacks what has happened since."
"""The sentence by which a comparison in English says that a log agrees with the copy, but ends earlier."""


class ClaimedEpoch(Answer, frozen=True):
    """An epoch that a file contains, or builds on."""

    number: EpochNumber
    digest: str
    """The digest of its record, in hex."""


class ClaimedResult(Answer, frozen=True):
    """The final result of a ballot, according to a file."""

    ballot: str
    record: str
    """The digest of the result's record, in hex."""
    epoch: EpochNumber
    """The number of the epoch on which the ballot was opened."""
    tellers: str
    """The field `tellers` of the record, in hex."""


class CouncilClaims(Answer, frozen=True):
    """What a file claims about one council."""

    council: str
    name: str
    epochs: list[ClaimedEpoch]
    results: list[ClaimedResult]
    motions: list[str] = msgspec.field(default_factory=list)
    """The ids of the motions on whose decisions a trace rests."""
    heads: list[str] | None = None
    """For a log, the ids of its newest operations; null for any other file.
    A log claims all decisions in its epochs.
    """


ClaimsList = Annotated[list[CouncilClaims], msgspec.Meta(max_length=16)]
"""The claims of one file. A trace has at most 16 councils."""


class ComparisonAsked(Answer, frozen=True):
    """The claims of a file whose signatures were checked, and who wants to know."""

    councils: ClaimsList
    people: list[str] = msgspec.field(default_factory=list)
    """The personal keys of those who ask. A council is `yours` only if one of them is a member."""


class CouncilComparison(Answer, frozen=True):
    """How a file compares with this node's copy of one council."""

    council: str
    verdict: Verdict
    """`yours`: the copy has all that the file claims, and the reader is a member. `followed`: the same, but she is not.

    `other`: it only has the name of a council here. `changed`: the copy is newer, and a decision in the file was
    changed since. `unconfirmed`: the copy lacks something. `contradicts`: both cannot be true.
    `unknown`: there is no copy.
    """
    sentences: list[str]
    """The verdict in words, and then the reasons and what to do."""
    joined: bool = False
    """Whether the file names, by its id, a federation that the reader's council has joined, directly or through others.

    Only set with `followed` and `unknown`. With `unknown` it confirms nothing: a certificate can name any id.
    """
