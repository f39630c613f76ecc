"""Tests of verifying the log and a certificate of a council whose rules this program does not know."""

import json
from pathlib import Path

import msgspec
import pytest

from node.documents.certificate_file import to_json
from node.serialization.log_export import LogHead, pack_log
from protocol.council import charter as charters
from protocol.council.voting.certificate import build_certificate
from tests.support.councils.small_councils import Person, World, small_charter
from tests.support.nodes.homes import Home
from tests.vectors.rule_cases import RuleCases


def test_log_with_unknown_rules_is_not_called_valid(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    with monkeypatch.context() as newer:
        newer.setattr(charters, "KNOWN_RULES", charters.KNOWN_RULES | {"folkmoot/99"})
        world = World(charter=small_charter(rules=["folkmoot/1", "folkmoot/99"]))
        world.admit(Person("Ben"), world.founder)
        head = LogHead(world.council.id, len(world.said), world.council.digest())
    file = tmp_path / "mill.log"
    file.write_bytes(b"".join(pack_log(head, ((envelope, ()) for envelope in world.said))))
    done = Home(tmp_path / "home").moot("verify", str(file))
    assert done.code == 1
    assert done.out.startswith(
        "Every signature is valid, and the counting computers signed all epochs, up to number 1."
    )
    assert "- Which operations have an effect" in done.out
    assert "does not know (folkmoot/99). Install the latest version" in done.err
    shown = Home(tmp_path / "home").moot("verify", str(file), "--json").json
    assert (shown["ok"], shown["faults"], len(shown["unverified"])) == (False, [], 2)


def test_certificate_with_unknown_rules_shows_what_it_proves(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    with monkeypatch.context() as newer:
        newer.setattr(charters, "KNOWN_RULES", charters.KNOWN_RULES | {"folkmoot/99"})
        cases = RuleCases(charter=small_charter(rules=["folkmoot/1", "folkmoot/99"]))
        ballot = cases.ballot(cases.open())
        cases.count(ballot.id, [cases.cast(cases.founder, ballot.id, "yes")])
        by_id = {envelope.operation.id: envelope for envelope in cases.said}
        certificate = build_certificate(ballot, ballot.certified[0], by_id.__getitem__, casts=True)
        readable = json.dumps(to_json(certificate)).encode()
    home, file = Home(tmp_path / "home"), tmp_path / "vote"
    for data in (certificate.encode(), readable):
        file.write_bytes(data)
        done = home.moot("certificate", "verify", str(file))
        assert done.code == 1
        assert done.out.startswith("Proved:\n  A counting computer signed this result.\nNot proved:")
        assert "does not know (folkmoot/99). Install the latest version" in done.err
    file.write_bytes(msgspec.structs.replace(certificate, round=1).encode())
    shown = home.moot("certificate", "verify", str(file), "--json").json
    assert (shown["ok"], shown["refusal"]["rule"], shown["proved"]) == (False, "certificate-signature", [])
