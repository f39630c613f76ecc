"""The files in which imports remember people's answers, each as a JSON object of strings. Backups have all of them."""

from typing import Final

BANKS_FILE: Final = "banks.json"
PAYERS_FILE: Final = "payers.json"
MAX_ANSWERS: Final = {BANKS_FILE: 200, PAYERS_FILE: 2000}
"""For each file, the number of entries beyond which the first ones are forgotten, for all councils together."""
