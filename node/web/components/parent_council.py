"""A parent council as the members of a member council see it: whether they belong to it, and what it decided."""

from typing import NamedTuple

from node.api.messages import status
from node.api.messages.binding_decisions import describe_parent_result
from node.api.messages.people import PeopleNames
from node.api.messages.reader_context import capitalize
from node.api.queries.binding_decisions import list_endorsement_results
from node.api.queries.decisions import list_decisions
from node.api.queries.seats import build_seats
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


def describe_missing_vote(visit: Visit, there: Council | None, name: str) -> str | None:
    """Return a sentence that says why this council cannot vote in a parent council, or None if it can.

    One such reason is that its application has not been accepted yet.

    there: the parent council, None if its log is not on this node.
    name: the parent council's name.
    """
    language = get_reader(visit).language
    if there is None:
        return language.gettext(
            "We want to join %(council)s. This computer does not know yet whether we have been let in.", council=name
        )
    found, own = build_seats(visit.service, there), format_operation_id(visit.council.id)
    seat = next((one for one in found.seats if one.council == own), None)
    if seat is not None and (seat.reviews or seat.suspended):
        return language.gettext("We can ask questions about what they decide, but have no vote there.")
    if seat is not None:
        return None
    if any(one.council == own for one in found.applications):
        return language.gettext("%(council)s has our application, but has not let us in yet.", council=name)
    return language.gettext(
        "%(council)s has not let us in yet. Next, someone has to hand in our application.", council=name
    )


def describe_parent_decisions(visit: Visit, there: Council) -> list[ParentDecision]:
    """List the decisions of a parent council (`there`), the latest first.

    If its member councils were asked whether they agree to a text, the description says whether the text is in force.
    """
    reader, own = get_reader(visit), visit.council.id
    came = [
        one
        for one in list_endorsement_results(visit.service, visit.council)
        if parse_operation_id(one.id) in there.box.ballots
    ]
    told = {one.title for one in came}
    found = [
        (
            one.time,
            ParentDecision(
                one.title or "", status.describe_decision(one, reader).words, f"{visit.path}/asked/{one.id}"
            ),
        )
        for one in came
    ]
    for one in list_decisions(visit.service, there):
        ballot = there.box.ballots.get(parse_operation_id(one.id))
        if (ballot is not None and ballot.endorsing) or one.kind in ("in-force", "returned"):
            continue  # the results above already say what the councils answered
        asked = ballot is not None and any(member.person == own for member in ballot.roll.values())
        address = f"{visit.path}/asked/{one.id}" if asked else None
        if one.kind != "adopt" or one.title not in told:
            day = capitalize(f"{reader.language.day(one.time, reader.now)}.", reader.language)
            put = (
                None
                if one.brief is None
                else describe_parent_result(
                    visit.names.council(there.id),
                    one.brief,
                    reader.language,
                    "" if ballot is None else get_ballot_matter(there, ballot),
                )
            )
            how = put or (status.describe_decision(one, reader).words if one.brief else day)
            ended = f" {capitalize(one.ended, reader.language)}." if one.ended else ""
            found.append((one.time, ParentDecision(_describe_decision(visit, there, one), f"{how}{ended}", address)))
    return [one for _, one in sorted(found, key=lambda one: -one[0])]


def _describe_decision(visit: Visit, there: Council, one: DecidedAnswer) -> str:
    """Describe a decision of a parent council (`there`) to the members of this council.

    one: the decision.
    """
    language, fact = get_reader(visit).language, there.motions.get(parse_operation_id(one.id))
    effect = fact.body.effect if fact is not None and isinstance(fact.body, Move) else None
    if (
        isinstance(effect, SeatChild)
        and (name := PeopleNames(visit.service, there).applicant_council(effect.application)) is not None
    ):
        if Membership(effect.application) in there.head.members:
            return language.gettext("%(council)s has a seat there", council=name)
        return language.gettext("%(council)s no longer has a seat there", council=name)
    return one.title or language.gettext(
        "“%(title)s”", title=capitalize(one.words, language)
    )  # as a quotation, since "we" are its members


def get_parent_ballot(visit: Visit, named: str) -> tuple[Council, Ballot]:
    """Return a parent council and its ballot with the id `named`, if this council has a seat in that ballot.

    Raises `AccessDenied` otherwise, since other ballots are only for the parent council's own members.
    """
    id = parse_operation_id(named)
    for parent in visit.council.head.parents & visit.service.councils.keys():
        there = visit.service.councils[parent]
        found = there.box.ballots.get(id)
        if found is not None and any(
            one.seat is not None and one.person == visit.council.id for one in found.roll.values()
        ):
            return there, found
    raise AccessDenied
