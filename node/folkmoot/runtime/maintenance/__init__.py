"""Back up, restore and repair a node, find what is wrong with it, and start it with the computer."""
