"""Queries about seats, delegates and endorsements."""
