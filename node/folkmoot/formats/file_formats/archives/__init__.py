"""Read texts from other programs and from old files, so that they can be added to a council's archive."""
