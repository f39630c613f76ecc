"""A parent council as the members of a member council see it: whether they belong to it, and their delegate."""

from folkmoot.views.messages.federation.application_status import describe_application
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.federation.councils_above import list_questions
from folkmoot.views.queries.federation.departures import has_lost_seat
from folkmoot.views.queries.federation.mandates import list_mandates
from folkmoot.views.queries.federation.seats import find_seat, is_reviewer, is_suspended, list_applications
from folkmoot.views.queries.federation.unheard_seats import list_unbelieving_parents
from folkmoot.views.queries.federation.upward_proposals import list_upward_proposals
from folkmoot.views.schemas.mandates import DelegateAnswer, MandateAnswer
from folkmoot.views.schemas.upward_proposals import UpwardProposalAnswer
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import AccessDenied, Visit
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id, parse_operation_id


def describe_missing_vote(visit: Visit, id: bytes, parent: Council | None, name: str) -> str | None:
    """Return a sentence that says why this council cannot vote in a parent council, or None if it can.

    One such reason is that its application has not been accepted yet.

    parent: the parent council, None if its log is not on this node.
    id, name: those of the parent council.
    """
    language = get_reader(visit).language
    if id in list_unbelieving_parents(visit.service, visit.council):
        return language.gettext(
            "%(words)s has to accept our new counting computers. Tell the delegates there.", words=name
        )
    seat = None if parent is None else find_seat(parent, visit.council.id)
    if seat is None and (application := describe_application(visit.names, visit.council.id, id)):
        return application
    if parent is None:
        return language.gettext(
            "We want to join %(council)s. This computer does not know yet whether we have been let in.", council=name
        )
    if seat is not None and (is_reviewer(parent, visit.council.id) or is_suspended(parent, seat)):
        return language.gettext("We can ask questions about what they decide, but have no vote there.")
    if seat is not None:
        return None
    if has_lost_seat(visit.service, visit.council, id):
        return language.gettext("Our seat in %(name)s has ended. To return, we have to be let in again.", name=name)
    applications = list_applications(visit.service, parent, PeopleNames(visit.service, parent))
    if any(application.council == format_operation_id(visit.council.id) for application in applications):
        return language.gettext("%(council)s has our application, but has not let us in yet.", council=name)
    return language.gettext(
        "%(council)s has not let us in yet. Next, someone has to hand in our application.", council=name
    )


def find_sitting_delegate(mandate: MandateAnswer) -> DelegateAnswer | None:
    """Return the delegate who can act under a mandate now, if there is one."""
    return mandate.delegates[0] if mandate.state == "running" and mandate.delegates and not mandate.void else None


def list_waiting_proposals(visit: Visit, parent: str) -> list[UpwardProposalAnswer]:
    """List the texts that our members have proposed to a parent council, and that our delegate has not taken up."""
    proposals = list_upward_proposals(visit.service, visit.council)
    return [one for one in proposals if one.parent == parent and one.awaits_delegate]


def get_mandate(visit: Visit, parent: str) -> MandateAnswer:
    """Return this council's mandate in a parent council. Raises `AccessDenied` if that is none of its parents."""
    mandate = next((entry for entry in list_mandates(visit.service, visit.council) if entry.parent == parent), None)
    if mandate is None:
        raise AccessDenied
    return mandate


def get_parent_ballot(visit: Visit, ballot_id: str) -> tuple[Council, Ballot]:
    """Return a parent council and its ballot with the id `ballot_id`, if this council has a seat in that ballot.

    Raises `AccessDenied` otherwise, since other ballots are only for the parent council's own members.
    """
    if (found := find_parent_ballot(visit, parse_operation_id(ballot_id))) is None:
        raise AccessDenied
    return found


def find_parent_ballot(visit: Visit, id: bytes) -> tuple[Council, Ballot] | None:
    """Return the result of `get_parent_ballot`, or None if that would refuse."""
    return next((found for found in list_questions(visit.service, visit.council) if found[1].id == id), None)
