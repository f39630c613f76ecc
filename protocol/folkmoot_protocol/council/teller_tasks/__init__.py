"""Determine which operations a teller (a node that counts votes and signs a council's states) has to publish next."""
