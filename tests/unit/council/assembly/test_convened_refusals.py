"""Tests of what has no effect at an assembly that was called with `assembly.convene`, and of changes of the rules."""

from typing import Any

import pytest

from folkmoot_protocol.council.assembly.elections import ELECTION_RULE
from tests.support.assemblies.assembly_evenings import BEGINS, DAY, AssemblyEvening
from tests.support.assemblies.convened_evenings import OFFICE, ConvenedEvening

WRITES = "-30 10:00 Eve writes rules"


def begin_convened() -> ConvenedEvening:
    """Return an assembly of a council with shares, in which a discharge and an election are open."""
    story = [
        WRITES, "-21 18:00 Ana calls discharge=ordinary!Ana board=election,2", "-3 10:00 Ana gives Ben", "-3 10:00 Cleo gives Ana",
        "0 20:04 Gil opens discharge 5", "0 20:04 Gil opens board 5 Dov/Eve/Finn/nobody",
    ]  # fmt: skip
    evening = ConvenedEvening(story, ends=False, shares=1)
    evening.run(1)
    return evening


def attempt_call(evening: AssemblyEvening, kind: str, item: Any) -> str | None:
    body = {"epoch": evening.get_epoch("Ana"), "begins": BEGINS + 30 * DAY, "chairs": [evening.member["Ana"]]}
    return evening.attempt("Ana", kind, {**body, "titles": [0], "items": [item]}, texts=("One",))


def check_calls(evening: ConvenedEvening) -> None:
    ana, ben = evening.member["Ana"], evening.member["Ben"]
    question, choice = {"how": "ordinary"}, {"how": "irv/1"}
    text = {**question, "version": evening.texts["rules"][0]}
    election = {"how": ELECTION_RULE, "office": OFFICE, "seats": 1}
    nulls = dict.fromkeys(("version", "open", "office", "seats", "ends", "barred"))
    items: dict[str | None, list[dict[str, Any]]] = {
        None: [
            question | nulls, question | {"barred": [ben, ana], "open": False}, choice, text | {"open": True},
            election | {"seats": 99, "ends": [ana]},
        ],
        "call-item": [
            {"how": "most"}, question | {"open": True}, question | {"seats": 1}, question | {"ends": [ana]},
            {"how": "owners", "barred": [ana]}, {"how": "both", "barred": [ana]},
            text | {"barred": [ana]}, text | {"office": OFFICE}, text | {"seats": 1}, text | choice,
            choice | {"seats": 2}, choice | {"barred": [ana]}, choice | {"open": True},
            election | {"seats": None}, election | choice, election | question, election | {"office": " "},
            election | {"barred": [ana]}, election | {"open": True},
        ],
        "call-people": [
            question | {"barred": [ana, ana]}, question | {"barred": [bytes(32)]},
            election | {"ends": [ana, ana]}, election | {"ends": [bytes(32)]},
        ],
    }  # fmt: skip
    for rule, cases in items.items():
        for item in cases:
            assert attempt_call(evening, "assembly.convene", item) == rule, item
    assert attempt_call(evening, "assembly.call", ["ordinary", None, None, False]) == "call-rules"


def check_openings(evening: ConvenedEvening) -> None:
    body, needs = evening.prepare_opening(evening.now, "board", "5", "Dov/Eve/Finn/nobody")
    question, effect = body["question"], body["effect"]
    dov, eve, finn, _ = effect["candidates"]
    for rule, changed in [
        ("item-question", {"question": question | {"settings": {}}}),
        ("item-question", {"question": question | {"settings": {"status_quo": 0}}}),
        ("item-question", {"question": question | {"settings": {"status_quo": 3, "threshold": ["at_least", 1, 8]}}}),
        ("item-question", {"effect": effect | {"candidates": [dov, None, eve, None]}}),
        ("item-question", {"effect": effect | {"candidates": [None, dov, eve, finn]}}),
        ("item-seats", {"question": question | {"seats": 3}}),
        (None, {"question": question | {"seats": 1}}),
    ]:
        assert evening.attempt("Gil", "assembly.open", body | changed, *needs, texts=("board",)) == rule, changed


def check_votes(evening: ConvenedEvening) -> None:
    board, discharge = evening.votes["board"][0], evening.votes["discharge"][0]
    for who, choice, rule in [
        ("Ana", [[0], [1], [3], [2]], "cast-election"), ("Ana", [[0], [3], [1], [2]], "cast-election"), ("Ana", [[0], [3]], "cast-election"),
        ("Ana", [[0, 3], [1, 2]], "cast-election"), ("Ana", [[0]], "cast-election"), ("Ana", [[3]], "cast-election"),
        ("Ana", [[0], [1, 2], [3]], "cast-election"), ("Ana", [[0, 1, 2], [3]], None), ("Ben", [[3], [2, 1, 0]], None),
        ("Cleo", [[2, 0], [3], [1]], None), ("Dov", [], None),
    ]:  # fmt: skip
        assert evening.attempt(who, "ballot.cast", {"ballot": board, "revision": 0, "choice": choice}, board) == rule
    gives = evening.council.assemblies[evening.call].proxies.kept
    for choice, rule in [("yes", "cast-barred"), ("no", "cast-barred"), ("abstain", None)]:
        cast = {"ballot": discharge, "revision": 0, "choice": choice}
        assert evening.attempt("Ana", "ballot.cast", cast, discharge) == rule
        assert evening.attempt("Ana", "proxy.cast", {**cast, "for": evening.member["Cleo"]}, discharge, *gives) == rule
        assert evening.attempt("Ben", "proxy.cast", {**cast, "for": evening.member["Ana"]}, discharge, *gives) == rule


def check_refusals(evening: ConvenedEvening) -> None:
    """Sign calls, openings and votes that each break one rule, and others that break none."""
    check_calls(evening)
    check_openings(evening)
    check_votes(evening)


def test_what_has_no_effect_is_refused_for_its_rule() -> None:
    check_refusals(begin_convened())


def change_rules(evening: AssemblyEvening, version: str) -> None:
    """Let the members move to another version of the rules."""
    charter = evening.council.charter
    changed = {**charter.data(), "rules": [version, *charter.rules[1:]]}
    evening.agree("street", evening.present(), {"kind": "charter", "charter": changed, "replaces": charter.digest()})
    evening.run(10)
    assert evening.council.charter.behaviour.version == version


def hold_older_call() -> AssemblyEvening:
    """Return an assembly that was called before its council moved to the newest rules, and is held afterwards."""
    story = [
        WRITES,
        "-22 10:00 Ben ignores news",
        "-21 18:00 Ana calls money=election house=ordinary:rules chaired by Ana",
    ]
    evening = AssemblyEvening(story, ends=False)
    assert attempt_call(evening, "assembly.convene", {"how": "ordinary"}) == "call-rules"
    evening.run(10)
    change_rules(evening, ConvenedEvening.version)
    evening.happen(
        "-20 10:00 Ben calls barn=ordinary chaired by Ben", "-19 10:00 Ben reads news", "-10 10:00 council adopts rules",
        "0 20:05 Ana opens money 5 Gil/Eve/nobody", "0 20:06 Ana,Ben,Cleo,Dov vote money Eve>Gil", "0 20:20 Ben opens barn 5",
    )  # fmt: skip
    return evening


def test_an_older_call_goes_on_under_its_own_rules_but_a_backdated_one_is_not_confirmed() -> None:
    evening = hold_older_call()
    assert (evening.describe("money"), evening.describe("barn")) == ("Eve", "not called in time")
    assert evening.council.adopted(evening.texts["rules"][0]) is not None
    assert not any("step" in effect for link in evening.council.branch.links for effect in link.effects)
    assert {len(row) for row in evening.council.data()["assemblies"]} == {4}


def return_to_older_rules() -> ConvenedEvening:
    """Return an assembly whose council returns to older rules while an election runs, and then agrees to its text."""
    story = [WRITES, "-22 10:00 council appoints Ana", "-21 18:00 Ana calls board=election house=ordinary:rules", "0 20:05 Ana opens board 5 Eve/nobody"]  # fmt: skip
    evening = ConvenedEvening([*story, "0 20:06 Ana,Ben,Cleo,Dov vote board Eve"], ends=False)
    change_rules(evening, "folkmoot/5")
    evening.happen("0 20:15 Ana opens house 5", "0 20:20 council adopts rules")
    return evening


def test_under_older_rules_a_running_vote_ends_as_it_began_and_no_other_opens() -> None:
    evening = return_to_older_rules()
    assert [*map(evening.describe_all, (OFFICE, "house", "rules"))] == ["Ana Eve", "call-rules", "version 1"]


@pytest.mark.parametrize("kind", [AssemblyEvening, ConvenedEvening])
def test_a_proxy_cannot_name_a_membership_that_a_later_epoch_begins(kind: type[AssemblyEvening]) -> None:
    """Only nodes that have that epoch know whose membership it is, so they would disagree with the others."""
    story = ["-21 18:00 Ana calls roof=ordinary", "-3 10:00 Olga gives Ben", "-2 09:00 Ana opens roof 3665"]
    evening = kind([*story, "-2 10:00 Olga leaves", "-2 11:00 Ben ignores news", "-1 10:00 Olga returns"], ends=False)
    ballot = evening.get_ballot("roof")
    cast = {"ballot": ballot.id, "revision": 0, "choice": "yes", "for": evening.member["Olga"]}
    assert evening.attempt("Ben", "proxy.cast", cast, ballot.id, *ballot.proxies.kept) == "cast-proxy"
    evening.happen("-1 11:00 Ben reads news")
    assert evening.attempt("Ben", "proxy.cast", cast, ballot.id, *ballot.proxies.kept) is None
