"""Make standard input and output on Windows behave as on other systems."""

import errno
import io
import msvcrt
import sys
from ctypes import byref
from ctypes.wintypes import DWORD, HANDLE
from typing import Any, Final

from folkmoot.support.system import windows

assert sys.platform == "win32"

_ENABLE_VIRTUAL_TERMINAL_PROCESSING: Final = 4


class _RedirectedFile(io.FileIO):
    """A standard stream that is not a console."""

    def isatty(self) -> bool:
        return False  # Windows takes the null device for a terminal.

    def write(self, data: Any) -> int:
        try:
            return super().write(data)
        except OSError as error:
            if error.errno == errno.EINVAL:  # This is how Windows reports a pipe whose reader has ended.
                raise BrokenPipeError(errno.EPIPE, "Broken pipe") from error
            raise


def prepare_streams() -> None:
    """Turn on colours in a console. Give pipes and files UTF-8 and plain line feeds, instead of an old code page."""
    for descriptor, name in enumerate(("stdin", "stdout", "stderr")):
        stream = getattr(sys, name)
        is_output = name != "stdin"
        if stream is not getattr(sys, f"__{name}__"):  # The calling program has replaced it.
            continue
        handle = HANDLE(msvcrt.get_osfhandle(descriptor))
        mode = DWORD()
        if not windows.kernel.GetConsoleMode(handle, byref(mode)):
            file = _RedirectedFile(descriptor, "w" if is_output else "r", closefd=False)
            file.name = stream.name
            replacement = io.TextIOWrapper(
                io.BufferedWriter(file) if is_output else io.BufferedReader(file),
                "utf-8",
                stream.errors,
                newline="\n" if is_output else None,
                line_buffering=True,
            )
            setattr(sys, name, replacement)
        elif is_output:
            windows.kernel.SetConsoleMode(handle, mode.value | _ENABLE_VIRTUAL_TERMINAL_PROCESSING)
