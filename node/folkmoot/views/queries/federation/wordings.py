"""Read the words that a question decides. The caller checks who may see them."""

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.queries.federation.endorsement_subjects import get_ballot_subject
from folkmoot.views.queries.federation.endorsements import get_subject_text
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot


def read_version_text(service: CouncilSource, council: Council, id: bytes) -> str | None:
    """Return the text of a version, or None if it was erased or has not arrived."""
    version = council.discussion.proposals[council.discussion.proposal_of[id]].versions[id]
    return attachment_text(service, council, id, version.body.text)


def list_ballot_wording(service: CouncilSource, council: Council, ballot: Ballot) -> list[str | None]:
    """List the words of a ballot and of the texts that it is about, with None for each that is missing."""
    if ballot.endorsing:
        return [get_subject_text(service, council, get_ballot_subject(service, council, ballot), ballot)]
    texts = [] if ballot.body.text is None else [attachment_text(service, council, ballot.id, ballot.body.text)]
    for version in dict.fromkeys((ballot.adopts, *ballot.body.pins)):
        if version is not None and version in council.discussion.proposal_of:
            texts.append(read_version_text(service, council, version))
    return texts
