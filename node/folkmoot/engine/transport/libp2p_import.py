"""Import libp2p without the libraries that only its other transports use.

This takes a third less time, and a fifth less memory. `import libp2p` loads whatever any part of it might need: QUIC,
WebSockets, and two HTTP clients with which to get certificates. This node uses Noise over TCP. On a small computer the
rest costs seconds at every start, and megabytes as long as the node runs.
"""

import sys
from importlib.abc import Loader, MetaPathFinder
from importlib.machinery import ModuleSpec
from types import ModuleType
from typing import Final

from folkmoot.support.gc_pause import paused_gc

UNUSED_LIBRARIES: Final = frozenset(
    {
        "OpenSSL",
        "aioquic",
        "coincurve",
        "dns",
        "fastecdsa",
        "httpx",
        "miniupnpc",
        "requests",
        "service_identity",
        "trio_websocket",
        "zeroconf",
    }
)
"""Libraries that libp2p imports but this node does not need.

`dns` fails if no name server is known, as on a computer that starts without a connection; the system looks up names
instead. `coincurve` and `fastecdsa` are for kinds of key that none of our nodes has, and usually only stand-ins are
installed (`scripts/stand_ins.py`). `upnp_router` loads `miniupnpc` itself, but only once the administrator has agreed
to open a port.
"""


def import_libp2p() -> None:
    """Import libp2p, if it is not loaded yet.

    Other code that imports one of `UNUSED_LIBRARIES` itself, before or after this, gets the real library, and not the
    empty module that libp2p gets.
    """
    if "libp2p" in sys.modules:
        return
    finder = _StubFinder()
    sys.meta_path.insert(0, finder)
    try:
        with paused_gc():
            import libp2p  # noqa: F401  # imported for its side effects
            from libp2p.crypto import keys, serialization

        # Secp256k1 keys need `coincurve`, so they are rejected like an unknown key type.
        for deserializers in (
            serialization.key_type_to_public_key_deserializer,
            serialization.key_type_to_private_key_deserializer,
        ):
            deserializers.pop(keys.KeyType.Secp256k1.value, None)
    finally:
        sys.meta_path.remove(finder)
        for name in [name for name, module in sys.modules.items() if isinstance(module, _EmptyModule)]:
            del sys.modules[name]


class _AbsentMeta(type):
    def __getattr__(cls, name: str) -> type["_Absent"]:
        return _get_placeholder(name)


class _Absent(Exception, metaclass=_AbsentMeta):
    """A stand-in for any function or class in one of the `UNUSED_LIBRARIES`, which are not loaded.

    It is an exception, since libp2p uses some of these names in `except`.
    """

    def __init__(self, *_: object, **__: object) -> None:
        """Accept any arguments, like the function or class that this stands for."""


class _EmptyModule(ModuleType):
    def __getattr__(self, name: str) -> type[_Absent]:
        return _get_placeholder(name)


def _get_placeholder(name: str) -> type[_Absent]:
    if name.startswith("__"):
        raise AttributeError(name)
    return _Absent


class _StubFinder(MetaPathFinder, Loader):
    """An importer that provides an empty module in place of each of the `UNUSED_LIBRARIES`."""

    def find_spec(self, fullname: str, path: object, target: ModuleType | None = None) -> ModuleSpec | None:
        """Return a spec for an empty module in place of one of the `UNUSED_LIBRARIES`.

        For other modules, return None, so that Python's usual importers find them.
        """
        return ModuleSpec(fullname, self, is_package=True) if fullname.partition(".")[0] in UNUSED_LIBRARIES else None

    def create_module(self, spec: ModuleSpec) -> ModuleType:
        """Return a stub module whose attributes are all placeholders (`_Absent`)."""
        return _EmptyModule(spec.name)

    def exec_module(self, module: ModuleType) -> None:
        """Do nothing, since the stub module that replaces one of the `UNUSED_LIBRARIES` has no code to run."""
