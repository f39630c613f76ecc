"""Choose what a member hears from others before answering: the objections, or else the last message."""

from collections.abc import Iterable, Iterator, Sequence
from typing import Final, Literal, NamedTuple

from folkmoot.views.messages.discussion.comment_texts import comment_text, is_editable
from folkmoot.views.messages.motions.objections import list_objections, parse_objection
from folkmoot.views.queries.ballots.strongly_affected import list_affected_by_ballot, list_affected_by_proposal
from folkmoot.views.queries.ballots.text_votes import list_blocks, map_version_ballots, read_vote_reason
from folkmoot.views.queries.discussion.alternatives import compute_wording_digest, list_bases
from folkmoot.views.queries.discussion.discussion_news import read_words
from folkmoot.views.queries.discussion.discussions import find_discussion, get_writer, list_contributions
from folkmoot.views.queries.discussion.hidden_comments import is_hidden
from folkmoot.views.queries.discussion.text_changes import list_assents, locate_version
from folkmoot.views.schemas import PersonAnswer
from folkmoot.web.components.discussion.discussion import MAX_COMMENTS
from folkmoot.web.components.discussion.unread_comments import find_muted
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id

_MAX_SHOWN: Final = 3
Kind = Literal["block", "disagree", "affected", "earlier", "message"]
"""`earlier` is a disagreement with an earlier wording."""


class Voice(NamedTuple):
    """What one member said. words: empty if there are none, or if they are hidden or muted."""

    member: PersonAnswer
    kind: Kind
    words: str
    address: str


class Voices(NamedTuple):
    """The voices above the buttons, the further objections, and the number of messages in the discussion."""

    shown: Sequence[Voice] = ()
    more: Sequence[Voice] = ()
    messages: int = 0


def list_voices(visit: Visit, id: bytes, ballot: Ballot | bytes | None = None, also: Sequence[bytes] = ()) -> Voices:
    """Return the voices on a version or ballot, one for each member, blocks first.

    ballot: the vote on that version, or its id.
    also: further versions whose objections count.
    """
    council = visit.council
    remarks = visit.council.discussion.remarks
    vote = ballot if isinstance(ballot, Ballot) else council.ballot_box.ballots.get(ballot or id)
    subject = id if vote is None else vote.id
    page = visit.get_version_path(id) if subject in council.discussion.proposal_of else visit.get_page_path(subject)
    messages = [one for one in list_contributions(council, find_discussion(council, subject)) if one in remarks]
    found = dict[bytes, Voice]()

    def add(member: bytes, kind: Kind, operation: bytes, words: str | None) -> None:
        words = "" if is_hidden(council, operation) or find_muted(visit, [member]) else words
        reason = parse_objection(words)
        words = (words or "") if reason is None else reason
        if (words or kind != "message") and member in council.head.members:
            name = format_operation_id(operation)
            separator = "&" if "?" in page else "?"
            around = f"{separator}around={name}" if len(messages) > MAX_COMMENTS else ""
            other = None if vote and operation in vote.casts else _find_vote_page(visit, operation)
            voice = Voice(visit.names.person(member), kind, words, f"{other or page + around}#{name}")
            first = found.setdefault(member, voice)
            found[member] = first if first.words or not words else voice._replace(kind=first.kind)

    for objection in _list_objections(visit, (vote and vote.adopts) or id, vote, also):
        add(*objection)
    proposer = get_writer(council, subject)
    start = _find_first_row(visit, (vote and vote.adopts) or id)
    for one in sorted(messages, key=council.dag.rows.__getitem__, reverse=True):
        if found or council.dag.rows[one] < start:
            break
        if remarks[one].author != proposer and is_editable(comment_text(visit.service, council, one)):
            add(remarks[one].author, "message", one, read_words(visit.service, council, one))
    return arrange_voices(found.values(), len(messages))


def _find_first_row(visit: Visit, id: bytes) -> int:
    """Return the row of the log from which messages can be about a version or ballot.

    A decided text shares its discussion with all later changes, which earlier messages cannot be about.
    """
    council = visit.council
    proposal = council.discussion.proposal_of.get(id)
    return council.dag.rows[id] if proposal in council.head.adopted else 0


def arrange_voices(found: Iterable[Voice], messages: int = 0) -> Voices:
    """Choose the voices that are shown at once: blocks first, then those with a reason."""
    voices = sorted(found, key=lambda voice: (voice.kind != "block", not voice.words))
    return Voices(voices[:_MAX_SHOWN], voices[_MAX_SHOWN:], messages)


def drop_statements(voices: Voices) -> Voices:
    """Leave out those who are strongly affected by a text, since the voices of a ballot on it include them."""
    return arrange_voices((one for one in (*voices.shown, *voices.more) if one.kind != "affected"), voices.messages)


def find_last_message(visit: Visit, ballot: bytes, member: bytes) -> Voice | None:
    """Return a member's last message about a ballot. None if there is none, or if it is erased, hidden or muted."""
    council = visit.council
    remarks = visit.council.discussion.remarks
    own = [
        one
        for one in list_contributions(council, find_discussion(council, ballot))
        if one in remarks and remarks[one].author == member
    ]
    last = max(own, key=council.dag.rows.__getitem__, default=None)
    if last is None or is_hidden(council, last) or find_muted(visit, [member]):
        return None
    words = is_editable(comment_text(visit.service, council, last)) and read_words(visit.service, council, last)
    address = f"{visit.path}/w/{format_operation_id(last)}"
    return Voice(visit.names.person(member), "message", words, address) if words else None


def _find_vote_page(visit: Visit, id: bytes) -> str | None:
    """Return the address of the ballot in which the operation `id` is a vote. None if it is anything else."""
    envelope = None if id in visit.council.discussion.remarks else visit.service.find_envelope(visit.council.id, id)
    if envelope is None or envelope.operation.kind != "ballot.cast":
        return None
    return visit.get_page_path(envelope.operation.body["ballot"])


def _list_objections(
    visit: Visit, id: bytes, ballot: Ballot | None, also: Sequence[bytes]
) -> Iterator[tuple[bytes, Kind, bytes, str | None]]:
    """Yield `(member, kind, operation, words)`. Secret votes never appear, and hidden ones not before the count."""
    service = visit.service
    council = visit.council
    for cast in () if ballot is None else ballot.casts.values():
        if ballot and cast.choice in ("block", "disagree") and cast in ballot.latest(Membership(cast.voter)):
            yield ballot.now(Membership(cast.voter)), cast.choice, cast.id, read_vote_reason(service, council, cast.id)
    statements = [] if ballot is None else list_affected_by_ballot(service, council, visit.names, ballot)
    if id in council.discussion.proposal_of:
        proposal = locate_version(council, id)[0]
        kinds = _map_related(visit, id) | dict.fromkeys(also, "disagree")
        for block in list_blocks(council, id, [one for one in kinds if kinds[one] == "disagree"]):
            yield block.member, "block", block.cast, read_vote_reason(service, council, block.cast)
        for block in list_blocks(council, id, kinds) if "earlier" in kinds.values() else ():
            yield block.member, "earlier", block.cast, read_vote_reason(service, council, block.cast)
        agree = {member for member, _, basis in list_assents(council, proposal) if basis == (id, "agreed")}
        for member, operation in list_objections(service, council, kinds).items():
            if member not in agree:
                yield (
                    member,
                    kinds[council.discussion.remarks[operation].on],
                    operation,
                    comment_text(service, council, operation),
                )
        statements = statements if ballot else list_affected_by_proposal(service, council, visit.names, proposal)
    for one in statements:
        touch = parse_operation_id(one.touch)
        yield council.annotations.operations[touch].author, "affected", touch, one.text


def _map_related(visit: Visit, id: bytes) -> dict[bytes, Kind]:
    """Return the versions whose objections count for this one, so that neither a copy nor an edit gets rid of them."""
    service = visit.service
    council = visit.council
    dag = visit.council.dag
    proposal, version = locate_version(council, id)
    adopted = council.head.adopted.get(proposal.id)
    bases = {one.id for one in list_bases(proposal, version)}
    digest = compute_wording_digest(service, council, proposal, version)
    kinds = dict[bytes, Kind]()
    for one in proposal.versions.values():
        if one.id in council.discussion.thread or one.id in map_version_ballots(council):
            is_recent = adopted is None or dag.epoch[dag.rows[one.id]] >= adopted.epoch
            if one is version or (digest and digest == compute_wording_digest(service, council, proposal, one)):
                kinds[one.id] = "disagree"
            elif is_recent and one.depth < version.depth and (one.id in bases or one.author == version.author):
                kinds[one.id] = "earlier"
    return kinds
