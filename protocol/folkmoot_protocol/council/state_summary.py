"""The state of a council's log as plain data, which is equal on every node that keeps the same operations."""

from typing import Any

from .discussion.proposals import Discussion
from .epoch.record import EpochState
from .federation.adopted_texts import PendingCharter, PendingText
from .voting.all_ballots import BallotBox

__all__ = ["summarize_state"]


def summarize_state(
    council: bytes, head: EpochState, pending: EpochState, discussion: Discussion, ballot_box: BallotBox
) -> dict[str, Any]:
    """Return the council's state as plain data, whose digest nodes compare.

    head: the state of the latest epoch.
    pending: the same, with the later operations that may change the council in the next one.
    """
    return {
        "version": 1,
        "council": council,
        "epoch": [head.number, head.digest],
        "roll": head.roll_digest(),
        "charter": head.charter.digest(),
        "tellers": head.tellers_digest(),
        "adopted": [
            [p, a.version, a.epoch, *([a.matter] if a.matter else [])] for p, a in sorted(head.adopted.items())
        ],
        "offices": [[name, list(holders)] for name, holders in sorted(head.offices.items())],
        "erased": [list(pair) for pair in sorted(head.erased)],
        "motions": [[m.id, sorted(m.assents), sorted(m.withdrawn)] for _, m in sorted(pending.motions.items())],
        "invitations": [[i, v.used, v.withdrawn] for i, v in sorted(pending.invitations.items())],
        "requests": sorted(pending.requests),
        "acts": sorted([fact.id for fact in pending.acts]),
        "withdrawn": sorted(pending.withdrawn),
        "talk": discussion.data(),
        "ballots": ballot_box.data(),
        **_summarize_assemblies(head, ballot_box),
        **({"shares": [list(pair) for pair in sorted(head.shares.items())]} if head.shares else {}),
        **_summarize_committees(head),
        **_summarize_programs(head),
        **_summarize_federation(head, pending),
    }


def _summarize_assemblies(head: EpochState, ballot_box: BallotBox) -> dict[str, Any]:
    """Return `{"assemblies": rows}` for the summary of the council's state, or `{}` if it has no assemblies.

    A row has the id of the operation that convened an assembly, the tellers' confirmations of it, the proxy
    appointments, and `[position, version]` of each agenda item that an epoch has recorded as decided. For an
    `assembly.convene`, the results of its items and the hold of its texts take the place of the last list.
    """
    rows = []
    for id, assembly in sorted(ballot_box.assemblies.all.items()):
        row: list[Any] = [id, sorted(assembly.confirmed), sorted(assembly.proxies.kept)]
        if assembly.convened:
            row.extend(_summarize_agenda(head, id))
        else:
            row.append(sorted(list(item[1:]) for item in head.items if item[0] == id))
        rows.append(row)
    return {"assemblies": rows} if rows else {}


def _summarize_agenda(head: EpochState, call: bytes) -> list[Any]:
    """Return `[[[position, number of results, winners] ...], hold or None]` for an `assembly.convene`."""
    hold = head.holds.get(call)
    items = [
        [position, len(results), sorted(winner for result in results for winner in result.winners)]
        for (id, position), results in head.results.items()
        if id == call
    ]
    return [sorted(items), None if hold is None else [hold.epoch, sorted(hold.signed), hold.held]]


def _summarize_committees(head: EpochState) -> dict[str, Any]:
    """Return `{"committees": ..., "resolved": ...}` for the summary of the council's state, omitting empty lists.

    `committees` has `[name, what it may decide, members, since which epoch]` for each committee. `resolved` has
    `[ballot id, committee name]` for each decision of a committee that the council has not overruled.
    """
    summary: dict[str, list[Any]] = {
        "committees": [[name, c.remit, list(c.members), c.since] for name, c in sorted(head.committees.items())],
        "resolved": [list(pair) for pair in sorted(head.resolved.items())],
    }
    return {name: value for name, value in summary.items() if value}


def _summarize_programs(head: EpochState) -> dict[str, Any]:
    """Return `{"programs": [[key, membership, kinds] ...]}`, or `{}` if no program may write in a member's name.

    Each row has a program's key, its member, and the kinds of operations that it may write.
    """
    programs = [[key, program.membership, list(program.kinds)] for key, program in sorted(head.programs.items())]
    return {"programs": programs} if programs else {}


def _summarize_federation(head: EpochState, pending: EpochState) -> dict[str, Any]:
    """Return the parts of a council's state that concern other councils, under keys such as `parents`, `mandates` (its
    delegates) and `seats` (its member councils). Empty ones are left out, so for most councils the result is `{}`.

    head: the state of the latest epoch.
    pending: the same, with later operations.
    """
    amendment = head.amendment
    carried = [[seat, sorted(pool.links)] for seat, pool in sorted(pending.carried.items()) if pool.links]
    summary: dict[str, list[Any]] = {
        "parents": sorted(head.parents),
        "mandates": [
            [parent, [list(pair) for pair in mandate.delegates], mandate.since, mandate.until]
            for parent, mandate in sorted(head.mandates.items())
        ],
        "seats": [[seat, link.number, link.digest] for seat, link in sorted(head.seats.items())],
        "believed": [[seat, epoch] for seat, epoch in sorted(head.believed.items())],
        "carried": carried,
        "gone": [[child, link.number, link.digest] for child, link in sorted(head.gone.items())],
        "matters": _summarize_matters(head),
        "referred": [
            [proposal, None if text.before is None else text.before.version, *_summarize_waiting(text)]
            for proposal, text in sorted(head.referred.items())
        ],
        "amendment": [] if amendment is None else [amendment.charter.digest(), *_summarize_waiting(amendment)],
        "pending": [[subject, one.epoch, one.endorsed] for subject, one in sorted(head.pending.items())],
        "answered": sorted(head.answered),
        "stayed": [list(pair) for pair in sorted(head.stayed.items())],
    }
    return {name: value for name, value in summary.items() if value}


def _summarize_waiting(pending: PendingText | PendingCharter) -> list[bool]:
    """Return why an adopted text or charter is not in force yet, as flags for the summary of the council's state.

    `[False]`: the member councils have yet to agree to it (endorse it).
    `[True]`: they were asked, and did not endorse it.
    A second item, `True`, is added if they endorsed it, but another council that reviews such texts has asked questions
    that are still unanswered.
    """
    return [pending.returned, *([True] if pending.endorsed else [])]


def _summarize_matters(head: EpochState) -> list[Any]:
    """Return the subjects (matters) that the council lets its parent councils decide, as `[[parent, [matters]] ...]`.

    The subjects are sorted by code points, which gives the same order as sorting their UTF-8 bytes.
    """
    parents = sorted({parent for parent, _ in head.matters})
    return [[parent, sorted(matter for owner, matter in head.matters if owner == parent)] for parent in parents]
