"""Random stories in which some members plot against their council, and the laws that must hold in all of them."""
