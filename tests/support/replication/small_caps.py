"""Lower a node's internal caps, so that a short history crosses them."""

import sys
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager
from pkgutil import resolve_name
from unittest.mock import patch

LIMBO = "folkmoot_protocol.council.core.MAX_LIMBO"
GREETING_EPOCHS = "folkmoot.engine.p2p.sync_messages.MAX_EPOCHS"
BYTES_BEFORE_GREETING = "folkmoot.engine.p2p.sync_session._MAX_EPOCH_BYTES"


@contextmanager
def lower_caps(caps: Mapping[str, object]) -> Iterator[None]:
    """Give caps other values within the block, also in the engine's modules that have imported them.

    caps: full name -> value. An unknown name raises `AttributeError`.
    """
    modules = [
        module
        for name, module in sys.modules.items()
        if name.startswith(("folkmoot.engine", "folkmoot_protocol.council"))
    ]
    with ExitStack() as stack:
        for path, value in caps.items():
            owner_name, _, name = path.rpartition(".")
            owner = resolve_name(owner_name)
            usual = getattr(owner, name)
            setattr(owner, name, value)
            stack.callback(setattr, owner, name, usual)
            if name.startswith("_"):
                continue
            for module in modules:
                if vars(module).get(name) is usual:
                    stack.enter_context(patch.object(module, name, value))
        yield
