"""Spare tests that make many requests without TLS the system's root certificates."""

import os

import pytest

__all__ = ["drop_root_certificates"]


def drop_root_certificates(monkeypatch: pytest.MonkeyPatch) -> None:
    """Hide the system's list of authorities. Clients load it for each request, which takes far longer than the rest."""
    monkeypatch.setenv("SSL_CERT_FILE", os.devnull)
