"""Forms for answering ballots, proposals and requests to join directly on the home page.

An item gets such a form only if the home page can show everything that the reader would agree to.
"""

from typing import Final

from folkmoot.formats.i18n.languages import Language
from folkmoot.formats.texts.invisible import reveal_controls
from folkmoot.views.messages.ballots.assembly_rules import describe_newcomer_shares
from folkmoot.views.messages.ballots.opener_choices import describe_counting_choices
from folkmoot.views.messages.ballots.vote_counts import ANSWER_LABELS, format_choice
from folkmoot.views.messages.discussion.attachments import list_ballot_files
from folkmoot.views.queries import councils
from folkmoot.views.queries.ballots import ballots
from folkmoot.views.queries.ballots.handovers import find_handover
from folkmoot.views.queries.discussion.alternatives import Wording
from folkmoot.views.queries.discussion.proposal_status import ProposalStatuses
from folkmoot.views.queries.federation.seats import is_common_council
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.web.components.ballots.voted_texts import can_vote_yes, describe_voted_change
from folkmoot.web.components.discussion.carried_change import build_carried_change, find_successor
from folkmoot.web.components.discussion.change import build_quick_change
from folkmoot.web.components.discussion.own_answer import (
    build_own_answer,
    describe_amendment,
    find_shown_text,
    get_shown_text,
)
from folkmoot.web.components.discussion.proposal_editing import get_version
from folkmoot.web.components.discussion.voices import list_voices
from folkmoot.web.components.pending_items import describe_silent_members, list_version_warnings
from folkmoot.web.hooks import AnswerForm
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.assembly.item_ballot import ItemBallot
from folkmoot_protocol.council.discussion.proposals import Proposal
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_MAX_TEXT: Final = 300
"""The longest text that the home page shows in full, in characters."""
_PLAIN_ANSWERS: Final = {"yes", "no", "abstain"}


def build_answer_form(visit: Visit, id: str, page: str | None = None) -> AnswerForm | None:
    """Return the form with which a vote, a proposal or a request to join is answered on the home page.

    None if the item has to be answered on its own page, and for all other items.

    page: the page that the item asks about. None if the reader has just answered it.
    """
    item_id = parse_operation_id(id)
    if (ballot := visit.council.ballot_box.ballots.get(item_id)) is not None:
        return _build_ballot_form(visit, ballot)
    if (proposal := visit.council.discussion.proposals.get(item_id)) is not None:
        return _build_proposal_form(visit, proposal, page)
    # In a common council, only the request's own page explains what it means to admit a person.
    if is_common_council(visit.council):
        return None
    request = next(
        (request for request in councils.list_join_requests(visit.service, visit.council) if request.request == id),
        None,
    )
    if request is None or len(request.letter or "") > _MAX_TEXT:
        return None
    shares = describe_newcomer_shares(visit.council, get_reader(visit).language)
    context = {"request": request, "unheard": describe_silent_members(visit, id), "shares": shares}
    return AnswerForm("answer_join.html", context, request.name)


def _build_ballot_form(visit: Visit, ballot: Ballot) -> AnswerForm | None:
    """Return the form for voting on the home page, if the ballot is a short yes/no question with public votes.

    None for all other ballots, and for those with more to read than the home page shows. Also None for votes at an
    assembly, since only their own page offers voting as a proxy. An amendment gets a card without answers.
    """
    if isinstance(ballot, ItemBallot):
        return None
    details = ballots.build_ballot_answer(visit.service, visit.council, ballot, voter=visit.me)
    reader = get_reader(visit)
    texts = [build_quick_change(visit, ballot.adopts, ballot)] if ballot.adopts and details.texts else []
    if headline := describe_voted_change(visit, texts):
        return AnswerForm("answer_ballot.html", {"it": details, "changed": texts[0]}, headline, details.deadline)
    has_more = (
        details.texts or details.effect or details.touched or list_ballot_files(visit.service, visit.council, ballot.id)
    )
    if has_more or details.secret or details.hidden or details.question.options or len(details.text or "") > _MAX_TEXT:
        return None
    if details.notes or details.needs or describe_counting_choices(visit.names, ballot):
        return None
    if (
        not details.question.answers
        or not set(details.question.answers) <= _PLAIN_ANSWERS
        or not can_vote_yes(visit, ballot, texts)
    ):
        return None
    own_cast = next((vote.cast for vote in details.votes if vote.voter.membership == reader.me), None)
    if own_cast is not None and own_cast.fate == "crossed" and own_cast.reason:
        return None  # Only the buttons on its own page keep the reason.
    context = {
        "it": details,
        "voices": list_voices(visit, ballot.id),
        "own_answer": None if own_cast is None else format_choice(details.question, own_cast.choice, reader.language),
        "answers": _list_answers(details, reader.language),
    }
    return AnswerForm("answer_ballot.html", context, details.title, details.deadline)


def _list_answers(ballot: BallotAnswer, language: Language) -> list[tuple[str, str, str]]:
    """Return `(choice, its words, label)` for each button. Crossed answers get the only two. ballot: for one voter."""
    words = {answer: language.gettext(ANSWER_LABELS[answer]) for answer in ballot.question.answers}
    last = ballot.votes[0].last if ballot.votes else None
    if last is None or last.fate != "crossed":
        return [(answer, text, text) for answer, text in words.items()]
    kept = words[last.standing_choice]
    other = words[last.choice]
    return [
        (last.standing_choice, kept, language.gettext("Keep “%(answer)s”", answer=kept)),
        (last.choice, other, language.gettext("Vote “%(answer)s”", answer=other)),
    ]


def _build_proposal_form(visit: Visit, proposal: Proposal, page: str | None) -> AnswerForm | None:
    """Return the card of the version that the reader is asked about, or has just answered.

    It has buttons only if it shows every change. It loses them if an open page would get another version.
    """
    statuses = ProposalStatuses(visit.service, visit.council, visit.names)
    read = find_shown_text(visit, proposal)
    wanted: str | None = None
    if page:
        wanted = page.partition("?text=")[2]
    elif read:
        wanted = read.version
    version = get_version(proposal, wanted) or statuses.find_asked(proposal).version
    version = find_successor(statuses, proposal, version, decided=page is None)
    carried = build_carried_change(visit, statuses, proposal, version)
    wording = statuses.arrange(proposal).find(version.id) or Wording(version)
    own = build_own_answer(visit, statuses, proposal, version, wording)
    changed = carried.change if carried else build_quick_change(visit, version.id, also=wording.ids)
    fresh = get_shown_text(visit, proposal, statuses.find_origin(proposal, version))
    id = format_operation_id(proposal.id)
    title = changed.title
    is_answered = own.state != "asked" or own.holds == own.version
    if is_answered != (page is None) or not title or len(title) > _MAX_TEXT or reveal_controls(title) != title:
        return None
    has_new_files = changed.differences.added if changed.differences and not changed.needs_whole else changed.text.files
    # Only the proposal's own page names the communes that are bound and a deciding committee, warns, and opens apps.
    has_more = own.matter or has_new_files or list_version_warnings(visit, version.id)
    is_handed_over = find_handover(visit.service, visit.council, proposal) is not None
    is_short = changed.fits_now and (carried is None or (carried.settled.is_short and not carried.overlaps))
    context = {
        "proposal": id,
        "address": f"{visit.path}/{page}",
        "reads": read or fresh,
        "own": own,
        "changed": changed,
        "carried": carried,
        "has_buttons": is_short and read in (None, fresh) and not (has_more or is_handed_over or changed.vote),
        "headline": describe_amendment(visit, changed.author.name, changed.total)
        if own.holds and not own.is_again
        else None,
    }
    return AnswerForm("proposal_turn.html", context, title)
