"""Play one story, and check its laws. Each has a name, by which a `Violation` reports it.

errors: no exception is raised, and each operation of an honest teller has an effect.
ballots: once it is calm, every ballot ends, and with a result if one is owed (`ballot_ends.py`).
reasons: the reason for which a ballot lapses is true.
decisions: a new unanimous motion then takes effect, and a new ballot is decided.
silence: the tellers sign only a limited number of operations.
copies: nodes with the same operations have the same state, also one that never saw those that the log drops.
restarts: silent tellers sign nothing after a restart, and no honest teller signs one step twice.
secrecy: honest tellers decrypt only one set of votes in a ballot, and the decrypted votes are those that were cast.
terms: no honest member seals a vote for earlier tellers that did not accept the ballot in their term, and no honest
    teller joins such a ballot unless a quorum has accepted it already (`terms.py`).

`errors` and `terms` are checked while nodes and members act, and the others here.
"""

from collections import Counter
from collections.abc import Collection
from typing import Final

from folkmoot_protocol.log.operation import Operation
from tests.simulation.count.council import HOUR
from tests.simulation.count.invariants import Findings, check_opened_votes
from tests.support.councils.operation_delivery import build_replica, comparable_state

from .ballot_ends import DECLINED, check_ballot_end
from .story import Story
from .violation import Violation

__all__ = ["play"]

_PATIENCE: Final = 60 * 24 * HOUR
"""Longer than all waits of a teller together, ms."""
_MAX_OPERATIONS_PER_TASK: Final = 40
"""How many operations each teller may sign for each ballot and each epoch, once it is calm."""
_SIGNED_ONCE: Final = ("teller.accept", "teller.close", "teller.propose", "teller.prevote", "teller.precommit")
_STEP_FIELDS: Final = ("ballot", "of", "instance", "round")


def play(story: Story) -> None:
    """Play a story to its end, or raise a `Violation` for the first law that it breaks."""
    story.run_for(story.script.length)
    _check_turns(story)
    story.end_faults()
    _settle(story)
    story.time += _PATIENCE
    for ballot in story.ballots:
        outcome = check_ballot_end(story, ballot, story.time)
        story.tally[f"outcome: {outcome}"] += 1
    _check_new_decisions(story)
    _check_opened_votes(story)
    _check_restarts(story)
    _check_newcomer(story)


def _settle(story: Story) -> None:
    """Let the tellers work until they have nothing left to do."""
    signed_before = len(story.written)
    epoch_before = story.hall.council.head.number
    story.run_for(_PATIENCE)
    tasks = 1 + len(story.ballots) + story.hall.council.head.number - epoch_before
    signed = Counter(name for _, name, _ in story.written[signed_before:])
    if max(signed.values(), default=0) > tasks * _MAX_OPERATIONS_PER_TASK:
        raise Violation("silence", "the tellers sign too many operations")
    if len({digest for node in story.list_honest_nodes() for digest in node.list_digests()}) > 1:
        raise Violation("copies", "nodes that have the same operations differ")
    _check_turns(story)
    _check_repeated_steps(story)


def _list_signed(story: Story, kinds: Collection[str], excepted: Collection[str] = ()) -> list[Operation]:
    """Return the operations of these kinds that honest tellers have signed. excepted: the names of tellers to omit."""
    keys = {node.key for node in story.tellers() if node.name not in excepted}
    operations = (envelope.operation for envelope in story.said.values())
    return [operation for operation in operations if operation.kind in kinds and operation.author in keys]


def _check_turns(story: Story) -> None:
    values: dict[bytes, bytes] = {}
    for turn in _list_signed(story, ["teller.unseal"]):
        if values.setdefault(turn.body["ballot"], turn.body["value"]) != turn.body["value"]:
            raise Violation("secrecy", "honest tellers decrypt two sets of votes")


def _check_opened_votes(story: Story) -> None:
    findings = Findings()
    for ballot in story.hall.council.ballot_box.ballots.values():
        if ballot.secret:
            check_opened_votes(story, ballot, findings)
    story.tally["secret ballots that were opened"] += findings.opened
    if findings.faults:
        raise Violation("secrecy", findings.faults[0])


def _check_repeated_steps(story: Story) -> None:
    """Check that no teller signs a step twice, unless the log has dropped the first, or the teller has
    lost its disk.
    """
    dag = story.hall.council.dag
    steps = set()
    for operation in _list_signed(story, _SIGNED_ONCE, story.restored):
        if operation.id in dag.rows and dag.is_kept(dag.rows[operation.id]):
            step = (operation.kind, operation.author, *map(operation.body.get, _STEP_FIELDS))
            if step in steps:
                raise Violation("restarts", f"an honest teller signs one {operation.kind} twice")
            if operation.id not in story.false_acceptances:
                steps.add(step)


def _check_new_decisions(story: Story) -> None:
    members = story.events.members
    members.appoint_founder(story.hall, "treasurer")
    ballot = None
    if story.chance.random() < 0.3:  # A ballot in every story would take too long.
        ballot = members.open(story.hall, members.draw_ballot(story.hall))
    _settle(story)
    if not all("treasurer" in node.council.head.offices for node in story.list_honest_nodes()):
        raise Violation("decisions", "a new unanimous motion has no effect")
    if ballot is None:
        return
    spent_keys = _list_keys_of_dropped_ballots(story)
    while (outcome := check_ballot_end(story, ballot, story.time + _PATIENCE)) != "decided":
        named_keys = _list_named_keys(story, ballot)
        if outcome != DECLINED or spent_keys.isdisjoint(named_keys):
            raise Violation("decisions", f"a new ballot is not decided: {outcome}")
        # docs/limit-catalogue.md lists this case. Each such key excuses only one ballot.
        spent_keys -= named_keys
        story.tally["new ballots that had to be opened again"] += 1
        ballot = members.open(story.hall, members.draw_ballot(story.hall, sort="secret"))
        _settle(story)


def _list_named_keys(story: Story, ballot: bytes) -> set[bytes]:
    return set(story.said[ballot].operation.body.get("secret", ()))


def _list_keys_of_dropped_ballots(story: Story) -> set[bytes]:
    """Return the keys that can look unused in the log, although their tellers may have used and deleted them."""
    dropped = [ballot for ballot in story.ballots if ballot not in story.hall.council.ballot_box.ballots]
    return {key for ballot in dropped for key in _list_named_keys(story, ballot)}


def _check_restarts(story: Story) -> None:
    signed_before = len(story.written)
    story.restart(story.chance.choice(story.tellers()))
    for node in story.tellers():  # Reading each log again would take too long.
        node.start_teller()
        story.stir(node)
    _settle(story)
    if len(story.written) > signed_before:
        _, _, kind = story.written[signed_before]
        raise Violation("restarts", f"a teller signs {kind} only after a restart")


def _check_newcomer(story: Story) -> None:
    """Compare the hall with a new node that gets only the operations that the log keeps."""
    dag = story.hall.council.dag
    kept = [story.said[dag.ids[row]] for row in dag.kept_rows() if dag.ids[row] in story.said]
    if len(kept) == len(story.said):
        return
    story.tally["logs that dropped operations"] += 1
    founding, *setup = story.setting.said
    ours = comparable_state(story.hall.council)
    theirs = comparable_state(build_replica(founding, [*setup, *kept]))
    for state in (ours, theirs):
        # If an operation breaks several rules, nodes may name different ones.
        state["without effect"] = set(state["without effect"])
    if differences := [name for name in ours if ours[name] != theirs[name]]:
        raise Violation("copies", f"a node that never saw the dropped operations has other {', '.join(differences)}")
