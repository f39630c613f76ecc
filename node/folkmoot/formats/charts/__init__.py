"""Draw the results of ballots, and traces."""
