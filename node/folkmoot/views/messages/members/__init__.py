"""Sentences about members, their devices, and joining."""
