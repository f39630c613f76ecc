"""Load the exact versions on which members vote, each with its author and files."""

from typing import Literal

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.discussion.attachments import attachment_text, format_version_title, list_attached_files
from folkmoot.views.messages.discussion.current_text import find_current_text
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.handovers import find_implied_proposal
from folkmoot.views.queries.discussion.alternatives import is_same_wording
from folkmoot.views.schemas.ballots import PinnedText, TextRole
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id


def list_ballot_versions(council: Council, ballot: Ballot) -> list[bytes]:
    """Return the ids of the versions that a ballot is about.

    Its opener can pin anything, so pins are ignored if the ballot adopts a version or asks for an endorsement.
    """
    decided = ballot.adopts or ballot.body.endorses
    return [
        id for id in dict.fromkeys([decided] if decided else ballot.body.pins) if id in council.discussion.proposal_of
    ]


def compare_adopted_text(service: CouncilSource, council: Council, ballot: Ballot) -> Literal["same", "other"] | None:
    """Return whether the text that was adopted since a ballot opened has the wording that the ballot would adopt.

    None if the ballot adopts no text, or if the text that it would replace is still the adopted one.
    """
    if ballot.adopts is None or ballot.adopts not in council.discussion.proposal_of:
        return None
    adopted = council.adopted(council.discussion.proposal_of[ballot.adopts])
    if adopted is None or adopted.epoch <= ballot.epoch or adopted.version not in council.discussion.proposal_of:
        return None
    return "same" if is_same_wording(service, council, ballot.adopts, adopted.version) else "other"


def build_pinned_texts(
    service: CouncilSource, council: Council, names: PeopleNames, ballot: Ballot
) -> list[PinnedText]:
    """Return each version that a ballot is about. If it has a proposal but no version, that is the proposal's text."""
    versions = list_ballot_versions(council, ballot)
    role: TextRole = "named"
    if not versions:
        named = council.discussion.proposals.get(ballot.body.proposal or b"")
        proposal = named or find_implied_proposal(service, council, ballot)
        versions = [] if proposal is None else [find_current_text(council, proposal).version.id]
        role = "current"
    elif ballot.adopts:
        role = "adopts"
    elif ballot.body.endorses:
        role = "endorses"
    return [build_pinned_text(service, council, names, id, role) for id in versions]


def build_pinned_text(
    service: CouncilSource, council: Council, names: PeopleNames, id: bytes, role: TextRole = "adopts"
) -> PinnedText:
    """Return the version with this id, which must be in the log, for showing it to people who are asked about it."""
    proposal = council.discussion.proposals[council.discussion.proposal_of[id]]
    version = proposal.versions[id]
    return PinnedText(
        version=format_operation_id(id),
        title=format_version_title(service, council, id),
        text=attachment_text(service, council, id, version.body.text),
        proposal=format_operation_id(proposal.id),
        author=names.person(version.author),
        time=version.time,
        erased=version.body.text in council.erased(id),
        files=list_attached_files(service, council, id, version.body.files or ()),
        role=role,
    )
