"""The pages of one ballot: the question while it is open, the reader's vote, and the result."""

from collections import Counter
from functools import partial
from typing import Any

from litestar import Response, get
from litestar.params import FromPath, FromQuery
from litestar.response import Redirect, ServerSentEvent
from msgspec.structs import replace

from folkmoot.formats.charts.html_bars import BarRow, build_bar_rows
from folkmoot.formats.i18n.languages import Language
from folkmoot.formats.parsing.pledges import restore_question
from folkmoot.views.messages.ballots.ballot_status import describe_ballot_status, describe_exposure, describe_extension
from folkmoot.views.messages.ballots.count_rounds import describe_class_results, describe_count
from folkmoot.views.messages.ballots.fate_lines import FateSetting, describe_fate
from folkmoot.views.messages.ballots.missing_voters import list_missing_voters
from folkmoot.views.messages.ballots.pledges import (
    AMOUNT_LABELS,
    is_nearly_enough,
    list_effective_pledges,
    suggest_proposal_texts,
)
from folkmoot.views.messages.ballots.secret_ballots import describe_web_voting_risk, list_secrecy_notes
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.ballots.strongly_affected import describe_affected_votes
from folkmoot.views.messages.ballots.vote_counts import ANSWER_LABELS, describe_count_chart, format_choice
from folkmoot.views.messages.discussion.attachments import list_ballot_files, load_title
from folkmoot.views.messages.federation.head_counts import adapt_to_weights
from folkmoot.views.messages.federation.referrals import find_referral
from folkmoot.views.messages.federation.seat_status import describe_settled_seat, list_seat_notes
from folkmoot.views.messages.federation.shared_votes import describe_sharing
from folkmoot.views.messages.overview import describe_pending_item
from folkmoot.views.messages.reader_context import Reader, StatusText, remove_final_note
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.queries.ballots import ballots
from folkmoot.views.queries.ballots.proxies import is_barred
from folkmoot.views.queries.ballots.refused_yes import check_yes
from folkmoot.views.queries.ballots.turnout import count_needed_voters, count_share_turnout
from folkmoot.views.queries.cache import share_among_visitors
from folkmoot.views.queries.federation.councils_above import find_ballot_above
from folkmoot.views.queries.federation.result_proofs import can_recount
from folkmoot.views.schemas import PersonAnswer
from folkmoot.views.schemas.ballots import BallotAnswer, VoterAnswer
from folkmoot.web import hooks
from folkmoot.web.components.ballots.ballot_form import build_ballot_form
from folkmoot.web.components.ballots.ballot_notes import (
    build_ranking_help,
    find_assembly_path,
    list_ballot_notes,
    list_result_notes,
)
from folkmoot.web.components.ballots.cancellations import build_cancellation
from folkmoot.web.components.ballots.own_line import build_own_line, get_ticked_choice
from folkmoot.web.components.ballots.pledge_rounds import (
    apply_parent_result,
    find_child_round,
    find_parent_ballot_path,
    list_pledges,
)
from folkmoot.web.components.ballots.repetitions import find_ballot_repetition
from folkmoot.web.components.ballots.result_reasons import explain_result, list_weight_notes
from folkmoot.web.components.ballots.secret_votes import describe_ballot_secrecy
from folkmoot.web.components.ballots.strongly_affected import build_affected_section
from folkmoot.web.components.ballots.vote_enclosure import build_vote_enclosure
from folkmoot.web.components.ballots.voted_texts import (
    can_vote_yes,
    describe_voted_change,
    list_voted_texts,
    make_impersonal,
)
from folkmoot.web.components.discussion.discussion import build_discussion
from folkmoot.web.components.discussion.voices import Voices, drop_statements, list_voices
from folkmoot.web.components.federation.answer_totals import (
    build_delegate_totals,
    choose_filled_vote,
    describe_unasked_members,
)
from folkmoot.web.components.federation.list_answer import find_delegate_fallback
from folkmoot.web.components.federation.matters import describe_scope, get_ballot_matter
from folkmoot.web.components.motions.assignments import build_assignment_section, build_decision_kind
from folkmoot.web.components.pending_items import find_next_item
from folkmoot.web.components.qr_codes import render_address_code
from folkmoot.web.components.tellers.counting_status import get_counting_status
from folkmoot.web.page_stream import PageStream
from folkmoot.web.pages.paper_votes import get_voter
from folkmoot.web.pages.repeat_ballot import can_repeat_ballot
from folkmoot.web.previews import Preview, Values, preview_turnout
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id

_BALLOT_PATH = "/c/{council:str}/b/{ballot:str}"
_ListedVote = tuple[str, str, PersonAnswer | None, str | None]


@get(_BALLOT_PATH)
async def show_ballot(visit: VisitDependency, ballot: FromPath[str]) -> Response[str]:
    """Show a ballot: its answers and what has become of the reader's, or its result."""
    return await _render_ballot(visit, ballots.get_ballot(visit.council, parse_operation_id(ballot)), again=False)


@get(f"{_BALLOT_PATH}/again")
async def show_vote_change(visit: VisitDependency, ballot: FromPath[str]) -> Response[str]:
    """Show a ballot with its button, which is otherwise hidden from a member who has voted until she
    ticks something.
    """
    return await _render_ballot(visit, ballots.get_ballot(visit.council, parse_operation_id(ballot)), again=True)


@get(f"{_BALLOT_PATH}/for/{{voter:str}}")
async def show_paper_vote(visit: VisitDependency, ballot: FromPath[str], voter: FromPath[str]) -> Response[str]:
    """Show the form for a member without a phone, whom the reader helps by typing in the vote from paper."""
    ballot_state = ballots.get_ballot(visit.council, parse_operation_id(ballot))
    return await _render_ballot(visit, ballot_state, again=True, voter=get_voter(visit, voter))


@get(f"{_BALLOT_PATH}/proof", sync_to_thread=False)
def download_certificate(visit: VisitDependency, ballot: FromPath[str]) -> Response[bytes]:
    """Download the result of a ballot, here or in a council above, as signed by the tellers.

    The file has the votes for a recount, unless the ballot is one above or communes voted in it.
    """
    id = parse_operation_id(ballot)
    above = find_ballot_above(visit.service, visit.council, id)
    ballot_state = above or ballots.get_ballot(visit.council, id)
    council = visit.council if above is None else visit.service.councils[above.council]
    data = ballots.encode_certificate(visit.service, council, ballot_state, casts=above is None)
    disposition = f'attachment; filename="proof-{format_operation_id(ballot_state.id)[-8:]}.cbor"'
    return Response(data, media_type="application/cbor", headers={"content-disposition": disposition})


@get(f"{_BALLOT_PATH}/events", sync_to_thread=False, media_type="text/event-stream")
def serve_ballot_events(
    visit: VisitDependency, ballot: FromPath[str], behind: FromQuery[bool] = False
) -> ServerSentEvent:
    """Send the council's changes to a ballot's page, with previews of the turnout and the result.

    behind: whether the page has lost its earlier stream, and asks for a turn to reload.
    """
    id = ballots.get_ballot(visit.council, parse_operation_id(ballot)).id
    return _BallotStream(visit, id).build_response(behind=behind)


class _BallotStream(PageStream):
    def list_previews(self, public: Visit) -> list[Preview]:
        ballot = ballots.get_ballot(public.council, self.subject)
        if ballot.id in public.council.ballot_box.running:
            return [preview_turnout(public, ballot)]
        version = (len(ballot.certified), len(public.council.branch.links))  # An epoch makes a result final.
        return [Preview("result", version, public, "ballot_result.html", partial(_build_result_head, public, ballot))]


async def _build_result_head(public: Visit, ballot: Ballot) -> Values | None:
    answer = ballots.build_ballot_answer(public.service, public.council, ballot)
    if answer.brief is None or answer.result is None or answer.brief.given:
        return None  # What pledges come to can depend on a council above, which only some members may read.
    reader = get_reader(public)
    state = remove_final_note(describe_ballot_status(answer, reader), reader.language)
    if headline := hooks.find_result_headline.find(public.service.faults, public, ballot.id):
        state = StatusText(state.name, headline, state.can)
    return {
        "it": answer,
        "state": state,
        "notes": list_result_notes(public, ballot),
        "counted": public.council.time_of(parse_operation_id(answer.result.certificate)),
        "assembly_path": find_assembly_path(public, ballot),
        "mine": None,
    }


async def _render_ballot(
    visit: Visit, ballot: Ballot, *, again: bool, voter: Membership | None = None
) -> Response[str]:
    if ballot.endorsing and find_referral(visit.council, ballot.body.endorses) is not None:
        return Redirect(f"{visit.path}/question/{format_operation_id(ballot.id)}")
    texts = await list_voted_texts(visit, ballot)
    answer = ballots.build_ballot_answer(visit.service, visit.council, ballot)
    if answer.brief is not None and answer.brief.given:
        answer = replace(answer, brief=apply_parent_result(visit, ballot, answer.brief))
    reader = get_reader(visit)
    member = visit.me if voter is None else voter
    membership = format_operation_id(member)
    own_entry = next((entry for entry in answer.votes if entry.voter.membership == membership), None)
    last = None if own_entry is None else own_entry.last
    is_own_vote = voter is None and answer.phase == "open"
    fallback = find_delegate_fallback(visit, ballot) if is_own_vote else None
    is_advised = is_own_vote and (fallback is None or fallback.is_needed)
    advice = build_delegate_totals(visit, ballot) if is_advised else None
    filled = choose_filled_vote(visit, ballot, advice)
    ticked = get_ticked_choice(last) if filled is None else filled
    form = build_ballot_form(build_shown_question(visit.names, ballot), member, ballot.id, ticked)
    form = form._replace(is_barred=is_barred(ballot, member), can_agree=can_vote_yes(visit, ballot, texts))
    form = form.with_key_check(check_yes(visit.service, visit.council, ballot))
    child = None
    if own_entry is not None and own_entry.seat is not None and own_entry.voter.person is not None:
        child = find_child_round(visit, ballot, parse_operation_id(own_entry.voter.person))
    if child is not None and child.ours and not form.amounts:
        form = form._replace(amounts=child.ours)
    lacks_tellers, needs_administrator = get_counting_status(
        visit.hall.local, visit.council, [teller.peer for teller in answer.tellers], answer.needed
    )
    state = describe_ballot_status(answer, reader, off=lacks_tellers, held=needs_administrator)
    own_words = None if last is None else describe_fate(last, answer, reader).words  # The page shows these apart.
    state = state._replace(more=tuple(note for note in state.more if note != own_words))
    context: dict[str, Any] = {
        "it": answer,
        "texts": [make_impersonal(one)._replace(voices=Voices()) for one in texts],
        "headline": describe_voted_change(visit, texts),
        "material": {"version": answer.ballot, "files": list_ballot_files(visit.service, visit.council, ballot.id)},
        "mine": own_entry,
        "state": state,
        "asked": form,
        "child": child,
        "warnings": answer.warnings,
        "notes": list_ballot_notes(visit, ballot)
        if answer.state in ("waiting", "open")
        else list_result_notes(visit, ballot),
        "proxy_reminder": _find_notice(visit, answer, "proxy-vote") if ballot.assembly else None,
        "assembly_path": find_assembly_path(visit, ballot),
        "scope": describe_scope(visit, get_ballot_matter(visit.council, ballot)),
        "answers": ANSWER_LABELS,
        "line": build_own_line(visit, last, FateSetting.of(answer), form),
        "poster": _build_poster(visit),
        **_build_secrecy_notes(visit, ballot, answer),
        "missing": _list_missing_voters(visit, answer) if answer.phase == "open" else [],
        # Someone who types in a vote from paper hands the phone to the voter.
        "discussion": build_discussion(visit, ballot.id, ballot.id) if voter is None else None,
        "heard": build_affected_section(
            answer.touched,
            answer.ballot if answer.asks_touch and answer.phase == "open" and voter is None else None,
            reader,
        ),
    }
    if answer.brief is not None and answer.result is not None:
        context["state"] = remove_final_note(state, reader.language)
        context |= _build_result(visit, ballot, answer)
        if headline := hooks.find_result_headline.find(visit.service.faults, visit, ballot.id):
            context["state"] = StatusText(state.name, headline, state.can)
            context |= {"rows": [], "steps": [], "texts": [], "doing": None, "touched": None, "repeat": None}
        return render_page(visit, "ballot_result.html", "decided", **context)
    context["voices"] = texts[0].voices if ballot.adopts and texts else list_voices(visit, ballot.id)
    can_vote = form.shape != "none" and "ballot.cast" in visit.get_actions(answer.ballot, member).allowed
    context |= {
        "can_vote": can_vote,
        "ranking": build_ranking_help(visit.names, ballot) if can_vote else None,
        "again": again or filled is not None,
        "advice": advice,
        "fallback": fallback,
        "unasked": describe_unasked_members(visit, ballot),
        "is_filled": filled is not None,
        "exposure": describe_exposure(answer, reader.language),
        "by_majority": _is_plain_majority(ballot, answer),
        "helped": visit.names.person(voter) if voter is not None else None,
        "needed": _count_needed(visit, ballot, answer),
        "lead": _choose_lead(state, answer, own_entry, reader, can_vote=can_vote),
        "question": load_title(visit.service, visit.council, ballot.id, ballot.body.title),
        "cancel": build_cancellation(visit, ballot),
        "votes": [] if own_entry is None or own_entry.cast is None else _share_votes(visit, answer, reader.language),
    }
    if can_vote:
        at_end = type(reader)(answer.deadline, reader.me, reader.language)
        context["kept_late"] = describe_ballot_status(answer, at_end, kept=True).words
        context["enclosure"] = build_vote_enclosure(visit, ballot, member)
        if voter is None:
            context["texts"] = [
                one._replace(voices=Voices() if ballot.adopts else drop_statements(one.voices)) for one in texts
            ]
    is_done = not can_vote or (last is not None and not last.asked)
    return render_page(
        visit,
        "ballot.html",
        "proposals",
        **context,
        events=f"{visit.path}/b/{answer.ballot}/events",
        since=_find_notice(visit, answer, "touched") if is_done else None,
        after=find_next_item(visit, answer.ballot) if is_done else None,
        anew=not can_vote and state.name != "held" and can_repeat_ballot(visit, ballot),
        repeat=None if can_vote else find_ballot_repetition(visit, ballot, answer),
    )


def _choose_lead(
    state: StatusText, answer: BallotAnswer, own: VoterAnswer | None, reader: Reader, *, can_vote: bool
) -> str:
    """Return what to say about a ballot's state that neither its form nor the reader's line shows."""
    if own is None or answer.phase != "open" or not (can_vote or own.last):
        return str(state)
    if describe_settled_seat(own, reader.language, unseen=answer.hidden) is not None:
        return "" if own.last is not None and own.last.fate in ("instructed", "shared") else str(state)
    notes = list_seat_notes(own, reader.language, answer.question)
    return " ".join([describe_extension(answer, reader), *notes]).strip()


def _is_plain_majority(ballot: Ballot, answer: BallotAnswer) -> bool:
    """Return whether more people for than against is all that a ballot takes, besides its turnout."""
    return (
        answer.question.rule == "majority-simple/1"
        and not (answer.question.settings or answer.needs or ballot.classes or ballot.endorsing or ballot.assembly)
        and all(one.weight == "1" and one.seat is None for one in answer.votes)
    )


def _count_needed(visit: Visit, ballot: Ballot, answer: BallotAnswer) -> int | None:
    """Return how many have to vote in a running ballot. None if that number alone would not be enough."""
    has_more_terms = (
        answer.needs or ballot.classes or "quorum" in ballot.body.question.settings or count_share_turnout(ballot, ())
    )
    if has_more_terms or answer.phase != "open" or ballot.endorsing or any(one.seat for one in answer.votes):
        return None
    return count_needed_voters(ballot, answer.people)


def _find_notice(visit: Visit, answer: BallotAnswer, kind: str) -> StatusText | None:
    """Describe the reader's pending item of this kind about a ballot. None if there is none."""
    for item in list_inbox_items(visit.service, visit.council, visit.me, only=[kind], each=True):
        if item.id == answer.ballot:
            return describe_pending_item(item, get_reader(visit))
    return None


def _build_secrecy_notes(visit: Visit, ballot: Ballot, answer: BallotAnswer) -> dict[str, list[str]]:
    """Return the template variables `secrecy` (main points) and `further` (details) for a secret ballot.

    Both are lists of sentences for the voter, and are empty for other ballots.
    """
    if not ballot.secret:
        return {"secrecy": [], "further": []}
    language = get_reader(visit).language
    host = None if visit.hall.room is None else visit.hall.room.host.name
    summary = describe_ballot_secrecy(visit, ballot)
    details = list_secrecy_notes(answer.openers, answer.needed, answer.people, language, answer.question)[1:]
    return {
        "secrecy": summary,
        "further": [*(note for note in details if note not in summary), describe_web_voting_risk(language, host)],
    }


def _list_missing_voters(visit: Visit, ballot: BallotAnswer) -> list[str]:
    """List the people who have not voted yet, by name.

    Those who are away are marked, since no one waits for them. Former members are left out, since they can no longer
    vote.
    """
    language = get_reader(visit).language
    key = (_name_missing_voters, ballot.ballot)
    names = share_among_visitors(visit.service, key, partial(_name_missing_voters, visit.council, ballot, language))
    others = [name for id, name in names.items() if id != visit.me]
    return [language.gettext("you"), *others] if visit.me in names else others


def _name_missing_voters(council: Council, ballot: BallotAnswer, language: Language) -> dict[Membership, str]:
    names: dict[Membership, str] = {}
    for entry in list_missing_voters(ballot):
        id = Membership(parse_operation_id(entry.voter.membership or ""))
        if (member := council.head.members.get(id)) is not None:
            name = entry.voter.name
            names[id] = language.gettext("%(name)s (away)", name=name) if member.absent else name
    return names


def _build_result(visit: Visit, ballot: Ballot, answer: BallotAnswer) -> dict[str, Any]:
    assert answer.result is not None
    language = adapt_to_weights(get_reader(visit).language, answer.brief)
    is_decided = answer.brief is not None and answer.brief.is_decision
    return {
        "heading": describe_count_chart(answer.question, answer.result.result, language, answer.brief),
        "counted": visit.council.time_of(parse_operation_id(answer.result.certificate)),
        "rows": _build_result_rows(answer, language),
        "can_recount": can_recount(ballot),
        **explain_result(visit, ballot, answer),
        "votes": _share_votes(visit, answer, language),
        "blocks": _list_blocks(visit, ballot, answer),
        # The amounts in a pledge could reveal who made it.
        "opened": [] if answer.question.round else _count_opened_votes(answer, language),
        "tell": find_parent_ballot_path(visit, ballot) if answer.question.round else None,
        "follow": suggest_proposal_texts(answer.brief, list_pledges(visit, ballot), language)
        if answer.brief is not None and answer.brief.given and not answer.brief.lapsed
        else [],
        "standing": [] if answer.brief is None else list_effective_pledges(answer.brief),
        "little": answer.brief is not None and is_nearly_enough(list_effective_pledges(answer.brief)),
        "touched": describe_affected_votes(answer, get_reader(visit), is_page=True),
        "papers": _group_paper_votes(answer),
        "how": [
            *list_weight_notes(answer, language),
            *describe_count(answer.question, answer.result.result, language),
            *describe_class_results(answer.result.classes, language),
        ],
        "doing": build_assignment_section(visit, answer.ballot, answer.ballot, answer.deed)
        if is_decided and answer.asks_touch and not (answer.brief and answer.brief.persons)
        else None,
        "kind": build_decision_kind(visit, ballot.id),
        "anew": f"{visit.path}/new?what=vote",
        "repeat": find_ballot_repetition(visit, ballot, answer),
    }


def _list_blocks(visit: Visit, ballot: Ballot, answer: BallotAnswer) -> Voices:
    """Return the blocks that were counted, with their reasons."""
    blockers = [one.voter for one in answer.votes if one.cast and one.cast.counted and one.cast.choice == "block"]
    voices = list_voices(visit, ballot.id) if blockers else Voices()
    return Voices([one for one in (*voices.shown, *voices.more) if one.kind == "block" and one.member in blockers])


def _build_result_rows(answer: BallotAnswer, language: Language) -> list[BarRow]:
    """Return the rows of the bar chart of a ballot's result.

    In a pledge round, the three levels of pledges get the same labels as on the rest of the page.
    """
    assert answer.result is not None
    rows = build_bar_rows(restore_question(answer.question), answer.result.result, language.number)
    return (
        [row._replace(name=language.gettext(AMOUNT_LABELS[row.name])) for row in rows]
        if answer.question.round
        else rows
    )


def _share_votes(visit: Visit, ballot: BallotAnswer, language: Language) -> list[_ListedVote]:
    """Return `_list_votes`, computed once for all readers."""
    return share_among_visitors(visit.service, (_list_votes, ballot.ballot), partial(_list_votes, ballot, language))


def _list_votes(ballot: BallotAnswer, language: Language) -> list[_ListedVote]:
    """List the votes that count, or would count if the ballot ended now.

    Each has the voter, the choice, who helped with a vote on paper, and the reason. Empty for secret ballots, and for
    hidden ones before their end.
    """
    votes = list[_ListedVote]()
    for vote in ballot.votes:
        cast = vote.cast
        if vote.seat is not None and vote.seat.shared is not None:
            votes.append((vote.voter.name, describe_sharing(vote.seat.shared, language), None, None))
        elif cast is not None and cast.choice is not None and cast.counted is not False and not cast.lost:
            votes.append(
                (vote.voter.name, format_choice(ballot.question, cast.choice, language), cast.paper, cast.reason)
            )
    return votes


def _group_paper_votes(ballot: BallotAnswer) -> list[tuple[str, list[str]]]:
    """Return the members who helped others to vote on paper, each with the names of these voters."""
    by_helper: dict[str, list[str]] = {}
    for vote in ballot.votes:
        if vote.cast is not None and vote.cast.paper is not None:
            by_helper.setdefault(vote.cast.paper.name, []).append(vote.voter.name)
    return sorted(by_helper.items())


def _count_opened_votes(ballot: BallotAnswer, language: Language) -> list[tuple[str, int]]:
    """Count how often each choice was made among the decrypted votes of a secret ballot, the most frequent first."""
    assert ballot.result is not None
    counts = Counter(format_choice(ballot.question, choice, language) for choice in ballot.result.votes or ())
    return sorted(counts.items(), key=lambda entry: (-entry[1], entry[0]))


def _build_poster(visit: Visit) -> dict[str, Any] | None:
    """Return the template's variables for a poster: the address of the council's pages and its QR code.

    None if the pages can only be opened on this computer.
    """
    address = visit.hall.public_address
    if not address.secure:
        return None
    # Link to the home page, which shows the ballot first. Its shorter URL gives a QR code that scans from further away.
    return {"address": address.host, "code": render_address_code(address.origin)}


ROUTES = [serve_ballot_events, show_vote_change, show_paper_vote, download_certificate, show_ballot]
