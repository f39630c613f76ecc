"""The card on the home page with which a member answers a federation's question in one press."""

from dataclasses import replace

from folkmoot.engine.councils.passed_questions import shares_debate
from folkmoot.formats.texts.changes import MAX_SHORT_LENGTH
from folkmoot.formats.texts.invisible import reveal_controls
from folkmoot.views.messages.discussion.attachments import find_missing_part
from folkmoot.views.messages.federation.seat_status import translate_choice
from folkmoot.views.messages.federation.waiting_effects import find_asked_effect
from folkmoot.views.messages.tellers.key_checks import check_ballot_keys
from folkmoot.views.queries.federation.answer_windows import find_answer_window
from folkmoot.views.queries.federation.binding_decisions import get_endorsement_title
from folkmoot.views.queries.federation.councils_above import find_item_above
from folkmoot.views.queries.federation.endorsements import get_endorsement
from folkmoot.views.queries.federation.instructions import own_instruction
from folkmoot.web.components.ballots.voted_texts import make_foreign
from folkmoot.web.components.discussion.change import build_quick_change
from folkmoot.web.components.federation.matters import describe_scope_for_commune, get_ballot_matter
from folkmoot.web.components.federation.our_answer import build_quick_answer
from folkmoot.web.components.federation.question_rows import describe_request, list_marks
from folkmoot.web.federation_terms import view_asked_effect
from folkmoot.web.hooks import AnswerForm
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import parse_operation_id


def build_question_card(visit: Visit, id: str) -> AnswerForm | None:
    """Return the card for a running endorsement in which the reader's commune is asked; None for any other id.

    It has buttons only if it can show all that the reader would agree to.
    """
    service = visit.service
    try:
        item = find_item_above(service, visit.council, parse_operation_id(id))
    except Malformed:
        return None
    if item is None or not item.asks:
        return None
    parent = item.council
    ballot = item.council.ballot_box.ballots[item.id]
    if ballot.body.endorses is None or (window := find_answer_window(service, visit.council, ballot)) is None:
        return None
    endorsement = get_endorsement(service, parent, ballot.id)
    title = get_endorsement_title(service, parent, ballot)
    origin, original = item.find_origin()
    change = None
    words = endorsement.text or ""
    is_short = len(words) <= MAX_SHORT_LENGTH and reveal_controls(words) == words
    if ballot.body.endorses in origin.discussion.proposal_of:
        change = make_foreign(build_quick_change(replace(visit, council=origin), ballot.body.endorses, original))
        change = change if shares_debate(origin) else change._replace(reason=None)
        is_short = change.fits_now and not change.text.files
    quick = build_quick_answer(visit, ballot, endorsement, window)
    review = endorsement.review
    has_more = (
        quick.is_decided
        or endorsement.missing
        or check_ballot_keys(service, parent, ballot).warnings
        or (review is not None and (review.questions or review.again))
        or reveal_controls(title) != title
        or find_missing_part(service, parent, ballot.id)
    )
    context = {
        "headline": None if quick.is_decided else describe_request(visit, endorsement.asker, window),
        "changed": change,
        "effect": view_asked_effect(visit, find_asked_effect(service, parent, ballot)),
        "text": endorsement,
        "marks": list_marks(visit, endorsement.councils),
        "quick": quick,
        "scope": describe_scope_for_commune(visit, parent, get_ballot_matter(parent, ballot)),
        "is_whole": is_short and not has_more,
        "outcome": quick.standing.summary if quick.standing else _describe_shared_answer(visit, ballot, quick.own),
    }
    return AnswerForm("question_card.html", context, title, window.end)


def _describe_shared_answer(visit: Visit, ballot: Ballot, own: str | None) -> str:
    """Say that the commune has decided on the reader's `own` answer. Empty if it has decided on none, or on another."""
    decided = own_instruction(visit.council, ballot.council, ballot.id)
    if own is None or decided is None or list(decided.choices) != [own]:
        return ""
    language = visit.names.language
    return language.gettext("We answered: %(what)s.", what=translate_choice(own, language))
