"""Test of a council with four tellers, founded and used with `moot` on four computers."""

import contextlib
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from folkmoot.loopback_nodes import QUICK
from folkmoot.views.schemas.ballot_drafts import SHORT_NOTICE
from folkmoot_protocol.ids import format_node_key
from tests.support.harness.clocks import Clock
from tests.support.harness.repetitions import covered_by
from tests.support.nodes.homes import PATIENCE, Home, admit_all, run_in_thread

NAMES = ("ana", "ben", "cleo", "dan")
WAIT = ("--wait", "--seconds", PATIENCE)
SECONDS = ("--seconds", PATIENCE)


def read_json(home: Home, *args: str) -> Any:
    """Run a `moot` command that only reads, and return its JSON output."""
    done = home.moot(*args, "--json")
    assert done.code == 0, done.err
    return done.json


@pytest.fixture
def homes(tmp_path: Path, clock: Clock, monkeypatch: pytest.MonkeyPatch) -> Iterator[dict[str, Home]]:
    # Minutes pass until the deadline, and each round of syncs in them takes real work.
    monkeypatch.setattr("tests.support.nodes.homes.QUICK", replace(QUICK, every=15.0))
    with contextlib.ExitStack() as stack:
        homes = {name: stack.enter_context(run_in_thread(tmp_path / name, clock)).home for name in NAMES}
        for name, home in homes.items():
            home.person(name)
        yield homes


@covered_by(
    "tests/unit/cli/test_four_tellers.py::test_commands_warn_of_tellers_that_are_off_and_name_them",
    "tests/network/test_ballots.py::test_all_nodes_agree_on_one_result_despite_killed_and_lying_tellers",
    "tests/unit/cli/test_teller_profiles.py::test_a_secret_vote_is_counted_while_one_of_three_tellers_is_offline",
)
@pytest.mark.slow
@pytest.mark.long
def test_four_nodes_are_tellers_and_count_a_ballot(homes: dict[str, Home], clock: Clock) -> None:
    ana = homes["ana"]
    nonce = read_json(ana, "council", "nonce")["nonce"]
    offers = [read_json(home, "node", "teller", nonce)["offer"] for home in homes.values()]
    tellers = [word for offer in offers for word in ("--teller", offer)]
    spans = ("--notice", "0", "--discussion", "0", "--grace", "1s")
    size = ("--template", "working-group", "--min", "2", "--reason", "few")
    ana.sign("council", "found", "--name", "Mill", *size, *spans, "--nonce", nonce, *tellers)
    assert read_json(ana, "council", "show")["profile"] == "4"
    ticket = ana.sign("invite", "--uses", "3", "--json").json["ticket"]
    admit_all(homes, ticket)

    options = [word for name in ("Oil", "Wood", "Nothing") for word in ("--option", name)]
    question = ("Which stove?", "--rule", "schulze-winning", *options, "--setting", "status_quo=Nothing")
    opened = homes["dan"].sign("ballot", "open", *question, "--in", "3m", *WAIT, "--json").json
    ballot = opened["ballot"]
    assert (opened["needed"], opened["liars"], len(opened["tellers"])) == (3, 1, 4)
    assert sorted(teller["name"] for teller in opened["tellers"]) == list(NAMES)
    for name, choice in zip(NAMES, ("wood > oil", "wood", "oil > wood", "nothing"), strict=True):
        read_json(homes[name], "ballot", "show", "Which stove?", "--wait", "accepted", *SECONDS)
        homes[name].sign("ballot", "cast", "Which stove?", choice)
    with clock.hurrying():
        looks = [read_json(home, "ballot", "show", ballot, "--wait", "final", *SECONDS) for home in homes.values()]
    results = [answer["result"] for answer in looks]
    assert all(result == results[0] for result in results)
    assert results[0]["elected"] == ["Wood"]
    assert len(results[0]["signatures"]) >= 3
    proofs = []
    for name, home in homes.items():
        file = home.path / "stove.cbor"
        home.moot("certificate", "get", ballot, "--with-casts", "-o", str(file))
        proofs.append(file.read_bytes())
        keys = ",".join(teller["key"] for teller in opened["tellers"])
        verified = home.moot("certificate", "verify", str(file), "--tellers", keys)
        assert verified.code == 0, (name, verified.err)
        assert (
            "4 votes, each signed by its voter's phone or computer, were counted again, with the same result."
            in verified.out
        )
    assert len(set(proofs)) == 1
    shown = homes["ben"].moot("show", "Which stove?", "--details").out
    assert "    this node: accepted" in shown
    assert "    ana's node: accepted" in shown
    assert "Excluded, because they do not beat 'Nothing' by more than 1/2" in shown
    watched = homes["ben"].moot("council", "show").out
    assert "Ballot" not in watched, "it is over"


@pytest.mark.slow
def test_commands_warn_of_tellers_that_are_off_and_name_them(tmp_path: Path, clock: Clock) -> None:
    with run_in_thread(tmp_path / "ana", clock) as (ana, *_):
        ana.person("ana")
        nonce, absent = read_json(ana, "council", "nonce")["nonce"], []
        tellers = ["--teller", read_json(ana, "node", "teller", nonce)["offer"]]
        for name in NAMES[1:]:
            with run_in_thread(tmp_path / name, clock) as (other, node, _):
                tellers += ["--teller", read_json(other, "node", "teller", nonce)["offer"]]
                absent.append(format_node_key(node.service.node))
        terms = ("--min", "1", "--reason", "few", "--notice", "3d", "--nonce", nonce)
        ana.sign("council", "found", "--name", "Mill", *terms, *tellers)
        done = ana.sign("ballot", "open", "Bell", "--in", "3d")
        assert (SHORT_NOTICE in done.err, SHORT_NOTICE in done.out) == (True, False)
        assert read_json(ana, "ballot", "show", "Bell")["warnings"][0].startswith(SHORT_NOTICE)
        assert SHORT_NOTICE not in ana.sign("ballot", "open", "Bench", "--in", "5d").err
        clock.pass_by(660)
        for command in ((), ("doctor",)):
            (line,) = (one for one in ana.moot(*command).out.splitlines() if "A new vote is waiting for" in one)
            assert all(f"…{peer[-8:]}" in line for peer in absent)
