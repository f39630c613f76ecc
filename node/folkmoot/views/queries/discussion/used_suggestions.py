"""Recognise the version that took a suggestion in. No operation says so, so this compares the words."""

from typing import Final
from weakref import WeakKeyDictionary

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.texts.merge import is_contained
from folkmoot.views.messages.discussion.attachments import attachment_text, load_title, proposal_title
from folkmoot.views.messages.discussion.current_text import find_current_text
from folkmoot.views.queries.discussion.suggestions import read_suggested_text
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.annotations import Annotation
from folkmoot_protocol.council.discussion.proposals import Version
from folkmoot_protocol.council.operations.annotations import Suggest

_MAX_VERSIONS: Final = 5
"""The number of a proposal's latest texts among which the one that took a suggestion in is looked for."""
_MAX_MERGED_LENGTH: Final = 50_000
"""The longest text that is compared, in characters. Other requests have to wait for this, once for each version."""
_MAX_CACHED: Final = 10_000
_CONTAINED: Final = WeakKeyDictionary[Council, dict[tuple[bytes, bytes], bool]]()
"""(suggestion, version) -> whether it is in it."""


def find_taking_version(
    service: CouncilSource,
    council: Council,
    annotation: Annotation,
    body: Suggest,
    text: Version | None = None,
    since: int = 0,
) -> Version | None:
    """Return the version with which a suggestion got into the text, if that was after `since` (ms) and it is there.

    text: the version to look in, by default the proposal's text.
    """
    proposal = council.discussion.proposals[council.discussion.proposal_of[body.on]]
    if all(version.time <= since for version in proposal.versions.values()):
        return None
    version: Version | None = text or find_current_text(council, proposal).version
    first = None
    for _ in range(_MAX_VERSIONS + 1):
        if version is None or version.id == body.on or not _has_suggestion(service, council, annotation, version):
            return first
        if version.time <= since or council.dag.rows[version.id] < council.dag.rows[annotation.id]:
            return None
        first = version
        version = proposal.versions.get(version.replaces or b"")
    return None


def _has_suggestion(service: CouncilSource, council: Council, annotation: Annotation, version: Version) -> bool:
    """Return whether a version has all changes of a suggestion. False if a text is missing, erased or long."""
    body = annotation.body
    known = _CONTAINED.setdefault(council, {})
    assert isinstance(body, Suggest)
    proposal = council.discussion.proposals[council.discussion.proposal_of[version.id]]
    suggested = read_suggested_text(service, council, annotation.id)
    if suggested is None:
        return False
    key = (annotation.id, version.id)
    if key in known:
        return known[key]
    base = attachment_text(service, council, body.on, proposal.versions[body.on].body.text)
    text = attachment_text(service, council, version.id, version.body.text)
    if base is None or text is None or max(map(len, (base, text, suggested))) > _MAX_MERGED_LENGTH:
        return False
    title = load_title(service, council, annotation.id, body.title)
    if title in (None, proposal_title(service, council, proposal, proposal.versions[body.on])):
        may_be_taken = suggested != base  # A suggestion that changes nothing would be in every version.
    else:
        may_be_taken = title == proposal_title(service, council, proposal, version)
    if len(known) > _MAX_CACHED:
        known.clear()
    known[key] = may_be_taken and is_contained(base, text, suggested)
    return known[key]
