"""The local HTTP API, which commands, pages and other programs on this machine use to ask the node."""
