"""The data folder of a node: its settings, the keys of the people who use it, and the program's log."""
