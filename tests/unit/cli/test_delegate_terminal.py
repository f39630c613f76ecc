"""Tests of what a delegate sees before signing, and of signing with a key in `ssh-agent`."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from folkmoot.engine.home.ssh_agent import format_fingerprint, list_identities
from folkmoot.views.schemas.votes import SecrecyAnswer
from folkmoot_protocol.ids import parse_did_key
from tests.support.nodes.homes import PASSPHRASE, run_in_thread
from tests.support.nodes.two_computers import WAIT, TwoComputers, start_two_computers, wait_until
from tests.support.services.ssh_agents import imitate_card, needs_agent, run_agent
from tests.walkthroughs.terminal import Step, Terminal

pytestmark = [pytest.mark.xdist_group("delegate-terminal"), pytest.mark.long]


@pytest.fixture
def valley(tmp_path: Path, request: pytest.FixtureRequest) -> Iterator[TwoComputers]:
    with start_two_computers(tmp_path, *getattr(request, "param", ())) as valley:
        yield valley


@pytest.mark.parametrize("valley", [("--rules", "folkmoot/8")], indirect=True, ids=["answers are advice"])
def test_a_vote_against_the_instruction_is_asked_at_a_terminal_and_refused_to_scripts(
    valley: TwoComputers, real_time_moot
) -> None:
    plan = valley.mill.moot("--as", "ben", "mandate", "give", "me", "--for", "30d", "--dry-run", "--json")
    assert [one["kind"] for one in plan.json["operations"]] == ["motion.move"]
    valley.mandate("ben")
    valley.asks("A ferry?", runs="1h")
    cast = ("-c", "The valley", "ballot", "cast", "A ferry")
    free = valley.sign("ben", *cast, "yes", "--json").json
    assert (free["instructed"], free["counts"]) == (None, True)
    terminal = Terminal(valley.mill.path, {"ana": PASSPHRASE, "ben": PASSPHRASE}, warm=real_time_moot)
    assert "moot vote 'A ferry?' CHOICE\n" in terminal.run(Step("moot --as ana show 'A ferry' -c valley"))
    terminal.run(Step("moot --as ana vote ferry no -c valley"))
    assert "You are:  ana, member\nQuestion: A ferry? (The valley)" in terminal.screen
    plan = valley.mill.moot("--as", "cleo", "mandate", "instruct", "A ferry", "no", "--wait", "--dry-run", "--json")
    assert [one["kind"] for one in plan.json["operations"]] == ["motion.assent"]
    valley.sign("cleo", "mandate", "instruct", "A ferry", "no", *WAIT)

    terminal.run(Step("moot --as ben -c valley ballot cast 'A ferry' yes", ["Vote anyway? [y/N]: n"]), 1)
    assert terminal.screen.startswith(
        "Council:  The valley\nYou are:  ben, delegate of Mill\nQuestion: A ferry?\nAnswer:   yes\n"
        "Mill has instructed you to vote no. Your answer will not count"
    )
    assert "passphrase" not in terminal.screen
    assert "does not count: Mill has instructed" in valley.mill.moot("--as", "ben", *cast, "yes", "--dry-run").out
    for choice, counts in (("yes", False), ("no", True)):
        planned = valley.mill.moot("--as", "ben", *cast, choice, "--dry-run", "--json").json
        assert (planned["counts"], planned["instructed"]) == (counts, "no")
        assert planned["operations"][0]["values"]["ballot"] == free["ballot"]
    terminal.run(Step("moot --as ben vote 'A ferry' yes -c mill", ["Sign this? [y/N]: n"]), 1)
    assert "You are:  ben, member" in terminal.screen

    valley.sign("ana", "ballot", "open", "Sell to the ferry company?", "--in", "30d", "-c", "mill", *WAIT)
    partial = ("ballot", "cast", "ferry", "yes")
    refusal = valley.no("ben", *partial)
    assert all(part in refusal for part in ("'A ferry?'", "in The valley", "ferry company?'", "in Mill"))
    own = valley.sign("ben", "ballot", "cast", "Sell to the ferry company?", "yes", "--json").json["ballot"]
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("MOOT_COUNCIL", "mill")
        assert "matches several" in valley.no("ben", *partial)
        for words in ((*partial, "-c", "mill"), ("-c", "mill", *partial)):
            named = valley.no("ben", *words)
            assert f"ballot cast {own[:15]} yes" in named
            assert named.count("'A ferry?'") == 1

    against = valley.moot("ben", *cast, "yes", "--json", "--json-errors")
    assert (against.code, against.out) == (1, "")
    assert '"overridden"' in against.err
    following = valley.sign("ben", *cast, "no", "--json").json
    assert (following["revision"], following["instructed"], following["counts"]) == (1, "no", True)

    valley.decide("mandate", "instruct", "A ferry", "--allow", "no", "--allow", "abstain")
    assert [valley.moot("ben", *cast, one, "--json").code for one in ("abstain", "yes")] == [0, 1]

    ballot = valley.asks("Which paint?", "--option", "Red", "--option", "Blue", "--option", "Green", runs="1h")
    valley.sign("ana", "mandate", "instruct", "Which paint", "Red, Blue")
    assert "One of us answered. Our advice: Red" in terminal.run(Step("moot -c valley ballot show 'Which paint'"))
    valley.sign("cleo", "mandate", "instruct", "Which paint", "Red, Green")
    advice = "Advice: 2 of us answered. Our advice: Red."
    assert advice in terminal.run(Step("moot -c valley ballot show 'Which paint'"))
    shown = terminal.run(Step("moot --as ben vote 'Which paint'", ["Your vote: "]))
    assert f"{advice}\nHow many chose each: Red 2, Blue 1, Green 1\n" in shown
    assert "You voted for Mill in 'Which paint?': Red" in shown
    valley.sign("ben", "-c", "The valley", "ballot", "cast", "Which paint", "Blue")
    for command in (("mandate", "check"), ("show", ballot)):
        assert f"{advice} ben voted for Blue." in valley.look(*command, "-c", "mill")


@needs_agent
def test_a_member_and_delegate_signs_with_the_agent(
    valley: TwoComputers, monkeypatch: pytest.MonkeyPatch, real_time_moot
) -> None:
    def run_as_ben(*words: str) -> str:
        done = valley.mill.moot("--as", "ben", *words)
        return done.err if done.code else "signed"

    with run_agent(monkeypatch) as agent:
        file = agent.create_key("token")
        with imitate_card(max_bytes=476):
            for words in (("device", "agent", file, "-c", "mill"), ("mandate", "stand", "--ssh-key", file)):
                assert "cannot sign long messages" in valley.no("ben", *words)
        plan = valley.mill.moot("--as", "ben", "device", "agent", file, "-c", "mill", "--dry-run").out
        assert not list(valley.mill.config.keys_dir.glob("*.agent"))
        device = valley.sign("ben", "device", "agent", file, "-c", "mill", *WAIT, "--json").json["device"]
        assert f"device: {device} ({format_fingerprint(list_identities()[0].blob)})" in plan
        assert f"{device} (ssh-agent)" in valley.look("device", "list", "ben", "-c", "mill")
        assert "already used in Mill" in valley.no("ana", "device", "agent", file, "-c", "mill")
        propose = ("propose", "Soup", "--text", "Hot.", "-c", "mill")
        assert run_as_ben(*propose) == "signed"
        valley.decide("motion", "charter", "--secret-votes", "-c", "mill")
        secrecy = f"/v1/councils/{valley.mill.moot('council', 'show', '-c', 'mill', '--json').json['council']}/secrecy"
        wait_until(valley.mill, lambda: valley.mill.client().get(secrecy, SecrecyAnswer).ready)
        valley.sign("ana", "ballot", "open", "Hush?", "--secret", "--in", "30d", "-c", "mill", *WAIT)
        assert run_as_ben("ballot", "cast", "Hush", "yes", "-c", "mill", *WAIT) == "signed"
        assert "no terminal" in run_as_ben("leave", "-c", "mill")

        offer = valley.sign("ben", "mandate", "stand", "--ssh-key", "token", "--json").json["offer"]
        valley.decide("mandate", "give", offer, "--for", "30d")
        valley.heard()
        valley.asks("A ferry?", runs="1h")
        cast = Step("moot --as ben ballot cast 'A ferry' yes -c valley", ["Sign this? [y/N]: y"])
        assert "Sign this? [y/N]: y\nYou voted" in Terminal(valley.mill.path, {}, warm=real_time_moot).run(cast)
        wait_until(
            valley.above,
            lambda: "voted yes" in valley.look("ballot", "show", "A ferry", "-c", "valley", at=valley.above),
        )
        renewal = valley.sign("ben", "mandate", "give", "me", "--for", "40d", "--json").json
        assert renewal["effect"]["delegates"][0]["device"] == parse_did_key(device).hex()

        agent.run_ssh_add("-x")
        assert "ssh-agent is locked" in run_as_ben(*propose)
        assert "ssh-agent is locked" in valley.no("ben", "ballot", "cast", "A ferry", "no", "-c", "The valley")
        terminal = Terminal(valley.mill.path, {"ben": PASSPHRASE}, warm=real_time_moot)
        assert "your key file signs instead" in terminal.run(Step("moot --as ben comment Soup --text Yes -c mill"))
        valley.sign("ben", "device", "revoke", device, "-c", "mill", "--drop", *WAIT)
        assert "no terminal" in run_as_ben(*propose)


@needs_agent
def test_a_revoked_key_stops_signing_at_once_but_only_in_that_council(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    with run_agent(monkeypatch) as agent:
        file = agent.create_key("token")
        with run_in_thread(tmp_path / "home") as running:
            home = running.home
            home.person("ana")
            for council in ("Mill", "Barn"):
                home.sign("council", "found", "--name", council, "--people", "3")
                device = home.sign("device", "agent", file, "-c", council, *WAIT, "--json").json["device"]
        # With the node stopped, no epoch records the revocation.
        offline = ("--offline", str(tmp_path / "slip"))
        home.sign("device", "revoke", device, "-c", "Mill", *offline)
        propose = ("propose", "Soup", "--text", "Hot.", *offline)
        assert "no terminal" in home.moot(*propose, "-c", "Mill").err
        assert home.moot(*propose, "-c", "Barn").code == 0
        assert "You have revoked this key" in home.moot("device", "agent", file, "-c", "Mill", *offline).err
