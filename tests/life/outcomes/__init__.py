"""Stories of one question in three tiers, in which every screen has to tell the same outcome."""
