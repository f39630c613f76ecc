"""The web pages with which members use their council, and the server that delivers them on a port of its own."""
