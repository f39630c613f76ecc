"""Bank statements, and treasurers who import them."""
