"""Random stories of a vote in three to five tiers, and the law that the top counts what most communes answered."""
