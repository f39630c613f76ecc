"""Sentences about motions, decisions and the charter."""
