"""The pages of a public council for people who are not members.

They have the same addresses as the members' pages, so that members can share a link with anyone. They show texts,
results and minutes, but no member's name, comment, vote or contact details: guests read what was decided, and not who
said what.
"""

import re
from collections.abc import Callable, Iterator
from hashlib import sha256
from typing import Any, Final

from litestar import Response

from folkmoot.engine.councils.continuation import find_predecessor
from folkmoot.formats.charts.html_bars import build_bar_rows
from folkmoot.views.messages.ballots.ballot_status import describe_ballot_status
from folkmoot.views.messages.ballots.count_rounds import describe_class_results, describe_count, describe_threshold
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.ballots.vote_counts import ANSWER_LABELS, describe_count_chart
from folkmoot.views.messages.discussion.current_text import find_current_text
from folkmoot.views.messages.discussion.proposal_status import describe_proposal_status, describe_reservation
from folkmoot.views.messages.federation.head_counts import adapt_to_weights
from folkmoot.views.messages.reader_context import remove_final_note
from folkmoot.views.queries.ballots import ballots
from folkmoot.views.queries.ballots.ballot_results import find_certificate
from folkmoot.views.queries.ballots.ballot_texts import build_pinned_text
from folkmoot.views.queries.councils import count_voters
from folkmoot.views.queries.discussion import proposals
from folkmoot.views.queries.impersonal_items import (
    is_impersonal_ballot,
    is_impersonal_proposal,
    list_impersonal_ballots,
    list_impersonal_decisions,
    list_impersonal_proposals,
)
from folkmoot.views.queries.tellers.seals import compute_council_seal, list_earlier_seals
from folkmoot.views.schemas import ProposalAnswer
from folkmoot.web.admin.restored_backup import list_restored_councils
from folkmoot.web.admin.start_over import can_start_over
from folkmoot.web.components import guest_hooks
from folkmoot.web.components.ballots.result_reasons import describe_equal_count, list_weight_notes
from folkmoot.web.components.guests import Guest, GuestLine, build_decision_line
from folkmoot.web.cookies import BrowserRequest
from folkmoot.web.visits import Hall
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_PATH_PATTERN: Final = re.compile(r"/c/(\w+)(?:/(\w+)(?:/(\w+))?(/proof)?)?", re.ASCII)
_MAX_OPEN: Final = 20
_MAX_DECISIONS: Final = 7
_MAX_SCANNED_DECISIONS: Final = 50
"""How many of the latest decisions the home page considers. Those about members are not shown."""
_MAX_MINUTES: Final = 3
_PAGE_ROWS: Final = 50
"""The number of decisions on one page of the list by date."""


def find_guest_page(hall: Hall, request: BrowserRequest) -> Response[Any] | None:
    """Return the public version of the requested page, for a visitor who is not a member.

    None if the council is not public, or the page is only for members. At `/`, the council is shown if it is the only
    one on this node, not counting subgroups and continuations.
    """
    if hall.room is not None and hall.room.closed:
        return None
    if request.url.path == "/":
        councils = [
            council
            for council in hall.service.councils.values()
            if not council.charter.chooses and not find_predecessor(hall.service, council)
        ]
        is_shown = len(councils) == 1 and _is_public(councils[0]) and not _needs_admin_options(hall, request)
        return _show_council(Guest(hall, request, councils[0])) if is_shown else None
    match = _PATH_PATTERN.fullmatch(request.url.path)
    if match is None:
        return None
    try:
        council = hall.service.councils.get(parse_operation_id(match[1]))
        id = parse_operation_id(match[3]) if match[3] and match[2] != "decided" else None
    except Malformed:
        return None
    if council is None or not _is_public(council):
        return None
    guest = Guest(hall, request, council)
    if id is None:
        show = _PAGES.get("/".join(filter(None, match.groups()[1:])))
        return None if show is None else show(guest)
    if match[4]:
        return _download_proof(guest, id) if match[2] == "b" else None
    if match[2] in _ITEM_PAGES:
        return _ITEM_PAGES[match[2]](guest, id)
    return guest_hooks.show_guest_page.find(guest.service.faults, guest, match[2], id)


def _needs_admin_options(hall: Hall, request: BrowserRequest) -> bool:
    """Return whether `/` has to show the administrator's options instead of the public page for guests.

    That is the case for an administrator after a restore from backup, or while the founder can still discard the
    council and start over.
    """
    return can_start_over(hall, request) or bool(list_restored_councils(hall, request))


def _is_public(council: Council) -> bool:
    return council.charter.visibility == "public"


def _show_council(guest: Guest) -> Response[Any]:
    """Show guests a council's open votes and proposals, and its latest decisions and minutes."""
    faults = guest.service.faults
    decisions = list(list_impersonal_decisions(guest.service, guest.council, most=_MAX_SCANNED_DECISIONS))
    return guest.render(
        "guest_council.html",
        votes=faults.build_each(
            "features",
            "an open vote",
            list_impersonal_ballots(guest.council, guest.names),
            lambda ballot: _build_vote_line(guest, ballot),
        ),
        proposals=list(_list_proposals(guest)),
        decisions=[build_decision_line(guest, decision) for decision in decisions[:_MAX_DECISIONS]],
        has_more=len(decisions) > _MAX_DECISIONS,
        minutes=_list_minutes(guest, _MAX_MINUTES),
        seals=[compute_council_seal(guest.council)],
        earlier_seals=list_earlier_seals(guest.council),
    )


def _build_vote_line(guest: Guest, ballot: Ballot) -> GuestLine:
    line = ballots.build_ballot_line(guest.service, guest.council, guest.names, ballot)
    state = describe_ballot_status(line, guest.reader).words
    title = line.title or guest.reader.language.gettext("A vote")
    return GuestLine(title, state, f"{guest.path}/b/{line.ballot}")


def _list_proposals(guest: Guest) -> Iterator[GuestLine]:
    for proposal in list_impersonal_proposals(guest.council)[:_MAX_OPEN]:
        answer = proposals.build_proposal_answer(guest.service, guest.council, proposal, brief=True, texts=())
        if answer.title is not None:
            yield GuestLine(answer.title, _describe_proposal(answer, guest), f"{guest.path}/p/{answer.proposal}")


def _describe_proposal(proposal: ProposalAnswer, guest: Guest) -> str:
    """Describe a proposal's status to a non-member, without naming anyone, such as `3 of 8 agree.`"""
    assert proposal.standing is not None
    if proposal.state == "adopted" or proposal.standing.until is not None or proposal.standing.committee:
        return remove_final_note(describe_proposal_status(proposal, guest.reader), guest.reader.language).words
    if (reservation := proposal.standing.assembly) is not None:
        is_rejected = proposal.standing.voted is not None
        return describe_reservation(reservation, guest.reader, is_rejected=is_rejected, for_guests=True).words
    agree = len(proposal.standing.agree)
    people = count_voters(guest.council)
    return guest.reader.language.gettext("%(yes)s of %(people)s agree.", yes=agree, people=people)


def _list_minutes(guest: Guest, limit: int | None = None) -> list[GuestLine]:
    """List the minutes of past meetings, the latest first."""
    return guest_hooks.list_guest_minutes.collect_first(guest.service.faults, limit, guest)


def _show_decisions(guest: Guest) -> Response[Any]:
    """Show non-members a public council's decisions by month, a page at a time. The first page also lists minutes."""
    after = guest.browser.query_params.get("after", "")
    start = int(after) if re.fullmatch(r"\d{1,9}", after, re.ASCII) else 0
    decisions = list(list_impersonal_decisions(guest.service, guest.council))
    return guest.render(
        "guest_decisions.html",
        rows=[
            (guest.reader.language.format_month_of_time(decision.time), build_decision_line(guest, decision))
            for decision in decisions[start : start + _PAGE_ROWS]
        ],
        next=start + _PAGE_ROWS if len(decisions) > start + _PAGE_ROWS else None,
        minutes=[] if start else _list_minutes(guest),
    )


def _show_proposal(guest: Guest, id: bytes) -> Response[Any] | None:
    """Show guests the text of a proposal, or the version `?text=` if it was once adopted. None for anything else."""
    proposal = guest.council.discussion.proposals.get(id)
    if proposal is None or not is_impersonal_proposal(guest.council, proposal):
        return None
    shown = find_current_text(guest.council, proposal).version
    answer = proposals.build_proposal_answer(guest.service, guest.council, proposal, brief=True, texts={shown.id})
    if answer.state == "withdrawn" or answer.title is None:
        return None
    wanted = guest.browser.query_params.get("text")
    text = answer.get_text()
    if wanted in (None, text.version):
        state = _describe_proposal(answer, guest)
        return guest.render("guest_proposal.html", it=answer, title=answer.title, state=state, text=text)
    adopted = [
        effect["version"] for link in guest.council.branch.links for effect in link.effects if effect["kind"] == "adopt"
    ]
    version = next((id for id in adopted if id in proposal.versions and format_operation_id(id) == wanted), None)
    if version is None:
        return None
    earlier = build_pinned_text(guest.service, guest.council, guest.names, version)
    state = guest.reader.language.gettext("We once decided on this text, but it is not in force.")
    return guest.render("guest_proposal.html", it=answer, title=earlier.title, state=state, text=earlier)


def _find_ballot(guest: Guest, id: bytes) -> Ballot | None:
    ballot = guest.council.ballot_box.ballots.get(id)
    return ballot if ballot is not None and is_impersonal_ballot(guest.council, guest.names, ballot) else None


def _show_ballot(guest: Guest, id: bytes) -> Response[Any] | None:
    """Show the question of a vote and, after the count, its result with the proof."""
    ballot = _find_ballot(guest, id)
    language = guest.reader.language
    if ballot is None:
        return None
    answer = ballots.build_ballot_answer(guest.service, guest.council, ballot, voter=ballots.NO_VOTER)
    if answer.title is None:
        return None
    result = answer.result
    certified = find_certificate(ballot)
    figures = None if result is None else result.result
    language = adapt_to_weights(language, answer.brief)
    return guest.render(
        "guest_ballot.html",
        it=answer,
        texts=[
            text
            for text in answer.texts
            if is_impersonal_proposal(
                guest.council, guest.council.discussion.proposals[parse_operation_id(text.proposal)]
            )
        ],
        state=_build_vote_line(guest, ballot).words,
        labels=ANSWER_LABELS,
        heading=None if result is None else describe_count_chart(answer.question, figures, language, answer.brief),
        rows=[]
        if result is None
        else build_bar_rows(build_shown_question(guest.names, ballot), figures, language.number),
        reasons=[]
        if result is None
        else [
            *list_weight_notes(answer, language),
            *describe_threshold(answer.question, figures, language),
            *describe_equal_count(ballot, answer, language),
        ],
        how=[]
        if result is None
        else [
            *list_weight_notes(answer, language),
            *describe_count(answer.question, figures, language),
            *describe_class_results(result.classes, language),
        ],
        record=None if certified is None else sha256(certified.record).hexdigest(),
    )


def _download_proof(guest: Guest, id: bytes) -> Response[Any] | None:
    """Send a guest the result of the ballot `id` as a file with the tellers' signatures. None if there is none to show.

    The file omits the individual votes: members see how others voted, and guests do not.
    """
    ballot = _find_ballot(guest, id)
    if ballot is None or find_certificate(ballot) is None:
        return None
    data = ballots.encode_certificate(guest.service, guest.council, ballot, casts=False)
    disposition = f'attachment; filename="proof-{format_operation_id(id)[-8:]}.cbor"'
    return Response(data, media_type="application/cbor", headers={"content-disposition": disposition})


_PAGES: Final[dict[str, Callable[[Guest], Response[Any]]]] = {
    "": _show_council,
    "proposals": _show_council,
    "decided": _show_decisions,
    "decided/all": _show_decisions,
}
_ITEM_PAGES: Final[dict[str, Callable[[Guest, bytes], Response[Any] | None]]] = {"b": _show_ballot, "p": _show_proposal}
"""The pages of one proposal or vote, by the part of their addresses before the id."""
