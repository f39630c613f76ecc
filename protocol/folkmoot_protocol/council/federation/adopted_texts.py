"""The texts that a council adopted, and whether other councils agreed to them (endorsed them).

Some of them are only in force once the councils with a seat in this one have endorsed them.
"""

from dataclasses import dataclass
from typing import Any

from ...codec import encode
from ...ids import Digest, digest
from ..charter import Charter
from ..epoch_entry import CertificateFields
from ..operations.base import Body
from ..operations.kinds import Effect

__all__ = [
    "AdoptedText",
    "EndorsementReply",
    "EndorsementResult",
    "PendingCharter",
    "PendingEffect",
    "PendingText",
    "UnparsedCharter",
]


@dataclass(frozen=True, slots=True)
class AdoptedText:
    """The version of a proposal that the council adopted.

    epoch: the number of the epoch that adopted it.
    matter: the subject on which the text decides, if it only binds the councils that let this one decide on that
        subject.
    """

    version: bytes
    epoch: int
    matter: str = ""


@dataclass(frozen=True, slots=True)
class PendingText:
    """An adopted text that is not in force, because the councils with a seat in this one have not endorsed it.

    before: the version that stays in force until then.
    returned: whether these councils were asked and did not endorse the text.
    endorsed: whether they did, but questions about the text still wait for an answer.
    """

    before: AdoptedText | None = None
    returned: bool = False
    endorsed: bool = False


@dataclass(frozen=True, slots=True)
class UnparsedCharter:
    """A charter as the delegates proposed it. It may be invalid, or name rules that this program does not know."""

    fields: dict[str, Any]

    def data(self) -> dict[str, Any]:
        """Return the fields, as `Charter.data` does."""
        return self.fields

    def digest(self) -> Digest:
        """Return the digest that the charter has if it is valid."""
        return digest(encode(self.fields))


@dataclass(frozen=True, slots=True)
class PendingCharter:
    """A charter that was adopted, but is not in force until the member councils endorse (agree to) it.

    replaces: the digest of the charter that was in force when it was adopted.
    epoch: the number of the epoch that adopted it.
    returned: whether the member councils were asked and did not endorse it.
    endorsed: whether they did, but a reviewer's questions still wait for an answer.
    """

    charter: Charter | UnparsedCharter
    replaces: bytes
    epoch: int
    returned: bool = False
    endorsed: bool = False


@dataclass(frozen=True, slots=True)
class PendingEffect:
    """An effect other than a text or a charter that waits for the member councils.

    epoch: the number of the epoch that referred it to them.
    cause: the last assent to its motion, or its ballot.
    proof: as in `EndorsementResult`, once it is endorsed and only waits for a `join`.
    """

    effect: Effect
    epoch: int
    cause: bytes
    proof: CertificateFields | None = None

    @property
    def endorsed(self) -> bool:
        """Whether the member councils have agreed."""
        return self.proof is not None


class EndorsementResult(Body, frozen=True):
    """The result of asking the councils that send delegates to this one about an adopted text: they agree to it
    (endorse it) if `given` is true.

    It only follows from the ballot in which they were asked, and no motion can propose it.

    subject: the id of the text's version, or the digest of the charter or of a waiting effect.
    opened: the number of the epoch on which the ballot was opened.
    yes, asked: the seats that agreed, and all that were asked.
    proof: `ballot`, `record` and `reason`, as the certificate's entry in the epoch's record has them.
    is_lead, leads: as in `EndorsementReply`.
    """

    subject: bytes
    opened: int
    given: bool
    yes: frozenset[bytes] = frozenset()
    asked: frozenset[bytes] = frozenset()
    proof: CertificateFields | None = None
    is_lead: bool = False
    leads: frozenset[bytes] = frozenset()


class EndorsementReply(Body, frozen=True):
    """This council's answer to a parent council that asked whether it agrees to an adopted text (endorses it).

    The answer is the result of a ballot among this council's own member councils.

    parent, ballot: the ids of the parent council, and of its ballot that asked.
    given: whether this council agrees.
    why: the reason that a member council gave for refusing, if any.
    is_lead: whether it is only given because member councils' leads were counted.
    leads: the seats whose vote is a lead.
    """

    parent: bytes
    ballot: bytes
    given: bool
    why: str = ""
    is_lead: bool = False
    leads: frozenset[bytes] = frozenset()
