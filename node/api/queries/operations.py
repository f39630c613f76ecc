"""Single operations as the API shows them, and how to find them by what people type."""

import base64
from collections.abc import Collection, Iterator
from weakref import WeakKeyDictionary

from node.api.messages.attachments import attachment_text, content_state, load_title, proposal_title
from node.api.messages.json_data import effect_data
from node.api.messages.people import PeopleNames
from node.api.queries.ballots import find_ballot_title
from node.api.queries.ineffective_operations import reason_without_effect
from node.api.schemas import ContentAnswer, OperationAnswer, Resolved
from node.councils.council_service import CouncilService
from node.errors import Refused
from node.name_matching import LATEST_WORDS, find_by_name, is_copied_id, normalized_name
from protocol.council.cached_value import CachedValue
from protocol.council.council import Council
from protocol.ids import format_did_key, format_operation_id
from protocol.log.batch_decoding import restore_operations
from protocol.log.operation import ATTACHMENT
from protocol.log.sorted_items import encode_item_key

MAX_MATCHES = 20
_ID_PREFIX = "bafyrei"
_BATCH_SIZE = 200  # operations
_MIN_TITLE_PART = 3  # the fewest letters that can match inside a title
_MAX_SHOWN_TEXT = 64 * 1024  # bytes; longer attachments are files, which have to be fetched separately
_BASE32_LETTERS = "abcdefghijklmnopqrstuvwxyz234567"


def build_operation_answer(service: CouncilService, council: Council, id: bytes) -> OperationAnswer | None:
    """Return one operation of a council's log as the API shows it: its kind, author, fields and attachments.

    None if this node does not have the operation.
    """
    envelope = service.find_envelope(council.id, id)
    row = council.dag.rows.get(id)
    if envelope is None or row is None:
        return None
    op = envelope.operation
    contents = []
    for index, reference in enumerate(op.contents):
        attached = reference.sort == ATTACHMENT
        short = attached and reference.size <= _MAX_SHOWN_TEXT
        contents.append(
            ContentAnswer(
                index=index,
                sort="attachment" if attached else "part",
                hash=reference.hash.hex(),
                size=reference.size,
                state=content_state(service, council, id, index) if attached else "here",
                text=_drop_binary(attachment_text(service, council, id, index)) if short else None,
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
    )


def list_operation_ids(
    service: CouncilService, council: Council, kind: str | None, after: bytes | None
) -> Iterator[list[bytes]]:
    """Yield the ids of a council's operations in batches, in topological order (dependencies first).

    Raises `Refused` if the operation `after` is not on this node.

    kind: only operations of this kind; None for all.
    after: start after this operation; None to start at the beginning.
    """
    dag, items, begin = council.dag, council.items.snapshot(), 0
    if after is not None:
        row = dag.rows.get(after)
        if row is None or not dag.is_kept(row):
            words = f"There is no operation {format_operation_id(after)} in this council's log on this computer."
            raise Refused("unknown-operation", words)
        begin = items.lower_bound(encode_item_key(dag.depth[row], after)) + 1
    for at in range(begin, len(items), _BATCH_SIZE):
        ids = items.ids(at, min(at + _BATCH_SIZE, len(items)))
        if kind is not None:
            said = restore_operations(list(zip(ids, service.load_envelopes(council.id, ids), strict=True)))
            ids = [one.id for one in said if one is not None and one.kind == kind]
        yield ids


def _drop_binary(found: str | None) -> str | None:
    """Return a text, or None if it is a picture or other binary data."""
    return None if found is None or "\ufffd" in found or "\0" in found else found


def resolve_operation(
    service: CouncilService, council: Council, what: str, kind: str | None = None, kinds: Collection[str] = ()
) -> list[Resolved]:
    """Return the operations that match `what`, an id or a title that a user typed.

    A copied id is looked up as an id. Any other text is compared with the titles of proposals and ballots, first as in
    `find_by_name`, then as a substring. Items that were not withdrawn take precedence, and "last" means the latest
    operation. If no title matches, the text is read as an id without the prefix that all ids share.

    kind: `ballot` or `proposal`, to match only their titles.
    kinds: the kinds of operations that "last" can mean.
    """
    found = [] if is_copied_id(what) else _find_by_title(service, council, what, kind, kinds)
    found, names, out = found or _find_by_id(council, what.strip()), PeopleNames(service, council), []
    for id in found[:MAX_MATCHES]:
        envelope = service.find_envelope(council.id, id)
        if envelope is not None:
            out.append(
                Resolved(
                    id=format_operation_id(id),
                    council=format_operation_id(council.id),
                    kind=envelope.operation.kind,
                    title=find_title(service, council, id),
                    author=names.person(council.membership_of(id), envelope.operation.author).name,
                    time=envelope.operation.time,
                    open=_is_open(council, id),
                )
            )
    return out


def _is_open(council: Council, id: bytes) -> bool:
    """Return whether a proposal or a ballot can still be decided."""
    if id in council.box.ballots:
        return id in council.box.running and not council.box.ballots[id].withdrawn()
    proposal = council.talk.proposals.get(council.talk.proposal_of.get(id, b""))
    return proposal is not None and not council.withdrawn(proposal.id) and proposal.id not in council.head.adopted


def _find_by_id(council: Council, what: str) -> list[bytes]:
    for begin in (what, _ID_PREFIX + what):
        if (
            len(begin) > len(_ID_PREFIX)
            and len(begin) <= 59
            and begin[0] == "b"
            and not set(begin[1:]) - set(_BASE32_LETTERS)
        ):
            lowest, highest = _get_id_bound(begin[1:], "a"), _get_id_bound(begin[1:], "7")
            found = [
                id for id in council.dag.rows if lowest <= id <= highest and format_operation_id(id).startswith(begin)
            ]
            if found:
                return sorted(found)
    return []


def _get_id_bound(letters: str, filler: str) -> bytes:
    """Return the lowest or highest operation id (32 bytes) whose base32 text starts with `b` followed by `letters`.

    filler: the base32 digit that pads the prefix, `a` for the lowest id and `7` for the highest.
    """
    full = letters + filler * (64 - len(letters))
    return base64.b32decode(full.upper())[4:36]


def _find_by_title(
    service: CouncilService, council: Council, what: str, kind: str | None, kinds: Collection[str]
) -> list[bytes]:
    every = _TITLE_CACHE.setdefault(council, CachedValue()).of(
        (service.changed, len(council)), lambda: list(_list_titles(service, council))
    )
    titles = [one for one in every if kind is None or (one[0] in council.box.ballots) == (kind == "ballot")]
    wanted = normalized_name(what)
    near = [one for one in titles if wanted in normalized_name(one[1])]
    # If a title, or a word in one, begins like this, only such titles can be meant. Otherwise allow other spellings.
    begins = any(f" {wanted}" in f" {normalized_name(called)}" for _, called in near)
    found = {id for id, _ in find_by_name(near if begins else titles, what, lambda titled: [titled[1]])}
    if not found and len(wanted) >= _MIN_TITLE_PART:
        found = {id for id, _ in near}
    if not found and wanted in LATEST_WORDS:
        pending = council.pending()
        others = {
            "motion.move": pending.motions,
            "council.request": pending.requests,
            "council.invite": pending.invitations,
        }
        among = [id for id, _ in titles if not kinds or _get_titled_kind(council, id) in kinds]
        among += [id for sort in kinds if sort in others for id in others[sort]]
        found = {max(among, key=lambda id: _get_signing_time(service, council, id))} if among else set()
    withdrawn = {id for id in found if id in council.talk.proposals and council.withdrawn(id)}
    return sorted(found - withdrawn or found)


def _get_titled_kind(council: Council, titled: bytes) -> str:
    return "ballot.open" if titled in council.box.ballots else "proposal.open"


def _get_signing_time(service: CouncilService, council: Council, id: bytes) -> int:
    """Return when an operation was signed (ms since 1970), by its author's clock. 0 if this node does not have it."""
    envelope = service.find_envelope(council.id, id)
    return 0 if envelope is None else envelope.operation.time


def find_title(service: CouncilService, council: Council, id: bytes) -> str | None:
    """Return the title of a ballot or a proposal. None if it has none here, or if `id` is neither.

    id: that of the ballot, the proposal or one of its versions.
    """
    if (ballot := council.box.ballots.get(id)) is not None:
        return find_ballot_title(service, council, ballot)
    proposal = council.talk.proposals.get(council.talk.proposal_of.get(id, b""))
    return None if proposal is None else proposal_title(service, council, proposal)


_TITLE_CACHE: "WeakKeyDictionary[Council, CachedValue[list[tuple[bytes, str]]]]" = WeakKeyDictionary()
"""All titles of a council, kept until something changes."""


def _list_titles(service: CouncilService, council: Council) -> Iterator[tuple[bytes, str]]:
    """Yield the id of each proposal and ballot with its title, once for each title that it has had."""
    for proposal in council.talk.proposals.values():
        for version in proposal.versions.values():
            yield proposal.id, load_title(service, council, version.id, version.body.title) or ""
    for ballot in council.box.ballots.values():
        yield ballot.id, find_ballot_title(service, council, ballot) or ""
