"""A parent council as the members of a member council see it: whether they belong to it, and what it decided."""

from typing import NamedTuple

from node.api.messages import status
from node.api.messages.binding_decisions import describe_parent_result
from node.api.messages.people import PeopleNames
from node.api.messages.reader_context import capitalize
from node.api.messages.referrals import Referral, find_entry_referral
from node.api.messages.waiting_effects import quote_effect
from node.api.queries.ballot_results import find_epoch_effect
from node.api.queries.binding_decisions import list_endorsement_results
from node.api.queries.councils_above import list_questions
from node.api.queries.decisions import list_decisions
from node.api.queries.mandates import list_mandates
from node.api.queries.seats import build_seats
from node.api.schemas.mandates import MandateAnswer
from node.api.schemas.news import DecidedAnswer
from node.web.components.matters import get_ballot_matter
from node.web.rendering import get_reader
from node.web.visits import AccessDenied, Visit
from protocol.council.council import Council
from protocol.council.operations.kinds import Move
from protocol.council.operations.seats import SeatChild
from protocol.council.voting.ballot import Ballot
from protocol.ids import Membership, format_operation_id, parse_operation_id


class ParentDecision(NamedTuple):
    """A decision of a parent council, as it is listed for the people of a member council.

    what: its title or description.
    how: its outcome, in sentences.
    address: the page on which the member council was asked about it, if it was.
    """

    what: str
    how: str
    address: str | None = None


def describe_missing_vote(visit: Visit, parent: Council | None, name: str) -> str | None:
    """Return a sentence that says why this council cannot vote in a parent council, or None if it can.

    One such reason is that its application has not been accepted yet.

    parent: the parent council, None if its log is not on this node.
    name: the parent council's name.
    """
    language = get_reader(visit).language
    if parent is None:
        return language.gettext(
            "We want to join %(council)s. This computer does not know yet whether we have been let in.", council=name
        )
    seats, own_id = build_seats(visit.service, parent), format_operation_id(visit.council.id)
    seat = next((seat for seat in seats.seats if seat.council == own_id), None)
    if seat is not None and (seat.reviews or seat.suspended):
        return language.gettext("We can ask questions about what they decide, but have no vote there.")
    if seat is not None:
        return None
    if any(application.council == own_id for application in seats.applications):
        return language.gettext("%(council)s has our application, but has not let us in yet.", council=name)
    return language.gettext(
        "%(council)s has not let us in yet. Next, someone has to hand in our application.", council=name
    )


def describe_parent_decisions(visit: Visit, parent: Council) -> list[ParentDecision]:
    """List the decisions of a parent council, the latest first.

    If its member councils were asked whether they agree to a text, the description says whether the text is in force.
    """
    reader, own_id = get_reader(visit), visit.council.id
    endorsements = [
        decision
        for decision in list_endorsement_results(visit.service, visit.council)
        if parse_operation_id(decision.id) in parent.box.ballots
    ]
    listed_titles = {decision.title for decision in endorsements}
    entries = [
        (
            decision.time,
            ParentDecision(
                decision.title or "",
                status.describe_decision(decision, reader).words,
                f"{visit.path}/asked/{decision.id}",
            ),
        )
        for decision in endorsements
    ]
    for decision in list_decisions(visit.service, parent):
        ballot = parent.box.ballots.get(parse_operation_id(decision.id))
        if (ballot is not None and ballot.endorsing) or decision.kind in ("in-force", "returned"):
            continue  # The endorsement results above already cover this.
        settled = (
            parent.settled.get(parse_operation_id(decision.id)) if ballot is None else find_epoch_effect(parent, ballot)
        )
        referral = None if settled is None else find_entry_referral(parent, settled[1])
        if referral is not None and any(
            one.above and one.above.endorsement.subject == referral.subject.hex() for one in endorsements
        ):
            continue
        was_asked = ballot is not None and any(member.person == own_id for member in ballot.roll.values())
        address = f"{visit.path}/asked/{decision.id}" if was_asked else None
        if decision.kind != "adopt" or decision.title not in listed_titles:
            day = capitalize(f"{reader.language.day(decision.time, reader.now)}.", reader.language)
            summary = (
                None
                if decision.brief is None
                else describe_parent_result(
                    visit.names.council(parent.id),
                    decision.brief,
                    reader.language,
                    "" if ballot is None else get_ballot_matter(parent, ballot),
                )
            )
            outcome = summary or (status.describe_decision(decision, reader).words if decision.brief else day)
            ended = f" {capitalize(decision.ended, reader.language)}." if decision.ended else ""
            entries.append(
                (
                    decision.time,
                    ParentDecision(_describe_decision(visit, parent, decision, referral), f"{outcome}{ended}", address),
                )
            )
    return [decision for _, decision in sorted(entries, key=lambda entry: -entry[0])]


def _describe_decision(visit: Visit, parent: Council, decision: DecidedAnswer, referral: Referral | None) -> str:
    """Return the heading under which this council's members see a parent council's decision.

    That is its title, or else its description in quotes. An admitted council gets one like `Oakfield has a seat there`.
    """
    language, fact = get_reader(visit).language, parent.motions.get(parse_operation_id(decision.id))
    if referral is not None:
        return language.gettext("Proposed: %(what)s", what=quote_effect(visit.service, parent, referral.effect))
    effect = fact.body.effect if fact is not None and isinstance(fact.body, Move) else None
    if (
        isinstance(effect, SeatChild)
        and (name := PeopleNames(visit.service, parent).applicant_council(effect.application)) is not None
    ):
        if Membership(effect.application) in parent.head.members:
            return language.gettext("%(council)s has a seat there", council=name)
        return language.gettext("%(council)s no longer has a seat there", council=name)
    # Quote the text, since "we" in it means the members of the parent council.
    return decision.title or language.gettext("“%(title)s”", title=capitalize(decision.words, language))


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
