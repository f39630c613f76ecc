"""Steps of the commands about members, their devices, and joining."""
