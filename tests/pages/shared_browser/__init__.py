"""Three people use one real browser in seeded orders, and laws say whether each kept her own keys and words."""
