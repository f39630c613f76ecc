"""Read ballots in spreadsheets and forms, which have one row for each voter."""
