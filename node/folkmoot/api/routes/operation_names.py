"""The names (`operationId`) of the API's routes in its OpenAPI document, which generated clients give
to their functions.
"""

import re
from typing import Final

_NAMES: Final = {
    "get /v1/events": "streamEvents",
    "get /v1/federation": "getFederation",
    "get /v1/gate": "getGateway",
    "get /v1/hall/gate": "listHallGateways",
    "get /v1/joining": "listOwnJoinRequests",
    "get /v1/node/stays-on": "getStaysOn",
    "get /v1/resolve": "findOperations",
    "get ~/agreeing/{operation}": "draftAssent",
    "get ~/apps/{proposal}": "listAppEntries",
    "get ~/arrived/{child}": "getArrivedApplication",
    "get ~/book": "getImportedPayments",
    "get ~/book/{file}": "exportAccounts",
    "get ~/comments/{operation}": "listComments",
    "get ~/comments/{operation}/files": "listCommentFiles",
    "get ~/consequences/{of}": "listConsequences",
    "get ~/decided": "listDecisions",
    "get ~/decisions": "listNewDecisions",
    "get ~/delegate-name/draft": "draftDelegateName",
    "get ~/effort/{ballot}": "getBallotEffort",
    "get ~/endorsements/{subject}": "getEndorsement",
    "post ~/endorsements/{subject}/votes": "draftAnswerVotes",
    "get ~/export": "exportLog",
    "get ~/hours/{membership}/{entry}": "getHoursEntry",
    "get ~/ideas": "listIdeaQuestions",
    "get ~/ideas/{ask}": "getIdeaQuestion",
    "get ~/operations/{operation}/contents/{index}": "getAttachment",
    "get ~/receipts/{year}": "getReceipts",
    "get ~/requests": "listJoinRequests",
    "get ~/roll": "listMembers",
    "get ~/spending/{id}": "getDecisionMoney",
    "get ~/start": "planFederationStart",
    "get ~/surveys/{survey}/votes/{ballot}": "getSurveyProof",
    "get ~/turns": "listPendingItems",
    "get ~/upward-proposals/{version}": "planUpwardProposal",
    "delete /v1/joining/{request_id}": "withdrawJoinRequest",
    "delete /v1/peers/{peer}": "forgetPeer",
    "delete /v1/peers/{peer}/away": "unblockPeer",
    "delete ~/away": "unhideCouncil",
    "post /v1/comparisons": "compareWithCopies",
    "post /v1/following": "followCouncil",
    "post /v1/gate/ended": "withdrawHostName",
    "post /v1/gate/ended/all": "withdrawSharedHostName",
    "post /v1/gate/invitations": "createGatewayInvitation",
    "post /v1/hall/doors": "createSignInLink",
    "post /v1/hall/gate": "useGateway",
    "post /v1/hall/gate/left": "leaveGateway",
    "post /v1/hall/gate/meeting": "useGatewayForPeers",
    "post /v1/hall/knocks": "getBrowserKey",
    "post /v1/host/blocked": "blockHostedCouncil",
    "post /v1/host/clock": "confirmHostClock",
    "post /v1/host/closed": "closeHostedCouncil",
    "post /v1/host/link": "replaceHostLink",
    "post /v1/host/moves": "allowHostedCouncilMove",
    "post /v1/host/reopened": "reopenHostedCouncil",
    "post /v1/host/restored": "confirmHostRestore",
    "post /v1/joining": "sendJoinRequest",
    "post /v1/node/proofs": "createNodeProofs",
    "post /v1/node/reach": "checkReachability",
    "post /v1/operations": "submitOperation",
    "post /v1/peers": "addPeer",
    "post /v1/reading-passes": "addReadingPass",
    "post /v1/returning": "scheduleReturn",
    "post /v1/trace": "extendTrace",
    "post ~/arrived": "bringApplication",
    "post ~/ballots/draft": "draftBallot",
    "post ~/ballots/{ballot}/draft": "draftVote",
    "post ~/book/bank": "compareBankStatement",
    "post ~/branch": "chooseBranch",
    "post ~/consequences": "predictConsequences",
    "post ~/effect-words": "describeEffect",
    "post ~/draft": "draftOperation",
    "post ~/motions/draft": "draftMotion",
    "post ~/operations": "submitOperations",
    "post ~/plans/draft": "draftPlanStep",
    "post ~/receipts/{entry}": "storeReceipts",
    "post ~/replacements": "draftTellerReplacement",
    "post ~/recalls/draft": "draftRecall",
    "post ~/said/{ballot}/votes": "draftTierVotes",
    "post ~/services/draft": "draftService",
    "post ~/services/{proposal}/draft": "draftServiceVote",
    "post ~/start": "startFederation",
    "post ~/teller": "resumeTeller",
    "post ~/ways": "checkWaysIn",
    "put /v1/node/port": "setPortMapping",
    "put /v1/node/stays-on": "setStaysOn",
    "put /v1/peers/{peer}/away": "blockPeer",
    "put /v1/petnames/{person}": "setPetname",
    "put /v1/programs/{device}": "limitProgram",
    "put ~/away": "hideCouncil",
    "put ~/operations/{operation}/contents/{index}": "submitAttachment",
}
"""The names that do not follow from the path. `~` stands for the path of a council."""


def name_operation(method: str, path: str, *, is_list: bool) -> str:
    """Return the name of a route, such as `listProposals` or `getBallotCertificate`.

    is_list: whether it answers with a list.
    """
    path = path.replace("/v1/councils/{council}/", "~/")
    if name := _NAMES.get(f"{method} {path}"):
        return name
    # One item of a collection is named in the singular.
    singular = re.sub(r"(\w+)s/{\1}|(trace)s/{\w+}", r"\1\2", path.removeprefix("/v1/"))
    words = re.findall(r"[a-zA-Z0-9]+", re.sub(r"{\w+}", "", singular))
    return ("list" if method == "get" and is_list else method) + "".join(word.capitalize() for word in words)
