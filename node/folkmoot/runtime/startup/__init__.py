"""The steps of starting a node: it claims its data folder and its ports, and creates its parts."""
