"""Tests of an assembly in the terminal: what cannot be signed because of it, and its minutes and traces."""

import json
from contextlib import closing
from pathlib import Path

import pytest
import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.home.keystore import Keystore
from folkmoot.engine.storage.store import Store
from folkmoot.formats.parsing.dates import today
from folkmoot.runtime.run import read_clock
from folkmoot.views.schemas.pending import TurnAnswer
from folkmoot_protocol.ids import format_operation_id
from tests.support.assemblies.assembly_pages import appoint_proxy
from tests.support.assemblies.small_assemblies import ADA, BEN, CYD, DAY, DOV, MINUTE, AssemblyCouncil
from tests.support.councils.small_councils import Person
from tests.support.federations.federations import decide
from tests.support.nodes.homes import CHEAP, PASSPHRASE, Home, run_in_thread
from tests.support.pages.proof_checker import check_files
from tests.unit.features.test_assembly_rounds import elect
from tests.vectors.council_histories import cast_in_ballot

pytestmark = pytest.mark.slow


def build_home(path: Path, us: AssemblyCouncil) -> Home:
    """Create a data folder with the council's log and Ben's keys."""
    home, seeds = Home(path), iter([BEN.device_seed()])
    keystore = Keystore(home.config.keys_dir, cost=CHEAP, entropy=lambda size: next(seeds, bytes(size)))
    keystore.create("ben", PASSPHRASE.encode(), BEN.seed)
    with closing(Store(home.config.database_path)) as store:
        trio.run(CouncilService(store, read_clock, bytes(32)).submit, [one.encode() for one in us.world.said])
    return home


def test_nothing_is_signed_that_the_assembly_rules_out(tmp_path: Path) -> None:
    us = AssemblyCouncil(secret=True, clock=read_clock() - 16 * DAY)
    text = us.world.proposal(CYD, "Dues", "Everyone pays 50 euros.")
    motion = us.world.move(CYD, {"kind": "adopt", "proposal": text, "version": text}, (text,))
    discharge = ("Discharge", "ordinary", None, None, False, {"barred": [us.member(BEN)]})
    election, dues = ("The board", "schulze-winning/1", None, "board", False), ("Fees", "special", text, None, False)
    call = us.call(election, discharge, discharge, dues, after=16 * DAY - 10 * MINUTE)
    us.reach(call)
    keys = us.list_ballot_keys()
    ticked = format_operation_id(us.open(call, 0, minutes=120, candidates=[ADA, CYD], secret=keys))
    secret = format_operation_id(us.open(call, 1, minutes=120, secret=keys))
    public = format_operation_id(us.open(call, 2, minutes=120))
    home = build_home(tmp_path, us)
    with run_in_thread(tmp_path) as running:
        for words, reason in (
            (("ballot", "cast", ticked, "Cyd > Ada"), "You cannot rank the candidates in this election. Write: "),
            (("ballot", "cast", secret, "abstain"), "you cannot abstain either"),
            (("ballot", "cast", public, "yes"), "Abstain to count as present"),
            (("assent", "Dues"), "assembly"),
            (("assent", format_operation_id(motion)), "Only an assembly"),
        ):
            done = home.moot(*words, passphrase=PASSPHRASE)
            assert (done.code, reason in done.err) == (1, True), done.err
        assert len(running.node.service.councils[us.world.council.id].dag.rows) == len(us.world.said)
        path = f"/v1/councils/{format_operation_id(us.world.council.id)}/turns"
        for_pages, for_commands = (
            home.client().get(path, list[TurnAnswer], membership=format_operation_id(us.member(DOV)), each=each)
            for each in ("false", "true")
        )
        assert [one.page for one in for_pages].count(f"assembly/{format_operation_id(call)}") == 1
        assert {one.id for one in for_commands if one.kind == "vote"} == {ticked, secret, public}
        home.sign("touched", public)
        home.sign("ballot", "cast", public, "abstain")
        home.sign("ballot", "cast", "The board", "Cyd")
        assert "more yes than no" in home.moot("ballot", "show", ticked).out


def test_member_without_shares_is_told_that_nothing_they_sign_counts(tmp_path: Path) -> None:
    us = AssemblyCouncil(counts="shares", clock=read_clock() - 10 * MINUTE)
    world = us.world
    decide(world, (ADA, BEN, CYD, DOV), {"kind": "shares", "shares": [[us.member(BEN), 0]]})
    motion = format_operation_id(world.move(CYD, {"kind": "office", "office": "Cook", "members": [us.member(CYD)]}))
    world.request(world.invite(ADA), Person("Fay"))
    terms = {"question": {"rule": "majority-simple/1"}, "title": 0, "deadline": world.clock + DAY}
    world.say(ADA, "ballot.open", {"epoch": world.council.head.digest, **terms}, texts=("A stove?",))
    home = build_home(tmp_path, us)
    with run_in_thread(tmp_path) as running:
        for words in (("assent", motion), ("admit", "--all"), ("propose", "A lift", "--text", "Now.", "--move")):
            said = home.sign(*words).out
            assert ("your agreement does not count" in said, "You agree" in said) == (True, False), said
        assert "has 0 of the 1 supporters" in home.sign("ballot", "support", "A lift").out
        rows = running.node.service.councils[world.council.id].dag.rows
        signed = len(rows)
        for words, reason in (
            (("ballot", "open", "A roof?"), "You have no shares"),
            (("ballot", "cast", "A stove?", "yes"), "Only those who had shares"),
            (("assent", motion, "--wait", "--seconds", "0.01"), "still open"),
            (("admit", "--all", "--wait", "--seconds", "0.01"), "still open"),
        ):
            done = home.moot(*words, passphrase=PASSPHRASE)
            assert (done.code, reason in done.err) == (1, True), done.err
        assert len(rows) == signed, "waiting does not sign again and again"
        home.sign("assent", motion, "--withdraw")
        assert home.moot("assent", motion, "--withdraw", passphrase=PASSPHRASE).code == 1


def test_minutes_and_traces_cover_rounds_proxies_and_secret_votes(tmp_path: Path) -> None:
    us = AssemblyCouncil(secret=True, clock=read_clock() - 20 * DAY)
    election = ("The board", "schulze-winning/1", None, "board", False, {"seats": 2})
    call = us.call(election, *((title, "ordinary", None, None, False) for title in ("The roof", "The lift", "Bins")))
    given = appoint_proxy(us, call, BEN, CYD)
    us.reach(call)
    elect(us, call, [CYD, DOV], 2, [0], [0], [0], [1])
    thin = format_operation_id(elect(us, call, [DOV], 1, [0], [0]))
    roof, lift = us.open(call, 1), us.open(call, 2, secret=us.list_ballot_keys())
    cast_in_ballot(us.world, roof, ADA, "yes")
    us.world.say(
        CYD, "proxy.cast", {"ballot": roof, "revision": 0, "choice": "no", "for": us.member(BEN)}, (roof, given)
    )
    for who in (ADA, BEN, CYD):
        us.cast_secretly(lift, who, "no")
    us.wait(3 * MINUTE)
    cancelled = us.open(call, 3)
    us.world.say(ADA, "ballot.withdraw", {"ballot": cancelled}, (cancelled,))
    us.wait(3 * MINUTE)
    home, file = build_home(tmp_path, us), tmp_path / "trace"

    def read(*words: str) -> str:
        done = home.moot(*words)
        assert done.code == 0, done.err
        return " ".join(done.out.split())

    with run_in_thread(tmp_path):
        whole = read("minutes", "assembly")
        assert whole == read("minutes", "The board")
        assert "Round 1: Cyd is elected. Cyd: 3 yes, 1 no." in whole
        assert "Decided: Give the role “board” to Cyd The role “board” Before: no one After: Cyd" in whole
        assert "Ada, Ben (through Cyd)." in whole
        day = today(us.world.council.assemblies[call].body.begins).isoformat()
        assert json.loads(read("minutes", day, "--json"))["assembly"]["items"][0]["winners"] == ["Cyd"]
        assert "This vote was withdrawn, so it has no result." in read("minutes", format_operation_id(cancelled))
        single = read("minutes", thin)
        assert "The board This vote has no effect" in single
        assert "requires at least 3 of the members" in single
        assert "voted on “The board”: Without effect: too few took part." in read("trace", thin, "--file", str(file))
        assert "Cyd voted no for you, and this was counted." in read("trace", "The roof")
        assert "You voted in secret, and this was counted." in read("trace", "The lift")
        assert "no, through Cyd" in read("show", "The roof")
        refused = home.moot("deed", thin, "--mine", passphrase=PASSPHRASE)
        assert "has no effect (too few took part)" in refused.err
    assert check_files(tmp_path, [file.read_bytes()])[0].startswith("The signatures are valid.")
