"""Conditions that every simulated count of votes must meet. Each violation is reported as a sentence."""

from collections import Counter
from dataclasses import dataclass, field

from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.voting.ballot import Ballot, VerifiedDecision
from folkmoot_protocol.council.voting.certificate import build_certificate
from folkmoot_protocol.council.voting.certificate import verify_certificate as examine_certificate
from folkmoot_protocol.council.voting.close_attempt import CloseAttempt
from folkmoot_protocol.log.operation import MAX_PARTS
from folkmoot_protocol.tellers.agreement import NIL_VALUE, Agreement
from folkmoot_protocol.tellers.ballot_close import CountedCasts, ExtendedBallot
from tests.support.councils.small_councils import Teller

from .council import HOUR
from .node import Node
from .run import Simulation

__all__ = ["Findings", "check_invariants", "check_opened_votes", "decided_values"]


@dataclass
class Findings:
    """The results of one simulated count of votes. faults: the violated conditions, as sentences."""

    faults: list[str] = field(default_factory=list)
    counts: int = 0
    """The number of ballots that enough simulated tellers agreed to count."""
    owed: int = 0
    """The number of ballots that had to get a result, because enough honest tellers had agreed to count them and were
    online again in the end.
    """
    decided: int = 0
    outcomes: Counter[str] = field(default_factory=Counter)
    opened: int = 0
    """The number of secret ballots whose votes were decrypted."""
    epochs: int = 0
    """The number of epochs (signed states of the council) that the tellers agreed on."""
    operations: int = 0
    rounds: int = 0
    """The highest round of the tellers' agreement in which a decision was made."""


def check_invariants(simulation: Simulation) -> Findings:
    """Deliver all operations to all nodes of a finished simulation, and check the conditions. Call this only once."""
    findings = Findings(operations=len(simulation.said))
    present = {node.name for node in simulation.all if node.honest and node.up}
    _check_log_growth(simulation, findings)
    before = {node.name: _find_certified_ballots(simulation, node) for node in simulation.all}
    simulation.gather()
    honest = [node for node in simulation.all if node.honest]
    for node in simulation.all:
        findings.faults += node.faults if node.honest else []
    witness = simulation.hall
    digests = {node.council.digest() for node in honest}
    if len(digests) > 1:
        findings.faults.append(f"{len(honest)} nodes that heard the same ended in {len(digests)} states")
    for node in honest:
        if _find_ineffective_operations(node) != _find_ineffective_operations(witness):
            findings.faults.append(f"{node.name} and the hall disagree on what has an effect")
        if node.teller is not None and node.teller.stuck:
            findings.faults.append(f"{node.name} is stuck: {node.teller.stuck}")
    findings.epochs = witness.council.head.number - 1
    for ballot in simulation.ballots:
        _check_ballot(simulation, witness, honest, witness.council.ballot_box.ballots[ballot], findings)
    _check_liveness(simulation, witness, present, before, findings)
    _check_proposals(simulation, witness, findings)
    return findings


def _find_certified_ballots(simulation: Simulation, node: Node) -> set[bytes]:
    ballots = node.council.ballot_box.ballots
    return {id for id in simulation.ballots if id in ballots and ballots[id].certificates}


def _find_ineffective_operations(node: Node) -> set[bytes]:
    """Return the operations in a node's log that have no effect.

    Nodes may not have examined those that the log does not keep.
    """
    dag = node.council.dag
    return {id for id in node.council.without_effect if dag.is_kept(dag.rows[id])}


def _check_log_growth(simulation: Simulation, findings: Findings) -> None:
    """Check that tellers stop writing operations if too many of the others never return.

    A teller gives a missing proposal four days. That can happen in the others' last round, and once more after it.
    """
    if simulation.plan.scene != "stall":
        return
    starts = [simulation.setting.begins + days * 24 * HOUR for days in (0, 4, 8)]
    busy = simulation.plan.calm + 2 * HOUR
    late = Counter(name for when, name, _ in simulation.written if not any(0 <= when - at <= busy for at in starts))
    if late:
        findings.faults.append(f"tellers went on writing without a quorum: {dict(late)}")


def _check_ballot(
    simulation: Simulation, witness: Node, honest: list[Node], ballot: Ballot, findings: Findings
) -> None:
    if not ballot.accepted():
        return
    findings.counts += 1
    records: dict[int, set[bytes]] = {}
    for node in honest:
        own = node.council.ballot_box.ballots[ballot.id]
        for number, proof in own.certified.items():
            records.setdefault(number, set()).add(proof.record)
        for instance in own.instances:
            if instance.agreement.decided is not None and not own.sealed(instance, instance.agreement.decided[1]):
                records.setdefault(instance.number, set()).add(own.record(instance, instance.agreement.decided[1]))
    for number, outcomes in sorted(records.items()):
        if len(outcomes) > 1:
            findings.faults.append(f"instance {number} has {len(outcomes)} outcomes")
    for instance in ballot.instances:
        _check_instance(simulation, ballot, instance, findings)
    if ballot.secret:
        _check_secret_ballot(simulation, honest, ballot, findings)
    last = ballot.instances[-1].agreement.decided
    if last is not None:
        findings.decided += 1
        findings.outcomes[decode(ballot.record(ballot.instances[-1], last[1]), MAX_PARTS)["outcome"]] += 1
        findings.rounds = max(findings.rounds, last[0])


def _check_instance(simulation: Simulation, ballot: Ballot, instance: CloseAttempt, findings: Findings) -> None:
    agreement = instance.agreement
    winners = decided_values(agreement)
    if len(winners) > 1:
        findings.faults.append(f"instance {instance.number}: {len(winners)} values have a quorum of precommits")
    _check_mixed_rounds(simulation, ballot, instance, findings)
    if agreement.decided is None:
        return
    value = agreement.decided[1]
    outcome = instance.outcome(value)
    closes = {
        id: close
        for node in simulation.all
        if node.honest
        for id, close in node.closes.items()
        if id in instance.closes
    }
    for id, close in closes.items():
        # The close of a secret ballot also lists casts that came too late.
        listed_all = simulation.plan.hidden or ballot.secret
        if not listed_all and not instance.closes[id].casts <= close.casts:
            findings.faults.append("an honest close lists casts that came too late")
    if isinstance(outcome, ExtendedBallot):
        return
    attending = [close.casts for close in closes.values() if close.attended]
    listed = [instance.closes[id].casts for id, close in closes.items() if close.attended]
    if isinstance(outcome, CountedCasts):
        on_time = frozenset[bytes].intersection(*attending) if attending else frozenset()
        revoked = {(body.membership, body.device) for body in simulation.hall.council.ballot_box.revocations.values()}
        due = {id for id in on_time if (ballot.casts[id].voter, ballot.casts[id].device) not in revoked}
        if due - outcome.casts:
            findings.faults.append("a cast that every honest attending teller had on time is not counted")
        if listed and not frozenset[bytes].intersection(*listed) <= outcome.casts:
            findings.faults.append("a cast that every honest attending teller lists is not counted")
        if not ballot.secret and outcome.casts - frozenset[bytes]().union(*(close.casts for close in closes.values())):
            findings.faults.append("a cast is counted that no honest teller had on time")


def _check_secret_ballot(simulation: Simulation, honest: list[Node], ballot: Ballot, findings: Findings) -> None:
    """Check that no honest teller decrypts two lists of votes of a ballot, and that the decrypted votes were cast."""
    for node in honest:
        if len(node.opened.get(ballot.id, ())) > 1:
            findings.faults.append(f"{node.name} opened two values of one secret ballot")
    check_opened_votes(simulation, ballot, findings)


def check_opened_votes(simulation: Simulation, ballot: Ballot, findings: Findings) -> None:
    """Check that the decrypted votes of a secret ballot are those that were cast."""
    for _, certified in sorted(ballot.certified.items()):
        choices = ballot.choices(certified)
        if choices is None:
            continue
        findings.opened += 1
        record = decode(certified.record, MAX_PARTS)
        casts = ballot.counted(ballot.instances[record["instance"]], record["value"])
        if sorted(choices) != sorted(simulation.choices[cast.id] for cast in casts):
            findings.faults.append("the opened votes are not those that were sealed")


def decided_values(agreement: Agreement) -> set[bytes]:
    """Return the values for which a quorum of tellers has signed final votes (precommits) in the same round."""
    return {
        value
        for votes in agreement.precommits.values()
        for value, voters in votes.items()
        if value != NIL_VALUE and len(voters) >= agreement.context.q
    }


def _check_mixed_rounds(simulation: Simulation, ballot: Ballot, instance: CloseAttempt, findings: Findings) -> None:
    """Check that signatures for the same result from different rounds do not add up to a valid certificate."""
    by_value: dict[bytes, dict[bytes, tuple[int, bytes]]] = {}
    for round, votes in sorted(instance.agreement.precommits.items()):
        for value, voters in votes.items():
            for teller, ids in voters.items():
                signature = instance.agreement.valid[min(ids)].signature
                by_value.setdefault(value, {}).setdefault(teller, (round, signature))
    for value, signed in by_value.items():
        rounds = {round for round, _ in signed.values()}
        if value == NIL_VALUE or len(signed) < ballot.profile.q or len(rounds) < 2:
            continue
        pairs = [(teller, signature) for teller, (_, signature) in sorted(signed.items())]
        for round in rounds:
            signatures = VerifiedDecision(b"", ballot.record(instance, value), round, tuple(pairs))
            certificate = build_certificate(ballot, signatures, simulation.said.__getitem__, casts=False)
            if examine_certificate(certificate).refusal is None:
                findings.faults.append("signatures of mixed rounds pass for a certificate")


def _check_liveness(
    simulation: Simulation, witness: Node, present: set[str], before: dict[str, set[bytes]], findings: Findings
) -> None:
    """Check that a ballot has a result if a quorum of honest tellers agreed to count it and was online in the end.

    witness: a node that has received all operations.
    present: the names of the nodes that were running at the end.
    before: for each node, the ballots that it knew as decided before all operations were delivered.
    """
    gone = simulation.plan.gone
    available = {
        node.key for node in simulation.tellers() if not (node.astray or node.heard is not None or node.name in gone)
    }
    for index, id in enumerate(simulation.ballots):
        ballot = witness.council.ballot_box.ballots[id]
        accepting = {teller for teller, _ in ballot.accepts.values()}
        if ballot.secret:
            # A teller that lost its disk may have lost its keys, and votes are never opened for two values.
            accepting -= {Teller(name).key for name in simulation.plan.restored}
            if any(len(decided_values(instance.agreement)) > 1 for instance in ballot.instances):
                continue
        if not ballot.accepted() or len(accepting & available) < ballot.profile.q:
            continue
        findings.owed += 1
        undecided = [name for name in present if id not in before[name]]
        if undecided:
            findings.faults.append(f"ballot {index} stays undecided for {', '.join(sorted(undecided))}")
        elif id not in witness.council.head.decided:
            findings.faults.append(f"no epoch took in ballot {index}")


def _check_proposals(simulation: Simulation, witness: Node, findings: Findings) -> None:
    """Check that an honest teller's new proposal includes every teller that it knew to have closed the ballot."""
    dag = witness.council.dag
    keys = {node.key for node in simulation.tellers()}
    for id in simulation.ballots:
        for instance in witness.council.ballot_box.ballots[id].instances:
            for message in instance.agreement.valid.values():
                if message.sort != "propose" or message.author not in keys or message.valid_round >= 0:
                    continue
                named = {close.teller for close in instance.closes_of(message.value)}
                for close in instance.closes.values():
                    if close.teller not in named and dag.past_holds([dag.rows[message.id]], [dag.rows[close.id]]):
                        findings.faults.append("an honest proposal leaves out a teller whose close it knew")
