"""Files that a command writes. An existing file is replaced only with `--force`."""

import os
from collections.abc import Callable, Iterable
from contextlib import suppress
from pathlib import Path
from typing import Any, TypeVar

import click

from folkmoot.cli.terminal.dry_run import end_dry_run
from folkmoot.cli.terminal.formatting import print_notes
from folkmoot.errors import Refused
from folkmoot.support import private_files
from folkmoot.support.bundle_detection import is_bundle
from folkmoot.support.system import move_into_place, sync_file
from folkmoot.support.system.shell import quote_argument

_F = TypeVar("_F", bound=Callable[..., Any])
_FORCE_KEY = "folkmoot.force"
"""The key in click's context that records whether `--force` was given."""


def _store_force_flag(ctx: click.Context, _: click.Parameter, force: bool) -> None:
    ctx.meta[_FORCE_KEY] = force


def force_option(function: _F) -> _F:
    """Add the option `--force` to a click command, which lets it overwrite an output file that already exists."""
    return click.option(
        "--force",
        is_flag=True,
        expose_value=False,
        callback=_store_force_flag,
        help="Overwrite the output file if it already exists.",
    )(function)


def check_new_file(
    *files: str | Path | None, force: str = "add --force to replace it", replace_bundle: bool = False
) -> None:
    """Raise `Refused` if one of these output files already exists, unless `--force` was given.

    Call this before any work. Empty files, as `mktemp` creates them, and special files such as `/dev/stdout` are
    allowed.

    force: the advice in the error message.
    replace_bundle: whether to allow an older bundle, with a message. Bundles are often written to a USB stick under the
        same name, and everything in them is also in the data folder of the node that wrote them.
    """
    ctx = click.get_current_context(silent=True)
    if ctx is not None and ctx.meta.get(_FORCE_KEY):
        return
    for file in files:
        with suppress(OSError):
            if file is not None and os.path.isfile(file) and os.path.getsize(file):
                if replace_bundle and _is_bundle_or_slip(file):
                    print_notes(f"Replacing the older bundle in {quote_argument(str(file))}.")
                    continue
                raise Refused(
                    "file-there", f"{quote_argument(str(file))} already exists. Choose another name, or {force}."
                )


def _is_bundle_or_slip(file: str | Path) -> bool:
    with open(file, "rb") as stream:
        head = stream.read(16)
    return head.startswith(b"mootslip1") or is_bundle(head)


def write_file(file: str | Path, data: bytes | Iterable[bytes], *, replace_bundle: bool = False) -> int:
    """Write a new file, completely or not at all, and return its size in bytes.

    An existing file is only replaced with `--force`, or if it is an older bundle and `replace_bundle` is set.
    """
    check_new_file(file, replace_bundle=replace_bundle)
    return replace_file(file, data)


def replace_file(file: str | Path, data: bytes | Iterable[bytes]) -> int:
    """Write a file, completely or not at all, and return its size in bytes.

    The data is on the disk when this returns, since people remove USB sticks at once.
    """
    end_dry_run(f"write {file}")
    path = Path(file)
    chunks = [data] if isinstance(data, bytes) else data
    # Special files, such as /dev/stdout, cannot be replaced by another file.
    is_special = path.exists() and not path.is_file()
    temp_path = path if is_special else Path(f"{path}.part")
    size = 0
    try:
        with temp_path.open("wb") as out:
            for chunk in chunks:
                size += out.write(chunk)
            out.flush()
            if not is_special:
                sync_file(out.fileno())
        if not is_special:
            move_into_place(temp_path, path)
            with suppress(OSError):  # the file systems of some USB sticks cannot sync folders
                private_files.sync_folder(path.parent)
    except OSError as fault:
        raise Refused("file", f"{path} cannot be written ({fault.strerror}).") from fault
    finally:
        # If the file could not be written, as on a write-protected stick, it cannot be removed either.
        with suppress(OSError):
            if not is_special:
                temp_path.unlink()
    return size
