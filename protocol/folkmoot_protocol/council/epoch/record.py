"""The records of epochs, each of which changes a council by one agreed step.

An epoch is identified by the digest of its record. The record follows from the previous epoch and from the operations
on which the new one builds (its basis): `compose_epoch` is a pure function. So a teller can only choose the time of an
epoch, but not its contents. Every node computes the record again and compares the bytes.
"""

from bisect import bisect_right
from collections.abc import Iterable
from dataclasses import dataclass, replace
from typing import Final

from ...codec import encode
from ...errors import Misuse
from ...ids import Digest, Membership, digest
from ..charter import TELLER_PROFILES
from ..epoch_entry import EpochEntry
from ..federation.carried_epochs import CarriedEpochPool, CarriedEpochs
from ..membership.roll import Teller
from ..operations.committees import prune_committees
from ..operations.kinds import (
    Absent,
    Assent,
    Choose,
    EnrolDevice,
    EnrolNode,
    EnrolProgram,
    Erasure,
    Invite,
    Leave,
    Move,
    Request,
    Return,
    RevokeDevice,
    RevokeNode,
    Uninvite,
    Withdraw,
    WithdrawProposal,
)
from ..operations.seats import Recount
from .agenda_state import AgendaNotice
from .state import (
    BallotAcceptance,
    BallotOutcome,
    Decision,
    EffectVote,
    EpochState,
    GoverningOperation,
    Invitation,
    Motion,
    founding_state,
    list_carriers,
)

__all__ = [
    "GOVERNING_BODIES",
    "BallotAcceptance",
    "BallotOutcome",
    "ComposedEpoch",
    "Decision",
    "EffectVote",
    "EpochState",
    "GoverningOperation",
    "Invitation",
    "LapsedEffect",
    "Motion",
    "absorb_operations",
    "assign_shares",
    "founding_state",
    "list_carriers",
    "prune_offices",
    "seal_epoch",
]

QUIET_EFFECTS: Final = frozenset(
    {
        "revoke-device",
        "enrol-device",
        "enrol-program",
        "revoke-node",
        "enrol-node",
        "absent",
        "return",
        "carried",
        "agenda",
        "decision",
        "lapse",
        "lead",
        "tally",
    }
)
"""The kinds of effects (changes in the council) that one member, or a council with a seat in this one, can cause as
often as it likes. An epoch that has only these does not add to the age of open motions.
"""
OWN_ACT_BODIES: Final = (Absent, EnrolDevice, EnrolNode, EnrolProgram, Leave, Return, RevokeDevice, RevokeNode)
"""The classes of the operations by which people change their own status, such as leaving."""
MAX_TURNS: Final = 10_000
"""The highest number of epochs for which a charter can let a motion stay open."""

GOVERNING_BODIES: Final = (
    AgendaNotice,
    Decision,
    BallotAcceptance,
    CarriedEpochs,
    EffectVote,
    Absent,
    Assent,
    Choose,
    EnrolDevice,
    EnrolNode,
    EnrolProgram,
    Erasure,
    Invite,
    Leave,
    Move,
    Recount,
    Request,
    Return,
    RevokeDevice,
    RevokeNode,
    Uninvite,
    Withdraw,
    WithdrawProposal,
)
"""The bodies of operations that can change the council in an epoch, or that determine whether others can."""


@dataclass(frozen=True, slots=True)
class ComposedEpoch:
    """A newly computed epoch, ready to be signed or compared with a signed one.

    previous: the digest of the epoch before it.
    basis: the ids of the operations on which it builds.
    effects: the changes that it makes, as plain data.
    data: the canonical bytes of its record.
    state: the council's state after these changes.
    """

    number: int
    previous: Digest
    basis: tuple[bytes, ...]
    effects: tuple[EpochEntry, ...]
    data: bytes
    state: EpochState

    @property
    def digest(self) -> Digest:
        """The SHA-256 of `data`, which identifies the epoch."""
        return digest(self.data)


def seal_epoch(
    previous: EpochState, basis: Iterable[bytes], effects: list[EpochEntry], after: EpochState
) -> ComposedEpoch:
    """Return the record of an epoch that turned `previous` into `after`.

    basis: the ids of the operations on which the epoch builds.
    effects: descriptions of its changes, for the record.
    """
    sorted_basis = tuple(sorted(basis))
    number = previous.number + 1
    after = _note_accepted_ballots(previous, after)
    after = replace(
        after,
        former=_list_former_tellers(previous, after),
        offices=prune_offices(after),
        committees=prune_committees(after.members, after.committees),
        programs={key: program for key, program in after.programs.items() if program.membership in after.members},
        shares={member: number for member, number in after.shares.items() if member in after.members},
    )
    data = encode(
        {
            "version": 1,
            "council": previous.council,
            "number": number,
            "previous": previous.digest,
            "basis": list(sorted_basis),
            "effects": effects,
            "roll": after.roll_digest(),
            "charter": after.charter.digest(),
            "tellers": after.tellers_digest(),
        }
    )
    turns = previous.turns if all(effect["kind"] in QUIET_EFFECTS for effect in effects) else (*previous.turns, number)
    state = replace(after, number=number, digest=digest(data), turns=turns[-MAX_TURNS:])
    return ComposedEpoch(number, previous.digest, sorted_basis, tuple(effects), data, state)


def _note_accepted_ballots(previous: EpochState, next_state: EpochState) -> EpochState:
    """Return `next_state` with what the door needs to know of running ballots: their acceptances and starts."""
    if not next_state.charter.behaviour.one_door:
        return replace(next_state, begun={}) if next_state.begun else next_state
    accepted = next_state.accepted
    if not previous.charter.behaviour.one_door:
        # The older rules also kept the acceptances that tellers signed after their term.
        tellers = {teller.key for teller in next_state.tellers}
        q = TELLER_PROFILES[next_state.profile].q
        accepted = {
            id: (opened, q, keys) for id, (opened, quorum, keys) in accepted.items() if quorum == q and keys <= tellers
        }
    running = (id for id, (_, quorum, keys) in accepted.items() if len(keys) >= quorum)
    return replace(next_state, accepted=accepted, begun={id: previous.find_start(id) for id in running})


def _list_former_tellers(previous: EpochState, next_state: EpochState) -> tuple[Teller, ...]:
    """Return the former tellers who still have to finish a ballot.

    previous, next_state: the council's states before and after a change; `next_state` still has the number of
        `previous`.
    """
    still_needed = next_state.bound() - {teller.key for teller in next_state.tellers}
    earlier = {teller.key: teller for teller in (*previous.former, *previous.tellers)}
    return tuple(teller for key, teller in sorted(earlier.items()) if key in still_needed)


def prune_offices(after: EpochState) -> dict[str, tuple[Membership, ...]]:
    """Return the offices with their holders, without former members and without offices that no one holds."""
    held = {name: tuple(m for m in holders if m in after.members) for name, holders in after.offices.items()}
    return {name: holders for name, holders in held.items() if holders}


def assign_shares(state: EpochState) -> EpochState:
    """Return `state` with each member's voting shares updated: as the council has set them, or the charter's default.

    If that would leave no one with a share, everyone gets one, so that the council can still make decisions.
    """
    default = state.charter.shares
    shares = {
        membership: 1 if default is None else state.shares.get(membership, default) for membership in state.members
    }
    if not any(shares.values()):
        shares = dict.fromkeys(shares, 1)
    changed = {
        membership: replace(member, shares=shares[membership])
        for membership, member in state.members.items()
        if member.shares != shares[membership]
    }
    return replace(state, members={**state.members, **changed}) if changed else state


def absorb_operations(state: EpochState, facts: Iterable[GoverningOperation]) -> EpochState:
    """Return `state` with these operations recorded as pending, for the next epoch to apply.

    Nothing takes effect here.

    facts: valid operations that can change the council, in `(depth, id)` order. Any topological order gives the same
        result, since an operation only refers to others in its own past.
    """
    if state.history.waiting:  # The last epoch under other rules had no room for these operations.
        facts = (*state.history.waiting, *facts)
        state = replace(state, history=replace(state.history, waiting=()))
    invitations = dict(state.invitations)
    requests = dict(state.requests)
    motions = dict(state.motions)
    acts: list[GoverningOperation] = []
    own_erased = set(state.own_erased)
    withdrawn = set(state.withdrawn)
    decisions = dict(state.decisions)
    accepted = dict(state.accepted)
    carried = dict(state.carried)
    new_assents: dict[bytes, dict[bytes, tuple[Membership, bytes]]] = {}
    withdrawals: dict[bytes, set[bytes]] = {}
    assent_owners = {a: (motion.id, member) for motion in motions.values() for a, (member, _) in motion.assents.items()}
    for fact in facts:
        body = fact.body
        member = fact.membership
        if isinstance(body, Request):
            if fact.subject is not None:
                requests[fact.id] = (fact.subject, fact.time, body)
        elif isinstance(body, Decision):
            first = decisions.get(body.ballot)
            if body.ballot not in state.decided and (first is None or fact.id < first[0]):
                decisions[body.ballot] = (fact.id, body)
        elif isinstance(body, BallotAcceptance):
            _, _, keys = accepted.get(body.ballot, (0, 0, frozenset[bytes]()))
            if body.ballot not in state.decided:
                accepted[body.ballot] = (body.opened, body.quorum, keys | {fact.author})
        elif isinstance(body, CarriedEpochs):
            carried[body.seat] = carried.get(body.seat, CarriedEpochPool()).taking(fact.id, body)
        elif isinstance(body, Erasure):
            own_erased.update((body.operation, index) for index in body.attachments)
        elif isinstance(body, WithdrawProposal):
            withdrawn.add(body.proposal)
        elif isinstance(body, AgendaNotice | Recount):
            continue  # Only `DecisionSequence` applies these, and the older rules have neither assemblies nor leads.
        elif member is None:
            raise Misuse("a teller's key cannot act as a member")
        elif isinstance(body, Invite | Choose):
            decided = isinstance(body, Choose) and _is_by_only_member(state, fact)
            invitations[fact.id] = Invitation(member, body.uses, body.expires, decided=decided)
        elif isinstance(body, Uninvite):
            invitation = invitations.get(body.invitation)
            if invitation is not None:
                invitations[body.invitation] = replace(invitation, withdrawn=True)
        elif isinstance(body, Move):
            own_assent = {fact.id: (member, fact.author)}
            # The motion's age is needed in case the council returns to the rules `folkmoot/3`.
            turns = state.history.turns
            after = state.history.count - len(turns) + bisect_right(turns, fact.epoch)
            motions[fact.id] = Motion(fact.id, fact.epoch, body.effect, own_assent, time=fact.time, after=after)
            assent_owners[fact.id] = (fact.id, member)
        elif isinstance(body, Assent):
            if body.motion in motions:
                if body.motion not in new_assents:
                    new_assents[body.motion] = dict(motions[body.motion].assents)
                new_assents[body.motion][fact.id] = (member, fact.author)
                assent_owners[fact.id] = (body.motion, member)
        elif isinstance(body, Withdraw):
            motion, owner = assent_owners.get(body.assent, (b"", None))
            if owner == member:
                withdrawals.setdefault(motion, set()).add(body.assent)
        elif not isinstance(body, EffectVote):  # Under the older rules, a vote does not withdraw an assent.
            acts.append(fact)
    for id, assents in new_assents.items():
        motions[id] = replace(motions[id], assents=assents)
    for id, ids in withdrawals.items():
        motions[id] = replace(motions[id], withdrawn=motions[id].withdrawn | ids)
    return replace(
        state,
        invitations=invitations,
        requests=requests,
        motions=motions,
        acts=(*state.acts, *acts) if acts else state.acts,
        own_erased=frozenset(own_erased),
        withdrawn=frozenset(withdrawn),
        decisions=decisions,
        accepted=accepted,
        carried=carried,
    )


def _is_by_only_member(state: EpochState, fact: GoverningOperation) -> bool:
    """Return whether the council has one member, whose device signed an operation. Older rules ignore who signed."""
    if len(state.members) != 1:
        return False
    (member,) = state.members.values()
    return fact.author in member.devices or not state.charter.behaviour.one_door


class LapsedEffect(Exception):
    """Raised if a decision can no longer have its effect on the council. The text is one of `lapse_reasons`."""
