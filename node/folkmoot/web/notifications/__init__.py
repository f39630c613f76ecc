"""Notify members of what is waiting for them, with push messages, email, calendars and feeds."""
