"""Parts of the pages about motions, decisions and the charter."""
