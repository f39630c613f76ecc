"""Explain why the members' lists on a vote above get no tally, and who can change that."""

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation.questions_above import takes_lists
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_states import takes_votes
from folkmoot.views.queries.federation.councils_above import list_paths
from folkmoot.views.queries.federation.instructions import own_instruction
from folkmoot.views.queries.federation.list_routes import find_tally_route
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.rules import NEWEST_RULES
from folkmoot_protocol.council.voting.ballot import Ballot


def describe_advice_only(service: CouncilSource, home: Council, id: bytes) -> str | None:
    """Say why answers to the open ballot `id` above do not share the vote of `home`.

    None if they do, if they are no lists, or if the council has decided.
    """
    for path in list_paths(service, home):
        ballot = path[-1].ballot_box.running.get(id)
        if ballot is None or not takes_lists(ballot) or not takes_votes(service, path[-1], ballot):
            continue
        if find_tally_route(service, home, ballot) is not None or own_instruction(home, path[0].id, id) is not None:
            return None
        return _describe_cause(PeopleNames(service, home), (home, *path), ballot)
    return None


def _describe_cause(names: PeopleNames, way: tuple[Council, ...], ballot: Ballot) -> str | None:
    """Name what stops a tally. way: the councils from the members' own up to that of the ballot."""
    language = names.language
    if divided := [names.council(one.id) for one in way[:-1] if one.charter.ballots.classes is not None]:
        return language.gettext(
            "Members of %(councils)s vote in classes, so answers that differ are only advice for the delegate.",
            councils=language.format_list(divided),
        )
    if older := [names.council(one.id) for one in way if not one.charter.behaviour.answers_tallied]:
        return language.gettext(
            "Under the older rules of %(councils)s, answers that differ are only advice for the delegate. With the rules %(version)s there, our vote would be shared among our answers. A member there can propose that under “How we decide”.",
            councils=language.format_list(older),
            version=NEWEST_RULES,
        )
    if not ballot.charter.behaviour.tallies_count:
        return language.gettext(
            "This vote was opened under older rules, so answers that differ are only advice for the delegate."
        )
    if forming := [names.council(one.id) for one in way[:-1] if one.head.forming]:
        return language.gettext(
            "There are too few members in %(councils)s for decisions, so answers are only advice for the delegate.",
            councils=language.format_list(forming),
        )
    return None
