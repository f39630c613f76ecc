"""The file that remembers to which account each payer's bank transfers are booked, as a JSON object."""

from typing import Final

PAYERS_FILE: Final = "payers.json"
MAX_PAYERS: Final = 2000
"""Beyond this number, the first entries of the file are forgotten."""
