"""Read the text of PDFs with `pdftotext` from Poppler, which runs as a process of its own within limits."""

import shutil
import subprocess
from tempfile import NamedTemporaryFile
from threading import Timer
from typing import Final

_PROGRAM: Final = "pdftotext"
_MAX_SECONDS: Final = 30
_MAX_TEXT_BYTES: Final = 8 << 20


def read_pdf(data: bytes) -> str | None:
    """Return the text of a PDF. None if `pdftotext` cannot be run, or needs more than 30 seconds.

    Empty if the PDF is damaged, or only has pictures. Text beyond the first 8 MiB is left out.
    """
    program = shutil.which(_PROGRAM)
    if program is None:
        return None
    with NamedTemporaryFile(prefix="folkmoot-", suffix=".pdf") as file:
        file.write(data)
        file.flush()
        arguments = [program, "-enc", "UTF-8", "-nopgbrk", "-q", file.name, "-"]
        try:
            process = subprocess.Popen(arguments, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        except OSError:
            return None  # This process may not be allowed to start subprocesses.
        with process:
            timer = Timer(_MAX_SECONDS, process.kill)
            timer.start()
            try:
                assert process.stdout is not None
                text = process.stdout.read(_MAX_TEXT_BYTES)
            finally:
                timed_out = not timer.is_alive()
                timer.cancel()
                process.kill()
    return None if timed_out else text.decode("utf-8", "replace")
