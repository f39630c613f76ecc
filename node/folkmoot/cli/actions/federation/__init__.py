"""Steps of the commands about seats, delegates and endorsements."""
