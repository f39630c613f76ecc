"""Judge offers to replace the tellers that are *overtaken*: the tellers have signed another epoch with their number.

Such an offer can only become a rival epoch, and following it undoes the later ones. Tellers can sign an epoch whenever
they like, so that alone must not end the offer. A decision of the members does.
"""

from dataclasses import replace

import msgspec

from folkmoot.engine.councils.proposed_tellers import read_change
from folkmoot.views.queries.cache import cached_by_epochs
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.effects import compose_replacement
from folkmoot_protocol.council.epoch.record import ComposedEpoch
from folkmoot_protocol.council.epoch_entry import EpochEntry
from folkmoot_protocol.council.operations.kinds import TellersChange
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.light_client.epoch_record import read_record
from folkmoot_protocol.log.operation import MAX_DEPS


def check_replacement(council: Council, data: bytes) -> ComposedEpoch | None:
    """Return the epoch of a record that only replaces the tellers, whether it is overtaken or not.

    None if nodes would refuse it, or if it would undo a decision of the members or a change of tellers. If it is
    overtaken, only the roll, the charter and the tellers of its state are reliable.
    """
    try:
        record = read_record(data)
        if not record.by_members or len(record.basis) > MAX_DEPS:
            return None
        change = read_change(record.effects[0])
    except (Malformed, msgspec.ValidationError):
        return None
    if record.number > council.head.number:
        return council.follows(data)
    if record.number <= _find_last_decision(council):
        return None
    dag = council.dag
    link = council.branch.links[record.number - 1]
    rows = {dag.rows[id] for id in record.basis if id in dag.rows}
    if len(rows) != len(record.basis) or max((dag.epoch[row] for row in rows), default=None) != link.number:
        return None
    # Earlier states are not kept, but the record depends only on these fields and on the tellers, which are the same.
    previous = replace(
        council.head,
        number=link.number,
        digest=link.digest,
        members=link.members,
        charter=council.charters[link.number],
    )
    epoch = compose_replacement(previous, change, record.basis)
    return epoch if isinstance(epoch, ComposedEpoch) and epoch.data == data else None


def is_handover_due(council: Council, epoch: ComposedEpoch) -> bool:
    """Return whether a motion for the tellers of this replacement has enough assents, but no epoch has applied it."""
    keys = {teller.key for teller in epoch.state.tellers}
    return any(
        isinstance(motion.effect, TellersChange)
        and {teller.key for teller in motion.effect.tellers} == keys
        and council.count(motion).met
        for motion in council.pending().motions.values()
    )


@cached_by_epochs
def _find_last_decision(council: Council) -> int:
    """Return the number of the last epoch with new tellers, or with a decision in which over a third took part, or 0.

    That many members can block a replacement anyway. Fewer must not be able to, for example by drawing lots.
    """
    links = council.branch.links
    for link in reversed(links[1:]):
        roll = links[link.number - 1].members
        for effect in link.effects:
            if effect["kind"] == "tellers" or 3 * len(_list_participants(council, effect) & roll.keys()) > len(roll):
                return link.number
    return 0


def _list_participants(council: Council, effect: EpochEntry) -> set[Membership | None]:
    """Return the members who assented to an effect of an epoch, or voted on it."""
    if effect["kind"] == "lapse":
        return set()
    if "ballot" not in effect or "assents" in effect:
        return {council.membership_of(assent) for assent in effect.get("assents", ())}
    ballot = council.ballot_box.ballots.get(effect["ballot"])
    # An instruction names the other council's ballot.
    ballots = council.ballot_box.ballots.values() if effect["kind"] == "instruct" or ballot is None else [ballot]
    return {
        one.whose(cast) for one in ballots if effect.get("reason") in one.certificates for cast in one.casts.values()
    }
