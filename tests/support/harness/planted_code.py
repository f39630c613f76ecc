"""Plant a fault in a real function for a `with` block, to show that a law finds it."""

from contextlib import contextmanager
from functools import partial
from inspect import getmodule, getsource
from textwrap import dedent


@contextmanager
def _rewrite(function, right, wrong):
    """Run a function with `wrong` in place of the only `right` in its source."""
    source = dedent(getsource(function))
    assert source.count(right) == 1, f"{function.__name__} has changed: plant this fault anew"
    defined = {}
    exec(source.replace(right, wrong), vars(getmodule(function)), defined)  # It is our own source.
    original = function.__code__
    function.__code__ = defined[function.__name__].__code__
    try:
        yield
    finally:
        function.__code__ = original


def plant(function, right, wrong):
    return partial(_rewrite, function, right, wrong)
