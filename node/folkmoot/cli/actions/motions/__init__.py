"""Steps of the commands about motions, decisions and the charter."""
