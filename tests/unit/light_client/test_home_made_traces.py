"""Tests of traces in which every signature is valid, and a sole teller has signed something that does not fit."""

import pytest
from msgspec.structs import replace

from folkmoot_protocol.ids import digest
from folkmoot_protocol.light_client.trace import read_trace, verify_trace
from folkmoot_protocol.light_client.trace_leg import read_traced_council
from tests.support.councils.small_councils import broken_rule
from tests.support.federations.federations import pack_seals
from tests.support.federations.home_made_traces import build_home_made_trace
from tests.support.federations.made_up_traces import HER_TELLER, make_up_epoch


def verify_edited(part, change, **options):
    """Verify a trace in which `change` has altered the part with this name before it was signed."""
    data = build_home_made_trace(lambda name, value: change(value) if name == part else value, **options)
    return verify_trace(read_trace(data))


def test_epochs_before_the_instruction_are_allowed():
    _, below = verify_trace(read_trace(build_home_made_trace())).steps
    assert [epoch.fields.number for epoch in below.line.epochs] == [1, 2, 3]
    assert below.word.number == 3
    assert [link.number for link in below.history] == [0, 1, 2, 3]


@pytest.mark.parametrize(("column", "value"), [(0, bytes(32)), (2, 2)], ids=["digest", "number"])
def test_the_parent_must_have_counted_this_very_epoch(column, value):
    def change(counted):
        counted[0][column] = value
        return counted

    assert broken_rule(verify_edited("counted", change)) == "trace-seat"


def test_only_ids_count_as_assents():
    trace = verify_edited("effect", lambda effect: effect | {"assents": [[], 1, bytes(32)]})
    assert list(trace.steps[1].voices) == [bytes(32)]


def test_a_name_that_is_not_text_is_reported_as_text():
    def change(header):
        *_, body, _ = header
        body["charter"]["name"] = 7
        return header

    assert "7" in verify_edited("founding", change).steps[1].line.name


def test_only_the_next_epoch_confirms_an_unsigned_one():
    leg, _ = read_trace(build_home_made_trace()).legs
    council = read_traced_council(leg).council
    unsigned = make_up_epoch(council, 1, council, [])

    def confirm(number, previous):
        record = make_up_epoch(council, number, previous, [])
        epochs = [(unsigned, b"", None), (record, pack_seals(record, HER_TELLER), None)]
        return read_traced_council(replace(leg, epochs=epochs))

    assert len(confirm(2, digest(unsigned)).epochs) == 2
    assert broken_rule(confirm(3, digest(unsigned))) == "trace-epochs"
    assert broken_rule(confirm(2, bytes(32))) == "trace-epochs"


def test_a_signed_epoch_must_follow_the_one_before_it():
    leg, _ = read_trace(build_home_made_trace()).legs
    council = read_traced_council(leg).council
    first = make_up_epoch(council, 1, council, [])
    for second, rule in ((first, "seat-known"), (make_up_epoch(council, 2, bytes(32), []), "seat-conflict")):
        epochs = [(record, pack_seals(record, HER_TELLER), None) for record in (first, second)]
        assert broken_rule(read_traced_council(replace(leg, epochs=epochs))) == rule


@pytest.mark.parametrize(("by_delegate", "rule"), [(False, "trace-seat"), (True, "trace-mandate")])
def test_an_effect_of_another_kind_is_neither_an_instruction_nor_a_mandate(by_delegate, rule):
    refusal = verify_edited("effect", lambda effect: effect | {"kind": "lapsed"}, by_delegate=by_delegate)
    assert broken_rule(refusal) == rule
