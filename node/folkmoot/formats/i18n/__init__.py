"""Languages: texts, plurals, numbers and dates, with one catalogue for each translation."""
