"""`moot certificate verify` with the file of a whole assembly."""

from pathlib import Path

import msgspec
import pytest

from folkmoot_protocol.council.assembly.assembly_file import build_assembly_file
from tests.support.assemblies.assembly_certificates import certify, forge_certificate, make_lookup
from tests.support.assemblies.assembly_evenings import AssemblyEvening
from tests.support.nodes.homes import Home

LINES = [
    "-21 18:00 Ana calls accounts=both lift=owners",
    "-20 10:00 council sets Ana=400",
    "-2 10:00 Olga gives Ben",
    "0 20:05 Ana opens accounts 5",
    "0 20:05 Ana opens lift 5",
    "0 20:06 Ana,Ben vote accounts yes",
    "0 20:06 Ana,Ben,Cleo,Dov vote lift yes",
    "0 20:06 Cleo,Dov,Eve vote accounts no",
    "0 20:07 Ben votes accounts yes for Olga",
]


@pytest.mark.slow
def test_assembly_file_is_verified_without_a_node(tmp_path: Path) -> None:
    evening, home = AssemblyEvening(LINES, "3-absence", shares=1), Home(tmp_path / "elsewhere")
    assembly = evening.council.assemblies[evening.call]
    file = build_assembly_file(assembly, evening.council.branch.links, make_lookup(evening), casts=True)
    good, bad = tmp_path / "good", tmp_path / "bad"
    good.write_bytes(file.encode())
    shown = home.moot("certificate", "verify", str(good))
    assert shown.code == 0
    assert shown.out.partition("\nAssembly on 1")[2].splitlines()[1:7] == [
        "  Days of notice: 21. Required under the council's rules: 14.",
        "",
        "What was decided:",
        "Item 1",
        "“accounts”",
        "  Rejected: there is a majority of the shares, but not of the people. 402-3; 6 of 8 voted.",
    ]
    assert home.moot("verify", str(good)).out.count("That everyone read the invitation.") == 1
    answer = home.moot("certificate", "verify", str(good), "--json").json
    assert home.moot("verify", str(good), "--json").json == answer
    assert (answer["ok"], answer["problems"]) == (True, [])
    casts = [cast for vote in answer["votes"] for cast in vote["reads"]["casts"]]
    assert sum("owner" in cast for cast in casts) == 1

    forged = forge_certificate(evening, certify(evening, "lift", casts=False), "Ana", title="Sell the house")
    changed = msgspec.structs.replace(file, certificates=[certify(evening, "accounts").encode(), forged.encode()])
    bad.write_bytes(changed.encode())
    shown = home.moot("certificate", "verify", str(bad))
    assert shown.code == 1
    assert "The certificate of this vote proves nothing." in shown.out
    assert "Item 2: the vote's title does not match the item on the agenda" in " ".join(shown.err.split())
    assert home.moot("certificate", "verify", str(bad), "--json").json["ok"] is False

    bad.write_bytes(file.encode()[:-1])
    assert home.moot("certificate", "verify", str(bad), "--json").json["ok"] is False
