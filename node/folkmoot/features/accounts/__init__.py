"""What the time bank, shared costs and the common fund have in common: balances, settlements, imports and exports."""
