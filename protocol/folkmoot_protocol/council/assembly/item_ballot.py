"""The vote on one item of an assembly's agenda, in which members can vote for others who asked them to."""

from collections.abc import Callable, Collection, Iterable, Mapping, Set
from dataclasses import dataclass, field, replace
from typing import Any, Final

from ...errors import Refusal
from ...ids import Membership
from ...log.operation import Operation
from ...tellers.ballot_close import CastVote
from ..membership.roll import Member
from ..operations.assemblies import CastProxy, GiveProxy, OpenItem
from ..operations.ballots import CastBody
from ..voting.ballot import Ballot
from ..voting.ballot_operation import BallotOperation
from ..voting.vote_revisions import judge_revision
from .agenda import AgendaItem
from .elections import is_election_choice
from .rounds import ItemProgress

__all__ = ["NO_APPOINTMENT", "Item", "ItemBallot", "Proxies", "ProxyVote", "build_proxy", "build_proxy_vote"]

NO_APPOINTMENT: Final = Refusal("cast-proxy", "that member did not ask the voter to vote on their behalf.")
Item = tuple[bytes, int, bytes | None]
"""What can only be decided once: a call, the position of an item in its agenda, and the version of the text."""


@dataclass(frozen=True, slots=True)
class ProxyVote(CastVote):
    """A vote that `voter` cast for another member, the `owner`."""

    owner: Membership


def build_proxy(operation: Operation | BallotOperation, body: GiveProxy, author: Membership) -> CastVote:
    """Convert a `proxy.give` operation, which appoints a proxy, to the `CastVote` that stores it."""
    return CastVote(operation.id, author, operation.author, body.revision, operation.time, body.to)


def build_proxy_vote(operation: Operation | BallotOperation, body: CastProxy, voter: Membership) -> ProxyVote:
    """Convert a `proxy.cast` operation, a vote for another member, to the `ProxyVote` that stores it."""
    owner = Membership(body.owner)
    choice = body.choice
    return ProxyVote(operation.id, voter, operation.author, body.revision, operation.time, choice, owner)


@dataclass(slots=True)
class Proxies:
    """The proxy appointments for one assembly: the operations by which members let others vote for them.

    Each is stored as a `CastVote` whose choice is the proxy's membership, or None for a revocation.

    enrolments: the key of a device -> the id of the operation that enrolled it.
    """

    enrolments: Mapping[bytes, bytes] = field(default_factory=dict)
    kept: dict[bytes, CastVote] = field(default_factory=dict)
    all: dict[bytes, CastVote] = field(default_factory=dict)
    """All appointments, including those that the log has dropped, since a teller's list may still refer to them."""
    _revisions: dict[tuple[bytes, int], set[bytes]] = field(default_factory=dict, init=False)

    def add(self, give: CastVote) -> None:
        """Record a valid operation by which a member appoints or revokes a proxy for this assembly."""
        self.kept[give.id] = self.all[give.id] = give
        self._revisions.setdefault((give.voter, give.revision), set()).add(give.id)

    def list_alike(self, voter: Membership, revision: int) -> set[bytes]:
        """Return the ids of the operations by which `voter` appointed or revoked a proxy with this revision number.

        revision: counts how often the member has changed the appointment.
        """
        return {id for id in self._revisions.get((voter, revision), ()) if id in self.kept}


class ItemBallot(Ballot):
    """The ballot on an item of an assembly's agenda. Besides members' own votes, it holds those cast by proxies.

    proxies: who may vote for whom at that assembly.
    """

    body: OpenItem
    agenda_item: AgendaItem
    """What the invitation announced."""

    def __init__(self, proxies: Proxies, *terms: Any, keys: Mapping[bytes, bytes] | None = None) -> None:
        self.proxies = proxies
        self.proxy_votes: dict[bytes, ProxyVote] = {}
        """The votes that members cast for others, as far as the log keeps them."""
        self._all_proxy_votes: dict[bytes, ProxyVote] = {}
        self.device = b""
        """The key that signed the opening."""
        self.announced = b""
        """The id of the assembly's call if that builds on the text that the vote would adopt, otherwise empty."""
        self.earlier: ItemProgress | None = None
        """The item with its results in the epoch on which the vote was opened. None for an `assembly.call`."""
        super().__init__(*terms, keys=keys)

    @property
    def item(self) -> Item:
        """The agenda item that this vote decides, as (invitation id, position in the agenda, text version to adopt)."""
        return self.body.call, self.body.item, self.adopts

    def is_barred(self, who: Membership) -> bool:
        """Return whether a person can only abstain in this vote, also as a proxy. who: any of her memberships."""
        return any(self._is_same_person(who, barred) for barred in self.agenda_item.barred)

    def _is_same_person(self, first: bytes, second: bytes) -> bool:
        assert self.electorate is not None
        return self.electorate.is_same_person(Membership(first), Membership(second))

    def check_item_vote(self, body: CastBody, voter: Membership) -> Refusal | None:
        """Return why the agenda item rules out an otherwise valid vote that `voter` signed, or None."""
        people = [voter, *([Membership(body.owner)] if isinstance(body, CastProxy) else [])]
        if body.choice != "abstain" and any(map(self.is_barred, people)):
            return Refusal("cast-barred", "the invitation says that this member may not vote on this item.")
        if not self.secret and not self._is_allowed(body.choice):
            return Refusal("cast-election", "in this election, a vote says yes or no to each candidate, or abstains.")
        return None

    def _is_allowed(self, choice: Any) -> bool:
        return not self.agenda_item.seats or is_election_choice(len(self.body.question.options) - 1, choice)

    def decode_choice(self, vote: bytes | None) -> Any:
        """Return the choice in a decrypted vote. In an election, one that ranks candidates is an abstention."""
        choice = super().decode_choice(vote)
        return choice if self._is_allowed(choice) else []

    # --- votes for others -------------------------------------------------------------------------

    def judge_proxy_vote(self, body: CastProxy, voter: Membership, deps: tuple[bytes, ...]) -> Refusal | None:
        """Return why a vote that `voter` cast on another member's behalf can never count, or None if it is valid.

        It is refused, for example, if that member did not appoint `voter`, or if it was changed too often. The tellers
        decide whether it is on time.

        deps: the ids of the operations on which the vote directly builds. The appointment must be among them.
        """
        appointments = [self.proxies.kept[dep] for dep in deps if dep in self.proxies.kept]
        if not any(self._is_appointment(appointment, Membership(body.owner), voter) for appointment in appointments):
            return NO_APPOINTMENT
        if body.revision >= self.proxy_share:
            return Refusal("cast-revision", f"a vote for others can only be changed {self.proxy_share - 1} times.")
        earlier = self.proxy_votes.get(body.replaces or b"")
        is_own = earlier is not None and (earlier.voter, earlier.owner) == (voter, body.owner)
        refusal = judge_revision(body, earlier if is_own else None, deps)
        return refusal or self.judge_choice(body) or self.check_item_vote(body, voter)

    def _is_appointment(self, appointment: CastVote, owner: Membership, voter: Membership) -> bool:
        """Return whether `appointment` is an appointment in which the member `owner` made `voter` their proxy."""
        giver = appointment.voter
        holder = appointment.choice
        return isinstance(holder, bytes) and self._is_same_person(giver, owner) and self._is_same_person(holder, voter)

    def list_alike_proxy_votes(self, body: CastProxy, voter: Membership) -> set[bytes]:
        """Return the ids of the votes that the proxy `voter` cast for the same member and revision as the vote `body`.

        A vote's revision number counts how often it was changed.
        """
        key = voter, body.owner, body.revision
        return {id for id, vote in self.proxy_votes.items() if (vote.voter, vote.owner, vote.revision) == key}

    def add_proxy_vote(self, vote: ProxyVote, sealed: bytes) -> None:
        """Record in this ballot a vote that a proxy cast on another member's behalf.

        sealed: the encrypted vote, in a secret ballot.
        """
        if self.votes is not None:
            self.votes.sealed[vote.id] = (vote.owner, sealed)
        self.proxy_votes[vote.id] = self._all_proxy_votes[vote.id] = vote

    def discard(self, operation: bytes) -> None:
        """Remove a vote from this ballot, given its id, because the log no longer keeps the operation."""
        self.proxy_votes.pop(operation, None)
        super().discard(operation)

    def list_votes(self) -> Set[bytes]:
        """Return the ids of all votes in this ballot, including those that proxies cast for other members."""
        return super().list_votes() | self.proxy_votes.keys()

    def votes_of_others(self) -> set[bytes]:
        """Return the ids of all votes, including proxy votes, except those that the ballot's opener cast in person."""
        return super().votes_of_others() | self.proxy_votes.keys()

    def cast(self, operation: bytes) -> CastVote:
        """Return a vote or a proxy appointment by its id, even if the log no longer keeps the operation."""
        return self._all_proxy_votes.get(operation) or self.proxies.all.get(operation) or super().cast(operation)

    def find_enrolment(self, operation: bytes) -> bytes | None:
        """Return the id of the operation that enrolled the device which signed `operation`, or None."""
        return self.proxies.enrolments.get(self.cast(operation).device)

    def returned(self, casts: Iterable[bytes]) -> list[tuple[bytes, bytes]]:
        """Return `(new membership, old membership)` for each voter or proxy who left the council and rejoined.

        The ballot knows such a person by the old membership.

        casts: the ids of the votes and proxy appointments in which to look for such members.
        """
        memberships: set[bytes] = set()
        for cast in map(self.cast, casts):
            memberships |= {cast.voter, *([cast.owner] if isinstance(cast, ProxyVote) else [])}
            if cast.id in self.proxies.all and isinstance(cast.choice, bytes):
                memberships.add(cast.choice)
        return [] if self.electorate is None else self.electorate.returned(memberships)

    # --- the result -------------------------------------------------------------------------------

    def choose(
        self, listed: Set[bytes], asked: Mapping[Membership, Member], holds: Callable[[bytes], bool] | None
    ) -> list[CastVote]:
        """Return the vote that counts for each eligible voter: their own, or otherwise their proxy's.

        listed: the ids of the votes and the proxy appointments that were on time.
        asked: the eligible voters.
        holds: in a secret ballot, returns whether the encrypted vote with a given id can be counted.
        """
        votes = {Membership(vote.voter): vote for vote in super().choose(listed, asked, holds)}
        appointments, proxy_votes = self.group_by_owner(listed)
        by_holder: dict[Membership, list[CastVote]] = {}
        for owner in appointments.keys() & asked.keys() - votes.keys():
            holder = self.find_holder(appointments[owner][0])
            if holder is None or holder == owner or not (holder in asked or self.is_without_shares(holder)):
                continue
            holder_votes = [vote for vote in proxy_votes.get(owner, ()) if self.place(Membership(vote.voter)) == holder]
            vote = next((vote for vote in holder_votes if holds is None or holds(vote.id)), None)
            if vote is not None:
                by_holder.setdefault(holder, []).append(replace(vote, voter=owner))
        limit = 0 if self.assembly is None else self.assembly.proxies
        for held in by_holder.values():
            held.sort(key=lambda vote: (-vote.time, vote.id))
            votes |= {Membership(vote.voter): vote for vote in held[:limit]}
        return [votes[owner] for owner in sorted(votes)]

    def is_without_shares(self, who: Membership) -> bool:
        """Return whether `who` was a member without voting shares when the ballot was opened."""
        return who in self.whole and not self.whole[who].has_vote

    def group_by_owner(
        self, listed: Iterable[bytes]
    ) -> tuple[dict[Membership, list[CastVote]], dict[Membership, list[CastVote]]]:
        """Return two mappings: member -> their proxy appointments, and member -> the votes that proxies cast for them.

        In each list, the operation that would count comes first.

        listed: the ids of the operations to group. Votes that members cast for themselves are ignored.
        """
        assert self.electorate is not None
        appointments: dict[Membership, list[CastVote]] = {}
        proxy_votes: dict[Membership, list[CastVote]] = {}
        for id in listed:
            if id in self.proxies.all:
                appointments.setdefault(self.place(Membership(self.proxies.all[id].voter)), []).append(
                    self.proxies.all[id]
                )
            elif id in self._all_proxy_votes:
                vote = self._all_proxy_votes[id]
                proxy_votes.setdefault(self.place(vote.owner), []).append(vote)
        sort = self.electorate.sort_votes
        return {owner: sort(group) for owner, group in appointments.items()}, {
            owner: sort(group) for owner, group in proxy_votes.items()
        }

    def find_holder(self, give: CastVote) -> Membership | None:
        """Return the member whom the operation `give` appoints as a proxy, or None if it revokes an appointment."""
        return self.place(Membership(give.choice)) if isinstance(give.choice, bytes) else None

    def count_signers(self, casts: Collection[CastVote]) -> int:
        """Return how many people signed these votes, which is less than their number if someone voted for others."""
        return len({self.place(Membership(self.cast(cast.id).voter)) for cast in casts})
