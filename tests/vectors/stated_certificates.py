"""Entries for vectors of certificates whose verdicts are worked out by hand from the specification."""

from dataclasses import dataclass, field
from typing import Any

from folkmoot_protocol.council.voting.certificate import Certificate

__all__ = ["StatedCertificates"]

_COUNTING_RULES = (
    *(f"certificate-{name}" for name in ("recount", "missing", "device", "back", "order", "cast")),
    "cast-open",
)
"""The checks that only a program which counts again has to make."""


@dataclass
class StatedCertificates:
    """Collects certificates with their verdicts. It never asks a verifier, so the vector can show that one is wrong."""

    valid: list[dict[str, Any]] = field(default_factory=list)
    refused: list[dict[str, Any]] = field(default_factory=list)

    def accept(
        self,
        about: str,
        file: Certificate,
        voted: int,
        elected: list[int] | None,
        *,
        counted: bool = True,
        doubts: dict[str, int] | None = None,
    ) -> None:
        """Add a valid file.

        elected: None if the ballot had no quorum.
        counted: whether the file has the evidence with which to count again.
        doubts: those of chapter 12 that are not 0, if the vector states them.
        """
        result = {"outcome": "no quorum" if elected is None else "decided", "voted": voted, "elected": elected}
        ballot = file.fields()["ballot"].hex()
        stated = {"counted": counted} if doubts is None else {"counted": counted, "doubts": doubts}
        self.valid.append({"from": about, "ballot": ballot, **result, **stated, "file": file.encode().hex()})

    def refuse(self, why: str, file: Certificate, rule: str) -> None:
        """Add a file that must be refused. rule: this program's name for the check that it fails."""
        counting = rule in _COUNTING_RULES
        self.refused.append({"why": why, "rule": rule, "counting": counting, "file": file.encode().hex()})

    def describe(self, what: str) -> dict[str, Any]:
        """Return the vector. what: its subject."""
        what = f"{what}, under `folkmoot/7`, with the fields of `certificates-door.json`."
        return {"what": what, "certificates": self.valid, "refused": self.refused}
