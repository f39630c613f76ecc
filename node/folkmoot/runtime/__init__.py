"""Put a node together, run it, host it for others, and maintain it."""
