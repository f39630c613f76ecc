"""Queries about proposals, their versions, and comments."""
