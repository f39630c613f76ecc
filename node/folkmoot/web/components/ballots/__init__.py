"""Parts of the pages about ballots, votes and results."""
