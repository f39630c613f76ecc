"""Read texts, tables and spreadsheets with size limits, and write them so that no text becomes a formula."""
