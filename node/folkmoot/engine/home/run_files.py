"""The two files with which programs find the running node, and tell it from another program on its port.

`run.json` has the port. The secrets of each start have a file of their own, because people copy `run.json` and
`api.token` to other folders, and such copies have to outlast a restart. The secrets are written before `run.json`, and
deleted after it.
"""

import json
import os
import secrets
from typing import Final

import msgspec

from folkmoot.engine.home.config import Config
from folkmoot.errors import Refused
from folkmoot.support import private_files

IGNORED_HEADER: Final = "moot-ignored"
"""The header of a response that names the query parameters that its route does not know."""
PROOF_HEADER: Final = "moot-proof"


class RunSecrets(msgspec.Struct, frozen=True):
    """The secrets of one start of a node. They are useless to whoever has its port afterwards.

    start: a public id, which `run.json` has too. A process id would not do, since it repeats in containers.
    token: what clients send in place of `api.token`.
    proof: what the node answers to that token, in `PROOF_HEADER`. Clients never send it.
    """

    start: str
    token: str
    proof: str

    @classmethod
    def create(cls) -> "RunSecrets":
        """Return new random secrets."""
        return cls(secrets.token_hex(8), secrets.token_urlsafe(32), secrets.token_urlsafe(32))


def write_run_files(config: Config, port: int, run_secrets: RunSecrets) -> None:
    """Announce that this process runs the node, with its API on `port`."""
    private_files.write(config.run_secrets_path, msgspec.json.encode(run_secrets))
    running = {"pid": os.getpid(), "port": port, "start": run_secrets.start}
    private_files.write(config.run_path, json.dumps(running).encode())


def remove_run_files(config: Config) -> None:
    """Delete both files, if they exist. Raise `OSError` if that fails."""
    config.run_path.unlink(missing_ok=True)
    config.run_secrets_path.unlink(missing_ok=True)


def read_run_files(config: Config) -> tuple[int, RunSecrets | None]:
    """Return the API's port and this start's secrets. A folder with copies has no secrets.

    Raise `FileNotFoundError` if the node has stopped, and `Refused` if the secrets cannot be used. A damaged `run.json`
    raises `OSError`, `ValueError`, `KeyError` or `TypeError`.
    """
    text = config.run_path.read_bytes()
    running = json.loads(text)
    port = int(running["port"])
    try:
        run_secrets = msgspec.json.decode(private_files.read(config.run_secrets_path), type=RunSecrets)
    except FileNotFoundError:
        if config.run_path.read_bytes() != text:  # A node that has just stopped must not look like a copy.
            raise
        return port, None
    except msgspec.DecodeError as error:
        raise Refused(
            "run-file",
            f"{config.run_secrets_path} is damaged, so this command cannot find the node. Type: moot node stop, then: moot node start",
        ) from error
    except Refused:
        config.run_secrets_path.stat()  # If the file was deleted while it was being read, the node has stopped.
        raise
    if run_secrets.start != running["start"]:  # The node has just restarted, perhaps on another port.
        raise FileNotFoundError(config.run_path)
    return port, run_secrets
