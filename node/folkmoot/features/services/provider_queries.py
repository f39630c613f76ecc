"""Tell which members seem to provide a service, and so should not assess it."""

import re

from folkmoot.features.services.terms import Terms
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.motions.assignments import get_assignment
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.annotations import Undertake
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership


def is_named(terms: Terms, name: str | None) -> bool:
    """Return whether the provider's line contains a name as whole words."""
    if not name:
        return False
    return re.search(rf"(?<!\w){re.escape(name.casefold())}(?!\w)", terms.provider.casefold()) is not None


def list_providers(council: Council, names: PeopleNames, version: bytes | None, terms: Terms) -> set[Membership]:
    """Return the members who have taken on the task, or whom the provider's line names, also through a committee.

    version: None for terms that have not been in force.
    """
    providers = _list_named(council, names, council.head.number, terms)
    return providers if version is None else providers.union(get_assignment(council, version).people)


def list_providers_before(council: Council, names: PeopleNames, draw: Ballot, terms: Terms) -> set[Membership]:
    """Return the members whom a draw may leave out.

    Only the draw's past counts, so that no one can make it valid or invalid once its result is known. For the same
    reason, members whose names were erased are included.
    """
    versions = council.discussion.proposals[council.discussion.proposal_of[draw.body.pins[0]]].versions
    adopting = (ballot for version in versions for ballot in council.ballot_box.adopting.get(version, ()))
    volunteers = {
        one.author
        for one in council.annotations.about(*versions, *adopting)
        if isinstance(one.body, Undertake) and one.body.does and council.dag.builds_on(draw.id, [one.id])
    }
    erased = {who for who in draw.whole if council.erased(who) and names.own_name(who) is None}
    return _list_named(council, names, draw.epoch, terms) | volunteers | erased


def _list_named(council: Council, names: PeopleNames, epoch: int, terms: Terms) -> set[Membership]:
    """Return the members of an epoch whom the provider's line names. Petnames differ between nodes, so do not count."""
    link = council.branch.links[epoch]
    named = {who for who in link.members if is_named(terms, names.own_name(who))}
    return named.union(*(committee.members for name, committee in link.committees.items() if is_named(terms, name)))
