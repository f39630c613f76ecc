"""Tests: a hosted council moves to a computer of its members, while all processes are killed in between."""

import json
import os
import re
import signal
import time
from collections.abc import Callable
from contextlib import ExitStack, closing, suppress
from html import unescape
from pathlib import Path
from typing import Any
from urllib.parse import unquote

import pytest
import trio

from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.engine.storage.store import Store
from folkmoot.runtime.demo.village import free_ports
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.pages.gateways import moot as run_moot
from tests.support.councils.small_councils import Person, World, seed, small_charter
from tests.support.harness.clocks import use_clock
from tests.support.nodes.hosted_rooms import MILL, find_process
from tests.support.nodes.hosts import HostHome, Phone, host_council
from tests.support.nodes.node_processes import NodeProcess
from tests.support.pages.local_browser import Browser
from tests.support.services.tls_certificates import create_certificate
from tests.warm_moot import PreloadedMoot

ADA, BEN, CLEO = Person("Ada"), Person("Ben"), Person("Cleo")
SETTINGS = 'listen = ["/ip4/127.0.0.1/tcp/0"]\nmdns = false\napi_port = 0\nhall_indoors = 0\n'


class MoveScenario:
    """A server with one hosted council, the computer at home to which it moves, and the phones of its members."""

    def __init__(self, folder: Path, moot: PreloadedMoot, world: World) -> None:
        self.moot, self.council = moot, world.council.id
        self.page = f"/c/{format_operation_id(self.council)}"
        self.host = HostHome(folder / "host")
        settings, (port, pages) = self.host.path / "settings.toml", free_ports(2)
        settings.write_text(settings.read_text().replace("tcp/0", f"tcp/{port}"))  # halls find it there after a restart
        trio.run(host_council, self.host, MILL, world, 2)
        self.home = NodeProcess(folder / "home", NodeKeys(seed("node", "home"), seed("teller", "home")), warm=moot)
        (self.home.home / "settings.toml").write_text(SETTINGS)
        name = f"{MILL}.{self.host.domain}"
        create_certificate(self.home.home / "hall" / "gates" / name, name)
        self.browser = Browser(pages)
        with closing(Store(self.home.home / "folkmoot.db")) as store:
            store.save_fact("hall port", b"%d" % self.browser.port)
        self._running = ExitStack()

    def start(self) -> None:
        """Start the server and the computer at home."""
        self.start_home()
        self._running.enter_context(self.host.running(self.moot))

    def start_home(self) -> None:
        """Start the computer at home."""
        self.home.begin()
        self.home.ready()

    def close(self) -> None:
        """Stop the server and the computer at home."""
        self._running.close()
        self.home.end(signal.SIGTERM)

    def crash(self) -> None:
        """Kill the server and the computer at home at the same moment, and start them again."""
        self._kill_server(self.home.pid)
        self.home.end(signal.SIGKILL)
        self.start()

    def crash_server(self, meanwhile: Callable[[], None] = lambda: None) -> None:
        """Kill only the server, call `meanwhile`, and start it again."""
        self._kill_server()
        meanwhile()
        self._running.enter_context(self.host.running(self.moot))

    def crash_home(self) -> None:
        """Kill only the computer at home, and start it again."""
        self.home.end(signal.SIGKILL)
        self.start_home()

    def _kill_server(self, other: int | None = None) -> None:
        """Kill the processes of the server. other: the id of a process to kill at the same moment."""
        host = json.loads((self.host.path / "run.json").read_bytes())["pid"]
        for process in (find_process(self.host, MILL), host, other):
            if process is not None:
                os.kill(process, signal.SIGKILL)
        self._running.close()

    def until(self, probe: Callable[[], Any]) -> Any:
        """Call `probe` until it returns a true value, and return that value.

        Connection errors are ignored, since phones get no answer while the council moves.
        """

        def attempt() -> Any:
            with suppress(OSError):
                return probe() or None
            return None

        return self.moot.clock.wait_for(attempt)

    def phone(self, who: Person) -> Phone:
        """Return the phone of a member, which opens the pages at the council's usual address."""
        phone = self.host.phone(MILL, who)
        self.until(lambda: phone.sign_in() == 200)
        return phone

    def see(self, who: Person, path: str = "/move") -> str:
        """Return a page of the council as a member sees it."""
        status, html = self.phone(who).ask(self.page + path)
        assert status == 200, html
        return unescape(html.decode())

    def bring(self) -> str:
        """Confirm on the page of the computer at home that the council should move there.

        Return a text with which that computer offers to take over; members paste it on the server's page.
        """
        link = re.search(r"bring\?council=([^\"]+)", self.see(ADA))
        assert link is not None
        text = unquote(link[1])
        assert "Should Mill Lane move to this computer?" in self.browser.ask("GET", f"/bring?council={text}").said
        response = self.browser.ask("POST", "/begin/bring", {"text": text})
        assert response.status == 200, response
        return str(response.said["go"]).partition("?computer=")[2]

    def let_copy(self, answer: str) -> None:
        """Let the computer at home keep a copy of the council, as Ada. answer: the text from `bring`."""
        ada = self.phone(ADA)
        listing = ada.ask(f"{self.page}/move/computer", {"text": answer})[1]
        proofs = {name: bytes.fromhex(listing[name]) for name in ("node", "possession")}
        ada.say(self.council, "node.enrol", {**proofs, "addresses": listing["addresses"]})

    def ask_everyone(self) -> str:
        """Propose, as Ada, that the computer at home counts the council's votes; return the motion's id."""
        motion = self.propose_teller(ADA, self.council, f"{self.page}/move")
        self.agree(ADA, motion)
        return motion

    def propose_teller(self, who: Person, council: bytes, page: str) -> str:
        """Propose that the computer which a page offers counts the votes of a council; return the motion's id."""
        phone = self.phone(who)
        offer = phone.ask(page, {})[1]
        keys = {name: bytes.fromhex(offer[name]) for name in ("key", "node", "possession")}
        teller = {**keys, "addresses": offer["addresses"]}
        replaces = bytes.fromhex(offer["replaces"])
        effect = {"kind": "tellers", "profile": offer["profile"], "tellers": [teller], "replaces": replaces}
        return phone.say(council, "motion.move", {"effect": effect})

    def agree(self, who: Person, motion: str, group: bytes | None = None) -> None:
        """Let a member agree to a motion of the council, or of a group."""
        self.phone(who).say(group or self.council, "motion.assent", {"motion": parse_operation_id(motion)}, (motion,))

    def ask_for_vote(self, who: Person, group: bytes | None = None) -> tuple[str, int]:
        """Open a vote that lasts an hour, in the council or in a group; return its id and its end in ms."""
        phone, ends, council = self.phone(who), round(time.time() + 3600) * 1000, group or self.council
        epoch = bytes.fromhex(phone.ask(f"/c/{format_operation_id(council)}/draft", {"needs": []})[1]["epoch_digest"])
        terms = {"epoch": epoch, "question": {"rule": "majority-simple/1"}, "deadline": ends}
        return phone.say(council, "ballot.open", {"title": 0, **terms}, texts=("A bench?",)), ends

    def vote(self, who: Person, ballot: str, group: bytes | None = None) -> None:
        body = {"ballot": parse_operation_id(ballot), "revision": 0, "choice": "yes"}
        self.phone(who).say(group or self.council, "ballot.cast", body, (ballot,))


@pytest.mark.xdist_group("names")
@pytest.mark.long
def test_a_council_moves_though_everything_is_killed_at_each_step(
    tmp_path: Path, resolving_moot: PreloadedMoot
) -> None:
    world = World(charter=small_charter(durations={"notice": 0, "discussion": 0, "grace": 1}))
    world.admit(BEN, ADA)
    world.admit(CLEO, ADA, BEN)
    with use_clock(resolving_moot.clock), closing(MoveScenario(tmp_path, resolving_moot, world)) as move:
        move.start()
        assert "So ask them first" in move.see(ADA)
        first, ends = move.ask_for_vote(BEN)
        assert move.host.moot("gate", "move", MILL).code == 0
        assert "We can move once these votes have ended" in move.see(ADA)
        move.vote(BEN, first)
        resolving_moot.clock.reach(ends)
        move.until(lambda: "We can move once" not in move.see(ADA))

        answer = move.bring()
        move.crash()
        assert "It needs a copy of everything" in move.see(ADA, f"/move?computer={answer}")
        move.let_copy(answer)
        move.crash()
        move.until(lambda: "The computer has a copy of everything" in move.see(ADA))
        motion = move.ask_everyone()
        with pytest.raises(AssertionError, match="moving"):
            move.ask_for_vote(CLEO)
        move.crash()
        assert "Until this is decided, no vote can begin" in move.see(CLEO)
        move.agree(BEN, motion)
        move.crash()  # the host may or may not have stored the decision

        # The same address leads to the computer at home, which counts what people say from now on.
        move.until(lambda: "Hosted by" not in move.see(CLEO, "/computers"))
        second, ends = move.ask_for_vote(CLEO)
        move.vote(ADA, second)
        move.crash()
        run_moot(move.home.home, "node", "resume")  # after a kill it would first wait for peers with newer data
        move.vote(BEN, second)
        move.vote(CLEO, second)
        resolving_moot.clock.reach(ends)
        path = f"/v1/councils/{format_operation_id(move.council)}/ballots"
        for ballot, voted in ((first, 1), (second, 3)):
            result = move.until(lambda ballot=ballot: _find_result(move.home.ask("GET", f"{path}/{ballot}")))
            assert result["voted"] == voted
        assert move.host.moot("gate", "list", "--json").json["host"]["councils"][0]["state"] == "moved"


def _find_result(ballot: dict[str, Any]) -> dict[str, Any] | None:
    return ballot if ballot["state"] in ("certified", "declined") else None
