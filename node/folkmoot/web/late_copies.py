"""Use a phone's copy that arrives after a restored server has begun to count again.

The copy is taken only if it continues the log, and nothing was signed again that it has too. Otherwise only its
removals are used (`lost_removals.py`). Neither stops the count, since any member could then do so at will.
"""

from collections.abc import Sequence
from contextlib import suppress

from folkmoot.api.routes.signed_operations import select_history
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.signed_again import SIGNED_AGAIN_FACT
from folkmoot.engine.councils.teller_consent import RESTORED_FACT
from folkmoot.engine.home.start_record import RESTORE_FACT
from folkmoot.web.hall import Hall
from folkmoot.web.log_copies import is_copied
from folkmoot.web.rescue_uploads import has_epoch
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import digest
from folkmoot_protocol.keys import EPOCH_DOMAIN, verify
from folkmoot_protocol.light_client.epoch_record import EpochRecord, read_record
from folkmoot_protocol.log.operation import Envelope, decode_envelope
from folkmoot_protocol.tellers.signatures import epoch_message, unpack_signatures


def find_last_restore(hall: Hall, council: Council) -> int | None:
    """Return when this node's data was last restored or copied, in ms. None unless it is the council's only teller."""
    service = hall.local.service
    if not is_copied(council) or [teller.key for teller in council.head.tellers] != [service.teller]:
        return None
    # A host also changes its councils' files for other reasons.
    facts = (RESTORE_FACT, RESTORED_FACT) if hall.room is None else (RESTORE_FACT,)
    return max((int(value.split()[-1]) for name in facts if (value := service.load_fact(name))), default=None)


def note_lost_removals(service: CouncilService, council: Council, epochs: Sequence[bytes]) -> None:
    """Record the removals of those encoded epochs that this node's teller has signed, and that the council lacks."""
    for data in epochs:
        with suppress(Malformed):
            found = _read_own_epoch(service, council, decode_envelope(data))
            if found is not None and not has_epoch(council, found[1].number, found[0]):
                service.lost_removals.add(council, *found)


def can_take_copy(service: CouncilService, council: Council, restored_at: int) -> bool:
    """Return whether neither a member nor the teller has signed anything in place of what a restore has lost."""
    if service.load_fact(SIGNED_AGAIN_FACT + council.id.hex()) is not None or service.has_signed_next_epoch(council):
        return False
    dag = council.dag
    standings = council.standings.all
    recent = (row for row, time in enumerate(dag.time) if time > restored_at)
    return all(standings[dag.standing[row]].key != service.teller for row in recent)


def take_copy(hall: Hall, council: Council, upload: Sequence[Envelope]) -> None:
    """Add operations, given in the order of the log, without rival epochs and what builds on missing ones.

    This takes one step, since the teller would otherwise sign an epoch of its own between a decision and the lost one.
    """
    service = hall.local.service
    latest: bytes = council.head.digest
    taken = dict[bytes, Envelope]()
    for envelope in select_history(service, upload):
        operation = envelope.operation
        if not all(dep in council or dep in taken for dep in operation.deps):
            continue
        if operation.kind == "council.epoch":
            found = _read_own_epoch(service, council, envelope)
            if found is None or found[1].previous != latest:
                continue
            latest = found[0]
        taken[operation.id] = envelope
    if taken:
        if hall.space is not None:
            hall.space.reserve(service.councils, list(taken.values()))
        service.submit_at_once(list(taken.values()))


def _read_own_epoch(service: CouncilService, council: Council, envelope: Envelope) -> tuple[bytes, EpochRecord] | None:
    """Return the digest and the record of an epoch of this council that this node's teller has signed, or None."""
    try:
        data = envelope.get_content("record")
        record = read_record(data)
        round, signatures = unpack_signatures(envelope.get_content("signatures"))
    except Malformed:
        return None
    message = epoch_message(digest(data), round)
    is_own = any(key == service.teller and verify(key, EPOCH_DOMAIN, message, one) for key, one in signatures)
    return (digest(data), record) if is_own and record.council == council.id else None
