"""Sentences about tellers and what they signed."""
