"""Read one message of a discussion: a comment, a suggestion, a version, a statement, or the opening of a talk."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final, Literal, NamedTuple

from folkmoot.formats.texts.changes import Differences
from folkmoot.views.messages.discussion.attachments import attachment_text, list_operation_files
from folkmoot.views.messages.discussion.comment_texts import comment_text, list_edits
from folkmoot.views.messages.motions.objections import parse_objection
from folkmoot.views.queries.discussion.discussions import get_writer
from folkmoot.views.queries.discussion.hidden_comments import build_hiding_answer
from folkmoot.views.schemas import FileAnswer, PersonAnswer
from folkmoot.views.schemas.annotations import FoldingAnswer
from folkmoot.web.attachments import is_picture
from folkmoot.web.components.discussion.unread_comments import find_muted
from folkmoot.web.member_texts import find_body
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.operations.annotations import Suggest
from folkmoot_protocol.council.operations.proposals import Amend
from folkmoot_protocol.council.operations.talks import OpenTalk
from folkmoot_protocol.ids import format_operation_id

Kind = Literal["comment", "suggestion", "version", "statement", "talk"]
_KINDS: Final[dict[type, Kind]] = {type(None): "comment", Suggest: "suggestion", Amend: "version", OpenTalk: "talk"}
_FILE_SIGNS: Final = ("📷", "📎")
"""The text of a message that only has files, for programs and lists that show only texts."""


class Citation(NamedTuple):
    """The line above a message: the author and words of what it replies to, or the place and words of a paragraph."""

    source: str
    words: str
    address: str


@dataclass(slots=True)
class Message:
    """A message as the reader sees it.

    text: None if it was erased or has not arrived. Of a suggestion or a version, its author's reason.
    hiding: why it is hidden for everyone, if it is.
    pictures: the indexes of the files that can be shown.
    skipped: the number of messages directly before it that the page leaves out.
    state: of a change: `open`; `contained` if the text has it; `old` if it was written before the last decision;
        `history` if the text was made from it; `erased` if it or the text on which it is based was erased.
    comparison: the address that compares a version with the text, if `differences` are only those from its own base.
    is_unfolded: whether the reader has asked for that comparison.
    paragraphs: the indexes of those of the text that it would change.
    passed: how far it has travelled, if its author passed it on.
    """

    id: str
    kind: Kind
    author: PersonAnswer
    time: int
    text: str | None
    is_erased: bool
    is_edited: bool
    is_muted: bool
    hiding: FoldingAnswer | None
    files: list[FileAnswer]
    pictures: set[int]
    likers: Sequence[PersonAnswer] = ()
    is_objection: bool = False
    is_new: bool = False
    is_before_edit: bool = False
    skipped: int = 0
    cited: Citation | None = None
    address: str = ""
    differences: Differences | None = None
    comparison: str = ""
    is_unfolded: bool = False
    state: str = ""
    paragraphs: frozenset[int] = frozenset()
    has_conflict: bool = False
    passed: str = ""


def read_message(visit: Visit, id: bytes, *, is_secret: bool) -> Message:
    """Read a message. With `is_secret`, likes and the label of an objection are left out,
    since they give votes away.
    """
    service = visit.service
    council = visit.council
    remarks = visit.council.discussion.remarks
    body = None if id in remarks else find_body(council, id)
    author = get_writer(council, id)
    kind = _KINDS.get(type(body), "statement")
    index = remarks[id].text if body is None else getattr(body, "note", getattr(body, "text", None))
    text = comment_text(service, council, id) if body is None else attachment_text(service, council, id, index)
    files = list_operation_files(service, council, id) if kind in ("comment", "talk") else []
    folding = build_hiding_answer(service, council, visit.names, id) if council.annotations.about(id) else None
    message = Message(
        id=format_operation_id(id),
        kind=kind,
        author=visit.names.person(author),
        time=council.time_of(id),
        text="" if index is None or (files and text in _FILE_SIGNS) else text,
        is_erased=index in council.erased(id),
        is_edited=bool(list_edits(council, id)),
        is_muted=kind not in ("statement", "version") and bool(find_muted(visit, [author])),
        hiding=folding if folding and folding.folded else None,
        files=[file for file in files if text is not None or file.state != "erased"],
        pictures={file.index for file in files if is_picture(visit, id, file.index)},
        address=visit.get_page_path(id) if kind in ("suggestion", "version") else "",
    )
    if isinstance(body, OpenTalk) and (message.hiding or message.is_muted or (index is None and not files)):
        title = attachment_text(service, council, id, body.title)  # The page's heading does not show a hidden title.
        message.text = "\n\n".join(filter(None, (title, text))) or None
        message.is_erased = bool(council.erased(id))
    if not is_secret:
        message.likers = [visit.names.person(member) for member in council.annotations.likers(id, council.head.members)]
        if body is None and remarks[id].on not in remarks and (objection := parse_objection(text)) is not None:
            message.text = objection
            message.is_objection = True
    return message


def cite_message(visit: Visit, message: Message, address: str) -> Citation:
    """Return the line with which a reply quotes a message. It never has hidden or muted words."""
    language = visit.names.language
    if message.hiding or message.is_muted:
        words = language.gettext("Hidden")
    elif message.is_erased:
        words = language.gettext("This was deleted.")
    elif message.kind == "suggestion" and not message.text:
        words = language.gettext("Suggestion")
    else:
        lines = [line for line in (message.text or "").splitlines() if line.strip()]
        sign = _FILE_SIGNS[not message.pictures] if message.files else "…"
        words = next((line for line in lines if not line.startswith("> ")), lines[0] if lines else sign)
    is_mine = message.author.membership == format_operation_id(visit.me)
    return Citation(language.gettext("You") if is_mine else message.author.name, words, address)
