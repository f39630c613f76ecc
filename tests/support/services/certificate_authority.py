"""Run Debian's pebble, a local certificate authority that behaves like a public one, for tests."""

import contextlib
import json
import os
import shutil
import ssl
import subprocess
import time
import urllib.request
from collections.abc import Iterator
from pathlib import Path

import pytest

from folkmoot.runtime.demo.village import free_ports

__all__ = ["count_issued", "run_authority"]


@contextlib.contextmanager
def _run_process(folder: Path, name: str, *args: str, **env: str) -> Iterator[None]:
    """Run a program in `folder` until the block ends.

    name: the name of its log file, without `.log`.
    args: the command and its arguments.
    env: additional environment variables.
    """
    with (folder / f"{name}.log").open("wb") as log:
        process = subprocess.Popen(args, stdout=log, stderr=log, env={**os.environ, **env}, cwd=folder)
    try:
        yield
    finally:
        process.terminate()
        process.wait()


@contextlib.contextmanager
def run_authority(folder: Path, phones: int = 1, seconds: int = 90 * 86_400) -> Iterator[str]:
    """Run a certificate authority until the block ends, and yield the URL of its ACME directory.

    phones: the port at which it checks whether a web server controls a domain name; with the default, it accepts every
        name.
    seconds: for how long its certificates are valid.

    Programs that start within the block trust these certificates. Debian's `lego` does too, and proves that it controls
    a name with a record at the name server of these tests (`--dns exec`).
    """
    if shutil.which("pebble") is None:
        pytest.skip("the authority of these tests is missing: sudo apt-get install pebble")
    folder.mkdir()
    api, manage, dns, control = free_ports(4)
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", "9", "-subj", "/CN=localhost",
         "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", "ca.key", "-out", "ca.pem"],
        check=True, capture_output=True, cwd=folder,
    )  # fmt: skip
    config = {
        "listenAddress": f"127.0.0.1:{api}",
        "managementListenAddress": f"127.0.0.1:{manage}",
        "certificate": str(folder / "ca.pem"),
        "privateKey": str(folder / "ca.key"),
        "httpPort": 1,
        "tlsPort": phones,
        "certificateValidityPeriod": seconds,
    }
    (folder / "pebble.json").write_text(json.dumps({"pebble": config}))
    dns_server = ["pebble-challtestsrv", "-defaultIPv4", "127.0.0.1", "-defaultIPv6", "", "-dns01", f"127.0.0.1:{dns}",
             "-http01", "", "-https01", "", "-tlsalpn01", "", "-management", f"127.0.0.1:{control}"]  # fmt: skip
    pebble = ["pebble", "-config", str(folder / "pebble.json"), "-dnsserver", f"127.0.0.1:{dns}"]
    url, trust = f"https://127.0.0.1:{api}/dir", ssl.create_default_context(cafile=folder / "ca.pem")
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=trust))
    with (
        _run_process(folder, "names", *dns_server),
        _run_process(folder, "pebble", *pebble, PEBBLE_VA_NOSLEEP="1", PEBBLE_VA_ALWAYS_VALID=str(int(phones == 1))),
        pytest.MonkeyPatch.context() as patch,
    ):
        deadline = time.monotonic() + 60
        while True:
            try:
                direct.open(url).close()
                with direct.open(f"https://127.0.0.1:{manage}/roots/0") as root:  # signs the issued certificates
                    (folder / "root.pem").write_bytes(root.read())
                break
            except OSError:
                assert time.monotonic() < deadline, (folder / "pebble.log").read_text()
        patch.setenv("SSL_CERT_FILE", str(folder / "ca.pem"))
        patch.setenv("NO_PROXY", "*")
        _prepare_lego(folder / "bin", dns, control, patch)
        yield url


def _prepare_lego(folder: Path, dns: int, control: int, patch: pytest.MonkeyPatch) -> None:
    """Make `lego` use only the name server on port `dns`, and create records there through the port `control`.

    folder: a new folder for the scripts that do this.
    """
    folder.mkdir()
    lego = shutil.which("lego") or "/usr/bin/lego"
    record = f"""case $1 in present) path=set-txt; value=", \\"value\\": \\"$3\\"";; *) path=clear-txt;; esac
curl -sSf --noproxy '*' -d "{{\\"host\\": \\"$2\\"$value}}" http://127.0.0.1:{control}/$path"""
    wrapper = f"""[ "$*" = --help ] && exec {lego} --help
exec {lego} --dns.resolvers 127.0.0.1:{dns} --dns.disable-cp "$@\""""
    for name, text in (("record", record), ("lego", wrapper)):
        (folder / name).write_text(f"#!/bin/sh\n{text}\n")
        (folder / name).chmod(0o755)
    patch.setenv("EXEC_PATH", str(folder / "record"))
    patch.setenv("EXEC_SEQUENCE_INTERVAL", "1")
    patch.setenv("PATH", f"{folder}:{os.environ['PATH']}")


def count_issued(folder: Path) -> int:
    """Return the number of certificates that the certificate authority in this folder has issued."""
    return (folder / "pebble.log").read_text().count("Issued certificate serial")
