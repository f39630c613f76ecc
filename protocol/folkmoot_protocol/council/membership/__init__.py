"""Track a council's members with their devices and nodes, and decide whose operations its log accepts."""
