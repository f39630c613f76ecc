"""Members who left and returned with the same 24 recovery words, and so have their old debts and credits again."""

from collections.abc import Mapping

from folkmoot.views.queries.cache import cached_by_epochs
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership


@cached_by_epochs
def list_returned_members(council: Council) -> Mapping[bytes, Membership]:
    """Map the former membership ids of people who left and rejoined to their current ids. Do not change the result."""
    by_person = council.head.persons()
    members = council.head.members
    former = [(id, member) for id, member in council.branch.people.items() if id not in members]
    return {id: by_person[member.person] for id, member in former if member.person in by_person}
