"""Load the full texts of the proposals on which a ballot decides, for the API."""

from node.api.messages.attachments import attachment_text, format_version_title
from node.api.messages.current_text import find_current_text
from node.api.schemas.ballots import PinnedText
from node.councils.council_service import CouncilService
from protocol.council.council import Council
from protocol.council.voting.ballot import Ballot
from protocol.ids import format_operation_id


def build_pinned_texts(service: CouncilService, council: Council, ballot: Ballot) -> list[PinnedText]:
    """Return the full text of each proposal version that a ballot decides on.

    If the ballot names a proposal but no version, the proposal's text is used.
    """
    talk, proposal = council.talk, council.talk.proposals.get(ballot.body.proposal or b"")
    ids = ballot.body.pins or ([find_current_text(council, proposal).version.id] if proposal is not None else [])
    versions = [(id, talk.proposals[talk.proposal_of[id]].versions[id]) for id in ids if id in talk.proposal_of]
    return [
        PinnedText(
            format_operation_id(id),
            format_version_title(service, council, id),
            attachment_text(service, council, id, version.body.text),
        )
        for id, version in versions
    ]
