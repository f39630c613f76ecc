"""Authenticate browsers for the web pages: sign-in and sessions, pairing new devices, and invitation codes."""
