"""A member's laptop with an empty data folder, which joins a council by the address of its pages."""

import os
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from playwright.sync_api import Page

from folkmoot.engine.home.recovery_words import seed_to_words
from tests.support.nodes.homes import PASSPHRASE, Home
from tests.warm_moot import PreloadedMoot


@dataclass
class Laptop:
    """Runs `moot` in processes, which resolve names and trust certificates as the test's environment says."""

    home: Home
    moot: PreloadedMoot

    def start(self, *args: str) -> subprocess.Popen[str]:
        env, pipe = {**os.environ, "MOOT_HOME": str(self.home.path)}, subprocess.PIPE
        return subprocess.Popen([self.moot.moot, *args], env=env, stdin=pipe, stdout=pipe, stderr=pipe, text=True)

    def join(self, address: str, seed: bytes, phone: Page) -> str:
        """Take the four steps: address, words, passphrase, and a press on the phone. Return what the command prints."""
        with self.start("join", address, "--passphrase-fd", "0", "--seconds", "60") as command:
            print(seed_to_words(seed), PASSPHRASE, sep="\n", file=command.stdin, flush=True)
            notes = ""
            while "confirm the new computer" not in notes:
                line = command.stderr.readline()
                assert line, notes
                notes += line
            assert self.home.moot("council", "list", "--json").json["councils"] == []
            phone.reload()
            phone.get_by_role("button", name="Yes, confirm it").click()
            out, errors = command.communicate()
        assert command.returncode == 0, errors
        return out


@contextmanager
def open_laptop(path: Path, moot: PreloadedMoot) -> Iterator[Laptop]:
    """Yield a laptop without a key or a running node, and stop the node that it starts."""
    laptop = Laptop(Home(path), moot)
    try:
        yield laptop
    finally:
        laptop.start("node", "stop").communicate()
