"""Tell members about votes of theirs that are unconfirmed, or that do not count."""

from collections.abc import Iterator
from itertools import islice
from typing import Final, NamedTuple

from msgspec.structs import replace

from folkmoot.engine.councils.representation import list_seat_delegates
from folkmoot.views.messages.ballots.fate_lines import FateSetting, describe_fate
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.pending.feature import AnswerNote, CouncilSnapshot
from folkmoot.views.pending.notice_expiry import NoticeExpiry
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.ballots.vote_fate import BallotFacts, build_last_answer, build_proxy_answer
from folkmoot.views.queries.federation.answer_ballots import is_part_of_question
from folkmoot.views.queries.federation.helper_ballots import describe_vote_above, find_readable_vote
from folkmoot.views.queries.federation.seat_votes import find_delegate_key
from folkmoot.views.queries.federation.seats import find_seat
from folkmoot.views.queries.news_times import get_notice_start
from folkmoot.views.schemas.fates import LastAnswer
from folkmoot_protocol.council.assembly.item_ballot import ItemBallot
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership, format_operation_id
from folkmoot_protocol.tellers.ballot_close import CastVote
from folkmoot_protocol.tellers.question_fields import BallotQuestion

_RECENT_BALLOTS: Final = 100
"""How many of the newest ballots are searched besides the running ones, so that old councils do not slow down."""


class _Doubt(NamedTuple):
    """An answer that needs a note. owner: the member for whom it was given by proxy."""

    facts: BallotFacts
    last: LastAnswer
    page: str
    can_change: bool = False
    owner: Membership | None = None


def describe_last_answer(facts: BallotFacts, last: LastAnswer, owner: Membership | None = None) -> str:
    """Return a voter's line in the reader's language. owner: the member for whom she voted as a proxy."""
    line = _describe_fate(facts, last, build_shown_question(facts.names, facts.ballot))
    if owner is None:
        return line
    return facts.names.language.gettext("For %(name)s: %(words)s", name=facts.names.person(owner).name, words=line)


def _describe_fate(facts: BallotFacts, last: LastAnswer, question: BallotQuestion) -> str:
    ballot = facts.ballot
    setting = FateSetting(
        question,
        find_standing(facts.service, facts.council, ballot).end,
        ballot.profile.n,
        is_extended=ballot.current.number > 0,
        is_over=not facts.takes_votes,
        is_counted=facts.counted is not None,
    )
    return describe_fate(last, setting, Reader(facts.service.clock(), None, facts.names.language)).words


def _describe_helper_vote(facts: BallotFacts, last: LastAnswer) -> str:
    """Word a vote in a helper ballot as an answer to the vote above. Only a yes tells which answer that was."""
    service = facts.service
    instruction = read_effect(facts.ballot.body.effect)
    assert isinstance(instruction, Instruct)
    unnamed = replace(last, choice=None, standing_choice=None, instruction=None)
    above = find_readable_vote(service, instruction)
    if above is None or last.choice != "yes" or len(instruction.split) != 1:
        return describe_last_answer(facts, unnamed)
    question = build_shown_question(PeopleNames(service, service.councils[above.council]), above)
    return _describe_fate(facts, replace(unnamed, choice=instruction.split[0][2]), question)


def list_proxy_pairs(ballot: Ballot) -> list[tuple[Membership, Membership]]:
    """List `(owner, proxy)` for each member for whom someone has voted in a ballot."""
    votes = ballot.proxy_votes.values() if isinstance(ballot, ItemBallot) else ()
    return sorted({(ballot.now(vote.owner), ballot.now(Membership(vote.voter))) for vote in votes})


def needs_note(last: LastAnswer) -> bool:
    """Return whether an answer is in doubt, and its voter is only told so."""
    return not last.asked and last.fate not in ("confirmed", "counted", "lapsed")


def _is_plain(ballot: Ballot, votes: list[CastVote]) -> bool:
    """Recognise the usual case without reading others' votes: a person's only vote, which was on time.

    If its device is removed, she gets a request instead of a note.
    """
    voter = ballot.roll.get(Membership(votes[0].voter))
    if len(votes) > 1 or voter is None or voter.seat is not None:
        return False
    listed = ballot.listed()
    return len(ballot.seen.get(votes[0].id, ())) >= ballot.profile.q if listed is None else votes[0].id in listed


def _list_recent_ballots(snapshot: CouncilSnapshot, council: Council, expiry: NoticeExpiry) -> Iterator[Ballot]:
    """Yield the ballots that are undecided, or whose end the reader may not have seen.
    Their pages keep notes for good.
    """
    recent = islice(reversed(council.ballot_box.ballots.items()), _RECENT_BALLOTS)
    for ballot in {**council.ballot_box.running, **dict(recent)}.values():
        if ballot.endorsing:
            continue
        if ballot.final is not None:
            # A vote can arrive long after the result.
            events = [ballot.final.operation, *islice(reversed(ballot.casts), 1)]
            if council is snapshot.council:
                has_expired = expiry.has_expired(council.time_of(ballot.final.operation), events)
            else:
                has_expired = expiry.has_expired(get_notice_start(snapshot.service, council, ballot.final.operation))
        else:
            standing = find_standing(snapshot.service, council, ballot)
            known = max(standing.end, get_notice_start(snapshot.service, council, ballot.id))
            has_expired = standing.phase == "failed" and expiry.has_expired(known)
        if not has_expired:
            yield ballot


def _list_former_delegate_doubts(snapshot: CouncilSnapshot, me: Membership, expiry: NoticeExpiry) -> Iterator[_Doubt]:
    """Yield the votes that ended with her term. She reads of them in her own council, having no seat in the parent."""
    service = snapshot.service
    council = snapshot.council
    for parent in map(service.councils.get, sorted(council.head.parents)):
        if parent is None or (found := find_seat(parent, council.id)) is None:
            continue
        seat = Membership(found)
        person = council.head.members[me].person
        keys = {key for key, (holder, _) in list_seat_delegates(parent, seat).items() if holder == person}
        for ballot in _list_recent_ballots(snapshot, parent, expiry) if keys else ():
            votes = [vote for vote in ballot.own(seat) if vote.device in keys]
            if not votes or seat not in ballot.roll or find_delegate_key(parent, ballot, seat) in keys:
                continue
            facts = BallotFacts(service, parent, ballot)
            id = format_operation_id(ballot.id)
            if (last := build_last_answer(facts, seat, votes)) is not None and last.why == "term":
                yield _Doubt(facts, last, f"question/{id}")


def _list_own_doubts(snapshot: CouncilSnapshot, me: Membership, expiry: NoticeExpiry) -> Iterator[_Doubt]:
    service = snapshot.service
    council = snapshot.council
    for ballot in _list_recent_ballots(snapshot, council, expiry):
        votes = ballot.own(me)
        owners = [owner for owner, proxy in list_proxy_pairs(ballot) if proxy == me]
        if not owners and (not votes or _is_plain(ballot, votes)):
            continue
        facts = BallotFacts(service, council, ballot)
        id = format_operation_id(ballot.id)
        own = build_last_answer(facts, me, facts.select_present(me, votes)) if votes else None
        for owner, last in [(None, own), *((owner, build_proxy_answer(facts, owner, me)) for owner in owners)]:
            # A ballot that belongs to a federation's question makes no requests of its own.
            if last is None or not (needs_note(last) or (last.asked and is_part_of_question(service, council, ballot))):
                continue
            if facts.counted is not None and last.why == "owner":  # Nothing went wrong, and nothing is left to do.
                continue
            page = f"b/{id}"
            if owner is not None and isinstance(ballot, ItemBallot):
                page = f"assembly/{format_operation_id(ballot.body.call)}"
            yield _Doubt(facts, last, page, last.can_change and last.fate != "sent", owner)


def _build_note(doubt: _Doubt) -> AnswerNote:
    facts = doubt.facts
    above = describe_vote_above(facts.service, facts.council, facts.ballot)
    id = format_operation_id(facts.ballot.id)
    if above is not None:
        words = _describe_helper_vote(facts, doubt.last)
        return AnswerNote(above.ballot, above.title, words, f"question/{id}", doubt.can_change)
    title = find_ballot_title(facts.service, facts.council, facts.ballot)
    return AnswerNote(id, title, describe_last_answer(facts, doubt.last, doubt.owner), doubt.page, doubt.can_change)


def list_vote_notes(snapshot: CouncilSnapshot) -> Iterator[AnswerNote]:
    """Yield a note for each answer of `snapshot.me` that is in doubt, unless she is asked about it."""
    me = snapshot.me
    assert me is not None
    expiry = NoticeExpiry(snapshot, me)
    notes = dict[tuple[str, Membership | None], AnswerNote]()
    for doubt in (*_list_former_delegate_doubts(snapshot, me, expiry), *_list_own_doubts(snapshot, me, expiry)):
        note = _build_note(doubt)
        # The helper ballots of one vote share a note, and the one with her yes can name her answer.
        if (note.id, doubt.owner) not in notes or doubt.last.choice == "yes":
            notes[note.id, doubt.owner] = note
    yield from notes.values()
