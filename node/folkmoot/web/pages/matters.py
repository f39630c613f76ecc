"""The page "Who decides what": the subjects (matters) on which communes let a common council decide for them."""

from hashlib import sha256
from typing import Final, NamedTuple

import msgspec
from litestar import Response, get, post
from litestar.params import FromPath, JSONBody

from folkmoot.views.messages.motions.effect_sentences import format_question
from folkmoot.views.messages.motions.effect_wording import word_line
from folkmoot.views.messages.motions.motion_status import describe_progress
from folkmoot.views.queries.federation.matter_motions import MatterDraft, draft_matter_motion, list_matter_motions
from folkmoot.views.queries.federation.matters import (
    MatterPeriod,
    group_seats_by_matter,
    group_texts_by_matter,
    is_known_to_parent,
    list_bound_councils,
    list_matter_periods,
)
from folkmoot.views.queries.federation.seats import is_common_council
from folkmoot.web.components.federation.matters import MAX_NAMES, describe_texts
from folkmoot.web.components.tellers.tellers import describe_parent_silence
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.council.epoch.record import Motion
from folkmoot_protocol.council.operations.seats import HandUp
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_KEY_LENGTH: Final = 12


class MatterRequest(msgspec.Struct, frozen=True):
    """A request to let a parent council decide on a subject (`matter`), or to take it back if `handed` is false."""

    matter: str
    handed: bool


class _HandedRow(NamedTuple):
    """A row for a subject (`matter`) that this council has delegated to a parent council, now or in the past.

    key: a hash of the subject, for HTML ids.
    since, until: when the delegation began and ended, in ms.
    is_undelivered: whether the parent council has yet to record the latest change.
    is_asked: whether a motion to take it back is open.
    texts: a sentence about the texts in force on it.
    """

    matter: str
    key: str
    since: int
    until: int | None
    is_undelivered: bool
    is_asked: bool
    texts: str


class _RequestRow(NamedTuple):
    """A row for an open motion to delegate a subject to a parent council, or to take it back.

    words: a sentence that says how many members agree.
    """

    title: str
    words: str
    address: str


class _ParentSection(NamedTuple):
    """The section of the page about the subjects that this council delegates to one parent council.

    quiet: a notice that the parent's tellers (counting computers) are offline, or None.
    handed, returned: the subjects that are delegated now, and those that were taken back.
    requests: the open motions to delegate or take back a subject.
    others: the subjects that only other communes have delegated.
    """

    parent: str
    name: str
    quiet: str | None
    handed: list[_HandedRow]
    returned: list[_HandedRow]
    requests: list[_RequestRow]
    others: list[str]


class _ReceivedRow(NamedTuple):
    """A row for a subject (`matter`) that some member communes have delegated to this council.

    key: a hash of the subject, for HTML ids.
    texts: a sentence about the texts in force on it.
    """

    matter: str
    key: str
    communes: list[str]
    texts: str


@get("/c/{council:str}/matters", sync_to_thread=False)
def show_matters(visit: VisitDependency) -> Response[str]:
    """Show the subjects that this council has delegated to parent councils or taken back, and those delegated to it."""
    council = visit.council
    sections = [_build_parent_section(visit, parent) for parent in council.head.parents]
    matters = {*group_seats_by_matter(council), *group_texts_by_matter(council)}
    received = [
        _ReceivedRow(
            matter,
            _hash_matter(matter),
            list_bound_councils(council, visit.names, matter),
            describe_texts(visit, council, matter),
        )
        for matter in sorted(matters, key=lambda matter: (matter.casefold(), matter))
    ]
    return render_page(
        visit,
        "matters.html",
        "us",
        above=sorted(sections, key=lambda section: (section.name.casefold(), section.parent)),
        below=received if is_common_council(council) else None,
        seats=len(council.head.seats),
        most=MAX_NAMES,
    )


def _hash_matter(matter: str) -> str:
    """Return a short hash of a matter's name in hex, for HTML ids. It does not depend on the other matters."""
    return sha256(matter.encode()).hexdigest()[:_KEY_LENGTH]


def _build_parent_section(visit: Visit, parent: bytes) -> _ParentSection:
    council = visit.council
    parent_council = visit.service.councils.get(parent)
    motions = list_matter_motions(council, parent)
    to_take_back = {motion.get_effect(HandUp).matter for motion in motions if not motion.get_effect(HandUp).handed}
    latest = {period.matter: period for period in list_matter_periods(council) if period.parent == parent}

    def build_row(period: MatterPeriod) -> _HandedRow:
        is_known = is_known_to_parent(visit.service, council, parent, period.matter)
        is_undelivered = period is latest[period.matter] and is_known is (period.until is not None)
        texts = describe_texts(visit, parent_council, period.matter) if period.until is None else ""
        return _HandedRow(
            period.matter,
            _hash_matter(period.matter),
            period.since,
            period.until,
            is_undelivered,
            period.matter in to_take_back,
            texts,
        )

    rows = [build_row(period) for period in list_matter_periods(council) if period.parent == parent]
    others = {} if parent_council is None else group_seats_by_matter(parent_council)
    return _ParentSection(
        parent=format_operation_id(parent),
        name=visit.names.council(parent),
        quiet=describe_parent_silence(visit, parent, get_reader(visit).language),
        handed=sorted((row for row in rows if row.until is None), key=lambda row: row.matter.casefold()),
        returned=sorted((row for row in rows if row.until is not None), key=lambda row: -(row.until or 0)),
        requests=[_build_request_row(visit, motion) for motion in motions],
        others=sorted(
            (
                matter
                for matter, councils in others.items()
                if (parent, matter) not in council.head.matters and councils != [council.id]
            ),
            key=lambda matter: -len(others[matter]),
        ),
    )


def _build_request_row(visit: Visit, motion: Motion) -> _RequestRow:
    language = get_reader(visit).language
    count = visit.council.count(motion)
    progress = (
        language.gettext("Enough of us agree. It takes effect once the counting computer has recorded it.")
        if count.met
        else describe_progress(count, language)
    )
    title = format_question(word_line(visit.service, visit.council, visit.names, motion.effect), language)
    return _RequestRow(title, progress, f"{visit.path}/m/{format_operation_id(motion.id)}")


@post("/c/{council:str}/matters/{parent:str}", status_code=200, sync_to_thread=False)
def draft_matter(visit: VisitDependency, parent: FromPath[str], data: JSONBody[MatterRequest]) -> MatterDraft:
    """Draft a motion, for the member to sign, that lets a parent council decide on a subject or takes that back."""
    id = parse_operation_id(parent)
    return draft_matter_motion(visit.council, id, visit.service.councils.get(id), data.matter, handed=data.handed)


ROUTES = [show_matters, draft_matter]
