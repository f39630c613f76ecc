"""Choose the text with which a reader compares a version, and compare the two. The author has no say in the choice."""

from collections.abc import Iterator, Sequence
from hashlib import sha256
from typing import Final, Literal, NamedTuple
from weakref import WeakKeyDictionary

import trio

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.texts.changes import Differences, compare_texts, compare_titles
from folkmoot.formats.texts.paragraphs import list_paragraphs
from folkmoot.formats.texts.text_diff import MAX_TEXT_LENGTH
from folkmoot.support.unicode_forms import normalize
from folkmoot.views.messages.discussion.attachments import (
    attachment_text,
    list_attached_files,
    load_title,
    proposal_title,
)
from folkmoot.views.messages.motions.objections import list_objections
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries import hooks
from folkmoot.views.queries.discussion.proposal_status import map_proposed_matters
from folkmoot.views.queries.discussion.suggestions import read_suggested_text
from folkmoot.views.queries.motions.rules_and_tasks import is_rule
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.proposals import Proposal, Version
from folkmoot_protocol.council.operations.kinds import Adopt
from folkmoot_protocol.ids import Membership

_MAX_QUICK: Final = 30_000
"""The most characters, in both texts together, that are compared on the event loop. A line costs 20 more."""
_MAX_CACHED: Final = 5_000_000
"""About the most characters of changes that are remembered for each council."""
_File = tuple[object, str]
Why = Literal["in_force", "lookalike", "agreed", "answered", "read", "opened", "first"]


class Basis(NamedTuple):
    """The version with which another is compared, and the reason for it."""

    id: bytes
    why: Why


class _Cache:
    """What is remembered about a council's texts. outlines: version -> the hashes of its title and paragraphs."""

    def __init__(self) -> None:
        self.size = 0
        self.compared: dict[tuple[bytes, bytes], Differences] = {}
        self.digests: dict[tuple[bytes, int], bytes] = {}
        self.outlines: dict[bytes, tuple[int, frozenset[int]]] = {}

    def remember(self, old: bytes, new: bytes, found: Differences) -> Differences:
        """Store a comparison, and return it."""
        if self.size > _MAX_CACHED:
            self.size = 0
            self.compared = {}
        self.size += found.size + 500 * (found.total + 1)
        return self.compared.setdefault((old, new), found)


_CACHES: "WeakKeyDictionary[Council, _Cache]" = WeakKeyDictionary()


def _get_cache(council: Council) -> _Cache:
    return _CACHES.get(council) or _CACHES.setdefault(council, _Cache())


def locate_version(council: Council, id: bytes) -> tuple[Proposal, Version]:
    """Return a version with its proposal. For a suggestion, that is the version on which it is based."""
    suggestion = council.annotations.suggestion(id)
    id = id if suggestion is None else suggestion.on
    proposal = council.discussion.proposals[council.discussion.proposal_of[id]]
    return proposal, proposal.versions[id]


def read_whole_text(service: CouncilSource, council: Council, id: bytes) -> str | None:
    """Return the text of a version or suggestion. None if it was erased, or has not arrived."""
    if id not in council.discussion.proposal_of:
        return read_suggested_text(service, council, id)
    return attachment_text(service, council, id, locate_version(council, id)[1].body.text)


def find_basis(
    service: CouncilSource,
    council: Council,
    id: bytes,
    me: bytes | None,
    seen: Basis | None = None,
    *,
    latest: bool = False,
) -> Basis | None:
    """Return what the member `me` compares the version `id` with. None if there is nothing.

    seen: the version that they marked as read, or else first opened.
    latest: whether a decision that waits for its epoch counts, since the answer may replace it.
    """
    proposal = locate_version(council, id)[0]
    if latest and (coming := council.coming().in_force(proposal.id)) is not None and coming.version != id:
        return Basis(coming.version, "in_force")
    if (in_force := council.head.in_force(proposal.id)) is not None:
        return None if in_force.version == id else Basis(in_force.version, "in_force")
    answers = [one for _, one in sorted(_list_answers(service, council, proposal, me))]
    # A yes to this version replaces one to its author's earlier text, so that comes before an answer to a rival.
    answers.sort(key=lambda one: proposal.versions[one.id].author == proposal.versions[id].author)
    basis = next((one for one in reversed(answers) if one.id != id), None)
    if seen is not None and seen != (id, "opened"):
        is_later = basis is not None and council.dag.rows[seen.id] > council.dag.rows[basis.id]
        basis = seen if basis is None or (is_later and seen.why == "read") else basis
    basis = basis or Basis(proposal.id, "first")
    if basis.id != id and (id, "agreed") not in answers:
        return basis
    rule = find_lookalike(service, council, id)
    return None if rule is None else Basis(rule, "lookalike")


def find_discarded(council: Council, id: bytes) -> bytes | None:
    """Return the decided version that lacks endorsement, and that adopting the version `id` would replace, if any."""
    proposal = council.discussion.proposal_of[id]
    state = council.coming()
    decided = state.adopted[proposal].version if proposal in state.referred else None
    return None if decided == id else decided


def list_assents(council: Council, proposal: Proposal) -> Iterator[tuple[bytes, bytes, Basis]]:
    """Yield `(member, operation, version)` for the assents to open motions. A withdrawn one counts as `answered`."""
    for motion in council.pending().motions.values():
        if isinstance(motion.effect, Adopt) and motion.effect.version in proposal.versions:
            for id, (member, _) in motion.assents.items():
                yield member, id, Basis(motion.effect.version, "answered" if id in motion.withdrawn else "agreed")


def _list_answers(
    service: CouncilSource, council: Council, proposal: Proposal, me: bytes | None
) -> list[tuple[int, Basis]]:
    """List the versions that a member agreed to, objected to or voted on, each after the depth of that answer."""
    if me is None or len(proposal.versions) == 1:
        return []
    answers = [(id, basis) for member, id, basis in list_assents(council, proposal) if member == me]
    for version in proposal.versions:
        ballots = [council.ballot_box.ballots[id] for id in council.ballot_box.adopting.get(version, ())]
        ids = [cast.id for ballot in ballots for cast in ballot.latest(Membership(me))]
        ids += [id for member, id in list_objections(service, council, [version]).items() if member == me]
        answers += [(id, Basis(version, "answered")) for id in ids]
    return [(council.dag.depth[council.dag.rows[id]], basis) for id, basis in answers if id in council.dag.rows]


def find_lookalike(service: CouncilSource, council: Council, id: bytes) -> bytes | None:
    """Return the rule in force whose title or half of whose paragraphs a version of a new proposal has, if any.

    A decision without a label may be a rule, so it counts too.
    """
    head = council.head
    own = None if head.in_force(council.discussion.proposal_of[id]) else _load_outline(service, council, id)
    if own is None:
        return None
    matches = list[tuple[bool, int, int, bytes]]()
    for proposal in head.adopted:
        text = head.in_force(proposal)
        if text is not None and (other := _load_outline(service, council, text.version)) is not None:
            has_title = own[0] == other[0]
            shared = len(own[1] & other[1])
            is_alike = has_title or 2 * shared >= len(other[1]) > 0
            if is_alike and is_rule(council, proposal) is not False and not council.erased(text.version):
                matches.append((has_title, shared, text.epoch, text.version))
    return max(matches)[-1] if matches and not list_effects(service, council, id) else None


def list_effects(service: CouncilSource, council: Council, id: bytes) -> list[str]:
    """Return sentences on what adopting a version does besides its words and files, such as setting a rota."""
    return list(hooks.list_adoption_effects.collect(service.faults, service, council, id))


def list_text_warnings(service: CouncilSource, council: Council, names: PeopleNames, id: bytes) -> list[str]:
    """Return the features' warnings about a version, such as terms of a service that cannot be read."""
    return list(hooks.list_text_warnings.collect(service.faults, service, council, names, id))


def _load_outline(service: CouncilSource, council: Council, id: bytes) -> tuple[int, frozenset[int]] | None:
    outlines = _get_cache(council).outlines
    if id not in outlines and id in council.discussion.proposal_of:
        text = read_whole_text(service, council, id)
        title = _read_title(service, council, id)
        if text is not None and title:
            paragraphs = list_paragraphs(text[:MAX_TEXT_LENGTH])
            outlines[id] = _hash_letters(title), frozenset(_hash_letters(one.text) for one in paragraphs)
    return outlines.get(id)


def _hash_letters(text: str) -> int:
    return hash("".join(filter(str.isalnum, normalize("NFKC", text).casefold())) or text)


def compare_versions(
    service: CouncilSource, council: Council, old: bytes, new: bytes, *, quick: bool = False
) -> Differences:
    """Return all differences between two versions or suggestions.

    quick: whether long texts count as not comparable, unless their comparison is remembered.
    """
    cache = _get_cache(council)
    found = Differences(is_known=False)
    before, after = (read_whole_text(service, council, id) for id in (old, new))
    if before is not None and after is not None:
        if (old, new) in cache.compared:
            found = cache.compared[old, new]
        elif not quick or sum(len(one) + 20 * one.count("\n") for one in (before, after)) <= _MAX_QUICK:
            found = cache.remember(old, new, compare_texts(before, after))
    versions = [locate_version(council, id) for id in (old, new)]
    had, has = (_list_files(service, council, version) for _, version in versions)
    was, now = (
        map_proposed_matters(council, one)[version.id] if council.head.seats else "" for one, version in versions
    )
    return found._replace(
        title=compare_titles(_read_title(service, council, old), _read_title(service, council, new)),
        added=_list_missing(has, had),
        removed=_list_missing(had, has),
        matters=None if was == now else (was, now),
    )


async def compare_in_thread(service: CouncilSource, council: Council, old: bytes, new: bytes) -> Differences:
    """Return the result of `compare_versions`, comparing long texts outside the event loop."""
    await trio.lowlevel.checkpoint()
    found = compare_versions(service, council, old, new, quick=True)
    before, after = (None if found.is_known else read_whole_text(service, council, id) for id in (old, new))
    if before is None or after is None:
        return found
    _get_cache(council).remember(old, new, await trio.to_thread.run_sync(compare_texts, before, after))
    return compare_versions(service, council, old, new)


def _read_title(service: CouncilSource, council: Council, id: bytes) -> str:
    suggestion = council.annotations.suggestion(id)
    suggested = None if suggestion is None else load_title(service, council, id, suggestion.title)
    return suggested or proposal_title(service, council, *locate_version(council, id)) or ""


def _list_missing(files: Sequence[_File], others: Sequence[_File]) -> list[str]:
    """Return the names of those `files` that `others` lack, or have under another name."""
    return [file[1] for file in files if file not in others]


def _list_files(service: CouncilSource, council: Council, version: Version) -> list[_File]:
    """Return the identity and the name of each file of a version. A file that is not here is unlike every other."""
    digests = _get_cache(council).digests
    files = list[_File]()
    for position, file in enumerate(list_attached_files(service, council, version.id, version.body.files or ())):
        key = version.id, file.index
        if key not in digests and (content := service.find_attachment(council.id, *key)) is not None:
            digests[key] = sha256(content.data).digest()
        # People refer to a file without a name by its number.
        files.append(((digests.get(key, key), file.name or position), file.name or ""))
    return files
