"""The time bank: hours that members, and neighbouring councils, give each other."""
