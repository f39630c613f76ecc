"""Test of a council that needs all its three tellers: one on Windows, and two on Linux."""

import subprocess
from pathlib import Path

from tests.network.killed_nodes import list_received_ids
from tests.support.nodes.homes import PATIENCE, MemberPair, found_together, run_in_thread

from .wine import WindowsHome, start_python, to_windows_path


def adopt(members: MemberPair, title: str) -> None:
    """Let Ana propose a text, and both agree to it. Return once Ben's node has the decision."""
    ana, ben = members
    ana.sign("propose", title, "--text", "Of larch.")
    ana.sign("assent", title, "--yes")
    ben.client().wait(None, lambda: ben.moot("show", title).code == 0 or None, float(PATIENCE))
    assert ben.moot("show", title, "--json").json["state"] != "adopted"
    ben.sign("assent", title, "--yes", "--wait", "--seconds", PATIENCE)
    assert ben.moot("show", title, "--json").json["state"] == "adopted"


def kill_while_writing(home: WindowsHome, node: subprocess.Popen[bytes]) -> tuple[set[str], set[str]]:
    """Kill a node amid a series of comments; return the ids that it has acknowledged, and those on its disk."""
    with start_python("-m", "tests.windows.comment_writer", to_windows_path(home.path)) as writer:
        first = b"".join(writer.stdout.readline() for _ in range(20))
        node.kill()
        node.wait()
        writer.stdin.close()
        assert writer.wait(float(PATIENCE)) == 0, writer.stderr.read().decode(errors="replace")
        *acknowledged, stored = (first + writer.stdout.read()).decode().splitlines()
    return set(acknowledged), set(stored.split())


def test_a_windows_teller_decides_with_linux_tellers_and_loses_nothing_when_killed(tmp_path: Path) -> None:
    ana = WindowsHome(tmp_path / "ana")
    with run_in_thread(tmp_path / "ben") as ben, run_in_thread(tmp_path / "hall") as hall:
        members = MemberPair(ana, ben.home)
        ana.person("ana")
        ben.home.person("ben")
        with ana.run_node() as node:
            nonce = ana.moot("council", "nonce", "--json").json["nonce"]
            offers = [home.moot("node", "teller", nonce, "--json").json["offer"] for home in (*members, hall.home)]
            tellers = [f"--teller={offer}" for offer in offers]
            found_together(members, "--min", "2", "--nonce", nonce, *tellers, "--may-be-off", "0")
            adopt(members, "A bench")
            acknowledged, stored = kill_while_writing(ana, node)
        assert len(acknowledged) >= 20
        assert acknowledged <= stored

        with ana.run_node():
            adopt(members, "A table")
            assert acknowledged <= list_received_ids(ben)
            assert "Every signature and every rule holds" in ana.moot("verify").out
