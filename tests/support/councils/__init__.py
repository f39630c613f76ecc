"""Councils in memory, with real keys."""
