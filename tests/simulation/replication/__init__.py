"""Short random histories of one private council on the real sync code, with tiny caps."""
