"""Find a council's open motions to join a parent council, and link them to the choice of its delegate there.

Members decide both in one step, on one page.
"""

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.queries.federation.seats import find_seat
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.record import Motion
from folkmoot_protocol.council.operations.seats import Join, Mandated
from folkmoot_protocol.ids import format_operation_id


def list_join_motions(council: Council, parent: bytes) -> list[Motion]:
    """List the open motions for `council` to join the parent council `parent`, the best supported first."""
    motions = [motion for motion in group_twins(council).pending if motion.effect == Join(parent)]
    return sorted(motions, key=lambda motion: (-len(council.count(motion).yes), motion.id))


def get_shared_page(service: CouncilSource, council: Council, effect: object) -> str:
    """Return the path of the page that combines the motions to join a parent council and to choose a delegate there.

    The path is relative to the council's address. Empty if the motion has a page of its own, because it is about
    something else or the council has finished joining.

    effect: the change that the motion proposes.
    """
    if not isinstance(effect, Join | Mandated):
        return ""
    parent = service.councils.get(effect.parent)
    # Until the council has its seat there, the choice of a delegate is part of the same question, even after the
    # decision to join.
    has_seat = parent is not None and find_seat(parent, council.id) is not None
    is_shared = isinstance(effect, Join) or not has_seat or bool(list_join_motions(council, effect.parent))
    return f"together/{format_operation_id(effect.parent)}" if is_shared else ""


def find_prior_join_motion(council: Council, motion: Motion) -> Motion | None:
    """Return the open motion to join a parent council, if `motion` is about to choose the delegate for that council.

    Choosing a delegate has no effect before the council has decided to join, so the member whose signature would pass
    `motion` has to sign both. Return None unless exactly one more signature would pass `motion`.
    """
    effect = motion.effect
    count = council.count(motion)
    if not isinstance(effect, Mandated) or effect.parent in council.coming().parents:
        return None
    if count.met or len(count.yes) + 1 < count.needed:
        return None
    return next(iter(list_join_motions(council, effect.parent)), None)
