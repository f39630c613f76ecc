"""Play scenes in the council of a seed."""

from collections import Counter

from .council import found_council
from .laws import check_request
from .scenes import SCENES


def play(folder, seed, scenes=tuple(SCENES)):
    """Check each request of these scenes, and return counts. Raise `BrokenLaw` at the first one that breaks a law."""
    counts = Counter()
    with found_council(folder, seed) as council:
        for name in scenes:
            council.chance.seed(f"{seed} {name}")  # A scene is the same when it is played alone.
            for request in SCENES[name](council):
                counts += check_request(council, request)
    return counts
