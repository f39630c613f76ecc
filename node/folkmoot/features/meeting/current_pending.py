"""Build the view of the agenda item that a meeting is discussing, whether it is still open or already decided."""

from typing import NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.meeting.queries import find_topic_title
from folkmoot.features.meeting.schemas import PointAnswer
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.messages.discussion.current_text import find_current_text
from folkmoot.views.messages.motions.assignments import describe_assignment
from folkmoot.views.messages.overview import describe_decision, format_decision_title
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.pending.registry import list_pending_items
from folkmoot.views.queries.ballots.ballot_texts import build_pinned_text
from folkmoot.views.schemas.ballots import PinnedText
from folkmoot.views.schemas.news import DecidedAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.meetings import Point
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id


class CurrentAgendaItem(NamedTuple):
    """The agenda item that a meeting is discussing now, as its page shows it.

    about: the id that notes on this item refer to.
    yes: the members who agree or have voted.
    needed: how many have to agree, None if the item is not decided by agreement.
    what: the id of the motion or text that members can agree to, None if there is none.
    holds: the id of the version that is in force so far.
    does: a sentence about who carries out the decision.
    """

    id: str
    about: str
    sort: str
    title: str
    words: str
    page: str = ""
    text: str | None = None
    version: PinnedText | None = None
    """For a proposal, the version `about`."""
    yes: frozenset[bytes] = frozenset()
    needed: int | None = None
    what: str | None = None
    holds: str = ""
    decided: bool = False
    over: bool = False
    """True if the point is no longer open, and nothing was decided."""
    does: str | None = None


def build_current_point(
    service: CouncilSource,
    council: Council,
    id: str,
    points: list[PointAnswer],
    decisions: list[DecidedAnswer],
    reader: Reader,
) -> CurrentAgendaItem:
    """Build the view of the agenda item with this id, which a meeting is discussing.

    A text that was amended after it was decided counts as open again.

    points: the agenda.
    decisions: those made since the meeting began.
    """
    names = PeopleNames(service, council)
    point = next((entry for entry in points if entry.id == id and not entry.closed), None)
    key = parse_operation_id(id)
    if point is None:
        return build_closed_point(
            service, council, names, id, next((entry for entry in decisions if entry.id == id), None), reader
        )
    pending = next(
        (entry for entry in list_pending_items(service, council, reader.language.zone) if entry.id == id), None
    )
    proposal = council.discussion.proposals.get(key)
    adopted = council.head.adopted.get(key)
    text = None
    version = None
    if proposal is not None:
        version = build_pinned_text(service, council, names, parse_operation_id(point.about))
    elif point.sort == "point":
        body = council.meetings.operations[key].body
        text = attachment_text(service, council, key, body.text) if isinstance(body, Point) else None
    yes = frozenset[bytes]() if pending is None else pending.participants
    can_agree = point.sort in ("text", "join", "motion") and point.page != "communes"
    can_agree = can_agree and (version is None or version.text is not None)
    return CurrentAgendaItem(
        id=id,
        about=point.about,
        sort=point.sort,
        title=point.title,
        words=point.words,
        page=point.page,
        text=text,
        version=version,
        yes=yes,
        needed=point.needed,
        what=point.about if can_agree else None,
        holds="" if adopted is None else format_operation_id(adopted.version),
    )


def build_closed_point(
    service: CouncilSource,
    council: Council,
    names: PeopleNames,
    id: str,
    decision: DecidedAnswer | None,
    reader: Reader,
) -> CurrentAgendaItem:
    """Build the view of an agenda item that is no longer open, because it was decided or ended without a result.

    id: the id of the item.
    decision: None if nothing was decided.
    """
    language = reader.language
    key = parse_operation_id(id)
    joined = Membership(key) in council.head.members
    if decision is None and not joined:
        proposal = council.discussion.proposals.get(key)
        about = id if proposal is None else format_operation_id(find_current_text(council, proposal).version.id)
        title = find_topic_title(service, council, names, parse_operation_id(about)) or ""
        return CurrentAgendaItem(id, about, "over", title, language.gettext("This is no longer open."), over=True)
    if decision is None:
        sentence = language.gettext("%(name)s has joined us.", name=names.person(key).name)
        return CurrentAgendaItem(id, id, "join", names.person(key).name, sentence, decided=True)
    return CurrentAgendaItem(
        id=id,
        about=decision.on or id,
        sort="decided",
        title=format_decision_title(decision),
        words=describe_decision(decision, reader).words,
        page=decision.page,
        decided=decision.brief is None or decision.brief.is_decision,
        does=None if decision.deed is None else describe_assignment(decision.deed, reader),
    )
