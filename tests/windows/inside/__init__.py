"""Tests that Python for Windows runs itself. `tests/windows/test_suites.py` starts it."""
