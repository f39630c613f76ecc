"""Look up operations (entries of a council's log) for the API: list them, or find one by a typed id or title."""

import base64
from collections.abc import Collection, Iterator
from typing import Any
from weakref import WeakKeyDictionary

from folkmoot.engine.councils.cursors import Place, format_cursor, list_arrivals
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused
from folkmoot.plugins.own_kinds import is_own_kind
from folkmoot.support.name_matching import LATEST_WORDS, find_by_title, is_copied_id, normalized_name
from folkmoot.views.messages.discussion.attachments import attachment_text, content_state, load_title, proposal_title
from folkmoot.views.messages.json_data import effect_data, format_ids, to_json_value
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_states import is_undecided
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.federation.councils_above import find_item_above
from folkmoot.views.queries.federation.upward_suggestions import map_amended_versions
from folkmoot.views.queries.ineffective_operations import reason_without_effect
from folkmoot.views.queries.latest_first import sort_latest_first
from folkmoot.views.schemas import ContentAnswer, OperationAnswer, Resolved
from folkmoot_protocol.council.cached_value import CachedValue
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import CONTENT_FIELDS, OPERATION_KINDS
from folkmoot_protocol.ids import format_did_key, format_operation_id
from folkmoot_protocol.log.batch_decoding import restore_operations
from folkmoot_protocol.log.operation import ATTACHMENT, Operation
from folkmoot_protocol.log.sorted_items import encode_item_key

MAX_MATCHES = 20
_ID_PREFIX = "bafyrei"
_BATCH_SIZE = 200  # operations
_MIN_TITLE_PART = 3  # the fewest letters that can match inside a title
_MAX_SHOWN_TEXT = 64 * 1024  # bytes; longer attachments are files, which have to be fetched separately
_BASE32_LETTERS = "abcdefghijklmnopqrstuvwxyz234567"


def build_operation_answer(
    service: CouncilSource, council: Council, id: bytes, *, has_cursor: bool = False
) -> OperationAnswer | None:
    """Return one operation of a council's log as the API shows it: its kind, author, fields and attachments.

    None if this node does not have the operation.

    has_cursor: whether to add the cursor after it.
    """
    envelope = service.find_envelope(council.id, id)
    row = council.dag.rows.get(id)
    if envelope is None or row is None:
        return None
    op = envelope.operation
    contents = []
    for index, reference in enumerate(op.contents):
        is_attachment = reference.sort == ATTACHMENT
        is_short = is_attachment and reference.size <= _MAX_SHOWN_TEXT
        contents.append(
            ContentAnswer(
                index=index,
                sort="attachment" if is_attachment else "part",
                hash=reference.hash.hex(),
                size=reference.size,
                state=content_state(service, council, id, index) if is_attachment else "here",
                text=_drop_binary(attachment_text(service, council, id, index)) if is_short else None,
            )
        )
    return OperationAnswer(
        id=format_operation_id(id),
        council=format_operation_id(council.id),
        kind=op.kind,
        author=PeopleNames(service, council).person(council.membership_of(id), op.author),
        device=format_did_key(op.author),
        depth=op.depth,
        deps=[format_operation_id(dep) for dep in op.deps],
        time=op.time,
        epoch=council.dag.epoch[row],
        kept=council.dag.is_kept(row),
        without_effect=reason_without_effect(service, council, id),
        body=effect_data(op.body),
        contents=contents,
        fields=_build_fields(council, op, contents),
        cursor=format_cursor(council, Place(row + 1)) if has_cursor else None,
    )


def _build_fields(council: Council, op: Operation, contents: list[ContentAnswer]) -> dict[str, Any]:
    """Return an operation's body with ids as text, and with the text of each attachment in place of its index."""
    texts = {content.index: content.text for content in contents}

    def take_texts(indexes: object, unused: dict[int, str | None]) -> Any:
        if isinstance(indexes, list):
            return [take_texts(item, unused) for item in indexes]
        # Each text is used once, so that a short operation cannot fill an answer with copies of it.
        return unused.pop(indexes, None) if type(indexes) is int else None

    def convert_own(value: object) -> Any:
        if isinstance(value, list):
            return [convert_own(item) for item in value]
        if isinstance(value, dict) and "attachment" in value:
            return take_texts(value["attachment"], texts)
        return format_operation_id(value) if isinstance(value, bytes) and len(value) == 32 else to_json_value(value)

    if is_own_kind(op.kind):
        return {name: convert_own(value) for name, value in op.body.items()}
    fields = format_ids(council, op.body)
    return fields | {
        name: take_texts(op.body[name], dict(texts)) for name in _list_content_fields(op.kind) if name in fields
    }


def _list_content_fields(kind: str) -> list[str]:
    """Return the names that the specification gives to those fields of a kind which are indexes of contents."""
    body = OPERATION_KINDS.get(kind)
    if body is None:
        return []
    names = zip(body.__struct_fields__, body.__struct_encode_fields__, strict=True)
    return [encoded for name, encoded in names if name in CONTENT_FIELDS[body]]


def list_operation_ids(
    service: CouncilSource, council: Council, kind: str | None, after: bytes | None
) -> Iterator[list[bytes]]:
    """Yield the ids of a council's operations in batches, in topological order (dependencies first).

    Raises `Refused` if the operation `after` is not on this node.

    kind: only operations of this kind; None for all.
    after: start after this operation; None to start at the beginning.
    """
    dag = council.dag
    items = council.items.snapshot()
    start = 0
    if after is not None:
        row = dag.rows.get(after)
        if row is None or not dag.is_kept(row):
            message = f"There is no operation {format_operation_id(after)} in this council's log on this computer."
            raise Refused("unknown-operation", message)
        start = items.lower_bound(encode_item_key(dag.depth[row], after)) + 1
    for offset in range(start, len(items), _BATCH_SIZE):
        yield _select_kind(service, council, items.ids(offset, min(offset + _BATCH_SIZE, len(items))), kind)


def list_arrived_ids(service: CouncilSource, council: Council, kind: str | None, start: int) -> Iterator[list[bytes]]:
    """Yield the ids of a council's operations in batches, in order of arrival.

    kind: only operations of this kind; None for all.
    start: how many operations to skip.
    """
    for offset in range(start, len(council.dag.ids), _BATCH_SIZE):
        yield _select_kind(service, council, list(list_arrivals(council, offset, offset + _BATCH_SIZE)), kind)


def _select_kind(service: CouncilSource, council: Council, ids: list[bytes], kind: str | None) -> list[bytes]:
    """Return the ids of the operations of this kind, or all for None. Raise `Refused` if one cannot be read."""
    if kind is None:
        return ids
    restored = restore_operations(list(zip(ids, service.load_envelopes(council.id, ids), strict=True)))
    operations = [op for op in restored if op is not None]
    if len(operations) < len(ids):
        raise Refused(
            "store",
            "Part of this council's log on this computer is damaged, so the list would be incomplete. Stop the node, and type: moot repair",
        )
    return [op.id for op in operations if op.kind == kind]


def _drop_binary(text: str | None) -> str | None:
    """Return a text, or None if it is a picture or other binary data."""
    return None if text is None or "\ufffd" in text or "\0" in text else text


def resolve_operation(
    service: CouncilSource, council: Council, query: str, kind: str | None = None, kinds: Collection[str] = ()
) -> list[Resolved]:
    """Return the operations that match `query`, an id or a title that a user typed.

    A copied id is looked up as an id. Any other text is compared with the titles of proposals and ballots, first as in
    `find_by_title`, then as a substring. Items that were not withdrawn take precedence, and "last" means the latest
    operation. The titles of talks come after these, so that a talk never takes a name from a proposal or a ballot. If
    no title matches, the text is read as an id without the prefix that all ids share.

    kind: `ballot` or `proposal`, to match only their titles, and those of talks if `kinds` has `talk.open`.
    kinds: the kinds of operations that "last" can mean.
    """
    matches = [] if is_copied_id(query) else _find_by_title(service, council, query, kind, kinds)
    matches = matches or find_by_id(council, query.strip())
    names = PeopleNames(service, council)
    results = []
    for id in matches[:MAX_MATCHES]:
        envelope = service.find_envelope(council.id, id)
        if envelope is not None:
            results.append(
                Resolved(
                    id=format_operation_id(id),
                    council=format_operation_id(council.id),
                    kind=envelope.operation.kind,
                    title=find_title(service, council, id),
                    author=names.person(council.membership_of(id), envelope.operation.author).name,
                    time=envelope.operation.time,
                    open=_is_open(service, council, id),
                )
            )
    return results


def _is_open(service: CouncilSource, council: Council, id: bytes) -> bool:
    """Return whether a proposal or a ballot can still be decided."""
    if id in council.ballot_box.ballots:
        return is_undecided(service, council, council.ballot_box.ballots[id])
    proposal = council.discussion.proposals.get(council.discussion.proposal_of.get(id, b""))
    return proposal is not None and not council.withdrawn(proposal.id) and proposal.id not in council.head.adopted


def find_by_id(council: Council, query: str) -> list[bytes]:
    """Return the operations whose id begins with `query`, which may leave out the prefix that all ids share."""
    for prefix in (query, _ID_PREFIX + query):
        if (
            len(prefix) > len(_ID_PREFIX)
            and len(prefix) <= 59
            and prefix[0] == "b"
            and not set(prefix[1:]) - set(_BASE32_LETTERS)
        ):
            lowest = _get_id_bound(prefix[1:], "a")
            highest = _get_id_bound(prefix[1:], "7")
            matches = [
                id for id in council.dag.rows if lowest <= id <= highest and format_operation_id(id).startswith(prefix)
            ]
            if matches:
                return sorted(matches)
    return []


def _get_id_bound(letters: str, filler: str) -> bytes:
    """Return the lowest or highest operation id (32 bytes) whose base32 text starts with `b` followed by `letters`.

    filler: the base32 digit that pads the prefix, `a` for the lowest id and `7` for the highest.
    """
    padded = letters + filler * (64 - len(letters))
    return base64.b32decode(padded.upper())[4:36]


def _find_by_title(
    service: CouncilSource, council: Council, query: str, kind: str | None, kinds: Collection[str]
) -> list[bytes]:
    all_titles = _TITLE_CACHE.setdefault(council, CachedValue()).of(
        (service.changed, len(council)), lambda: list(_list_titles(service, council))
    )
    talks = [
        pair for pair in all_titles if pair[0] in council.talks.operations and (kind is None or "talk.open" in kinds)
    ]
    titles = [
        (id, title)
        for id, title in all_titles
        if id not in council.talks.operations
        and (kind is None or (id in council.ballot_box.ballots) == (kind == "ballot"))
    ]
    matches = _match_titles(titles, query)
    if not matches and normalized_name(query) in LATEST_WORDS:
        pending = council.pending()
        untitled = {
            "motion.move": pending.motions,
            "council.request": pending.requests,
            "council.invite": pending.invitations,
        }
        candidates = [id for id, _ in titles + talks if not kinds or _get_titled_kind(council, id) in kinds]
        candidates += [id for name in kinds if name in untitled for id in untitled[name]]
        matches = set(sort_latest_first(council, {id for id in candidates if id in council.dag.rows})[:1])
    withdrawn = {id for id in matches if id in council.discussion.proposals and council.withdrawn(id)}
    return sorted(matches - withdrawn or matches or _match_titles(talks, query))


def _match_titles(titles: list[tuple[bytes, str]], query: str) -> set[bytes]:
    wanted = normalized_name(query)
    containing = [pair for pair in titles if wanted in normalized_name(pair[1])]
    # If a word in a title starts with the query, only titles that contain it are searched. Otherwise all titles are,
    # to allow for other spellings.
    is_prefix = any(f" {wanted}" in f" {normalized_name(title)}" for _, title in containing)
    matches = {id for id, _ in find_by_title(containing if is_prefix else titles, query, lambda pair: [pair[1]])}
    if not matches and len(wanted) >= _MIN_TITLE_PART:
        matches = {id for id, _ in containing}
    return matches


def _get_titled_kind(council: Council, id: bytes) -> str:
    if id in council.ballot_box.ballots:
        return "ballot.open"
    if id in council.talks.operations:
        return "talk.open"
    return "proposal.open"


def find_title(service: CouncilSource, council: Council, id: bytes) -> str | None:
    """Return the title of a ballot, a talk or a proposal. None if it has none here, or if `id` is none of these.

    id: that of the ballot, the talk, the proposal, or one of its versions or suggestions. An anchor has the title
        of its subject, if members may read that.
    """
    if (anchor := council.anchors.operations.get(id)) is not None:
        item = find_item_above(service, council, anchor.body.on)
        return None if item is None else find_title(service, item.council, item.id)
    if (ballot := council.ballot_box.ballots.get(id)) is not None:
        return find_ballot_title(service, council, ballot)
    if (talk := council.talks.operations.get(id)) is not None:
        return load_title(service, council, id, talk.body.title)
    if (suggestion := council.annotations.suggestion(id)) is not None:
        id = suggestion.on
    proposal = council.discussion.proposals.get(council.discussion.proposal_of.get(id, b""))
    return None if proposal is None else proposal_title(service, council, proposal)


_TITLE_CACHE: "WeakKeyDictionary[Council, CachedValue[list[tuple[bytes, str]]]]" = WeakKeyDictionary()
"""All titles of a council, kept until something changes."""


def _list_titles(service: CouncilSource, council: Council) -> Iterator[tuple[bytes, str]]:
    """Yield the id of each proposal, ballot and talk with its title, once for each title that it has had."""
    # A suggestion for a text above must not take that text's name from the commune's members.
    suggestions = map_amended_versions(service, council)
    for proposal in council.discussion.proposals.values():
        for version in () if proposal.id in suggestions else proposal.versions.values():
            yield proposal.id, load_title(service, council, version.id, version.body.title) or ""
    for ballot in council.ballot_box.ballots.values():
        yield ballot.id, find_ballot_title(service, council, ballot) or ""
    for talk in council.talks.operations.values():
        yield talk.id, load_title(service, council, talk.id, talk.body.title) or ""
