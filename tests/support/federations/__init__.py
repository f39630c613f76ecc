"""Federations with their communes and delegates."""
