"""Find the tellers that are proposed in a council: by motions, ballots, waiting decisions and members' signatures."""

from collections.abc import Iterator
from typing import Any, Final

import msgspec

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import Move, TellerKeys, TellersChange
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.light_client.epoch_record import read_record
from folkmoot_protocol.time_units import DAY_MS

OFFER_LIFETIME_MS: Final = 14 * DAY_MS
"""How long an overtaken offer to replace the tellers, and each signature for it, counts."""


def list_proposed_tellers(service: CouncilService, council: Council) -> list[TellerKeys]:
    """List the tellers of all undecided changes that would replace the present ones. A node may occur several times."""
    present = council.head.tellers_digest()

    def is_change(effect: object) -> bool:
        return isinstance(effect, TellersChange) and effect.replaces == present

    effects: list[object] = [waiting.effect for waiting in council.head.pending.values()]
    # Working out which motions are open is costly, and few are about tellers.
    if any(isinstance(fact.body, Move) and is_change(fact.body.effect) for fact in council.motions.values()):
        effects += [motion.effect for motion in council.pending().motions.values()]
    for ballot in council.ballot_box.ballots.values():
        if ballot.body.effect is not None and ballot.final is None:
            effects.append(read_effect(ballot.body.effect))
    effects += _list_replacements(service, council)
    changes = [effect for effect in effects if isinstance(effect, TellersChange)]
    return [teller for change in filter(is_change, changes) for teller in change.tellers]


def _list_replacements(service: CouncilService, council: Council) -> Iterator[TellersChange]:
    """Yield the changes of the offers that are recent or not overtaken, whether or not the rules would accept them."""
    dag = council.dag
    oldest = service.clock() - OFFER_LIFETIME_MS
    for id in council.fold.replacing:
        if dag.epoch[dag.rows[id]] < council.head.number and council.time_of(id) < oldest:
            continue
        envelope = service.find_envelope(council.id, id)
        if envelope is None or envelope.operation.kind != "replacement.offer":
            continue
        try:
            record = read_record(envelope.get_content("record"))
            if record.by_members:
                yield read_change(record.effects[0])
        except (Malformed, msgspec.ValidationError):
            continue  # A member can offer any bytes.


def read_change(effect: dict[str, Any]) -> TellersChange:
    """Parse a change of tellers in an epoch's record. Raises `msgspec.ValidationError` if it is malformed."""
    fields = {name: effect.get(name) for name in ("profile", "tellers", "replaces")}
    return msgspec.convert(fields, TellersChange, strict=True, builtin_types=(bytes,))
