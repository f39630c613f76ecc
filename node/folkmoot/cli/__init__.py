"""The `moot` command: its commands, what they share, and the terminal."""
