"""The editor, in which members write talks, proposals, versions and suggestions, and take suggestions in."""

from hashlib import sha256
from typing import Annotated, Final

import msgspec
from litestar import Response, get, post
from litestar.params import FromPath, FromQuery, JSONBody

from folkmoot.formats.texts.paragraphs import normalize_line_breaks
from folkmoot.views.messages.discussion.attachments import proposal_title
from folkmoot.views.messages.discussion.current_text import find_base_version
from folkmoot.views.queries.ballots.text_votes import find_overruling_warning
from folkmoot.views.queries.councils import count_voters
from folkmoot.views.queries.discussion.alternatives import carries_data, compute_wording_digest
from folkmoot.views.queries.discussion.drafts import is_draft
from folkmoot.views.queries.discussion.proposal_status import ProposalStatuses, map_proposed_matters
from folkmoot.views.queries.federation.asked import fetch_asked
from folkmoot.web.components.discussion.own_answer import format_ids
from folkmoot.web.components.discussion.previews import (
    PreviewRequest,
    build_first_preview,
    build_preview,
    list_unused_suggestions,
)
from folkmoot.web.components.discussion.proposal_editing import build_editing, get_proposal, get_version
from folkmoot.web.components.discussion.text_comparisons import read_text
from folkmoot.web.components.federation.matters import build_draft_matter_field, build_matter_field
from folkmoot.web.components.federation.upward_proposals import map_parent_names
from folkmoot.web.hooks import FormDefaults
from folkmoot.web.rendering import render_page
from folkmoot.web.visits import AccessDenied, Visit, VisitDependency
from folkmoot_protocol.council.discussion.proposals import Proposal, Version
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_ANSWER_PREFIX: Final = "q"
"""What precedes a question's key in the name of the address's parameter that answers it."""
_MAX_PREVIEW_BYTES: Final = 1 << 21


class DraftRequest(msgspec.Struct, frozen=True):
    """A version that a member is about to sign.

    base: the id of the version on which it is based.
    parts: the SHA-256 of its text and of each file, in hex.
    matter: its subject, or null for that of `base`.
    """

    base: str
    title: str
    parts: Annotated[list[Annotated[str, msgspec.Meta(pattern="^[0-9a-f]{64}$")]], msgspec.Meta(max_length=17)]
    matter: str | None = None


class DraftCheck(msgspec.Struct, frozen=True):
    """What a member has to know before signing a version.

    is_outdated: whether the proposal has another text by now.
    is_idle: whether it equals the version on which it is based.
    same: the ids of open versions that equal it, separated by spaces. The member only agrees to those.
    instead: the ids of the member's earlier texts that it replaces, and to which they agree.
    is_draft: whether the proposal is still a draft.
    is_contested: whether agreeing to `same` would overrule a vote. The member then has to see its page first.
    """

    is_outdated: bool
    is_idle: bool
    same: str
    instead: str
    is_draft: bool
    is_contested: bool


@get("/c/{council:str}/p/{proposal:str}/change")
async def show_proposal_editor(
    visit: VisitDependency,
    proposal: FromPath[str],
    text: FromQuery[str | None] = None,
    take: FromQuery[list[str] | None] = None,
) -> Response[str]:
    """Show the editor for changing a proposal. If something is taken in, it opens with the preview.

    text: the id of a version whose text the member starts from, by default that of the proposal.
    take: the ids of the suggestions and versions to take in.
    """
    record = get_proposal(visit, proposal)
    start = _read_version(visit, record, get_version(record, text) or find_base_version(visit.council, record))
    if not take:
        return await _render_editor(visit, record, start, None)
    choices = {name.removeprefix(_ANSWER_PREFIX): value for name, value in visit.browser.query_params.items()}
    base = format_operation_id(find_base_version(visit.council, record).id)
    return await _render_editor(visit, record, None, PreviewRequest(start.title, start.text, base, take, choices))


@post("/c/{council:str}/p/{proposal:str}/preview", status_code=200, request_max_body_size=_MAX_PREVIEW_BYTES)
async def preview_version(
    visit: VisitDependency, proposal: FromPath[str], data: JSONBody[PreviewRequest]
) -> Response[str]:
    """Show the editor with the preview of a changed text. Nothing is stored."""
    record = get_proposal(visit, proposal)
    start = _read_version(visit, record, find_base_version(visit.council, record))
    return await _render_editor(visit, record, start, data)


@post("/c/{council:str}/preview", status_code=200, request_max_body_size=_MAX_PREVIEW_BYTES, sync_to_thread=False)
def preview_new_text(visit: VisitDependency, data: JSONBody[PreviewRequest]) -> Response[str]:
    """Show the plainest editor with the preview of a new talk or proposal. Nothing is stored."""
    preview = build_first_preview(data)
    return render_page(visit, "editor.html", act="openTalk", filled=FormDefaults(""), preview=preview)


@get("/c/{council:str}/t/new", sync_to_thread=False)
def show_talk_editor(visit: VisitDependency) -> Response[str]:
    """Show the editor for a new talk."""
    return render_page(visit, "editor.html", "proposals", act="openTalk", filled=FormDefaults(""))


@get("/c/{council:str}/question/{subject:str}/change")
async def show_suggestion_editor(visit: VisitDependency, subject: FromPath[str]) -> Response[str]:
    """Show the editor for a change to a text of a council above, which our delegate is then asked to take up."""
    item = await fetch_asked(visit.service, None, visit.council, parse_operation_id(subject))
    if item is None or (base := item.base) is None:
        raise AccessDenied
    return render_page(
        visit,
        "editor.html",
        "proposals",
        act="propose",
        filled=FormDefaults(base.title, normalize_line_breaks((item.text or "")[: base.length])),
        text=None,
        destinations={base.version: base.council_name},
        destination=base.version,
        amended=item.id,
    )


def render_new_proposal(visit: Visit, **values: object) -> Response[str]:
    """Render the editor for a new proposal. With `?up=` and a parent council's id, it only offers to propose there.

    values: `filled`, `text` and `preview` as editor.html takes them; `talk`, the id of the talk from which it is made;
        `is_task`; and `instead`, why the member cannot have the vote that they asked for.
    """
    charter = visit.council.charter
    return render_page(
        visit,
        "editor.html",
        "proposals",
        act="propose",
        matters=build_matter_field(visit.council),
        needed=charter.thresholds["adoption"].needed(count_voters(visit.council)),
        forming=visit.council.head.forming,
        endorsed=charter.endorsement is not None,
        destinations=map_parent_names(visit),
        destination=visit.browser.query_params.get("up"),
        smallest=charter.size.min,
        **values,
    )


async def render_replacement(visit: Visit, proposal: Proposal, filled: FormDefaults) -> Response[str]:
    """Render the editor with the preview of a prefilled version."""
    base = format_operation_id(find_base_version(visit.council, proposal).id)
    return await _render_editor(visit, proposal, None, PreviewRequest(filled.title, filled.text, base))


def _read_version(visit: Visit, proposal: Proposal, version: Version) -> FormDefaults:
    title = proposal_title(visit.service, visit.council, proposal, version)
    return FormDefaults(title or "", normalize_line_breaks(read_text(visit, version.id) or ""))


async def _render_editor(
    visit: Visit, proposal: Proposal, start: FormDefaults | None, request: PreviewRequest | None
) -> Response[str]:
    """Render the editor for a change. start: what the fields contain, by default the result of the preview."""
    editing = build_editing(visit, proposal)
    base = find_base_version(visit.council, proposal)
    if editing is None:
        raise AccessDenied
    preview = None
    others = []
    if request is not None:
        preview = await build_preview(visit, proposal, base, request)
        start = start or FormDefaults(preview.title, preview.draft.text)
        if editing.can_suggest and (request.take or editing.is_proposer):
            others = await list_unused_suggestions(visit, proposal, base, request.take)
    versions = ProposalStatuses(visit.service, visit.council, visit.names).arrange(proposal)
    return render_page(
        visit,
        "editor.html",
        "proposals",
        act="amend",
        editing=editing,
        text=editing,
        filled=start,
        is_other_text=start != _read_version(visit, proposal, base),
        is_draft=is_draft(visit.council, proposal.id),
        preview=preview,
        others=others,
        supporters=sorted(visit.names.person(member).name for member in versions.text.yes - {visit.me}),
        matters=build_draft_matter_field(visit.council, proposal.id)
        or build_matter_field(visit.council, map_proposed_matters(visit.council, proposal)[base.id]),
    )


@post("/c/{council:str}/p/{proposal:str}/draft", status_code=200, sync_to_thread=False)
def check_draft(visit: VisitDependency, proposal: FromPath[str], data: JSONBody[DraftRequest]) -> DraftCheck:
    """Say whether a version is still up to date, and whether someone has proposed the same. Copies split a majority."""
    service = visit.service
    council = visit.council
    record = get_proposal(visit, proposal)
    statuses = ProposalStatuses(service, council, visit.names)
    base = find_base_version(council, record)
    versions = statuses.arrange(record)
    matters = map_proposed_matters(council, record)
    parts = list(map(bytes.fromhex, data.parts))
    base_text = read_text(visit, base.id) or ""
    if parts[:1] == [sha256(normalize_line_breaks(base_text).encode()).digest()]:  # The editor normalizes line breaks.
        parts[0] = sha256(base_text.encode()).digest()
    digest = data.title, sha256(b"".join(parts)).digest()
    matter = matters[base.id] if data.matter is None else data.matter

    def is_equal(version: Version) -> bool:
        is_same = matters[version.id] == matter and compute_wording_digest(service, council, record, version) == digest
        return is_same and (version is base or not carries_data(service, council, version.id))

    is_proposer = record.author == visit.me and record.id not in council.head.adopted
    wordings = [] if is_proposer else statuses.list_open(record)
    same = next(
        (
            wording.ids if council.charter.behaviour.decisions_in_sequence else wording.ids[:1]
            for wording in wordings
            if is_equal(wording.version)
        ),
        [],
    )
    own = [
        id for id, count in versions.support.items() if visit.me in count.yes and record.versions[id].author == visit.me
    ]
    return DraftCheck(
        data.base != format_operation_id(base.id),
        versions.current.why != "erased" and is_equal(base),
        format_ids(same),
        format_ids(own if is_proposer else ()),
        is_draft(council, record.id),
        any(find_overruling_warning(service, council, id) for id in same),
    )


ROUTES = [
    check_draft,
    preview_new_text,
    preview_version,
    show_proposal_editor,
    show_suggestion_editor,
    show_talk_editor,
]
