"""Tell a delegate's request to step down from a recall that others ask for. In the log, both are the same effect."""

from folkmoot.views.messages.motions.earlier_state import EarlierState
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership


def asks_to_step_down(council: Council, id: bytes, person: bytes) -> bool:
    """Return whether `person` opened the ballot `id` on her recall, or moved the motion `id` and still agrees to it."""
    proposer = (
        council.ballot_box.ballots[id].opener if id in council.ballot_box.ballots else _find_agreeing_mover(council, id)
    )
    before = EarlierState(council, id).link
    member = None if proposer is None else before.members.get(Membership(proposer))
    if member is None or member.seat is None:
        return member is not None and member.person == person
    mandate = before.seats[member.membership].mandates.get(council.id)
    return mandate is not None and mandate.delegates[0][0] == person


def _find_agreeing_mover(council: Council, id: bytes) -> bytes | None:
    if id not in council.motions:
        return None
    mover = council.motions[id].membership
    if id in council.settled:
        return mover if mover in map(council.membership_of, council.settled[id][1].get("assents", ())) else None
    motion = council.pending().motions.get(id)
    return mover if motion is not None and mover in council.count(motion).yes else None
