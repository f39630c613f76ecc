"""A member's proposals, changes, questions, talks and comments, as shown to the others, the latest first."""

from collections.abc import Iterator
from heapq import merge
from itertools import islice
from typing import Literal, NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.ballots.paper_votes import is_paper_vote_comment
from folkmoot.views.messages.discussion.attachments import signed_at
from folkmoot.views.messages.discussion.comment_texts import comment_text
from folkmoot.views.messages.members.contact_details import parse_contact_details
from folkmoot.views.messages.motions.objections import parse_objection
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.discussion.comments import get_comment_subject, is_withdrawn_question
from folkmoot.views.queries.discussion.hidden_comments import is_hidden
from folkmoot.views.queries.discussion.suggestions import is_base_erased, list_suggestions
from folkmoot.views.queries.operations import find_title
from folkmoot_protocol.council.council import Council


class Contribution(NamedTuple):
    """Something that a member wrote, such as a proposal or a comment, as an entry in the list of their recent activity.

    id: the id of its operation.
    title: the title of the proposal, ballot or talk, also for a change or a comment.
    """

    kind: Literal["proposed", "suggested", "asked", "began", "said"]
    id: bytes
    time: int
    title: str | None
    text: str | None = None
    """The text of a comment."""


def list_contributions(service: CouncilSource, council: Council, membership: bytes, limit: int) -> list[Contribution]:
    """List up to `limit` of a member's contributions, the latest first by their timestamps.

    Withdrawn, erased and hidden ones are left out.
    """
    return list(islice(_iterate_contributions(service, council, membership), limit))


def _iterate_contributions(service: CouncilSource, council: Council, membership: bytes) -> Iterator[Contribution]:
    """Yield the contributions of the member `membership`, the latest first.

    They are built one by one, because most members have written more than is shown.
    """
    discussion = council.discussion
    ballots = council.ballot_box.ballots
    times = {
        item.id: item.versions[item.id].time
        for item in discussion.proposals.values()
        if item.author == membership and item.id in item.versions and not item.withdrawn
    }
    times |= {
        ballot.id: signed_at(service, council, ballot.id)
        for ballot in ballots.values()
        if ballot.opener == membership and find_standing(service, council, ballot).phase != "failed"
    }
    times |= {one.id: one.time for one in council.talks.operations.values() if one.author == membership}
    changes = dict(_list_changes(council, membership))
    times |= changes
    started = sorted(((time, id) for id, time in times.items()), reverse=True)
    remarks = (
        (discussion.remarks[id].time, id)
        for id in reversed(discussion.since(0))
        if discussion.remarks[id].author == membership
    )
    for time, id in merge(started, remarks, reverse=True):
        if id in discussion.proposals:
            yield Contribution("proposed", id, time, find_title(service, council, id))
        elif id in ballots:
            yield Contribution("asked", id, time, find_title(service, council, id))
        elif id in changes:
            yield Contribution("suggested", id, time, find_title(service, council, id))
        elif id in council.talks.operations:
            if not is_hidden(council, id) and (title := find_title(service, council, id)):
                yield Contribution("began", id, time, title)
        elif not is_withdrawn_question(council, subject := get_comment_subject(council, id)) and (
            text := _get_comment_text(service, council, id)
        ):
            yield Contribution("said", id, time, find_title(service, council, subject), text)


def _list_changes(council: Council, membership: bytes) -> Iterator[tuple[bytes, int]]:
    """Yield the id and time (ms) of a member's suggestions, and of her versions of others' proposals."""
    for proposal in council.discussion.proposals.values():
        if council.withdrawn(proposal.id):
            continue
        for suggestion, body in list_suggestions(council, proposal):
            if suggestion.author == membership and not (
                is_base_erased(council, body) or is_hidden(council, suggestion.id)
            ):
                yield suggestion.id, suggestion.time
        for version in proposal.versions.values():
            if version.author == membership != proposal.author and not council.erased(version.id):
                yield version.id, version.time


def _get_comment_text(service: CouncilSource, council: Council, id: bytes) -> str | None:
    """Return the text of a comment on one line. None if it was erased, is hidden, or is no ordinary comment."""
    text = comment_text(service, council, id)
    if text is None or parse_contact_details(text) is not None or is_paper_vote_comment(text) or is_hidden(council, id):
        return None
    objection = parse_objection(text)
    return collapse_spaces(text if objection is None else objection) or None
