"""Find the seats whose decisions do not count in their parent: split ones, and those with tellers not yet believed."""

from folkmoot.engine.councils.lost_epochs import (
    LostEpochs,
    find_followed_epoch,
    find_lost_epochs,
    index_carried_epochs,
    list_lost_epochs,
    walk_back,
)
from folkmoot.engine.councils.rival_histories import RivalHistories, list_rival_histories
from folkmoot.engine.councils.seat_applications import was_rescued
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.federation.referrals import find_waiting
from folkmoot.views.messages.phrases import format_epoch_code
from folkmoot.views.queries.ballots.ballot_states import is_undecided
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.federation.carried_epochs import CarriedEpochPool
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.seats import Believe, Join, Resume, SeatChild
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.light_client.epoch_link import EpochLink, read_resumed_epochs


def list_splits(service: CouncilSource, council: Council) -> list[LostEpochs]:
    """List the lost epochs without which a council has gone on, or is about to."""
    return [
        lost
        for lost in list_lost_epochs(service, council)
        if lost.is_split
        or service.load_fact(lost.given_up_fact) is not None
        # Other nodes than the teller's learn of that from the first member who agrees to the repair.
        or any(motion.effect == Resume(lost.tip.digest) for motion in council.pending().motions.values())
    ]


def find_split_parents(service: CouncilSource, council: Council) -> dict[bytes, bytes]:
    """Map each parent that follows an epoch which contradicts a council's chain to the digest of that epoch."""
    tips = {bytes(one.parent.id): bytes(one.tip.digest) for one in list_splits(service, council)}
    for id in council.head.parents:
        can_read = id in service.councils and service.councils[id].entitled(service.node)
        if not can_read and (tip := service.seat_applications.find_split(id, council.id)) is not None:
            tips[id] = tip
    return tips


def list_moved_resumes(service: CouncilSource, council: Council) -> set[bytes]:
    """Return the digests that open motions would resume, if a parent has shut the council out.

    Only people there can then tell the members at which epoch the seat ended.
    """
    is_teller = any(one.node == service.node for one in council.head.tellers)
    for parent in map(service.councils.get, council.head.parents):
        is_gone = parent is not None and council.id in parent.head.gone
        if is_gone or (is_teller and (parent is None or not parent.entitled(service.node))):
            motions = (one for one in council.pending().motions.values() if isinstance(one.effect, Resume))
            moved = {one.effect.data()["after"] for one in motions if council.count(one).yes}
            # The question whether to join includes the `resume` of the founding.
            is_joining = any(isinstance(one.effect, Join) for one in council.pending().motions.values())
            return moved - {council.id} if is_joining else moved
    return set()


def find_dead_end(parent: Council, pool: CarriedEpochPool, applicant: EpochLink) -> bytes | None:
    """Return the digest of the epoch at which an earlier seat ended, if a new application is stuck at it.

    An application that is merely older than that epoch is not stuck, unless the council left.
    """
    last = parent.head.gone.get(applicant.council)
    if last is None or last.digest != applicant.digest or last.digest in pool.links:
        return None
    known = {link.digest for link in walk_back(index_carried_epochs(parent, last.council), last.digest)}
    return None if parent.id in last.parents and known.issuperset(pool.links) else last.digest


def is_split(service: CouncilSource, parent: Council, seat: bytes) -> bool:
    """Return whether a parent follows an epoch that contradicts a member council's chain.

    Without that council's log, its chain is taken to be the one that was carried last since it got its seat.
    """
    tip = find_followed_epoch(parent, seat)
    if (child := service.councils.get(tip.council)) is not None and child.entitled(service.node):
        lost = find_lost_epochs(parent, child)
        return lost is not None and lost.is_split
    if service.seat_applications.find_split(parent.id, tip.council) == tip.digest:
        return True
    carried = parent.fold.seats.carried
    last = next(id for id in reversed(carried) if carried[id].seat == seat)
    if carried[last].links[-1] == tip.bare():
        return False
    newest = next(id for id in reversed(carried) if carried[id].links[0].council == tip.council)
    if parent.dag.absorbed[parent.dag.rows[newest]] <= parent.head.members[Membership(seat)].since:
        return False  # Either history may be the real one. `list_rivals_to_report` has them.
    links = index_carried_epochs(parent, tip.council)
    followed = list(walk_back(links, tip.digest))
    other = list(walk_back(links, next(reversed(links)), {link.digest for link in followed}))
    given_up = {after for link in followed for after in link.resumes}
    return bool(other) and other[-1].previous != tip.digest and given_up.isdisjoint(link.digest for link in other)


def list_rivals_to_report(service: CouncilSource, parent: Council) -> list[RivalHistories]:
    """List the rival histories, except those since a seat was given that are reported as a split or as new tellers."""
    return [
        one
        for one in list_rival_histories(parent)
        if one.seat is None
        or one.precedes_seat
        or not (is_split(service, parent, one.seat) or list_believable_epochs(parent, one.seat))
    ]


def list_believable_epochs(parent: Council, seat: bytes) -> list[bytes]:
    """Return the digests of the epochs with new tellers that a seat would follow if its parent believed them."""
    pool = parent.pending().carried.get(seat, CarriedEpochPool())
    tip = parent.head.seats[seat]

    def follow(believed: bytes | None) -> set[bytes]:
        return {link.digest for link, _ in pool.onwards(tip, believed)}

    followed = follow(parent.head.believed.get(seat))
    epochs = [one for one in sorted(pool.links) if pool.replaces(one) and one in follow(one) - followed]
    if len(epochs) < 2:
        return epochs
    links = index_carried_epochs(parent, tip.council)
    known = {link.digest for link in walk_back(links, tip.digest)}
    # A replacement that a resuming epoch builds on contradicts what the parent's next epoch absorbs.
    continued = {link.previous for one in epochs for link in walk_back(links, one, known)}
    epochs = [one for one in epochs if one not in continued]
    # A former teller or a founder can sign a resuming epoch, which must not hold up what today's members have signed.
    return [one for one in epochs if links[one].by_members] or epochs


def is_effect_proposed(service: CouncilSource, parent: Council, effect: Believe | SeatChild) -> bool:
    """Return whether an effect has a ballot or a supported motion, or waits for the member councils."""
    ballots = (one for one in parent.ballot_box.running.values() if read_effect(one.body.effect) == effect)
    if any(is_undecided(service, parent, one) for one in ballots):
        return True
    motions = (motion for motion in parent.pending().motions.values() if motion.effect == effect)
    return any(parent.count(motion).yes for motion in motions) or find_waiting(parent, effect) is not None


def is_reported(service: CouncilSource, council: Council, parent: bytes) -> bool:
    """Return whether a parent that has yet to believe a council's new tellers is known to have heard of them."""
    applications = service.seat_applications
    has_answered = (parent, council.id) in applications.delivered or applications.find_split(parent, council.id)
    return parent in service.councils or bool(has_answered)


def list_unbelieving_parents(service: CouncilSource, council: Council) -> dict[bytes, list[str]]:
    """Map each parent that has yet to believe a council's new tellers to the codes of the epochs that it may believe.

    After a rescue, the new teller only gets a parent's log once it is believed.
    """
    parents = {}
    for id in sorted(council.head.parents):
        epochs: list[bytes] = []
        if (parent := service.councils.get(id)) is not None:
            seats = (seat for seat, link in parent.head.seats.items() if link.council == council.id)
            if believable := {epoch for seat in seats for epoch in list_believable_epochs(parent, seat)}:
                epochs = [link.digest for link in council.branch.links if link.digest in believable]
        elif any(one.node == service.node for one in council.head.tellers) and was_rescued(council, id):
            epochs = [
                link.digest
                for link in council.branch.links
                if read_resumed_epochs(link.effects) or any(entry.get("by") == "members" for entry in link.effects)
            ]
        if epochs:
            parents[id] = list(map(format_epoch_code, epochs))
    return parents
