"""The alarm about results of assemblies that followed terms which the council had given up.

The door accepts them, so a lying teller and two members can hold such an assembly in an old copy of the log.
"""

from folkmoot.views.queries.ballots.ballot_results import find_epoch_effect
from folkmoot.views.queries.cache import cached_by_epochs
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.time_units import DAY_MS

_ALARM_MS = 30 * DAY_MS


@cached_by_epochs
def map_outdated_results(council: Council) -> dict[bytes, int]:
    """Map each ballot that counted under abandoned terms for assemblies to the epoch that applied it."""
    outdated: dict[bytes, int] = {}
    for assembly in council.assemblies.values():
        for ballot in assembly.votes.values():
            settled = find_epoch_effect(council, ballot)
            if settled is None:
                continue
            epoch, entry = settled
            if entry["kind"] != "lapse" and _is_outdated(council, ballot, epoch):
                outdated[ballot.id] = epoch
    return outdated


def _is_outdated(council: Council, ballot: Ballot, applied: int) -> bool:
    """Return whether a ballot's terms had been replaced before the council saw it.

    Honest tellers finish a vote that was running at the change, and decline later ones.
    """
    if council.charters[applied - 1].assembly == ballot.assembly:
        return False
    changed = next(one for one in range(ballot.epoch, applied) if council.charters[one].assembly != ballot.assembly)
    return not council.dag.builds_on(council.branch.links[changed].operation, [ballot.id])


def find_alarm_end(council: Council, epoch: int) -> int | None:
    """Return when the alarm about a result in `epoch` ends (ms), or None if that is not known yet.

    It lasts for 30 days after more than a quarter of the members have signed anything since. The teller and its
    accomplices could backdate their own operations until it has expired.
    """
    dag = council.dag
    times = dict[bytes, int]()
    for row in range(dag.rows[council.branch.links[epoch].operation], len(dag.ids)):
        if dag.epoch[row] >= epoch and dag.is_kept(row) and (who := council.membership_of(dag.ids[row])):
            times.setdefault(who, dag.time[row])
            if 4 * len(times) > len(council.head.members):
                return max(times.values()) + _ALARM_MS
    return None
