"""Sentences about proposals, their versions, and comments."""
