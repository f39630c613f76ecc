"""One teller of four cannot choose its random number after it has seen the others, and cannot prevent a result."""

from hashlib import sha256

import pytest

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.teller_tasks.fair_closes import FairCloses
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.log.operation import Content
from folkmoot_protocol.tellers.agreement import NIL_VALUE
from tests.attacks.councils import found_with_members
from tests.support.councils.four_tellers import DELAY, HALLS, HOUR, MINUTE, Network
from tests.support.councils.small_councils import seed
from tests.vectors.council_histories import cast_in_ballot

EARLY, CHOSEN = seed("early"), seed("chosen")


class Draw:
    """A lot, or an election that ends in a tie. The liar is the first to propose which closes count."""

    def __init__(self, rule="sortition/1"):
        self.world, people = found_with_members("Ben", halls=HALLS, durations={"notice": 0, "discussion": 0})
        self.end, question = self.world.clock + HOUR, {"rule": rule, "options": ["Oak", "Elm"]}
        terms = {"title": 0, "epoch": self.world.council.head.digest, "question": question, "deadline": self.end}
        self.id = self.world.say(people[0], "ballot.open", terms, texts=("Which tree?",))
        self.ballot = self.world.council.ballot_box.ballots[self.id]
        for option, person in enumerate(people if rule == "approval/1" else ()):
            cast_in_ballot(self.world, self.id, person, [option])
        self.network = Network(self.world, self.ballot.current.agreement.proposer(0))
        self.network.send(self.id)
        self.network.run(MINUTE)

    def lie(self, kind, body, needs, to=None, contents=()):
        envelope = self.world.draft(self.network.liar.seed, kind, body, needs, contents=contents)
        self.world.insert(envelope)
        assert envelope.operation.id not in self.world.council.without_effect
        self.network.send(envelope.operation.id, to)
        return envelope.operation.id

    def accept(self, nonce, to=None):
        return self.lie("teller.accept", {"ballot": self.id, "commitment": sha256(nonce).digest()}, (self.id,), to)

    def run_to_end(self, offset=0):
        self.network.run(self.end + offset - self.network.now)

    def close(self, nonce, acceptance, others=3):
        """Let the liar reveal a nonce, and propose its close together with some others. Then it falls silent."""
        body = {"ballot": self.id, "instance": 0, "casts": 0, "nonce": nonce, "at": self.end, "attended": True}
        lists = [[], []] if self.ballot.charter.behaviour.ballots_follow_roll else []
        honest = list(self.ballot.current.closes)[:others]
        own = self.lie("teller.close", body, (acceptance,), contents=(Content(b"", encode(lists)),))
        body = {"of": self.id, "instance": 0, "round": 0, "valid_round": -1, "closes": sorted([*honest, own])}
        self.lie("teller.propose", body, (*honest, own))

    def list_used_nonces(self):
        self.network.run(HOUR)
        record = read_decision(self.ballot.final.record)
        assert (record["outcome"], len(record["result"]["elected"])) == ("decided", 1)
        return [close.nonce for close in self.ballot.current.closes_of(record["value"])]


@pytest.mark.slow
@pytest.mark.parametrize("rule", ["sortition/1", "approval/1"])
def test_a_teller_cannot_choose_who_wins_a_lot_or_a_tie(rule):
    draw = Draw(rule)
    draw.run_to_end()
    draw.close(CHOSEN, draw.accept(CHOSEN))
    assert CHOSEN not in draw.list_used_nonces()


def test_a_teller_cannot_choose_among_several_commitments():
    draw = Draw()
    draw.accept(EARLY)
    acceptance = draw.accept(CHOSEN)
    draw.run_to_end()
    draw.close(CHOSEN, acceptance, others=2)
    assert CHOSEN not in draw.list_used_nonces()


def test_a_teller_cannot_choose_by_being_quicker_than_an_honest_one():
    draw = Draw()
    slow = next(iter(draw.network.nodes.values()))
    slow.tasks.astray = True
    draw.run_to_end()
    draw.close(CHOSEN, draw.accept(CHOSEN))
    draw.network.run(MINUTE // 2)
    assert draw.ballot.current.agreement.prevotes[0].keys() == {NIL_VALUE}
    slow.tasks.astray = False
    draw.network.send(draw.id)
    assert len(draw.list_used_nonces()) == 4, "the slow teller's nonce was still unknown"


def test_a_commitment_that_only_one_teller_had_in_time_does_not_divide_the_tellers():
    draw = Draw()
    draw.run_to_end(-DELAY - 1)
    acceptance = draw.accept(EARLY, list(draw.network.nodes)[:1])
    draw.run_to_end()
    draw.close(EARLY, acceptance)
    assert EARLY in draw.list_used_nonces()


def test_a_result_comes_although_a_teller_insists_on_all_closes(monkeypatch):
    """Earlier releases do that."""
    draw, select = Draw(), FairCloses.select
    older = next(iter(draw.network.nodes.values())).council.dag
    monkeypatch.setattr(FairCloses, "select", lambda self, ids: set(ids) if self.dag is older else select(self, ids))
    draw.run_to_end()
    draw.close(CHOSEN, draw.accept(CHOSEN))
    draw.network.run(DELAY)
    for node in draw.network.nodes.values():  # The grace period is over.
        node.receipts |= dict.fromkeys(draw.ballot.current.closes, 0)
    assert len(draw.list_used_nonces()) == 4
