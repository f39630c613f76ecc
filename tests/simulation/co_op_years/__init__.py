"""A co-op's years of bank statements, whose accounts are judged by what really happened."""
