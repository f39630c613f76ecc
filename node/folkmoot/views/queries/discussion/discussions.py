"""Find which comments form one discussion, and which of them a member knew when they last wrote there.

A discussion is named by its subject: a proposal, a talk, a ballot or another operation. The motions and
ballots to adopt a text share the discussion of its proposal.
"""

from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import dataclass, field
from typing import Final, NamedTuple
from weakref import WeakKeyDictionary

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.discussion.attachments import attachment_text, title_text
from folkmoot.views.messages.discussion.comment_texts import comment_text, is_editable
from folkmoot.views.messages.discussion.mentions import has_mention_sign
from folkmoot.views.queries import hooks
from folkmoot.views.queries.discussion.hidden_comments import is_hidden
from folkmoot.views.queries.discussion.proposal_status import list_comment_ids
from folkmoot_protocol.council.cached_value import CachedValue
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.annotations import Suggest, Touch
from folkmoot_protocol.council.operations.kinds import Adopt, Move

_MAX_CACHED: Final = 50_000
_MAX_CACHED_PASTS: Final = 2_000


class _Adoptions(NamedTuple):
    """The motions and ballots to adopt a text: the version that each names, and those of each proposal."""

    versions: dict[bytes, bytes]
    by_proposal: dict[bytes, list[bytes]]


@dataclass(slots=True)
class _Cache:
    """What is remembered about a council's discussions.

    roots: comment -> the first operation above it that is not a comment.
    plain: the comments whose first text is not a note and mentions no one.
    pasts: comment -> the comments and suggestions of its discussion on which it builds.
    """

    adoptions: CachedValue[_Adoptions] = field(default_factory=CachedValue)
    roots: dict[bytes, bytes] = field(default_factory=dict)
    plain: set[bytes] = field(default_factory=set)
    pasts: dict[bytes, frozenset[bytes]] = field(default_factory=dict)


_CACHES: "WeakKeyDictionary[Council, _Cache]" = WeakKeyDictionary()


def _get_cache(council: Council) -> _Cache:
    return _CACHES.get(council) or _CACHES.setdefault(council, _Cache())


def _get_adoptions(council: Council) -> _Adoptions:
    key = (council.head, len(council.motions), len(council.ballot_box.ballots), council.ballot_box.results)
    return _get_cache(council).adoptions.of(key, lambda: _index_adoptions(council))


def _index_adoptions(council: Council) -> _Adoptions:
    versions = {
        id: fact.body.effect.version
        for id, fact in council.motions.items()
        if isinstance(fact.body, Move) and isinstance(fact.body.effect, Adopt)
    }
    for id, ballot in council.ballot_box.ballots.items():
        effect = ballot.body.effect or {}
        if effect.get("kind") == "adopt" and isinstance(version := effect.get("version"), bytes):
            versions[id] = version
    adoptions = _Adoptions({}, defaultdict(list))
    for id, version in versions.items():
        if (proposal := council.discussion.proposal_of.get(version)) is not None:
            adoptions.versions[id] = version
            adoptions.by_proposal[proposal].append(id)
    return adoptions


def find_comment_target(council: Council, operation: bytes) -> bytes:
    """Return the operation on which to comment about `operation`: the version that it would adopt, or else itself."""
    return _get_adoptions(council).versions.get(operation, operation)


def find_discussion(council: Council, operation: bytes) -> bytes:
    """Return the subject of the discussion to which a comment, version, ballot or other operation belongs."""
    remarks = council.discussion.remarks
    roots = _get_cache(council).roots
    chain = list[bytes]()
    if len(roots) > _MAX_CACHED:
        roots.clear()
    while operation in remarks:
        chain.append(operation)
        operation = roots.get(operation) or remarks[operation].on
    roots.update(dict.fromkeys(chain, operation))
    annotation = council.annotations.operations.get(operation)
    if annotation is not None:
        operation = annotation.body.on
    if operation in council.anchors.operations:
        return list_roots(council, operation)[0]
    if (question := hooks.find_question.ask(council, operation)) is not None:
        return question
    operation = find_comment_target(council, operation)
    return council.discussion.proposal_of.get(operation, operation)


def list_roots(council: Council, subject: bytes) -> list[bytes]:
    """List the operations whose comments form a discussion: for a proposal, its versions, motions and ballots.

    For an anchor, these are all anchors of its subject.
    """
    if (anchor := council.anchors.operations.get(subject)) is not None:
        return council.anchors.about(anchor.body.council, anchor.body.on)
    proposal = council.discussion.proposals.get(subject)
    if proposal is None:
        return [subject]
    return [*proposal.versions, *_get_adoptions(council).by_proposal.get(subject, ())]


def list_contributions(council: Council, subject: bytes) -> list[bytes]:
    """List the comments and suggestions of a discussion, with all replies."""
    roots = list_roots(council, subject)
    annotations = council.annotations.about(*roots)
    statements = [annotation.id for annotation in annotations if isinstance(annotation.body, Touch)]
    suggestions = [annotation.id for annotation in annotations if isinstance(annotation.body, Suggest)]
    return [*list_comment_ids(council, [*roots, *statements, *suggestions]), *suggestions]


def get_writer(council: Council, operation: bytes) -> bytes | None:
    """Return the membership of an operation's author. None for the founding one, which stands for the whole council."""
    record = council.discussion.remarks.get(operation) or council.annotations.operations.get(operation)
    if record is not None:
        return record.author
    return None if operation == council.id else council.membership_of(operation)


def find_known(council: Council, contributions: Sequence[bytes], own: Collection[bytes]) -> frozenset[bytes]:
    """Return those of all `contributions` to a discussion that are in the past of the last of the comments `own`."""
    if not own:
        return frozenset()
    dag = council.dag
    pasts = _get_cache(council).pasts
    depth, last = max((council.discussion.remarks[id].depth, id) for id in own)
    if last not in pasts:
        if len(pasts) > _MAX_CACHED_PASTS:
            pasts.clear()
        earlier = [row for id in contributions if dag.depth[row := dag.rows[id]] < depth]
        pasts[last] = frozenset(dag.ids[row] for row in dag.past_among([dag.rows[last]], earlier))
    return pasts[last]


def read_announced_text(service: CouncilSource, council: Council, id: bytes) -> str | None:
    """Return the words of a comment, suggestion or talk in which to look for mentions, which may be none.

    None if no one is told of it: it is hidden or erased, or is a note, such as on a paper vote.
    """
    if council.annotations.about(id) and is_hidden(council, id):
        return None
    erased = council.erased(id)
    if (talk := council.talks.operations.get(id)) is not None:
        texts = title_text(service, council, id, talk.body.title), attachment_text(service, council, id, talk.body.text)
        return None if talk.body.title in erased else "\n".join(filter(None, texts))
    if (suggestion := council.annotations.suggestion(id)) is not None:
        return None if suggestion.text in erased else attachment_text(service, council, id, suggestion.note) or ""
    index = council.discussion.remarks[id].text
    plain = _get_cache(council).plain
    if index in erased:
        return None
    if id not in plain:
        original = attachment_text(service, council, id, index)
        if original is None or not is_editable(original):
            return None
        if has_mention_sign(original):
            return comment_text(service, council, id) or ""
        if len(plain) > _MAX_CACHED:
            plain.clear()
        plain.add(id)
    return comment_text(service, council, id) or "" if council.annotations.edits(id) else ""
