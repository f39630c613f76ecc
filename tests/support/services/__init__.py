"""Servers and agents that tests run on this computer."""
