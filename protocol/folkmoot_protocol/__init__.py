"""The code whose results must be the same on every node: no clock, no randomness, no I/O.

The names that most programs need can be imported from here. Each is loaded when it is first used, so a program that
only signs operations does not load the rules of councils.
"""

from importlib import import_module  # noqa: TID251  # it only loads modules of this package
from typing import TYPE_CHECKING

__all__ = [
    "FEDERATION_RULES",
    "NEWEST_RULES",
    "Charter",
    "Content",
    "Council",
    "Draft",
    "Envelope",
    "LogAudit",
    "Malformed",
    "Refusal",
    "UnknownRules",
    "count_election",
    "create_charter",
    "decode_envelope",
    "derive_public_key",
    "read_certificate",
    "verify_certificate",
]

_MODULE_OF = {
    "Council": ".council.council",
    "FEDERATION_RULES": ".council.charter",
    "NEWEST_RULES": ".council.charter",
    "Charter": ".council.charter",
    "UnknownRules": ".council.charter",
    "create_charter": ".council.charter",
    "read_certificate": ".council.voting.certificate",
    "verify_certificate": ".council.voting.certificate",
    "count_election": ".counting.rules",
    "Malformed": ".errors",
    "Refusal": ".errors",
    "derive_public_key": ".keys",
    "LogAudit": ".light_client.log_audit",
    "Content": ".log.operation",
    "Draft": ".log.operation",
    "Envelope": ".log.operation",
    "decode_envelope": ".log.operation",
}

if TYPE_CHECKING:
    from .council.charter import FEDERATION_RULES, NEWEST_RULES, Charter, UnknownRules, create_charter
    from .council.council import Council
    from .council.voting.certificate import read_certificate, verify_certificate
    from .counting.rules import count_election
    from .errors import Malformed, Refusal
    from .keys import derive_public_key
    from .light_client.log_audit import LogAudit
    from .log.operation import Content, Draft, Envelope, decode_envelope
else:
    # A type checker must not see this, or it would accept every misspelt name.
    def __getattr__(name: str) -> object:
        if name not in _MODULE_OF:
            raise AttributeError(f"module '{__name__}' has no attribute '{name}'")
        return getattr(import_module(_MODULE_OF[name], __name__), name)


def __dir__() -> list[str]:
    return sorted({*globals(), *__all__})
