"""Serve the pages: addresses, ports, certificates, request checks and caches."""
