"""Ready-made lists that everyone adds to: shopping, things to borrow, watering, and who brings what."""
