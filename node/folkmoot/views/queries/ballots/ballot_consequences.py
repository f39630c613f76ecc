"""Say what a running ballot would do that neither its title nor its effect tells voters."""

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.parsing.opened_ballots import has_chosen_weights, opens_election
from folkmoot.views.messages.federation.rival_histories import list_rival_warnings
from folkmoot.views.messages.motions.motion_details import list_motion_consequences
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries import hooks
from folkmoot.views.queries.motions.committee_elections import describe_seats_at_stake
from folkmoot.views.queries.motions.group_seats import list_seat_warnings
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import CharterChange
from folkmoot_protocol.council.operations.seats import Instruct, SeatChild
from folkmoot_protocol.council.voting.ballot import Ballot


def list_ballot_consequences(service: CouncilSource, council: Council, names: PeopleNames, ballot: Ballot) -> list[str]:
    """List the features' notes on a running ballot, what new rules entail, and whose seats are at stake or missing."""
    effect = read_effect(ballot.body.effect)
    language = names.language
    notes = list(hooks.list_ballot_notes.collect(service.faults, service, council, names, ballot))
    is_reported = isinstance(effect, Instruct) and not (ballot.secret or ballot.body.hidden)
    if is_reported or isinstance(effect, CharterChange):
        notes += list_motion_consequences(council, names, effect, language)
    if isinstance(effect, SeatChild):
        notes += list_rival_warnings(council, names, effect.application)
    if ballot.body.committee is not None and opens_election(ballot.body) and not has_chosen_weights(ballot.body):
        notes.append(
            language.gettext(
                "The result replaces any earlier election for this role in this committee, even if no candidate wins."
            )
        )
        notes += describe_seats_at_stake(service, council, names, ballot)
    return notes + list_seat_warnings(service, council, names, effect)
