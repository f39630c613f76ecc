"""Unpack a backup that was uploaded in a browser into a new data folder.

The pages start this as a program of its own, since a large backup would block the node: `python -m
folkmoot.runtime.maintenance.unpack_backup HOME FILE`. It reads the passphrase of an encrypted backup from stdin, and
prints JSON, with the rule that was broken or the time at which the backup was made.
"""

import json
import sys
from pathlib import Path

from folkmoot.engine.home.config import Config
from folkmoot.errors import Refused, StoreFailed
from folkmoot.runtime.maintenance.backup import restore_backup


def restore_uploaded_backup(home: Path, file: Path, passphrase: bytes | None) -> dict[str, int | str]:
    """Restore the backup `file` into the data folder `home`.

    Return `{"made": ms since 1970}` with the time of the backup, or `{"rule": ...}` with an error code such as
    `backup-damaged`. A backup without a council is refused: if a council were later founded on the restored node,
    someone else could have the keys of its teller.
    """
    try:
        backup = restore_backup(Config(home), file, passphrase)
    except (Refused, StoreFailed) as refused:
        return {"rule": getattr(refused, "rule", "backup-damaged")}
    return {"made": backup.made} if backup.councils else {"rule": "backup-empty"}


if __name__ == "__main__":
    sys.stdout.write(  # noqa: TID251  # for the parent process
        json.dumps(restore_uploaded_backup(Path(sys.argv[1]), Path(sys.argv[2]), sys.stdin.buffer.read() or None))
    )
