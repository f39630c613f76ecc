"""People on a real node that starts at once."""

import sys
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from unittest import mock

from folkmoot import Person
from folkmoot.testing import people
from tests.warm_moot import PreloadedMoot

__all__ = ["preloaded_people"]


@contextmanager
def preloaded_people(moot: PreloadedMoot, *names: str) -> Iterator[list[Person]]:
    """Do what `people` does, with a node that `moot` runs. Later processes get the usual Python."""
    with ExitStack() as stack:
        with mock.patch.object(sys, "executable", moot.python):
            everyone = stack.enter_context(people(*names))
        yield everyone
