"""Group orders: members buy whole packs from a wholesaler together, and split the goods and the bill."""
