"""The versions that stand beside the text of a proposal, and who agrees to each."""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from hashlib import sha256
from typing import Final, NamedTuple
from weakref import WeakKeyDictionary

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.discussion.attachments import list_attached_files, load_title
from folkmoot.views.messages.discussion.current_text import CurrentText, find_current_text, is_version_erased
from folkmoot.views.queries import hooks
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.proposals import Proposal, Version
from folkmoot_protocol.council.epoch.motions import MotionCount
from folkmoot_protocol.council.epoch.record import Motion
from folkmoot_protocol.council.operations.kinds import Adopt
from folkmoot_protocol.ids import Membership

_MAX_COPIES: Final = 4
"""The most copies of a wording that one agreement signs as well, since any member can write any number of them."""


class Wording(NamedTuple):
    """A version, with the others that have the same title, text and files. One agreement signs all of them.

    copies: those of the others to which someone agrees.
    best: the best-supported open motion to adopt any of them, if there is one.
    yes: the members who agree to any of them.
    split: the members who agree to some of the supported ones, but not to all.
    """

    version: Version
    copies: tuple[Version, ...] = ()
    best: MotionCount | None = None
    yes: frozenset[Membership] = frozenset()
    split: frozenset[Membership] = frozenset()

    @property
    def ids(self) -> list[bytes]:
        """The ids of the version and of its copies."""
        return [self.version.id, *(copy.id for copy in self.copies)]

    @property
    def agree(self) -> int:
        """The number of agreements that count together."""
        return 0 if self.best is None else len(self.best.yes)


class ProposalVersions(NamedTuple):
    """The versions of a proposal that still matter. All others are history.

    alternatives: the versions that compete with the text, the best supported first.
    earlier: the proposer's earlier texts to which someone still agrees, the best supported first.
    deleted: erased versions to which someone had agreed.
    support: version id -> the best-supported open motion to adopt it in place of what is adopted now.
    """

    current: CurrentText
    text: Wording
    alternatives: Sequence[Wording] = ()
    earlier: Sequence[Wording] = ()
    deleted: Sequence[Wording] = ()
    support: Mapping[bytes, MotionCount] = {}

    def find(self, version: bytes) -> Wording | None:
        """Return the text, alternative or earlier text to which a version belongs. None if it is history."""
        return next((one for one in (self.text, *self.alternatives, *self.earlier) if version in one.ids), None)


def arrange_versions(
    service: CouncilSource,
    council: Council,
    proposal: Proposal,
    motions: Iterable[Motion],
    named: Collection[bytes],
    matters: Mapping[bytes, str],
) -> ProposalVersions:
    """Sort the versions of a proposal into its text, alternatives and earlier texts.

    An unerased version is an alternative if it is named, if someone agrees to it, or if it is recent: written since the
    last adoption, not the basis of the text, and not followed by another version of its author.

    motions: the open motions to adopt one of its versions.
    named: the ids of the versions that are in a running vote, on an agenda, or waiting for endorsement.
    matters: version id -> its subject. Versions with different subjects are not equal.
    """
    current = find_current_text(council, proposal)
    support = _map_support(council, proposal, motions)
    supported = {id for id, count in support.items() if count.yes}
    others = [version for version in proposal.ordered() if version is not current.version]
    erased = {version.id for version in others if is_version_erased(council, version.id)}
    others = [version for version in others if version.id not in erased]
    recent = _list_recent(council, proposal, current.version, others)
    shown = [version for version in others if version.id in recent or version.id in supported or version.id in named]
    earlier = _list_earlier(council, proposal, current, shown)
    groups = _group_equal(service, council, proposal, current, shown, support, matters)
    text, *rest = (_build_wording(group, support) for group in groups)
    rest.sort(key=lambda wording: (-wording.agree, -wording.version.depth, wording.version.id))
    return ProposalVersions(
        current=current,
        text=text,
        alternatives=[wording for wording in rest if not earlier.issuperset(wording.ids)],
        earlier=[wording for wording in rest if wording.yes and earlier.issuperset(wording.ids)],
        deleted=[_build_wording([proposal.versions[id]], support) for id in sorted(erased & supported)],
        support=support,
    )


def _map_support(council: Council, proposal: Proposal, motions: Iterable[Motion]) -> dict[bytes, MotionCount]:
    adopted = council.head.adopted.get(proposal.id)
    support = dict[bytes, MotionCount]()
    for motion in motions:
        effect = motion.get_effect(Adopt)
        version = effect.version
        if version in proposal.versions and effect.replaces == (None if adopted is None else adopted.version):
            count = council.count(motion)
            if version not in support or len(count.yes) > len(support[version].yes):
                support[version] = count
    return support


def _list_recent(council: Council, proposal: Proposal, text: Version, others: Sequence[Version]) -> set[bytes]:
    """Return the ids of those `others` that need neither an agreement nor a vote to be an alternative."""
    dag = council.dag
    adopted = council.head.adopted.get(proposal.id)
    recent = {one.id for one in others if adopted is None or dag.epoch[dag.rows[one.id]] >= adopted.epoch}
    if recent:
        recent -= {version.id for version in list_bases(proposal, text)}
    return recent - _list_followed(council, proposal, [text, *others]) if recent else recent


def _list_earlier(council: Council, proposal: Proposal, current: CurrentText, shown: Sequence[Version]) -> set[bytes]:
    """Return the ids of those `shown` versions that the proposer replaced, as opposed to wrote on another device."""
    own = [version for version in shown if version.author == proposal.author and current.why == "proposed"]
    if not own:
        return set()
    readable = [version for version in proposal.ordered() if not is_version_erased(council, version.id)]
    return _list_followed(council, proposal, readable) & {version.id for version in own}


def list_bases(proposal: Proposal, version: Version) -> list[Version]:
    """Return the versions on which `version` is based, directly or not, the nearest first."""
    bases = list[Version]()
    while version.replaces is not None:
        version = proposal.versions[version.replaces]
        bases.append(version)
    return bases


_FOLLOWED: "WeakKeyDictionary[Council, dict[bytes, tuple[set[bytes], set[bytes]]]]" = WeakKeyDictionary()
"""For each proposal, the last input and result of `_list_followed`, which may have to walk through years of the log."""


def _list_followed(council: Council, proposal: Proposal, versions: Sequence[Version]) -> set[bytes]:
    """Return the ids of those `versions` that are in the past of another of them by the same author."""
    cache = _FOLLOWED.setdefault(council, {})
    ids = {version.id for version in versions}
    if proposal.id not in cache or cache[proposal.id][0] != ids:
        dag = council.dag
        rows_by_author = defaultdict[Membership, list[int]](list)
        for version in versions:
            rows_by_author[version.author].append(dag.rows[version.id])
        followed = set[bytes]()
        for rows in rows_by_author.values():
            candidates = set(rows) - {max(rows, key=dag.depth.__getitem__)}
            followed |= {
                dag.ids[row] for row in dag.past_among({dep for row in rows for dep in dag.deps(row)}, candidates)
            }
        cache[proposal.id] = ids, followed
    return cache[proposal.id][1]


def _group_equal(
    service: CouncilSource,
    council: Council,
    proposal: Proposal,
    current: CurrentText,
    shown: Sequence[Version],
    motions: Mapping[bytes, MotionCount],
    matters: Mapping[bytes, str],
) -> list[list[Version]]:
    """Group equal versions. The first group begins with the text, and every other with its best-supported version.

    A decided text has no copies, since no one can agree to it any more. Nor has a version that carries data.
    """
    if not shown:
        return [[current.version]]

    def get_key(version: Version) -> object:
        is_alone = version is current.version and current.why != "proposed"
        digest = None if is_alone else compute_wording_digest(service, council, proposal, version)
        names = tuple(file.name for file in list_attached_files(service, council, version.id, version.body.files or ()))
        return version.id if digest is None else (digest, names, matters.get(version.id, ""))

    ranked = sorted(shown, key=lambda version: -len(motions[version.id].yes) if version.id in motions else 0)
    keys = {version.id: get_key(version) for version in (current.version, *ranked)}
    sizes = Counter(keys.values())
    groups = defaultdict[object, list[Version]](list)
    for id, key in keys.items():
        is_unlike = sizes[key] > 1 and carries_data(service, council, id)
        groups[id if is_unlike else key].append(proposal.versions[id])
    return list(groups.values())


def _build_wording(group: Sequence[Version], support: Mapping[bytes, MotionCount]) -> Wording:
    first, *rest = group
    turns = Counter([first.author])

    def take_turn(version: Version) -> int:
        turns[version.author] += 1
        return turns[version.author]

    # Authors take turns, so that one member's copies cannot displace the version of another.
    supported = [version for version in rest if version.id in support and support[version.id].yes]
    copies = sorted(supported, key=take_turn)[:_MAX_COPIES]
    counts = [support[version.id] for version in (first, *copies) if version.id in support]
    supporters = [count.yes for count in counts if count.yes]
    yes = frozenset[Membership]().union(*supporters)
    best = max(counts, key=lambda count: len(count.yes), default=None)
    return Wording(first, tuple(copies), best, yes, yes - yes.intersection(*supporters))


_BODY_DIGESTS: "WeakKeyDictionary[Council, dict[bytes, tuple[bytes, Version]]]" = WeakKeyDictionary()
"""Version id -> the digest of its text and files, and the version that has its title. Neither ever changes."""


def compute_wording_digest(
    service: CouncilSource, council: Council, proposal: Proposal, version: Version
) -> tuple[str, bytes] | None:
    """Return a value that is equal for versions with the same title, text and files.

    None if a part has not arrived.
    """
    digests = _BODY_DIGESTS.setdefault(council, {})
    if version.id not in digests:
        digest = sha256()
        for index in (version.body.text, *(version.body.files or ())):
            content = service.find_attachment(council.id, version.id, index)
            if content is None:
                return None
            digest.update(sha256(content.data).digest())
        base = digests.get(version.replaces or b"") if version.body.title is None else None
        digests[version.id] = digest.digest(), (proposal.titled(version.id) or version) if base is None else base[1]
    body_digest, titled = digests[version.id]
    title = load_title(service, council, titled.id, titled.body.title)
    return None if title is None else (title, body_digest)


def is_same_wording(service: CouncilSource, council: Council, one: bytes, other: bytes) -> bool:
    """Return whether two versions of a proposal are known to have the same title, text and files, and no other data."""
    if one == other:
        return True
    proposal = council.discussion.proposals[council.discussion.proposal_of[one]]
    first, second = (compute_wording_digest(service, council, proposal, proposal.versions[id]) for id in (one, other))
    return first is not None and first == second and not any(carries_data(service, council, id) for id in (one, other))


def carries_data(service: CouncilSource, council: Council, version: bytes) -> bool:
    """Return whether adopting a version puts more than its words into effect, such as a rota or an app."""
    return bool(hooks.find_carried_data.find(service.faults, service, council, version))


def list_replaced_versions(
    versions: ProposalVersions, proposal: Proposal, shown: Version, wording: Wording, me: bytes
) -> list[Version]:
    """List the versions to which `me` agrees, and which their author has replaced with `shown`, the latest first."""
    earlier = [one.version for one in versions.earlier] if wording is versions.text else []
    earlier += [version for version in list_bases(proposal, shown) if version.author == shown.author]
    agreed = {
        version.id: version
        for version in earlier
        if version.id in versions.support and me in versions.support[version.id].yes
    }
    keeps = {*wording.ids, versions.current.version.id}
    return sorted((one for one in agreed.values() if one.id not in keeps), key=lambda version: -version.depth)
