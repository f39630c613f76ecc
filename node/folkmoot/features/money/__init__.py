"""Shared costs: who paid for whom, and a short list of payments that clears all debts."""
