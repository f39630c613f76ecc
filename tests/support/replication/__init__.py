"""The real code that replicates logs, on a network in memory and a simulated clock."""
