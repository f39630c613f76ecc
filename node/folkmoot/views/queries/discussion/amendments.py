"""Carry amendments over to the text that was decided while they were open. Agreements are never carried over."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from hashlib import sha256
from typing import Final, NamedTuple, TypeVar
from weakref import WeakKeyDictionary

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.texts.merge import merge_amendment
from folkmoot.formats.texts.paragraphs import normalize_line_breaks
from folkmoot.views.messages.discussion.attachments import (
    attachment_text,
    find_missing_part,
    list_attached_files,
    proposal_title,
)
from folkmoot.views.messages.discussion.current_text import is_version_erased
from folkmoot.views.queries.discussion.alternatives import Wording, carries_data, list_bases
from folkmoot_protocol.council.cached_value import CachedValue
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.proposals import Proposal, Version
from folkmoot_protocol.council.lapse_reasons import OTHER_VERSION_ADOPTED
from folkmoot_protocol.council.operations.kinds import Adopt
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.time_units import DAY_MS

_MAX_CARRIED: Final = 12
"""The most amendments that survive one decision, since any member can write any number of them."""
_OVERLAP_NOTICE_MS: Final = 30 * DAY_MS
"""How long further decisions do not end an overlapping amendment, so that its supporters learn of it."""
_T = TypeVar("_T")


class Carried(NamedTuple):
    """An amendment to an earlier text, merged into the adopted one.

    origin, base: the amendment as its author wrote it, and the id of the text that it was to replace.
    ids: the versions that stood for it before the last decision.
    files: the version whose files the merge has.
    title, text: those of the merge. The text is None if the changes overlap.
    since: the time of the last decision, or of the first with which it overlaps (ms).
    supporters: the members who agreed to one of `ids`.
    wording: the open alternative that equals the merge, once someone has signed one.
    """

    origin: Version
    base: bytes
    ids: tuple[bytes, ...]
    files: Version
    title: str = ""
    text: str | None = None
    since: int = 0
    supporters: frozenset[Membership] = frozenset()
    wording: Wording | None = None


class Amendments(NamedTuple):
    """The surviving amendments of a proposal. origins: the id of a version that equals a merge -> the amendment."""

    carried: Sequence[Carried] = ()
    origins: Mapping[bytes, Version] = {}


class _Content(NamedTuple):
    title: str
    text: str
    files: tuple[tuple[str | None, bytes], ...]


_ADOPTIONS: "WeakKeyDictionary[Council, CachedValue[dict[bytes, list[tuple[int, bytes]]]]]" = WeakKeyDictionary()
_TRACED: "WeakKeyDictionary[Council, dict[bytes, tuple[object, Amendments]]]" = WeakKeyDictionary()


def _map_adoptions(council: Council) -> dict[bytes, list[tuple[int, bytes]]]:
    adoptions = dict[bytes, list[tuple[int, bytes]]]()
    for link in council.branch.links:
        for effect in link.effects:
            if effect["kind"] == "adopt":
                adoptions.setdefault(effect["proposal"], []).append((link.number, effect["version"]))
    return adoptions


class AmendmentTracer:
    """Follows the amendments of a proposal through its decisions. motions: all that were ever made about it, by id."""

    def __init__(
        self, service: CouncilSource, council: Council, proposal: Proposal, motions: Mapping[bytes, Adopt]
    ) -> None:
        self._service = service
        self._council = council
        self._proposal = proposal
        self._motions = motions
        self._contents = dict[bytes, _Content | None]()
        self._is_complete = True
        adoptions = _ADOPTIONS.setdefault(council, CachedValue()).of((council.head,), lambda: _map_adoptions(council))
        self._history = adoptions.get(proposal.id, [])
        self._motions_of = defaultdict[bytes, list[bytes]](list)
        for id, effect in motions.items():
            self._motions_of[effect.version].append(id)

    def trace(self, alternatives: Sequence[Wording]) -> Amendments:
        """Return the amendments that someone still stands behind, the best supported first."""
        if len(self._history) < 2:
            return Amendments()
        versions = self._proposal.versions
        rounds = self._list_rounds()
        cache = _TRACED.setdefault(self._council, {})
        key = (
            self._history,
            rounds,
            [(self._council.erased(id), self._council.annotations.names(id)) for id in self._list_past(rounds)],
        )
        known, past = cache.get(self._proposal.id, (None, Amendments()))
        if known != key:
            past = self._replay(rounds)
            cache[self._proposal.id] = key if self._is_complete else None, past
        latest = {one.author: one.id for one in self._proposal.ordered() if not self._is_erased(one.id)}
        bases = {one.id for one in list_bases(self._proposal, versions[self._history[-1][1]])}
        carried = list[Carried]()
        origins = dict(past.origins)
        for one in past.carried:
            signed = next((other for other in alternatives if self._is_merge(other.version.id, one)), None)
            origins |= {id: one.origin for id in (signed.ids if signed else ()) if self._is_merge(id, one)}
            supporters = self._list_supporters(one.ids)
            last = latest.get(one.origin.author)
            is_reworded = one.text is None and last is not None and self._council.time_of(last) > one.since
            if signed or (supporters and not is_reworded) or last in set(one.ids) - bases:
                carried.append(one._replace(supporters=supporters, wording=signed))
        return Amendments(sorted(carried, key=lambda one: -len(one.supporters)), origins)

    def _list_past(self, rounds: Iterable[Iterable[bytes]]) -> list[bytes]:
        return [*(id for _, id in self._history), *(id for ids in rounds for id in ids)]

    def _list_rounds(self) -> list[list[bytes]]:
        """Return for each adopted text but the last the ids of the versions that were to replace it, in log order."""
        dag = self._council.dag
        rounds = [list[bytes]() for _ in self._history]
        for version in self._proposal.ordered():
            written = dag.epoch[dag.rows[version.id]]
            targets = {self._motions[id].replaces for id in self._motions_of[version.id]}
            known = [index for index, (epoch, _) in enumerate(self._history) if epoch <= written]
            for index in known[-1:] or [index for index, (_, id) in enumerate(self._history) if id in targets][:1]:
                rounds[index].append(version.id)
        return rounds[:-1]

    def _replay(self, rounds: Sequence[Sequence[bytes]]) -> Amendments:
        versions = self._proposal.versions
        carried = list[Carried]()
        origins = dict[bytes, Version]()
        for ids, (_, base), (epoch, decided) in zip(rounds, self._history, self._history[1:], strict=False):
            merges = {content: one for one in carried if (content := self._get_merge(one)) is not None}
            groups = dict(merges)
            for id in ids:
                content = None if self._is_erased(id) else self._read(id)
                if content is not None and not carries_data(self._service, self._council, id):
                    one = groups.get(content) or Carried(versions[id], base, (), versions[id])
                    groups[content] = one._replace(ids=(*one.ids, id))
                    origins |= {id: one.origin} if content in merges else {}
            rest = self._select([one for one in groups.values() if decided not in one.ids])
            time = self._council.time_of(self._council.branch.links[epoch].operation)
            carried = [one for one in carried if one.text is None and time < one.since + _OVERLAP_NOTICE_MS]
            carried += [self._merge(one, versions[decided])._replace(since=time) for one in rest]
            carried = [one for one in carried if not self._is_merge(decided, one)]
        return Amendments(carried, origins)

    def _select(self, amendments: Iterable[Carried]) -> list[Carried]:
        """Return at most `_MAX_CARRIED`. Authors take turns, so that one cannot displace the others."""
        ranked = sorted(amendments, key=lambda one: (-len(self._list_supporters(one.ids)), -one.origin.depth))
        turns = Counter[Membership]()

        def take_turn(one: Carried) -> int:
            turns[one.origin.author] += 1
            return turns[one.origin.author]

        return sorted(ranked, key=take_turn)[:_MAX_CARRIED]

    def _merge(self, one: Carried, decided: Version) -> Carried:
        if decided in list_bases(self._proposal, one.origin):
            one = one._replace(base=decided.id)
        base, ours, theirs = map(self._read, (one.base, decided.id, one.origin.id))
        if base is None or ours is None or theirs is None or carries_data(self._service, self._council, decided.id):
            return one._replace(text=None)
        title = _choose(base.title, ours.title, theirs.title)
        files = _choose(base.files, ours.files, theirs.files)
        text = None if title is None or files is None else merge_amendment(base.text, ours.text, theirs.text)
        return one._replace(title=title or "", text=text, files=decided if files == ours.files else one.origin)

    def _get_merge(self, one: Carried) -> _Content | None:
        source = None if one.text is None else self._read(one.files.id)
        return None if source is None else _Content(one.title, one.text or "", source.files)

    def _is_merge(self, version: bytes, one: Carried) -> bool:
        merge = self._get_merge(one)
        return (
            merge is not None
            and merge == self._read(version)
            and not carries_data(self._service, self._council, version)
        )

    def _is_erased(self, version: bytes) -> bool:
        return is_version_erased(self._council, version)

    def _read(self, id: bytes) -> _Content | None:
        """Return all that a version consists of, or None if a part is not here."""
        if id not in self._contents:
            service = self._service
            council = self._council
            version = self._proposal.versions[id]
            title = proposal_title(service, council, self._proposal, version) or ""
            text = attachment_text(service, council, id, version.body.text)
            listed = list_attached_files(service, council, id, version.body.files or ())
            found = ((file.name, service.find_attachment(council.id, id, file.index)) for file in listed)
            files = tuple((name, sha256(content.data).digest()) for name, content in found if content is not None)
            is_here = text is not None and len(files) == len(listed) and not find_missing_part(service, council, id)
            self._contents[id] = _Content(title, normalize_line_breaks(text or ""), files) if is_here else None
            self._is_complete &= is_here or self._is_erased(id)
        return self._contents[id]

    def _list_supporters(self, versions: Iterable[bytes]) -> frozenset[Membership]:
        """Return the members whose agreement to one of these versions ended only because another was decided."""
        council = self._council
        assents = list[bytes]()
        for id in (id for version in versions for id in self._motions_of[version]):
            if (motion := council.pending().motions.get(id)) is not None:
                assents += motion.assents.keys() - motion.withdrawn
            elif id in council.settled and OTHER_VERSION_ADOPTED in council.settled[id][1].values():
                assents += council.fold.list_assents(id)
        return frozenset(council.head.members).intersection(map(council.membership_of, assents))


def _choose(base: _T, ours: _T, theirs: _T) -> _T | None:
    """Return the value of the side that changed it, or None if both changed it differently."""
    if theirs in (base, ours):
        return ours
    if ours == base:
        return theirs
    return None
