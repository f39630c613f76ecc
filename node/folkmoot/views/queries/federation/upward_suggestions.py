"""Members' suggestions for a text of a council above.

A suggestion travels like any text (upward_proposals.py): it is a draft at home, with the whole wording that its author
wants. Its anchor names the version above in place of a council, and the last delegate signs it as a `proposal.suggest`.
Its reason travels with it, and becomes the note of that operation.
"""

from collections.abc import Iterator

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.discussion.attachments import attachment_text, load_title, proposal_title
from folkmoot.views.queries.discussion.suggestions import read_suggested_text
from folkmoot.views.queries.federation.destinations import find_amended_council
from folkmoot_protocol.council.council import Council


def map_amended_versions(service: CouncilSource, home: Council) -> dict[bytes, bytes]:
    """Map the proposals of `home` that are suggestions for a text above to the versions that they would change.

    Only a proposal's author can make it one, since it then loses its title in searches.
    """
    discussion = home.discussion
    amended = dict[bytes, bytes]()
    for anchor in sorted(home.anchors.operations.values(), key=lambda one: (one.depth, one.id)):
        proposal = discussion.proposal_of.get(anchor.body.on)
        is_own = proposal is not None and discussion.proposals[proposal].author == anchor.author
        if proposal is not None and is_own and find_amended_council(service, home, anchor.body.council):
            amended[proposal] = anchor.body.council
    return amended


def read_reason(service: CouncilSource, council: Council, version: bytes) -> str | None:
    """Return the reason that goes up with a suggestion, or None.

    That is its author's comment from before she first asked the delegate. Later comments are written for home.
    """
    discussion = council.discussion
    proposal = discussion.proposals[discussion.proposal_of[version]]
    requests = (one for one in council.anchors.operations.values() if one.body.on in proposal.versions)
    asked_at = min((one.depth for one in requests if one.author == proposal.author), default=0)
    comments = ((discussion.remarks[id], id) for id in discussion.thread.get(version, ()))
    earlier = [(one.depth, id) for one, id in comments if one.author == proposal.author and one.depth < asked_at]
    if not earlier:
        return None
    _, id = max(earlier)
    return attachment_text(service, council, id, discussion.remarks[id].text)


def read_wording(service: CouncilSource, council: Council, id: bytes) -> tuple[str | None, str | None]:
    """Return the title and the text of a version, each None if it is not here."""
    proposal = council.discussion.proposals[council.discussion.proposal_of[id]]
    version = proposal.versions[id]
    return proposal_title(service, council, proposal, version), attachment_text(service, council, id, version.body.text)


def list_suggested_copies(
    service: CouncilSource, home: Council, draft: bytes, parent: Council, base: bytes
) -> Iterator[bytes]:
    """Yield the suggestions of our delegates for the version `base` that have the words of the version `draft`."""
    seats = parent.branch.seats_of(home.id)
    wording = read_wording(service, home, draft)
    base_title, _ = read_wording(service, parent, base)
    for annotation, body in parent.annotations.suggestions(base):
        title = base_title if body.title is None else load_title(service, parent, annotation.id, body.title)
        if annotation.author in seats and (title, read_suggested_text(service, parent, annotation.id)) == wording:
            yield annotation.id
