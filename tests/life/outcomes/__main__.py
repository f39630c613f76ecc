"""Search for screens that tell another outcome: `python -m tests.life.outcomes --first 1 --seeds 100`."""

import sys

from tests.life.busy.__main__ import main
from tests.life.outcomes.stories import play_story

if __name__ == "__main__":
    sys.exit(main(play_story, __doc__))
