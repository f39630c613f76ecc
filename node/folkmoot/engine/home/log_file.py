"""Write the log of a running node, as lines for people or as JSON for programs, and read it again."""

import faulthandler
import logging
import logging.handlers
import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from io import TextIOWrapper
from typing import Final

from folkmoot.engine.home.config import Config
from folkmoot.errors import Refused
from folkmoot.support.system import is_held_open

_MAX_LOG_BYTES: Final = 5_000_000
_BACKUPS: Final = 2


class _OneLineFormatter(logging.Formatter):
    """Replaces line breaks and other unprintable characters with spaces, since messages can quote untrusted names."""

    def formatMessage(self, record: logging.LogRecord) -> str:  # noqa: N802  # `logging` sets this name.
        line = super().formatMessage(record)
        if line.isprintable():
            return line
        return "".join(char if char.isprintable() else " " for char in line)


def create_formatter(log_format: str) -> logging.Formatter:
    """Return the formatter for `text` or `json`.

    JSON has one object for each line, with timestamp (UTC), level, logger, event, and exception if there is one.
    """
    if log_format == "text":
        return _OneLineFormatter("%(asctime)s %(levelname)s %(name)s: %(message)s")
    import structlog  # Imported late, because it is rarely needed.

    return structlog.stdlib.ProcessorFormatter(
        foreign_pre_chain=[
            structlog.processors.TimeStamper(fmt="iso", utc=True),
            structlog.stdlib.add_log_level,
            structlog.stdlib.add_logger_name,
            structlog.processors.format_exc_info,
        ],
        processors=[
            structlog.stdlib.ProcessorFormatter.remove_processors_meta,
            structlog.processors.JSONRenderer(ensure_ascii=False),
        ],
    )


def read_last_lines(config: Config, count: int) -> list[str]:
    """Return the last `count` lines of the log, including its rotated files. Raise `Refused` if it cannot be read."""
    lines = list[str]()
    for suffix in ("", *(f".{number}" for number in range(1, _BACKUPS + 1))):
        path = config.log_path.with_name(config.log_path.name + suffix)
        try:
            lines[:0] = [line.decode(errors="replace") for line in path.read_bytes().splitlines()]
        except FileNotFoundError:
            continue
        except OSError as error:
            raise Refused("file", f"{path} cannot be read ({error.strerror}).") from error
        if len(lines) >= count:
            break
    return lines[-count:]


class _ReportsOnce:
    """A logging handler that reports the first failure to write, for example on a full disk, and ignores later ones."""

    complained = False

    def handleError(self, _: logging.LogRecord) -> None:  # noqa: N802  # `logging` sets this name.
        if not self.complained:
            self.complained = True
            # The log is unusable, so stderr is the only place for this report.
            print(f"The log cannot be written: {sys.exc_info()[1]}.", file=sys.stderr)  # noqa: T201


class _LogFileHandler(_ReportsOnce, logging.handlers.RotatingFileHandler):
    def doRollover(self) -> None:  # noqa: N802  # `logging` sets this name.
        """Rotate the files, unless Windows prevents it because a reader has one open. The next message tries again."""
        self.close()  # Writing opens the file again.
        if not any(map(is_held_open, (self.baseFilename, *(f"{self.baseFilename}.{n + 1}" for n in range(_BACKUPS))))):
            super().doRollover()


class _CrashLogHandler(_LogFileHandler):
    """A handler for the node's log file that also directs Python's crash reports (`faulthandler`) to that file.

    It does so again each time the log is rotated.
    """

    def _open(self) -> TextIOWrapper:
        stream = super()._open()
        faulthandler.enable(stream)
        return stream


class _StderrHandler(_ReportsOnce, logging.StreamHandler):  # type: ignore[type-arg]  # Only generic in the stubs.
    pass


@contextmanager
def logging_to(config: Config, *, crashes: bool = False) -> Iterator[None]:
    """While the context is open, write messages of the configured level or higher to the node's log file, or to stderr.

    Raises `Refused` if the data folder cannot be written.

    crashes: whether to log crashes of the interpreter too (`faulthandler`). This affects the whole process, so it is
        only for the node's own process, which exits after the context.
    """
    settings = config.settings
    handler: logging.Handler
    if settings.log_to == "stderr":
        handler = _StderrHandler(sys.stderr)
        if crashes:
            faulthandler.enable(2)
    else:
        handler_class = _CrashLogHandler if crashes else _LogFileHandler
        try:
            handler = handler_class(config.log_path, maxBytes=_MAX_LOG_BYTES, backupCount=_BACKUPS, encoding="utf-8")
        except OSError as error:
            raise config.make_write_refusal(error) from error
    handler.setFormatter(create_formatter(settings.log_format))
    root = logging.getLogger()
    root.addHandler(handler)
    # libp2p logs every mistake of its peers. The important ones are logged by our own code.
    logging.getLogger("libp2p").setLevel(logging.CRITICAL)
    # Peer discovery on the local network logs each address that this computer no longer has.
    logging.getLogger("zeroconf").setLevel(logging.ERROR)
    logging.getLogger("folkmoot").setLevel(settings.log_level.upper())
    try:
        yield
    finally:
        if crashes:
            faulthandler.enable(2)  # Switch to stderr, since the file is about to be closed.
        root.removeHandler(handler)
        with suppress(OSError):  # Closing flushes the file, which fails on a full disk.
            handler.close()
