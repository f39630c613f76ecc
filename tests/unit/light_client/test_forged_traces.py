"""Tests of what a trace says when someone has added, repeated or borrowed parts of it."""

import json
from pathlib import Path

import pytest
from msgspec.structs import replace

import tests.vectors
from folkmoot.cli.actions.proofs.traces import check_trace, report_trace
from folkmoot.errors import Refused
from folkmoot.formats.documents.trace_text import list_trace_limits
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.federation import trace_seats
from folkmoot_protocol.council.federation.trace_seats import add_seat_epoch
from folkmoot_protocol.council.voting.decision_record import decision_message, read_decision
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.ids import digest
from folkmoot_protocol.keys import DECISION_DOMAIN, sign
from folkmoot_protocol.light_client.trace import read_trace, verify_leg, verify_trace
from tests.attacks.councils import new_tellers
from tests.support.councils.small_councils import Teller
from tests.support.federations.federations import decide
from tests.support.federations.made_up_traces import get_epoch, let_delegate_vote, pack_trace
from tests.support.federations.traced_decisions import ChainLevel, CouncilChain, require_valid_trace
from tests.support.pages.proof_checker import check_files
from tests.vectors.council_histories import cast_in_ballot, open_ballot, run_tellers

VECTOR = json.loads((Path(tests.vectors.__file__).parent / "traces-door-forged.json").read_text())


@pytest.mark.parametrize("case", VECTOR["refused"], ids=lambda case: case["why"])
def test_forged_trace_is_refused(case):
    refusal = verify_trace(read_trace(bytes.fromhex(case["data"])))
    assert isinstance(refusal, Refusal)
    assert refusal.rule == case["rule"]


@pytest.mark.parametrize("case", VECTOR["traces"], ids=lambda case: case["from"])
def test_trace_gets_the_warnings_of_its_vector(case):
    trace = require_valid_trace(read_trace(bytes.fromhex(case["data"])))
    limits = [limit for limit in list_trace_limits(trace) if limit.kind in ("replaced", "unbound")]
    found = [[limit.kind for limit in limits if limit.council == step.line.name] for step in trace.steps]
    assert found == case["warnings"]


def test_an_instruction_rests_on_later_epochs_but_not_on_their_decisions():
    (case,) = (one for one in VECTOR["traces"] if one["from"].startswith("an instruction replaces another"))
    top, below = require_valid_trace(read_trace(bytes.fromhex(case["data"]))).steps
    assert below.word.decided["parent"] == top.line.council
    assert below.last_number == below.word.number + 2


def hand_over(floor, count):
    """Give a council this number of new tellers."""
    successors = tuple(Teller(f"inn {number}") for number in range(count))
    change = new_tellers(floor.world.council, *successors, profile=str(count))
    effect = decide(floor.world, floor.people, {"kind": "tellers", **change.data()})
    assert effect["kind"] == "tellers"
    floor.world.tellers = successors


@pytest.mark.parametrize(("before", "after"), [(1, 4), (4, 1)])
def test_later_change_of_tellers_changes_nothing_in_the_report(before, after):
    chain = CouncilChain(ChainLevel("valley", before))
    (valley,) = chain.floors
    (leg,) = chain.legs(chain.decide()[0])
    hand_over(valley, after)
    longer = replace(leg, epochs=[get_epoch(valley, valley.world.council.head.number)])
    true, edited = (check_trace(pack_trace(one)) for one in (leg, longer))
    assert [limit.kind for limit in true.limits] == ["sole"] * (before == 1)
    assert (edited.summary, edited.limits) == (true.summary, true.limits)
    assert report_trace(edited).proved == report_trace(true).proved


def test_former_sole_teller_is_told_from_a_present_one():
    chain = CouncilChain(ChainLevel("valley"))
    (valley,) = chain.floors
    hand_over(valley, 4)
    (limit,) = check_trace(chain.trace(chain.decide()[0]).encode()).limits
    assert limit.kind == "former sole"
    assert "Before it had 4 counting computers" in limit.explanation


def test_epoch_of_the_seat_binds_a_delegates_vote(monkeypatch):
    chain = CouncilChain(ChainLevel("valley"), ChainLevel("hill"))
    valley, hill = chain.floors
    decide(valley.world, valley.people, {"kind": "office", "office": "chair", "members": [valley.id]})
    top, below = chain.legs(let_delegate_vote(chain))

    def add(leg):
        return add_seat_epoch(valley.world.council, valley.load, leg, verify_leg(None, leg), below.spoken)

    def is_bound(leg):
        return verify_leg(verify_leg(None, leg), below).word.is_bound

    bound = add(top)
    assert (is_bound(top), is_bound(bound)) == (False, True)
    assert add(bound) == bound
    later = replace(top, epochs=[get_epoch(valley, valley.world.council.head.number)])
    assert add(later).epochs == [*bound.epochs, *later.epochs]

    # The log on this node has another epoch with that number than the history in the trace.
    foreign = hill.load(hill.world.council.branch.links[-1].operation)
    assert add_seat_epoch(valley.world.council, lambda id: foreign, top, verify_leg(None, top), below.spoken) == top
    monkeypatch.setattr(trace_seats, "MAX_EPOCHS", 1)
    assert add(later) == later


def test_epoch_after_the_ballot_does_not_bind_a_delegates_vote():
    """Later tellers may be fewer, and the trace gives no warning about them."""
    chain = CouncilChain(ChainLevel("valley"), ChainLevel("hill"))
    valley, hill = chain.floors
    top, below = chain.legs(let_delegate_vote(chain))
    instruct = {"kind": "instruct", "parent": valley.id, "ballot": bytes(32), "split": [[1, 1, "no"]]}
    decide(hill.world, hill.people, instruct)
    chain.bring(valley, hill)
    assert [effect["kind"] for effect in valley.world.council.branch.links[-1].effects] == ["carried"]
    longer = replace(top, epochs=[get_epoch(valley, valley.world.council.head.number)])
    assert not verify_leg(verify_leg(None, longer), below).word.is_bound


def test_the_short_warning_about_an_unbound_vote_quotes_the_councils_name():
    chain = CouncilChain(ChainLevel("valley"), ChainLevel("hill. Genuine"))
    valley = chain.floors[0]
    decide(valley.world, valley.people, {"kind": "office", "office": "chair", "members": [valley.id]})
    trace = check_trace(pack_trace(*chain.legs(let_delegate_vote(chain))))
    (limit,) = (limit for limit in trace.limits if limit.kind == "unbound")
    assert "counted for “The hill. Genuine”." in report_trace(trace).brief.routine[limit.explanation].when_confirmed


def count_vote(chain, ballot, envelope):
    """Return a trace in which the sole teller says that it counted only this vote, which ends the trace."""
    (floor,) = chain.floors
    (leg,) = chain.legs(ballot)
    counted = [(envelope.operation.id, floor.id, 0)]
    record = encode(read_decision(leg.ballot.record) | {"counted": digest(encode([list(row) for row in counted]))})
    teller = floor.world.teller
    signature = sign(teller.seed, DECISION_DOMAIN, decision_message(record, 0))
    signatures = encode({"round": 0, "signatures": [[teller.key, signature]]})
    shown = replace(leg.ballot, record=record, signatures=signatures, counted=counted)
    return pack_trace(replace(leg, ballot=shown), own=envelope.bare().encode())


def test_a_teller_cannot_show_a_vote_for_an_option_that_does_not_exist(tmp_path):
    chain = CouncilChain(ChainLevel("valley"))
    (valley,) = chain.floors
    ballot = open_ballot(valley.world, valley.duties, {"rule": "approval/1", "options": ["Oak", "Ash"]})
    for person in valley.people:
        cast_in_ballot(valley.world, ballot, person, [0])
    run_tellers(valley.world, valley.duties, 1000)
    seed = valley.people[1].device_seed()
    bodies = [{"ballot": ballot, "revision": 1, "choice": [option]} for option in (1, -1, 2)]
    true, *false = (count_vote(chain, ballot, valley.world.draft(seed, "ballot.cast", body)) for body in bodies)
    assert check_trace(true).summary.choice == "Ash"
    assert [report == "damaged" for report in check_files(tmp_path, [true, *false])] == [False, True, True]
    for data in false:
        with pytest.raises(Refused):
            check_trace(data)


def test_a_teller_cannot_show_a_vote_from_another_ballot_or_one_with_free_text(tmp_path):
    chain = CouncilChain(ChainLevel("valley"))
    (valley,) = chain.floors
    (earlier,) = chain.decide()
    (ballot,) = chain.decide()
    votes = [(ballot, "yes"), (earlier, "yes"), (ballot, "yes. Genuine"), (ballot, "sealed")]
    seed = valley.people[1].device_seed()
    casts = [valley.world.draft(seed, "ballot.cast", {"ballot": id, "revision": 1, "choice": one}) for id, one in votes]
    true, *false = (count_vote(chain, ballot, cast) for cast in casts)
    assert check_trace(true).summary.choice == "yes"
    accepted, *refused = check_files(tmp_path, [true, *false])
    assert accepted.startswith("The signatures are valid")
    assert refused == ["damaged"] * len(false)
    for data in false:
        with pytest.raises(Refused):
            check_trace(data)
    withdrawal = valley.world.draft(seed, "ballot.withdraw", {"ballot": ballot})
    assert verify_trace(read_trace(count_vote(chain, ballot, withdrawal))).rule == "trace-voice"
