"""Create self-signed certificates for tests of web servers."""

import subprocess
from pathlib import Path

__all__ = ["create_certificate"]


def create_certificate(folder: Path, name: str) -> str:
    """Create a self-signed certificate for a domain name in `folder`, and return it as PEM.

    If this is the folder in which a council's web server keeps its certificate, the server requests no other one.
    """
    folder.mkdir(mode=0o700, parents=True)
    chain = folder / "certificate.pem"
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", "9", "-subj", f"/CN={name}",
         "-addext", f"subjectAltName=DNS:{name}", "-keyout", folder / "certificate.key", "-out", chain],
        check=True, capture_output=True,
    )  # fmt: skip
    return chain.read_text()
