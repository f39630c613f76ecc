"""Tell members of the open votes above about which they are not asked, so that none passes unseen.

They are not asked if they get the same question after the delegates' yes, or if they cannot answer.
"""

from collections.abc import Iterator

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.ballots.ballot_ends import describe_deadline
from folkmoot.views.messages.federation.parent_council import describe_vote_so_far
from folkmoot.views.messages.federation.seat_status import translate_choice
from folkmoot.views.pending.feature import AnswerNote, CouncilSnapshot
from folkmoot.views.pending.passed_questions import list_passed_notes
from folkmoot.views.queries.ballots.ballot_states import list_running
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.ballots.refused_yes import describe_possible_answers
from folkmoot.views.queries.federation.answer_windows import find_answer_window, find_voting_seat
from folkmoot.views.queries.federation.councils_above import find_item_above, list_tiers_above
from folkmoot.views.queries.federation.helper_ballots import is_helper_ballot
from folkmoot.views.queries.federation.list_routes import find_list_route
from folkmoot.views.queries.federation.mandates import list_all_seats, list_delegate_seats
from folkmoot.views.queries.federation.passed_progress import describe_lack_of_force
from folkmoot.views.queries.federation.passed_questions import find_passed_question
from folkmoot.views.queries.federation.seat_votes import build_seat_vote
from folkmoot.views.queries.federation.tier_ballots import find_tier_question
from folkmoot.views.queries.federation.unasked_votes import is_left_to_delegates, is_left_to_tier
from folkmoot.views.schemas.pending import TurnAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership, format_operation_id


def list_votes_above(snapshot: CouncilSnapshot) -> Iterator[AnswerNote]:
    """Yield a note for each such vote that the snapshot's member may read, unless she votes in it as a delegate."""
    service = snapshot.service
    home = snapshot.council
    assert snapshot.me is not None
    if not home.head.parents or snapshot.me not in snapshot.members:
        return
    if home.head.members[snapshot.me].seat is not None:
        return  # A delegate is told in her commune.
    own_seats = {seat for _, seat in list_all_seats(service, home, snapshot.me)}
    yield from list_passed_notes(snapshot)
    for origin, answering in list_tiers_above(service, home):
        for ballot, standing in list_running(service, origin):
            if ballot.drawn or ballot.endorsing or standing.phase != "open" or snapshot.has_voting_ended(standing):
                continue
            if own_seats & ballot.roll.keys() or is_helper_ballot(service, origin, ballot):
                continue
            if (passed := find_passed_question(service, home, ballot.id)) and (passed.has_vote or passed.running):
                continue  # See `list_passed_notes`.
            if _is_unasked(snapshot, origin, ballot, answering) and find_item_above(service, home, ballot.id):
                yield _build_note(snapshot, origin, ballot, answering, standing.end)


def _is_unasked(snapshot: CouncilSnapshot, origin: Council, ballot: Ballot, answering: Council) -> bool:
    """Return whether members get no pending item for a vote.

    answering: the council that has a seat in `origin`, which is the members' own or its parent.
    """
    service = snapshot.service
    home = snapshot.council
    if find_list_route(service, home, ballot) is not None:
        return False
    seat = find_voting_seat(answering, ballot)
    if seat is None:
        return True
    if answering is home:
        return is_left_to_delegates(service, home, origin, ballot, seat)
    question = find_tier_question(service, home, ballot.id)
    if question is None or question.communes_deadline <= origin.time_of(ballot.id):
        return True  # Members never get a turn.
    if question.is_open and any(one is answering for one, _ in list_delegate_seats(service, home, snapshot.me)):
        return False  # She is asked as a delegate.
    return is_left_to_tier(home, question) and not question.list_contrary(home)


def _build_note(snapshot: CouncilSnapshot, origin: Council, ballot: Ballot, answering: Council, end: int) -> AnswerNote:
    service = snapshot.service
    home = snapshot.council
    language = snapshot.names.language
    sentences = [
        language.gettext(
            "The delegates of %(council)s are voting on this %(until)s.",
            council=snapshot.names.council(origin.id),
            until=describe_deadline(end, language, snapshot.now),
        )
    ]
    if (seat := find_voting_seat(answering, ballot)) is not None and not ballot.body.hidden:
        vote = build_seat_vote(service, origin, ballot, seat)
        if answering is home:
            sentences.append(describe_vote_so_far(vote, language))
        elif vote.vote is not None:
            name = snapshot.names.council(answering.id)
            what = translate_choice(vote.vote, language)
            sentences.append(language.gettext("%(name)s voted: %(what)s.", name=name, what=what))
    if answering is not home and answering.charter.behaviour.tellers_start_answers:
        sentences += filter(None, [describe_lack_of_force(service, home, ballot.id)])
    how = None
    window = find_answer_window(service, home, ballot)
    if window is not None and snapshot.me in window.members and not snapshot.has_voting_ended(window):
        how = describe_possible_answers(service, origin, ballot)
    id = format_operation_id(ballot.id)
    return AnswerNote(
        id,
        find_ballot_title(service, origin, ballot),
        " ".join(sentences),
        f"question/{id}",
        can_change=False,
        link="" if how is None else language.gettext("Decide our answer"),
        is_vote_above=True,
        how=how,
    )


def list_vote_lines(service: CouncilSource, council: Council, me: bytes) -> list[TurnAnswer]:
    """List a member's notes of `list_votes_above` in the form of inbox items, for terminals and programs."""
    notes = list_votes_above(CouncilSnapshot(service, council, me=Membership(me)))
    return [_build_line(council, note) for note in notes]


def _build_line(council: Council, note: AnswerNote) -> TurnAnswer:
    return TurnAnswer(
        kind="vote-above",
        urgency=7,
        council=format_operation_id(council.id),
        council_name=collapse_spaces(council.charter.name),
        id=note.id,
        title=note.title,
        words=note.words,
        who=None,
        time=0,
        until=None,
        agree=None,
        needed=None,
        how=note.how,
        says="%(words)s",
        can=["look" if note.how is None else "answer"],
        page=note.page,
        command=f"moot show {note.id}" if note.how is None else f"moot mandate instruct {note.id} {note.how}",
        section="news",
    )
