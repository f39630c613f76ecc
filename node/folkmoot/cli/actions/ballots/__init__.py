"""Steps of the commands about ballots, votes and results."""
