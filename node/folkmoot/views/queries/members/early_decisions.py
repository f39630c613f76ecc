"""Find what a successor decided before a member of the old council joined it.

Its founder decides alone at first, so a copied charter says nothing about who has the shares, offices and tellers.
"""

from collections.abc import Iterator
from typing import Final

from msgspec.structs import replace

from folkmoot.engine.councils.continuation import find_predecessor
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.effects import describe_effect
from folkmoot.views.messages.people import PeopleNames, normalize_appearance
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.federation.founder_decisions import OWN_ACTS
from folkmoot.views.schemas import PersonAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.branch import BranchEpoch
from folkmoot_protocol.council.epoch_entry import EpochEntry

_HARMLESS: Final = OWN_ACTS | {"leave", "lapse", "carried"}
_GRAVEST: Final = ("shares", "tellers", "charter", "admit")


class _OldNames(PeopleNames):
    """Names a successor's members as the old council knows their keys, and strangers by their keys alone."""

    def __init__(self, service: CouncilSource, new: Council, old: Council) -> None:
        super().__init__(service, new)
        self._old = PeopleNames(service, old)
        self.by_key = {one.person: self._old.own_name(id) for id, one in old.branch.people.items()}

    def person(self, membership: bytes | None, device: bytes | None = None) -> PersonAnswer:
        answer = super().person(membership, device)
        member = self.find_member(membership or b"")
        if member is None or member.seat is not None:
            return answer
        return replace(answer, name=self._old.key_holder(member.person))


def map_continued_councils(service: CouncilSource, new: Council) -> dict[bytes, Council]:
    """Map each membership in `new` to her council on this node that `new` continues, or seems to continue, if any.

    Only the hall on which it was founded has a record, and its founder need not write one into the log. Elsewhere, it
    is a council that she joined earlier, that knows the founder, and whose members are largely the same.
    """
    recorded = find_predecessor(service, new)
    people = set(new.head.persons())
    continued = dict[bytes, Council]()
    if new.charter.chooses and recorded is None:
        return continued
    for old in service.councils.values():
        if old is new or old.charter.chooses or recorded not in {None, old.id}:
            continue
        known = {one.person: id for id, one in old.branch.people.items()}
        is_similar = 2 * len(people & known.keys()) > min(len(people), len(old.head.members))
        if not recorded and not (is_similar and new.founded.person in known):
            continue
        for id, member in new.head.members.items():
            if member.person in known and (recorded or old.time_of(known[member.person]) < new.time_of(id)):
                continued.setdefault(id, old)
    return continued


def describe_early_decisions(service: CouncilSource, new: Council, old: Council, person: bytes = b"") -> list[str]:
    """Describe what `new` decided while it had neither `person` nor most members of `old`, the gravest first.

    This includes decisions that await their epoch, votes that began then, and borrowed names. Admissions of old members
    and members' own acts are left out. The sentences have no full stops.
    """
    names = _OldNames(service, new, old)
    links = new.branch.links
    roll = set(old.head.persons())
    own = {id for id, one in new.branch.people.items() if one.person == person}

    def is_early(link: BranchEpoch) -> bool:
        return link.members.keys().isdisjoint(own) and 2 * sum(
            one.person in roll for one in link.members.values()
        ) <= len(roll)

    early = {link.digest for link in links if is_early(link)}
    following = [*(link.effects for link in links[1:]), new.coming_effects()]
    entries = []
    for before, effects in zip(links, following, strict=True):
        for entry in effects:
            if before.digest not in early and _find_ballot_epoch(new, entry) not in early:
                continue
            admits_old_member = entry["kind"] == "admit" and entry["person"] in names.by_key
            if entry["kind"] not in _HARMLESS and not admits_old_member:
                entries.append(entry)
    entries.sort(key=lambda entry: [entry["kind"] != kind for kind in _GRAVEST])
    gettext = names.language.gettext
    # The usual sentence speaks of "our rules", which readers would take for those of the old council.
    rules = gettext("the rules of %(council)s were changed", council=names.council(new.id))
    votes = [
        gettext("a vote on “%(title)s” began without you", title=find_ballot_title(service, new, ballot) or "…")
        for ballot in new.ballot_box.running.values()
        if ballot.body.epoch in early
    ]
    decided = [rules if one["kind"] == "charter" else describe_effect(service, new, names, one) for one in entries]
    return [*_describe_borrowed_names(new, names), *decided, *votes]


def _find_ballot_epoch(council: Council, entry: EpochEntry) -> bytes | None:
    ballot = council.ballot_box.ballots.get(entry.get("ballot", b""))
    return None if ballot is None else ballot.body.epoch


def _describe_borrowed_names(new: Council, names: _OldNames) -> Iterator[str]:
    looks = {key: normalize_appearance(name) for key, name in names.by_key.items() if name}
    for id, member in new.head.members.items():
        name = names.own_name(id) or ""
        if (look := normalize_appearance(name)) in looks.values() and look != looks.get(member.person):
            yield names.language.gettext("%(name)s uses the name “%(other)s”", name=names.person(id).name, other=name)
