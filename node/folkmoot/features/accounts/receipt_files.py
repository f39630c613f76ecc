"""Keep copies of the receipts for a council's expenses as files in a local folder.

The copies are needed because members can erase the originals from the log, even after they were reimbursed.
"""

import io
import zipfile
from collections.abc import Iterable
from pathlib import Path

from folkmoot.formats.documents.file_endings import choose_ending
from folkmoot.support.private_files import write


def save_receipt(folder: Path, day: str, operation: str, index: int, data: bytes) -> None:
    """Save a copy of a receipt in `folder`, under a name like `DAY OPERATION-INDEX.pdf`, unless that file exists.

    day: the ISO date of the accounting entry that the receipt belongs to.
    operation, index: the id of the operation that the receipt is attached to, and its index among the attachments.
    """
    path = folder / f"{day} {operation}-{index}{choose_ending(None, data)}"
    if not path.exists():
        write(path, data)


def list_saved_receipts(folder: Path, year: str) -> dict[str, Path]:
    """Return file name -> path for the copies of receipts in `folder` that are dated in `year`, such as `2025`."""
    return {path.name: path for path in sorted(folder.glob(f"{year}-*"))} if year.isdecimal() else {}


def zip_receipts(files: Iterable[Path]) -> bytes:
    """Pack files into a ZIP archive."""
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w") as archive:  # Compression would not make pictures smaller.
        for path in files:
            archive.write(path, path.name)
    return buffer.getvalue()
