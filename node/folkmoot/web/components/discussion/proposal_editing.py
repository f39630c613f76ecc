"""What the forms need with which members change a proposal, suggest a change, or delete a version."""

from typing import Final, NamedTuple

from folkmoot.formats.texts.repeated_sentences import select_repeating
from folkmoot.views.messages.discussion.attachments import list_attached_files, proposal_title
from folkmoot.views.messages.discussion.current_text import find_base_version
from folkmoot.views.queries.discussion.alternatives import carries_data
from folkmoot.views.queries.discussion.proposal_status import ProposalStatuses, is_reserved
from folkmoot.views.schemas import FileAnswer
from folkmoot.web.components.discussion.text_comparisons import read_text
from folkmoot.web.visits import AccessDenied, Visit
from folkmoot_protocol.council.discussion.proposals import Proposal, Version
from folkmoot_protocol.council.operations.proposals import Amend
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_MAX_LATER_VERSIONS: Final = 50
"""The most later versions that are compared with one to delete. One press can sign something for each."""


class Editing(NamedTuple):
    """How the reader can change a proposal.

    version: the id of the version on which a change is based. `title` and `files` are its own.
    holds: the id of the adopted version, empty if there is none.
    is_titled: whether its text also serves as its title.
    is_proposer: whether a version by the reader becomes the text. Otherwise it is an alternative.
    can_suggest: False if the text carries data, which a suggestion would leave behind.
    is_reserved: whether only an assembly can adopt a new version.
    """

    proposal: str
    version: str
    holds: str
    title: str
    files: list[FileAnswer]
    is_titled: bool
    is_proposer: bool
    can_suggest: bool
    is_reserved: bool


class Erasure(NamedTuple):
    """The form with which members delete a version, and the later ones that repeat a sentence of it.

    attachments: the indexes of those that the reader can erase as its author, separated by spaces.
    suggestions: how many lose their text with it.
    own, others: `id:index` for the texts of those later versions, by the reader and by others.
    is_repeated_in_decision: whether a further one stays, because a decision, vote or agenda needs it.
    """

    attachments: str
    suggestions: int
    own: list[str]
    others: list[str]
    is_repeated_in_decision: bool


def get_proposal(visit: Visit, id: str) -> Proposal:
    """Return the proposal with this id. Raises `AccessDenied` if there is none."""
    proposal = visit.council.discussion.proposals.get(parse_operation_id(id))
    if proposal is None:
        raise AccessDenied
    return proposal


def get_version(proposal: Proposal, id: str | None) -> Version | None:
    """Return the version with this id, or None for no id.

    Raises `AccessDenied` if the proposal has no such version, so that a link never shows another one in its place.
    """
    if not id:
        return None
    version = proposal.versions.get(parse_operation_id(id))
    if version is None:
        raise AccessDenied
    return version


def build_editing(visit: Visit, proposal: Proposal) -> Editing | None:
    """Return how the reader can change a proposal. None if it was withdrawn."""
    service = visit.service
    council = visit.council
    if council.withdrawn(proposal.id):
        return None
    base = find_base_version(council, proposal)
    adopted = council.head.adopted.get(proposal.id)
    title = proposal_title(service, council, proposal, base) or ""
    return Editing(
        format_operation_id(proposal.id),
        format_operation_id(base.id),
        "" if adopted is None else format_operation_id(adopted.version),
        title,
        list_attached_files(service, council, base.id, base.body.files or ()),
        read_text(visit, base.id) == title,
        adopted is None and proposal.author == visit.me,
        not carries_data(service, council, base.id),
        is_reserved(council, proposal.id),
    )


def build_erasure(visit: Visit, statuses: ProposalStatuses, proposal: Proposal, version: Version) -> Erasure | None:
    """Return the form for deleting a version of the reader's, or None if there is nothing that she can delete."""
    council = visit.council
    body = version.body
    if (
        not isinstance(body, Amend)
        or version.author != visit.me
        or not _is_erasable(visit, statuses, proposal, version)
    ):
        return None
    indexes = {index for index in (body.text, body.title, body.note, *(body.files or ())) if index is not None}
    indexes -= council.erased(version.id)
    if not indexes:
        return None
    versions = proposal.ordered()
    texts = {one.id: read_text(visit, one.id) for one in versions[versions.index(version) + 1 :][:_MAX_LATER_VERSIONS]}
    later = [proposal.versions[id] for id in select_repeating(read_text(visit, version.id), texts)]
    erasable = [one for one in later if _is_erasable(visit, statuses, proposal, one)]
    own, others = (
        [f"{format_operation_id(one.id)}:{one.body.text}" for one in erasable if (one.author == visit.me) == is_own]
        for is_own in (True, False)
    )
    suggestions = sum(
        one.text not in council.erased(annotation.id) for annotation, one in council.annotations.suggestions(version.id)
    )
    return Erasure(" ".join(map(str, sorted(indexes))), suggestions, own, others, len(erasable) < len(later))


def _is_erasable(visit: Visit, statuses: ProposalStatuses, proposal: Proposal, version: Version) -> bool:
    """Return whether no decision, vote or agenda needs a version."""
    council = visit.council
    decisions = (
        council.adopted(proposal.id),
        council.head.adopted.get(proposal.id),
        council.head.in_force(proposal.id),
    )
    needed = {decision.version for decision in decisions if decision is not None}
    needed |= {id for _, id in (*statuses.ballots.get(proposal.id, ()), *statuses.agendas.get(proposal.id, ())) if id}
    return version.id not in needed
