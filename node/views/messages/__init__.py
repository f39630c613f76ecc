"""Build the sentences that pages and commands show about ballots, proposals and members, in the reader's language."""
