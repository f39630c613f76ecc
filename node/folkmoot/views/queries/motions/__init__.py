"""Queries about motions, decisions and the charter."""
