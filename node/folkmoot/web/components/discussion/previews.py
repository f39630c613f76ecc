"""The editor's preview: what a member wrote, merged with the suggestions that they use and with a newer text."""

from collections.abc import Mapping, Sequence
from typing import Annotated, Final, NamedTuple

import msgspec
import trio

from folkmoot.formats.texts.changes import Differences, compare_texts
from folkmoot.formats.texts.merge import Draft, Question, merge_changes
from folkmoot.formats.texts.paragraphs import normalize_line_breaks
from folkmoot.formats.texts.text_diff import MAX_TEXT_LENGTH
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.discussion.attachments import (
    attachment_text,
    list_attached_files,
    load_title,
    proposal_title,
)
from folkmoot.views.queries.discussion.alternatives import list_bases
from folkmoot.views.queries.discussion.hidden_comments import is_hidden
from folkmoot.views.queries.discussion.suggestions import is_base_erased, list_suggestions
from folkmoot.views.queries.discussion.text_changes import compare_in_thread
from folkmoot.web.components.discussion.proposal_editing import get_version
from folkmoot.web.components.discussion.text_comparisons import Compared, compare_for_cards, read_text
from folkmoot.web.visits import MEMBER_SUFFIX_LENGTH, Visit
from folkmoot_protocol.council.discussion.proposals import Proposal, Version
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_MAX_SOURCES: Final = 60
_MAX_TITLE: Final = 2_000
_MAX_TYPED_TITLE: Final = 200
_MAX_REASON: Final = 300
_CHOICES: Final = ("ours", "theirs", "both")
"""The answers that name a wording. One that the member wrote begins with `=`."""


class PreviewRequest(msgspec.Struct, frozen=True):
    """What a member has in the editor.

    base: the id of the version that they change, empty for a new text.
    take: the ids of the suggestions and versions to take in.
    choices: a question's key -> one of `_CHOICES`, or `=` and a wording.
    kept, removed, added: the names of files.
    """

    title: Annotated[str, msgspec.Meta(max_length=_MAX_TITLE)]
    text: Annotated[str, msgspec.Meta(max_length=MAX_TEXT_LENGTH)]
    base: str = ""
    take: list[str] = []
    choices: dict[str, str] = {}
    kept: list[str] = []
    removed: list[str] = []
    added: list[str] = []


class Source(NamedTuple):
    """A suggestion or version that is taken in, or the member's own edits.

    name: its author's.
    base: the text from which it was made, None if that was erased.
    title: the title that it changes, if it does.
    has_files: whether it has files of its own, which are not taken along.
    """

    name: str
    base: str | None
    text: str
    title: str | None
    id: str = ""
    note: str = ""
    has_files: bool = False


class Preview(NamedTuple):
    """A text as it would be signed, or the questions that come first.

    differences: from the proposal's text. None for a new one.
    me: the name of the member who writes.
    lost: how many of the wanted sources cannot be read.
    is_outdated: whether the proposal's text changed while the member was writing.
    """

    request: PreviewRequest
    title: str
    draft: Draft
    differences: Differences | None = None
    sources: Sequence[Source] = ()
    me: str = ""
    lost: int = 0
    is_outdated: bool = False

    @property
    def asks(self) -> bool:
        """Whether a wording still has to be chosen."""
        return any(question.answer is None for question in self.draft.questions)

    @property
    def can_sign(self) -> bool:
        """Whether there is a finished text, which readers would see in full."""
        return not self.asks and bool(self.draft.text.strip()) and len(self.draft.text) <= MAX_TEXT_LENGTH

    @property
    def state(self) -> dict[str, object]:
        """What editor.js signs, and sends back for the next preview."""
        request = msgspec.to_builtins(self.request)
        return {"request": request, "title": self.title, "text": self.draft.text, "asks": self.asks}

    @property
    def reason(self) -> str:
        """The sources' reasons with their authors, except where another wording was preferred."""
        rejected = set[Source]()
        for question in self.draft.questions:
            if question.answer == question.ours:
                rejected.add(self.sources[question.change])
            elif question.answer == question.theirs:
                rejected.update(self.list_rivals(question))
        used = (one for one in self.sources if one.note and one not in rejected)
        return "\n".join(("" if one.name == self.me else f"{one.name}: ") + one.note[:_MAX_REASON] for one in used)

    def list_rivals(self, question: Question) -> list[Source]:
        """Return the sources that led to `question.ours`. Empty if that is the text's own wording."""
        rivals = list[Source]()
        for source in self.sources[: question.change]:
            base = source.base or ""
            if any(words and source.text.count(words) != base.count(words) for words in (question.base, question.ours)):
                rivals.append(source)
        return rivals


def build_first_preview(request: PreviewRequest) -> Preview:
    """Return the preview of a new text. Without a text, the title is used as the text."""
    return Preview(request, request.title, Draft(request.text or request.title, [], renumbered=False))


async def build_preview(visit: Visit, proposal: Proposal, base: Version, request: PreviewRequest) -> Preview:
    """Apply the member's edits, and then what they take in, to the version `base`."""
    service = visit.service
    council = visit.council
    me = visit.names.person(visit.me).name
    origin = get_version(proposal, request.base) or base
    wanted = list(dict.fromkeys(request.take))
    before = read_text(visit, base.id) or ""
    old_title = proposal_title(service, council, proposal, base) or ""
    sources = _list_sources(visit, proposal, base, wanted[:_MAX_SOURCES])
    lost = len(wanted) - len(sources)
    typed = None if request.title == proposal_title(service, council, proposal, origin) else request.title
    own = Source(me, before if origin is base else read_text(visit, origin.id), request.text, typed)
    if typed or own.text != normalize_line_breaks(own.base or ""):
        sources.insert(0, own)
    draft = await trio.to_thread.run_sync(_merge, before, sources, request.choices)
    title = next((source.title for source in reversed(sources) if source.title), old_title)
    titles = old_title, title
    first_line = collapse_spaces(draft.text.strip().partition("\n")[0])
    if before == old_title and len(first_line) <= _MAX_TYPED_TITLE:  # The text served as its own title.
        title = first_line
        titles = ("", "")
    differences = await trio.to_thread.run_sync(compare_texts, before, draft.text, *titles)
    files = list_attached_files(service, council, base.id, base.body.files or ())
    removed = request.removed + [file.name or "" for file in files if file.state != "here"]
    differences = differences._replace(added=request.added, removed=removed)
    return Preview(request, title, draft, differences, sources, me, lost, origin is not base)


async def list_unused_suggestions(
    visit: Visit, proposal: Proposal, base: Version, used: Sequence[str]
) -> list[tuple[Source, Differences]]:
    """Return the suggestions since the last decision that `base` lacks, except hidden ones and those in `used`."""
    council = visit.council
    muted = visit.hall.cookies.list_muted_suffixes(visit.browser)
    adopted = council.head.adopted.get(proposal.id)
    wanted = dict[str, Compared]()
    for suggestion, body in list_suggestions(council, proposal):
        if is_base_erased(council, body) or is_hidden(council, suggestion.id):
            continue
        if format_operation_id(suggestion.author)[-MEMBER_SUFFIX_LENGTH:] in muted:
            continue
        if adopted is None or council.dag.epoch[council.dag.rows[suggestion.id]] >= adopted.epoch:
            wanted[format_operation_id(suggestion.id)] = Compared(body.on, base.id, suggestion.id)
    sources = _list_sources(visit, proposal, base, [id for id in wanted if id not in used][-_MAX_SOURCES:])
    outcomes = await compare_for_cards(visit, [wanted[source.id] for source in sources])
    title = proposal_title(visit.service, council, proposal, base)
    return [
        (source, await compare_in_thread(visit.service, council, wanted[source.id].base, wanted[source.id].changed))
        for source in sources
        if not outcomes[wanted[source.id]].is_contained or source.title not in (None, title)
    ]


def _list_sources(visit: Visit, proposal: Proposal, base: Version, ids: Sequence[str]) -> list[Source]:
    """Return the suggestions and versions with these ids in the order of the log, without those that cannot be read."""
    service = visit.service
    council = visit.council
    dag = visit.council.dag
    known = [id for id in map(parse_operation_id, ids) if id in dag.rows]
    line = {version.id for version in (base, *list_bases(proposal, base))}
    sources = list[Source]()
    for id in sorted(known, key=lambda id: (dag.depth[dag.rows[id]], id)):
        suggestion = council.annotations.suggestion(id)
        version = proposal.versions.get(id)
        if suggestion is not None and suggestion.on in proposal.versions:
            origin = proposal.versions[suggestion.on]
            title = load_title(service, council, id, suggestion.title)
        elif version is not None:
            # An earlier form of the text is brought back whole. Otherwise, merge from the nearest common base.
            origin = base if id in line else next(one for one in list_bases(proposal, version) if one.id in line)
            title = proposal_title(service, council, proposal, version)
        else:
            continue
        text = read_text(visit, id)
        title = None if title == proposal_title(service, council, proposal, origin) else title
        if text is not None and len(text) <= MAX_TEXT_LENGTH and len(title or "") <= _MAX_TITLE:
            note = getattr(suggestion if version is None else version.body, "note", None)
            note_text = ""
            if id not in line and not is_hidden(council, id):
                note_text = attachment_text(service, council, id, note) or ""
            author = visit.names.person(council.membership_of(id)).name
            has_files = version is not None and bool(version.body.files)
            sources.append(
                Source(author, read_text(visit, origin.id), text, title, format_operation_id(id), note_text, has_files)
            )
    return sources


def _merge(text: str, sources: Sequence[Source], choices: Mapping[str, str]) -> Draft:
    """Take `sources` into `text`."""
    changes = [(source.base, source.text) for source in sources]
    answers = dict[str, str]()
    while True:  # An answer can change later questions, so each round may find further ones that have a choice.
        draft = merge_changes(text, changes, answers)
        chosen = {one.key: _get_wording(one, choices.get(one.key)) for one in draft.questions if one.answer is None}
        found = {key: wording for key, wording in chosen.items() if wording is not None}
        if not found:
            return draft
        answers |= found


def _get_wording(question: Question, choice: str | None) -> str | None:
    if choice in _CHOICES:
        wording: str | None = getattr(question, choice)
        return wording
    return choice[1:] if choice is not None and choice.startswith("=") else None
