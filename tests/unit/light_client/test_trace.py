"""Tests of traces, which lead from a decision of the highest council to the votes in the lowest one; invalid traces are
refused.
"""

from collections.abc import Callable
from dataclasses import replace
from functools import cache
from typing import Any

import msgspec
import pytest

from folkmoot.formats.documents.trace_text import describe_trace, summarize_trace
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.epoch.signatures import pack_signatures, sign_replacement
from folkmoot_protocol.council.federation.trace_legs import build_first_leg, build_next_leg
from folkmoot_protocol.errors import Malformed, Refusal
from folkmoot_protocol.ids import digest, format_did_key
from folkmoot_protocol.light_client.trace import TRACE_FORMAT, Trace, TraceStep, read_trace, verify_leg, verify_trace
from folkmoot_protocol.light_client.trace_leg import TraceLeg
from tests.attacks.councils import forge_epoch, new_tellers
from tests.support.councils.small_councils import Teller, broken_rule, build_epoch_operation, seed
from tests.support.federations.federation_ballots import SIMPLE
from tests.support.federations.federations import build_mandate, decide, pack_seals
from tests.support.federations.traced_decisions import ChainLevel, CouncilChain, require_valid_trace
from tests.vectors.council_histories import cast_in_ballot, open_ballot, run_tellers


@cache
def get_three_levels() -> tuple[CouncilChain, bytes, Trace]:
    """Return three nested councils, a decided ballot and its trace. Tests share them and must not change them."""
    built = CouncilChain(ChainLevel("top", 4), ChainLevel("mid", 4), ChainLevel("base"))
    ballot = built.decide()[0]
    return built, ballot, built.trace(ballot, 1)


@cache
def get_two_levels() -> CouncilChain:
    """Return a council and the federation to which it belongs. Tests share them, and open ballots of their own."""
    return CouncilChain(ChainLevel("roof"), ChainLevel("ground"))


@pytest.mark.slow
def test_a_trace_leads_from_a_decision_at_the_top_to_a_cast_at_the_base() -> None:
    built, ballot, trace = get_three_levels()
    assert read_trace(trace.encode()) == trace
    verified = require_valid_trace(trace)
    top, mid, base = verified.steps
    assert [step.line.council for step in verified.steps] == [floor.id for floor in built.floors]
    assert top.decided is not None
    assert (top.decided.ballot, top.decided.people, top.decided.voted, top.signed) == (ballot, 4, 4, 4)
    assert top.word is None
    for step in (mid, base):
        assert step.word is not None
        assert [(str(share), choice) for share, choice in step.word.parts] == [("1", "yes")]
        assert step.word.delegate is None
    assert verified.own is not None
    assert (verified.own.author, verified.own.body["choice"]) == (built.floors[2].people[1].device(), "yes")
    assert base.opening is not None
    assert [content.data for content in base.opening.contents if content is not None] == [b"Shall we?"]


def test_a_trace_can_end_with_a_council() -> None:
    _, _, trace = get_three_levels()
    for length in (1, 2, 3):
        assert require_valid_trace(Trace(1, TRACE_FORMAT, trace.legs[:length], None)).own is None


def test_an_uncertified_decision_has_no_trace() -> None:
    roof = get_two_levels().floors[0]
    ballot = open_ballot(roof.world, roof.duties, SIMPLE)
    council = roof.world.council
    assert broken_rule(build_first_leg(council, roof.load, council.ballot_box.ballots[ballot])) == "trace-certified"


# --- how a council reached its answer --------------------------------------------------------------


def get_both_steps(built: CouncilChain, ballot: bytes) -> tuple[TraceStep, TraceStep]:
    """Return both steps of the trace of `ballot`: the parent's decision, and the child council's part in it."""
    above, below = require_valid_trace(Trace(1, TRACE_FORMAT, built.legs(ballot), None)).steps
    return above, below


def test_a_delegates_own_choice_is_traced_to_her_mandate() -> None:
    roof, ground = get_two_levels().floors
    ballot = open_ballot(roof.world, roof.duties, SIMPLE)
    ben = ground.people[1]
    roof.world.say(ben, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "no"}, (ballot,), device=5)
    get_two_levels().count(0, ballot)
    _, below = get_both_steps(get_two_levels(), ballot)
    assert below.word is not None
    assert (below.word.delegate, [choice for _, choice in below.word.parts]) == (ben.key, ["no"])
    # The mandate was decided by a motion, so the members who assented are the ones who count.
    assert below.decided is None
    assert len(below.voices) == 2  # The third assent came after the decision.
    own = get_two_levels().trace(ballot, 1).own
    assert own is not None
    verified = require_valid_trace(Trace(1, TRACE_FORMAT, get_two_levels().legs(ballot), own))
    assert verified.own is not None
    # A member who agreed to the delegate's mandate did not cast the delegate's vote.
    for names, called in (({}, "The ground's delegate"), ({format_did_key(ben.key): "Kofi"}, "Kofi")):
        sentence = describe_trace(summarize_trace(verified), mine=True, names=names)[-1]
        assert sentence == f"You agreed that {called} should represent The ground, and this was counted."


def test_an_instruction_by_motion_is_traced_to_its_supporters() -> None:
    roof, ground = get_two_levels().floors
    ballot = open_ballot(roof.world, roof.duties, SIMPLE)
    instruction = {"kind": "instruct", "parent": roof.id, "ballot": ballot}
    decide(ground.world, ground.people, {**instruction, "split": [[1, 1, "yes"]]})
    decide(ground.world, ground.people, {**instruction, "split": [[1, 2, "yes"], [1, 4, "no"]]})
    # More decisions follow before the instruction is delivered: their epochs are shown too, so that none is hidden.
    decide(ground.world, ground.people, {"kind": "office", "office": "chair", "members": [ground.id]})
    get_two_levels().bring(roof, ground)
    get_two_levels().tells(roof, ballot)
    get_two_levels().count(0, ballot)
    trace = get_two_levels().trace(ballot)
    _, below = require_valid_trace(trace).steps
    assert below.word is not None
    assert [(str(share), choice) for share, choice in below.word.parts] == [("1/2", "yes"), ("1/4", "no")]
    assert below.decided is None
    first, *rest = trace.legs[1].epochs
    assert len(rest) == 1
    assert not first[1]
    assert get_refusal_rule(trace, lambda legs: legs[1]["epochs"].pop(0)) == "trace-seat"
    assert get_refusal_rule(trace, lambda legs: legs[1]["epochs"][1].__setitem__(1, b"")) == "trace-epochs"


def test_an_instruction_by_twins_is_traced_to_each_mover() -> None:
    roof, ground = get_two_levels().floors
    ballot = open_ballot(roof.world, roof.duties, SIMPLE)
    effect = {"kind": "instruct", "parent": roof.id, "ballot": ballot, "split": [[1, 1, "yes"]]}
    heads = tuple(ground.world.council.heads())
    twins = [ground.world.move(who, effect, deps=heads) for who in ground.people[:2]]
    assert ground.world.epoch() is not None
    get_two_levels().bring(roof, ground)
    get_two_levels().tells(roof, ballot)
    get_two_levels().count(0, ballot)
    traced = [require_valid_trace(get_two_levels().trace(ballot, index)).own for index in (0, 1)]
    assert [own and own.id for own in traced] == twins


def test_a_council_without_an_instruction_has_no_leg_in_a_trace() -> None:
    roof, ground = get_two_levels().floors
    ballot = open_ballot(roof.world, roof.duties, SIMPLE)
    get_two_levels().count(0, ballot)
    council = roof.world.council
    leg = build_first_leg(council, roof.load, council.ballot_box.ballots[ballot])
    assert isinstance(leg, TraceLeg)
    step = verify_leg(None, leg)
    assert isinstance(step, TraceStep)
    heard = list(roof.heard(step))
    assert len(heard) == 3
    assert broken_rule(build_next_leg(ground.world.council, ground.load, step, heard)) == "trace-seat"


def test_a_parents_motion_is_traced_to_the_assenting_delegate() -> None:
    built = CouncilChain(ChainLevel("north"), ChainLevel("east"), ChainLevel("south"))
    north, east, south = built.floors
    ballot = open_ballot(north.world, north.duties, SIMPLE)
    effect = {"kind": "instruct", "parent": north.id, "ballot": ballot, "split": [[1, 1, "no"]]}
    motion = east.world.move(east.people[0], effect)
    spoken = east.world.assent(south.people[1], motion, device=5)
    east.world.assent(east.people[1], motion)
    assert east.world.epoch() is not None
    built.bring(north, east)
    built.tells(north, ballot)
    built.count(0, ballot)
    trace = built.trace(ballot, 1)
    verified = require_valid_trace(trace)
    assert spoken in verified.steps[1].voices
    word = verified.steps[2].word
    assert word is not None
    assert (word.parts, word.delegate) == ((), south.people[1].key)
    # The motion proposed to vote no, so a text that she said yes would read as if she had opposed it.
    assert (
        "The delegate of The south supported that answer (no), with a mandate"
        in describe_trace(summarize_trace(verified), mine=False)[2]
    )
    # Instructions to a seat apply only to ballots. A motion counts only assents.
    assert get_refusal_rule(trace, lambda legs: legs[2].__setitem__("spoken", None)) == "trace-seat"


# --- teller changes --------------------------------------------------------------------------------------


def test_trace_must_contain_the_epochs_that_change_tellers() -> None:
    built = CouncilChain(ChainLevel("weir"), ChainLevel("lock"))
    weir, lock = built.floors
    inn = Teller("inn")
    decide(weir.world, weir.people, {"kind": "tellers", **new_tellers(weir.world.council, inn).data()})
    weir.world.tellers = (inn,)
    # The members of the child council replace their tellers without the tellers' signatures.
    council, barn = lock.world.council, Teller("barn")
    record = council.compose_replacement(new_tellers(council, barn))
    assert not isinstance(record, Refusal)
    signed = [(person.device(), sign_replacement(person.device_seed(), record.digest)) for person in lock.people]
    lock.world.insert(build_epoch_operation(council, record, signed, lock.people[0].device_seed()))
    lock.world.tellers = (barn,)
    ballot = open_ballot(weir.world, weir.duties, SIMPLE)
    ben = lock.people[1]
    weir.world.say(ben, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "yes"}, (ballot,), device=5)
    built.count(0, ballot)
    decide(lock.world, lock.people, build_mandate(lock.world, weir.world, ben))
    trace = built.trace(ballot)
    above, below = require_valid_trace(trace).steps
    assert [link.by_members for link in above.line.links] == [False, False]
    assert [link.by_members for link in below.line.links] == [False, False, True, False]
    assert get_refusal_rule(trace, lambda legs: legs[0]["epochs"].clear()) == "trace-tellers"
    assert get_refusal_rule(trace, lambda legs: legs[1]["epochs"].pop(0)) == "seat-order"
    assert get_refusal_rule(trace, lambda legs: legs[1]["epochs"].pop(1)) == "seat-signatures"


# --- what is refused ----------------------------------------------------------------------------------------


def get_refusal_rule(trace: Trace, change: Callable[[list[Any]], object]) -> str:
    """Return the rule by which `trace` is refused after `change` has altered it.

    change: receives the trace's legs, one for each council, as plain data.
    """
    value = decode(trace.encode(), 1 << 20)
    change(value["legs"])
    return broken_rule(verify_trace(msgspec.convert(value, Trace, strict=True, builtin_types=(bytes,))))


def change_first_ballot(**fields: Any) -> Callable[[list[Any]], object]:
    """Return a function that sets these fields of the ballot in a trace's first leg."""
    return lambda legs: legs[0]["ballot"].update(fields)


def test_an_invalid_trace_is_refused() -> None:
    _, _, trace = get_three_levels()
    value = decode(trace.encode(), 1 << 20)
    for change, rule in (
        ({"version": 2}, "trace-version"),
        ({"sort": "folkmoot certificate"}, "trace"),
        ({"legs": []}, "trace"),
        ({"legs": value["legs"] * 6}, "trace"),
        ({"more": 1}, "trace"),
    ):
        with pytest.raises(Malformed) as caught:
            read_trace(encode({**value, **change}))
        assert caught.value.rule == rule
    with pytest.raises(Malformed, match="not a trace"):
        read_trace(encode([1]))


def test_trace_with_an_altered_ballot_is_refused() -> None:
    built, _, trace = get_three_levels()
    shown = trace.legs[0].ballot
    below = trace.legs[1].ballot
    assert shown is not None
    assert below is not None
    fields = decode(shown.record, 1 << 17)
    rows = [list(row) for row in shown.counted]
    few = pack_signatures(0, [(teller.key, bytes(64)) for teller in built.floors[0].world.tellers])
    for change, rule in (
        (change_first_ballot(record=b"\xff"), "cbor"),
        (change_first_ballot(record=encode({**fields, "outcome": "extended"})), "trace-decision"),
        (change_first_ballot(record=encode({**fields, "voted": 3})), "trace-signatures"),
        (change_first_ballot(record=encode({**fields, "council": seed("x")})), "trace-tellers"),
        (change_first_ballot(record=below.record), "trace-tellers"),
        (change_first_ballot(signatures=few), "trace-signatures"),
        (change_first_ballot(signatures=b""), "cbor"),
        (change_first_ballot(counted=rows[1:]), "trace-counted"),
        (change_first_ballot(opening=below.opening), "trace-opening"),
        (lambda legs: legs[0].update(ballot=None), "trace-ballot"),
        (lambda legs: legs[1].update(ballot=None), "trace-ballot"),
    ):
        assert get_refusal_rule(trace, change) == rule


def test_trace_with_an_altered_leg_is_refused() -> None:
    _, _, trace = get_three_levels()
    other = get_two_levels().floors[1]
    signed = decode(trace.encode(), 1 << 20)["legs"][1]["epochs"][-1]
    for change, rule in (
        (lambda legs: legs[0].update(founding=b""), "cbor"),
        (lambda legs: legs[0].update(founding=trace.own), "seat-founding"),
        (lambda legs: legs.pop(1), "trace-seat"),
        (lambda legs: legs[1].update(epochs=[]), "trace-seat"),
        (lambda legs: legs[1].update(epochs=[[signed[0], b"", None]]), "trace-epochs"),
        (lambda legs: legs[0].update(spoken=trace.own), "trace-seat"),
        (lambda legs: legs[1].update(spoken=trace.own), "trace-voice"),
        (lambda legs: legs[1].update(spoken=b""), "cbor"),
        (lambda legs: legs[1].update(ballot=legs[2]["ballot"]), "trace-tellers"),
    ):
        assert get_refusal_rule(trace, change) == rule
    own = other.load(other.world.council.heads()[0]).encode()
    assert broken_rule(verify_trace(Trace(1, TRACE_FORMAT, trace.legs, own))) == "trace-voice"


def test_ballot_other_than_the_deciding_one_is_refused() -> None:
    built, _, trace = get_three_levels()
    base = built.floors[2]
    other = open_ballot(base.world, base.duties, SIMPLE)
    for person in base.people:
        cast_in_ballot(base.world, other, person, "yes")
    run_tellers(base.world, base.duties, 1000)
    leg = build_first_leg(base.world.council, base.load, base.world.council.ballot_box.ballots[other])
    assert isinstance(leg, TraceLeg)
    assert leg.ballot is not None
    fake = msgspec.to_builtins(leg.ballot, builtin_types=(bytes,))
    assert get_refusal_rule(trace, lambda legs: legs[2].update(ballot=fake)) == "trace-ballot"


def test_an_instruction_is_shown_with_all_epochs_after_it() -> None:
    """Otherwise a council's tellers could report one instruction to the parent, and show their members another."""
    built = CouncilChain(ChainLevel("hill"), ChainLevel("dale"))
    hill, dale = built.floors
    ballot = open_ballot(hill.world, hill.duties, SIMPLE)
    instruction = {"kind": "instruct", "parent": hill.id, "ballot": ballot}
    decide(dale.world, dale.people, {**instruction, "split": [[1, 1, "yes"]]})
    before = dale.world.council.branch.links[-1]
    decide(dale.world, dale.people, {"kind": "office", "office": "chair", "members": [dale.id]})
    decide(dale.world, dale.people, {"kind": "office", "office": "clerk", "members": [dale.id]})
    built.bring(hill, dale)
    built.tells(hill, ballot)
    built.count(0, ballot)
    trace = built.trace(ballot)
    assert len(trace.legs[1].epochs) == 3
    record, seal, _ = (*dale.load(before.operation).parts(), None)

    def hide(legs: list[Any]) -> None:
        legs[1]["epochs"] = [[record, seal, None], legs[1]["epochs"][2]]

    assert get_refusal_rule(trace, hide) == "trace-epochs"
    assert get_refusal_rule(trace, lambda legs: legs[1]["epochs"].pop(1)) == "trace-epochs"


def test_a_delegate_without_a_mandate_is_refused() -> None:
    built = CouncilChain(ChainLevel("elm"), ChainLevel("oak"))
    elm, oak = built.floors
    ballot = open_ballot(elm.world, elm.duties, SIMPLE)
    ben = oak.people[1]
    elm.world.say(ben, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "yes"}, (ballot,), device=5)
    built.count(0, ballot)
    trace = built.trace(ballot)
    elsewhere = build_mandate(oak.world, get_two_levels().floors[0].world, ben)
    for effects in ([], [elsewhere], [build_mandate(oak.world, elm.world, oak.people[2])], [{"kind": "mandate"}]):
        forged = forge_epoch(oak.world, effects).data
        said = [[forged, pack_seals(forged, *oak.world.tellers), None]]
        assert get_refusal_rule(trace, lambda legs, said=said: legs[1].update(epochs=said)) == "trace-mandate"  # type: ignore[misc]  # bound per iteration


def test_missing_or_invalid_instruction_is_refused() -> None:
    """Dishonest tellers may sign any instruction. A trace is refused wherever the parent would refuse it."""
    built = CouncilChain(ChainLevel("ash"), ChainLevel("fir"))
    ash, fir = built.floors
    ballot = built.decide()[0]
    trace = built.trace(ballot)
    (leg,) = trace.legs[1:]
    step = verify_leg(None, trace.legs[0])
    assert isinstance(step, TraceStep)
    for effects in ([], [{"kind": "instruct", "parent": ash.id, "ballot": ballot, "allowed": ["yes"]}]):
        forged = forge_epoch(fir.world, effects)
        voices: dict[bytes, tuple[bytes, int]] = {digest(encode([ash.seat, forged.digest])): (ash.seat, forged.number)}
        lied = msgspec.structs.replace(leg, epochs=[(forged.data, pack_seals(forged.data, *fir.world.tellers), None)])
        assert broken_rule(verify_leg(replace(step, voices=voices), lied)) == "trace-seat"
