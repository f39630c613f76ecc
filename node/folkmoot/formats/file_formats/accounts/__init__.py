"""Read payments and debts from other programs: bank statements, shared-expense apps, spreadsheets."""
