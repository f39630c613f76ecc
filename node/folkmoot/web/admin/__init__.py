"""The administrator's pages: set up this computer, check it, back it up and restore it."""
