"""A computer with a node and a USB stick, and the steps that a sequence can take there."""

import copy
import shutil
from collections import Counter
from collections.abc import Callable
from itertools import count
from pathlib import Path
from random import Random

import trio

from folkmoot.errors import Refused, StoreFailed
from folkmoot.support import private_files
from folkmoot.testing import node_at
from folkmoot_protocol.time_units import DAY_SECONDS
from tests.support.backups.home_scenes import ADA, MILL, RECEIPT, new_world, start, store
from tests.support.councils.small_councils import World, wire
from tests.support.nodes.homes import PASSPHRASE, CommandResult, Home
from tests.warm_moot import PreloadedMoot

from .file_ages import FileAges
from .laws import BackupWatcher, BrokenLaw, require_none
from .mishaps import MISHAPS
from .record import Item, Record, has_database

_STEP_SECONDS = 7200
"""The time between two steps. It is longer than a host waits for a council to be founded."""


class Computer:
    """A node with one council. It runs only during the steps that need it.

    trace: gets each step, command and output.
    """

    WORK = ("write", "write", "add_receipt", "add_key")
    REACTIONS = ("back_up", "back_up", "repair", "restore", "restore_older", "run", "write", "wait")
    LOSSES = (*MISHAPS, "damage_operation", "lose_computer", *["return_to_snapshot"] * 4)

    def __init__(
        self, root: Path, chance: Random, warm: PreloadedMoot, trace: Callable[[str], None], is_encrypted: bool
    ) -> None:
        self.root = root
        self.chance = chance
        self.warm = warm
        self.trace = trace
        self.passphrase = PASSPHRASE if is_encrypted else None
        self.home = Home(root / "home")
        self.stick = root / "stick"
        self.stick.mkdir()
        self.ages = FileAges(self.stick)
        self.record = Record()
        self.backups = BackupWatcher(self.stick, self.record)
        self.worlds: dict[str, World] = {}
        self.label = MILL
        """The council that the next steps concern."""
        self.counts = Counter()
        self.is_calm = True
        """Whether nothing was lost or deleted since the last backup that succeeded."""
        self._numbers = count()

    def take_step(self, step: str) -> None:
        """Run the mishap or the method with this name, and check that nothing is lost."""
        self.trace(f"{step} ({self.label})")
        self._pass_time(_STEP_SECONDS)
        if step in MISHAPS:
            self.is_calm = False
            if self.get_folder(self.label).exists():
                MISHAPS[step](self.get_folder(self.label), self.chance)
        else:
            getattr(self, step)()
        self.backups.check_kept(self.find_at_home(), self.list_deleted())

    def get_folder(self, label: str) -> Path:
        return self.home.path

    def list_deleted(self) -> set[str]:
        """Return the councils that no longer have to be kept."""
        return set()

    def find_at_home(self) -> set[Item]:
        return set().union(*(self.record.find_in_home(self.get_folder(label)) for label in self.worlds))

    def moot(self, folder: Path, *words: str, passphrase: str | None = None) -> CommandResult:
        """Type a command with this data folder. It may refuse."""
        home = copy.copy(self.home)  # A new `Home` would create the folder and its settings.
        home.path = folder
        result = home.moot(*words, passphrase=passphrase)
        self.trace(f"$ moot {' '.join(words)}\n{result.out}{result.err}".replace(f"{self.root}/", "").rstrip())
        assert result.code in (0, 1), result
        self.counts["refusals" if result.code else "commands done"] += 1
        self.backups.read_output(result.out + result.err)
        return result

    def set_up(self) -> None:
        self.found()
        self.add_key()
        self.add_receipt()

    def found(self) -> None:
        self.worlds[self.label] = new_world(self.label, comments=2)
        store(self.get_folder(self.label), self.worlds[self.label])
        self._record_operations()

    def write(self) -> None:
        """Write a comment that builds on what the node has, if it starts and has the council."""
        world = self.worlds[self.label]

        async def comment() -> None:
            async with node_at(self.get_folder(self.label)) as node:
                if (council := node.service.councils.get(world.council.id)) is None:
                    return
                last = [one.operation.id for one in world.said if one.operation.id in council.dag.rows][-1]
                text = f"Comment {next(self._numbers)}."
                world.say(ADA, "comment.write", {"on": council.id, "text": 0}, texts=(text,), deps=(last,))
                await node.service.submit([wire(world.said[-1])])
                self.record.items.add(Item(self.label, text, text.encode()))
                self.counts["comments"] += 1

        if has_database(self.get_folder(self.label)):
            self.try_node(lambda: trio.run(comment))
            self._record_operations()

    def add_receipt(self) -> None:
        """Store a receipt, together with an operation, as a payment does."""
        folder = self.get_folder(self.label)
        comments = self.counts["comments"]
        self.write()
        if self.counts["comments"] > comments:
            name = RECEIPT.replace("2026", str(2026 + next(self._numbers)))
            private_files.write(folder / name, f"%PDF- {name}".encode())
            self._record_file(name)

    def add_key(self) -> None:
        if has_database(self.home.path):
            name = f"person{next(self._numbers)}"
            self.home.person(name)
            self._record_file(f"people/{name}.key")

    def run(self) -> None:
        self.try_node(lambda: start(self.home.path))

    def try_node(self, run: Callable[[], object]) -> None:
        """Run a node, which may refuse a damaged folder."""
        try:
            run()
        except* (Refused, StoreFailed) as refusals:
            self.trace(f"The node does not start: {refusals.exceptions}")
            self.counts["refused starts"] += 1

    def wait(self) -> None:
        self._pass_time(40 * DAY_SECONDS)

    def take_snapshot(self) -> None:
        """Take an image of the disk, and a copy of the stick."""
        if self.home.path.exists():
            replace_folder(self.root / "snapshot", self.home.path)
        replace_folder(self.root / "older", self.stick)

    def return_to_snapshot(self) -> None:
        self.is_calm = False
        replace_folder(self.home.path, self.root / "snapshot")

    def lose_computer(self) -> None:
        self.is_calm = False
        if self.home.path.exists():
            shutil.rmtree(self.home.path)

    def back_up(self) -> None:
        before = self.backups.list_files()
        result = self.type_backup()
        extra = [file.name for file in self.backups.list_files() if file not in before and file.suffix != ".backup"]
        self.counts["backups set aside"] += len(extra)
        if self.is_calm and extra:
            raise BrokenLaw("ordinary", f"nothing was lost, but the backup keeps {extra}")
        if not result.code:
            self.is_calm = True
            saved = map(self.record.find_in_backup, self.backups.list_files())
            stored = set().union(*(self.record.find_stored(self.get_folder(label)) for label in self.worlds))
            require_none("saved", "the backup reports success, but lacks", stored.difference(*saved))

    def type_backup(self) -> CommandResult:
        options = ["--encrypt"] if self.passphrase else []
        return self.moot(
            self.home.path, "backup", *options, str(self.stick / f"{MILL}.backup"), passphrase=self.passphrase
        )

    def repair(self) -> None:
        """Repair the database, with `--anew` if the command offers that and the user has no patience."""
        folder = self.get_folder(self.label)
        self.is_calm = False
        if "--anew" in self.moot(folder, "repair").err and self.chance.random() < 0.5:
            self.moot(folder, "repair", "--anew")

    def restore(self) -> None:
        self.restore_file(self.get_folder(self.label), self.stick / f"{self.label}.backup")

    def restore_older(self) -> None:
        if not self.get_folder(self.label).exists():
            self.is_calm = False  # A deleted council returns without what its last backup had added.
        self.restore_file(self.get_folder(self.label), self.root / "older" / f"{self.label}.backup")

    def restore_file(self, folder: Path, file: Path) -> None:
        before = self.record.find_in_home(folder)
        result = self.moot(folder, "restore", str(file), passphrase=self.passphrase)
        require_none("unharmed", "the restore removed", before - self.record.find_in_home(folder))
        if not result.code:
            self.check_restored(folder, file, result)

    def check_restored(self, folder: Path, file: Path, result: CommandResult) -> None:
        """Require that everything in a backup is back, except files that the command reports as different."""
        missing = self.record.find_in_backup(file) - self.record.find_in_home(folder)
        reported = {item for item in missing if item.is_file and Path(item.name).name in result.out + result.err}
        require_none("restored", "the restore reports success, but left out", missing - reported)

    def try_backups(self) -> None:
        """Require that each known backup brings what it holds to a new computer, whose node starts."""
        for file in self.backups.list_known():
            if self.record.find_in_backup(file) & self.backups.owed:
                folder = self.root / f"new {file.name}"
                self.restore_file(folder, file)
                # A first backup is written even if the node's key is lost, or a record is damaged.
                self.moot(folder, "repair", "--anew")
                start(folder)

    def _pass_time(self, seconds: int) -> None:
        self.ages.pass_by(seconds)
        self.warm.clock.pass_by(seconds)

    def _record_operations(self) -> None:
        for number, envelope in enumerate(self.worlds[self.label].said):
            self.record.items.add(Item(self.label, f"operation {number}", envelope.operation.header))

    def _record_file(self, name: str) -> None:
        self.record.items.add(Item(self.label, name, (self.get_folder(self.label) / name).read_bytes(), is_file=True))


def replace_folder(folder: Path, source: Path) -> None:
    """Make `folder` a copy of `source`, with the same times of modification."""
    if folder.exists():
        shutil.rmtree(folder)
    shutil.copytree(source, folder)
