"""Pause Python's garbage collection while many objects are created that all stay in use."""

import gc
from collections.abc import Iterator
from contextlib import contextmanager


@contextmanager
def paused_gc() -> Iterator[None]:
    """Pause the garbage collection within the block.

    This is for code that creates many objects that stay in use, or that reference counting alone frees. Do not
    use it around an `await`: other tasks would run without garbage collection too.
    """
    if not gc.isenabled():
        # Another thread may end its pause at any moment. Disabling after that would last for ever.
        yield
        return
    gc.disable()
    try:
        yield
    finally:
        gc.enable()
