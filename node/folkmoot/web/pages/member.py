"""The page of one member.

It shows since when they have belonged, their offices, what they wrote, and how to report a problem.
"""

from typing import Final, NamedTuple

from litestar import Response, get
from litestar.params import FromPath

from folkmoot.views.messages.discussion.attachments import signed_at
from folkmoot.views.messages.members.contact_details import find_contact_details
from folkmoot.views.messages.motions.effect_wording import word_effect
from folkmoot.views.messages.motions.motion_details import list_motion_consequences, preview_assent_count
from folkmoot.views.messages.phrases import format_task
from folkmoot.views.queries import councils
from folkmoot.views.queries.members.member_activity import Contribution, list_contributions
from folkmoot.web.pages.motion import list_side_effects
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import AccessDenied, Visit, VisitDependency
from folkmoot_protocol.council.operations.kinds import Remove
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id

_MAX_CONTRIBUTIONS: Final = 20
_MAX_QUOTE_LENGTH: Final = 120


class _Row(NamedTuple):
    """A row on a member's page for a proposal, question or comment that they wrote.

    kind: the type of contribution, such as `said` for a comment.
    text: its text, shortened if it is long.
    time: when it was written, in ms.
    address: the path of its page.
    """

    kind: str
    title: str | None
    text: str | None
    time: int
    address: str


@get("/c/{council:str}/us/{member:str}", sync_to_thread=False)
def show_member(visit: VisitDependency, member: FromPath[str]) -> Response[str]:
    """Render a member's page: since when they have belonged, their contact details and offices, and what they wrote."""
    membership = Membership(parse_operation_id(member))
    record = visit.council.head.members.get(membership)
    if record is None or record.seat is not None:
        raise AccessDenied
    reader = get_reader(visit)
    effect = Remove(membership)
    count = preview_assent_count(visit.council, effect)
    return render_page(
        visit,
        "member.html",
        "us",
        who=visit.names.person(membership),
        absent=record.absent,
        since=signed_at(visit.service, visit.council, visit.council.branch.links[record.since].operation),
        reach=find_contact_details(visit.service, visit.council, membership),
        rows=[
            _build_row(visit, contribution)
            for contribution in list_contributions(visit.service, visit.council, membership, _MAX_CONTRIBUTIONS)
        ],
        tasks=[
            format_task(office.office, reader.language)
            for office in councils.list_offices(visit.service, visit.council)
            if any(holder.membership == member for holder in office.members)
        ],
        needed=count.needed,
        of=count.of,
        happens=[
            *(
                row.after
                for row in word_effect(visit.service, visit.council, visit.names, effect).rows
                if not row.label
            ),
            *list_motion_consequences(visit.council, visit.names, effect, reader.language),
            *list_side_effects(visit, effect),
        ],
        asked=visit.find_open_motion(effect),
        pair=count.needed >= len(visit.council.head.members),
    )


def _build_row(visit: Visit, contribution: Contribution) -> _Row:
    text = contribution.text
    if text is not None and len(text) > _MAX_QUOTE_LENGTH:
        text = f"{text[:_MAX_QUOTE_LENGTH]}…"
    # A long discussion shows only the latest comments, so each comment also has a page of its own.
    address = (
        f"{visit.path}/w/{format_operation_id(contribution.id)}"
        if contribution.kind == "said"
        else visit.get_page_path(contribution.id)
    )
    return _Row(contribution.kind, contribution.title, text, contribution.time, address)


ROUTES = [show_member]
