"""The state of one council, as it follows from its log."""
