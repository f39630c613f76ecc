"""Clients and simulated phones that use the pages without a browser."""
