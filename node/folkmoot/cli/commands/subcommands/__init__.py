"""Subcommands that are too long for the module of their command: `_ballot_cast.py` is `moot ballot cast`."""
