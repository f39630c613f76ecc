"""Data folders with their backups, and the mishaps that happen to them."""
