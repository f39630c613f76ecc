"""Queries about members, their devices, and joining."""
