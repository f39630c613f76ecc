"""The data folders of hosted councils, each owned by a Unix user of its own. A council's label is its subdomain."""

import os
import shutil
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from folkmoot.runtime.hosting.privileges import choose_room_user, find_host_user, find_separation_problem, is_room_user
from folkmoot.runtime.hosting.room_registry import is_room_label
from folkmoot.support import private_files

_TRAVERSE_ONLY_MODE = 0o711
"""The mode of folders through which the users of hosted councils can reach files, but which they cannot list."""
_GROUP_AND_OTHER_BITS = 0o077
_DELETED_SUFFIX = ".deleted"


class RoomHomes:
    """The data folders of hosted councils, which are in the folder `rooms/` of the host's own data folder."""

    def __init__(self, host: Path) -> None:
        self._host = host
        self._folder = host / "rooms"
        self.problem = find_separation_problem(host)
        """Why hosted councils have no Unix users of their own, as a clause to show. Empty if they have."""

    @property
    def is_separate(self) -> bool:
        """Whether each hosted council has a Unix user of its own. Otherwise all use the host's."""
        return not self.problem

    def prepare(self) -> int:
        """Create the folder for hosted councils, and make the rest of the host's data folder unreadable for them.

        Return the id of the user who owns the host's data folder. If the folder belonged to root, it is given to
        another user.
        """
        private_files.create_folder(self._folder)
        owner = self._host.stat().st_uid
        if self.is_separate:
            self.close_other_files()
            if owner == 0:
                owner = find_host_user()
                self._give_host_files(owner)
            for folder in (self._host, self._folder):
                folder.chmod(_TRAVERSE_ONLY_MODE)
        return owner

    def _give_host_files(self, owner: int) -> None:
        for folder, folders, files in os.walk(self._host):
            if folder == str(self._host):
                folders.remove(self._folder.name)
            for path in (folder, *(os.path.join(folder, name) for name in files)):
                os.chown(path, owner, owner, follow_symlinks=False)

    def close_other_files(self) -> None:
        """Make the host's own files, such as `settings.toml`, unreadable for the Unix users of hosted councils.

        These users can enter the host's data folder, so the folder's mode no longer protects the files in it.
        """
        if not self.is_separate:
            return
        with os.scandir(self._host) as entries:
            for entry in entries:
                with suppress(FileNotFoundError):  # The running node may delete the file in the meantime.
                    mode = entry.stat(follow_symlinks=False).st_mode
                    if mode & _GROUP_AND_OTHER_BITS and not entry.is_symlink() and entry.name != self._folder.name:
                        os.chmod(entry.path, mode & 0o7700)

    def get_path(self, label: str) -> Path:
        """Return the data folder of a hosted council."""
        assert is_room_label(label)
        return self._folder / label

    def list_labels(self) -> Iterator[str]:
        """Yield the labels of all hosted councils."""
        yield from (path.name for path in self._folder.iterdir() if is_room_label(path.name))

    def create(self, label: str) -> int:
        """Create the data folder of a hosted council. Return what `assign_user` returns."""
        path = self.get_path(label)
        path.mkdir(mode=0o700)
        return self.assign_user(label)

    def assign_user(self, label: str) -> int:
        """Return the id of a hosted council's Unix user, or 0 if it has none of its own.

        A data folder that belongs to any other user, such as one restored from a backup, is given to a new one.
        """
        path = self.get_path(label)
        owner = path.stat().st_uid
        if not self.is_separate or is_room_user(owner):
            return owner if self.is_separate else 0
        user = choose_room_user({self.get_path(other).stat().st_uid for other in self.list_labels()})
        for folder, _, files in os.walk(path, topdown=False):
            for name in files:
                os.chown(os.path.join(folder, name), user, user, follow_symlinks=False)
            os.chown(folder, user, user)
        return user

    def mark_deleted(self, label: str) -> None:
        """Rename the data folder of a hosted council, so that it never starts with half of its files."""
        if (path := self.get_path(label)).exists():
            self.purge(label)
            path.rename(path.with_suffix(_DELETED_SUFFIX))
            private_files.sync_folder(self._folder)

    def purge(self, label: str) -> None:
        """Delete the folder that `mark_deleted` has renamed, with everything in it."""
        if (path := self.get_path(label).with_suffix(_DELETED_SUFFIX)).exists():
            shutil.rmtree(path)

    def list_half_deleted(self) -> tuple[str, ...]:
        """Return the labels of the folders that were renamed, but not purged."""
        return tuple(path.stem for path in self._folder.glob(f"*{_DELETED_SUFFIX}") if is_room_label(path.stem))


def is_being_deleted(home: Path) -> bool:
    """Return whether the data folder of a hosted council is missing because its deletion has begun."""
    return not home.exists() and home.with_suffix(_DELETED_SUFFIX).exists()
