"""Seeded sequences of backups, mishaps, repairs and restores, and the laws that they have to keep."""
