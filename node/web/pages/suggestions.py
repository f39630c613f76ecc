"""The page of a suggestion, and the page of a paragraph with the suggestions and comments that belong to it."""

from litestar import Response, get
from litestar.params import FromPath, FromQuery

from node.api.messages.attachments import proposal_title
from node.api.messages.current_text import find_current_text
from node.api.queries.comments import list_comments
from node.api.queries.hidden_comments import build_hiding_answer
from node.api.queries.proposal_status import list_comment_ids
from node.api.queries.suggestions import is_base_erased
from node.web.components.comment_threads import group_comments
from node.web.components.discussion import build_discussion, is_under_secret_vote
from node.web.components.paragraph_notes import build_paragraph_notes
from node.web.components.proposal_cards import MAX_CARDS, build_suggestion_card, build_suggestion_cards
from node.web.components.proposal_editing import build_editing, get_proposal, get_version
from node.web.components.text_comparisons import Compared, compare_in_full, read_text
from node.web.rendering import render_page
from node.web.visits import AccessDenied, Visit, VisitDependency
from protocol.council.discussion.proposals import Proposal, Version
from protocol.ids import format_operation_id, parse_operation_id


@get("/c/{council:str}/p/{proposal:str}/s/{suggestion:str}")
async def show_suggestion(
    visit: VisitDependency, proposal: FromPath[str], suggestion: FromPath[str], words: FromQuery[int] = 0
) -> Response[str]:
    """Render a suggestion with all its changes, and the replies to it.

    words: how many of the latest replies to show, if more than usual.
    """
    council, record, id = visit.council, get_proposal(visit, proposal), parse_operation_id(suggestion)
    body, annotation = council.beside.suggestion(id), council.beside.said.get(id)
    if body is None or annotation is None or body.on not in record.versions:
        raise AccessDenied
    text, is_withdrawn = find_current_text(council, record).version, body.text in council.erased(id)
    is_erased = is_withdrawn or is_base_erased(council, body)
    comparison = None if is_erased else await compare_in_full(visit, Compared(body.on, text.id, id))
    own = {index for index in (body.text, body.title, body.note) if index is not None} - council.erased(id)
    return render_page(
        visit,
        "suggestion.html",
        "proposals",
        **_describe_proposal(visit, record, text),
        card=build_suggestion_card(visit, record, text, annotation, body, comparison),
        time=annotation.time,
        is_withdrawn=is_withdrawn,
        before=read_text(visit, body.on),
        after=read_text(visit, id),
        folding=build_hiding_answer(visit.service, council, visit.names, id),
        attachments=" ".join(map(str, sorted(own))) if annotation.author == visit.me else "",
        discussion=build_discussion(visit, id, id, words=words),
    )


@get("/c/{council:str}/p/{proposal:str}/at/{line:int}")
async def show_paragraph(
    visit: VisitDependency, proposal: FromPath[str], line: FromPath[int], text: FromQuery[str | None] = None
) -> Response[str]:
    """Render one paragraph of a proposal with its open suggestions and its comments.

    line: the number of the paragraph's first line.
    text: the id of the version that has this line, by default the proposal's text.
    """
    council, record = visit.council, get_proposal(visit, proposal)
    version = get_version(record, text) or find_current_text(council, record).version
    cards = (await build_suggestion_cards(visit, record, version, MAX_CARDS)).open
    notes = build_paragraph_notes(visit, record, read_text(visit, version.id), cards)
    index = None if notes is None else next((n for n, one in enumerate(notes.paragraphs) if one.line == line), None)
    if notes is None or index is None:
        raise AccessDenied
    quoting = notes.comments.get(index, [])
    shown = {*quoting, *list_comment_ids(council, quoting)}
    roots = dict.fromkeys(council.talk.remarks[id].on for id in quoting)
    comments = [one for root in roots for one in list_comments(visit.service, council, visit.names, root, shown)]
    return render_page(
        visit,
        "paragraph.html",
        "proposals",
        **_describe_proposal(visit, record, version),
        notes=notes,
        index=index,
        author=visit.names.person(version.author),
        cards=[card for card in cards if index in card.differences.text.places],
        threads=group_comments(comments),
        muted=visit.hall.list_muted_suffixes(visit.browser),
    )


def _describe_proposal(visit: Visit, proposal: Proposal, version: Version) -> dict[str, object]:
    return {
        "address": visit.get_page_path(proposal.id),
        "title": proposal_title(visit.service, visit.council, proposal, version),
        "proposer": visit.names.person(proposal.author),
        "version": format_operation_id(version.id),
        "editing": build_editing(visit, proposal),
        "is_secret": is_under_secret_vote(visit.council, proposal.id),
    }


ROUTES = [show_paragraph, show_suggestion]
