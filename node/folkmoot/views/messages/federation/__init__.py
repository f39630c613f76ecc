"""Sentences about seats, delegates and endorsements."""
