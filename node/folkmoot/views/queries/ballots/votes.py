"""Votes as the API shows them: who voted what, the state of each vote, and who signed two contradictory things."""

from collections.abc import Iterable, Iterator
from typing import Literal
from weakref import WeakKeyDictionary

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.parsing.choice import format_choice
from folkmoot.views.messages.ballots.paper_votes import find_helper
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.messages.people import PeopleNames, short_key
from folkmoot.views.queries.ballots.ballot_results import build_ballot_result, read_choice
from folkmoot.views.queries.ballots.proxies import list_represented_voters
from folkmoot.views.queries.ballots.revoked_devices import list_revoked_devices
from folkmoot.views.queries.ballots.strongly_affected import map_unseen_annotations
from folkmoot.views.queries.ballots.vote_fate import BallotFacts, build_last_answer
from folkmoot.views.schemas.ballots import State, VoterAnswer
from folkmoot.views.schemas.fates import LastAnswer
from folkmoot.views.schemas.votes import CastAnswer, EquivocationAnswer
from folkmoot_protocol.council.assembly.item_ballot import ItemBallot, ProxyVote
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballots import CastBody
from folkmoot_protocol.council.operations.kinds import parse_body
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import Membership, format_did_key, format_operation_id
from folkmoot_protocol.tellers.ballot_close import CastVote, choose_casts
from folkmoot_protocol.tellers.ballot_question import BallotQuestion

_REASON_INDEXES: "WeakKeyDictionary[Council, dict[bytes, int | None]]" = WeakKeyDictionary()
"""Vote -> the index of the attachment with its reason, if it has one. The text is not cached: it can be erased."""


def list_votes(
    service: CouncilSource,
    council: Council,
    names: PeopleNames,
    ballot: Ballot,
    state: State,
    only: bytes | None = None,
) -> list[VoterAnswer]:
    """List everyone who may vote in a ballot, by name, with the vote that counts or else their latest one.

    only: a membership, to list just this voter.
    """
    facts = BallotFacts(service, council, ballot)
    counted = facts.counted
    proxy_votes = ballot.proxy_votes if isinstance(ballot, ItemBallot) else {}
    result = build_ballot_result(service, council, ballot)
    class_of = {} if ballot.drawn else {id: name for name, members in ballot.division.items() for id in members}
    answers = []
    by_voter = {cast.voter: cast for cast in (counted or {}).values() if cast.id in proxy_votes}
    suffix = ", final" if result is not None and result.beyond_recall else ""
    certified = None if result is None else f"{result.certified}{suffix}"
    roll = ballot.roll
    question = build_shown_question(names, ballot)
    own_votes = map_own_votes(ballot, [id for id in roll if only in (None, id)])
    unseen = map_unseen_annotations(council, ballot) if state == "open" else {}
    for membership, casts in own_votes.items():
        seat = roll[membership].seat
        place = ballot.place(membership)
        shown = None
        present = facts.select_present(membership, casts)
        last = build_last_answer(facts, membership, present)
        if counted is not None:
            shown = next((counted[cast.id] for cast in casts if cast.id in counted), None)
            shown = shown or by_voter.get(ballot.now(membership))  # At an assembly, a proxy may have cast it.
        if shown is None:
            candidates = [cast for cast in present if not facts.is_void(cast)] or present
            shown = next(iter(choose_casts(candidates) if len(candidates) > 1 else candidates), None)
        answers.append(
            VoterAnswer(
                voter=names.person(membership),
                in_class=class_of.get(place),
                weight=str(ballot.weight(place)),
                cast=None if shown is None else _build_vote(facts, names, question, shown, state, certified, last),
                earlier=max(0, len(casts) - 1),
                seat=None if seat is None else facts.seats.build(membership, casts),
                unheard=[names.person(annotation.author) for annotation in unseen.get(membership, ())],
                last=last,
            )
        )
    return sorted(answers, key=lambda vote: (vote.voter.name.casefold(), vote.voter.membership or ""))


def map_own_votes(ballot: Ballot, members: Iterable[Membership]) -> dict[Membership, list[CastVote]]:
    """Return `ballot.own(member)` for each of `members`, in one pass over the votes."""
    by_voter: dict[bytes, list[CastVote]] = {}
    for cast in ballot.casts.values():
        by_voter.setdefault(cast.voter, []).append(cast)
    if ballot.comings is None:
        return {who: by_voter.get(who, []) for who in members}
    return {who: next(filter(None, map(by_voter.get, ballot.comings.memberships(who))), []) for who in members}


def _build_vote(
    facts: BallotFacts,
    names: PeopleNames,
    question: BallotQuestion,
    cast: CastVote,
    state: State,
    certified: str | None,
    last: LastAnswer | None,
) -> CastAnswer:
    service = facts.service
    council = facts.council
    ballot = facts.ballot
    counted = facts.counted
    is_revoked = facts.is_void(cast)
    choice = read_choice(ballot, cast)
    helper = find_helper(service, council, cast.id, cast.voter)
    return CastAnswer(
        cast=format_operation_id(cast.id),
        time=council.time_of(cast.id),
        revision=cast.revision,
        choice=choice,
        words=None if choice is None else format_choice(question, choice),
        reason=find_vote_reason(service, council, cast.id),
        seen=len(ballot.seen.get(cast.id, ())),
        counted=None if counted is None else cast.id in counted,
        stands=_describe_vote_state(facts, cast, state, certified, last),
        device=format_did_key(cast.device),
        lost=is_revoked and state in ("waiting", "open"),
        left=is_revoked and facts.find_void_cause(cast) == "left",
        paper=None if helper is None else names.person(helper),
        proxy=names.person(ballot.now(Membership(ballot.cast(cast.id).voter))) if isinstance(cast, ProxyVote) else None,
        fate=None if last is None else last.fate,
    )


def find_vote_reason(service: CouncilSource, council: Council, cast: bytes) -> str | None:
    """Return the reason that a voter gave with the vote `cast`. None if there is none, or it is not here."""
    indexes = _REASON_INDEXES.setdefault(council, {})
    if cast not in indexes:
        envelope = service.find_envelope(council.id, cast)
        if envelope is None:
            return None
        try:
            body = parse_body(envelope.operation)
        except Malformed:
            return None
        indexes[cast] = body.reason if isinstance(body, CastBody) else None
    return attachment_text(service, council, cast, indexes[cast])


def count_voters(council: Council, ballot: Ballot) -> int:
    """Return how many of those who are asked have voted. Member councils that have decided how to vote count too."""
    compliance = ballot.obedience()
    instructed = sum(compliance[seat].counted is not None for seat in compliance.keys() & ballot.roll.keys())
    return len(list_answered(council, ballot).difference(compliance)) + instructed


def list_answered(council: Council, ballot: Ballot) -> set[Membership]:
    """Return those who are asked and have voted, in person or through their proxy."""
    roll = ballot.roll.keys()
    revoked = list_revoked_devices(council, ballot)
    signers = {Membership(cast.voter) for cast in ballot.casts.values() if (cast.voter, cast.device) not in revoked}
    former = signers.difference(council.head.members)
    voters = (signers - former | set(map(ballot.now, former))) & roll
    if isinstance(ballot, ItemBallot):
        voters |= {ballot.now(id) for id in list_represented_voters(council, ballot)} & roll
    return voters


def _describe_uncounted_vote(facts: BallotFacts, cast: CastVote, last: LastAnswer | None) -> str:
    if facts.is_void(cast):
        if facts.find_void_cause(cast) == "left":
            return "not counted: the voter has left"
        return "not counted: its device was removed before the deadline"
    if last is not None and last.shared is not None:
        return "not counted: the council's vote was shared among its members' answers"
    if last is not None and last.fate in ("instructed", "counted"):
        return "not counted: the council's instruction takes precedence"
    if facts.is_received(cast):
        return "not counted: the tellers confirmed it, but left it out"
    return "not counted: too few tellers received it on time"


def _describe_vote_state(
    facts: BallotFacts, cast: CastVote, state: State, certified: str | None, last: LastAnswer | None
) -> str:
    """Describe the state of a vote for its voter, such as `received by 3 of 4 tellers on time`.

    state: the state of the ballot.
    certified: the text that describes the tellers' signatures; None until enough of them have signed the result.
    """
    ballot = facts.ballot
    counted = facts.counted
    is_revoked = facts.is_void(cast)
    n = ballot.profile.n
    if counted is not None and certified is not None:
        if cast.id in counted:
            return certified
        if certified.startswith(("certified lapsed", "certified withdrawn")):
            return certified
        return _describe_uncounted_vote(facts, cast, last)
    seen = len(ballot.seen.get(cast.id, ()))
    receipt = f"received by {seen} of {n} tellers on time" if seen else "cast"
    if state == "declined":
        return "without effect: the tellers did not accept the ballot"
    if is_revoked and facts.find_void_cause(cast) == "left":
        return "without effect: the voter has left"
    if is_revoked:
        return f"from a device that was removed: {'it does not count' if state == 'closed' else 'vote again'}"
    if state != "closed":
        return receipt
    closes = ballot.current.closes.values()
    listed = len({close.teller for close in closes if cast.id in close.casts})
    closed = len({close.teller for close in closes})
    if listed:
        return f"closed, listed by {listed} of {closed} tellers"
    if closed and not seen:
        return "closed: no teller received it on time, as far as known"
    return f"closed; {receipt}" if seen else "closed; it is not known yet whether a teller received it on time"


def list_teller_equivocations(
    ballot: Ballot,
) -> Iterator[tuple[bytes, Literal["close", "agreement"], tuple[bytes, ...]]]:
    """Yield the tellers that signed two contradictory things about a ballot, such as two lists of votes.

    Each comes as its key, the step in which it did so (`close` for its list of votes, `agreement` for the tellers'
    agreement on the result), and the operations that prove it.
    """
    for instance in ballot.instances:
        by_teller: dict[bytes, list[bytes]] = {}
        for id, close in sorted(instance.closes.items()):
            by_teller.setdefault(close.teller, []).append(id)
        for teller, ids in sorted(by_teller.items()):
            if len(ids) > 1:
                yield teller, "close", tuple(ids)
        for teller, proof in sorted(instance.agreement.equivocators().items()):
            yield teller, "agreement", proof


def list_equivocations(names: PeopleNames, ballot: Ballot) -> Iterator[EquivocationAnswer]:
    """Describe the voters and tellers who signed two contradictory things about a ballot, such as two votes at once."""
    for (device, revision), casts in ballot.equivocations().items():
        name = names.person(ballot.casts[casts[0]].voter).name
        yield EquivocationAnswer(
            who=name,
            key=format_did_key(device),
            what="cast",
            words=f"{name} signed {len(casts)} votes with the number {revision}, perhaps on two devices; at most one counts",
            operations=[format_operation_id(cast) for cast in casts],
        )
    descriptions = {
        "close": "signed two different lists of votes",
        "agreement": "contradicted itself in one round of the count",
    }
    for teller, step, ids in list_teller_equivocations(ballot):
        name = f"teller {short_key(format_did_key(teller))}"
        yield EquivocationAnswer(
            who=name,
            key=format_did_key(teller),
            what=step,
            words=f"{name} {descriptions[step]}; it still counts once",
            operations=[format_operation_id(id) for id in ids],
        )
