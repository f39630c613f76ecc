"""Commissioned services: adopted texts with a provider, an amount, and promises that a committee grades."""
