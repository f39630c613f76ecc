"""Collect one member's dates for calendars: titles and days, without the texts that people wrote."""

from collections.abc import Iterator

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.discussion.attachments import proposal_title
from folkmoot.views.pending.inbox import list_votes_to_cast
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.federation.mandates import list_all_seats
from folkmoot.views.queries.motions.assignments import get_assignment, list_assigned_decisions
from folkmoot.web.notifications import hooks
from folkmoot.web.notifications.hooks import CalendarEvent
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.annotations import Undertake
from folkmoot_protocol.ids import Membership, parse_operation_id


def list_calendar_events(
    service: CouncilSource, council: Council, me: Membership, language: Language
) -> Iterator[CalendarEvent]:
    """Yield the dates that concern a member.

    These are votes that she has not cast, meetings, her assignments and shifts, and decisions to look at again. What
    she has completed is left out.
    """
    memberships = [(council, me), *list_all_seats(service, council, me)]
    for item in [
        item for voting_council, voter in memberships for item in list_votes_to_cast(service, voting_council, voter)
    ]:
        title = item.title or language.gettext("A vote")
        yield CalendarEvent(
            parse_operation_id(item.id), "vote", language.gettext("Vote ends: %(title)s", title=title), at=item.until
        )
    for decision in list_assigned_decisions(council):
        assignment = get_assignment(council, decision)
        if assignment.word is None or not isinstance(assignment.word.body, Undertake):
            continue
        terms = assignment.word.body
        if terms.by is not None and terms.stands != "done" and me in assignment.people:
            id, title = _get_page_title(service, council, decision, language)
            yield CalendarEvent(id, "by", language.gettext("Your task is due: %(title)s", title=title), day=terms.by)
        if terms.again is not None:
            id, title = _get_page_title(service, council, decision, language)
            yield CalendarEvent(
                id, "again", language.gettext("Look at this again: %(title)s", title=title), day=terms.again
            )
    yield from hooks.list_events.collect(service.faults, service, council, me, language)


def _get_page_title(service: CouncilSource, council: Council, decision: bytes, language: Language) -> tuple[bytes, str]:
    """Return the id and the title of the ballot or proposal in which a decision was made.

    decision: the id of a ballot, or of a version of a proposal.
    """
    ballot = council.ballot_box.ballots.get(decision)
    if ballot is not None:
        return decision, find_ballot_title(service, council, ballot) or language.gettext("A vote")
    proposal = council.discussion.proposals[council.discussion.proposal_of[decision]]
    return proposal.id, proposal_title(service, council, proposal, proposal.versions[decision]) or language.gettext(
        "A proposal"
    )
