"""The news of amendments. The inbox has one item for each proposal, which can name only one of them at a time."""

from collections.abc import Iterator

from folkmoot.views.messages.discussion.attachments import proposal_title, signed_at
from folkmoot.views.messages.motions.objections import list_objections
from folkmoot.views.queries.discussion.proposal_status import ProposalStatuses
from folkmoot.web.hooks import PastEvent
from folkmoot.web.visits import Visit


def list_amendment_news(visit: Visit, first: int) -> Iterator[PastEvent]:
    """Yield the open changes to decided texts that the reader has not answered, and that were not put to a vote.

    first: the position in the log from which they count as new.
    """
    service = visit.service
    council = visit.council
    discussion = visit.council.discussion
    written = {id for id in council.dag.ids[first:] if id in discussion.proposal_of and id not in discussion.proposals}
    amended = sorted({discussion.proposal_of[id] for id in written} & council.head.adopted.keys())
    if not amended:
        return
    statuses = ProposalStatuses(service, council, visit.names)
    for proposal in map(discussion.proposals.__getitem__, amended):
        for wording in statuses.list_open_alternatives(proposal):
            version = wording.version
            author = statuses.find_origin(proposal, wording.version).author
            informed = {author, *wording.yes, *list_objections(service, council, wording.ids)}
            if (
                version.id in written
                and visit.me not in informed
                and not any(map(council.ballot_box.adopting.get, wording.ids))
            ):
                name = visit.names.person(author).name
                words = visit.names.language.gettext("%(name)s proposes a change to what we decided.", name=name)
                title = proposal_title(service, council, proposal)
                address = visit.get_version_path(version.id)
                yield PastEvent(
                    signed_at(service, council, version.id), title or words, words if title else "", address
                )
