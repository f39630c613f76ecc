"""Tests of how `moot verify` compares a file with this computer's own copy of the council."""

import contextlib
from pathlib import Path
from typing import NamedTuple

import pytest
import trio
from msgspec.structs import replace

from folkmoot.cli.actions.own_copy import list_claims
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.home.keystore import Keystore, NodeKeys
from folkmoot.engine.storage.store import Store
from folkmoot.loopback_nodes import give_keys
from folkmoot.views.queries.comparisons import compare_claims, list_own_councils
from folkmoot.views.schemas.comparisons import OLDER_THAN_COPY
from folkmoot_protocol.council.assembly.assembly_file import read_assembly_file
from folkmoot_protocol.council.voting.certificate import read_certificate
from tests.support.assemblies.checked_files import SavingCouncil
from tests.support.assemblies.small_assemblies import ADA, BEN, CYD, DOV
from tests.support.councils.small_councils import Person, seed
from tests.support.federations.federations import decide
from tests.support.federations.traced_decisions import ChainLevel, CouncilChain, require_valid_trace
from tests.support.nodes.homes import CHEAP, Home, open_service, run_in_thread

pytestmark = pytest.mark.slow
ANSWERS = {
    "yours": "This is your Mill Street.",
    "other": "This is another council with that name.",
    "changed": "Your copy is newer, and ",
    "unconfirmed": "Your copy cannot confirm this yet",
    "contradicts": "This contradicts your copy of Mill Street.",
}


class Street(NamedTuple):
    """Ben's data folder, and files: the verdict that they should get -> kind -> contents."""

    home: Home
    files: dict[str, dict[str, bytes]]


@pytest.fixture(scope="module")
def street(tmp_path_factory: pytest.TempPathFactory) -> Street:
    home, real = Home(tmp_path_factory.mktemp("ben")), SavingCouncil(name="Mill Street")
    files = {"changed": real.elect("treasurer")}
    decide(real.world, [ADA, BEN, CYD, DOV], {"kind": "office", "office": "treasurer", "members": [real.member(CYD)]})
    files["yours"] = real.elect("gardener")
    Keystore(home.config.keys_dir, cost=CHEAP).create("ben", b"secret", BEN.seed)
    give_keys(home.config, NodeKeys(BEN.node_seed, seed("teller", "none")))
    with contextlib.closing(Store(home.config.database_path)) as store:
        trio.run(CouncilService(store, lambda: 0, bytes(32)).submit, [one.encode() for one in real.world.said])
    files["unconfirmed"] = real.elect("cook")
    files["contradicts"] = SavingCouncil(name="Mill Street").elect("treasurer", wins=False)
    files["other"] = SavingCouncil(name="\u041ciII-street").elect("treasurer")
    return Street(home, files)


def verify(home: Home, folder: Path, data: bytes) -> str:
    """Return what `moot verify` prints about a valid file, on one line."""
    (folder / "file").write_bytes(data)
    done = home.moot("verify", str(folder / "file"))
    assert done.code == 0, done.err
    return " ".join(done.out.split())


def test_each_kind_of_file_gets_each_answer(street: Street, tmp_path: Path) -> None:
    with run_in_thread(street.home.path) as running:
        councils = running.node.service.councils
        before = {id: len(council) for id, council in councils.items()}
        outputs = {
            (verdict, kind): verify(street.home, tmp_path, data)
            for verdict, files in street.files.items()
            for kind, data in files.items()
        }
        assert {id: len(council) for id, council in councils.items()} == before
    answers = {case: [name for name, text in ANSWERS.items() if text in output] for case, output in outputs.items()}
    assert answers == {(verdict, kind): [verdict] for verdict, kind in outputs}
    assert "Cyd" in outputs["changed", "certificate"]


def test_a_person_reads_the_warning_first_and_is_not_asked_for_a_needless_seal(street, tmp_path, monkeypatch) -> None:
    genuine, rival = street.files["yours"]["certificate"], street.files["contradicts"]["log"]
    doubts = ("calls itself", "Add --seal")
    assert all(doubt in verify(street.home, tmp_path, genuine) for doubt in doubts)
    monkeypatch.setattr("folkmoot.cli.actions.proofs.report.is_read_at_terminal", lambda: True)
    assert not any(doubt in verify(street.home, tmp_path, genuine) for doubt in doubts)
    assert verify(street.home, tmp_path, rival).startswith("Warning: This contradicts your copy")


def test_a_terminal_gets_the_verdict_first_and_genuine_only_from_a_copy(street, tmp_path, monkeypatch) -> None:
    monkeypatch.setattr("folkmoot.cli.commands.verify.is_read_at_terminal", lambda: True)
    beginnings = {verdict: f"Warning: {answer}" for verdict, answer in ANSWERS.items()} | {"yours": "Genuine"}
    for verdict, files in street.files.items():
        assert verify(street.home, tmp_path, files["certificate"]).startswith(beginnings[verdict])
    for kind, data in street.files["yours"].items():
        at_home = verify(street.home, tmp_path, data)
        elsewhere = verify(Home(tmp_path / "stranger"), tmp_path, data)
        assert at_home.startswith("Genuine"), kind
        assert "Ask a member" not in at_home
        assert elsewhere.startswith("Validly signed, but anyone can call a council “Mill Street”."), kind
        assert "could have" in elsewhere, "one teller counted alone"
        assert ("Not proved: that the candidates' names" in elsewhere) is (kind != "log")


def test_a_lesser_problem_does_not_hide_that_the_copy_disagrees(street, tmp_path, monkeypatch) -> None:
    monkeypatch.setattr("folkmoot.cli.commands.verify.is_read_at_terminal", lambda: True)
    without_epochs = replace(read_assembly_file(street.files["contradicts"]["assembly"]), epochs=[])
    (tmp_path / "file").write_bytes(without_epochs.encode())
    done = street.home.moot("verify", str(tmp_path / "file"))
    assert done.code == 1
    assert done.out.startswith("Warning: This contradicts your copy")


def test_comparison_needs_no_running_node_and_creates_no_data_folder(street: Street, tmp_path: Path) -> None:
    certificate, stranger = street.files["yours"]["certificate"], Home(tmp_path / "stranger")
    assert ANSWERS["yours"] in verify(street.home, tmp_path, certificate)
    assert "nothing was compared" in verify(stranger, tmp_path, certificate)
    stranger.config.database_path.write_bytes(b"damaged")
    assert "Nothing was compared" in verify(stranger, tmp_path, certificate)
    stranger.path = tmp_path / "nowhere"
    assert "nothing was compared" not in verify(stranger, tmp_path, certificate).casefold()
    assert not stranger.path.exists()


def test_result_that_other_computers_signed_contradicts_the_copy(tmp_path: Path) -> None:
    real = SavingCouncil()
    (claims,) = list_claims(read_certificate(real.elect("treasurer")["certificate"]))
    invented = replace(claims.results[0], ballot=claims.council, record="00" * 32)
    with open_service(tmp_path, real.world) as service:
        verdicts = [
            compare_claims(service, replace(claims, results=[result]), service.councils, set()).verdict
            for result in (invented, replace(invented, tellers="00" * 32))
        ]
    assert verdicts == ["unconfirmed", "contradicts"]


def test_only_a_member_is_told_that_a_renamed_council_is_hers(tmp_path: Path) -> None:
    real, namesake = SavingCouncil(name="Mill Street"), SavingCouncil(name="mill street")
    (claims,) = list_claims(read_certificate(real.elect("treasurer")["certificate"]))
    (older_log,), (foreign,) = list_claims(real.world.council), list_claims(namesake.world.council)
    charter = real.world.council.charter
    renaming = {"kind": "charter", "charter": {**charter.data(), "name": "The Mill"}, "replaces": charter.digest()}
    decide(real.world, [ADA, BEN, CYD, DOV], renaming)
    with open_service(tmp_path, real.world, namesake.world) as service:
        copies, own = service.councils, {real.world.council.id}
        assert list_own_councils(service, [Person("Eve").key]) == set()
        assert compare_claims(service, claims, copies, set()).verdict == "followed"
        assert compare_claims(service, foreign, copies, own).verdict == "other"
        answer = compare_claims(service, older_log, copies, own)
    assert answer.sentences[0] == "This is your The Mill."
    assert OLDER_THAN_COPY in answer.sentences
    assert "The file calls it Mill Street, which was its name earlier." in answer.sentences


def test_each_council_of_a_trace_is_compared(tmp_path: Path) -> None:
    chain = CouncilChain(ChainLevel("Region"), valley := ChainLevel("Valley"), mill := ChainLevel("Mill"))
    trace = require_valid_trace(chain.trace(chain.decide()[0]))
    with open_service(tmp_path, valley.world, mill.world) as service:
        own = list_own_councils(service, [mill.people[0].key])
        answers = [compare_claims(service, claims, service.councils, own) for claims in list_claims(trace)]
    assert [answer.verdict for answer in answers] == ["unknown", "followed", "yours"]
    assert [answer.joined for answer in answers] == [True, True, False]
    assert [len(answer.sentences) for answer in answers] == [1, 2, 2], "no caution"
    assert answers[1].sentences[0] == "This is your The Valley."
