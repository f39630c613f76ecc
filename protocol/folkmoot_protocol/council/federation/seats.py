"""Apply changes to a council's member councils and parent councils, such as admitting or suspending a member council.

A member council has a *seat* in its parent. The changes take effect in an epoch.
"""

from collections.abc import Callable
from dataclasses import replace
from typing import Any, Final

from ...ids import Membership
from ...light_client.epoch_link import MAX_PARENTS, EpochLink
from ...light_client.instruction import apply_lead
from ...light_client.tally import apply_tally
from .. import lapse_reasons
from ..epoch.record import EpochState, LapsedEffect, assign_shares
from ..epoch_entry import EpochEntry, InstructEntry
from ..membership.roll import Member, NodeListing, SeatStatus
from ..operations.seats import Believe, HandUp, Instruct, Join, Mandated, Part, Recall, Resume, SeatChild, Suspend
from .carried_epochs import CarriedEpochPool
from .mandates import give_mandate, recall_delegate
from .matters import apply_hand_up
from .reviews import get_review_by

__all__ = ["MAX_SEATS", "SEAT_HANDLERS", "absorb_carried_epochs", "apply_instruct", "find_applicant", "remove_member"]

MAX_SEATS: Final = 64
"""The maximum number of member councils whose new epochs one epoch of this council applies. The rest have to wait."""

Step = tuple[EpochState, EpochEntry]


def absorb_carried_epochs(state: EpochState) -> tuple[EpochState, list[EpochEntry], bool]:
    """Apply the member councils' epochs that were copied into this council's log.

    Return `(new state, entries for the signed record, is_urgent)`. The changes are urgent, and need a new epoch of this
    council, if a member council left or resumed, or if they affect who may copy epochs, read the log or sign. Other
    changes wait for the next epoch, so that admitting one person does not create an epoch in every ancestor council.
    """
    effects: list[EpochEntry] = []
    is_urgent = False
    for application, tip in sorted(state.seats.items()):
        pool = state.carried.get(application, CarriedEpochPool())
        steps = pool.onwards(tip, state.believed.get(application))
        if not steps or len(effects) == MAX_SEATS:
            continue
        link, reason = steps[-1]
        effects.append(
            {
                "kind": "carried",
                "seat": application,
                "child": link.council,
                "number": link.number,
                "epoch": link.digest,
                "left": not _is_child(state, link),
                "reason": reason,
            }
        )
        is_relevant = _list_relevant_facts(state, link) != _list_relevant_facts(state, tip)
        is_urgent = is_urgent or not _is_child(state, link) or is_relevant or any(step.resumes for step, _ in steps)
        state = _absorb_link(state, application, link)
    if effects and state.charter.behaviour.one_door:
        state = assign_shares(state)  # The entries of these seats were built anew, with one share each.
    return state, effects, is_urgent


def _is_child(state: EpochState, link: EpochLink) -> bool:
    return state.council in link.parents


def _list_relevant_facts(state: EpochState, link: EpochLink) -> tuple[Any, ...]:
    reviews = [get_review_by(state, link, subject) for subject in sorted(state.waiting())]
    leads = dict(link.leads) if state.charter.behaviour.leads_count or state.had_leads_count else {}
    tallies = dict(link.tallies) if state.charter.behaviour.tallies_count else {}
    votes = dict(link.instructions), leads, tallies
    return link.profile, link.tellers, link.nodes, dict(link.mandates), votes, link.matters, reviews


def _absorb_link(state: EpochState, application: bytes, link: EpochLink) -> EpochState:
    """Return a council's `state` with its entry for one member council updated: delegate, size and nodes.

    If the member council no longer names this council as a parent, it is removed from the members instead.

    application: the id of the member council's application to join, which is also its membership id.
    link: the member council's new epoch, from which the values are read.
    """
    previous = state.members[Membership(application)]
    assert previous.seat is not None
    if not _is_child(state, link):
        return remove_member(replace(state, seats={**state.seats, application: link}), application)
    member = _build_seat_member(state, application, link, previous.since, previous)
    return replace(
        state,
        devices_ever=state.devices_ever | member.devices,
        members={**state.members, member.membership: member},
        seats={**state.seats, application: link},
        carried={**state.carried, application: state.carried[application].ahead(link)},
    )


def remove_member(state: EpochState, membership: bytes) -> EpochState:
    """Return the council's state without a member, which can be a person or another council.

    If it is a council, its last known epoch is kept in `gone`.
    """
    last = state.seats.get(membership)
    gone = state.gone if last is None else {**state.gone, last.council: last}
    members = {k: v for k, v in state.members.items() if k != membership}
    seats = {k: v for k, v in state.seats.items() if k != membership}
    carried = {k: v for k, v in state.carried.items() if k != membership}
    return replace(state, members=members, seats=seats, carried=carried, gone=gone)


def find_applicant(state: EpochState, application: bytes) -> EpochLink | None:
    """Return the latest epoch in this log of the council that applies for a seat, or None without an application.

    A council that had a seat before continues from its last known epoch. Otherwise an old application could bring back
    delegates whom it has recalled and tellers whom it has replaced.
    """
    pool = state.carried.get(application, CarriedEpochPool())
    start = pool.begin()
    if start is None:
        return None
    start = state.gone.get(start.council, start)
    return [(start, b""), *pool.onwards(start, state.believed.get(application))][-1][0]


def _build_seat_member(
    state: EpochState, application: bytes, link: EpochLink, since: int, previous: Member | None
) -> Member:
    """Build the `Member` that represents another council in this one, with its delegate's device, its nodes and size.

    application: the id of the application by which it got the seat.
    link: that council's latest epoch.
    since: this council's epoch that admitted it.
    previous: the seat's entry until now, if it had one.
    """
    suspended = previous is not None and previous.seat is not None and previous.seat.suspended
    nodes = {node: NodeListing(node, ()) for _, node in link.tellers}
    mandate = link.mandates.get(state.council)
    devices = frozenset[bytes]()
    until = None
    if mandate is not None:
        until = mandate.until
        device = mandate.delegates[0][1]
        is_current = previous is not None and device in previous.devices
        # A key that ever represented someone here can represent no one else, and cannot return.
        if is_current or (device not in state.devices_ever and device not in state.serving()):
            devices = frozenset({device})
    status = SeatStatus(link.number, link.digest, link.people, suspended, until)
    return Member(Membership(application), link.council, since, devices, nodes, suspended, status)


def _apply_seat(state: EpochState, number: int, effect: SeatChild) -> Step:
    application = effect.application
    link = find_applicant(state, application)
    if link is None or application in state.seats:
        raise LapsedEffect(lapse_reasons.NO_SUCH_APPLICATION)
    if not _is_child(state, link):
        raise LapsedEffect(lapse_reasons.APPLICANT_NOT_JOINED)
    if link.council == state.council or link.council in state.persons():
        raise LapsedEffect(lapse_reasons.ALREADY_SEATED)
    if len(state.members) >= state.charter.size.max:
        raise LapsedEffect(lapse_reasons.COUNCIL_FULL)
    member = _build_seat_member(state, application, link, number, None)
    state = replace(
        state,
        devices_ever=state.devices_ever | member.devices,
        members={**state.members, member.membership: member},
        seats={**state.seats, application: link},
        carried={**state.carried, application: state.carried[application].ahead(link)},
        gone={child: last for child, last in state.gone.items() if child != link.council},
    )
    return state, {
        "kind": "seat",
        "seat": application,
        "child": link.council,
        "number": link.number,
        "epoch": link.digest,
    }


def _apply_suspend(state: EpochState, number: int, effect: Suspend) -> Step:
    member = state.members.get(Membership(effect.seat))
    if member is None or member.seat is None:
        raise LapsedEffect(lapse_reasons.NO_SUCH_SEAT)
    if not effect.suspended and state.charter.check is not None and state.charter.check.id == member.person:
        raise LapsedEffect(lapse_reasons.SEAT_IS_REVIEWER)
    if member.seat.suspended is effect.suspended:
        raise LapsedEffect(lapse_reasons.SEAT_SUSPENDED if effect.suspended else lapse_reasons.SEAT_NOT_SUSPENDED)
    changed = replace(member, absent=effect.suspended, seat=replace(member.seat, suspended=effect.suspended))
    record: EpochEntry = {"kind": "suspend", "seat": effect.seat, "suspended": effect.suspended}
    return replace(state, members={**state.members, member.membership: changed}), record


def _apply_believe(state: EpochState, number: int, effect: Believe) -> Step:
    if effect.seat not in state.seats and find_applicant(state, effect.seat) is None:
        raise LapsedEffect(lapse_reasons.NO_SUCH_SEAT)
    if not state.carried.get(effect.seat, CarriedEpochPool()).replaces(effect.epoch):
        raise LapsedEffect(lapse_reasons.NO_TELLER_REPLACEMENT)
    record: EpochEntry = {"kind": "believe", "seat": effect.seat, "epoch": effect.epoch}
    return replace(state, believed={**state.believed, effect.seat: effect.epoch}), record


def _apply_resume(state: EpochState, number: int, effect: Resume) -> Step:
    return state, {"kind": "resume", "after": effect.after}


def _apply_join(state: EpochState, number: int, effect: Join) -> Step:
    if effect.parent == state.council:
        raise LapsedEffect(lapse_reasons.OWN_PARENT)
    if effect.parent in state.parents:
        raise LapsedEffect(lapse_reasons.ALREADY_A_PARENT)
    if len(state.parents) >= MAX_PARENTS:
        raise LapsedEffect(lapse_reasons.TOO_MANY_PARENTS)
    return replace(state, parents=state.parents | {effect.parent}), {"kind": "join", "parent": effect.parent}


def _apply_part(state: EpochState, number: int, effect: Part) -> Step:
    if effect.parent not in state.parents:
        raise LapsedEffect(lapse_reasons.NOT_A_PARENT)
    mandates = {parent: mandate for parent, mandate in state.mandates.items() if parent != effect.parent}
    matters = frozenset(key for key in state.matters if key[0] != effect.parent)
    state = replace(state, parents=state.parents - {effect.parent}, mandates=mandates, matters=matters)
    return state, {"kind": "part", "parent": effect.parent}


def apply_instruct(state: EpochState, number: int, effect: Instruct, *, asked: bool = False) -> Step:
    """Record the council's decision (instruction) on how its vote in a parent council's ballot is cast.

    Return the new state, and the change's entry for the signed record of epoch `number`.

    asked: whether this council's own member councils were asked for their opinion first.
    """
    if effect.parent not in state.parents:
        raise LapsedEffect(lapse_reasons.NOT_A_PARENT)
    alone = state.refers and not asked
    if state.charter.behaviour.delegates_only_propose:
        question = (effect.parent, effect.ballot)
        if asked:
            state = replace(state, relayed={**state.relayed, question: effect.split == [(1, 1, "yes")]})
        elif alone and question in state.relayed:
            raise LapsedEffect(lapse_reasons.COUNCILS_ANSWERED)
    entry: InstructEntry = {"kind": "instruct", "parent": effect.parent, "ballot": effect.ballot}
    data = effect.data()  # It omits empty fields, and has lists in place of tuples.
    for name in ("split", "allowed", "why"):
        if name in data:
            entry[name] = data[name]
    if alone:
        entry["alone"] = True
    if (effect.parent, effect.ballot) in state.leads:
        state = replace(state, leads=apply_lead(state.leads, number, dict(entry)))
    return replace(state, tallies=apply_tally(state.tallies, number, entry)), entry


SEAT_HANDLERS: Final[dict[type, Callable[..., Step]]] = {
    SeatChild: _apply_seat,
    Suspend: _apply_suspend,
    Believe: _apply_believe,
    Resume: _apply_resume,
    Join: _apply_join,
    Part: _apply_part,
    Mandated: give_mandate,
    Recall: recall_delegate,
    Instruct: apply_instruct,
    HandUp: apply_hand_up,
}
"""The class of each decision's effect by which councils belong to one another, such as that one gets a seat -> the
function that applies it to the council's state.
"""
