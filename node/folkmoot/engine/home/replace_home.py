"""Replace a node's data folder with another one: a backup that was uploaded in a browser, or a fresh one.

The new folder stays complete inside the old one until the node has stopped. Then the old files are moved aside as a
whole, and the new ones are moved in. If this is interrupted, the next start continues it. Nothing is deleted.
"""

import shutil
from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from typing import Final

from folkmoot.engine.home.config import SAVED_PORT_NAMES, Config
from folkmoot.engine.storage.store import Store
from folkmoot.support import private_files

_KEPT_FILES: Final = ("settings.toml", "people/*.key", "hall/certificate.*")
"""The files that a fresh data folder takes over from the old one.

A name from a gateway is not among them, since the gateway identifies the hall by the node's key. A gateway is a public
server through which phones reach halls, the web servers of groups.
"""
_INCOMPLETE_FOLDER: Final = "arriving"
"""The folder for a new data folder that is not complete yet. It is never used by a node."""
_COMPLETE_FOLDER: Final = "arrived"
_ASIDE_FOLDER: Final = "aside"
_ENTERING_FOLDER: Final = "entering"
"""The folder of the new files after the old ones were moved aside, until the new ones are in place."""
_OLD_HOME_PATTERN: Final = "before-*"
"""The pattern for the names of the folders in which the files of earlier data folders stay."""
_TEMPORARY_NAMES: Final = (_INCOMPLETE_FOLDER, _COMPLETE_FOLDER, _ASIDE_FOLDER, _ENTERING_FOLDER, "lock")


def serves_other_groups(config: Config) -> bool:
    """Return whether a node lends host names, or hosts councils. It must then keep its keys and its data folder."""
    has_lists = any((config.home / "gate" / name).exists() for name in ("names.json", "rooms.json"))
    return has_lists or any(config.home.glob("rooms/*"))


def prepare_incoming_home(config: Config) -> Path:
    """Create and return an empty folder for the files, such as a backup, that will replace the node's data folder."""
    folder = config.home / _INCOMPLETE_FOLDER
    if folder.exists():
        shutil.rmtree(folder)  # An interrupted upload left it behind.
    private_files.create_folder(folder)
    return folder


def confirm_incoming_home(config: Config) -> None:
    """Mark the replacement for the node's data folder, such as a backup, as complete, so the next start uses it."""
    (config.home / _INCOMPLETE_FOLDER).rename(config.home / _COMPLETE_FOLDER)
    private_files.sync_folder(config.home)


def has_incoming_home(config: Config) -> bool:
    """Return whether a complete replacement for the node's data folder, such as a backup, waits to be installed."""
    return any((config.home / name).exists() for name in (_COMPLETE_FOLDER, _ENTERING_FOLDER, _ASIDE_FOLDER))


def install_incoming_home(config: Config) -> None:
    """Replace the files in the node's data folder with the prepared ones, such as a backup, if there are any.

    The old files are kept in a subfolder `before-*`. The secret for passes stays, so that open pages keep working. The
    node must not be running.
    """
    home = config.home
    arrived = home / _COMPLETE_FOLDER
    aside = home / _ASIDE_FOLDER
    entering = home / _ENTERING_FOLDER
    if arrived.exists():
        private_files.create_folder(aside)
        for path in sorted(home.iterdir()):
            stays = path.name in _TEMPORARY_NAMES or path == config.pass_secret_path
            if not stays and not path.match(_OLD_HOME_PATTERN):
                path.rename(aside / path.name)
        private_files.sync_folder(aside)
        arrived.rename(entering)
        private_files.sync_folder(home)
    if entering.exists():
        for path in sorted(entering.iterdir()):
            if path.name != "lock":
                path.rename(home / path.name)
        shutil.rmtree(entering)
        private_files.sync_folder(home)
    if aside.exists():
        aside.rename(private_files.find_unused_path(home, _OLD_HOME_PATTERN))
        private_files.sync_folder(home)


def create_fresh_home(config: Config, new: Path, load_fact: Callable[[str], bytes | None]) -> None:
    """Fill the empty folder `new` as a replacement for the data folder, with no councils and no node keys yet.

    The settings, the people's keys, the certificate and the port numbers are copied from the current data folder.

    load_fact: returns the value that the current database stores under a name.
    """
    for path in (path for pattern in _KEPT_FILES for path in config.home.glob(pattern)):
        target = new / path.relative_to(config.home)
        private_files.create_folder(target.parent)
        shutil.copy2(path, target)
    with closing(Store(new / config.database_path.name)) as store:
        for name in SAVED_PORT_NAMES:
            if (port := load_fact(name)) is not None:
                store.save_fact(name, port)  # Browsers identify the pages by their port.
