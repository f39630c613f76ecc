"""Read the texts, titles and files that members attached to operations, and check whether this node has them."""

from collections.abc import Sequence
from typing import Literal
from weakref import WeakKeyDictionary

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.texts.invisible import format_code_point, is_invisible
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.audience_language import audience_language
from folkmoot.views.messages.discussion.current_text import find_current_text
from folkmoot.views.messages.motions.frozen_labels import find_file_naming
from folkmoot.views.schemas import FileAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.proposals import Proposal, Version
from folkmoot_protocol.council.operations.annotations import NameFiles
from folkmoot_protocol.council.operations.kinds import OPERATION_KINDS, parse_body
from folkmoot_protocol.log.operation import ATTACHMENT

_MAX_COMMENT_FILES = 16
_MAX_TITLE_LENGTH = 200
"""The longest title that is shown in full within a sentence, in characters."""
_MAX_TWINS_TRIED = 8
"""A member can write thousands of twins of a bill, whose text is read once for each share."""


def attachment_text(service: CouncilSource, council: Council, operation: bytes, index: int | None) -> str | None:
    """Return the attachment `index` of an operation as text. None if `index` is None, or if this node lacks it."""
    if index is None:
        return None
    content = service.find_attachment(council.id, operation, index)
    if content is None and (holder := find_holder(service, council, operation, index)) != operation:
        content = service.find_attachment(council.id, holder, index)
    return None if content is None else content.data.decode("utf-8", "replace")


def find_holder(service: CouncilSource, council: Council, operation: bytes, index: int) -> bytes:
    """Return the operation from which to read an attachment: itself, or a twin of an entry that arrived without it.

    Phones keep their copies of the log without attachments, so an original often returns that way.
    """
    twins = council.list_twins(operation, _MAX_TWINS_TRIED)
    if len(twins) == 1:
        return operation
    return next((id for id in twins if content_state(service, council, id, index) != "fetching"), operation)


def title_text(service: CouncilSource, council: Council, operation: bytes, index: int | None) -> str | None:
    """Return a title like `attachment_text`, but an invisible one, which other nodes may accept, as `[U+200B]`."""
    text = attachment_text(service, council, operation, index)
    return format_code_point(text.strip()[0]) if text and text.strip() and is_invisible(text) else text


def signed_at(service: CouncilSource, council: Council, operation: bytes) -> int:
    """Return when an operation was signed, by its author's clock, in ms. 0 if the operation is not on this node."""
    return council.time_of(operation)


def content_state(
    service: CouncilSource, council: Council, operation: bytes, index: int
) -> Literal["here", "fetching", "erased"]:
    """Return whether an attachment is on this node (`here`), was erased, or has yet to be fetched from a peer."""
    if index in council.erased(operation):
        return "erased"
    return "fetching" if service.open_attachment(council.id, operation, index) is None else "here"


def list_attached_files(
    service: CouncilSource, council: Council, operation: bytes, indexes: Sequence[int]
) -> list[FileAnswer]:
    """List the files attached to an operation, with the names that its author gave them."""
    if not indexes:
        return []
    envelope = service.find_envelope(council.id, operation)
    naming = find_file_naming(council, operation)
    names_text = (
        None
        if naming is None or not isinstance(naming.body, NameFiles)
        else attachment_text(service, council, naming.id, naming.body.names)
    )
    names = (names_text or "").split("\n")
    return [
        FileAnswer(
            index=index,
            size=0 if envelope is None else envelope.operation.contents[index].size,
            state=content_state(service, council, operation, index),
            name=collapse_spaces(names[position]) or None if position < len(names) else None,
        )
        for position, index in enumerate(indexes)
    ]


def list_ballot_files(service: CouncilSource, council: Council, ballot: bytes) -> list[FileAnswer]:
    """List the files attached to a ballot: all attachments of its opening except the title and the text."""
    envelope = service.find_envelope(council.id, ballot)
    if envelope is None:
        return []
    opening = envelope.operation
    text_indexes = {opening.body.get("title"), opening.body.get("text")}
    attached = [
        index
        for index, content in enumerate(opening.contents)
        if content.sort == ATTACHMENT and index not in text_indexes
    ]
    return list_attached_files(service, council, ballot, attached)


def list_operation_files(service: CouncilSource, council: Council, id: bytes) -> list[FileAnswer]:
    """List the files of a version, talk, ballot or comment. Those of a comment are its first 16 further attachments."""
    discussion = council.discussion
    if id in discussion.remarks:
        return list_ballot_files(service, council, id)[:_MAX_COMMENT_FILES]
    if id in council.ballot_box.ballots:
        return list_ballot_files(service, council, id)
    record = (
        discussion.proposals[discussion.proposal_of[id]].versions[id]
        if id in discussion.proposal_of
        else council.talks.operations.get(id)
    )
    return [] if record is None else list_attached_files(service, council, id, record.body.files or ())


def find_file_name(service: CouncilSource, council: Council, id: bytes, index: int) -> str | None:
    """Return the name that its author gave a file of any operation, such as an idea or a bill. None if unknown."""
    files = list_operation_files(service, council, id)
    envelope = None if files or id in council.without_effect else service.find_envelope(council.id, id)
    if envelope is not None and envelope.operation.kind in OPERATION_KINDS:
        files = list_attached_files(service, council, id, getattr(parse_body(envelope.operation), "files", None) or ())
    return next((file.name for file in files if file.index == index), None)


def find_missing_part(service: CouncilSource, council: Council, id: bytes) -> Literal["text", "file"] | None:
    """Return what has yet to arrive of a version or ballot. Its title counts as text, and file names as a file."""

    def is_missing(operation: bytes, index: int | None) -> bool:
        return index is not None and content_state(service, council, operation, index) == "fetching"

    proposal = council.discussion.proposals.get(council.discussion.proposal_of.get(id, b""))
    record = council.ballot_box.ballots[id] if proposal is None else proposal.versions[id]
    titled = (proposal and proposal.titled(id)) or record
    if is_missing(id, record.body.text) or is_missing(titled.id, titled.body.title):
        return "text"
    files = list_operation_files(service, council, id)
    naming = find_file_naming(council, id) if files else None
    lacks_names = naming and isinstance(naming.body, NameFiles) and is_missing(naming.id, naming.body.names)
    return "file" if lacks_names or any(file.state == "fetching" for file in files) else None


def proposal_title(
    service: CouncilSource, council: Council, proposal: Proposal, version: Version | None = None
) -> str | None:
    """Return a proposal's title as of `version`, or else that of its text.

    A version without a title of its own has that of the closest earlier one. None if that title is merely not here, or
    if the title that it inherits was erased: its supporters have not agreed to a still earlier one.
    """
    version = version or find_current_text(council, proposal).version
    titled = proposal.titled(version.id)
    if titled is not None and titled.id != version.id and titled.body.title in council.erased(titled.id):
        return None
    while titled is not None:
        title = load_title(service, council, titled.id, titled.body.title)
        # Anyone can leave a title out of a file, which must not put an earlier one in its place.
        if title is not None or titled.body.title not in council.erased(titled.id):
            return title
        titled = proposal.titled(titled.replaces or b"")
    return None


_TITLE_CACHE: "WeakKeyDictionary[Council, dict[bytes, str]]" = WeakKeyDictionary()
"""The titles of versions and ballots. They are cached because lists show many, and each needs a separate disk read."""


def load_title(service: CouncilSource, council: Council, id: bytes, index: int | None) -> str | None:
    """Return the title of a proposal's version or of a ballot, on one line.

    None if it has no title, or if the title was erased or has not reached this node yet.

    id, index: the operation, and the index of its attachment that contains the title.
    """
    titles = _TITLE_CACHE.setdefault(council, {})
    if id in titles and id not in council.discussion.erasures and (id, index) not in council.head.erased:
        return titles[id]
    text = title_text(service, council, id, index)
    if text is None:
        return None
    titles[id] = collapse_spaces(text)
    return titles[id]


def version_number(proposal: Proposal, version: bytes) -> int:
    """Return the number of a proposal's version, counted from 1 in log order. 0 if this node lacks the version."""
    return next((number for number, v in enumerate(proposal.ordered(), start=1) if v.id == version), 0)


def describe_version(service: CouncilSource, council: Council, version: bytes) -> str:
    """Return the name of a proposal's version for use within a sentence: `“Heat the hall”`.

    For a terminal, it is `version 2 of “Heat the hall”` if the proposal has several versions.
    """
    language = audience_language(service)
    proposal = council.discussion.proposals.get(council.discussion.proposal_of.get(version, b""))
    title = format_version_title(service, council, version)
    if proposal is None or not language.is_precise or len(proposal.versions) == 1:
        return title if proposal is None else language.gettext("“%(title)s”", title=title)
    return language.gettext("version %(number)s of “%(title)s”", number=version_number(proposal, version), title=title)


def format_version_label(service: CouncilSource, council: Council, version: bytes) -> str:
    """Return the name of a proposal's version for use in a list.

    Web pages get the bare title. A terminal gets it in quotation marks, with the version's number if there are several.
    """
    return (describe_version if audience_language(service).is_precise else format_version_title)(
        service, council, version
    )


def format_version_title(service: CouncilSource, council: Council, version: bytes) -> str:
    """Return the title of a proposal's version, without quotation marks, and shortened if it is long.

    A placeholder such as `an untitled proposal` is returned if no title is available.
    """
    language = audience_language(service)
    proposal = council.discussion.proposals.get(council.discussion.proposal_of.get(version, b""))
    if proposal is None:
        return language.gettext("a text that is not available here")
    title = proposal_title(service, council, proposal, proposal.versions.get(version))
    titled = proposal.titled(version)
    if title is None and titled is not None and titled.body.title not in council.erased(titled.id):
        return language.gettext("a text that is not available here")
    title = title or language.gettext("an untitled proposal")
    return title if len(title) <= _MAX_TITLE_LENGTH else f"{title[: _MAX_TITLE_LENGTH - 1]}…"
