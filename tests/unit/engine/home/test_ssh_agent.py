"""Tests of signing with a real `ssh-agent`, and of reading its answers."""

import random
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from folkmoot.cli.actions.members.agent_keys import pick_agent_key
from folkmoot.engine.home.ssh_agent import (
    Identity,
    convert_identity,
    format_fingerprint,
    parse_identities,
    parse_signature,
)
from folkmoot.errors import Refused
from folkmoot_protocol import keys
from folkmoot_protocol.log.operation import MAX_HEADER
from tests.support.services.ssh_agents import Agent, needs_agent, run_agent


@pytest.fixture
def agent(monkeypatch: pytest.MonkeyPatch) -> Iterator[Agent]:
    with run_agent(monkeypatch) as agent:
        yield agent


def pack(*strings: bytes) -> bytes:
    return b"".join(len(string).to_bytes(4) + string for string in strings)


@needs_agent
@pytest.mark.long
def test_a_key_is_found_by_file_comment_or_fingerprint_and_signs_the_largest_header(agent: Agent) -> None:
    agent.create_key("login")
    file = agent.create_key("council")
    key = pick_agent_key(file)
    fingerprint = format_fingerprint(key.blob)
    assert f"{fingerprint} council" in agent.run_ssh_add("-l")
    assert key == pick_agent_key("council") == pick_agent_key(fingerprint) == pick_agent_key(file.removesuffix(".pub"))
    header = bytes(MAX_HEADER)
    assert keys.verify(key.public, keys.OPERATION_DOMAIN, header, key.sign(keys.OPERATION_DOMAIN, header))
    with pytest.raises(Refused, match=r"It has: SHA256:\S+ login"):
        pick_agent_key("other")


@needs_agent
@pytest.mark.long
def test_each_problem_of_the_agent_has_its_own_message(agent: Agent, monkeypatch: pytest.MonkeyPatch) -> None:
    file = agent.create_key("careful", "-c")
    key = pick_agent_key(file)
    with pytest.raises(Refused, match=r"refused to sign.*ssh-askpass.*servers\.$"):
        key.sign(keys.OPERATION_DOMAIN, b"")
    with pytest.raises(Refused, match="321 bytes may be too long"):
        key.sign(keys.OPERATION_DOMAIN, bytes(300))
    with pytest.raises(Refused, match="ecdsa-sha2-nistp256 cannot work"):
        pick_agent_key(agent.create_key("curve", kind="ecdsa"))
    agent.run_ssh_add("-x")
    with pytest.raises(Refused, match="is locked, or has no keys"):
        key.check_available()
    agent.run_ssh_add("-X")
    agent.run_ssh_add("-d", file)
    with pytest.raises(Refused, match="does not have your key SHA256:"):
        key.check_available()
    monkeypatch.setenv("SSH_AUTH_SOCK", str(agent.folder / "gone"))
    with pytest.raises(Refused, match="cannot be reached at"):
        key.check_available()
    monkeypatch.delenv("SSH_AUTH_SOCK")
    with pytest.raises(Refused, match="SSH_AUTH_SOCK is empty"):
        key.check_available()


@pytest.mark.parametrize(
    ("kind", "reason"),
    [
        ("sk-ssh-ed25519@openssh.com", "A FIDO key adds data"),
        ("ssh-rsa", "not RSA or ECDSA"),
        ("ssh-ed25519-cert-v01@openssh.com", "a certificate"),
    ],
)
def test_other_types_of_key_are_refused_with_the_reason(kind: str, reason: str) -> None:
    with pytest.raises(Refused, match=reason):
        convert_identity(Identity(kind, pack(kind.encode(), bytes(32)), ""))


@pytest.mark.parametrize("text", ["", "one", "a key", "ssh-ed25519 AAAA"])
def test_a_file_without_a_public_key_is_refused(tmp_path: Path, text: str) -> None:
    (tmp_path / "key").write_text(text)
    with pytest.raises(Refused, match="is not a public SSH key"):
        pick_agent_key(str(tmp_path / "key"))


def test_no_message_of_folkmoot_begins_like_one_of_ssh() -> None:
    """SSH signs `SSHSIG...`, or data that begins with a length, in messages of at most 256 KiB."""
    domains = [getattr(keys, name) for name in keys.__all__ if name.endswith("_DOMAIN")]
    assert len(domains) >= 12
    for domain in domains:
        assert not domain.startswith(b"SSHSIG")
        assert int.from_bytes(domain[:4]) > 256 * 1024


@pytest.mark.parametrize(
    ("parse", "answer"),
    [
        (parse_identities, b"\x0c\0\0\0\1" + pack(pack(b"ssh-ed25519", bytes(32)), b"comment")),
        (parse_signature, b"\x0e" + pack(pack(b"ssh-ed25519", bytes(64)))),
    ],
)
def test_a_damaged_answer_is_parsed_or_refused(parse: Callable[[bytes], object], answer: bytes) -> None:
    assert parse(answer)
    for end in range(len(answer)):
        with pytest.raises(Refused):
            parse(answer[:end])
    chance, rules = random.Random(1), set()
    for _ in range(500):
        damaged = bytearray(answer)
        damaged[chance.randrange(len(answer))] = chance.randrange(256)
        try:
            parse(bytes(damaged))
        except Refused as refused:
            rules.add(refused.rule)
    assert rules == {"agent-answer"}
