"""Read the texts, titles and files that members attached to operations, and check whether this node has them."""

from collections.abc import Sequence
from typing import Literal
from weakref import WeakKeyDictionary

from node.api.messages.audience_language import audience_language
from node.api.schemas import FileAnswer
from node.councils.council_service import CouncilService
from protocol.council.council import Council
from protocol.council.discussion.proposals import Proposal, Version
from protocol.council.operations.annotations import NameFiles
from protocol.log.operation import ATTACHMENT

_MAX_TITLE_LENGTH = 200
"""The longest title that is shown in full within a sentence, in characters."""


def attachment_text(service: CouncilService, council: Council, operation: bytes, index: int | None) -> str | None:
    """Return the attachment `index` of an operation as text. None if `index` is None, or if this node lacks it."""
    if index is None:
        return None
    content = service.find_attachment(council.id, operation, index)
    return None if content is None else content.data.decode("utf-8", "replace")


def signed_at(service: CouncilService, council: Council, operation: bytes) -> int:
    """Return when an operation was signed, by its author's clock, in ms. 0 if the operation is not on this node."""
    return council.time_of(operation)


def content_state(
    service: CouncilService, council: Council, operation: bytes, index: int
) -> Literal["here", "fetching", "erased"]:
    """Return whether an attachment is on this node (`here`), was erased, or has yet to be fetched from a peer."""
    if index in council.erased(operation):
        return "erased"
    return "fetching" if service.find_attachment(council.id, operation, index) is None else "here"


def list_attached_files(
    service: CouncilService, council: Council, operation: bytes, indexes: Sequence[int]
) -> list[FileAnswer]:
    """List the files attached to an operation, with the names that its author gave them."""
    if not indexes:
        return []
    envelope = service.find_envelope(council.id, operation)
    named = council.beside.names(operation)
    written = (
        None
        if named is None or not isinstance(named.body, NameFiles)
        else attachment_text(service, council, named.id, named.body.names)
    )
    names = (written or "").split("\n")
    return [
        FileAnswer(
            index=index,
            size=0 if envelope is None else envelope.operation.contents[index].size,
            state=content_state(service, council, operation, index),
            name=" ".join(names[place].split()) or None if place < len(names) else None,
        )
        for place, index in enumerate(indexes)
    ]


def list_ballot_files(service: CouncilService, council: Council, ballot: bytes) -> list[FileAnswer]:
    """List the files attached to a ballot: all attachments of its opening except the title and the text."""
    envelope = service.find_envelope(council.id, ballot)
    if envelope is None:
        return []
    asked = envelope.operation
    written = {asked.body.get("title"), asked.body.get("text")}
    attached = [place for place, one in enumerate(asked.contents) if one.sort == ATTACHMENT and place not in written]
    return list_attached_files(service, council, ballot, attached)


def proposal_title(
    service: CouncilService, council: Council, proposal: Proposal, version: Version | None = None
) -> str | None:
    """Return a proposal's title as of `version`, or else as of the adopted or the latest version.

    A version without a title of its own has that of the closest earlier one. None if this node has no title for it.
    """
    versions = proposal.versions
    if version is None:
        adopted = council.head.adopted.get(proposal.id)
        version = versions.get(adopted.version) if adopted is not None else None
    if version is None:
        version = list_latest_versions(council, proposal)[-1]
    named = proposal.titled(version.id)
    while named is not None:
        written = load_title(service, council, named.id, named.body.title)
        if written is not None:
            return written
        named = proposal.titled(named.replaces or b"")  # that title was erased, or is not here yet
    return None


def list_latest_versions(council: Council, proposal: Proposal) -> list[Version]:
    """Return the versions of a proposal that no other version replaces.

    Erased versions are ignored, unless nothing else is left.
    """
    every, texts = proposal.latest(), proposal.versions
    if len(texts) == 1 or not (council.talk.erasures or council.head.erased):
        return every
    held = council.head.adopted.get(proposal.id)
    kept = {None if held is None else held.version}
    kept |= {id for id, one in texts.items() if one.body.text not in council.erased(id)}
    if all(one.id in kept for one in every):
        return every
    before = set[bytes]()
    for id in texts.keys() & kept:
        earlier = texts[id].replaces
        while earlier in texts and earlier not in before:
            before.add(earlier)
            earlier = texts[earlier].replaces
    return [one for one in proposal.ordered() if one.id in kept - before] or every


_TITLE_CACHE: "WeakKeyDictionary[Council, dict[bytes, str]]" = WeakKeyDictionary()
"""The titles of versions and ballots. Lists show many of them, and each is stored in a place of its own on the disk."""


def load_title(service: CouncilService, council: Council, id: bytes, index: int | None) -> str | None:
    """Return the title of a proposal's version or of a ballot, on one line.

    None if it has no title, or if the title was erased or has not reached this node yet.

    id, index: the operation, and the index of its attachment that contains the title.
    """
    known = _TITLE_CACHE.setdefault(council, {})
    if id in known and id not in council.talk.erasures and (id, index) not in council.head.erased:
        return known[id]
    written = attachment_text(service, council, id, index)
    if written is None:
        return None
    known[id] = " ".join(written.split())
    return known[id]


def version_number(proposal: Proposal, version: bytes) -> int:
    """Return the number of a proposal's version, counted from 1 in log order. 0 if this node lacks the version."""
    return next((number for number, v in enumerate(proposal.ordered(), start=1) if v.id == version), 0)


def describe_version(service: CouncilService, council: Council, version: bytes) -> str:
    """Return the name of a proposal's version for use within a sentence: `“Heat the hall”`.

    For a terminal, it is `version 2 of “Heat the hall”` if the proposal has several versions.
    """
    language, proposal = (
        audience_language(service),
        council.talk.proposals.get(council.talk.proposal_of.get(version, b"")),
    )
    named = format_version_title(service, council, version)
    if proposal is None or not language.is_precise or len(proposal.versions) == 1:
        return named if proposal is None else language.gettext("“%(title)s”", title=named)
    return language.gettext("version %(number)s of “%(title)s”", number=version_number(proposal, version), title=named)


def format_version_label(service: CouncilService, council: Council, version: bytes) -> str:
    """Return the name of a proposal's version for use in a list.

    Web pages get the bare title. A terminal gets it in quotation marks, with the version's number if there are several.
    """
    return (describe_version if audience_language(service).is_precise else format_version_title)(
        service, council, version
    )


def format_version_title(service: CouncilService, council: Council, version: bytes) -> str:
    """Return the title of a proposal's version, without quotation marks, and shortened if it is long.

    A placeholder such as `an untitled proposal` is returned if no title is available.
    """
    language, proposal = (
        audience_language(service),
        council.talk.proposals.get(council.talk.proposal_of.get(version, b"")),
    )
    if proposal is None:
        return language.gettext("a text that is not available here")
    named = proposal_title(service, council, proposal, proposal.versions.get(version)) or language.gettext(
        "an untitled proposal"
    )
    return named if len(named) <= _MAX_TITLE_LENGTH else f"{named[: _MAX_TITLE_LENGTH - 1]}…"
