"""Steps of the commands about proposals, their versions, and comments."""
