"""Read a passphrase from the terminal, without echo, or from a file descriptor.

It is never read from an argument or an environment variable, since other processes can see those.
"""

import getpass
import os
import warnings
from codecs import BOM_UTF16_BE, BOM_UTF16_LE
from collections.abc import Sequence

import click

from folkmoot.cli.terminal.formatting import print_notes
from folkmoot.cli.terminal.prompts import fit_prompt
from folkmoot.errors import Refused
from folkmoot.support.system import IS_WINDOWS, count_typed_bytes, has_terminal

MAX_LINE_BYTES = 1024
"""The length of the longest line that is read from a descriptor, in bytes."""
_EARLY_INPUT_NOTICE = "What you typed before this question was ignored. Type it now.\n"


def advise_descriptor(option: str, descriptor: int, file: str) -> str:
    """Return how to give a passphrase from `file` with `option`. Windows passes on no descriptor but stdin."""
    if IS_WINDOWS:
        return f"Save each passphrase as a line of the file passphrase.txt. In cmd.exe, add this to the command:\n  {option} 0 <passphrase.txt"
    return f"Save it in the file {file}, and add this to the command:\n  {option} {descriptor} {descriptor}<{file}"


_DESCRIPTOR_ADVICE = advise_descriptor("--passphrase-fd", 3, "passphrase.txt")


def ask_passphrase(prompt: str, descriptor: int | None = None, *, advice: str = _DESCRIPTOR_ADVICE) -> bytes:
    """Read the passphrase from one line of `descriptor`, or ask the person at the terminal with `prompt`.

    Raise `Refused` if there is neither a descriptor nor a terminal, or if the answer is empty.

    advice: what to do if there is no terminal.
    """
    from folkmoot.engine.home.keystore import encode_passphrase

    if descriptor is not None:
        return read_passphrase(descriptor)
    return encode_passphrase(_ask_hidden(prompt, advice))


def choose_passphrase(prompt: str, descriptor: int | None = None, *, advice: str = _DESCRIPTOR_ADVICE) -> bytes:
    """Read a new passphrase. At a terminal it has to be typed twice.

    descriptor: an open file descriptor to read instead, or None.
    advice: what to do if there is no terminal.
    """
    from folkmoot.engine.home.keystore import encode_passphrase

    if descriptor is not None:
        return read_passphrase(descriptor, is_new=True)
    passphrase = encode_passphrase(_ask_hidden(prompt, advice), is_new=True)
    if encode_passphrase(_ask_hidden("Again: ", advice)) != passphrase:
        raise Refused("passphrase-differs", "The two passphrases are different, so nothing was changed. Try again.")
    return passphrase


def read_passphrase(descriptor: int, *, is_new: bool = False) -> bytes:
    """Read the next line of an open file descriptor, without its end, as the passphrase."""
    from folkmoot.engine.home.keystore import encode_passphrase

    try:
        return encode_passphrase(read_line(descriptor).decode(), is_new=is_new)
    except UnicodeDecodeError as fault:
        raise Refused("passphrase-text", "The passphrase is not UTF-8 text.") from fault


def read_passphrases(descriptor: int, names: Sequence[str]) -> list[bytes]:
    """Read the passphrases of several people, one per line, before anything is changed for one of them.

    Raise `Refused` with the name of the first person whose passphrase is missing.

    descriptor: the open file descriptor with these lines.
    """
    passphrases = list[bytes]()
    for name in names:
        try:
            passphrases.append(read_passphrase(descriptor, is_new=True))
        except Refused as refused:
            if refused.rule != "passphrase-empty" or len(names) == 1:
                raise
            order = ", ".join(names)
            raise Refused(
                "passphrase-missing",
                f"The passphrase of {name} is missing. --passphrase-fd reads one line for each person, in this order: {order}.",
            ) from refused
    return passphrases


def is_passphrase_piped(descriptor: int | None) -> bool:
    """Return whether the passphrase is piped to stdin.

    Callers must then not use `ask` for an earlier answer, since it would consume the passphrase too.

    descriptor: the file descriptor from which the passphrase is read.
    """
    return descriptor == 0 and not os.isatty(descriptor)


def read_line(descriptor: int) -> bytes:
    """Read the next line of an open file descriptor, without its end. Empty if nothing follows.

    This reads no byte past that line, so one descriptor can contain several passphrases on separate lines.
    """
    line = bytearray()
    try:
        while (byte := os.read(descriptor, 1)) not in (b"", b"\n"):
            line += byte
            if len(line) > MAX_LINE_BYTES:
                raise Refused(
                    "passphrase-long", f"The passphrase is too long: it can have at most {MAX_LINE_BYTES} bytes."
                )
    except OSError as fault:
        raise Refused(
            "passphrase-descriptor",
            f"File descriptor {descriptor} cannot be read ({fault.strerror}). Open it like this: moot ... --passphrase-fd 3 3<FILE",
        ) from fault
    if line.startswith((BOM_UTF16_LE, BOM_UTF16_BE)):
        raise Refused("passphrase-text", "This input is UTF-16 text. Save it as UTF-8, and try again.")
    return bytes(line.removesuffix(b"\r"))


def _ask_hidden(prompt: str, advice: str) -> str:
    """Ask without echo. Raise `click.Abort` at the end of the input, as every other question does."""
    no_terminal = Refused("no-terminal", f"There is no terminal in which to ask for the passphrase. {advice}")
    if IS_WINDOWS and not has_terminal():
        raise no_terminal  # getpass would wait forever.
    notice = _EARLY_INPUT_NOTICE if _has_early_input() else ""
    with warnings.catch_warnings():
        # Without a terminal, getpass would print a warning and read stdin with echo.
        warnings.simplefilter("error", getpass.GetPassWarning)
        try:
            return getpass.getpass(fit_prompt(notice + prompt))
        except getpass.GetPassWarning as fault:
            raise no_terminal from fault
        except EOFError as fault:
            print_notes("")
            raise click.Abort from fault
        except UnicodeDecodeError as fault:
            print_notes("")
            message = "What you typed is not UTF-8 text. Set your terminal to UTF-8, and type it again without deleting a letter."
            raise Refused("passphrase-text", message) from fault


def _has_early_input() -> bool:
    """Return whether a line was typed visibly before the terminal asked for a passphrase. `getpass` discards it."""
    return count_typed_bytes() > 1  # a second press of Enter does not count
