"""Tests: the page "Check a proof" and the command compare seals in the same way, and state the same limits."""

import shutil
from pathlib import Path

import msgspec
import pytest

from folkmoot.views.queries.tellers.seals import compute_council_seal
from folkmoot_protocol.council.assembly.assembly_file import AssemblyFile, build_assembly_file
from folkmoot_protocol.ids import format_did_key, format_operation_id
from tests.support.assemblies.assembly_certificates import certify, make_lookup
from tests.support.assemblies.assembly_evenings import AssemblyEvening
from tests.support.councils.small_councils import Person
from tests.support.nodes.homes import Home
from tests.support.pages.proof_checker import check_files

pytestmark = pytest.mark.skipif(not shutil.which("node"), reason="Node.js is not installed")

DAY_SECONDS = 86_400
LINES = [
    "-21 18:00 Ana calls accounts=both lift=owners",
    "0 20:05 Ana opens accounts 5",
    "0 20:05 Ana opens lift 5",
    "0 20:06 Ana,Ben,Cleo,Dov,Eve vote accounts yes",
    "0 20:06 Ana,Ben,Cleo,Dov,Eve vote lift no",
]


def build_file(evening: AssemblyEvening) -> AssemblyFile:
    assembly = evening.council.assemblies[evening.call]
    return build_assembly_file(assembly, evening.council.branch.links, make_lookup(evening), casts=True)


def check(folder: Path, file: AssemblyFile, seals: str = "") -> tuple[str, int, str]:
    """Return the page's report on a file, and the command's exit code and output, with these seals typed."""
    (folder / "proof").write_bytes(file.encode())
    shown = Home(folder / "home").moot(
        "certificate", "verify", str(folder / "proof"), *(["--seal", seals] * bool(seals))
    )
    return check_files(folder, [file.encode()], seals)[0], shown.code, " ".join((shown.out + shown.err).split())


@pytest.fixture(scope="module")
def evening() -> AssemblyEvening:
    return AssemblyEvening(LINES, "1", shares=1)


@pytest.mark.slow
def test_only_the_seal_tells_apart_councils_with_one_name_and_teller(evening: AssemblyEvening, tmp_path: Path) -> None:
    real, double = evening.council, AssemblyEvening(LINES, "1", shares=1, notice=DAY_SECONDS)
    assert (real.charter.name, real.head.tellers[0].key) == (double.council.charter.name, double.world.teller.key)
    seal, forged = compute_council_seal(real), build_file(double)
    page, code, printed = check(tmp_path, forged)
    assert f"A council that calls itself “{real.charter.name}”" in page
    assert f"A council that calls itself “{real.charter.name}”" in printed
    id = format_operation_id(double.council.id)
    assert (id in page, id in printed, code) == (True, True, 0)
    page, code, printed = check(tmp_path, forged, seal)
    assert (page, code, "Item 1: it does not have the seal that you typed" in printed) == ("foreign", 1, True)
    assert "Adopted" not in printed
    typed = f" {compute_council_seal(double.council)}, " + seal.upper().replace("-", "\u2013 ").replace("0", "O")
    page, code, printed = check(tmp_path, build_file(evening), typed.replace("1", "l"))
    assert code == 0
    for report in (page, printed):
        assert ("has the seal that you typed" in report, "calls itself" in report) == (True, False)
    page, code, printed = check(tmp_path, forged, seal[:-1])
    assert (page, code, "This is not a seal." in printed) == ("mistyped", 1, True)


def test_page_and_command_agree_on_a_shortened_file(evening: AssemblyEvening, tmp_path: Path) -> None:
    file = msgspec.structs.replace(build_file(evening), certificates=[certify(evening, "accounts").encode()])
    page, _, printed = check(tmp_path, file)
    for text in (
        "lift",
        "The file has no vote on this item.",
        "other votes that are not in the file",
        "everyone read the invitation",
        "the decision took effect",
        "this is the council that you mean",
    ):
        assert (text in page, text in printed) == (True, True), text
    stranger = format_did_key(Person("stranger").key)
    shown = Home(tmp_path / "home").moot("certificate", "verify", str(tmp_path / "proof"), "--tellers", stranger)
    assert (shown.code, "the keys that you entered" in shown.out) == (1, False)
