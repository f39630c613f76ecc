"""A month of work planned together: who gives how many hours, who does what, what was done."""
