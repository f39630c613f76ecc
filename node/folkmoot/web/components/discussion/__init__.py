"""Parts of the pages about proposals, their versions, and comments."""
