"""Questions to which every member can add ideas, and say which ones they could accept."""
