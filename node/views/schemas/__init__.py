"""The types of the API's requests and responses. `moot --json` prints the same.

Times are milliseconds since 1970, UTC. Ids are text that people can copy: operations `bafyrei...`,
persons and devices `did:key:...`, nodes `12D3KooW...`. Digests are 64 hex digits. A field that is
null does not exist, or is unknown here. docs/reference/json.md lists all types. Fields may be added,
and are never renamed.
"""

from node.views.schemas.attachments import FileAnswer
from node.views.schemas.base import Answer
from node.views.schemas.comments import CommentAnswer
from node.views.schemas.councils import (
    BranchAsked,
    CharterAnswer,
    CouncilAnswer,
    EffectAnswer,
    EpochAnswer,
    EpochEvent,
    OfficeAnswer,
    OperationEvent,
    RecordAnswer,
    RecordAsked,
    ReplacementAnswer,
    RivalAnswer,
    SideAnswer,
    SidesAnswer,
    SignatureAnswer,
    TellerAnswer,
    TellerNamed,
)
from node.views.schemas.invitations import InvitationAnswer, RequestAnswer
from node.views.schemas.joining import FollowAsked, JoinAnswer, JoinAsked, JoinNode, ReturnAsked
from node.views.schemas.log import Accepted, ContentAnswer, DraftAnswer, DraftAsked, OperationAnswer, Outcome, Resolved
from node.views.schemas.motions import AgreeingAnswer, Assent, MotionAnswer, Twin
from node.views.schemas.nodes import (
    AddPeer,
    AwayAsked,
    ContextAsked,
    CouncilLine,
    FaultLine,
    ListedNode,
    NodeAnswer,
    OfferAnswer,
    PeerAnswer,
)
from node.views.schemas.people import ConsequenceAnswer, IntentAsked, MemberAnswer, PersonAnswer, PetnameAsked
from node.views.schemas.proposals import (
    AdoptedAnswer,
    ProposalAnswer,
    ProposalLine,
    RipeAnswer,
    StandingAnswer,
    VersionAnswer,
)

__all__ = [
    "Accepted",
    "AddPeer",
    "AdoptedAnswer",
    "AgreeingAnswer",
    "Answer",
    "Assent",
    "AwayAsked",
    "BranchAsked",
    "CharterAnswer",
    "CommentAnswer",
    "ConsequenceAnswer",
    "ContentAnswer",
    "ContextAsked",
    "CouncilAnswer",
    "CouncilLine",
    "DraftAnswer",
    "DraftAsked",
    "EffectAnswer",
    "EpochAnswer",
    "EpochEvent",
    "FaultLine",
    "FileAnswer",
    "FollowAsked",
    "IntentAsked",
    "InvitationAnswer",
    "JoinAnswer",
    "JoinAsked",
    "JoinNode",
    "ListedNode",
    "MemberAnswer",
    "MotionAnswer",
    "NodeAnswer",
    "OfferAnswer",
    "OfficeAnswer",
    "OperationAnswer",
    "OperationEvent",
    "Outcome",
    "PeerAnswer",
    "PersonAnswer",
    "PetnameAsked",
    "ProposalAnswer",
    "ProposalLine",
    "RecordAnswer",
    "RecordAsked",
    "ReplacementAnswer",
    "RequestAnswer",
    "Resolved",
    "ReturnAsked",
    "RipeAnswer",
    "RivalAnswer",
    "SideAnswer",
    "SidesAnswer",
    "SignatureAnswer",
    "StandingAnswer",
    "TellerAnswer",
    "TellerNamed",
    "Twin",
    "VersionAnswer",
]
