"""The treasurers' work: bank statements, contributions, checks and yearly accounts."""
