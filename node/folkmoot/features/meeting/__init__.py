"""Meetings: the agenda, the live meeting on members' phones and on a big screen, and the minutes."""
