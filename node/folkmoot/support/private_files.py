"""Read and write files that only their owner can read, such as secrets, tokens and keys.

They are written completely or not at all: a new file is on disk before it replaces the old one, so a power cut leaves
one of the two. They are read only if no other user has access to them.
"""

import contextlib
import errno
import os
import shutil
import stat
import sys
import tempfile
from collections.abc import Callable, Iterator
from itertools import count
from pathlib import Path

from folkmoot.errors import Refused
from folkmoot.support.system import (
    IS_WINDOWS,
    check_access_list,
    create_private_folder,
    get_user,
    lock_file,
    move_into_place,
    open_folder,
    read_mode,
    sync_file,
    sync_names,
    unlock_before_closing,
)
from folkmoot.support.system.shell import quote_argument

_OTHERS = 0o077
_UNSUPPORTED_ERRORS = (errno.EPERM, errno.EINVAL, errno.ENOSYS, errno.EOPNOTSUPP)
"""The error numbers from disks that do not support hard links, or cannot sync a folder."""
_DISK_FULL_ERRORS = (errno.ENOSPC, errno.EDQUOT)
_TEMPORARY_PREFIX = ".folkmoot-part-"


def create_folder(path: Path) -> None:
    """Create `path` and all missing folders above it, each with mode 0700. Raise `OSError` if that fails."""
    if not path.is_dir():
        if path.parent != path:  # On Windows, even the drive can be missing.
            create_folder(path.parent)
        create_private_folder(path)
        give_to_owner(path)


def give_to_owner(*paths: Path) -> None:
    """If root created these paths in another user's folder, make that user their owner.

    Otherwise the user could not use them.
    """
    if sys.platform == "win32":
        return
    if get_user():
        return
    for path in paths:
        with contextlib.suppress(FileNotFoundError):
            parent_status = path.parent.stat()
            status = path.lstat()
            # Skip files with several hard links: one could have been planted to take over a file of root's.
            if parent_status.st_uid and not status.st_uid and (stat.S_ISDIR(status.st_mode) or status.st_nlink == 1):
                os.chown(path, parent_status.st_uid, parent_status.st_gid, follow_symlinks=False)


def read(path: Path) -> bytes:
    """Return the contents of a private file.

    Raise `FileNotFoundError`, or `Refused` if others on this computer could read or change the file, or replace it.
    """
    parent_mode = read_mode(path.parent)
    if parent_mode & stat.S_IWOTH and not parent_mode & stat.S_ISVTX:
        raise _build_mode_error(path.parent, "change what is in", "700")
    if path.is_dir():
        raise _build_folder_error(path)
    if read_mode(path) & _OTHERS:
        raise _build_mode_error(path, "read", "600")
    try:
        check_access_list(path)
        return path.read_bytes()
    except PermissionError as error:
        raise build_access_error(path) from error
    except OSError as error:
        raise Refused(
            "private-disk", f"{path} cannot be read ({error.strerror}). Check whether the disk is failing."
        ) from error


def build_access_error(path: Path) -> Refused:
    """Return the error to raise for a path that this program may not use.

    Either the path or its folder belongs to another user.
    """
    if IS_WINDOWS:
        return Refused("private-owner", f"{path} is open in another program, or belongs to another user.")
    folder = path.parent
    owner = folder.stat().st_uid
    if owner == get_user():
        # Change only root's files. If the user's own database were touched, it would count as a copy, and its teller
        # would not sign.
        command = f"sudo chown -R --from=root {owner} {quote_argument(str(folder))}"
        advice = f"perhaps because someone used sudo. To get it back, type: {command}"
    else:
        advice = f"because {folder} belongs to another user. To run this command as that user, put 'sudo -u \\#{owner} MOOT_HOME=FOLDER' before it"
    return Refused("private-owner", f"You are not allowed to use {path}, {advice}")


def write(path: Path, data: bytes) -> None:
    """Write `data` to `path` with mode 0600, replacing an existing file. A missing folder is created with mode 0700."""
    temporary = _write_temporary(path, data)
    try:
        move_into_place(temporary, path)
    except IsADirectoryError as error:
        raise _build_folder_error(path) from error
    finally:
        temporary.unlink(missing_ok=True)
    sync_folder(path.parent)


def remove_unfinished_writes(path: Path) -> None:
    """Delete what killed processes left of their `write` to `path`. A write that is under way gets an `OSError`."""
    for temporary in path.parent.glob(f".{path.name}.*.new"):
        temporary.unlink(missing_ok=True)


def create(path: Path, data: bytes) -> None:
    """Write `data` to a new file that only its owner can read. Raise `FileExistsError` if `path` exists.

    If two programs try at once, one succeeds.
    """
    temporary = _write_temporary(path, data)
    try:
        link(path, temporary)
    finally:
        temporary.unlink(missing_ok=True)
    sync_folder(path.parent)


def link(path: Path, target: Path) -> None:
    """Create `path` as a hard link to the file `target`, completely or not at all.

    Raise `FileExistsError` if `path` exists. Some disks, such as USB sticks and network shares, do not support hard
    links: there the file is copied.
    """
    try:
        path.hardlink_to(target)
    except OSError as error:
        if error.errno not in _UNSUPPORTED_ERRORS:
            raise
        # If two programs try at once, one gets the name.
        os.close(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600))
        temporary = path.with_name(f".{path.name}.copy")
        try:
            shutil.copyfile(target, temporary)
            temporary.chmod(0o600)
            with temporary.open("rb+") as file:
                sync_file(file.fileno())
            move_into_place(temporary, path)
        except BaseException:
            temporary.unlink(missing_ok=True)
            path.unlink()
            raise


def _build_folder_error(path: Path) -> Refused:
    return Refused("private-kind", f"{path} is a folder, but has to be a file. Move the folder somewhere else.")


def _build_mode_error(path: Path, action: str, mode: str) -> Refused:
    return Refused(
        "private-mode",
        f"Other users of this computer could {action} {path}, so Folkmoot does not use it. To fix this, type: chmod {mode} {quote_argument(str(path))}",
    )


def _write_temporary(path: Path, data: bytes) -> Path:
    """Write `data` to a new private file beside `path`, wait until it is on disk, and return its path."""
    try:
        create_folder(path.parent)
        descriptor, name = tempfile.mkstemp(prefix=f".{path.name}.", suffix=".new", dir=path.parent)
    except OSError as error:
        if error.errno in _DISK_FULL_ERRORS:
            raise _build_write_error(path, error) from error
        raise Refused(
            "private-folder",
            f"{path} cannot be written ({error.strerror}). Set MOOT_HOME to a folder that you can write to.",
        ) from error
    try:
        with os.fdopen(descriptor, "wb") as file:
            file.write(data)
            file.flush()
            sync_file(file.fileno())
        give_to_owner(Path(name))
    except OSError as error:
        with contextlib.suppress(OSError):  # The disk may refuse this too.
            Path(name).unlink()
        raise _build_write_error(path, error) from error
    return Path(name)


def _build_write_error(path: Path, error: OSError) -> Refused:
    advice = " Free some disk space, and try again." if error.errno in _DISK_FULL_ERRORS else ""
    return Refused("private-disk", f"{path} cannot be written ({error.strerror}). Nothing was changed.{advice}")


def sync_folder(folder: Path) -> None:
    """Wait until a rename or a new link in `folder` is on disk, if the disk supports that."""
    try:
        sync_names(folder)
    except OSError as error:
        if error.errno not in _UNSUPPORTED_ERRORS:
            raise


@contextlib.contextmanager
def open_temporary_folder(parent: Path) -> Iterator[Path]:
    """Create a private folder in `parent`, and delete it when the context ends. Raise `OSError` if that fails.

    Folders that an interrupted process left there are deleted too.
    """
    remove_abandoned_folders(parent)
    with contextlib.ExitStack() as stack:
        while True:
            name = stack.enter_context(
                tempfile.TemporaryDirectory(prefix=_TEMPORARY_PREFIX, dir=parent, ignore_cleanup_errors=True)
            )
            with contextlib.suppress(FileNotFoundError):
                descriptor = stack.enter_context(_open_folder(Path(name)))
                # A network disk may not support such locks, and then no one cleans up there.
                with contextlib.suppress(OSError):
                    lock_file(descriptor, wait=True)
                if os.path.exists(name):
                    break
            # Another process mistook this folder for a stale one, and deleted it before it was locked.
        yield Path(name)


def remove_abandoned_folders(parent: Path, prefix: str = _TEMPORARY_PREFIX) -> None:
    """Delete the temporary folders in `parent` that no process has locked, as far as that is possible."""
    for stale in parent.glob(f"{prefix}*"):
        with contextlib.suppress(OSError):
            with _open_folder(stale) as descriptor:
                lock_file(descriptor)  # This fails if the folder is still in use.
                shutil.rmtree(stale, ignore_errors=True)
            stale.rmdir()  # On Windows, its lock file has gone only now.


@contextlib.contextmanager
def lock_folder(folder: Path, on_wait: Callable[[], None]) -> Iterator[None]:
    """Context manager: hold an exclusive lock on the folder `folder`, after waiting for other processes to release it.

    If the disk does not support locks, like some network disks, no process waits. Raise `OSError` if there is no such
    folder.

    on_wait: called before waiting, if another process holds the lock.
    """
    with _open_folder(folder) as descriptor:
        try:
            lock_file(descriptor)
        except BlockingIOError:
            on_wait()
            lock_file(descriptor, wait=True)
        except OSError:
            pass
        yield


@contextlib.contextmanager
def _open_folder(folder: Path) -> Iterator[int]:
    descriptor = open_folder(folder)
    try:
        yield descriptor
    finally:
        unlock_before_closing(descriptor)
        os.close(descriptor)


def find_unused_path(folder: Path, pattern: str) -> Path:
    """Return a path in `folder` that does not exist.

    pattern: the file name, in which `*` is replaced with the lowest unused number from 1 on.
    """
    candidates = (folder / pattern.replace("*", str(number)) for number in count(1))
    return next(path for path in candidates if not path.exists())


def set_aside(path: Path) -> None:
    """Rename the file or folder at `path`, if it exists, to `NAME.damaged-N`, so that a new one can take its place."""
    if path.exists():
        path.rename(find_unused_path(path.parent, f"{path.name}.damaged-*"))
