"""Remember libsodium's answers, since many tests and simulated nodes use the same keys, signatures and proofs.

An answer depends on nothing but the arguments, so each distinct input is still really checked.
"""

from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager
from functools import lru_cache
from unittest.mock import patch

from nacl.pwhash import argon2id

from folkmoot_protocol import ed25519, keys
from folkmoot_protocol.secret_ballots import elliptic_curve_group

__all__ = ["cache_libsodium", "uncached_libsodium"]

_FUNCTIONS = {
    (module, name): getattr(module, name)
    for module, name in (
        (ed25519, "_open"),
        (keys, "crypto_sign"),
        (keys, "crypto_sign_seed_keypair"),
        (elliptic_curve_group, "crypto_core_ed25519_is_valid_point"),
        (elliptic_curve_group, "crypto_scalarmult_ed25519_noclamp"),
        (argon2id, "kdf"),
    )
}


def cache_libsodium() -> AbstractContextManager[None]:
    """Cache libsodium's answers in this process until the block ends."""
    return _wrap_functions(lru_cache(maxsize=1 << 15))


def uncached_libsodium() -> AbstractContextManager[None]:
    """Bypass the cache until the block ends, so that the cost of some code does not depend on earlier tests."""
    return _wrap_functions(lambda function: function)


@contextmanager
def _wrap_functions(wrap: Callable[[Callable], Callable]) -> Iterator[None]:
    with ExitStack() as stack:
        for (module, name), function in _FUNCTIONS.items():
            stack.enter_context(patch.object(module, name, wrap(function)))
        yield
