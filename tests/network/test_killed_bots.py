"""Test that the guide's bots answer each proposal exactly once, while they and their node are killed with SIGKILL."""

import os
import re
import shutil
import signal
import subprocess
import sys
from collections import Counter
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from random import Random

import pytest

from folkmoot.client import Client, process_of
from folkmoot.engine.home.config import load_config
from folkmoot.testing import Hall, hall_at
from folkmoot.views.schemas import DraftAnswer, DraftAsked, OperationAnswer, Outcome
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.keys import derive_public_key
from folkmoot_protocol.log.operation import Draft, Envelope
from scripts.npm import assemble
from tests.support.councils.small_councils import attachment
from tests.support.harness.repetitions import repetitions
from tests.warm_moot import PreloadedMoot

GUIDE = Path(__file__).parents[2] / "docs" / "guides" / "scripting.md"
PATIENCE = 120.0
_LAUNCHER = """
import os, runpy, signal, sys
file = sys.argv[1]
if file.endswith(".py"):
    import folkmoot.client.program
while sys.stdin.readline():
    if (bot := os.fork()) == 0:
        runpy.run_path(file) if file.endswith(".py") else os.execvp("node", ["node", file])
        sys.exit()
    sys.stdin.readline()
    os.kill(bot, signal.SIGKILL)
    print(os.waitstatus_to_exitcode(os.waitpid(bot, 0)[1]), flush=True)
"""
"""A program that starts a bot at one line of input, and kills it at the next. Forking saves the time for imports."""


@dataclass
class Bot:
    """One of the guide's programs, in a folder of its own."""

    launcher: "subprocess.Popen[bytes]"
    device: str

    def start(self) -> None:
        self._send_line()

    def kill(self) -> None:
        self._send_line()
        assert self.launcher.stdout is not None
        assert self.launcher.stdout.readline() == b"-9\n", "the bot had ended by itself"

    def _send_line(self) -> None:
        assert self.launcher.stdin is not None
        self.launcher.stdin.write(b"\n")


@contextmanager
def run_bot(hall: Hall, folder: Path, file: str) -> Iterator[Bot]:
    folder.mkdir()
    source = re.search(rf"```\w+\n(?:#|//) {re.escape(file)}\n(.*?)```", GUIDE.read_text(), re.DOTALL)
    assert source is not None
    (folder / file).write_text(source[1])
    words = (file, "--may", "comment", "--key", str(folder / "Welcome bot.key"), "--wait")
    device = hall.by("ana", "device", "program", *words)["device"]
    with subprocess.Popen(
        [sys.executable, "-c", _LAUNCHER, file],
        cwd=folder, env={**os.environ, "MOOT_HOME": str(hall.home)}, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0,
    ) as launcher:  # fmt: skip
        bot = Bot(launcher, device)
        bot.start()
        yield bot


@contextmanager
def kill_node(hall: Hall) -> Iterator[None]:
    """As `hall.stopped()`, which would only kill the small program that waits for a preloaded node."""
    node, waiting = process_of(load_config(hall.home)), hall._process.process
    assert node is not None
    assert waiting is not None
    os.kill(node, signal.SIGKILL)
    waiting.wait()
    with hall.stopped():
        yield


class Author:
    """A member who writes proposals, some of which arrive late or before those on which they build."""

    def __init__(self, hall: Hall) -> None:
        self._hall = hall
        self._seed = hall.secrets("ana").device_seed
        self._path = f"/v1/councils/{hall.council}"
        self._early = self._fetch_position()
        self._count = 0

    @property
    def client(self) -> Client:
        return Client(load_config(self._hall.home))

    def _fetch_position(self) -> tuple[int, tuple[bytes, ...]]:
        draft = self.client.post(f"{self._path}/draft", DraftAsked(), DraftAnswer)
        return draft.depth, tuple(sorted(map(parse_operation_id, draft.deps)))

    def _sign(self, depth: int, deps: tuple[bytes, ...]) -> Envelope:
        self._count += 1
        council, key = parse_operation_id(self._hall.council), derive_public_key(self._seed)
        contents = (attachment(f"Proposal {self._count}"), attachment("A text."))
        body = {"title": 0, "text": 1}
        return Draft(council, key, depth, deps, self._count, "proposal.open", body, contents).signed(self._seed)

    def propose(self) -> list[str]:
        """Submit a new proposal, then one that builds on a late one, and then the late one. Return their ids."""
        late = self._sign(*self._early)
        envelopes = [self._sign(*self._fetch_position()), self._sign(self._early[0] + 1, (late.operation.id,)), late]
        states = [self.client.send("/v1/operations", envelope.encode(), Outcome).state for envelope in envelopes]
        assert states == ["accepted", "waiting", "accepted"]
        return [format_operation_id(envelope.operation.id) for envelope in envelopes]

    def list_comments(self) -> Iterator[OperationAnswer]:
        path, cursor = f"{self._path}/operations", "start"
        while page := self.client.get(path, list[OperationAnswer], kind="comment.write", cursor=cursor):
            yield from page
            cursor = str(page[-1].cursor)

    def keep_busy(self, bot: Bot, comments: int) -> list[str]:
        """Submit proposals, and return their ids as soon as a bot has written this many further comments."""
        client = self.client
        with closing(client.events(self._hall.council, PATIENCE)) as events:
            next(events)
            proposals = self.propose()
            ids = (event.data["operation"] for event in events if event.data.get("kind") == "comment.write")
            own = (
                id for id in ids if client.get(f"{self._path}/operations/{id}", OperationAnswer).device == bot.device
            )
            for _ in range(comments):
                next(own)
        return proposals

    def count_answers(self, bots: list[Bot], last: str) -> Counter[tuple[str, str]]:
        """Wait until all bots have answered the proposal `last`, and count the answers by bot and proposal."""

        def count(known: int) -> Counter[tuple[str, str]] | None:
            answers = Counter((comment.device, comment.fields["on"]) for comment in self.list_comments())
            return answers if answers.total() > known else None

        # After many kills, the bots are hundreds of proposals behind. So the limit applies to each further answer.
        answers = Counter[tuple[str, str]]()
        while not all((bot.device, last) in answers for bot in bots):
            answers = self.client.wait(self._hall.council, partial(count, answers.total()), PATIENCE)
        return answers


@pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed; one of the bots is for it")
@pytest.mark.parametrize("kills", repetitions([3, 100], quick=0, long=1))
def test_bots_answer_each_proposal_once(
    tmp_path: Path, warm_moot: PreloadedMoot, monkeypatch: pytest.MonkeyPatch, kills: int
) -> None:
    """The node and both bots are each killed `kills` times. At the end, the node is put back to an earlier state."""
    assemble(tmp_path / "node_modules" / "folkmoot")
    monkeypatch.setattr(sys, "executable", warm_moot.python)
    chance = Random(kills)
    with hall_at(tmp_path / "hall", "ana") as hall, ExitStack() as stack:
        bots = [
            stack.enter_context(run_bot(hall, tmp_path / "python", "welcome.py")),
            stack.enter_context(run_bot(hall, tmp_path / "javascript", "welcome.mjs")),
        ]
        author, proposals = Author(hall), list[str]()

        def restart_bots() -> None:
            for bot in bots:
                bot.kill()
                bot.start()

        def check_answers() -> None:
            proposals.extend(author.propose())
            last = proposals[-2]  # It waited for the one that was submitted after it.
            assert author.count_answers(bots, last) == {(bot.device, id): 1 for bot in bots for id in proposals}

        def kill_bots_at_work() -> None:
            for bot in bots:
                proposals.extend(author.keep_busy(bot, chance.randint(1, 2)))
                bot.kill()
                bot.start()

        for number in range(kills):
            if number % 3:
                kill_bots_at_work()
            proposals += author.keep_busy(chance.choice(bots), chance.randint(1, 2))
            with kill_node(hall):
                if not number % 3:
                    restart_bots()
        check_answers()

        # The restored log grows past the bots' cursors before they connect again.
        with kill_node(hall):
            shutil.copytree(hall.home, tmp_path / "backup")
        kept = len(proposals)
        check_answers()
        with kill_node(hall):
            for bot in bots:
                bot.kill()
            shutil.rmtree(hall.home)
            shutil.copytree(tmp_path / "backup", hall.home)
        proposals[kept:] = [id for _ in range(4) for id in author.propose()]
        for bot in bots:
            bot.start()
        check_answers()
