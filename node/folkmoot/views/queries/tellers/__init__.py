"""Queries about tellers and what they signed."""
