"""The test vectors, and the code that writes them."""

from pathlib import Path

FOLDER = Path(__file__).parent
