"""Simulate regions: `python -m tests.life.tiers --first 1 --seeds 100`."""

import sys

from tests.life.busy.__main__ import main
from tests.life.tiers.stories import play_story

if __name__ == "__main__":
    sys.exit(main(play_story, __doc__))
