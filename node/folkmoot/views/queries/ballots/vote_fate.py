"""Decide what has become of a voter's last answer. Pages, commands and programs all show this one verdict."""

from collections.abc import Mapping, Sequence
from fractions import Fraction
from functools import cached_property
from typing import NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.documents.instruction_text import describe_instruction
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_results import find_counted_votes
from folkmoot.views.queries.ballots.ballot_states import Standing, find_standing
from folkmoot.views.queries.ballots.revoked_devices import list_revoked_devices
from folkmoot.views.queries.federation.seat_votes import SeatVotes, list_replaceable_votes
from folkmoot.views.queries.federation.shared_votes import build_shared_vote
from folkmoot.views.queries.last_answers import MAX_NAMED_ANSWERS, is_clearly_later, list_last_votes
from folkmoot.views.schemas.fates import Fate, LastAnswer, VoidReason
from folkmoot_protocol.council.assembly.item_ballot import ItemBallot, ProxyVote
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.membership.roll import Member
from folkmoot_protocol.council.teller_tasks.proposed_closes import has_overtime
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership, format_operation_id
from folkmoot_protocol.light_client.instruction import Instruction
from folkmoot_protocol.tellers.ballot_close import CastVote, choose_casts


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
    def newcomers(self) -> Mapping[Membership, Member]:
        """The result of `find_confirmed_newcomers`."""
        return find_confirmed_newcomers(self.council, self.ballot)

    def find_absence(self, who: Membership) -> VoidReason | None:
        """Return why the ballot does not ask a person, `left` or `roll`. None if it does."""
        if who in self.roll or who in self.newcomers:
            return None
        comings = self.ballot.comings
        was_asked = comings is not None and self.ballot.place(who) in comings.roll
        return "left" if was_asked or who not in self.council.head.members else "roll"

    def find_void_cause(self, vote: CastVote) -> VoidReason:
        """Return `device` or `left` for a vote that `is_void`. Leaving after the ballot does not change the cause."""
        removal = self.revoked.get((vote.voter, vote.device))
        ballot_box = self.council.ballot_box
        return "device" if removal in ballot_box.revocations or removal in ballot_box.rekeyed else "left"

    @cached_property
    def assembly_votes(self) -> Mapping[bytes, CastVote]:
        """Member -> her own or her proxy's vote that counts, as it was signed. Empty if no proxy has voted."""
        ballot = self.ballot
        if not isinstance(ballot, ItemBallot) or not ballot.proxy_votes:
            return {}
        if self.counted is not None:
            return {vote.voter: ballot.cast(vote.id) for vote in self.counted.values()}
        valid = {id for id in (*ballot.list_votes(), *ballot.proxies.kept) if not self.is_void(ballot.cast(id))}
        asked = {**self.roll, **self.newcomers}
        votes = ballot.choose(valid, {ballot.place(who): member for who, member in asked.items()}, None)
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
        if removal not in self.council.ballot_box.revocations or self.council.time_of(removal) < first.deadline:
            return True
        if self.ballot.secret and (listed := self.ballot.listed()) is not None:
            return vote.id not in listed  # The first closes of a secret ballot also list backdated votes.
        # A revocation in overtime or during an extension spares the votes that were there at the first deadline.
        if has_overtime(self.ballot) and self.council.time_of(vote.id) >= first.deadline:
            return True
        if not first.closes:
            return False
        return len({close.teller for close in first.closes.values() if vote.id in close.casts}) < self.needed

    def is_received(self, vote: CastVote) -> bool:
        """Return whether so many tellers have confirmed a vote that dishonest ones cannot leave it out."""
        return len(self.ballot.seen.get(vote.id, ())) >= self.needed


def find_confirmed_newcomers(council: Council, ballot: Ballot) -> dict[Membership, Member]:
    """Return the new members who are not on a ballot's roll, although an honest teller has confirmed a vote for them.

    A further acceptance can move the ballot's beginning to before their admission. Tellers stand by their receipts.
    """
    members = council.head.members
    if ballot.comings is None or not (others := members.keys() - ballot.roll.keys()):
        return {}
    proxy_votes = ballot.proxy_votes if isinstance(ballot, ItemBallot) else {}
    owners = {id: Membership(vote.voter) for id, vote in ballot.casts.items()}
    owners |= {id: vote.owner for id, vote in proxy_votes.items()}
    confirmed = {
        ballot.now(owner)
        for id, owner in owners.items()
        if owner not in ballot.comings.roll and len(ballot.seen.get(id, ())) > ballot.profile.f
    }
    return {who: members[who] for who in sorted(others & confirmed) if ballot.place(who) not in ballot.comings.roll}


def map_newcomer_answers(service: CouncilSource, council: Council, ballot: Ballot) -> dict[str, LastAnswer]:
    """Return `BallotAnswer.newcomers`."""
    if not (newcomers := find_confirmed_newcomers(council, ballot)):
        return {}
    facts = BallotFacts(service, council, ballot)
    answers = {who: build_last_answer(facts, who, ballot.own(who)) for who in newcomers}
    return {format_operation_id(who): last for who, last in answers.items() if last is not None}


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
    return _format_verdict(facts, verdict, voter, has_revision and member is not None)


def build_proxy_answer(facts: BallotFacts, owner: Membership, proxy: Membership) -> LastAnswer | None:
    """Return what became of the last vote that `proxy` cast for `owner` at an assembly. None if she cast none."""
    if not (votes := list_proxy_votes(facts.ballot, owner, proxy)):
        return None
    verdict = _judge(facts, votes)
    standing = facts.assembly_votes.get(owner)
    if verdict.fate != "lapsed" and standing not in votes:
        if standing is not None and not isinstance(standing, ProxyVote):
            verdict = _Verdict("void", verdict.answer, standing, why="owner")
        elif (why := _find_proxy_fault(facts, owner, proxy, votes)) is not None:
            verdict = _Verdict("void", verdict.answer, standing, why=why)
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


def _find_proxy_fault(
    facts: BallotFacts, owner: Membership, proxy: Membership, votes: Sequence[CastVote]
) -> VoidReason | None:
    """Return what keeps `proxy` from voting for `owner`, or None if the log shows nothing that does."""
    ballot = facts.ballot
    assert isinstance(ballot, ItemBallot)
    if (absence := facts.find_absence(owner)) is not None:
        return "proxy" if absence == "left" else "owner-roll"
    if not _is_appointed(facts, owner, proxy, votes):
        return "proxy"
    if not ballot.is_without_shares(ballot.place(proxy)) and (absence := facts.find_absence(proxy)) is not None:
        return absence
    signers = [vote.voter for vote in facts.assembly_votes.values() if isinstance(vote, ProxyVote)]
    used = sum(ballot.now(Membership(signer)) == proxy for signer in signers)
    limit = 0 if ballot.assembly is None else ballot.assembly.proxies
    return "proxy" if used >= limit and _is_eligible(facts, votes) else None


def _is_appointed(facts: BallotFacts, owner: Membership, proxy: Membership, votes: Sequence[CastVote]) -> bool:
    ballot = facts.ballot
    assert isinstance(ballot, ItemBallot)
    valid = {id for id, appointment in ballot.proxies.kept.items() if not facts.is_void(appointment)}
    if (listed := ballot.listed()) is not None:
        # The tellers may have left her appointment out. A change that they did not list explains nothing.
        dag = facts.council.dag
        valid &= {dag.ids[dep] for vote in votes for dep in dag.deps(dag.rows[vote.id])}
        valid |= listed
    appointments = ballot.group_by_owner(valid)[0].get(ballot.place(owner))
    return appointments is not None and ballot.find_holder(appointments[0]) == ballot.place(proxy)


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
    if (absence := facts.find_absence(voter)) is not None:
        return _Verdict("void", choose_casts(votes)[0], why=absence)
    if voter in facts.roll and facts.roll[voter].seat is not None:
        return _judge_delegate(facts, voter, votes)
    verdict = _judge(facts, votes)
    return verdict if verdict.standing else verdict._replace(standing=facts.assembly_votes.get(voter))


def _judge_delegate(facts: BallotFacts, seat: Membership, votes: Sequence[CastVote]) -> _Verdict:
    last = list_last_votes(facts.council, votes)
    if votes[0].device != facts.seats.find_delegate_key(seat):
        return _Verdict("void", last[0], why="term")
    instruction = facts.seats.find_instructions(seat).binding
    if instruction is not None and instruction.is_tally:
        return _Verdict("shared", last[0], instruction=instruction)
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
        return _Verdict("void", rivals[0], standing, is_unsettled, facts.find_void_cause(rivals[0]))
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
    shared = None
    if instruction is not None and instruction.split:
        question = build_shown_question(facts.names, ballot)
        shared = build_shared_vote(ballot, question, instruction)
        decided = None if shared else describe_instruction(question, instruction)
    is_lead = instruction is not None and instruction.is_lead and shared is None
    is_free = (decided is None and shared is None) or is_lead  # A lead can still end.
    can_change = has_revision and facts.takes_votes and verdict.why in (None, "device") and is_free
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
        is_lead=is_lead,
        shared=shared,
    )
