"""The types of the API's requests and responses. `moot --json` prints the same.

Times are milliseconds since 1970, UTC. Ids are text that people can copy: operations `bafyrei...`,
persons and devices `did:key:...`, nodes `12D3KooW...`. Digests are 64 hex digits. A field that is
null does not exist, or is unknown here. docs/reference/json.md lists all types. Fields may be added,
and are never renamed.
"""

from folkmoot.views.schemas.attachments import FileAnswer
from folkmoot.views.schemas.base import Answer
from folkmoot.views.schemas.comments import CommentAnswer
from folkmoot.views.schemas.councils import (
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
from folkmoot.views.schemas.invitations import InvitationAnswer, RequestAnswer
from folkmoot.views.schemas.joining import FollowAsked, JoinAnswer, JoinAsked, JoinNode, ReturnAsked
from folkmoot.views.schemas.log import (
    Accepted,
    ContentAnswer,
    DraftAnswer,
    DraftAsked,
    OperationAnswer,
    Outcome,
    Resolved,
)
from folkmoot.views.schemas.motions import AgreeingAnswer, Assent, MotionAnswer, Twin
from folkmoot.views.schemas.nodes import (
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
from folkmoot.views.schemas.people import ConsequenceAnswer, IntentAsked, MemberAnswer, PersonAnswer, PetnameAsked
from folkmoot.views.schemas.proposals import (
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
