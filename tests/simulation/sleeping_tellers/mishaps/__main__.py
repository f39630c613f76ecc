"""Run the search for stories that break a law."""

import sys

from .search import main

if __name__ == "__main__":
    sys.exit(main())
