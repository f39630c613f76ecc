"""Forms for answering ballots, proposals and requests to join directly on the home page.

An item gets such a form only if the home page can show everything that the reader would agree to.
"""

from typing import Final

from node.api.messages.assembly_rules import describe_newcomer_shares
from node.api.messages.attachments import list_ballot_files
from node.api.messages.objections import list_objections
from node.api.messages.opener_choices import describe_counting_choices
from node.api.messages.vote_counts import ANSWER_LABELS, format_choice
from node.api.queries import ballots, councils
from node.api.queries.councils import count_voters
from node.api.queries.proposal_status import find_proposed_matter
from node.api.queries.proposals import build_proposal_answer
from node.api.queries.seats import is_common_council
from node.hooks import AnswerForm
from node.texts.invisible import reveal_controls
from node.web.components.pending_items import describe_silent_members
from node.web.rendering import get_reader
from node.web.visits import Visit
from protocol.council.assembly.item_ballot import ItemBallot
from protocol.council.discussion.proposals import Proposal
from protocol.council.voting.ballot import Ballot
from protocol.ids import parse_operation_id

_MAX_TEXT: Final = 300
"""The longest text that the home page shows in full, in characters."""
_PLAIN_ANSWERS: Final = {"yes", "no", "abstain"}


def build_answer_form(visit: Visit, id: str) -> AnswerForm | None:
    """Return the form with which a vote, a proposal or a request to join is answered on the home page.

    None if the item has to be answered on its own page, and for all other items.
    """
    item_id = parse_operation_id(id)
    if (ballot := visit.council.box.ballots.get(item_id)) is not None:
        return _build_ballot_form(visit, ballot)
    if (proposal := visit.council.talk.proposals.get(item_id)) is not None:
        return _build_proposal_form(visit, proposal)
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
    assembly, since only their own page offers voting as a proxy.
    """
    if isinstance(ballot, ItemBallot):
        return None
    details, reader = (
        ballots.build_ballot_answer(visit.service, visit.council, ballot, voter=visit.me),
        get_reader(visit),
    )
    has_more = (
        details.texts or details.effect or details.touched or list_ballot_files(visit.service, visit.council, ballot.id)
    )
    if has_more or details.secret or details.hidden or details.question.options or len(details.text or "") > _MAX_TEXT:
        return None
    if details.notes or details.needs or describe_counting_choices(visit.names, ballot):
        return None
    if not details.question.answers or not set(details.question.answers) <= _PLAIN_ANSWERS:
        return None
    own_cast = next((vote.cast for vote in details.votes if vote.voter.membership == reader.me), None)
    context = {
        "it": details,
        "said": None if own_cast is None else format_choice(details.question, own_cast.choice, reader.language),
        "answers": [(answer, reader.language.gettext(ANSWER_LABELS[answer])) for answer in details.question.answers],
    }
    return AnswerForm("answer_ballot.html", context, details.title, details.deadline)


def _build_proposal_form(visit: Visit, proposal: Proposal) -> AnswerForm | None:
    """Return the form for agreeing to a proposal on the home page.

    None unless the proposal has a single short version, and no one has objected or suggested a change. So the text
    cannot change under the reader's thumb.
    """
    if len(proposal.versions) > 1 or proposal.id in visit.council.beside.suggested:
        return None
    if list_objections(visit.service, visit.council, [proposal.id]):
        return None
    # Only the proposal's own page says to which communes a matter applies.
    if find_proposed_matter(visit.council, proposal, proposal.id):
        return None
    details = build_proposal_answer(visit.service, visit.council, proposal, brief=True)
    version = details.get_text()
    if details.touched or version.files or version.text is None or len(version.text) > _MAX_TEXT:
        return None
    title, standing = details.title, details.standing
    if standing is None or title is None or len(title) > _MAX_TEXT or reveal_controls(title) != title:
        return None
    is_decisive = not (standing.forming or standing.lacking_classes) and len(standing.agree) + 1 >= standing.needed
    context = {
        "it": details,
        "text": version,
        "voter_count": count_voters(visit.council),
        "decides": is_decisive,
        "unheard": describe_silent_members(visit, details.proposal),
    }
    return AnswerForm("answer_proposal.html", context, title)
