"""Test helpers that deliver operations to copies of a council in any order, and check that the results are the same."""

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import Any

from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.household import rota_lists
from folkmoot_protocol.council.household.idea_questions import IdeaQuestions
from folkmoot_protocol.council.household.lists import Lists
from folkmoot_protocol.council.household.meetings import Meetings
from folkmoot_protocol.council.household.orders import Orders
from folkmoot_protocol.council.household.quick_questions import QuickQuestions
from folkmoot_protocol.council.operation_outcomes import InsertOutcome, KnownOperation, WaitingOperation
from folkmoot_protocol.council.operations.annotations import Hide, SayInApp, Undertake
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.log.operation import Envelope

__all__ = ["assert_consistent", "build_replica", "closure", "comparable_state", "deliver"]


def deliver(council: Council, envelopes: Iterable[Envelope], *, verified: bool = True) -> dict[bytes, InsertOutcome]:
    """Insert operations into a council in this order, and retry those whose dependencies are missing.

    Return the last outcome for each id. verified: whether their signatures were checked before.
    """
    outcomes: dict[bytes, InsertOutcome] = {}
    todo = list(envelopes)
    made_progress = True
    while todo and made_progress:
        rest = []
        for envelope in todo:
            outcome = council.insert(envelope, verified=verified)
            if isinstance(outcome, WaitingOperation):
                rest.append(envelope)
            if not isinstance(outcome, KnownOperation):
                outcomes[envelope.operation.id] = outcome
        made_progress = len(rest) < len(todo)
        todo = rest
    return outcomes


def build_replica(founding: Envelope, envelopes: Iterable[Envelope] = (), *, verified: bool = True) -> Council:
    """Return a new copy of a council, created from its founding operation, that has received these operations.

    verified: whether their signatures were checked before.
    """
    council = Council.found(founding)
    assert isinstance(council, Council)
    deliver(council, envelopes, verified=verified)
    return council


def closure(envelopes: Sequence[Envelope], tips: Iterable[bytes]) -> list[Envelope]:
    """Return the operations `tips` and all that they build on, as far as `envelopes` contains them."""
    known: dict[bytes, Envelope] = {envelope.operation.id: envelope for envelope in envelopes}
    seen: set[bytes] = set()
    todo = list(tips)
    while todo:
        tip = todo.pop()
        if tip in known and tip not in seen:
            seen.add(tip)
            todo.extend(known[tip].operation.deps)
    return [envelope for envelope in envelopes if envelope.operation.id in seen]


def assert_consistent(council: Council) -> None:
    """Assert that the data that a council updates step by step equals the same data computed from scratch."""
    undertaken = [
        posting.body.on for posting in council.annotations.operations.values() if isinstance(posting.body, Undertake)
    ]
    assert council.annotations.undertaken == Counter(undertaken)
    annotations = sorted(council.annotations.operations.values(), key=lambda posting: (posting.depth, posting.id))
    assert council.annotations.hides == {
        posting.id: posting for posting in annotations if isinstance(posting.body, Hide)
    }
    app_entries = [posting for posting in annotations if isinstance(posting.body, SayInApp)]
    for app, after in {
        (posting.body.on, time) for posting in app_entries for time in (-1, posting.time - 1, posting.time)
    }:
        later = [(posting, posting.body) for posting in app_entries if posting.body.on == app and posting.time > after]
        assert council.annotations.entries(app, after) == later
    for ballot in council.ballot_box.ballots.values():
        certified = ballot.certified
        assert ballot.final == (certified[max(certified)] if certified else None)
    running = [ballot.id for ballot in council.ballot_box.ballots.values() if not ballot.certified]
    assert council.ballot_box.running.keys() == set(running)
    assert rota_lists.list_active_shift_lists(council) == rota_lists._find_active_shift_lists(council)
    assert rota_lists.list_shifts(council) == rota_lists._collect_shifts(council)
    assert all(id in council for id in council.fold.replacing)
    pairs = (
        (council.quick, QuickQuestions()),
        (council.ideas, IdeaQuestions()),
        (council.lists, Lists()),
        (council.meetings, Meetings(lambda _: ())),
        (council.orders, Orders()),
    )
    for threads, fresh in pairs:
        for posting in threads.operations.values():
            fresh.add(posting)
        assert threads.all() == fresh.all()
    assert [one.parts() for one in council.orders.all()] == [replace(one).parts() for one in council.orders.all()]
    remarks = council.discussion.remarks
    assert sorted(council.discussion.since(0)) == sorted(remarks)
    for time in {0, *(one.time for one in remarks.values())}:
        assert {id for id, one in remarks.items() if one.time > time} == set(council.discussion.since(time))
    people = {who: member for link in council.branch.links for who, member in link.members.items()}
    assert council.branch.people == people
    assert all(council.time_of(id) == council.dag.time[row] for id, row in council.dag.rows.items())


def _describe_ballot(ballot: Ballot) -> dict[str, Any]:
    """Return the data of a ballot that pages and tellers read, which must not depend on the order of operations."""
    attempts = [
        [
            instance.deadline,
            sorted(instance.closes),
            instance.values,
            sorted(instance.agreement.valid),
            instance.agreement.decided,
        ]
        for instance in ballot.instances
    ]
    return {
        "accepts": ballot.accepts,
        "begun": ballot.begun,
        "declines": ballot.declines,
        "refused": ballot.refused(),
        "seen": {cast: set(tellers) for cast, tellers in ballot.seen.items() if tellers},
        "early": (ballot.early, ballot.heeding),
        "withdrawals": ballot.withdrawals,
        "attempts": attempts,
        "opened": ballot.opened,
        "secret": ballot.votes and (ballot.votes.turns.keys(), ballot.votes.signatures),
        "certificates": ballot.certificates.keys(),
    }


def comparable_state(council: Council) -> dict[str, Any]:
    """Return the part of a council's state that must be equal in all councils that have received the same
    operations.
    """
    assert_consistent(council)
    dag = council.dag
    rows = dag.kept_rows()
    kept = [dag.ids[row] for row in rows]
    return {
        "order": [(dag.depth[row], dag.ids[row]) for row in rows],
        "epochs": [dag.epoch[row] for row in rows],
        "absorbed": [dag.absorbed[row] for row in rows],
        "items": list(council.items),
        "fingerprint": council.items.fingerprint(0, len(council.items)),
        "heads": council.heads(),
        "draft": council.draft(),
        "links": council.branch.links,
        "head": council.head,
        "pending": council.pending(),
        "settled": council.settled,
        "motions": sorted(council.motions),
        "proposals": council.discussion.data(),
        "annotations": (council.annotations.operations, council.annotations.suggested),
        "talks": council.talks.operations,
        "ballot keys": council.ballot_box.keys.all,
        "ballots": {id: _describe_ballot(ballot) for id, ballot in council.ballot_box.ballots.items()},
        "without effect": {id: council.without_effect[id] for id in kept if id in council.without_effect},
        "assemblies": council.assemblies.keys(),
        "times": [dag.time[row] for row in rows],
        "whose": [council.membership_of(id) for id in kept],
        "erased": [council.erased(id) for id in kept],
        "digest": council.digest(),
    }
