"""Sentences about ballots, votes and results."""
