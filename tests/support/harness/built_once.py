"""Build a council once for all tests that need it, since loading a pickle is ten times as fast as signing a log."""

import pickle
from functools import wraps

__all__ = ["built_once"]


def built_once(build):
    """Make a function return a new copy of its first result for the same arguments, which are compared by `repr`.

    The result must depend on nothing else, such as `default_rules`, or a patch that a test has applied.
    """
    pickles = {}

    @wraps(build)
    def load(*arguments, **options):
        key = repr((arguments, options))
        if key not in pickles:
            pickles[key] = pickle.dumps(build(*arguments, **options))
        return pickle.loads(pickles[key])

    return load
