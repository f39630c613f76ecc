"""Which version of a proposal is its text, and which others are open, derived from the signed operations alone.

Nothing here asks the product, except whether a ballot is open, so that the laws can compare the two.
"""

from collections.abc import Iterator
from typing import NamedTuple

from folkmoot.views.queries.ballots.ballot_states import is_open
from folkmoot_protocol.council.discussion.proposals import Proposal, Version
from folkmoot_protocol.council.epoch.motions import MotionCount
from folkmoot_protocol.council.epoch.reserved_subjects import is_text_reserved, list_holding_calls
from folkmoot_protocol.council.operations.kinds import Adopt
from tests.life.commune import DAY, Commune, ImpossibleAction

__all__ = [
    "Choice",
    "Words",
    "carries_data",
    "find_base",
    "find_choice",
    "find_text",
    "get_proposal",
    "get_version",
    "is_draft",
    "is_in_vote",
    "is_overtaken",
    "list_authors",
    "list_blockers",
    "list_choices",
    "list_past",
    "list_replaced",
    "list_said",
    "map_support",
    "needs_assembly",
    "read_attachment",
    "read_words",
]


class Words(NamedTuple):
    """The title and the text of a version as they were signed. A part that was erased is None."""

    title: str | None
    text: str | None


class Choice(NamedTuple):
    """Versions with the same words, to which a member agrees with one press.

    role: `text`, `alternative`, or `earlier` for a text that the proposer has replaced.
    versions: the first is the one that is shown.
    counts: the counts of the motions to adopt them.
    """

    role: str
    versions: list[Version]
    counts: list[MotionCount]

    @property
    def ids(self) -> list[bytes]:
        return [version.id for version in self.versions]

    @property
    def best(self) -> MotionCount | None:
        return max(self.counts, key=lambda count: len(count.yes), default=None)

    @property
    def yes(self) -> frozenset[bytes]:
        return frozenset[bytes]().union(*(count.yes for count in self.counts))


def get_proposal(c: Commune, version: bytes) -> Proposal:
    """Return the proposal to which a version belongs. Raise `ImpossibleAction` if the id is not that of a version."""
    if version not in c.council.discussion.proposal_of:
        raise ImpossibleAction("it is not a text")
    return c.council.discussion.proposals[c.council.discussion.proposal_of[version]]


def get_version(c: Commune, id: bytes) -> Version:
    return get_proposal(c, id).versions[id]


def read_attachment(c: Commune, operation: bytes, index: int | None) -> str | None:
    content = None if index is None else c.shelf.find_attachment(c.council.id, operation, index)
    return None if content is None else content.data.decode()


def read_words(c: Commune, id: bytes) -> Words:
    """Return the words of a version. One without a title has that of the nearest version on which it is based."""
    version = get_version(c, id)
    titled = next(one for one in (version, *_list_bases(c, version)) if one.body.title is not None)
    return Words(read_attachment(c, titled.id, titled.body.title), read_attachment(c, id, version.body.text))


def carries_data(c: Commune, version: bytes) -> bool:
    """Return whether adopting a version also adopts a rota or closes the accounts.

    It is then unlike every other, and gets no suggestions.
    """
    return any(body.on == version for _, body in c.council.rota.lists()) or bool(c.council.book.closes(version))


def needs_assembly(c: Commune, proposal: Proposal) -> bool:
    """Return whether only an assembly can adopt a version of a proposal."""
    return is_text_reserved(c.council.head, proposal.id) or bool(list_holding_calls(c.council.head, proposal.id))


def list_said(c, kind):
    """List the operations of a kind that have an effect, in the order of the log."""
    dag = c.council.dag
    said = [one.operation for one in c.world.said if one.operation.kind == kind]
    kept = [
        one
        for one in said
        if one.id in dag and dag.is_kept(dag.rows[one.id]) and one.id not in c.council.without_effect
    ]
    return sorted(kept, key=lambda one: (dag.depth[dag.rows[one.id]], one.id))


def is_draft(c, proposal):
    """Return whether the last label says so, and no motion, ballot or call mentions a version anywhere in its body."""
    labels = [one.body["draft"] for one in list_said(c, "talk.draft") if one.body["on"] == proposal.id]
    if labels[-1:] != [True] or c.council.withdrawn(proposal.id):
        return False
    said = [one for one in list_said(c, "motion.move") if one.body["effect"]["kind"] == "adopt"]
    said += [one for kind in ("ballot.open", "assembly.call", "assembly.convene") for one in list_said(c, kind)]
    return not any(repr(id) in repr(one.body) for one in said for id in proposal.versions)


def is_overtaken(c, version):
    """Return whether another version was adopted after this one was written."""
    adopted, dag = c.council.head.adopted.get(get_proposal(c, version).id), c.council.dag
    return adopted is not None and adopted.version != version and dag.epoch[dag.rows[version]] < adopted.epoch


def _list_votes_on(c, version):
    """List the ballots that would adopt this version, or another with the same words."""
    words, same = read_words(c, version), {version}
    if all(words) and not carries_data(c, version):
        same |= {
            id for id in get_proposal(c, version).versions if read_words(c, id) == words and not carries_data(c, id)
        }
    return [one for one in c.council.ballot_box.ballots.values() if one.adopts in same]


def is_in_vote(c, version):
    """Return whether most members are asked to vote on a version's words within a month, instead of agreeing."""
    return any(
        is_open(c.shelf, c.council, one)
        and one.get_end(one.current, c.shelf.clock()) - c.shelf.clock() <= 31 * DAY
        and 2 * len(one.roll) > sum(member.has_vote for member in c.council.head.members.values())
        for one in _list_votes_on(c, version)
    )


def list_blockers(c, version):
    """List the members whose last vote on a version's words is a block, and who do not agree to it."""
    casts = {id for one in _list_votes_on(c, version) for id in one.casts}
    last = {
        c.council.membership_of(one.id): one.body["choice"] for one in list_said(c, "ballot.cast") if one.id in casts
    }
    choice = find_choice(c, version)
    asked = c.council.head.members.keys() - (choice.yes if choice else ())
    return [who for who in asked if last.get(who) == "block"]


def list_authors(c, id):
    """List the members to whom a version may be attributed.

    They are its author, and the authors of overtaken versions that have all its new lines.
    """

    def list_new(version):
        new, old = (read_words(c, one) for one in (version.id, version.replaces or version.id))
        return {new.title, *(new.text or "").split("\n")} - {old.title, *(old.text or "").split("\n")}

    own = get_version(c, id)
    overtaken = [one for one in get_proposal(c, id).versions.values() if is_overtaken(c, one.id)]
    return [own.author, *(one.author for one in overtaken if list_new(own) <= list_new(one))]


def find_text(c: Commune, proposal: Proposal) -> Version:
    """Return the decided version, else the proposer's last one of which nothing is erased, else the first."""
    decided = c.council.head.in_force(proposal.id) or c.council.head.adopted.get(proposal.id)
    own = [one.id for one in proposal.ordered() if one.author == proposal.author and not c.council.erased(one.id)]
    return proposal.versions[decided.version if decided else own[-1] if own else proposal.id]


def find_base(c: Commune, proposal: Proposal) -> Version:
    """Return the version on which a change is based: the last adopted one, else the text."""
    adopted = c.council.head.adopted.get(proposal.id)
    return find_text(c, proposal) if adopted is None else proposal.versions[adopted.version]


def map_support(c: Commune, proposal: Proposal) -> dict[bytes, MotionCount]:
    """Map versions to the count of the best-supported open motion that adopts them in place of the adopted one."""
    adopted, counts = c.council.head.adopted.get(proposal.id), list[tuple[bytes, MotionCount]]()
    for motion in sorted(c.council.pending().motions.values(), key=lambda one: (one.time, one.id), reverse=True):
        effect = motion.effect
        if isinstance(effect, Adopt) and (effect.proposal, effect.replaces) == (
            proposal.id,
            adopted and adopted.version,
        ):
            counts.append((effect.version, c.council.count(motion)))
    return dict(sorted(counts, key=lambda pair: len(pair[1].yes)))


def list_choices(c: Commune, proposal: Proposal) -> list[Choice]:
    """List what members can agree to: the undecided text, the alternatives by support, then the earlier texts."""
    council, text, support = c.council, find_text(c, proposal), map_support(c, proposal)
    is_decided = proposal.id in council.head.adopted
    if council.withdrawn(proposal.id) or needs_assembly(c, proposal):
        return []
    supported = {id for id, count in support.items() if count.yes}
    readable = [one for one in proposal.ordered() if not council.erased(one.id)]
    followed = {
        id
        for one in readable
        for id in list_past(c, one.id) & proposal.versions.keys()
        if proposal.versions[id].author == one.author
    }
    since = council.head.adopted[proposal.id].epoch if is_decided else 0
    recent = {one.id for one in readable if council.dag.epoch[council.dag.rows[one.id]] >= since}
    recent -= followed | {one.id for one in _list_bases(c, text)}
    cards = [one for one in readable if one is not text and one.id in {*recent, *supported, *_list_named(c)}]
    cards.sort(key=lambda one: -len(support[one.id].yes) if one.id in support else 0)
    groups = dict[Words | bytes, list[Version]]()
    for version in [*([text] if text in readable and not is_decided else []), *cards]:
        key = version.id if carries_data(c, version.id) else read_words(c, version.id)
        groups.setdefault(key, []).append(version)
    choices = list[Choice]()
    for first, *copies in groups.values():
        versions = [first, *(one for one in copies if one.id in supported)]
        is_replaced = not is_decided and all(one.author == proposal.author and one.id in followed for one in versions)
        role = "text" if first is text else "earlier" if is_replaced else "alternative"
        choices.append(Choice(role, versions, [support[one.id] for one in versions if one.id in support]))
    return sorted((one for one in choices if one.role != "earlier" or one.yes), key=_get_rank)


def find_choice(c: Commune, version: bytes) -> Choice | None:
    """Return the choice to which a version belongs, or None if no one can agree to it."""
    return next((one for one in list_choices(c, get_proposal(c, version)) if version in one.ids), None)


def list_replaced(c: Commune, member: bytes | None, version: bytes) -> list[bytes]:
    """List the earlier texts of a version's author from which a member withdraws by agreeing to that version."""
    proposal, shown = get_proposal(c, version), get_version(c, version)
    choices, support = list_choices(c, proposal), map_support(c, proposal)
    own = next(one for one in choices if version in one.ids)
    earlier = {one.id for one in _list_bases(c, shown) if one.author == shown.author}
    earlier |= {one.ids[0] for one in choices if one.role == "earlier" and own.role == "text"}
    earlier -= {*own.ids, find_text(c, proposal).id}
    return sorted(id for id in earlier if id in support and member in support[id].yes)


def _get_rank(choice: Choice) -> tuple[int, int, int, bytes]:
    agree, first = len(choice.best.yes) if choice.best else 0, choice.versions[0]
    return ("text", "alternative", "earlier").index(choice.role), -agree, -first.depth, first.id


def _list_bases(c: Commune, version: Version) -> Iterator[Version]:
    while version.replaces is not None:
        version = get_version(c, version.replaces)
        yield version


def list_past(c: Commune, id: bytes) -> set[bytes]:
    dag, past = c.council.dag, set[int]()
    todo = set(dag.deps(dag.rows[id]))
    while todo:
        past |= todo
        todo = {dep for row in todo for dep in dag.deps(row)} - past
    return {dag.ids[row] for row in past}


def _list_named(c: Commune) -> Iterator[bytes | None]:
    """Yield the versions that a running vote would adopt, or that an assembly has yet to decide on."""
    council, now = c.council, c.shelf.clock()
    for ballot in council.ballot_box.running.values():
        if not ballot.refused() and now < ballot.current.deadline:
            effect = ballot.body.effect or {}
            adopted = council.head.adopted.get(effect.get("proposal"))
            if adopted is None or effect.get("replaces") in (None, adopted.version):
                yield ballot.adopts
    decided = {item[:2] for item in council.head.items}
    for assembly in council.assemblies.values():
        if assembly.confirmed and not assembly.cancelled and now < assembly.ends:
            for place, item in enumerate(assembly.agenda):
                has_result = assembly.convened and council.ballot_box.assemblies.get_progress(assembly, place).results
                if (assembly.id, place) not in decided and not has_result:
                    yield item.version
