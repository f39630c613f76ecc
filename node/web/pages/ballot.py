"""The pages of one ballot: the question while it is open, the reader's vote, and the result."""

from collections import Counter
from typing import Any, Final

import segno
from litestar import Response, get
from litestar.params import FromPath
from markupsafe import Markup
from msgspec.structs import replace

from node.api.messages import status
from node.api.messages.attachments import list_ballot_files
from node.api.messages.count_rounds import describe_class_results, describe_count
from node.api.messages.missing_voters import list_missing_voters
from node.api.messages.pledges import AMOUNT_LABELS, is_nearly_enough, list_effective_pledges, suggest_proposal_texts
from node.api.messages.reader_context import remove_final_note
from node.api.messages.seat_status import describe_settled_seat, list_seat_notes
from node.api.messages.secret_ballots import describe_web_voting_risk, list_secrecy_notes, summarize_secrecy
from node.api.messages.strongly_affected import describe_affected_votes
from node.api.messages.vote_counts import ANSWER_LABELS, describe_count_chart, format_choice
from node.api.queries import ballots
from node.api.schemas import PersonAnswer
from node.api.schemas.ballots import BallotAnswer
from node.charts.html_bars import BarRow, build_bar_rows
from node.home.hosted_room import HostNotice
from node.i18n.languages import Language
from node.parsing.pledges import get_ballot_question
from node.pending.inbox import list_votes_to_cast
from node.web.components.assignments import build_assignment_section, build_decision_kind
from node.web.components.ballot_form import build_ballot_form
from node.web.components.counting_status import get_counting_status
from node.web.components.matters import describe_scope, get_ballot_matter
from node.web.components.pending_items import find_next_item
from node.web.components.pledge_rounds import (
    apply_parent_result,
    find_child_round,
    find_parent_ballot_path,
    list_pledges,
)
from node.web.components.repetitions import find_ballot_repetition
from node.web.components.result_reasons import explain_result
from node.web.components.strongly_affected import build_affected_section
from node.web.pages.paper_votes import get_voter
from node.web.pages.repeat_ballot import can_repeat_ballot
from node.web.rendering import get_reader, render_page
from node.web.visits import Visit, VisitDependency
from protocol.council.voting.ballot import Ballot
from protocol.ids import Membership, format_operation_id, parse_operation_id

_BASE = "/c/{council:str}/b/{ballot:str}"
_VOTE_REQUESTS: Final = frozenset({"vote", "vote-again"})


@get(_BASE, sync_to_thread=False)
def show_ballot(visit: VisitDependency, ballot: FromPath[str]) -> Response[str]:
    """Show a ballot: its form if the reader is asked to vote, otherwise her vote or the result."""
    return _render_ballot(visit, ballots.get_ballot(visit.council, parse_operation_id(ballot)), again=False)


@get(f"{_BASE}/again", sync_to_thread=False)
def show_vote_change(visit: VisitDependency, ballot: FromPath[str]) -> Response[str]:
    """Show the form again to a member who wants to change her vote."""
    return _render_ballot(visit, ballots.get_ballot(visit.council, parse_operation_id(ballot)), again=True)


@get(f"{_BASE}/for/{{voter:str}}", sync_to_thread=False)
def show_paper_vote(visit: VisitDependency, ballot: FromPath[str], voter: FromPath[str]) -> Response[str]:
    """Show the form for a member without a phone, whom the reader helps by typing in the vote from paper."""
    found = ballots.get_ballot(visit.council, parse_operation_id(ballot))
    return _render_ballot(visit, found, again=True, voter=get_voter(visit, voter))


@get(f"{_BASE}/proof", sync_to_thread=False)
def download_certificate(visit: VisitDependency, ballot: FromPath[str]) -> Response[bytes]:
    """Download the result as signed by the tellers, with all votes, so that anyone can count them again."""
    found = ballots.get_ballot(visit.council, parse_operation_id(ballot))
    data = ballots.encode_certificate(visit.service, visit.council, found, casts=True)
    named = f'attachment; filename="proof-{format_operation_id(found.id)[-8:]}.cbor"'
    return Response(data, media_type="application/cbor", headers={"content-disposition": named})


def _render_ballot(visit: Visit, found: Ballot, *, again: bool, voter: Membership | None = None) -> Response[str]:
    it = ballots.build_ballot_answer(visit.service, visit.council, found)
    if it.brief is not None and it.brief.given:
        it = replace(it, brief=apply_parent_result(visit, found, it.brief))
    reader, asks = get_reader(visit), visit.me if voter is None else voter
    mine = next((one for one in it.votes if one.voter.membership == format_operation_id(asks)), None)
    chosen = None if mine is None or mine.cast is None else mine.cast.choice
    question = build_ballot_form(get_ballot_question(found.body, found.charter), asks, found.id, chosen)
    child = None
    if mine is not None and mine.seat is not None and mine.voter.person is not None:
        child = find_child_round(visit, found, parse_operation_id(mine.voter.person))
    if child is not None and child.ours and not question.amounts:
        question = question._replace(amounts=child.ours)
    off, held = get_counting_status(visit.hall.local, visit.council, [teller.peer for teller in it.tellers], it.needed)
    state = status.describe_ballot_status(it, reader, off=off, held=held)
    shown = {
        "it": it,
        "material": {"version": it.ballot, "files": list_ballot_files(visit.service, visit.council, found.id)},
        "mine": mine,
        "state": state,
        "asked": question,
        "child": child,
        "scope": describe_scope(visit, get_ballot_matter(visit.council, found)),
        "answers": ANSWER_LABELS,
        "said": None if chosen is None else format_choice(it.question, chosen, reader.language),
        "poster": _build_poster(visit),
        **_build_secrecy_notes(it, reader.language, None if visit.hall.room is None else visit.hall.room.host),
        "told": mine is not None and describe_settled_seat(mine, reader.language, unseen=it.hidden) is not None,
        "spoken": () if mine is None else list_seat_notes(mine, reader.language),
        "missing": _list_missing_voters(visit, it) if it.state == "open" and it.void is None else [],
        "heard": build_affected_section(
            it.touched, it.ballot if it.asks_touch and it.state == "open" and voter is None else None, reader
        ),
    }
    if it.brief is not None and it.result is not None:
        shown["state"] = remove_final_note(state, reader.language)
        return render_page(visit, "ballot_result.html", "decided", **shown, **_build_result(visit, found, it))
    if question.shape != "none" and _is_asked(visit, it.ballot, asks, again=again):
        kept = [
            status.describe_ballot_status(it, type(reader)(at, reader.me, reader.language), kept=True)
            for at in (0, it.deadline)
        ]
        helped = None if voter is None else visit.names.person(voter)
        return render_page(visit, "ballot.html", "proposals", **shown, helped=helped, kept=kept)
    waits = list_votes_to_cast(visit.service, visit.council, visit.me)
    since = next(
        (status.describe_pending_item(one, reader) for one in waits if one.id == it.ballot and one.kind == "touched"),
        None,
    )
    after = find_next_item(visit, it.ballot)
    more: dict[str, Any] = {"votes": _list_votes(it, reader.language), "anew": can_repeat_ballot(visit, found)}
    return render_page(visit, "ballot_answered.html", "proposals", **shown, after=after, since=since, **more)


def _build_secrecy_notes(ballot: BallotAnswer, language: Language, host: HostNotice | None) -> dict[str, list[str]]:
    """Return the template variables `secrecy` (main points) and `further` (details) for a secret ballot.

    Both are lists of sentences for the voter, and are empty for other ballots.

    host: the operator of the server, if the council is hosted; otherwise None.
    """
    if not ballot.secret:
        return {"secrecy": [], "further": []}
    shown = summarize_secrecy(ballot.openers, ballot.needed, language, ballot.question)
    rest = list_secrecy_notes(ballot.openers, ballot.needed, ballot.people, language, ballot.question)[1:]
    return {
        "secrecy": shown,
        "further": [
            *(one for one in rest if one not in shown),
            describe_web_voting_risk(language, None if host is None else host.name),
        ],
    }


def _list_missing_voters(visit: Visit, ballot: BallotAnswer) -> list[str]:
    """List the people who have not voted yet, by name.

    Those who are away are marked, since no one waits for them. Former members are left out, since they can no longer
    vote.
    """
    language, here = get_reader(visit).language, visit.council.head.members
    names: list[str] = []
    for one in list_missing_voters(ballot):
        id = Membership(parse_operation_id(one.voter.membership or ""))
        if id == visit.me:
            names.insert(0, language.gettext("you"))
        elif id in here:
            away = here[id].absent
            names.append(language.gettext("%(name)s (away)", name=one.voter.name) if away else one.voter.name)
    return names


def _is_asked(visit: Visit, ballot: str, member: Membership, *, again: bool) -> bool:
    """Return whether to show a member the voting form: she may vote now, and has an open request to vote in `ballot`.

    again: whether to show it even without such a request, for example to a member who has already voted.
    """
    mine = visit.get_actions(ballot, member)
    return "ballot.cast" in mine.allowed and (again or not _VOTE_REQUESTS.isdisjoint(mine.request_kinds))


def _build_result(visit: Visit, found: Ballot, it: BallotAnswer) -> dict[str, Any]:
    assert it.result is not None
    language = get_reader(visit).language
    came = it.result.adopted or it.result.elected
    return {
        "heading": describe_count_chart(it.question, it.result.result, language),
        "counted": visit.council.time_of(parse_operation_id(it.result.certificate)),
        "rows": _build_result_rows(found, it, language),
        **explain_result(visit, found, it),
        "votes": _list_votes(it, language),
        "opened": []
        if it.question.round
        else _count_opened_votes(it, language),  # the amounts in a vote could reveal whose it is
        "tell": find_parent_ballot_path(visit, found) if it.question.round else None,
        "follow": suggest_proposal_texts(it.brief, list_pledges(visit, found), language)
        if it.brief is not None and it.brief.given
        else [],
        "standing": [] if it.brief is None else list_effective_pledges(it.brief),
        "little": it.brief is not None and is_nearly_enough(list_effective_pledges(it.brief)),
        "touched": describe_affected_votes(it, get_reader(visit)),
        "papers": _group_paper_votes(it),
        "how": [
            *describe_count(it.question, it.result.result, language),
            *describe_class_results(it.result.classes, language),
        ],
        "doing": build_assignment_section(visit, it.ballot, it.ballot, it.deed)
        if came and it.asks_touch and not (it.brief and it.brief.persons)
        else None,
        "kind": build_decision_kind(visit, found.id),
        "anew": f"{visit.path}/new?what=vote",
        "repeat": find_ballot_repetition(visit, found, it),
    }


def _build_result_rows(ballot: Ballot, answer: BallotAnswer, language: Language) -> list[BarRow]:
    """Return the rows of the bar chart of a ballot's result.

    In a pledge round, the three levels of pledges get the same labels as on the rest of the page.
    """
    assert answer.result is not None
    drawn = build_bar_rows(get_ballot_question(ballot.body, ballot.charter), answer.result.result, language.number)
    return (
        [row._replace(name=language.gettext(AMOUNT_LABELS[row.name])) for row in drawn]
        if answer.question.round
        else drawn
    )


def _list_votes(ballot: BallotAnswer, language: Language) -> list[tuple[str, str, PersonAnswer | None]]:
    """List the votes that count, or would count if the ballot ended now.

    Each has the voter, the choice, and who helped with a vote on paper. Empty for secret ballots, and for hidden ones
    before their end.
    """
    return [
        (one.voter.name, format_choice(ballot.question, one.cast.choice, language), one.cast.paper)
        for one in ballot.votes
        if one.cast is not None and one.cast.choice is not None and one.cast.counted is not False and not one.cast.lost
    ]


def _group_paper_votes(it: BallotAnswer) -> list[tuple[str, list[str]]]:
    """Return the members who helped others to vote on paper, each with the names of these voters."""
    found: dict[str, list[str]] = {}
    for one in it.votes:
        if one.cast is not None and one.cast.paper is not None:
            found.setdefault(one.cast.paper.name, []).append(one.voter.name)
    return sorted(found.items())


def _count_opened_votes(it: BallotAnswer, language: Language) -> list[tuple[str, int]]:
    """Count how often each choice was made among the decrypted votes of a secret ballot, the most frequent first."""
    assert it.result is not None
    said = Counter(format_choice(it.question, one, language) for one in it.result.votes or ())
    return sorted(said.items(), key=lambda one: (-one[1], one[0]))


def _build_poster(visit: Visit) -> dict[str, Any] | None:
    """Return the template's variables for a poster: the address of the council's pages and its QR code.

    None if the pages can only be opened on this computer.
    """
    place = visit.hall.public_address
    if not place.secure:
        return None
    # The first page shows the ballot at the top, and its short address makes a QR code that can be read from further
    # away.
    code = segno.make_qr(place.origin, error="m").svg_inline(border=0, omitsize=True)
    return {"address": place.host, "code": Markup(code)}  # the SVG consists only of squares


ROUTES = [show_vote_change, show_paper_vote, download_certificate, show_ballot]
