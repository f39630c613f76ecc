"""Tests with Python for Windows, under Wine. Only `make test-windows` runs them."""
