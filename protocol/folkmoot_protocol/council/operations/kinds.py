"""All kinds of operations that a council understands, with strictly typed bodies.

A field that is an index (`name`, `text`, `reason` ...) is the position of an attachment among the operation's contents.
Every operation that a body names is among the deps of the body's own operation, whose meaning therefore follows from
its causal past.
"""

from typing import Annotated, Any, ClassVar, Final

import msgspec

from ...codec import encode
from ...errors import Malformed
from ...keys import ENROLMENT_DOMAIN, NODE_DOMAIN, POSSESSION_DOMAIN, TELLER_DOMAIN, verify
from ...log.operation import ATTACHMENT, PART, Operation
from ...text import quote
from .accounts import ACCOUNTING_KINDS
from .annotations import ANNOTATION_KINDS
from .archives import ARCHIVE_KINDS
from .assemblies import ASSEMBLY_KINDS
from .ballots import BALLOT_KINDS, BallotKey
from .base import LATEST, Addresses, Body, Bytes32, Index, Signature
from .committees import Dissolve, Form, Overrule, Reform
from .idea_questions import TOPIC_KINDS
from .lists import LIST_KINDS
from .meetings import MEETING_KINDS
from .members import MEMBER_KINDS, Absent, EnrolDevice, EnrolNode, EnrolProgram, Leave, Return, RevokeDevice, RevokeNode
from .orders import ORDER_KINDS
from .plans import PLAN_KINDS
from .proposals import DISCUSSION_KINDS, Amend, Comment, Erasure, Open, WithdrawProposal
from .quick_questions import QUICK_KINDS
from .reviews import Answer, Ask, Stay
from .rota import ROTA_KINDS
from .seats import SEAT_KINDS, Believe, HandUp, Instruct, Join, Mandated, Part, Recall, Resume, SeatChild, Suspend
from .signup import SIGNUP_KINDS
from .surveys import SURVEY_KINDS
from .talks import TALK_KINDS

__all__ = [
    "CONTENT_FIELDS",
    "OPERATION_KINDS",
    "REQUEST_KINDS",
    "Absent",
    "Accept",
    "Admit",
    "Adopt",
    "Amend",
    "Assent",
    "CharterChange",
    "Choose",
    "Comment",
    "Effect",
    "Elect",
    "EnrolDevice",
    "EnrolNode",
    "EnrolProgram",
    "EpochBody",
    "Erase",
    "Erasure",
    "Found",
    "Invite",
    "Leave",
    "Merge",
    "Move",
    "Office",
    "Open",
    "Rekey",
    "Remove",
    "ReplacementOffer",
    "ReplacementSign",
    "Request",
    "Return",
    "RevokeDevice",
    "RevokeNode",
    "SetShares",
    "TellerKeys",
    "TellersChange",
    "Uninvite",
    "Withdraw",
    "WithdrawProposal",
    "enrolment_message",
    "is_node_proven",
    "node_message",
    "parse_body",
    "teller_message",
]


def enrolment_message(context: bytes, person: bytes, device: bytes) -> bytes:
    """Return the message that a person signs, with `ENROLMENT_DOMAIN`, to enrol a device.

    The device signs it too, with `POSSESSION_DOMAIN`, to agree.

    context: prevents reuse of the signature. It is the nonce of the founding operation for a founder, the invitation's
        id for an applicant, and the membership for a member.
    person, device: their public keys.
    """
    return encode([context, person, device])


def node_message(context: bytes, node: bytes) -> bytes:
    """Return the message that a node signs, with `NODE_DOMAIN`, to agree to be listed as a member's node.

    context: prevents reuse of the signature. It is the nonce of the founding operation for a founder, the invitation's
        id for an applicant, and the membership for a member.
    node: the node's public key.
    """
    return encode([context, node])


def teller_message(context: bytes, key: bytes, node: bytes) -> bytes:
    """Return the message that a teller signs, with `TELLER_DOMAIN`, to prove that it has its key.

    context: the council's id or, while it is being founded and has none, the nonce of its founding operation.
    node: the key of the node on which the teller runs.
    """
    return encode([context, key, node])


class TellerKeys(Body, frozen=True):
    """A teller, as an operation names it: its key, the node on which it runs, the proof that it has the key, and the
    node's addresses.
    """

    key: Bytes32
    node: Bytes32
    possession: Signature
    addresses: Addresses | None = None

    def proven(self, context: bytes) -> bool:
        """Return whether `possession` is the key's own signature, which proves that the teller has it.

        context: the founding nonce, or the council's id.
        """
        return verify(self.key, TELLER_DOMAIN, teller_message(context, self.key, self.node), self.possession)


Tellers = Annotated[list[TellerKeys], msgspec.Meta(min_length=1, max_length=10)]


class Found(Body, frozen=True):
    """`council.found`: founds a council, signed by the founder's device.

    nonce: random bytes that the signatures in this body cover, since the council has no id yet.
    person, grant: the founder's key, and its signature that enrols the device.
    node, node_possession, addresses: the founder's node, its signature by which it agrees to be listed, and where it
        can be reached.
    """

    nonce: Bytes32
    charter: dict[str, Any]
    person: Bytes32
    grant: Signature
    tellers: Tellers
    node: Bytes32 | None = None
    node_possession: Signature | None = None
    addresses: Addresses | None = None
    name: Index | None = None


class Invite(Body, frozen=True):
    """`council.invite`: an invitation, which is a key whose holder may send a request to join.

    uses: how many people can join with it.
    expires: ms since 1970.
    """

    key: Bytes32
    uses: Annotated[int, msgspec.Meta(ge=1, le=50)]
    expires: Annotated[int, msgspec.Meta(ge=0, le=LATEST)] | None = None


class Uninvite(Body, frozen=True):
    """`council.uninvite`: withdraws an invitation, so that it can no longer be used."""

    invitation: Bytes32


class Request(Body, frozen=True):
    """`council.request`: a request to join the council, signed with the key that came with an invitation.

    person, device, node: the applicant's public keys.
    grant, possession, node_possession: the signatures by these three keys, which prove that the applicant has them.
    name, letter: the indices of the attachments with the applicant's name and a message to the members.
    """

    person: Bytes32
    device: Bytes32
    grant: Signature
    possession: Signature
    node: Bytes32 | None = None
    node_possession: Signature | None = None
    addresses: Addresses | None = None
    name: Index | None = None
    letter: Index | None = None

    def proven(self, context: bytes) -> bool:
        """Return whether the applicant's person, device and node keys each signed the request.

        context: the invitation's id.
        """
        message = enrolment_message(context, self.person, self.device)
        if not verify(self.person, ENROLMENT_DOMAIN, message, self.grant):
            return False
        if not verify(self.device, POSSESSION_DOMAIN, message, self.possession):
            return False
        return is_node_proven(context, self.node, self.node_possession)


class Choose(Body, frozen=True):
    """`council.choose`: invites one specific person to join the council.

    person: the invitee's public key, which the author knows from another council.
    """

    uses: ClassVar[int] = 1
    expires: ClassVar[int | None] = None
    person: Bytes32


class Accept(Request, frozen=True, kw_only=True):
    """`council.accept`: a request to join in answer to a personal invitation (`council.choose`), signed by a device.

    context: the 32 bytes that the person signed, together with their key and the device's, when they enrolled the
        device in another council, such as the id of their invitation there. `grant` repeats that signature, so that no
        one has to type their recovery words again.
    """

    context: Bytes32

    def proven(self, context: bytes) -> bool:
        """Return whether the signatures in this request to join are valid.

        These are the person's earlier enrolment of the device, and new signatures by the device and the node, if any.

        context: the id of the personal invitation (`council.choose`).
        """
        earlier_message = enrolment_message(self.context, self.person, self.device)
        message = enrolment_message(context, self.person, self.device)
        if not verify(self.person, ENROLMENT_DOMAIN, earlier_message, self.grant):
            return False
        if not verify(self.device, POSSESSION_DOMAIN, message, self.possession):
            return False
        return is_node_proven(context, self.node, self.node_possession)


REQUEST_KINDS: Final = ("council.request", "council.accept")
"""The kinds of operations by which people who are not members ask to join."""


def is_node_proven(context: bytes, node: bytes | None, possession: bytes | None) -> bool:
    """Return whether `possession` is the signature by which a node agrees to be listed.

    The result is also True if there is neither a node nor a signature.

    context: the invitation's id or the founding nonce.
    """
    if node is None or possession is None:
        return node is possession
    return verify(node, NODE_DOMAIN, node_message(context, node), possession)


class EpochBody(Body, frozen=True):
    """`council.epoch`: an epoch's number, and the indices of two attachments: the record and its signatures."""

    number: Annotated[int, msgspec.Meta(ge=1, le=0xFFFFFFF0)]
    record: Index
    signatures: Index


class Admit(Body, frozen=True, tag="admit", tag_field="kind"):
    """A decision's effect: the applicant of this request becomes a member."""

    request: Bytes32


class Remove(Body, frozen=True, tag="remove", tag_field="kind"):
    """A decision's effect: this membership ends."""

    membership: Bytes32


class CharterChange(Body, frozen=True, tag="charter", tag_field="kind"):
    """A decision's effect: a new charter replaces the one with digest `replaces`."""

    charter: dict[str, Any]
    replaces: Bytes32


class TellersChange(Body, frozen=True, tag="tellers", tag_field="kind"):
    """A decision's effect: the council gets new tellers, the nodes that sign its states and count its ballots.

    profile: a key of `TELLER_PROFILES`, which says how many tellers there are and how many must agree.
    replaces: the digest of the present tellers.
    """

    profile: Annotated[str, msgspec.Meta(max_length=40)]
    tellers: Tellers
    replaces: Bytes32


class Rekey(Body, frozen=True, tag="rekey", tag_field="kind"):
    """A decision's effect: a member gets a new person key and a new device, and all her old devices are revoked.

    person, device: the new public keys.
    grant, possession: the signatures by these two keys, which say that they belong to the membership.
    replaces: her old person key.
    """

    membership: Bytes32
    person: Bytes32
    device: Bytes32
    grant: Signature
    possession: Signature
    replaces: Bytes32

    def proven(self) -> bool:
        """Return whether the new person and device keys signed that they belong to this membership."""
        message = enrolment_message(self.membership, self.person, self.device)
        return verify(self.person, ENROLMENT_DOMAIN, message, self.grant) and verify(
            self.device, POSSESSION_DOMAIN, message, self.possession
        )


class Adopt(Body, frozen=True, tag="adopt", tag_field="kind"):
    """A decision's effect: the council adopts a version of a proposal's text.

    replaces: the version that was adopted before, or None for the first.
    matter: a subject. If it is given, the text only binds the member councils that let this council decide on that
        subject. Otherwise it binds all of them.
    """

    proposal: Bytes32
    version: Bytes32
    replaces: Bytes32 | None = None
    matter: Annotated[str, msgspec.Meta(max_length=80)] = ""


class Erase(Body, frozen=True, tag="erase", tag_field="kind"):
    """A decision's effect: an attachment of an operation, such as a comment's text, is erased.

    This also works for what the author alone cannot erase, such as the title of an adopted text.
    """

    operation: Bytes32
    attachment: Index


OfficeName = Annotated[str, msgspec.Meta(min_length=1, max_length=80)]


class Office(Body, frozen=True, tag="office", tag_field="kind"):
    """A decision's effect: these members, and no one else, hold this office from now on. An empty list leaves it
    vacant.
    """

    office: OfficeName
    members: Annotated[list[Bytes32], msgspec.Meta(max_length=100)]


class SetShares(Body, frozen=True, tag="shares", tag_field="kind"):
    """A motion's effect: sets the numbers of voting shares of some members.

    shares: `(membership, number of shares)` pairs. A member with 0 shares has no vote.
    """

    shares: Annotated[
        list[tuple[Bytes32, Annotated[int, msgspec.Meta(ge=0, le=1_000_000)]]],
        msgspec.Meta(min_length=1, max_length=100),
    ]


class Elect(Body, frozen=True, tag="elect", tag_field="kind"):
    """A ballot's effect: the winning candidates get an office, such as treasurer.

    candidates: for each option of the ballot, the candidate's membership, or None if the option is not a person.
    """

    office: OfficeName
    candidates: Annotated[list[Bytes32 | None], msgspec.Meta(min_length=1, max_length=100)]


Effect = (
    Admit
    | Remove
    | CharterChange
    | TellersChange
    | Rekey
    | Adopt
    | Erase
    | Office
    | Join
    | Part
    | SeatChild
    | Suspend
    | Believe
    | Mandated
    | Recall
    | Instruct
    | Form
    | Reform
    | Dissolve
    | Overrule
    | HandUp
    | Ask
    | Stay
    | Answer
    | SetShares
    | Resume
)


class Move(Body, frozen=True):
    """`motion.move`: a motion. It proposes one effect, such as an admission, to the members. The member who moves it
    supports it by doing so.
    """

    effect: Effect
    reason: Index | None = None


class Assent(Body, frozen=True):
    """`motion.assent`: a member's signature in favour of a motion."""

    motion: Bytes32


class Withdraw(Body, frozen=True):
    """`motion.withdraw`: withdraws the author's own support for a motion. It names the operation by which she supported
    it, which is the motion itself if she moved it.
    """

    assent: Bytes32


class Merge(Body, frozen=True):
    """`merge`: an operation without content that builds on several heads of the log (newest operations, to which no
    other refers), so that one head is left.
    """


class ReplacementOffer(Body, frozen=True):
    """`replacement.offer`: asks the members to replace the council's tellers without the tellers' help.

    record: the index of the attachment with the proposed next epoch, which changes only the tellers. Members sign it
        with `replacement.sign`.
    """

    record: Index


class ReplacementSign(Body, frozen=True):
    """`replacement.sign`: a member's signature of an epoch's record that replaces the tellers, as offered by a
    `replacement.offer`.
    """

    offer: Bytes32
    signature: Signature


OPERATION_KINDS: Final[dict[str, type[Body]]] = {
    "council.found": Found,
    "council.invite": Invite,
    "council.uninvite": Uninvite,
    "council.request": Request,
    "council.choose": Choose,
    "council.accept": Accept,
    "council.epoch": EpochBody,
    "motion.move": Move,
    "motion.assent": Assent,
    "motion.withdraw": Withdraw,
    **MEMBER_KINDS,
    **DISCUSSION_KINDS,
    "merge": Merge,
    "replacement.offer": ReplacementOffer,
    "replacement.sign": ReplacementSign,
    **BALLOT_KINDS,
    **ASSEMBLY_KINDS,
    **SEAT_KINDS,
    **ANNOTATION_KINDS,
    **ACCOUNTING_KINDS,
    **ROTA_KINDS,
    **ORDER_KINDS,
    **QUICK_KINDS,
    **TOPIC_KINDS,
    **LIST_KINDS,
    **ARCHIVE_KINDS,
    **SURVEY_KINDS,
    **PLAN_KINDS,
    **MEETING_KINDS,
    **SIGNUP_KINDS,
    **TALK_KINDS,
}
"""The kinds of operations that version 1 of the rules understands -> the classes of their bodies. Other kinds are
stored and passed on.
"""

_ATTACHMENT_FIELDS: Final = (
    "name",
    "letter",
    "reason",
    "title",
    "text",
    "note",
    "files",
    "names",
    "attachments",
    "texts",
    "titles",
    "where",
)
_PART_FIELDS: Final = (
    "record",
    "signatures",
    "casts",
    "openings",
    "opening",
    "boxes",
    "founding",
    "epochs",
    "trace",
    "sealed",
    "rows",
    "proof",
)


def _find_content_fields(body_class: type[Body]) -> dict[str, int]:
    # An erasure names contents of another operation, and a key's proof is in the body itself.
    if body_class in (Erasure, BallotKey):
        return {}
    names = [name for name in (*_ATTACHMENT_FIELDS, *_PART_FIELDS) if name in body_class.__struct_fields__]
    return {name: PART if name in _PART_FIELDS else ATTACHMENT for name in names}


CONTENT_FIELDS: Final[dict[type[Body], dict[str, int]]] = {
    body_class: _find_content_fields(body_class) for body_class in OPERATION_KINDS.values()
}
"""The class of each operation's body -> those of its fields that refer to the operation's contents by their index, each
with the type of that content (`PART` or `ATTACHMENT`).
"""


def parse_body(operation: Operation) -> Body | None:
    """Return an operation's typed body, or None if its kind is unknown.

    Raises `Malformed` if the body does not fit its kind.
    """
    body_class = OPERATION_KINDS.get(operation.kind)
    if body_class is None:
        return None
    try:
        body = msgspec.convert(operation.body, body_class, strict=True, builtin_types=(bytes,))
    except msgspec.ValidationError as error:
        raise Malformed(
            "body", f"the operation's body does not fit its kind {quote(operation.kind)}: {error}."
        ) from error
    for name, content_type in CONTENT_FIELDS[body_class].items():
        value = getattr(body, name)
        if value is None or value is msgspec.UNSET:
            continue
        for index in value if isinstance(value, list) else [value]:
            if index >= len(operation.contents) or operation.contents[index].sort != content_type:
                raise Malformed(
                    "body", f"the operation's field {quote(name)} refers to an attachment that does not exist."
                )
    return body
