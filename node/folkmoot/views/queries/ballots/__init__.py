"""Queries about ballots, votes and results."""
