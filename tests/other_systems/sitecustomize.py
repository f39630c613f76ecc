"""Python runs this when it starts, if this folder is in `PYTHONPATH`. It imitates macOS.

Only Folkmoot's own modules see another `sys.platform`: libraries would look for compiled parts that are not here.
"""

import os
import socket
import sys
import time
from types import SimpleNamespace

FULL_SYNC = 51


def remove(module: object, names: str) -> None:
    for name in names.split():
        vars(module).pop(name, None)
    if hasattr(module, "__all__"):
        module.__all__ = [name for name in module.__all__ if hasattr(module, name)]


def hide_linux_folders(event: str, args: tuple[object, ...]) -> None:
    """Let /proc and /sys be missing, except for psutil, which has other sources on macOS."""
    if event in ("open", "os.listdir", "os.scandir") and str(args[0]).startswith(("/proc/", "/sys/")):
        frame = sys._getframe()
        while frame := frame.f_back:
            if frame.f_globals.get("__name__", "").startswith("psutil"):
                return
        raise FileNotFoundError(2, "No such file or directory", args[0])


def imitate_full_sync() -> None:
    """Provide F_FULLFSYNC, and leave a file beside the data folder once it has been used."""
    import fcntl

    control = fcntl.fcntl

    def control_with_full_sync(descriptor: int, command: int, *args: int) -> int:
        if command != FULL_SYNC:
            return control(descriptor, command, *args)
        os.fsync(descriptor)
        open(f"{os.environ['MOOT_HOME']}.synced", "w").close()
        return 0

    fcntl.fcntl, fcntl.F_FULLFSYNC = control_with_full_sync, FULL_SYNC
    remove(fcntl, "F_SETPIPE_SZ F_GETPIPE_SZ")


remove(time, "CLOCK_BOOTTIME CLOCK_TAI")
remove(os, "sched_getaffinity O_TMPFILE O_PATH fdatasync posix_fallocate posix_fadvise getrandom pipe2 memfd_create")
remove(socket, "TCP_KEEPIDLE TCP_USER_TIMEOUT TCP_INFO TCP_QUICKACK TCP_CORK SO_PEERCRED SO_BINDTODEVICE")
sys.addaudithook(hide_linux_folders)
imitate_full_sync()

from folkmoot.engine.home import kernel_keyring  # noqa: E402  # It must load without all that.
from folkmoot.support import system  # noqa: E402  # So must this.

system.sys = SimpleNamespace(platform="darwin", byteorder=sys.byteorder)
kernel_keyring.sys = SimpleNamespace(platform="darwin", maxsize=sys.maxsize)
