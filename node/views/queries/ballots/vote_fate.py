"""Decide what has become of a voter's last answer. Pages, commands and programs all show this one verdict."""

from collections.abc import Mapping, Sequence
from fractions import Fraction
from functools import cached_property
from typing import NamedTuple

from node.engine.councils.visitor_view import CouncilSource
from node.formats.documents.instruction_text import describe_instruction
from node.views.messages.ballots.shown_question import build_shown_question
from node.views.messages.people import PeopleNames
from node.views.queries.ballots.ballot_results import find_counted_votes
from node.views.queries.ballots.ballot_states import Standing, find_standing
from node.views.queries.ballots.revoked_devices import list_revoked_devices
from node.views.queries.federation.seat_votes import SeatVotes, list_replaceable_votes
from node.views.queries.last_answers import MAX_NAMED_ANSWERS, is_clearly_later, list_last_votes
from node.views.schemas.fates import Fate, LastAnswer, VoidReason
from protocol.council.assembly.item_ballot import ItemBallot, ProxyVote
from protocol.council.council import Council
from protocol.council.voting.ballot import Ballot
from protocol.ids import Membership, format_operation_id
from protocol.light_client.instruction import Instruction
from protocol.tellers.ballot_close import CastVote, choose_casts


class _Verdict(NamedTuple):
    """The fields of `LastAnswer` before they are formatted. is_unsettled: whether she should answer again."""

    fate: Fate
    answer: CastVote
    standing: CastVote | None = None
    is_unsettled: bool = False
    why: VoidReason | None = None
    instruction: Instruction | None = None


class BallotFacts:
    """What the fates of all votes in one ballot depend on. It is valid until the council or the time changes."""

    def __init__(self, service: CouncilSource, council: Council, ballot: Ballot) -> None:
        self.service = service
        self.council = council
        self.ballot = ballot
        self.roll = ballot.roll
        self.revoked = list_revoked_devices(council, ballot)
        self.counted = find_counted_votes(ballot)
        self.is_sealed = ballot.secret or ballot.body.hidden
        self.needed = ballot.profile.q

    @cached_property
    def standing(self) -> Standing:
        """Where the ballot stands."""
        return find_standing(self.service, self.council, self.ballot)

    @property
    def has_lapsed(self) -> bool:
        """Whether the ballot decides nothing, whatever its votes say."""
        return self.standing.phase == "failed"

    @property
    def takes_votes(self) -> bool:
        """Whether a vote that is cast now can count."""
        return self.standing.takes_votes

    @cached_property
    def names(self) -> PeopleNames:
        """The names of the council's members."""
        return PeopleNames(self.service, self.council)

    @cached_property
    def seats(self) -> SeatVotes:
        """The votes of the member councils."""
        return SeatVotes(self.service, self.council, self.ballot, self.names)

    @cached_property
    def assembly_votes(self) -> Mapping[bytes, CastVote]:
        """Member -> her own or her proxy's vote that counts, as it was signed. Empty if no proxy has voted."""
        ballot = self.ballot
        if not isinstance(ballot, ItemBallot) or not ballot.proxy_votes:
            return {}
        if self.counted is not None:
            return {vote.voter: ballot.cast(vote.id) for vote in self.counted.values()}
        valid = {id for id in (*ballot.list_votes(), *ballot.proxies.kept) if not self.is_void(ballot.cast(id))}
        votes = ballot.choose(valid, {ballot.place(who): member for who, member in self.roll.items()}, None)
        return {ballot.now(Membership(vote.voter)): ballot.cast(vote.id) for vote in votes}

    def select_present(self, voter: Membership, votes: Sequence[CastVote]) -> Sequence[CastVote]:
        """Return a person's votes as they are, and of a seat's only those that its present delegate signed."""
        if not votes or voter not in self.roll or self.roll[voter].seat is None:
            return votes
        key = self.seats.find_delegate_key(voter)
        return [vote for vote in votes if vote.device == key]

    def is_void(self, vote: CastVote) -> bool:
        """Return whether a vote does not count because its device was removed, or its signer left."""
        removal = self.revoked.get((vote.voter, vote.device))
        if removal is None or vote.id in (self.counted or ()):
            return False
        first = self.ballot.instances[0]
        if removal not in self.council.box.revocations or self.council.time_of(removal) < first.deadline:
            return True
        # A revocation during an extension spares the votes that were there at the first deadline.
        return len({close.teller for close in first.closes.values() if vote.id in close.casts}) < self.needed

    def is_received(self, vote: CastVote) -> bool:
        """Return whether so many tellers have confirmed a vote that dishonest ones cannot leave it out."""
        return len(self.ballot.seen.get(vote.id, ())) >= self.needed


def find_vote_fate(facts: BallotFacts, voter: Membership, votes: Sequence[CastVote]) -> Fate | None:
    """Return only the `fate` of `build_last_answer`, which is faster."""
    verdict = _judge_voter(facts, voter, votes)
    return None if verdict is None else verdict.fate


def build_last_answer(facts: BallotFacts, voter: Membership, votes: Sequence[CastVote]) -> LastAnswer | None:
    """Return what became of a voter's last answer, or else of her proxy's vote that counts. None if there is neither.

    votes: all her own votes. For a seat, those of one delegate's key.
    """
    if (verdict := _judge_voter(facts, voter, votes)) is None:
        return None
    member = facts.roll.get(voter)
    replaced = list_replaceable_votes(facts.ballot, voter) if member and member.seat else votes
    has_revision = all(vote.revision + 1 < facts.ballot.share for vote in replaced if vote.voter == voter)
    return _format_verdict(facts, verdict, voter, has_revision)


def build_proxy_answer(facts: BallotFacts, owner: Membership, proxy: Membership) -> LastAnswer | None:
    """Return what became of the last vote that `proxy` cast for `owner` at an assembly. None if she cast none."""
    if not (votes := list_proxy_votes(facts.ballot, owner, proxy)):
        return None
    verdict = _judge(facts, votes)
    standing = facts.assembly_votes.get(owner)
    if verdict.fate != "lapsed" and standing not in votes:
        if standing is not None and not isinstance(standing, ProxyVote):
            verdict = _Verdict("void", verdict.answer, standing, why="owner")
        elif not _is_appointed(facts, owner, proxy) or _is_eligible(facts, votes):
            verdict = _Verdict("void", verdict.answer, standing, why="proxy")
    return _format_verdict(facts, verdict, proxy, all(vote.revision + 1 < facts.ballot.proxy_share for vote in votes))


def list_proxy_votes(ballot: Ballot, owner: Membership, proxy: Membership) -> list[CastVote]:
    """List all votes that `proxy` cast for `owner`. Both are present memberships."""
    votes = ballot.proxy_votes.values() if isinstance(ballot, ItemBallot) else ()
    return [vote for vote in votes if ballot.now(vote.owner) == owner and ballot.now(Membership(vote.voter)) == proxy]


def list_settling_needs(council: Council, ballot: Ballot, votes: Sequence[CastVote]) -> list[bytes]:
    """Return what the next vote after `votes` has to build on, so that its voter is not asked again.

    These are her last votes, and the removals of their devices. The log's heads are not enough: others can write more
    of those than an operation can name.
    """
    revoked = list_revoked_devices(council, ballot) if votes else {}
    removals = sorted({revoked[key] for vote in votes if (key := (vote.voter, vote.device)) in revoked})
    last = list_last_votes(council, [vote for vote in votes if (vote.voter, vote.device) not in revoked])
    return [*removals, *(vote.id for vote in last)][:MAX_NAMED_ANSWERS]


def has_lost_mandate(facts: BallotFacts, vote: CastVote) -> bool:
    """Return whether the log of a delegate's own council is here, is ahead of the parent, and has ended the mandate."""
    link = facts.council.head.seats.get(facts.ballot.now(Membership(vote.voter)))
    if link is None or (child := facts.service.councils.get(link.council)) is None or child.head.number <= link.number:
        return False
    mandate = child.head.mandates.get(facts.council.id)
    return mandate is None or vote.device != mandate.delegates[0][1]


def _is_appointed(facts: BallotFacts, owner: Membership, proxy: Membership) -> bool:
    ballot = facts.ballot
    assert isinstance(ballot, ItemBallot)
    valid = [id for id, appointment in ballot.proxies.kept.items() if not facts.is_void(appointment)]
    appointments = ballot.group_by_owner(valid)[0].get(ballot.place(owner))
    return (
        owner in facts.roll and appointments is not None and ballot.find_holder(appointments[0]) == ballot.place(proxy)
    )


def _is_eligible(facts: BallotFacts, votes: Sequence[CastVote]) -> bool:
    """Return whether any of these votes is valid and, after the count, was on time."""
    listed = facts.ballot.listed()
    return any(not facts.is_void(vote) if listed is None else vote.id in listed for vote in votes)


def _judge_voter(facts: BallotFacts, voter: Membership, votes: Sequence[CastVote]) -> _Verdict | None:
    if not votes:
        by_proxy = facts.assembly_votes.get(voter)
        return None if by_proxy is None else _judge(facts, [by_proxy])
    if facts.has_lapsed:
        return _judge(facts, votes)
    if (member := facts.roll.get(voter)) is None:
        return _Verdict("void", choose_casts(votes)[0], why="left")
    if member.seat is not None:
        return _judge_delegate(facts, voter, votes)
    verdict = _judge(facts, votes)
    return verdict if verdict.standing else verdict._replace(standing=facts.assembly_votes.get(voter))


def _judge_delegate(facts: BallotFacts, seat: Membership, votes: Sequence[CastVote]) -> _Verdict:
    last = list_last_votes(facts.council, votes)
    if votes[0].device != facts.seats.find_delegate_key(seat):
        return _Verdict("void", last[0], why="term")
    instruction = facts.seats.find_instructions(seat).binding
    if instruction is not None and instruction.split:
        if against := [vote for vote in last if instruction.split != ((Fraction(1), vote.choice),)]:
            return _Verdict("instructed", against[0], instruction=instruction)
        return _judge_clear(facts, choose_casts(last)[0])
    allowed = [vote for vote in votes if instruction is None or vote.choice in instruction.allowed]
    verdict = _judge(facts, votes, allowed)
    if verdict.answer not in allowed:
        return verdict._replace(fate="instructed", why=None, instruction=instruction)
    if verdict.fate == "confirmed" and has_lost_mandate(facts, verdict.answer):
        return verdict._replace(fate="sent")  # It depends on whether the tellers hear of the recall in time.
    return verdict


def _judge(facts: BallotFacts, votes: Sequence[CastVote], allowed: Sequence[CastVote] | None = None) -> _Verdict:
    """Judge one signer's votes for one voter. allowed: those that no instruction rules out; None for all."""
    council = facts.council
    counted = facts.counted
    if facts.has_lapsed:
        return _Verdict("lapsed", list_last_votes(council, votes)[0])
    valid = [vote for vote in (votes if allowed is None else allowed) if not facts.is_void(vote)]
    candidates = valid if counted is None else [vote for vote in valid if vote.id in counted]
    if candidates and len(votes) == 1:
        return _judge_clear(facts, votes[0])
    standing = choose_casts(candidates)[0] if candidates else None
    last = list_last_votes(council, _drop_disowned(facts, votes, choose_casts(valid)[0]) if valid else votes)
    rivals = [vote for vote in last if vote is not standing]
    # Sealed votes always differ, so that a request reveals nothing about them.
    if standing is not None and not facts.is_sealed:
        rivals = [vote for vote in rivals if vote.choice != standing.choice]
    if standing is not None and not rivals:
        return _judge_clear(facts, standing)
    is_unsettled = not (
        standing and standing in last and is_clearly_later(council, standing.id, (one.id for one in rivals))
    )
    rival = next((vote for vote in rivals if vote in valid), None)
    if rival is None:
        has_left = facts.ballot.now(Membership(rivals[0].voter)) not in council.head.members
        return _Verdict("void", rivals[0], standing, is_unsettled, "left" if has_left else "device")
    if standing is not None and (counted is None or choose_casts([standing, rival])[0] is standing):
        return _Verdict("crossed", rival, standing, is_unsettled)
    return _Verdict("omitted" if facts.is_received(rival) else "late", rival, standing)


def _judge_clear(facts: BallotFacts, vote: CastVote) -> _Verdict:
    if facts.counted is not None:
        return _Verdict("counted", vote, vote)
    if facts.is_received(vote):
        return _Verdict("confirmed", vote, vote)
    return _Verdict("sent", vote, vote)


def _drop_disowned(facts: BallotFacts, votes: Sequence[CastVote], best: CastVote) -> Sequence[CastVote]:
    """Leave out the votes of devices on whose removal `best` builds. A thief could otherwise keep her answering."""
    if not facts.revoked:
        return votes
    removals = {vote.id: facts.revoked[vote.voter, vote.device] for vote in votes if facts.is_void(vote)}
    known = {id for id in set(removals.values()) if facts.council.dag.builds_on(best.id, [id])}
    return [vote for vote in votes if removals.get(vote.id) not in known]


def _format_verdict(facts: BallotFacts, verdict: _Verdict, reader: Membership, has_revision: bool) -> LastAnswer:
    standing = verdict.standing
    instruction = verdict.instruction
    ballot = facts.ballot
    decided = None
    if instruction is not None and instruction.split:
        decided = describe_instruction(build_shown_question(facts.names, ballot), instruction)
    can_change = has_revision and facts.takes_votes and verdict.why in (None, "device") and decided is None
    signer = ballot.now(Membership(standing.voter)) if isinstance(standing, ProxyVote) else reader
    return LastAnswer(
        fate=verdict.fate,
        operation=format_operation_id(verdict.answer.id),
        choice=None if facts.is_sealed else verdict.answer.choice,
        standing=None if standing is None else format_operation_id(standing.id),
        standing_choice=None if standing is None or facts.is_sealed else standing.choice,
        received=standing is not None and facts.is_received(standing),
        asked=verdict.is_unsettled and can_change,
        can_change=can_change,
        why=verdict.why,
        proxy=None if signer == reader else facts.names.person(signer).name,
        council=None if instruction is None else facts.names.person(reader).name,
        instruction=decided,
    )
