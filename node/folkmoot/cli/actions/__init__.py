"""Helpers that several commands use: choose an item, sign, wait for the result and show it. One module per subject."""
