"""Votes as the API shows them: who voted what, the state of each vote, and who signed two contradictory things."""

from collections.abc import Container, Iterator
from typing import Any, Literal

from node.api.messages.attachments import attachment_text
from node.api.messages.paper_votes import find_helper
from node.api.messages.people import PeopleNames, short_key
from node.api.queries.ballot_results import build_ballot_result, find_counted_votes
from node.api.queries.proxies import list_represented_voters
from node.api.queries.seat_votes import build_seat_vote, find_delegate_key
from node.api.queries.strongly_affected import list_unseen_annotations
from node.api.schemas.ballots import State, VoterAnswer
from node.api.schemas.votes import CastAnswer, EquivocationAnswer
from node.councils.council_service import CouncilService
from node.parsing.choice import format_choice
from node.parsing.pledges import get_ballot_question
from protocol.council.assembly.item_ballot import ItemBallot
from protocol.council.council import Council
from protocol.council.epoch.transition import is_revocation_signed
from protocol.council.operations.ballots import CastBody
from protocol.council.operations.kinds import parse_body
from protocol.council.voting.ballot import Ballot
from protocol.errors import Malformed
from protocol.ids import Membership, format_did_key, format_operation_id
from protocol.log.operation import Envelope
from protocol.tellers.ballot_close import CastVote, choose_casts


def list_votes(
    service: CouncilService,
    council: Council,
    names: PeopleNames,
    ballot: Ballot,
    state: State,
    only: bytes | None = None,
) -> list[VoterAnswer]:
    """List everyone who may vote in a ballot, by name, with the vote that counts or else their latest one.

    only: a membership, to list just this voter.
    """
    counting = find_counted_votes(ballot)
    answer = build_ballot_result(service, council, ballot)
    place = {} if ballot.drawn else {m: name for name, members in ballot.division.items() for m in members}
    void = list_revoked_devices(council, ballot)
    out = []
    for membership in (one for one in ballot.roll if only in (None, one)):
        mine = ballot.own(membership)
        good = [cast for cast in mine if (cast.voter, cast.device) not in void]
        seat = ballot.roll[membership].seat
        shown = next((counting[cast.id] for cast in mine if counting is not None and cast.id in counting), None)
        if shown is None:
            speaks = None if seat is None else find_delegate_key(council, ballot, membership)
            shown = next(
                iter(choose_casts(cast for cast in good or mine if seat is None or cast.device == speaks)), None
            )
        recall = ", final" if answer is not None and answer.beyond_recall else ""
        certified = None if answer is None else f"{answer.certified}{recall}"
        out.append(
            VoterAnswer(
                voter=names.person(membership),
                in_class=place.get(ballot.place(membership)),
                weight=str(ballot.weight(ballot.place(membership))),
                cast=None
                if shown is None
                else _build_vote(service, council, names, ballot, shown, state, counting, certified, void),
                earlier=max(0, len(mine) - 1),
                seat=None if seat is None else build_seat_vote(service, council, ballot, membership),
                unheard=[
                    names.person(annotation.author)
                    for annotation in list_unseen_annotations(council, ballot, membership)
                ]
                if state == "open"
                else [],
            )
        )
    return sorted(out, key=lambda vote: (vote.voter.name.casefold(), vote.voter.membership or ""))


def _build_vote(
    service: CouncilService,
    council: Council,
    names: PeopleNames,
    ballot: Ballot,
    cast: CastVote,
    state: State,
    counting: dict[bytes, CastVote] | None,
    certified: str | None,
    void: Container[tuple[bytes, bytes]],
) -> CastAnswer:
    gone = (cast.voter, cast.device) in void
    question = get_ballot_question(ballot.body, ballot.charter)
    choice: Any = ballot.opened.get(cast.id) if ballot.body.hidden else cast.choice
    envelope = service.find_envelope(council.id, cast.id)
    with_help = find_helper(service, council, cast.id, cast.voter)
    return CastAnswer(
        cast=format_operation_id(cast.id),
        time=0 if envelope is None else envelope.operation.time,
        revision=cast.revision,
        choice=choice,
        words=None if choice is None else format_choice(question, choice),
        reason=None if envelope is None else _get_reason(service, council, envelope),
        seen=len(ballot.seen.get(cast.id, ())),
        counted=None if counting is None else cast.id in counting,
        stands=_describe_vote_state(ballot, cast, state, counting, certified, gone=gone),
        device=format_did_key(cast.device),
        lost=gone and state in ("waiting", "open"),
        left=gone and cast.voter not in council.head.members,
        paper=None if with_help is None else names.person(with_help),
    )


def _get_reason(service: CouncilService, council: Council, envelope: Envelope) -> str | None:
    try:
        body = parse_body(envelope.operation)
    except Malformed:
        return None
    return attachment_text(service, council, envelope.operation.id, body.reason) if isinstance(body, CastBody) else None


def list_revoked_devices(council: Council, ballot: Ballot) -> set[tuple[bytes, bytes]]:
    """Return the `(voter, device key)` pairs whose votes in a ballot the tellers do not count.

    A pair is included if, before the deadline, the device was revoked, or the voter got new keys or left the council.
    """
    casting = {(cast.voter, cast.device) for cast in ballot.casts.values()}
    # Members who returned with their own recovery words keep the vote that they gave before.
    away = {who for who, _ in casting if ballot.now(Membership(who)) not in council.head.members}
    absent = away if ballot.charter.in_turn else set()
    left = {who: by for who, by in council.gone().items() if who in absent} if absent else {}
    out = {one for one in casting if any(_is_before_deadline(council, ballot, by) for by in left.get(one[0], ()))}
    renewed = council.box.rekeyed if ballot.charter.in_turn else {}
    if not council.box.revocations and not renewed:
        return out
    for epoch, members in renewed.items():
        places = casting & {(member, device) for member, devices in members for device in devices}
        if places and _is_before_deadline(council, ballot, epoch):
            out |= places
    for id, body in council.box.revocations.items():
        place = (Membership(body.membership), body.device)
        if place not in casting or not _is_before_deadline(council, ballot, id):
            continue
        if is_revocation_signed(council.id, ballot.person(place[0]) or b"", body):
            out.add(place)
    return out


def _is_before_deadline(council: Council, ballot: Ballot, operation: bytes) -> bool:
    """Return whether the operation with this id is on this node, and was signed before the ballot's deadline."""
    return operation in council.dag.rows and council.time_of(operation) < ballot.current.deadline


def count_voters(council: Council, ballot: Ballot) -> int:
    """Return how many of those who are asked have voted. Member councils that have decided how to vote count too."""
    obeys, void = ballot.obedience(), list_revoked_devices(council, ballot)
    casts = (cast for cast in ballot.casts.values() if (cast.voter, cast.device) not in void)
    voters = {ballot.now(Membership(cast.voter)) for cast in casts} & ballot.roll.keys() - obeys.keys()
    if isinstance(ballot, ItemBallot):
        voters |= {ballot.now(one) for one in list_represented_voters(council, ballot)} & ballot.roll.keys()
    return len(voters) + sum(1 for one in obeys.values() if one.point.cast(one.said, ballot.body.question) is not None)


def _describe_vote_state(
    ballot: Ballot,
    cast: CastVote,
    state: State,
    counting: dict[bytes, CastVote] | None,
    certified: str | None,
    *,
    gone: bool,
) -> str:
    """Describe the state of a vote for its voter, such as `received by 3 of 4 tellers on time`.

    state: the state of the ballot.
    counting: the counted votes by id; None until enough tellers have signed the result.
    certified: the text that describes the tellers' signatures; None until then too.
    gone: whether the vote is from a device that was removed.
    """
    n = ballot.profile.n
    if counting is not None and certified is not None:
        if cast.id in counting:
            return certified
        if certified.startswith(("certified lapsed", "certified withdrawn")):
            return certified
        return f"not counted: {'its device was removed before the deadline' if gone else 'too few tellers received it on time'}"
    seen = len(ballot.seen.get(cast.id, ()))
    receipt = f"received by {seen} of {n} tellers on time" if seen else "cast"
    if state == "declined":
        return "without effect: the tellers did not accept the ballot"
    if gone:
        return f"from a device that was removed: {'it does not count' if state == 'closed' else 'vote again'}"
    if state != "closed":
        return receipt
    closes = ballot.current.closes.values()
    listed = len({close.teller for close in closes if cast.id in close.casts})
    closed = len({close.teller for close in closes})
    if listed:
        return f"closed, listed by {listed} of {closed} tellers"
    if closed:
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
        said: dict[bytes, list[bytes]] = {}
        for id, close in sorted(instance.closes.items()):
            said.setdefault(close.teller, []).append(id)
        for teller, ids in sorted(said.items()):
            if len(ids) > 1:
                yield teller, "close", tuple(ids)
        for teller, proof in sorted(instance.agreement.equivocators().items()):
            yield teller, "agreement", proof


def list_equivocations(names: PeopleNames, ballot: Ballot) -> Iterator[EquivocationAnswer]:
    """Describe the voters and tellers who signed two contradictory things about a ballot, such as two votes at once."""
    for (device, revision), casts in ballot.equivocations().items():
        who = names.person(ballot.casts[casts[0]].voter).name
        yield EquivocationAnswer(
            who=who,
            key=format_did_key(device),
            what="cast",
            words=f"{who} sent {len(casts)} different votes with the number {revision} from one device; the latest counts",
            operations=[format_operation_id(cast) for cast in casts],
        )
    what = {
        "close": "signed two different lists of votes",
        "agreement": "contradicted itself in one round of the count",
    }
    for teller, where, ids in list_teller_equivocations(ballot):
        who = f"teller {short_key(format_did_key(teller))}"
        yield EquivocationAnswer(
            who=who,
            key=format_did_key(teller),
            what=where,
            words=f"{who} {what[where]}; it still counts once",
            operations=[format_operation_id(id) for id in ids],
        )
