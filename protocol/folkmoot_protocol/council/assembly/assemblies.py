"""A council's general assemblies: the invitations (calls) to them, and the checks for opening a vote on an item."""

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field
from functools import partial
from typing import Any, Final

from msgspec import UnsetType

from ...errors import Refusal
from ...ids import Membership
from ...time_units import DAY_MS, HOUR_MS
from ..charter import TELLER_PROFILES, Charter
from ..epoch.agenda_state import AgendaNotice
from ..epoch.branch import BranchEpoch
from ..operations.assemblies import CallAssembly, CastProxy, ConfirmCall, ConveneAssembly, GiveProxy, OpenItem
from ..operations.ballot_effects import read_effect
from ..operations.ballots import Support, WithdrawBallot
from ..operations.kinds import Adopt
from ..voting.ballot import Ballot
from ..voting.ballot_operation import ApplyOperation, BallotOperation, CouncilLookup
from ..voting.consequences import MAX_TEXT_PINNING
from ..voting.decision_record import read_decision
from ..voting.vote_revisions import judge_revision
from .agenda import AgendaItem, check_item, check_item_terms, read_agenda
from .charter_rules import AssemblyRules
from .item_ballot import NO_APPOINTMENT, Item, ItemBallot, Proxies, build_proxy, build_proxy_vote
from .results import ALREADY_DECIDED, check_further_round, has_result, list_deciding_certificates
from .rounds import ItemProgress, get_turnout_share, read_count

__all__ = ["Assemblies", "Assembly", "check_second_call", "count_needed_callers", "has_result"]

MAX_SUPPORTERS: Final = 40
"""The maximum number of members needed to call an assembly, however large the council is."""

_MAX_DURATION_MS: Final = 2 * DAY_MS
"""The time within which an assembly ends, without a second call, ms."""
_MAX_START_DELAY_MS: Final = 3 * HOUR_MS


@dataclass(slots=True)
class Assembly:
    """A general assembly of the members: the invitation (its call), and the support, proxies and votes for it.

    caller, device: who called it, and the key that signed.
    epoch: the number of the epoch on which the call builds.
    time: when the call was signed, by the caller's clock, ms.
    needed: how many people have to call it, the caller included.
    ends: when all votes on its texts are over, even if too few people came, ms.
    """

    id: bytes
    caller: Membership
    device: bytes
    epoch: int
    time: int
    body: CallAssembly
    agenda: tuple[AgendaItem, ...]
    needed: int
    ends: int
    proxies: Proxies
    supports: dict[bytes, Membership] = field(default_factory=dict)
    """The operations by which others support the call -> who signed them."""
    confirmed: dict[bytes, tuple[bytes, int]] = field(default_factory=dict)
    """The operations by which tellers confirm that they have the call -> (the teller, when it signed that, ms)."""
    cancelled: set[bytes] = field(default_factory=set)
    """The operations by which the caller cancels the assembly."""
    votes: dict[bytes, ItemBallot] = field(default_factory=dict)
    """The votes on its items, by the id of their opening."""

    @property
    def convened(self) -> bool:
        """Whether the call is an `assembly.convene`, so that items can have further rounds and texts are held."""
        return isinstance(self.body, ConveneAssembly)

    @property
    def earliest(self) -> int:
        """The time before which no honest teller begins to hold its texts, with a day to spare for clocks, ms."""
        return self.body.begins - MAX_TEXT_PINNING - DAY_MS

    @property
    def has_accepted_vote(self) -> bool:
        """Whether the tellers have accepted any of its votes, even one that was withdrawn."""
        return any(vote.accepted() for vote in self.votes.values())

    @property
    def is_cancelled(self) -> bool:
        """Whether its caller has cancelled it, and the tellers have accepted none of its votes."""
        return bool(self.cancelled) and not self.has_accepted_vote

    @property
    def start_limit(self) -> int | None:
        """The time from which tellers decline its first vote, ms, or None if it has had one.

        Otherwise a chair could wait until everyone has gone home. A vote that was withdrawn does not count.
        """
        has_begun = any(vote.accepted() and not vote.withdrawn() for vote in self.votes.values())
        return None if has_begun else self.body.begins + _MAX_START_DELAY_MS

    def discard(self, operation: bytes) -> None:
        """Forget an operation about this assembly, such as its cancellation, once the log no longer keeps it."""
        for operations in (self.supports, self.confirmed, self.proxies.kept, self.votes):
            operations.pop(operation, None)
        self.cancelled.discard(operation)


class Assemblies:
    """Tracks a council's general assemblies (formal meetings with votes), and validates the operations about them.

    ask: looks up facts about the council.
    enrolments: the key of a device -> the id of the operation that enrolled it.
    """

    def __init__(self, ask: CouncilLookup, enrolments: Mapping[bytes, bytes]) -> None:
        self._ask = ask
        self._enrolments = enrolments
        self.all: dict[bytes, Assembly] = {}
        """The assemblies by the id of their call."""

    def judge(self, paper: BallotOperation, body: CallAssembly | ConfirmCall | GiveProxy) -> Refusal | ApplyOperation:
        """Validate an invitation to an assembly, a teller's confirmation of one, or the appointment of a proxy.

        Return a refusal, or a function that applies the operation (`paper`).
        """
        rules = self._ask.charter(paper.epoch).assembly
        if rules is None:
            return _NO_ASSEMBLIES
        if isinstance(body, ConfirmCall):
            return self._judge_confirmation(paper, body)
        author = self.find_member(paper)
        if author is None:
            return _NO_MEMBER
        if isinstance(body, CallAssembly):
            return self._judge_call(paper, body, author)
        return self._judge_proxy(paper, body, author)

    def find_member(self, paper: BallotOperation) -> Membership | None:
        """Return the member whose device signed an operation, or None if a teller or a member's program did."""
        member = None if paper.membership is None else self._ask.link(paper.epoch).members.get(paper.membership)
        return None if member is None or paper.author not in member.devices else member.membership

    def discard(self, operation: bytes) -> None:
        """Remove an operation from all assemblies, because the log no longer keeps it.

        If it is the invitation to an assembly, the whole assembly is removed.
        """
        self.all.pop(operation, None)
        for assembly in self.all.values():
            assembly.discard(operation)

    # --- the call ---------------------------------------------------------------------------------

    def _judge_call(
        self, operation: BallotOperation, body: CallAssembly, caller: Membership
    ) -> Refusal | ApplyOperation:
        link = self._ask.link(operation.epoch)
        charter = self._ask.charter(operation.epoch)
        assert charter.assembly is not None
        convened = isinstance(body, ConveneAssembly)
        if convened != charter.behaviour.assemblies_convened:
            return _OTHER_RULES
        if (
            body.epoch != link.digest
            or len(link.members) < charter.size.min
            or any(member.seat for member in link.members.values())
        ):
            return Refusal(
                "call-epoch", "the call does not name its own epoch, or the council cannot hold assemblies then."
            )
        if len(set(body.chairs)) < len(body.chairs) or not set(body.chairs) <= link.members.keys():
            return Refusal("call-chairs", "everyone who chairs the assembly has to be a member, listed once.")
        if len(body.titles) != len(body.items):
            return Refusal("call-titles", "the call does not have one title for each item.")
        agenda = read_agenda(body, operation.contents)
        refusal = next(filter(None, (check_item(item, charter.assembly, convened=convened) for item in agenda)), None)
        if refusal is not None:
            return refusal
        if any(who not in link.members for item in agenda for who in (*item.ends, *item.barred)):
            return Refusal("call-people", "everyone whom an item names has to be a member, listed once.")
        versions = [item.version for item in agenda if item.version is not None]
        if any(self._ask.version_of(version) is None for version in versions) or not self._ask.past_holds(
            operation.deps, versions
        ):
            return Refusal("call-text", "the agenda names a text that the call does not build on.")
        needed = count_needed_callers(caller, link, charter)
        delay = 0 if charter.assembly.second is None else charter.assembly.second.after
        ends = body.begins + _MAX_DURATION_MS + 1000 * delay
        proxies = Proxies(self._enrolments)
        assembly = Assembly(
            operation.id, caller, operation.author, operation.epoch, operation.time, body, agenda, needed, ends, proxies
        )
        return partial(self.all.__setitem__, operation.id, assembly)

    def judge_support(self, paper: BallotOperation, body: Support, member: Membership) -> Refusal | ApplyOperation:
        """Return a function that records a member's support for calling an assembly.

        The assembly's call has to be among the operation's deps.
        """
        return partial(self.all[body.proposal].supports.__setitem__, paper.id, member)

    def judge_cancellation(
        self, paper: BallotOperation, body: WithdrawBallot, member: Membership
    ) -> Refusal | ApplyOperation:
        """Return a function that cancels an assembly, or a refusal unless `member` called it and needed no supporters.

        paper: the cancelling operation. It has to build directly on the invitation to the assembly.
        """
        assembly = self.all[body.ballot]
        if assembly.needed > 1 or not self._is_same_person(assembly.caller, member):
            return Refusal("call-cancel", "only someone who called an assembly alone can cancel it.")
        return partial(assembly.cancelled.add, paper.id)

    def _is_same_person(self, first: Membership, second: Membership) -> bool:
        return self._ask.persons.first(first) == self._ask.persons.first(second)

    def _count_missing_callers(self, assembly: Assembly, supports: Iterable[bytes], epoch: int) -> int:
        """Return how many more members have to support the invitation to an assembly.

        Members without voting shares do not count, except an author who holds the office that opens ballots.

        supports: the ids of the operations that support the invitation.
        epoch: the number of the epoch whose members and charter apply.
        """
        link = self._ask.link(epoch)
        charter = self._ask.charter(epoch)
        first = self._ask.persons.first
        voters = {first(membership) for membership, member in link.members.items() if member.has_vote}
        callers = {first(assembly.supports[support]) for support in supports} & voters
        author = link.members.get(assembly.caller)
        is_opener = assembly.caller in link.offices.get(charter.ballots.openers, ())
        if author is not None and assembly.device in author.devices and (author.has_vote or is_opener):
            callers.add(first(assembly.caller))
        return max(0, count_needed_callers(assembly.caller, link, charter) - len(callers))

    def count_missing_callers(self, assembly: Assembly) -> int:
        """Return how many more members have to support the invitation to an assembly before tellers confirm it.

        The support has to be enough both in the epoch on which the invitation builds and in the latest one, since its
        author can choose to build on an old epoch.
        """
        epochs = assembly.epoch, self._ask.link(-1).number
        return max(self._count_missing_callers(assembly, assembly.supports, epoch) for epoch in epochs)

    def _judge_confirmation(self, operation: BallotOperation, body: ConfirmCall) -> Refusal | ApplyOperation:
        assembly = self.all.get(body.call)
        if assembly is None or body.call not in operation.deps:
            return Refusal("call", "the call that the teller confirms is not among the operation's deps.")
        if operation.author not in {teller.key for teller in self._ask.link(operation.epoch).tellers}:
            return Refusal("teller", "only a teller can confirm a call.")
        supports = self._ask.past_among(operation.deps, assembly.supports)
        if self._count_missing_callers(assembly, supports, assembly.epoch):
            return Refusal("call-support", "too few members had called the assembly when the teller confirmed it.")
        return partial(self._add_confirmation, assembly, operation)

    def _add_confirmation(self, assembly: Assembly, operation: BallotOperation) -> AgendaNotice | None:
        """Record a teller's confirmation. Return what epochs need to know of it, if the call can hold texts."""
        assembly.confirmed[operation.id] = operation.author, operation.time
        proposals = frozenset(filter(None, (self._ask.version_of(item.version or b"") for item in assembly.agenda)))
        if not proposals or not assembly.convened or assembly.body.begins - assembly.time > MAX_TEXT_PINNING:
            return None
        due = assembly.body.begins - 1000 * self._get_rules(assembly).notice
        return AgendaNotice(assembly.id, proposals, due, assembly.ends, assembly.earliest)

    def _get_rules(self, assembly: Assembly) -> AssemblyRules:
        rules = self._ask.charter(assembly.epoch).assembly
        assert rules is not None, "a call only has an effect under a charter that allows assemblies"
        return rules

    # --- proxies ----------------------------------------------------------------------------------

    def _judge_proxy(self, operation: BallotOperation, body: GiveProxy, author: Membership) -> Refusal | ApplyOperation:
        assembly = self.all.get(body.call)
        if assembly is None or body.call not in operation.deps:
            return Refusal("call", "the assembly is not among the operation's deps.")
        members = self._ask.link(operation.epoch).members
        if body.to is not None and (body.to not in members or self._is_same_person(author, Membership(body.to))):
            return Refusal("proxy-member", "only another member can vote for someone.")
        earlier = assembly.proxies.kept.get(body.replaces or b"")
        replaced = earlier if earlier is not None and earlier.voter == author else None
        refusal = judge_revision(body, replaced, operation.deps)
        if refusal is not None:
            return refusal
        if self._ask.past_among(operation.deps, assembly.proxies.list_alike(author, body.revision)):
            return Refusal("cast-revision", "the author had already changed this when it was signed.")
        return partial(assembly.proxies.add, build_proxy(operation, body, author))

    def judge_vote(self, paper: BallotOperation, body: CastProxy, ballot: Ballot | None) -> Refusal | ApplyOperation:
        """Validate a vote that a member casts as another's proxy. Return a refusal, or a function that records it.

        ballot: the ballot that the vote names. It has to belong to an assembly.
        """
        author = self.find_member(paper)
        if self._ask.charter(paper.epoch).assembly is None:
            return _NO_ASSEMBLIES
        if author is None:
            return _NO_MEMBER
        if not isinstance(ballot, ItemBallot) or ballot.id not in paper.deps:
            return Refusal("ballot", "the ballot of this vote is not among its deps, or belongs to no assembly.")
        # Only the nodes that have a later epoch know whose membership it began.
        if self._ask.persons.since.get(Membership(body.owner), 0) > paper.epoch:
            return NO_APPOINTMENT
        sealed = b"" if isinstance(body.sealed, UnsetType) else paper.parts[body.sealed]
        refusal = ballot.judge_proxy_vote(body, author, paper.deps)
        if refusal is None and ballot.secret:
            refusal = ballot.judge_sealed(sealed)
        if refusal is not None:
            return refusal
        if self._ask.past_among(paper.deps, ballot.list_alike_proxy_votes(body, author)):
            return Refusal("cast-revision", "the voter had already changed this vote when it was cast.")
        return partial(ballot.add_proxy_vote, build_proxy_vote(paper, body, author), sealed)

    # --- the votes on its items -------------------------------------------------------------------

    def start_vote(
        self, paper: BallotOperation, body: OpenItem, *terms: Any, keys: Mapping[bytes, bytes] | None
    ) -> ItemBallot:
        """Create and register the ballot for a vote on an agenda item that was just opened.

        terms: the arguments of `BallotTerms`, starting with the council.
        """
        council, *others = terms
        assembly = self.all[body.call]
        ballot = ItemBallot(assembly.proxies, paper.id, council, paper.membership, *others, keys=keys)
        ballot.device = paper.author
        ballot.agenda_item = assembly.agenda[body.item]
        if assembly.convened:
            ballot.earlier = self.get_progress(assembly, body.item, paper.epoch)
        if ballot.adopts is not None and self._ask.past_holds((body.call,), (ballot.adopts,)):
            ballot.announced = body.call
            ballot.lasts = assembly.body.begins - assembly.time
        assembly.votes[paper.id] = ballot
        return ballot

    def check_opening(self, paper: BallotOperation, body: OpenItem) -> Refusal | None:
        """Return why an operation may not open the vote on an item of an assembly's agenda, or None if it may.

        For example, its author has to chair the assembly. What applies to every ballot is checked elsewhere.
        """
        charter = self._ask.charter(paper.epoch)
        assembly = self.all.get(body.call)
        if charter.assembly is None:
            return _NO_ASSEMBLIES
        opener = self.find_member(paper)
        if opener is None:
            return _NO_MEMBER
        if assembly is None or body.call not in paper.deps:
            return Refusal("call", "the assembly is not among the operation's deps.")
        if assembly.convened and not charter.behaviour.assemblies_convened:
            return _OTHER_RULES
        if body.item >= len(assembly.agenda):
            return Refusal("item-agenda", "the agenda has no such item.")
        if not any(self._is_same_person(Membership(chair), opener) for chair in assembly.body.chairs):
            return Refusal("item-chair", "only those who chair the assembly can open its votes.")
        seats = [member for member in self._ask.link(paper.epoch).members.values() if member.seat is not None]
        if seats or charter.assembly != self._ask.charter(assembly.epoch).assembly:
            return Refusal(
                "item-charter", "the rules for assemblies have changed since the call, or another council has joined."
            )
        if body.again is not None and (
            refusal := self._check_second_call(paper, body, body.again, assembly, charter.assembly)
        ):
            return refusal
        item = assembly.agenda[body.item]
        effect = read_effect(body.effect)
        title = paper.contents[body.title]
        begins = assembly.body.begins
        refusal = check_item_terms(body, title, item, begins, effect, charter.assembly)
        if refusal is not None:
            return refusal
        if isinstance(effect, Adopt) and self._ask.version_of(item.version or b"") != effect.proposal:
            return Refusal("item-effect", "the vote's effect does not match the agenda.")
        notice = self._check_notice(paper, body, assembly, charter.assembly.notice)
        if notice is not None:
            return notice
        if assembly.convened:
            return check_further_round(self.get_progress(assembly, body.item, paper.epoch), body, self._ask.persons)
        version = effect.version if isinstance(effect, Adopt) else None
        decided = self.list_results(assembly, (body.call, body.item, version), paper.epoch)
        return ALREADY_DECIDED if self._ask.past_among(paper.deps, decided) else None

    def get_progress(self, assembly: Assembly, position: int, epoch: int = -1) -> ItemProgress:
        """Return an item of an `assembly.convene` with its results in an epoch, by default the latest."""
        item = assembly.agenda[position]
        results = self._ask.link(epoch).results.get((assembly.id, position), ())
        return ItemProgress(item, get_turnout_share(item, self._get_rules(assembly)), results)

    def has_unprocessed_count(self, assembly: Assembly, position: int, epoch: int = -1) -> bool:
        """Return whether a counted vote on an item is known that an epoch, by default the latest, has not processed.

        Tellers decline a further vote on an item of an `assembly.convene` if it is opened on such an epoch.
        """
        number = self._ask.link(epoch).number
        return any(
            ballot.body.item == position
            and ballot.final is not None
            and read_count(ballot.body, read_decision(ballot.final.record)) is not None
            and not any(
                effect.get("ballot") == ballot.id
                for link in map(self._ask.link, range(ballot.epoch + 1, number + 1))
                for effect in link.effects
            )
            for ballot in assembly.votes.values()
        )

    def list_results(self, assembly: Assembly, item: Item, epoch: int) -> list[bytes]:
        """Return the ids of the certificates that decided an item of an `assembly.call`, as of the epoch `epoch`."""
        votes = [vote for vote in assembly.votes.values() if vote.item == item]
        return list_deciding_certificates(self._ask, votes, epoch)

    def _check_notice(
        self, operation: BallotOperation, body: OpenItem, assembly: Assembly, notice: int
    ) -> Refusal | None:
        """Return a refusal unless an assembly was announced early enough for a vote to be opened at it.

        As proof, the opening `operation` must cite confirmations that a quorum of tellers had the invitation in time.

        notice: how long before the assembly they must have received it, in seconds.
        """
        late = Refusal("item-notice", "not enough of the counting computers confirmed that they had the call in time.")
        confirmations = [
            assembly.confirmed[id] for id in body.noticed if id in assembly.confirmed and id in operation.deps
        ]
        tellers = {teller for teller, _ in confirmations}
        if body.noticed != sorted(set(body.noticed)) or len(tellers) < len(body.noticed):
            return late
        if any(time > assembly.body.begins - 1000 * notice for _, time in confirmations):
            return late
        links = map(self._ask.link, range(assembly.epoch, operation.epoch + 1))
        return None if any(_is_quorum(tellers, link) for link in links) else late

    def _check_second_call(
        self, operation: BallotOperation, body: OpenItem, certificate: bytes, assembly: Assembly, rules: AssemblyRules
    ) -> Refusal | None:
        first = next((ballot for ballot in assembly.votes.values() if certificate in ballot.certificates), None)
        if first is None or certificate not in operation.deps:
            return Refusal("item-again", "the first vote on this item is not among the operation's deps.")
        record = read_decision(first.certificates[certificate][1].record)
        return check_second_call(body, first.body, record, rules, any_item=assembly.convened)


def check_second_call(
    body: OpenItem, first: OpenItem, record: Mapping[str, Any], rules: AssemblyRules, *, any_item: bool = False
) -> Refusal | None:
    """Return a refusal unless a vote may be the second call, the repeat of a vote that missed its quorum.

    first: the operation that opened the first vote on the item.
    record: the fields of that vote's result.
    any_item: whether that vote may have been about another item of the agenda.
    """
    failed = record["outcome"] == "no quorum" and record["voted"] > 0
    if rules.second is None or not (any_item or first.item == body.item) or not failed:
        return Refusal("item-again", "there was no vote on this item that could be repeated with a lower quorum.")
    quorum = rules if first.again is None else rules.second
    # The record does not say how many shares voted, so only a quorum of heads can be checked.
    if quorum.of in (None, "heads") and quorum.quorum.met(record["voted"], record["people"]):
        return Refusal("item-again", "the first vote on this item did not fail because too few people voted.")
    if body.deadline < first.deadline + 1000 * rules.second.after:
        return Refusal(
            "item-early", f"the second vote has to end at least {rules.second.after} seconds after the first."
        )
    return None


def count_needed_callers(caller: Membership, link: BranchEpoch, charter: Charter) -> int:
    """Return how many people have to call an assembly: a tenth of the voters, or fewer
    if the caller can open ballots.
    """
    voters = sum(member.has_vote for member in link.members.values())
    needed = min(MAX_SUPPORTERS, -(-voters // 10))
    openers = link.offices.get(charter.ballots.openers, ())
    return needed if openers and caller not in openers else min(needed, charter.ballots.supporters)


def _is_quorum(tellers: Collection[bytes], link: BranchEpoch) -> bool:
    """Return whether all these keys belong to tellers of the epoch `link`, and are enough for a quorum."""
    return len(tellers) >= TELLER_PROFILES[link.profile].q and set(tellers) <= {teller.key for teller in link.tellers}


_NO_ASSEMBLIES: Final = Refusal("assembly-rules", "this council's charter does not allow assemblies.")
_OTHER_RULES: Final = Refusal("call-rules", "the invitation is for another version of the rules than the council has.")
_NO_MEMBER: Final = Refusal("voice", "only a member's own device can sign this.")
