"""Steps of the commands about tellers and what they signed."""
