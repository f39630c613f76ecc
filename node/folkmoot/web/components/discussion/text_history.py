"""When each version of a text was in force."""

from collections import defaultdict
from collections.abc import Mapping
from typing import NamedTuple

from folkmoot.views.messages.discussion.attachments import signed_at
from folkmoot.views.queries.cache import cached_by_epochs
from folkmoot.views.queries.endings import is_ending
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.proposals import Proposal, Version


class Period(NamedTuple):
    """The time in which a version was in force.

    before: the version that it replaced, None for the first.
    words: "In force since …", "In force only on …", "In force from … to …", or "Ended on …" if `is_ending`.
    agreed: how many members agreed to it. None if a vote decided.
    """

    version: Version
    before: Version | None
    words: str
    agreed: int | None
    is_ending: bool


def list_periods(visit: Visit, proposal: Proposal) -> list[Period]:
    """List the periods of a proposal's versions, the latest first."""
    reader = get_reader(visit)
    periods = list[Period]()
    language = reader.language
    starts = _map_starts(visit.council).get(proposal.id, [])
    dates = [language.date(signed_at(visit.service, visit.council, epoch), reader.now) for _, epoch, _ in starts]
    for index, (version, _, agreed) in enumerate(starts):
        words = language.gettext("In force since %(date)s", date=dates[index])
        if ends := is_ending(visit.service, visit.council, version):
            words = language.gettext("Ended on %(date)s", date=dates[index])
        elif index + 1 < len(starts) and dates[index] == dates[index + 1]:
            words = language.gettext("In force only on %(date)s", date=dates[index])
        elif index + 1 < len(starts):
            words = language.gettext("In force from %(start)s to %(end)s", start=dates[index], end=dates[index + 1])
        periods.append(
            Period(proposal.versions[version], periods[-1].version if periods else None, words, agreed, ends)
        )
    return periods[::-1]


@cached_by_epochs
def _map_starts(council: Council) -> Mapping[bytes, list[tuple[bytes, bytes, int | None]]]:
    """Map proposals to (version, the operation of the epoch that put it in force, the number of its assents)."""
    starts = defaultdict[bytes, list[tuple[bytes, bytes, int | None]]](list)
    agreed = dict[bytes, int | None]()
    for link in council.branch.links:
        for effect in link.effects:
            if effect["kind"] == "adopt":
                agreed[effect["version"]] = len(effect["assents"]) if "assents" in effect else None
            if effect["kind"] in ("adopt", "in-force") and "referred" not in effect:
                starts[effect["proposal"]].append((effect["version"], link.operation, agreed[effect["version"]]))
    return starts
