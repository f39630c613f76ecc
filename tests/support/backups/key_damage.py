"""Damage to key files that still lets them be read."""

import json
from pathlib import Path


def change_letter(file: Path, key: str) -> None:
    """Change one bit in a value of a key file."""
    text = file.read_text()
    value = json.loads(text)[key]
    at = next(n for n, letter in enumerate(value) if letter.isalpha())
    file.write_text(text.replace(value, value[:at] + value[at].swapcase() + value[at + 1 :]))
