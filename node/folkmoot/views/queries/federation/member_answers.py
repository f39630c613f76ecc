"""Find each member's latest answer to a ballot above, from the signatures, which outlast their motions."""

from bisect import bisect_right
from typing import Any

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.queries.last_answers import list_last_answers
from folkmoot.views.queries.motions.assent_history import get_effect, group_instructions
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.branch import BranchEpoch
from folkmoot_protocol.council.membership.roll import Member
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot


def find_epoch_at(council: Council, time: int) -> BranchEpoch:
    """Return a council's latest epoch at a time (ms), or its founding."""
    links = council.branch.links
    return links[bisect_right(links, time, lo=1, key=lambda link: council.time_of(link.operation)) - 1]


def map_member_answers(
    service: CouncilSource, council: Council, ballot: Ballot, until: int, *, voters_at: int | None = None
) -> dict[bytes, Any]:
    """Map those who had a vote at `until` (ms) to the choice in their latest answer that they had not withdrawn.

    Dates decide only between devices that had not heard from each other. A proposal to split the vote, or to leave the
    delegate several choices, is no answer. The choices are unchecked.

    voters_at: the time whose members and devices count, if it is not `until`.
    """
    return map_answers_to(service, council, ballot.id, until, ballot.council, voters_at=voters_at)


def map_answers_to(
    service: CouncilSource,
    council: Council,
    question: bytes,
    until: int,
    *former_parents: bytes,
    voters_at: int | None = None,
) -> dict[bytes, Any]:
    """Do as `map_member_answers` for the id of a ballot that need not be here."""
    links = council.branch.links
    dag = council.dag
    groups = group_instructions(council)
    epoch = find_epoch_at(council, until)
    members = find_epoch_at(council, until if voters_at is None else voters_at).members

    def is_in_time(id: bytes) -> bool:
        # An operation that builds on a later epoch is late, whatever its date says.
        return council.time_of(id) <= until and dag.epoch[dag.rows[id]] <= epoch.number

    def has_device(member: Member, id: bytes) -> bool:
        then = links[dag.epoch[dag.rows[id]]].members.get(member.membership)
        if then is not None and then.devices <= member.devices:
            return True
        envelope = service.find_envelope(council.id, id)
        return envelope is not None and envelope.operation.author in member.devices

    given: dict[bytes, dict[bytes, bytes]] = {}
    withdrawn = set[bytes]()
    for motion in (id for one in {*former_parents, *council.head.parents} for id in groups.get((one, question), ())):
        for assent in council.fold.list_assents(motion):
            member = members.get(who) if (who := council.membership_of(assent)) else None
            if member is None or not (member.has_vote and is_in_time(assent) and has_device(member, assent)):
                continue
            withdrawals = (id for id in council.fold.withdrawals.get(assent, ()) if council.membership_of(id) == who)
            given.setdefault(member.membership, {})[assent] = motion
            if any(is_in_time(id) for id in withdrawals):
                withdrawn.add(assent)
    answers = {}
    # Where a new answer ends the earlier ones, its withdrawal does not bring them back.
    do_answers_replace = council.charter.behaviour.answers_lead and not council.head.seats
    for voter, motions in given.items():
        last = list_last_answers(council, motions.keys() if do_answers_replace else motions.keys() - withdrawn)
        if not (standing := [id for id in last if id not in withdrawn]):
            continue
        effect = get_effect(council, motions[max(standing, key=council.time_of)])
        if isinstance(effect, Instruct) and [part == whole for part, whole, _ in effect.split] == [True]:
            answers[voter] = effect.split[0][2]
    return answers
