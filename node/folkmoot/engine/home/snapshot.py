"""A temporary copy of a stopped node's database, for reading one that has to be migrated or changed first."""

import shutil
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager, suppress
from pathlib import Path

from folkmoot.engine.home.config import Config
from folkmoot.engine.home.start_record import FILE_FACT, check_database_present, check_node_keys
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused
from folkmoot.support import private_files
from folkmoot.support.private_files import open_temporary_folder
from folkmoot.support.system import IS_WINDOWS, read_change_stamp


@contextmanager
def create_snapshot_folder(config: Config) -> Iterator[str]:
    """Provide a temporary folder within the data folder, which may be on an encrypted disk, or raise `Refused`."""
    with ExitStack() as stack:
        try:
            folder = stack.enter_context(open_temporary_folder(config.home))
        except OSError as error:
            raise _build_refusal(error) from error
        yield str(folder)


def write_snapshot(config: Config, copy: Config, *folders: str) -> None:
    """Copy the database and these folders into the empty data folder `copy`. The node's keys are only linked.

    Raise `Refused` if that fails, or if the database changes meanwhile.
    """
    # SQLite would create files beside the original, even to read it.
    files = [config.database_path, Path(f"{config.database_path}-wal")]
    if refusal := check_node_keys(config):
        raise refusal
    try:
        before = _list_versions(files)
        for file in before:
            shutil.copyfile(file, copy.home / file.name)
        if _list_versions(files) != before:
            raise Refused("home-busy", f"{config.database_path} changed while this command was reading it. Try again.")
        for folder in folders:
            with suppress(FileNotFoundError):
                shutil.copytree(config.home / folder, copy.home / folder)
        if config.node_key_path.exists() and IS_WINDOWS:  # Symbolic links need a privilege there.
            private_files.link(copy.node_key_path, config.node_key_path)
        elif config.node_key_path.exists():
            copy.node_key_path.symlink_to(config.node_key_path)
    except OSError as error:
        raise _build_refusal(error) from error
    if refusal := check_database_present(copy):
        raise refusal
    with closing(Store(copy.database_path)) as store:
        store.save_fact(FILE_FACT, None)  # Otherwise the copy would report that it was restored from a backup.


def _build_refusal(error: OSError) -> Refused:
    return Refused(
        "no-node",
        f"Folkmoot is not running here, and its data cannot be copied to a temporary folder for reading ({error.strerror or error}). Start it: moot node start",
    )


def _list_versions(files: list[Path]) -> dict[Path, tuple[int, int]]:
    """Return the size and the time of the last change of each file that exists."""
    return {file: (file.stat().st_size, read_change_stamp(file)) for file in files if file.exists()}
