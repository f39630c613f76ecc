"""A member's proposals, questions and comments, as shown to the others, the latest first."""

from collections.abc import Iterator
from heapq import merge
from itertools import islice
from typing import Literal, NamedTuple

from node.api.messages.attachments import signed_at
from node.api.messages.comment_texts import comment_text
from node.api.messages.contact_details import parse_contact_details
from node.api.messages.objections import parse_objection
from node.api.messages.paper_votes import is_paper_vote_comment
from node.api.queries.comments import get_comment_subject, is_withdrawn_question
from node.api.queries.hidden_comments import is_hidden
from node.api.queries.operations import find_title
from node.councils.council_service import CouncilService
from protocol.council.council import Council


class Contribution(NamedTuple):
    """A proposal, a question or a comment by a member.

    id: the proposal, ballot or comment.
    title: the title of the proposal or ballot, also for a comment on it.
    """

    kind: Literal["proposed", "asked", "said"]
    id: bytes
    time: int
    title: str | None
    text: str | None = None
    """The text of a comment."""


def list_contributions(service: CouncilService, council: Council, membership: bytes, most: int) -> list[Contribution]:
    """List up to `most` of a member's proposals, questions and comments, the latest first by their timestamps.

    Withdrawn, erased and hidden ones are left out.
    """
    return list(islice(_iterate_contributions(service, council, membership), most))


def _iterate_contributions(service: CouncilService, council: Council, who: bytes) -> Iterator[Contribution]:
    """Yield the proposals, ballots and comments of the member `who`, the latest first.

    They are built one by one, because most members have written more than is shown.
    """
    talk, ballots = council.talk, council.box.ballots
    mine = {one.id: one.versions[one.id].time for one in talk.proposals.values() if one.author == who and one.id in one.versions and not one.withdrawn}  # fmt: skip
    mine |= {
        one.id: signed_at(service, council, one.id)
        for one in ballots.values()
        if one.opener == who and not one.withdrawn() and not one.refused()
    }
    asked = sorted(((time, id) for id, time in mine.items()), reverse=True)
    remarks = ((talk.remarks[id].time, id) for id in reversed(talk.since(0)) if talk.remarks[id].author == who)
    for time, id in merge(asked, remarks, reverse=True):
        if id in talk.proposals:
            yield Contribution("proposed", id, time, find_title(service, council, id))
        elif id in ballots:
            yield Contribution("asked", id, time, find_title(service, council, id))
        elif not is_withdrawn_question(council, about := get_comment_subject(council, id)) and (
            said := _get_comment_text(service, council, id)
        ):
            yield Contribution("said", id, time, find_title(service, council, about), said)


def _get_comment_text(service: CouncilService, council: Council, id: bytes) -> str | None:
    """Return the text of a comment on one line. None if it was erased, is hidden, or is no ordinary comment."""
    written = comment_text(service, council, id)
    if (
        written is None
        or parse_contact_details(written) is not None
        or is_paper_vote_comment(written)
        or is_hidden(council, id)
    ):
        return None
    no = parse_objection(written)
    return " ".join((written if no is None else no).split()) or None
