"""Hours and money that members give each other: entries, balances, closed periods."""
