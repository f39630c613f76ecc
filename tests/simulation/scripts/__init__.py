"""Seeded councils in which much is alike, scripts that act in them, and the laws that the scripts can rely on."""
