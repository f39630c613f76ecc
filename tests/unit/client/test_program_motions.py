"""Programs support motions with the checks of the commands, and sign nothing in vain."""

import ast
from contextlib import contextmanager
from datetime import timedelta
from pathlib import Path

import pytest

import folkmoot
from folkmoot import Refused
from folkmoot.testing import people
from folkmoot.views.schemas import OperationAnswer

QUICK = {"durations": {"notice": 0, "discussion": 0, "grace": 1}}
FEDERATING = {"Join", "Mandated", "SeatChild", "Instruct", "Recall"}


def list_builders(folder, effects):
    """Return the names of the modules in a folder of node/ that build one of these effects."""
    return {
        path.stem
        for path in (Path(folkmoot.__file__).parent / folder).rglob("*.py")
        if any(effect in path.read_text() for effect in effects)  # avoids parsing most files
        for call in ast.walk(ast.parse(path.read_text()))
        if isinstance(call, ast.Call) and getattr(call.func, "id", getattr(call.func, "attr", "")) in effects
    }


@pytest.mark.slow
def test_commands_and_demonstrations_leave_effects_to_the_client():
    assert all(list_builders("client", {effect}) for effect in {*FEDERATING, "Admit", "Adopt"})
    assert not list_builders("cli", {*FEDERATING, "Admit", "Adopt"})
    assert not list_builders("runtime/demo", FEDERATING)
    # These write a history with past dates, or play a phone. No program can do either.
    assert list_builders("runtime/demo", {"Admit", "Adopt"}) <= {"mill_street", "street_topics", "hosted_phone"}


@contextmanager
def signs_nothing(program):
    def list_signed():
        kinds = ("motion.", "comment.", "seat.apply")
        return [one.id for one in program.get("/operations", list[OperationAnswer]) if one.kind.startswith(kinds)]

    before = list_signed()
    yield
    assert list_signed() == before


def get_rule(method, *args, **options):
    """Return the rule by which a program's method refuses without signing."""
    with signs_nothing(method.__self__), pytest.raises(Refused) as caught:
        method(*args, **options)
    assert " --" not in caught.value.message
    return caught.value.rule


@pytest.mark.slow
@pytest.mark.usefixtures("preloaded_commands")
def test_a_commune_federates_instructs_and_recalls_without_a_useless_signature():
    with people("ana", "ben", "cleo") as (ana, ben, cleo):
        mill, barn = (ana.found(name, ben, cleo, template="working-group", **QUICK) for name in ("Mill", "Barn"))
        valley = ana.found("Valley", template="federation", **QUICK)
        founder, (first, second, late) = ana.at(valley), (one.at(mill) for one in (ana, ben, cleo))
        way, offer, other = founder.invite_councils(), ben.stand(mill, valley), cleo.stand(barn, valley)

        assert get_rule(founder.federate, way) == "seat-self"
        assert get_rule(first.federate, way, reason=7) == "field"
        assert get_rule(first.mandate, offer) == "mandate-early"
        assert get_rule(first.mandate, ben) == "parent-unknown"
        assert get_rule(first.mandate, 7) == get_rule(first.recall, first, valley) == "field"
        joining = first.federate(way, reason="For the ferry.")
        assert first.get(f"/motions/{joining}")["reason"] == "For the ferry."
        assert get_rule(first.mandate, offer, offer) == "delegate-twice"
        assert get_rule(first.mandate, other) == "delegate-elsewhere"
        assert get_rule(first.mandate, offer, term=timedelta(0)) == "mandate-term"
        chosen = first.mandate(ben, term="90d")
        assert get_rule(second.assent, chosen) == get_rule(second.mandate, offer) == "mandate-early"
        second.wait_for(second.assent(joining, reason="Mine sank."), second.mandate(offer))
        assert [one["text"] for one in first.get(f"/motions/{joining}")["comments"]] == ["Mine sank."]
        with signs_nothing(late):
            assert late.federate(way, reason="Me too.") == joining
            assert late.mandate(ben) == late.mandate(offer, term="90d") == late.assent(chosen) == chosen

        for member in ana.at(barn), ben.at(barn):
            member.federate(way)
            member.mandate(other)
        assert get_rule(founder.seat, "Mill", barn)
        seats = founder.seat(mill, barn, mill)
        founder.wait_for(*seats)
        with signs_nothing(founder):
            assert founder.seat(barn, mill) == seats[1:]

        ballot = ben.at(valley).open_ballot("Which colours?", options=["Red", "Green"], rule="approval", lasts="1d")
        assert get_rule(first.instruct, ballot, ["Blue"]) == get_rule(first.endorse, ballot, "maybe") == "choice"
        red = first.instruct(ballot, "Red", once="colour")
        both = first.instruct(ballot, ["Green", "Red"])
        assert first.get(f"/motions/{red}")["yes"] == 0
        totals = first.get(f"/totals/{ballot}")
        assert (totals["answered"], totals["words"], totals["bound"]) == (1, "Red, Green", False)
        second.wait_for(second.instruct(ballot, "Red, Green"))
        with signs_nothing(late):
            assert ana.at(mill).instruct(ballot, "Red", once="colour") == red
            assert late.instruct(ballot, ["Red", "Green"]) == both

        assert get_rule(first.recall, cleo.id, valley) == "delegate-unknown"
        recall = first.recall(ben, valley)
        late.wait_for(late.recall(ben.id, valley))
        with signs_nothing(second):
            assert second.recall(ben.id, valley) == recall
        assert get_rule(first.mandate, offer) == "offer"
