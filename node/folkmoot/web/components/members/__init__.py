"""Parts of the pages about members, their devices, and joining."""
